package io.nyala.server.usage;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.filesystem.KnownFileSystems;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.write.FileTotals;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.Collection;
import org.apache.hadoop.fs.ContentSummary;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.security.AccessControlException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds up the files below directories, with one call to the NameNode for each directory. If HDFS
 * denies that call, the directory is asked for as its owner (under impersonation), and then entry
 * by entry. An instance serves one measurement. Not thread-safe; blocks.
 */
final class DirectorySizes {
  private static final Logger LOG = LoggerFactory.getLogger(DirectorySizes.class);
  private static final int MAX_ATTEMPTS = 5;

  /** Database, table and partition: below them, a denial is not worth more calls. */
  private static final int MAX_DEPTH = 2;

  private final HdfsAccess hdfs;
  private int unreadableCount;
  private long directoryCount;

  DirectorySizes(HdfsAccess hdfs) {
    this.hdfs = hdfs;
  }

  /** Returns the number of directories that were left out, because they cannot be read. */
  int unreadableCount() {
    return unreadableCount;
  }

  /** Returns the number of measured directories, with their subdirectories. */
  long directoryCount() {
    return directoryCount;
  }

  FileTotals of(Collection<String> directories) {
    return directories.stream().map(this::of).reduce(FileTotals.ZERO, FileTotals::plus);
  }

  /**
   * Returns the totals of a directory; zero if it does not exist or cannot be read.
   *
   * @throws NyalaException STORAGE_ERROR if the cluster's default file system fails
   */
  FileTotals of(String directory) {
    return of(new Path(directory), 0);
  }

  private FileTotals of(Path path, int depth) {
    try {
      return summarize(hdfs, path);
    } catch (AccessControlException e) {
      return ofDeniedDirectory(path, depth);
    } catch (IOException | NyalaException e) {
      Path root = hdfs.fileSystems().followViewFsLink(hdfs.fileSystems().defaultRoot());
      if (KnownFileSystems.schemeAndAuthority(path)
          .equals(KnownFileSystems.schemeAndAuthority(root))) {
        // The message has no path, because the user may not know the table that is stored there.
        throw new NyalaException(ErrorCode.STORAGE_ERROR, "the file system does not answer", e);
      }
      return skip(path, e); // One table on a lost cluster must not stop the whole tenant.
    }
  }

  private FileTotals ofDeniedDirectory(Path path, int depth) {
    try {
      HdfsAccess lister = hdfs;
      if (hdfs.isImpersonating()) {
        try {
          HdfsAccess owner = hdfs.asUser(hdfs.fileSystem(path).getFileStatus(path).getOwner());
          FileStatus unused = owner.fileSystem(path).getFileStatus(path);
          lister = owner;
          return summarize(owner, path);
        } catch (NyalaException denied) {
          LOG.debug("Cannot measure {} as its owner", path, denied);
        }
      }
      if (depth == MAX_DEPTH) {
        return skip(path, new AccessControlException());
      }
      FileTotals sum = FileTotals.ZERO;
      for (FileStatus entry : lister.fileSystem(path).listStatus(path)) {
        sum =
            sum.plus(
                entry.isFile()
                    ? new FileTotals(entry.getLen(), 1)
                    : of(entry.getPath(), depth + 1));
      }
      return sum;
    } catch (IOException e) {
      return skip(path, e);
    } catch (NyalaException e) {
      if (e.code() == ErrorCode.STORAGE_ERROR) {
        throw e;
      }
      return skip(path, e);
    }
  }

  private FileTotals summarize(HdfsAccess access, Path path) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        ContentSummary summary = access.fileSystem(path).getContentSummary(path);
        directoryCount += summary.getDirectoryCount();
        return new FileTotals(summary.getLength(), summary.getFileCount());
      } catch (FileNotFoundException e) {
        // File systems other than HDFS list recursively, and fail if any entry vanishes meanwhile.
        if (access.statusOrNull(path) == null) {
          return FileTotals.ZERO;
        }
        if (attempt == MAX_ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  private FileTotals skip(Path path, Exception reason) {
    if (unreadableCount++ == 0) {
      LOG.warn(
          "The storage usage of a tenant leaves out {}, which cannot be read: {}",
          path,
          HdfsAccess.firstLineOfMessage(reason));
    }
    return FileTotals.ZERO;
  }
}
