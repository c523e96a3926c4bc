package io.nyala.storage.merge;

import io.nyala.spi.memory.MemoryContext;
import io.nyala.storage.config.StorageConfig;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.hdfs.HdfsOutput;
import io.nyala.storage.partition.DataFile;
import java.io.IOException;
import java.util.List;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.LeaseRecoverable;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.viewfs.ViewFileSystem;

/**
 * The resources that are used to merge small files.
 *
 * @param hdfs accesses HDFS as the user who reads and writes the files
 * @param checkpoint may pause the work, and throws after a cancellation
 */
record MergeContext(
    HdfsAccess hdfs, StorageConfig config, MemoryContext memory, Runnable checkpoint) {
  /**
   * Suffixes that {@code hdfs dfs -put}, Flume and other programs give to a file while they are
   * writing it.
   */
  private static final List<String> IN_PROGRESS_SUFFIXES = List.of("._COPYING_", ".tmp");

  FSDataInputStream open(DataFile file) throws IOException {
    Path path = new Path(file.path());
    return hdfs.fileSystem(path).open(path);
  }

  FSDataOutputStream create(Path path) throws IOException {
    return HdfsOutput.create(hdfs.fileSystem(path), path, false);
  }

  /**
   * Returns whether the file is completely written, judging by its name and by whether the file
   * system reports it as closed.
   */
  boolean isCompletelyWritten(DataFile file) throws IOException {
    Path path = new Path(file.path());
    FileSystem fileSystem = hdfs.rawFileSystem(path);
    if (fileSystem instanceof ViewFileSystem mounts) {
      path = mounts.resolvePath(path);
      fileSystem = hdfs.rawFileSystem(path);
    }
    return IN_PROGRESS_SUFFIXES.stream().noneMatch(file.name()::endsWith)
        && (!(fileSystem instanceof LeaseRecoverable leases) || leases.isFileClosed(path));
  }
}
