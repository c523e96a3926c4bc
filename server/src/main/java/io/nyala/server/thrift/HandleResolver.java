package io.nyala.server.thrift;

import io.nyala.server.operation.Operation;
import io.nyala.server.operation.OperationService;
import io.nyala.server.operation.OperationTakeover.TakeoverCall;
import io.nyala.server.session.HandleId;
import io.nyala.server.session.Session;
import io.nyala.server.session.SessionRegistry;
import io.nyala.server.session.takeover.SessionTakeover;
import io.nyala.server.thrift.Handles.UnverifiedHandle;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.UserIdentity;
import java.util.Optional;
import java.util.function.Function;

/**
 * Finds the session or operation of a Thrift handle for one client. If another coordinator owns the
 * session, this coordinator takes it over, that is, continues it from the state stored in
 * ZooKeeper. The error is the same INVALID_HANDLE whether a handle is unknown, closed, forged or
 * owned by another user.
 */
final class HandleResolver {
  private final long connectionId;
  private final SessionRegistry sessions;
  private final OperationService operations;
  private final Optional<SessionTakeover> takeover;

  /**
   * An operation handle whose session this coordinator serves.
   *
   * @param localOperation the operation; empty if another coordinator has started it and it is not
   *     open here
   */
  record FoundOperation(
      Session session, HandleId id, UnverifiedHandle handle, Optional<Operation> localOperation) {}

  HandleResolver(
      long connectionId,
      SessionRegistry sessions,
      OperationService operations,
      Optional<SessionTakeover> takeover) {
    this.connectionId = connectionId;
    this.sessions = sessions;
    this.operations = operations;
    this.takeover = takeover;
  }

  private boolean isHttp() {
    return connectionId == ThriftEndpoint.NO_CONNECTION;
  }

  /**
   * Stores a new session in ZooKeeper, so that other coordinators can take it over. Does so only if
   * the client uses HTTP or requests failover.
   */
  void shareForTakeover(Session session, boolean isRequested) {
    if (isHttp() || isRequested) {
      takeover.ifPresent(shared -> shared.share(session));
      bindToConnection(session);
    }
  }

  /**
   * Binds the session to this connection. When the connection ends, the client has a limited time
   * to reconnect before the session is closed.
   */
  void bindToConnection(Session session) {
    if (!isHttp() && takeover.isPresent()) {
      takeover.get().bindToConnection(session, connectionId);
    }
  }

  void close(Session session) {
    takeover.ifPresentOrElse(shared -> shared.closeSession(session), () -> sessions.close(session));
  }

  Session requireSession(UnverifiedHandle handle, UserIdentity caller) {
    if (takeover.isPresent()
        && sessions.find(handle.guid()).filter(takeover.get()::canServeLocally).isEmpty()
        && claim(handle, shared -> shared.claimSession(handle.guid(), handle.secret(), caller))
            .isEmpty()) {
      throw new NyalaException(ErrorCode.INVALID_HANDLE, "Invalid SessionHandle: " + handle.guid());
    }
    return sessions.requireSession(handle.guid(), handle.secret(), caller);
  }

  FoundOperation findOperation(UnverifiedHandle handle, UserIdentity caller) {
    // CancelOperation may pass a session handle in place of an operation handle. Check the local
    // sessions first, so that this case does not need ZooKeeper.
    if (takeover.isPresent()
        && operations
            .find(handle.guid())
            .map(Operation::session)
            .filter(takeover.get()::canServeLocally)
            .isEmpty()
        && sessions.find(handle.guid()).isEmpty()) {
      Session session =
          claim(
                  handle,
                  shared -> shared.claimSessionOfOperation(handle.guid(), handle.secret(), caller))
              .orElseThrow(
                  () ->
                      new NyalaException(
                          ErrorCode.INVALID_HANDLE, "Invalid OperationHandle: " + handle.guid()));
      if (session.wasTakenOver() && operations.find(handle.guid()).isEmpty()) {
        return new FoundOperation(
            session, HandleId.of(handle.guid(), handle.secret()), handle, Optional.empty());
      }
    }
    Operation operation = operations.requireOperation(handle.guid(), handle.secret(), caller);
    return new FoundOperation(operation.session(), operation.id(), handle, Optional.of(operation));
  }

  /**
   * Runs a function that makes this coordinator the session's owner. If ZooKeeper is unreachable
   * and the client uses HTTP, this method first waits briefly for ZooKeeper to return.
   */
  private Optional<Session> claim(
      UnverifiedHandle handle, Function<SessionTakeover, Optional<Session>> claim) {
    SessionTakeover shared = takeover.orElseThrow();
    if (isHttp()) {
      shared.awaitShortOutage(handle.guid());
    }
    return claim.apply(shared);
  }

  /**
   * Returns the operation of a handle. If the operation is not open on this coordinator, takes it
   * over first.
   */
  Operation getOrTakeOver(FoundOperation found, TakeoverCall call) {
    return found
        .localOperation()
        .orElseGet(
            () ->
                operations
                    .takeovers()
                    .takeOver(
                        found.session(), found.id(), found.handle().encryptedTakeoverData(), call));
  }

  /**
   * Checks that an operation is still open after a call has waited for it. If the session has moved
   * to another coordinator, this method does not take the session back, because the client may have
   * abandoned the call and continued there.
   *
   * @throws NyalaException TRY_ANOTHER_COORDINATOR if the session has moved; else INVALID_HANDLE
   */
  void requireStillOpen(Operation operation) {
    if (operations.find(operation.id().guid()).orElse(null) == operation) {
      return;
    }
    if (takeover.isPresent() && !takeover.get().canServeLocally(operation.session())) {
      throw new NyalaException(
          ErrorCode.TRY_ANOTHER_COORDINATOR,
          "The session has left this coordinator while the call was waiting. The call has had no"
              + " effect; send it again.");
    }
    throw new NyalaException(
        ErrorCode.INVALID_HANDLE, "Invalid OperationHandle: " + operation.id().guid());
  }

  /**
   * Closes an operation. An operation of another coordinator is closed without a takeover, because
   * a takeover would run it again.
   */
  void close(FoundOperation found) {
    bindToConnection(found.session());
    found
        .localOperation()
        .ifPresentOrElse(
            operations::closePermanently,
            () ->
                operations
                    .takeovers()
                    .closeWithoutTakeover(
                        found.session(), found.id(), found.handle().encryptedTakeoverData()));
  }
}
