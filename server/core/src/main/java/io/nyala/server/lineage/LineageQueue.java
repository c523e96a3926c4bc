package io.nyala.server.lineage;

import io.nyala.spi.error.RedactedFailure;
import io.nyala.spi.process.DaemonThreads;
import java.io.IOException;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers lineage events (which tables and columns a statement reads and writes) to one
 * destination, in order and on a dedicated thread. A statement never waits for the destination: if
 * the queue is full, the event is lost. Thread-safe.
 */
public final class LineageQueue implements AutoCloseable {
  static final int CAPACITY = 2_000;

  private static final Logger LOG = LoggerFactory.getLogger(LineageQueue.class);
  private static final long WARNING_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final long CLOSE_TIMEOUT_SECONDS = 5;

  /** Sends one event. May block. */
  interface Destination {
    void send(LineageRun run) throws IOException, InterruptedException;
  }

  private final String name;
  private final Destination destination;
  private final ThreadPoolExecutor sender;
  private final LongAdder sentEvents = new LongAdder();
  private final LongAdder lostEvents = new LongAdder();
  private final AtomicLong nextWarningNanos = new AtomicLong(System.nanoTime());

  LineageQueue(String name, Destination destination) {
    this.name = name;
    this.destination = destination;
    this.sender =
        new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(CAPACITY),
            DaemonThreads.namedFactory("nyala-lineage-" + name),
            (task, executor) ->
                recordLostEvent("the queue is full, because the destination is slow or down"));
  }

  void offer(LineageRun run) {
    sender.execute(() -> deliver(run));
  }

  private void deliver(LineageRun run) {
    try {
      destination.send(run);
      sentEvents.increment();
    } catch (IOException e) {
      recordLostEvent("query " + run.queryId() + ": " + e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      recordLostEvent("the coordinator is stopping");
    } catch (RuntimeException e) {
      lostEvents.increment();
      LOG.warn("Cannot write the lineage of query {}", run.queryId(), RedactedFailure.of(e));
    }
  }

  private void recordLostEvent(String reason) {
    lostEvents.increment();
    long now = System.nanoTime();
    long next = nextWarningNanos.get();
    if (now - next >= 0 && nextWarningNanos.compareAndSet(next, now + WARNING_INTERVAL_NANOS)) {
      LOG.warn(
          "Lineage events for {} are being lost ({} so far); {}", name, lostEvents.sum(), reason);
    }
  }

  /** Returns the name of the destination, such as {@code openlineage-url}. */
  public String name() {
    return name;
  }

  public long sentCount() {
    return sentEvents.sum();
  }

  public long lostCount() {
    return lostEvents.sum();
  }

  /**
   * Waits up to a few seconds for the queued events to be sent. Events that are still queued after
   * that are lost.
   */
  @Override
  public void close() {
    sender.shutdown();
    try {
      boolean unused = sender.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    sender.shutdownNow().forEach(task -> recordLostEvent("the coordinator is stopping"));
  }
}
