package io.nyala.server.session.takeover;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tracks the binary Thrift connection over which each shared session was last used, and the time at
 * which that connection ended. A shared session is one that another coordinator can continue. Such
 * a session outlives its connection, so that the client can reconnect. Thread-safe.
 */
final class ConnectionBindings {
  @GuardedBy("this")
  private final Map<SharedSession, Long> connectionBySession = new HashMap<>();

  @GuardedBy("this")
  private final Map<Long, Set<SharedSession>> sessionsByConnection = new HashMap<>();

  @GuardedBy("this")
  private final Map<SharedSession, Long> disconnectedAtNanos = new HashMap<>();

  /**
   * Records that a session is now used over the given connection. Closing the former connection
   * then no longer affects the session.
   */
  synchronized void bind(SharedSession session, long connectionId) {
    Long current = connectionBySession.get(session);
    if (current == null || current != connectionId) {
      unbind(session);
      connectionBySession.put(session, connectionId);
      sessionsByConnection.computeIfAbsent(connectionId, id -> new HashSet<>()).add(session);
    }
  }

  synchronized void unbind(SharedSession session) {
    disconnectedAtNanos.remove(session);
    Long connectionId = connectionBySession.remove(session);
    if (connectionId != null) {
      sessionsByConnection.computeIfPresent(
          connectionId, (id, bound) -> bound.remove(session) && bound.isEmpty() ? null : bound);
    }
  }

  synchronized void connectionEnded(long connectionId, long nowNanos) {
    for (SharedSession session :
        List.copyOf(sessionsByConnection.getOrDefault(connectionId, Set.of()))) {
      unbind(session);
      disconnectedAtNanos.put(session, nowNanos);
    }
  }

  /** Returns the sessions that have been without a connection since before the given time. */
  synchronized List<SharedSession> sessionsDisconnectedBefore(long nanos) {
    return disconnectedAtNanos.entrySet().stream()
        .filter(entry -> entry.getValue() - nanos < 0)
        .map(Map.Entry::getKey)
        .toList();
  }
}
