package io.nyala.storage.metastore.edit;

import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.storage.hdfs.DirectorySearch;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.hdfs.HdfsOutput;
import io.nyala.storage.metastore.model.SharingMark;
import io.nyala.storage.partition.DataFile;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;

/**
 * Records the files that a dropped partition of an external table leaves, so that a write which
 * creates the partition again can replace exactly these. Other files in the directory may be the
 * new rows of another writer, who has not added the partition yet.
 *
 * <p>The record is a hidden file in the partition's directory. It holds the {@linkplain
 * LaterDeletions#fingerprint fingerprint} of each file in eight bytes. Thread-safe; blocks on the
 * NameNode.
 */
public record DroppedPartitionFiles(HdfsAccess hdfs, TableSnapshot table) {
  /** Suffices for a million files. Users can write the directory, so the size needs a limit. */
  private static final int MAX_RECORD_BYTES = 8 << 20;

  /** Records the files that a directory has now. Writes nothing if it has none. */
  void record(Path directory) {
    List<FileStatus> files = listDataFiles(directory);
    if (files.isEmpty()) {
      return;
    }
    ByteBuffer content = ByteBuffer.allocate(files.size() * Long.BYTES);
    files.forEach(file -> content.putLong(LaterDeletions.fingerprint(file)));
    try {
      HdfsOutput.writeSmallFile(
          hdfs.fileSystem(directory),
          recordIn(directory),
          content.array(),
          HdfsOutput.Option.OVERWRITE);
    } catch (IOException e) {
      throw HdfsAccess.storageError("record the dropped files in", directory, e);
    }
  }

  /** Returns those files of a directory that the partition had when it was last dropped. */
  public List<DataFile> selectDropped(Path directory, List<DataFile> files) {
    Set<Long> recorded = read(recordIn(directory));
    if (recorded.isEmpty()) {
      return List.of();
    }
    Set<Path> dropped =
        listDataFiles(directory).stream()
            .filter(LaterDeletions.isAmong(recorded))
            .map(file -> Path.getPathWithoutSchemeAndAuthority(file.getPath()))
            .collect(Collectors.toSet());
    return files.stream()
        .filter(
            file -> dropped.contains(Path.getPathWithoutSchemeAndAuthority(new Path(file.path()))))
        .toList();
  }

  private Set<Long> read(Path record) {
    try (InputStream in = hdfs.fileSystem(record).open(record)) {
      LongBuffer content = ByteBuffer.wrap(in.readNBytes(MAX_RECORD_BYTES)).asLongBuffer();
      Set<Long> fingerprints = new HashSet<>();
      while (content.hasRemaining()) {
        fingerprints.add(content.get());
      }
      return fingerprints;
    } catch (FileNotFoundException e) {
      return Set.of();
    } catch (IOException e) {
      throw HdfsAccess.storageError("read", record, e);
    }
  }

  private List<FileStatus> listDataFiles(Path directory) {
    List<FileStatus> files = new ArrayList<>();
    boolean unused =
        new DirectorySearch(hdfs, entry -> DataFile.isHiddenName(entry.getName()))
            .anyMatch(
                directory,
                entry -> {
                  if (entry.isFile()) {
                    files.add(entry);
                  }
                  return false;
                });
    return files;
  }

  /** A guest has a record of its own, so that its drops never remove files from its home. */
  private Path recordIn(Path directory) {
    boolean isGuest = SharingMark.of(table.parameters()).isPresent();
    byte[] name = table.name().toString().getBytes(StandardCharsets.UTF_8);
    return new Path(
        directory, ".nyala-partition" + (isGuest ? "-" + UUID.nameUUIDFromBytes(name) : ""));
  }
}
