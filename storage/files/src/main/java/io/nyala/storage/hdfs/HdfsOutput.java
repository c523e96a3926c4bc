package io.nyala.storage.hdfs;

import io.nyala.spi.cost.CostMeter;
import io.nyala.spi.error.DistinctExceptionOutputStream;
import java.io.IOException;
import java.util.List;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.Syncable;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.hdfs.DistributedFileSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates files, either as streams or with their whole content. Blocks on the file system. */
public final class HdfsOutput {
  private static final Logger LOG = LoggerFactory.getLogger(HdfsOutput.class);

  private static final int BUFFER_BYTES = 64 << 10;

  /** Selects how {@link #writeSmallFile} writes. */
  public enum Option {
    /** Replaces an existing file. Without this option, an existing file is an error. */
    OVERWRITE,
    /** Waits until the DataNodes have written the content to their disks. */
    SYNC
  }

  private HdfsOutput() {}

  /**
   * Writes a whole file. If the file was created but its content could not be stored, writes the
   * file a second time. Hadoop's client gives up on a stream whose DataNodes do not answer in time
   * (see DataStreamer.waitForAckedSeqno), and a new stream gets other DataNodes. A failed creation
   * is not repeated, because Hadoop's client has already retried the NameNodes.
   */
  public static void writeSmallFile(
      FileSystem fileSystem, Path path, byte[] content, Option... options) throws IOException {
    List<Option> chosen = List.of(options);
    boolean syncs = chosen.contains(Option.SYNC);
    FSDataOutputStream first =
        createSmallFile(fileSystem, path, chosen.contains(Option.OVERWRITE), syncs);
    try {
      writeAndClose(first, content, syncs);
    } catch (IOException e) {
      if (Thread.currentThread().isInterrupted()) {
        throw e;
      }
      LOG.warn("Writing {} again after this error: {}", path, e.toString());
      writeAndClose(createSmallFile(fileSystem, path, true, syncs), content, syncs);
    }
  }

  private static FSDataOutputStream createSmallFile(
      FileSystem fileSystem, Path path, boolean overwrite, boolean syncs) throws IOException {
    return syncs && fileSystem instanceof DistributedFileSystem
        ? createReplicated(fileSystem, path, FsPermission.getFileDefault(), overwrite)
        : create(fileSystem, path, overwrite);
  }

  private static void writeAndClose(FSDataOutputStream out, byte[] content, boolean syncs)
      throws IOException {
    try (out) {
      out.write(content);
      if (syncs) {
        out.hsync();
      }
    }
  }

  /**
   * Creates a file like {@link FileSystem#create(Path, boolean)}. The stream never throws the same
   * exception object twice. If a write and the following close threw the same object,
   * try-with-resources would add the exception to itself as suppressed, which Java rejects with an
   * error. See {@link DistinctExceptionOutputStream}.
   */
  public static FSDataOutputStream create(FileSystem fileSystem, Path path, boolean overwrite)
      throws IOException {
    return new FSDataOutputStream(new SyncableOutput(fileSystem.create(path, overwrite)), null);
  }

  /**
   * Creates a file of the service user that is replicated even if its directory has an erasure
   * coding policy. HDFS ignores {@code hflush} and {@code hsync} for erasure-coded files.
   */
  public static FSDataOutputStream createReplicated(
      FileSystem fileSystem, Path path, FsPermission permission, boolean overwrite)
      throws IOException {
    short replicas = fileSystem.getDefaultReplication(path);
    long blockBytes = fileSystem.getDefaultBlockSize(path);
    FSDataOutputStream file =
        fileSystem instanceof DistributedFileSystem hdfs
            ? hdfs.createFile(path)
                .permission(permission)
                .overwrite(overwrite)
                .recursive()
                .replicate()
                .build()
            : fileSystem.create(
                path, permission, overwrite, BUFFER_BYTES, replicas, blockBytes, null);
    return new FSDataOutputStream(new SyncableOutput(file), null);
  }

  private static final class SyncableOutput extends DistinctExceptionOutputStream
      implements Syncable {
    private final FSDataOutputStream file;

    SyncableOutput(FSDataOutputStream file) {
      super(file);
      this.file = file;
    }

    @Override
    public void write(byte[] source, int offset, int length) throws IOException {
      CostMeter.giveWay();
      super.write(source, offset, length);
    }

    @Override
    public void hflush() throws IOException {
      try {
        file.hflush();
      } catch (IOException e) {
        throw wrapIfAlreadyThrown(e);
      }
    }

    @Override
    public void hsync() throws IOException {
      try {
        file.hsync();
      } catch (IOException e) {
        throw wrapIfAlreadyThrown(e);
      }
    }
  }
}
