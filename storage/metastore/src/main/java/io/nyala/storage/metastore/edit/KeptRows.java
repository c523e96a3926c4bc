package io.nyala.storage.metastore.edit;

import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.hdfs.DirectoryOwner;
import io.nyala.storage.hdfs.DirectorySearch;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.hdfs.HdfsOutput;
import io.nyala.storage.metastore.edit.LaterDeletions.DroppedDirectories;
import io.nyala.storage.partition.DataFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.security.AccessControlException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps dropped rows from coming back. A drop keeps a directory that another table or partition
 * shares, and leaves a hidden, empty file there, which is named after the dropped table. A table of
 * that name then cannot adopt the rows by accident. Thread-safe; blocks on the NameNode.
 */
public record KeptRows(HdfsAccess hdfs) {
  private static final Logger LOG = LoggerFactory.getLogger(KeptRows.class);

  /** Nyala begins the name of an Iceberg data file with the query id and a UUID. */
  private static final Pattern ICEBERG_FILE =
      Pattern.compile("[^.]+\\.\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}-");

  /**
   * Marks the directories of those other owners that read the dropped rows as their own.
   *
   * @return the new markers
   * @throws NyalaException if a marker cannot be written; the drop must then be refused
   */
  public List<Path> mark(List<DroppedDirectories> tables, Map<Path, List<DirectoryOwner>> others) {
    List<Path> markers = new ArrayList<>();
    try {
      for (DroppedDirectories dropped : tables) {
        for (Path directory : dropped.directories()) {
          for (DirectoryOwner owner : others.getOrDefault(directory, List.of())) {
            Path marker = marker(dropped.name(), new Path(owner.location()));
            if (sharesRows(owner, directory)
                && hasRows(marker.getParent())
                && hdfs.statusOrNull(marker) == null) {
              markers.add(marker);
              write(marker);
            }
          }
        }
      }
      return markers;
    } catch (NyalaException e) {
      unmark(markers);
      throw new NyalaException(
          e.code(),
          "The drop must keep rows that another table or partition shares, and cannot record that. Run TRUNCATE first to remove the rows for both, or set the table properties 'EXTERNAL'='TRUE' and 'external.table.purge'='false' to keep all files. The cause: "
              + e.getMessage(),
          e);
    }
  }

  private void write(Path marker) {
    try {
      HdfsOutput.writeSmallFile(
          hdfs.fileSystem(marker), marker, new byte[0], HdfsOutput.Option.OVERWRITE);
    } catch (IOException e) {
      throw HdfsAccess.storageError("mark the kept files in", marker.getParent(), e);
    }
  }

  /** Deletes the markers of a drop that has failed. Never throws. */
  void unmark(List<Path> markers) {
    try {
      markers.forEach(hdfs.userFiles()::deleteScratch);
    } catch (NyalaException e) {
      LOG.warn("Cannot delete the markers {}: {}", markers, e.getMessage());
    }
  }

  private static boolean sharesRows(DirectoryOwner owner, Path directory) {
    Path path = new Path(owner.location());
    while (path.depth() > directory.depth() && path.getName().contains("=")) {
      path = path.getParent();
    }
    return path.depth() == directory.depth()
        && (owner.kind() == DirectoryOwner.Kind.TABLE
            || owner.kind() == DirectoryOwner.Kind.PARTITION
            || owner.kind() == DirectoryOwner.Kind.DATA_PATH);
  }

  /** Returns whether a drop of the table has kept the directory, and it still has rows. */
  boolean areIn(TableName table, Path directory) {
    try {
      return hdfs.statusOrNull(marker(table, directory)) != null && hasRows(directory);
    } catch (NyalaException e) {
      throwUnlessDenied(e);
      return false;
    }
  }

  /**
   * Returns whether a directory has files of an Iceberg table. They stay after the drop of an
   * external table, and, without metadata, after a crash in CREATE TABLE AS.
   */
  boolean hasIcebergFiles(Path directory) {
    DirectorySearch search = new DirectorySearch(hdfs, entry -> false);
    try {
      return search.anyMatch(
              new Path(directory, "data"),
              entry -> ICEBERG_FILE.matcher(entry.getPath().getName()).lookingAt())
          || search.anyMatch(
              new Path(directory, "metadata"),
              entry -> entry.getPath().getName().endsWith(".metadata.json"));
    } catch (NyalaException e) {
      throwUnlessDenied(e);
      return false;
    }
  }

  static NyalaException icebergFilesError(TableName table, String directory) {
    return new NyalaException(
        ErrorCode.DDL_FAILED,
        "Cannot create "
            + table
            + ": it would take over the files of a dropped or unfinished Iceberg table in "
            + directory
            + ". Delete that directory, or choose another one with LOCATION");
  }

  /** A user who may not use the directory cannot add rows to it either. */
  private static void throwUnlessDenied(NyalaException failure) {
    if (failure.code() != ErrorCode.ACCESS_DENIED
        && !(failure.getCause() instanceof AccessControlException)) {
      throw failure;
    }
  }

  private boolean hasRows(Path directory) {
    return new DirectorySearch(hdfs, entry -> DataFile.isHiddenName(entry.getName()))
        .anyMatch(directory, entry -> entry.isFile() && entry.getLen() > 0);
  }

  private static Path marker(TableName table, Path directory) {
    return new Path(
        directory,
        ".nyala-kept-" + UUID.nameUUIDFromBytes(table.toString().getBytes(StandardCharsets.UTF_8)));
  }

  static NyalaException error(String action, String wayToAdopt) {
    return new NyalaException(
        ErrorCode.DDL_FAILED,
        "Cannot "
            + action
            + ": the dropped rows would come back. An earlier DROP kept them, because another table or"
            + " partition shared the directory. To remove the rows for both, run TRUNCATE before DROP, or on the other"
            + " table. To use the rows, "
            + wayToAdopt);
  }
}
