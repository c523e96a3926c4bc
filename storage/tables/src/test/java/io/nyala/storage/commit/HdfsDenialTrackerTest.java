package io.nyala.storage.commit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class HdfsDenialTrackerTest {
  private final AtomicLong now = new AtomicLong(-1);
  private final HdfsDenialTracker refusals = new HdfsDenialTracker(100, now::get);

  private void pass(long millis) {
    now.addAndGet(TimeUnit.MILLISECONDS.toNanos(millis));
  }

  @Test
  void countWhenTheyLast() {
    assertThat(refusals.recordAndCheckPermanent("a")).isFalse();
    pass(99);
    assertThat(refusals.recordAndCheckPermanent("a")).isFalse();
    assertThat(refusals.recordAndCheckPermanent("b")).isFalse();
    pass(1);
    assertThat(refusals.recordAndCheckPermanent("a")).isTrue();
    assertThat(refusals.recordAndCheckPermanent("b")).isFalse();
  }

  @Test
  void beginAnewOnceAWriteIsSettled() {
    assertThat(refusals.recordAndCheckPermanent("a")).isFalse();
    refusals.forget("a");
    pass(100);
    assertThat(refusals.recordAndCheckPermanent("a")).isFalse();
  }
}
