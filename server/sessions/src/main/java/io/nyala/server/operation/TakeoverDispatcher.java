package io.nyala.server.operation;

import io.nyala.server.operation.OperationTakeover.TakeoverCall;
import io.nyala.server.session.HandleId;
import io.nyala.server.session.OperationHandleSigner;
import io.nyala.server.session.Session;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the events of a takeover to each registered {@link OperationTakeover}. In a takeover, a
 * session moves to another coordinator, which continues the session's operations.
 *
 * <p>Takeover data is the encrypted part of an operation handle that describes the operation to the
 * next coordinator. Thread-safe.
 */
public final class TakeoverDispatcher {
  private static final Logger LOG = LoggerFactory.getLogger(TakeoverDispatcher.class);

  private final OperationService operations;
  private final List<OperationTakeover> handlers = new CopyOnWriteArrayList<>();

  TakeoverDispatcher(OperationService operations) {
    this.operations = operations;
  }

  void add(OperationTakeover takeover) {
    handlers.add(takeover);
  }

  /** Offers a client's statement to each registered handler; returns empty if none starts it. */
  Optional<Operation> start(Session session, StatementRequest request) {
    for (OperationTakeover takeover : handlers) {
      Optional<Operation> started = takeover.startIfHandled(session, request);
      if (started.isPresent()) {
        return started;
      }
    }
    return Optional.empty();
  }

  /** Returns the first registered handler of the given class. */
  public <T extends OperationTakeover> Optional<T> find(Class<T> type) {
    return handlers.stream().filter(type::isInstance).map(type::cast).findFirst();
  }

  /**
   * Continues an operation of a session that this coordinator has taken over.
   *
   * @param id a handle that the session's {@link OperationHandleSigner} has verified
   * @throws NyalaException TAKEOVER_FAILED if no handler can continue the operation
   */
  public Operation takeOver(
      Session session, HandleId id, byte[] encryptedTakeoverData, TakeoverCall call) {
    OperationHandleSigner signer = session.handleSigner().orElseThrow();
    TakeoverData data = decryptTakeoverData(signer, id, encryptedTakeoverData);
    // Each session has one OperationHandleSigner object, so locking it serializes the session's
    // takeovers.
    synchronized (signer) {
      Optional<Operation> operation = operations.find(id.guid());
      for (int i = 0; operation.isEmpty() && i < handlers.size(); i++) {
        operation = handlers.get(i).takeOver(session, id, data, call);
      }
      return operation.orElseThrow(
          () ->
              new NyalaException(
                  ErrorCode.TAKEOVER_FAILED,
                  "The session has moved to another coordinator, which cannot continue the"
                      + " operation "
                      + id
                      + ". The session is still open. A query or a metadata call can simply be"
                      + " repeated. Before you repeat any other statement, check whether it took"
                      + " effect."));
    }
  }

  /** Reports that the client has closed an operation of this coordinator. */
  public void closedByClient(Operation operation) {
    handlers.forEach(takeover -> takeover.closedByClient(operation));
  }

  /** Closes an operation that another coordinator has started, and that is not open here. */
  public void closeWithoutTakeover(Session session, HandleId id, byte[] encryptedTakeoverData) {
    OperationHandleSigner signer = session.handleSigner().orElseThrow();
    TakeoverData data = decryptTakeoverData(signer, id, encryptedTakeoverData);
    synchronized (signer) {
      operations.find(id.guid()).ifPresent(operations::close);
      handlers.forEach(takeover -> takeover.closeWithoutTakeover(session, id, data));
    }
  }

  private static TakeoverData decryptTakeoverData(
      OperationHandleSigner signer, HandleId id, byte[] encryptedTakeoverData) {
    if (encryptedTakeoverData.length == 0) {
      return TakeoverData.NONE;
    }
    return signer
        .decryptTakeoverData(id, encryptedTakeoverData)
        .map(TakeoverData::decode)
        .orElseThrow(
            () -> new NyalaException(ErrorCode.INVALID_HANDLE, "Invalid OperationHandle: " + id));
  }

  /**
   * Closes the operations of a session that is moving to another coordinator, except those that a
   * registered handler keeps running here.
   */
  public void closeOperationsOfMovedSession(Session session) {
    for (Operation operation : operations.operationsOf(session)) {
      if (handlers.stream().noneMatch(takeover -> takeover.keepsRunningAfterMove(operation))) {
        operations.close(operation);
      }
    }
  }

  /**
   * Tells each registered handler that a session's record was removed from ZooKeeper. A handler's
   * failure is only logged.
   */
  public void notifySessionEnded(String sessionKey) {
    for (OperationTakeover takeover : handlers) {
      try {
        takeover.sessionEnded(sessionKey);
      } catch (RuntimeException e) {
        LOG.info("Cannot remove the records of session {} yet: {}", sessionKey, e.getMessage());
      }
    }
  }
}
