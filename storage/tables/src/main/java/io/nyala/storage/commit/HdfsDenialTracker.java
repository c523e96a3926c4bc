package io.nyala.storage.commit;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Decides whether a "permission denied" error of HDFS (a refusal) is permanent, by measuring how
 * long the refusals continue. A single refusal may be temporary, because HDFS also denies access
 * while the NameNode cannot look up a user's groups. The time of the first refusal is not stored on
 * disk, so a restarted coordinator starts to measure again. Thread-safe.
 */
public final class HdfsDenialTracker {
  private final long permanentAfterNanos;
  private final LongSupplier nanoTime;
  private final Map<String, Long> firstRefusalNanos = new ConcurrentHashMap<>();

  /**
   * Creates a tracker that has recorded no refusals yet.
   *
   * @param permanentAfterMillis duration after which a refusal is considered permanent
   * @param nanoTime a clock like {@link System#nanoTime}
   */
  public HdfsDenialTracker(long permanentAfterMillis, LongSupplier nanoTime) {
    this.permanentAfterNanos = TimeUnit.MILLISECONDS.toNanos(permanentAfterMillis);
    this.nanoTime = nanoTime;
  }

  /**
   * Records that HDFS refuses a step of a write, or the removal of a dropped directory. Returns
   * whether the refusals have continued long enough to be considered permanent.
   *
   * @param operationKey identifies the write or the directory removal
   */
  boolean recordAndCheckPermanent(String operationKey) {
    long now = nanoTime.getAsLong();
    return now - firstRefusalNanos.computeIfAbsent(operationKey, first -> now)
        >= permanentAfterNanos;
  }

  /** Forgets the refusals for a write or a directory removal that has ended. */
  void forget(String operationKey) {
    firstRefusalNanos.remove(operationKey);
  }
}
