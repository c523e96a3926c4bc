package io.nyala.server.takeover.read;

import io.nyala.server.metadata.MetadataService;
import io.nyala.server.operation.Operation;
import io.nyala.server.operation.OperationService;
import io.nyala.server.operation.OperationTakeover;
import io.nyala.server.operation.StatementRequest;
import io.nyala.server.operation.TakeoverData;
import io.nyala.server.operation.VariableSubstitution;
import io.nyala.server.query.SqlCompiler;
import io.nyala.server.session.HandleId;
import io.nyala.server.session.Session;
import io.nyala.server.statement.SessionSetting;
import io.nyala.server.statement.SessionSettings;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a client continue a read on another coordinator (a server that accepts SQL) after the first
 * coordinator is lost. This is called a takeover. A read is a query, a statement such as SHOW or
 * DESCRIBE, or a metadata call. Thread-safe.
 *
 * <p>The first coordinator calls {@code prepare}, which encodes the request into the operation
 * handle. Only a request that is too long for the handle is written to a shared file. The client
 * sends the handle with each call, and its position (which rows it has received) with each fetch.
 * The next coordinator calls {@code takeOver}, which rebuilds the operation from the handle.
 *
 * <p>A handle still contains its request after the read was closed. This class therefore remembers
 * recent handles, so that a late call does not run a closed read again.
 */
public final class ReadTakeover implements OperationTakeover {
  private static final Logger LOG = LoggerFactory.getLogger(ReadTakeover.class);

  /**
   * The maximum number of handles in each of the two sets of {@link SessionReads}. The oldest
   * handle is dropped first.
   */
  private static final int MAX_REMEMBERED_HANDLES = 1_000;

  private final OperationService operations;
  private final ResultStore store;
  private final ReadRestart readRestart;
  private final SecureRandom randomness = new SecureRandom();
  private final Map<Session, SessionReads> readsBySession =
      Collections.synchronizedMap(new WeakHashMap<>());

  /**
   * The state that this coordinator keeps about the reads of one session object, that is, one
   * in-memory {@code Session}.
   */
  private static final class SessionReads {
    /** A random id. Each handle that the session object creates contains this id. */
    final long sessionObjectId;

    // The following fields are guarded by this object.

    /**
     * The handles that must not cause a takeover any more. Their reads were already taken over
     * here, or the client has closed them here.
     */
    final Set<UUID> usedHandles = new LinkedHashSet<>();

    /**
     * The handles of reads that were closed only because the session moved to another coordinator.
     * These reads may be taken over if the session returns. A returning session can reuse the same
     * session object, for example while one of its writes is still running here.
     */
    final Set<UUID> handlesClosedByMove = new LinkedHashSet<>();

    @Nullable String lastExecutionId;
    @Nullable UUID lastOperationId;

    SessionReads(long sessionObjectId) {
      this.sessionObjectId = sessionObjectId;
    }

    /** Marks a handle as used. Returns false if the handle was already marked. */
    synchronized boolean markUsed(UUID handle) {
      return addWithinLimit(usedHandles, handle);
    }

    synchronized void markClosedByMove(UUID handle) {
      boolean unused = addWithinLimit(handlesClosedByMove, handle);
    }

    /** Returns whether a read was closed by a move of its session, and clears that mark. */
    synchronized boolean clearClosedByMove(UUID handle) {
      return handlesClosedByMove.remove(handle);
    }

    private static boolean addWithinLimit(Set<UUID> handles, UUID handle) {
      boolean isNew = handles.add(handle);
      if (handles.size() > MAX_REMEMBERED_HANDLES) {
        handles.remove(handles.iterator().next());
      }
      return isNew;
    }

    /**
     * Records the latest execution of the session. Returns the previous operation if both have the
     * same execution id, which means that the client has resent its request.
     */
    synchronized Optional<UUID> recordExecution(@Nullable String executionId, UUID operation) {
      boolean isRepeat = executionId != null && executionId.equals(lastExecutionId);
      Optional<UUID> previous = Optional.ofNullable(isRepeat ? lastOperationId : null);
      lastExecutionId = executionId;
      lastOperationId = operation;
      return previous;
    }
  }

  public ReadTakeover(
      OperationService operations,
      SqlCompiler compiler,
      MetadataService metadata,
      ResultStore store,
      Clock clock) {
    this.operations = operations;
    this.store = store;
    this.readRestart = new ReadRestart(operations, compiler, metadata, store, clock);
  }

  private SessionReads readsOf(Session session) {
    return readsBySession.computeIfAbsent(session, key -> new SessionReads(randomness.nextLong()));
  }

  private ContinuableRead newRead(Operation operation) {
    SessionReads reads = readsOf(operation.session());
    return new ContinuableRead(
        operation, store, randomness, () -> reads.markClosedByMove(operation.id().guid()));
  }

