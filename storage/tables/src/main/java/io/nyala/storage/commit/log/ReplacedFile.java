package io.nyala.storage.commit.log;

import io.nyala.storage.filesystem.FileIdentity;
import io.nyala.storage.partition.DataFile;
import org.apache.hadoop.fs.FileStatus;

/**
 * A file that a write replaces. The path alone does not identify the file: recovery may finish the
 * write much later, and a different file may have the same path by then.
 *
 * @param fileId the file system's id of the file, such as the HDFS inode id; 0 if unknown. See
 *     {@link FileIdentity#id}
 * @param length size in bytes; -1 to match any file with this path
 */
public record ReplacedFile(String path, long fileId, long length, long modificationTime) {
  /** Creates an instance that matches any file with this path. */
  public ReplacedFile(String path) {
    this(path, 0, -1, 0);
  }

  public static ReplacedFile of(DataFile file) {
    return new ReplacedFile(file.path(), file.fileId(), file.length(), file.modificationTime());
  }

  public static ReplacedFile of(FileStatus file) {
    return new ReplacedFile(
        file.getPath().toString(),
        FileIdentity.id(file),
        file.getLen(),
        FileIdentity.modificationTime(file));
  }

  /**
   * Returns whether the file that currently has the path is the replaced file. An HDFS file is
   * still the same file after an append.
   */
  public boolean isSameFile(ReplacedFile current) {
    if (length < 0) {
      return true;
    }
    return fileId != 0 && current.fileId != 0
        ? fileId == current.fileId
        : length == current.length && modificationTime == current.modificationTime;
  }
}
