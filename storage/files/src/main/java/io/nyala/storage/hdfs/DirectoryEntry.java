package io.nyala.storage.hdfs;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hdfs.DFSClient;
import org.apache.hadoop.hdfs.DistributedFileSystem;
import org.apache.hadoop.hdfs.protocol.DirectoryListing;
import org.apache.hadoop.hdfs.protocol.HdfsFileStatus;

/**
 * A file or subdirectory in a listing. Unlike {@link FileStatus}, it has no path, because building
 * the paths takes most of the client's time for a listing of HDFS.
 *
 * @param length the size in bytes
 * @param modificationTime milliseconds since the epoch
 */
public record DirectoryEntry(String name, long length, long modificationTime) {
  /**
   * Lists a directory.
   *
   * @param directory an absolute path in {@code fileSystem}
   * @throws FileNotFoundException if the directory does not exist
   */
  public static List<DirectoryEntry> list(FileSystem fileSystem, Path directory)
      throws IOException {
    // Subclasses must use listStatus. ViewDistributedFileSystem, for example, resolves mount
    // points there, so a direct call could reach the wrong NameNode.
    if (fileSystem.getClass() == DistributedFileSystem.class) {
      return listInHdfs(((DistributedFileSystem) fileSystem).getClient(), directory);
    }
    List<DirectoryEntry> entries = new ArrayList<>();
    for (FileStatus file : fileSystem.listStatus(directory)) {
      entries.add(
          new DirectoryEntry(file.getPath().getName(), file.getLen(), file.getModificationTime()));
    }
    return entries;
  }

  /**
   * Lists a directory page by page, through a client class that Hadoop marks as private. The
   * NameNode returns at most {@code dfs.ls.limit} entries per call, and null for a missing
   * directory. See Hadoop's {@code DistributedFileSystem.listStatusInternal}.
   */
  private static List<DirectoryEntry> listInHdfs(DFSClient client, Path directory)
      throws IOException {
    List<DirectoryEntry> entries = new ArrayList<>();
    byte[] lastName = HdfsFileStatus.EMPTY_NAME;
    while (true) {
      DirectoryListing page = client.listPaths(directory.toUri().getPath(), lastName);
      if (page == null) {
        throw new FileNotFoundException("The directory " + directory + " does not exist");
      }
      for (HdfsFileStatus file : page.getPartialListing()) {
        entries.add(
            new DirectoryEntry(file.getLocalName(), file.getLen(), file.getModificationTime()));
      }
      if (!page.hasMore()) {
        return entries;
      }
      lastName = page.getLastName();
    }
  }
}
