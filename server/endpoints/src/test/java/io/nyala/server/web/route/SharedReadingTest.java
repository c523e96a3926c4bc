package io.nyala.server.web.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.server.web.route.OnDemandCache.AgedValue;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Tests that viewers share the reads of a source, and that a slow source does not block them. */
final class SharedReadingTest {
  private static final Duration LONG_WAIT = Duration.ofMinutes(1);

  private final AtomicLong nowMillis = new AtomicLong();
  private final AtomicInteger readCount = new AtomicInteger();

  private OnDemandCache<Integer> readingOf(Supplier<Integer> source) {
    return new OnDemandCache<>(
        "test", source, Duration.ofMillis(100), () -> Instant.ofEpochMilli(nowMillis.get()));
  }

  @Test
  void theSourceIsReadOncePerPeriod() {
    OnDemandCache<Integer> reading = readingOf(readCount::incrementAndGet);
    assertThat(reading.get(LONG_WAIT)).hasValue(new AgedValue<>(1, 0));
    nowMillis.set(99);
    assertThat(reading.get(LONG_WAIT)).hasValue(new AgedValue<>(1, 99));
    nowMillis.set(100);
    assertThat(reading.get(LONG_WAIT)).hasValue(new AgedValue<>(2, 0));
  }

  @Test
  void whileTheSourceHangsViewersGetTheOldValueAndStartNoSecondRead() {
    Semaphore answers = new Semaphore(1);
    OnDemandCache<Integer> reading =
        readingOf(
            () -> {
              answers.acquireUninterruptibly();
              return readCount.incrementAndGet();
            });
    assertThat(reading.get(LONG_WAIT)).isPresent();
    for (int millis = 1_000; millis <= 3_000; millis += 1_000) {
      nowMillis.set(millis);
      assertThat(reading.get(Duration.ZERO)).hasValue(new AgedValue<>(1, millis));
    }
    answers.release(10);
    assertThat(reading.get(LONG_WAIT)).hasValue(new AgedValue<>(2, 0));
  }

  @Test
  void aFailingSourceIsNotAskedAgainAtOnce() {
    OnDemandCache<Integer> reading =
        readingOf(
            () -> {
              throw new IllegalStateException("read " + readCount.incrementAndGet() + " fails");
            });
    assertThat(reading.get(LONG_WAIT)).isEmpty();
    assertThat(reading.get(LONG_WAIT)).isEmpty();
    assertThat(readCount).hasValue(1);
  }
}
