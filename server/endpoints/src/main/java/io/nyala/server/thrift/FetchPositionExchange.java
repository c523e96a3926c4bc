package io.nyala.server.thrift;

import io.nyala.server.operation.Operation;
import io.nyala.server.operation.OperationService;
import io.nyala.server.operation.ResultPage;
import io.nyala.server.operation.StatementRequest;
import io.nyala.server.statement.ResultSchema;
import io.nyala.server.takeover.read.ContinuableRead;
import io.nyala.server.takeover.read.FetchPosition;
import io.nyala.server.takeover.read.MetadataRequest;
import io.nyala.server.takeover.read.PositionCookie;
import io.nyala.server.takeover.read.ReadTakeover;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.hive.service.rpc.thrift.TStatus;
import org.apache.thrift.protocol.TMessage;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges {@link FetchPosition}s with the client of one connection or HTTP request. A position
 * says which rows of a result the client has received. Another coordinator needs the position to
 * take over (continue) the result.
 *
 * <p>An HTTP client that sends Thrift sequence numbers gets positions in a {@link PositionCookie}.
 * Other clients get positions as an info message in the status, and Nyala's driver returns them in
 * an additional field of FetchResults. Only a {@link ContinuableRead}, that is, a query or metadata
 * call that another coordinator can continue, has positions.
 *
 * <p>Serves one call at a time. Successive calls may use different threads.
 */
final class FetchPositionExchange {
  /**
   * The Thrift field id under which FetchResults carries the client's position as a string. Servers
   * that do not know the field skip it.
   */
  static final short POSITION_FIELD_ID = 30_001;

  private static final String POSITION_PREFIX = "nyala.position=";
  private static final Duration START_POLL_INTERVAL = Duration.ofSeconds(10);

  private final OperationService operations;
  private volatile boolean isHttp;

  /** The cookie of the HTTP request. On a persistent connection it stays empty. */
  private volatile PositionCookie cookie = new PositionCookie(Optional.empty());

  private volatile @Nullable String receivedPosition;
  private volatile @Nullable FetchPosition positionToSend;

  FetchPositionExchange(OperationService operations) {
    this.operations = operations;
  }

  /** Sets the cookie of an HTTP request. The request's calls update the cookie for the response. */
  void useCookie(PositionCookie received) {
    cookie = received;
    isHttp = true;
  }

  void beginCall(TMessage header) {
    cookie.setCallNumber(isHttp ? header.seqid : 0);
    receivedPosition = null;
    positionToSend = null;
  }

  void setReceivedPosition(String position) {
    receivedPosition = position;
  }

  private static Optional<ContinuableRead> readOf(Operation operation) {
    return operation.attachment(ContinuableRead.class);
  }

  private Optional<FetchPosition> clientPositionOf(Operation operation) {
    String received = receivedPosition;
    return received != null
        ? Optional.of(FetchPosition.decode(received))
        : cookie.get(operation.id().guid());
  }

  /** Returns whether the client has said which rows of the result it has received. */
  boolean hasPosition(Operation operation) {
    return readOf(operation).isPresent() && clientPositionOf(operation).isPresent();
  }

  private void sendPosition(Operation operation, FetchPosition position) {
    if (cookie.clientNumbersCalls()) {
      cookie.put(operation.id().guid(), position);
    } else {
      positionToSend = position;
    }
  }

  /** Adds the position that the current call has reached to the call's status. */
  void addPositionToStatus(TStatus status) {
    FetchPosition position = positionToSend;
    if (position != null) {
      status.addToInfoMessages(POSITION_PREFIX + position.encode());
    }
  }

  /**
   * Prepares a new statement so that another coordinator can continue it later, if the statement
   * only reads and its session can be taken over.
   */
  void prepareForTakeover(Operation operation, StatementRequest request) {
    operations
        .takeovers()
        .find(ReadTakeover.class)
        .ifPresent(reads -> reads.prepare(operation, request));
    readOf(operation).ifPresent(read -> sendPosition(operation, FetchPosition.START));
  }

  /**
   * Prepares a new metadata call so that another coordinator can continue it later, if the call's
   * session can be taken over.
   */
  void prepareForTakeover(Operation operation, MetadataRequest request) {
    operations
        .takeovers()
        .find(ReadTakeover.class)
        .ifPresent(reads -> reads.prepare(operation, request));
    readOf(operation).ifPresent(read -> sendPosition(operation, FetchPosition.START));
  }

  /** Returns the operation, after starting it if it was taken over and has not started yet. */
  Operation ensureStarted(Operation operation) {
    readOf(operation).ifPresent(read -> read.start(clientPositionOf(operation)));
    return operation;
  }

  /**
   * Records that the client was sent the result's columns. Adds a digest of the columns to the
   * client's position, so that another coordinator can detect changed columns.
   */
  void recordColumnsSent(Operation operation, ResultSchema schema) {
    Optional<ContinuableRead> read = readOf(operation);
    if (read.isPresent()) {
      // Nyala's driver asks for the columns before any rows, so it is still at the first row. A
      // client that uses the cookie may already have fetched rows.
      Optional<FetchPosition> before =
          cookie.clientNumbersCalls()
              ? clientPositionOf(operation)
              : Optional.of(FetchPosition.START);
      before.ifPresent(
          position ->
              sendPosition(operation, read.get().positionAfterSchemaSent(position, schema)));
    }
  }

  /**
   * Returns the next rows. If they are not ready, the call gives up its thread and runs again
   * later.
   */
  ResultPage fetch(Operation operation, ContinuableRead.PageRequest request) {
    Optional<ContinuableRead> read = readOf(operation);
    long nextOffset = operation.fetchOffset(request.fromStart(), request.callNumber());
    if (read.isEmpty()) {
      awaitRows(operation, nextOffset);
      return operation.fetch(
          request.fromStart(), request.maxRows(), request.maxBytes(), request.callNumber());
    }
    Optional<FetchPosition> position = clientPositionOf(operation);
    while (read.get().prepareFetch(position, request.fromStart())) {
      CallSuspension.suspendUntil(operation.whenRowsOrEnd(START_POLL_INTERVAL));
    }
    awaitRows(
        operation,
        position.isEmpty() || request.fromStart() ? nextOffset : position.get().rows().rows());
    ContinuableRead.PositionedPage page = read.get().fetch(position, request);
    sendPosition(operation, page.end());
    return page.page();
  }

  private static void awaitRows(Operation operation, long offset) {
    for (CompletableFuture<?> change = operation.whenFetchable(offset);
        !change.isDone();
        change = operation.whenFetchable(offset)) {
      CallSuspension.suspendUntil(change);
    }
  }

  /** Removes the position of a result from the cookie when the client closes the result. */
  void forgetPosition(UUID operation) {
    cookie.remove(operation);
  }
}
