package io.nyala.server.operation;

import io.nyala.server.session.Session;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Recognizes retried requests to run a statement. Hive's drivers send a request again if an HTTP
 * connection ends before the response arrives. The retried request has the same content and the
 * same Thrift sequence number as the original.
 *
 * <p>This class remembers the last statement of each session. A client that uses the statement's
 * operation handle must have received the response and will not retry. The statement is therefore
 * forgotten when its handle is used. Thread-safe.
 */
final class RetriedStatements {
  /**
   * A request whose statement has started, but whose response may not have reached the client.
   * Holds a digest of the request instead of the SQL text, so that a client that never uses its
   * handles cannot fill the memory.
   *
   * @param requestDigest see {@link StatementRequest#digest}
   */
  private record UnconfirmedRequest(String requestDigest, Operation operation) {}

  private final Map<Session, UnconfirmedRequest> lastRequests = new ConcurrentHashMap<>();

  /**
   * Returns the operation that already runs this request. If there is none, remembers and returns
   * the new operation.
   */
  Operation findOrRegister(StatementRequest request, Operation operation) {
    UnconfirmedRequest next = new UnconfirmedRequest(request.digest(), operation);
    return lastRequests
        .merge(
            operation.session(),
            next,
            (previous, unused) ->
                previous.requestDigest().equals(next.requestDigest()) ? previous : next)
        .operation();
  }

  /** Stops tracking an operation that is closed or whose handle the client has used. */
  void remove(Operation operation) {
    lastRequests.computeIfPresent(
        operation.session(),
        (session, previous) -> previous.operation() == operation ? null : previous);
  }
}
