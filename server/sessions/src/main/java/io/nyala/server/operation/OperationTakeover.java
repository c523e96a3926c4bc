package io.nyala.server.operation;

import io.nyala.server.session.HandleId;
import io.nyala.server.session.Session;
import java.util.Optional;

/**
 * Continues operations of one kind that another coordinator has started, after their session has
 * moved to this coordinator. This is called a takeover. Register an implementation with {@link
 * OperationService#addTakeoverHandler}.
 *
 * <p>The methods with a {@link HandleId} parameter are called only when all of the following hold:
 *
 * <ul>
 *   <li>The caller is authenticated.
 *   <li>The operation handle has a valid signature. The client may nevertheless have closed that
 *       operation already.
 *   <li>This coordinator owns the session.
 * </ul>
 *
 * <p>These calls are made one at a time for each session, and may block.
 */
public interface OperationTakeover {
  /**
   * The Thrift call in which a client sent a handle that this coordinator does not know.
   *
   * @param method the name of the call, such as {@code FetchResults}
   * @param sequenceNumber the Thrift sequence id of the call; 0 if the client's ids are not
   *     reliable
   */
  record TakeoverCall(String method, int sequenceNumber) {}

  /**
   * Starts a client's statement if this implementation handles that kind of statement, and returns
   * empty otherwise. May block.
   */
  default Optional<Operation> startIfHandled(Session session, StatementRequest request) {
    return Optional.empty();
  }

  /**
   * Continues the operation with the given id on this coordinator, and returns it. Returns empty if
   * this implementation does not handle that kind of operation.
   *
   * @throws io.nyala.spi.error.NyalaException if this implementation handles the operation but
   *     cannot continue it
   */
  Optional<Operation> takeOver(Session session, HandleId id, TakeoverData data, TakeoverCall call);

  /**
   * Returns whether an operation stays open on this coordinator when its session moves to another
   * coordinator. If all implementations return false, the operation is closed. If the client later
   * uses the operation's handle again, {@link #takeOver} is called for it.
   */
  default boolean keepsRunningAfterMove(Operation operation) {
    return false;
  }

  /** Is called after the client has closed an operation of this coordinator. May block. */
  default void closedByClient(Operation operation) {}

  /** Is called when the client closes an operation that is not open on this coordinator. */
  default void closeWithoutTakeover(Session session, HandleId id, TakeoverData data) {}

  /**
   * Is called when a session has been closed or abandoned. Only one coordinator gets this call: the
   * one that removes the session's record from ZooKeeper.
   *
   * @param sessionKey identifies the session; see {@link HandleId#sessionKey}
   */
  default void sessionEnded(String sessionKey) {}
}
