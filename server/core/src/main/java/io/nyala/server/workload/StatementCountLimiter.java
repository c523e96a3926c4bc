package io.nyala.server.workload;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits the number of running and waiting statements on a coordinator. Each accepted statement
 * holds one place until it ends. When all regular places are taken, two kinds of extra places
 * remain:
 *
 * <ul>
 *   <li>Overflow places, for users who hold less than an equal share of the limit. A user who fills
 *       the queue is therefore refused before other users are.
 *   <li>Reserved places. Each user has a few, which only KILL QUERY and the statements of
 *       administrators may take.
 * </ul>
 *
 * <p>Thread-safe.
 */
final class StatementCountLimiter {
  private static final int WAITING_PLACES_PER_OVERFLOW_PLACE = 10;
  private static final int RESERVED_PLACES_PER_USER = 16;

  private final int maxRunning;
  private final int maxWaiting;

  @GuardedBy("this")
  private final Map<String, Integer> countsByUser = new HashMap<>();

  @GuardedBy("this")
  private final Map<String, Integer> reservedCountsByUser = new HashMap<>();

  @GuardedBy("this")
  private int total;

  @GuardedBy("this")
  private long refusedCount;

  StatementCountLimiter(int maxRunning, int maxWaiting) {
    this.maxRunning = maxRunning;
    this.maxWaiting = maxWaiting;
  }

  /**
   * Counts a new statement, and returns an action that the caller must run exactly once when the
   * statement ends.
   *
   * @param mayUseReserve whether the statement may use one of the user's reserved places if the
   *     limit is reached
   * @throws NyalaException QUEUE_FULL if the statement is refused
   */
  synchronized Runnable takePlace(String user, boolean mayUseReserve) {
    if (hasRoomFor(user)) {
      total++;
      countsByUser.merge(user, 1, Integer::sum);
      return () -> freePlace(user, false);
    }
    if (mayUseReserve && reservedCountsByUser.getOrDefault(user, 0) < RESERVED_PLACES_PER_USER) {
      reservedCountsByUser.merge(user, 1, Integer::sum);
      return () -> freePlace(user, true);
    }
    refusedCount++;
    throw new NyalaException(
        ErrorCode.QUEUE_FULL,
        ("The statement queue is full: the coordinator runs at most %d statements and queues %d,"
                + " and user %s has %d of these statements. The statement was not started. Try"
                + " again later, or"
                + " ask an administrator to raise nyala.operation.waiting.limit.")
            .formatted(maxRunning, maxWaiting, user, countsByUser.getOrDefault(user, 0)));
  }

  @GuardedBy("this")
  private boolean hasRoomFor(String user) {
    int limit = maxRunning + maxWaiting;
    int own = countsByUser.getOrDefault(user, 0);
    int users = countsByUser.size() + (own == 0 ? 1 : 0);
    return total < limit
        || (total < limit + maxWaiting / WAITING_PLACES_PER_OVERFLOW_PLACE && own < limit / users);
  }

  private synchronized void freePlace(String user, boolean isReserved) {
    total -= isReserved ? 0 : 1;
    (isReserved ? reservedCountsByUser : countsByUser)
        .computeIfPresent(user, (key, count) -> count == 1 ? null : count - 1);
  }

  synchronized long refusedCount() {
    return refusedCount;
  }
}
