package io.nyala.storage.iceberg.write;

import io.nyala.spi.session.CancellationToken;
import java.io.UncheckedIOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repeats a commit once if Iceberg's library could not read or write an open metadata file. The
 * library reports such an error only before the catalog is changed; see its
 * SnapshotProducer.commit.
 */
final class FileErrorRetry {
  private static final Logger LOG = LoggerFactory.getLogger(FileErrorRetry.class);

  private FileErrorRetry() {}

  static void run(CancellationToken cancellation, Runnable commit) {
    try {
      runAndClearInterrupt(cancellation, commit);
    } catch (UncheckedIOException e) {
      cancellation.check();
      LOG.warn("Repeating an Iceberg commit after this error: {}", String.valueOf(e.getCause()));
      runAndClearInterrupt(cancellation, commit);
    }
  }

  /**
   * Runs a commit, and clears the interrupt flag unless the statement was cancelled. Iceberg's
   * class Tasks interrupts its thread after every InterruptedIOException, which HDFS also throws
   * for timeouts. The deletion of uncommitted data files would then fail.
   */
  static void runAndClearInterrupt(CancellationToken cancellation, Runnable commit) {
    try {
      commit.run();
    } finally {
      if (!cancellation.isCancelled()) {
        Thread.interrupted();
      }
    }
  }
}
