package io.nyala.server.session.takeover;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.nyala.server.session.takeover.OwnershipLease.ReleaseRequest;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Limits how long a takeover waits for an owner that has served a session without ZooKeeper. Such
 * an owner updates the session's record when it reaches ZooKeeper again, unless it has died.
 * Thread-safe.
 */
final class CatchUpWait {
  private static final int MAX_REMEMBERED_REQUESTS = 10_000;

  private final long limitNanos;
  private final LongSupplier nanoTime;

  @GuardedBy("this")
  private final Map<ReleaseRequest, Long> firstRefusalNanos = new LinkedHashMap<>();

  CatchUpWait(Duration limit, LongSupplier nanoTime) {
    this.limitNanos = limit.toNanos();
    this.nanoTime = nanoTime;
  }

  /** Records that the owner has not answered a request. Returns whether to keep waiting. */
  synchronized boolean shouldKeepWaiting(ReleaseRequest request) {
    long now = nanoTime.getAsLong();
    long start = firstRefusalNanos.computeIfAbsent(request, first -> now);
    if (firstRefusalNanos.size() > MAX_REMEMBERED_REQUESTS) {
      firstRefusalNanos.remove(firstRefusalNanos.keySet().iterator().next());
    }
    return now - start < limitNanos;
  }
}
