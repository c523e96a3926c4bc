package io.nyala.storage.hdfs;

import java.io.IOException;
import java.util.List;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsPermission;

/**
 * Creates and lists markers: empty HDFS directories whose names state a fact about a session, for
 * example that it still uses a temporary table. Other coordinators can read a marker while
 * ZooKeeper is down. Creating a marker needs no DataNode. Thread-safe; blocks on the NameNode.
 */
public final class SessionMarkers {
  /**
   * The middle part of a marker name of the form {@code <session>.keeps.<directory>}. Such a marker
   * states that the session still uses a temporary table's directory, so {@link
   * TemporaryDirectories} does not remove that directory.
   */
  public static final String KEEPS_DIRECTORY_INFIX = ".keeps.";

  private final HdfsAccess hdfs;
  private final Path directory;

  SessionMarkers(HdfsAccess hdfs, Path directory) {
    this.hdfs = hdfs;
    this.directory = directory;
  }

  /** Creates a marker, unless it exists. */
  public void create(String name) {
    FileSystem files = hdfs.fileSystem(directory);
    try {
      if (!files.exists(directory)) {
        files.mkdirs(directory.getParent());
        FileSystem.mkdirs(files, directory, new FsPermission((short) 0700));
      }
      if (!files.mkdirs(new Path(directory, name))) {
        throw new IOException("The file system has refused to create " + name);
      }
    } catch (IOException e) {
      throw HdfsAccess.storageError("create a marker in", directory, e);
    }
  }

  public boolean exists(String name) {
    return hdfs.statusOrNull(new Path(directory, name)) != null;
  }

  public void delete(String name) {
    hdfs.delete(new Path(directory, name));
  }

  public List<String> listMarkerNames() {
    return DirectorySearch.list(hdfs, directory).stream()
        .map(marker -> marker.getPath().getName())
        .toList();
  }
}
