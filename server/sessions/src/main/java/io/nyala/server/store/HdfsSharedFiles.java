package io.nyala.server.store;

import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.hdfs.HdfsOutput;
import io.nyala.storage.hdfs.UnclosedFiles;
import java.io.FileNotFoundException;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.List;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsPermission;

/**
 * Stores in an HDFS directory the files that coordinators share so that one coordinator can
 * continue the query results of another. Only the service user can read the files.
 */
public final class HdfsSharedFiles implements SharedFiles {
  private static final FsPermission OWNER_ONLY = new FsPermission((short) 0600);

  private final FileSystem fileSystem;
  private final Path directory;

  /**
   * @param directory absolute, or relative to the service user's home directory
   */
  public HdfsSharedFiles(HdfsAccess hdfs, String directory) {
    this.directory = hdfs.serverDirectory(directory);
    this.fileSystem = hdfs.fileSystem(this.directory);
  }

  @Override
  public OutputStream create(String name) throws IOException {
    Path path = new Path(directory, name);
    FSDataOutputStream file = HdfsOutput.createReplicated(fileSystem, path, OWNER_ONLY, false);
    return new FilterOutputStream(file) {
      @Override
      public void write(byte[] bytes, int from, int length) throws IOException {
        file.write(bytes, from, length);
      }

      @Override
      public void flush() throws IOException {
        file.hflush();
      }

      @Override
      public void close() throws IOException {
        file.close();
      }
    };
  }

  @Override
  public InputStream open(String name) throws IOException {
    return UnclosedFiles.open(fileSystem, new Path(directory, name));
  }

  @Override
  public void delete(String name) throws IOException {
    fileSystem.delete(new Path(directory, name), true);
  }

  @Override
  public List<String> list() throws IOException {
    try {
      return Arrays.stream(fileSystem.listStatus(directory))
          .map(entry -> entry.getPath().getName())
          .toList();
    } catch (FileNotFoundException e) {
      return List.of();
    }
  }
}
