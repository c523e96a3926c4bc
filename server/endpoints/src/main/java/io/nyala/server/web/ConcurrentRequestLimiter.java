package io.nyala.server.web;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.eclipse.jetty.http.HttpStatus;

/**
 * Limits the number of API requests of the web interface that are answered at the same time. Such a
 * request can block on the metastore or the NameNode. The limits keep threads free for other users,
 * and for the health checks of load balancers on the same port. Thread-safe.
 */
final class ConcurrentRequestLimiter {
  static final int MAX_PER_USER = 8;

  /**
   * The limit for all users together. It must be well below the number of threads of the HTTP port.
   */
  static final int MAX_TOTAL = 32;

  @GuardedBy("this")
  private final Map<String, Integer> countsByUser = new HashMap<>();

  @GuardedBy("this")
  private int totalCount;

  /**
   * Runs an action, and counts it against the user's limit and the total limit while it runs.
   *
   * @throws WebException with status 429 if a limit is reached
   */
  Object run(String user, Supplier<Object> action) {
    beginRequest(user);
    try {
      return action.get();
    } finally {
      endRequest(user);
    }
  }

  private synchronized void beginRequest(String user) {
    if (totalCount >= MAX_TOTAL || countsByUser.getOrDefault(user, 0) >= MAX_PER_USER) {
      throw new WebException(
          HttpStatus.TOO_MANY_REQUESTS_429,
          "The coordinator is still answering too many earlier requests. Try again in a moment.");
    }
    totalCount++;
    countsByUser.merge(user, 1, Integer::sum);
  }

  private synchronized void endRequest(String user) {
    totalCount--;
    countsByUser.computeIfPresent(user, (name, count) -> count == 1 ? null : count - 1);
  }
}
