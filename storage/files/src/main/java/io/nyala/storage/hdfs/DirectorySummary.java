package io.nyala.storage.hdfs;

import java.io.IOException;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.LocatedFileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RemoteIterator;

/**
 * Summarizes the files below a set of directories: their number, their sizes, and the latest access
 * and modification times. Skips hidden files. Sizes are in bytes, times in epoch milliseconds. Not
 * thread-safe; blocks on the NameNode.
 */
public final class DirectorySummary {
  private final HdfsAccess hdfs;
  private long fileCount;
  private long totalBytes;
  private long largestFileBytes;
  private long smallestFileBytes = Long.MAX_VALUE;
  private long lastAccessMillis;
  private long lastUpdateMillis;

  public DirectorySummary(HdfsAccess hdfs) {
    this.hdfs = hdfs;
  }

  /** Adds the files at and below a location. Does nothing if the location does not exist. */
  public void add(String location) {
    includeTimestamps(location);
    addFilesBelow(new Path(location));
  }

  /**
   * Includes the access and modification times of the directory itself in the summary, and ignores
   * its contents.
   */
  public void includeTimestamps(String location) {
    FileStatus status = hdfs.statusOrNull(new Path(location));
    if (status != null) {
      includeTimestamps(status);
    }
  }

  private void includeTimestamps(FileStatus status) {
    lastAccessMillis = Math.max(lastAccessMillis, status.getAccessTime());
    lastUpdateMillis = Math.max(lastUpdateMillis, status.getModificationTime());
  }

  private void addFilesBelow(Path directory) {
    RemoteIterator<LocatedFileStatus> entries = hdfs.listOrNull(directory);
    try {
      while (entries != null && entries.hasNext()) {
        LocatedFileStatus entry = entries.next();
        String name = entry.getPath().getName();
        if (name.startsWith("_") || name.startsWith(".")) {
          continue;
        }
        includeTimestamps(entry);
        if (entry.isDirectory()) {
          addFilesBelow(entry.getPath());
        } else {
          fileCount++;
          totalBytes += entry.getLen();
          largestFileBytes = Math.max(largestFileBytes, entry.getLen());
          smallestFileBytes = Math.min(smallestFileBytes, entry.getLen());
        }
      }
    } catch (IOException e) {
      throw HdfsAccess.storageError("list", directory, e);
    }
  }

  public long fileCount() {
    return fileCount;
  }

  public long totalBytes() {
    return totalBytes;
  }

  /** Returns the size of the largest file; 0 if there are no files. */
  public long largestFileBytes() {
    return largestFileBytes;
  }

  /** Returns the size of the smallest file; 0 if there are no files. */
  public long smallestFileBytes() {
    return fileCount == 0 ? 0 : smallestFileBytes;
  }

  public long lastAccessMillis() {
    return lastAccessMillis;
  }

  public long lastUpdateMillis() {
    return lastUpdateMillis;
  }
}
