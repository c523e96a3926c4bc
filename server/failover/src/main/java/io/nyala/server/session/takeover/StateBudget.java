package io.nyala.server.session.takeover;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits the bytes that the large sessions of one coordinator store in ZooKeeper. A session whose
 * state does not fit within the limit cannot move to another coordinator. One user gets at most a
 * quarter of the limit, so that space remains for other users. Thread-safe.
 */
final class StateBudget {
  private static final int USER_LIMIT_DIVISOR = 4;

  private final long limitBytes;

  @GuardedBy("this")
  private final Map<String, Long> bytesByUser = new HashMap<>();

  @GuardedBy("this")
  private long usedBytes;

  StateBudget(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  /** Reserves bytes for a user, and returns whether they fit. A negative number frees bytes. */
  synchronized boolean tryReserve(String user, long bytes) {
    long userBytes = bytesByUser.getOrDefault(user, 0L) + bytes;
    if (bytes > 0
        && (usedBytes + bytes > limitBytes || userBytes > limitBytes / USER_LIMIT_DIVISOR)) {
      return false;
    }
    usedBytes += bytes;
    if (userBytes == 0) {
      bytesByUser.remove(user);
    } else {
      bytesByUser.put(user, userBytes);
    }
    return true;
  }
}
