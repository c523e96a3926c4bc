package io.nyala.storage.hdfs;

import io.nyala.spi.error.DistinctExceptionOutputStream;
import java.io.IOException;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.Syncable;

/**
 * Creates files whose output streams never throw the same exception object twice. If a write and
 * the following close threw the same object, try-with-resources would add the exception to itself
 * as suppressed, which Java rejects with an error. See {@link DistinctExceptionOutputStream}.
 */
public final class HdfsOutput {
  private HdfsOutput() {}

  /** Creates a file like {@link FileSystem#create(Path, boolean)}, and wraps its output stream. */
  public static FSDataOutputStream create(FileSystem fileSystem, Path path, boolean overwrite)
      throws IOException {
    return new FSDataOutputStream(new SyncableOutput(fileSystem.create(path, overwrite)), null);
  }

  private static final class SyncableOutput extends DistinctExceptionOutputStream
      implements Syncable {
    private final FSDataOutputStream file;

    SyncableOutput(FSDataOutputStream file) {
      super(file);
      this.file = file;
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
