package io.nyala.server.operation;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.nyala.server.session.Session;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Limits the memory of operations (statements) that have ended, but that their clients have not
 * closed yet. The operations are grouped by session. The size of an operation is measured in
 * characters of retained text. Without a limit, a client that never closes its operations would
 * fill the heap with statement texts, logs and unread rows.
 *
 * <ul>
 *   <li>If one session exceeds its limit, its oldest operations are closed.
 *   <li>If all sessions together exceed the total limit, memory is taken from the session that
 *       holds the most. First the logs of that session's operations are dropped. The operations
 *       themselves are closed only if more memory must be freed. Results thus stay readable as long
 *       as possible.
 * </ul>
 *
 * Thread-safe.
 */
final class EndedOperations {
  /** Maximum total size, in characters, of the ended operations of one session. */
  private static final long MAX_SESSION_CHARACTERS = 16L << 20;

  private final int maxOperationsPerSession;
  private final long maxTotalCharacters;

  @GuardedBy("this")
  private final Map<Session, SessionOperations> operationsBySession = new HashMap<>();

  /** Total size, in characters, of the ended operations of all sessions. */
  @GuardedBy("this")
  private long totalCharacters;

  private static final class SessionOperations {
    /** Each operation with the number of characters it holds, oldest first. */
    final Map<Operation, Long> sizeByOperation = new LinkedHashMap<>();

    long sessionCharacters;
  }

  /**
   * @param maxOperationsPerSession maximum number of ended operations that one session may keep
   * @param maxTotalCharacters maximum total size, in characters, of the ended operations of all
   *     sessions
   */
  EndedOperations(int maxOperationsPerSession, long maxTotalCharacters) {
    this.maxOperationsPerSession = maxOperationsPerSession;
    this.maxTotalCharacters = maxTotalCharacters;
  }

  /**
   * Adds an operation that has ended. Returns the operations that the caller must close to stay
   * within the limits.
   */
  synchronized List<Operation> add(Operation operation) {
    SessionOperations sessionOperations =
        operationsBySession.computeIfAbsent(
            operation.session(), session -> new SessionOperations());
    long size = operation.retainedCharacters();
    sessionOperations.sizeByOperation.put(operation, size);
    sessionOperations.sessionCharacters += size;
    totalCharacters += size;
    List<Operation> toClose = new ArrayList<>();
    while (sessionOperations.sizeByOperation.size() > 1
        && (sessionOperations.sizeByOperation.size() > maxOperationsPerSession
            || sessionOperations.sessionCharacters > MAX_SESSION_CHARACTERS)) {
      Operation evictedOperation = sessionOperations.sizeByOperation.keySet().iterator().next();
      remove(evictedOperation);
      toClose.add(evictedOperation);
    }
    while (totalCharacters > maxTotalCharacters) {
      SessionOperations largestSession =
          operationsBySession.values().stream()
              .max(
                  Comparator.comparingLong(
                      other ->
                          other == sessionOperations
                              ? other.sessionCharacters - size
                              : other.sessionCharacters))
              .orElseThrow();
      if (dropOldestLog(largestSession, operation)) {
        continue;
      }
      Optional<Operation> evictedOperation = evictionCandidate(largestSession, operation);
      if (evictedOperation.isEmpty()) {
        // Only the newest operation is left. Keep it, because its client has not seen the result
        // yet.
        break;
      }
      remove(evictedOperation.get());
      toClose.add(evictedOperation.get());
    }
    return toClose;
  }

  /**
   * Drops the log and profile of the oldest operation that still has them. Returns whether this
   * freed memory.
   */
  @GuardedBy("this")
  private boolean dropOldestLog(SessionOperations sessionOperations, Operation newest) {
    for (Map.Entry<Operation, Long> entry : sessionOperations.sizeByOperation.entrySet()) {
      if (entry.getKey() == newest) {
        continue;
      }
      entry.getKey().dropLogAndProfile();
      long freedCharacters = entry.getValue() - entry.getKey().retainedCharacters();
      if (freedCharacters > 0) {
        entry.setValue(entry.getValue() - freedCharacters);
        sessionOperations.sessionCharacters -= freedCharacters;
        totalCharacters -= freedCharacters;
        return true;
      }
    }
    return false;
  }

  /**
   * Chooses an operation to close. Prefers the oldest operation whose rows have all been fetched,
   * and otherwise takes the oldest. Never chooses {@code newest}.
   */
  private static Optional<Operation> evictionCandidate(
      SessionOperations sessionOperations, Operation newest) {
    List<Operation> others =
        sessionOperations.sizeByOperation.keySet().stream()
            .filter(other -> other != newest)
            .toList();
    return others.stream()
        .filter(Operation::isFullyFetched)
        .findFirst()
        .or(() -> others.stream().findFirst());
  }

  /** Removes an operation that was closed; does nothing if it is not tracked. */
  synchronized void remove(Operation operation) {
    SessionOperations sessionOperations = operationsBySession.get(operation.session());
    Long size =
        sessionOperations == null ? null : sessionOperations.sizeByOperation.remove(operation);
    if (sessionOperations != null && size != null) {
      sessionOperations.sessionCharacters -= size;
      totalCharacters -= size;
      if (sessionOperations.sizeByOperation.isEmpty()) {
        operationsBySession.remove(operation.session());
      }
    }
  }
}
