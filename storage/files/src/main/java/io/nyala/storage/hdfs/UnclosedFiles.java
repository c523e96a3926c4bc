package io.nyala.storage.hdfs;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.LeaseRecoverable;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hdfs.CannotObtainBlockLengthException;

/**
 * Opens files that a coordinator may have been writing when it died. If the DataNodes have
 * restarted since, HDFS cannot tell the length of such a file, and refuses to open it (see {@code
 * DFSInputStream.readBlockLength}). Recovering the writer's lease closes the file.
 *
 * <p>Use this class only for the server's own files. A lease recovery also takes the file away from
 * a writer that is still running.
 */
public final class UnclosedFiles {
  /**
   * How long to wait for a lease recovery to close the files. DataNodes learn of a recovery with
   * their next heartbeat, by default within three seconds.
   */
  private static final Duration RECOVERY_WAIT = Duration.ofSeconds(15);

  private static final Duration POLL_PAUSE = Duration.ofMillis(100);

  private UnclosedFiles() {}

  /** Opens a file, and recovers its lease first if HDFS requires that. */
  public static FSDataInputStream open(FileSystem fileSystem, Path file) throws IOException {
    return open(fileSystem, file, List.of(file));
  }

  /**
   * Opens a file that its writer had open together with other files.
   *
   * @param filesOfWriter the files to recover if {@code file} needs a recovery, including {@code
   *     file} itself; missing files are ignored
   */
  public static FSDataInputStream open(FileSystem fileSystem, Path file, List<Path> filesOfWriter)
      throws IOException {
    try {
      return fileSystem.open(file);
    } catch (CannotObtainBlockLengthException e) {
      if (!(fileSystem instanceof LeaseRecoverable leases)) {
        throw e;
      }
      awaitClosed(leases, beginRecovery(leases, filesOfWriter));
      return fileSystem.open(file);
    }
  }

  /** Starts the lease recovery of each file, and returns the files that are still open. */
  private static List<Path> beginRecovery(LeaseRecoverable leases, List<Path> files)
      throws IOException {
    List<Path> stillOpen = new ArrayList<>();
    for (Path file : files) {
      try {
        if (!leases.recoverLease(file)) {
          stillOpen.add(file);
        }
      } catch (FileNotFoundException e) {
        // The writer died before it created this file.
      }
    }
    return stillOpen;
  }

  private static void awaitClosed(LeaseRecoverable leases, List<Path> files) throws IOException {
    long deadline = System.nanoTime() + RECOVERY_WAIT.toNanos();
    for (Path file : files) {
      while (!leases.isFileClosed(file) && System.nanoTime() - deadline < 0) {
        try {
          Thread.sleep(POLL_PAUSE.toMillis());
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
          throw new InterruptedIOException("Interrupted while HDFS was closing the file " + file);
        }
      }
    }
  }
}
