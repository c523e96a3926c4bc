package io.nyala.server.web.route;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.nyala.spi.process.DaemonThreads;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Caches a value that is expensive to read, such as the state of HDFS, for all viewers of a page.
 * The value is read only when a viewer asks for it and the cached value is too old. The cost
 * therefore does not grow with the number of viewers, and is zero without viewers.
 *
 * <p>The value is read on a background thread. If the source is slow, viewers get the previous
 * value with its age. Thread-safe.
 */
final class OnDemandCache<T> {
  private static final Logger LOG = LoggerFactory.getLogger(OnDemandCache.class);

  /** A value, and the time since it was read. */
  record AgedValue<T>(T value, long ageMillis) {}

  private final String name;
  private final Supplier<T> source;
  private final Duration maxAge;
  private final InstantSource clock;

  /** Runs the reads in the background. Its single thread ends after a minute without reads. */
  private final Executor reader;

  @GuardedBy("this")
  private @Nullable T value;

  @GuardedBy("this")
  private long valueReadAtMillis;

  /**
   * The earliest time for the next read. A failed read advances this time too, so a failing source
   * is not asked more often.
   */
  @GuardedBy("this")
  private long nextReadAtMillis = Long.MIN_VALUE;

  /** Counts down to zero when the latest read has ended. */
  @GuardedBy("this")
  private CountDownLatch latestRead = new CountDownLatch(0);

  /**
   * Creates an empty cache.
   *
   * @param name names the source in the log and in the name of the thread
   */
  OnDemandCache(String name, Supplier<T> source, Duration maxAge, InstantSource clock) {
    this.name = name;
    this.source = source;
    this.maxAge = maxAge;
    this.clock = clock;
    this.reader =
        new ThreadPoolExecutor(
            0,
            1,
            1,
            TimeUnit.MINUTES,
            new LinkedBlockingQueue<>(),
            DaemonThreads.namedFactory("nyala-web-" + name));
  }

  /**
   * Returns the newest value; empty if no read has succeeded yet.
   *
   * @param maxWait how long to wait for a read that is in progress
   */
  Optional<AgedValue<T>> get(Duration maxWait) {
    try {
      boolean unused = startReadIfDue().await(maxWait.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    synchronized (this) {
      long ageMillis = clock.millis() - valueReadAtMillis;
      return Optional.ofNullable(value).map(newest -> new AgedValue<>(newest, ageMillis));
    }
  }

  private synchronized CountDownLatch startReadIfDue() {
    if (latestRead.getCount() == 0 && clock.millis() >= nextReadAtMillis) {
      CountDownLatch ended = new CountDownLatch(1);
      reader.execute(() -> read(ended));
      latestRead = ended;
    }
    return latestRead;
  }

  private void read(CountDownLatch ended) {
    try {
      T newValue = source.get();
      synchronized (this) {
        value = newValue;
        valueReadAtMillis = clock.millis();
      }
    } catch (RuntimeException e) {
      LOG.warn("the web interface cannot read the state of {}", name, e);
    } finally {
      synchronized (this) {
        nextReadAtMillis = clock.millis() + maxAge.toMillis();
      }
      ended.countDown();
    }
  }
}
