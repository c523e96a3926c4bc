package io.nyala.server.history;

import io.nyala.spi.error.RedactedFailure;
import io.nyala.spi.process.DaemonThreads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the query history in the background. There are three periodic jobs: writing ended
 * statements to HDFS, publishing running statements in ZooKeeper, and deleting old history files.
 * Each job has its own thread, so that a hanging HDFS does not delay the updates in ZooKeeper.
 */
public final class HistoryThreads implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryThreads.class);
  private static final Duration WRITE_INTERVAL = Duration.ofSeconds(1);
  private static final Duration MAINTENANCE_INTERVAL = Duration.ofMinutes(5);

  /**
   * How long {@link #close} waits for the last statements to be written. The time is short, because
   * the whole process must stop within ten seconds.
   */
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

  private final QueryHistory history;
  private final ScheduledExecutorService threads =
      Executors.newScheduledThreadPool(3, DaemonThreads.numberedFactory("nyala-history-", 1));
  private volatile boolean isClosed;

  private interface Job {
    void run() throws IOException;
  }

  /** Starts the jobs. Does nothing if the history is only kept in memory. */
  public HistoryThreads(QueryHistory history) {
    this.history = history;
    history
        .storage()
        .ifPresent(
            storage -> {
              schedulePeriodically(
                  "write the query history to HDFS", WRITE_INTERVAL, storage::writeEndedStatements);
              schedulePeriodically(
                  "report running statements to ZooKeeper", WRITE_INTERVAL, storage::publishReport);
              schedulePeriodically(
                  "clean up the query history",
                  MAINTENANCE_INTERVAL,
                  storage::runMaintenanceIfLeader);
            });
  }

  /** Runs a job periodically, and logs only the first of its consecutive failures. */
  private void schedulePeriodically(String description, Duration interval, Job job) {
    AtomicBoolean isFailing = new AtomicBoolean();
    Runnable attempt =
        () -> {
          try {
            if (!isClosed) {
              job.run();
            }
            if (isFailing.getAndSet(false)) {
              LOG.info("The coordinator can {} again", description);
            }
          } catch (IOException | RuntimeException e) {
            if (!isFailing.getAndSet(true) && !isClosed) {
              LOG.warn(
                  "Cannot {}; the coordinator keeps trying", description, RedactedFailure.of(e));
            }
          }
        };
    var unused =
        threads.scheduleWithFixedDelay(
            attempt, interval.toMillis(), interval.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Writes the remaining statements, and stops the jobs. */
  @Override
  public void close() {
    isClosed = true;
    try {
      threads.submit(this::closeStorage).get(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      LOG.warn(
          "The most recent statements may be missing from the query history",
          RedactedFailure.of(e));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    threads.shutdownNow();
  }

  private void closeStorage() {
    try {
      if (history.storage().isPresent()) {
        history.storage().get().close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
