package io.nyala.security.audit;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;

/**
 * Rate-limits the audit records of denied requests and logins. At most {@link
 * #MAX_RECORDS_PER_SECOND} records per second are written for each user. Further refusals are only
 * counted, and the user's next record contains this count. Thread-safe.
 */
public final class RefusalRateLimiter {
  private static final int MAX_RECORDS_PER_SECOND = 10;

  private final InstantSource clock;

  /**
   * Counters by user name. A user has an entry if one of the user's requests was refused in the
   * current second, or if earlier refusals of the user are not recorded yet.
   */
  @GuardedBy("this")
  private final Map<String, RefusalCount> countsByUser = new HashMap<>();

  @GuardedBy("this")
  private long currentSecond;

  private static final class RefusalCount {
    /** Number of records that were permitted in the current second. */
    private int recordsInCurrentSecond;

    /** Number of refusals that no record includes yet. */
    private long unrecordedRefusals;
  }

  public RefusalRateLimiter(InstantSource clock) {
    this.clock = clock;
  }

  /**
   * Counts a refusal.
   *
   * @param userName name of a known user. Do not pass names supplied by unauthenticated clients,
   *     because each distinct name takes memory.
   * @return the number of refusals that the caller must report in one audit record: this refusal
   *     plus the user's earlier unrecorded refusals; 0 if the caller must not write a record
   */
  public synchronized long countRefusal(String userName) {
    long now = clock.millis() / 1000;
    if (now != currentSecond) {
      currentSecond = now;
      countsByUser.values().removeIf(count -> count.unrecordedRefusals == 0);
      countsByUser.values().forEach(count -> count.recordsInCurrentSecond = 0);
    }
    RefusalCount count = countsByUser.computeIfAbsent(userName, name -> new RefusalCount());
    if (count.recordsInCurrentSecond == MAX_RECORDS_PER_SECOND) {
      count.unrecordedRefusals++;
      return 0;
    }
    count.recordsInCurrentSecond++;
    long eventCount = count.unrecordedRefusals + 1;
    count.unrecordedRefusals = 0;
    return eventCount;
  }

  /** Adds refusals back to the unrecorded count after their record could not be written. */
  public synchronized void addBackUnrecordedRefusals(String userName, long count) {
    countsByUser.computeIfAbsent(userName, name -> new RefusalCount()).unrecordedRefusals += count;
  }
}