  /**
   * Puts a statement into the handle of its new operation, if the statement only reads and its
   * session can be taken over. Call this method before the client gets the handle.
   */
  public void prepare(Operation operation, StatementRequest request) {
    Session session = operation.session();
    if (!session.canBeTakenOver() || operation.hasTakeoverData()) {
      return;
    }
    ReadRequest read;
    try {
      SessionSettings settings = session.settings().withOverrides(request.sessionSettings());
      String text = VariableSubstitution.apply(request.text(), settings);
      if (!ReadRequest.isReadOnly(text, session.definitions())) {
        return;
      }
      read =
          new ReadRequest(
              request.text(),
              Optional.empty(),
              session.currentDatabase(),
              settings.explicitSettings(),
              ReadRequest.definitionsDigest(session, text),
              session.latestTableChange(),
              effectiveTimeoutSeconds(request.timeout().toSeconds(), settings));
    } catch (NyalaException e) {
      return; // compiling the statement fails with the same error and reports it
    }
    attachRequest(operation, read);
    // A client that resends a request never received the handle of the first operation. The client
    // cannot close that operation, so it is closed here.
    readsOf(session)
        .recordExecution(
            request.settings().get(StatementRequest.OPERATION_ID_KEY), operation.id().guid())
        .flatMap(previous -> operations.find(previous))
        .filter(previous -> previous != operation)
        .ifPresent(operations::closePermanently);
  }

  /**
   * Puts a metadata call into the handle of its new operation, if the session can be taken over.
   * Call this method before the client gets the handle.
   */
  public void prepare(Operation operation, MetadataRequest request) {
    Session session = operation.session();
    if (session.canBeTakenOver()) {
      attachRequest(
          operation,
          new ReadRequest(
              "metadata call " + request.kind(),
              Optional.of(request),
              session.currentDatabase(),
              Map.of(),
              0,
              session.latestTableChange(),
              effectiveTimeoutSeconds(0, session.settings())));
    }
  }

  /** Returns the shorter of the requested timeout and the session's timeout; 0 means no limit. */
  private static long effectiveTimeoutSeconds(long requested, SessionSettings settings) {
    long sessionTimeout = settings.intValue(SessionSetting.QUERY_TIMEOUT);
    return requested == 0 || sessionTimeout == 0
        ? requested + sessionTimeout
        : Math.min(requested, sessionTimeout);
  }

  /** Encodes the request into the handle, and makes the operation track the client's position. */
  private void attachRequest(Operation operation, ReadRequest request) {
    byte[] bytes = request.encode();
    QueryRerunData data =
        QueryRerunData.of(
            readsOf(operation.session()).sessionObjectId,
            operation.queryId(),
            operation.startedAtMillis(),
            bytes);
    ContinuableRead read = newRead(operation);
    if (data.form() == QueryRerunData.Form.IN_FILE && store.hasSeenOtherCoordinator()) {
      read.markRequestStored();
      store.writeRequest(operation.id(), bytes);
    }
    operation.attach(read);
    operation.setTakeoverData(new TakeoverData(TakeoverData.Kind.READ, data.encode()));
  }

  @Override
  public Optional<Operation> takeOver(
      Session session, HandleId id, TakeoverData takeoverData, TakeoverCall call) {
    if (takeoverData.kind() != TakeoverData.Kind.READ) {
      return Optional.empty();
    }
    QueryRerunData data = QueryRerunData.decode(takeoverData.payload());
    SessionReads reads = readsOf(session);
    boolean wasClosedByMove = reads.clearClosedByMove(id.guid());
    // This session object started the read and no longer has it open, so the read was closed.
    if (data.sessionObjectId() == reads.sessionObjectId && !wasClosedByMove) {
      throw closedError(id);
    }
    ReadRequest request =
        data.form() == QueryRerunData.Form.IN_FILE ? loadStoredRequest(id) : data.request();
    // The handle was already taken over or closed here, so the read must not run again.
    if (!reads.markUsed(id.guid()) && !wasClosedByMove) {
      throw closedError(id);
    }
    LOG.info(
        "taking over query {} of user {} from another coordinator",
        data.queryId(),
        session.identity().user());
    return Optional.of(
        operations.adoptStatement(
            id,
            session,
            data.queryId(),
            request.text(),
            operation -> {
              ContinuableRead read = newRead(operation);
              read.deferStart(
                  position ->
                      readRestart.begin(
                          operation, request, data.startedAtMillis(), position, read));
              return read;
            }));
  }

  private static NyalaException closedError(HandleId id) {
    return new NyalaException(ErrorCode.INVALID_HANDLE, "Invalid OperationHandle: " + id.guid());
  }

  private ReadRequest loadStoredRequest(HandleId id) {
    return store
        .readRequest(id)
        .orElseThrow(
            () ->
                new NyalaException(
                    ErrorCode.TAKEOVER_FAILED,
                    "The query cannot be taken over from its lost coordinator, because its text is"
                        + " too long for the operation handle and cannot be read from "
                        + ResultStore.DIRECTORY.name()
                        + ". Run the query again."));
  }

  @Override
  public void closeWithoutTakeover(Session session, HandleId id, TakeoverData data) {
    if (data.kind() != TakeoverData.Kind.READ) {
      return;
    }
    SessionReads reads = readsOf(session);
    boolean wasClosedByMove = reads.clearClosedByMove(id.guid());
    if (reads.markUsed(id.guid()) || wasClosedByMove) {
      store.deleteOperationFiles(id);
    }
  }

  @Override
  public void sessionEnded(String sessionKey) {
    if (store.hasSeenOtherCoordinator()) {
      store.deleteSessionFiles(sessionKey);
    }
  }
}
