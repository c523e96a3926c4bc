package io.nyala.server.takeover.change;

import io.nyala.engine.cluster.StoreUnavailableException;
import io.nyala.security.ranger.PrivilegeStore;
import io.nyala.server.operation.Operation;
import io.nyala.server.operation.OperationService;
import io.nyala.server.operation.OperationTakeover;
import io.nyala.server.operation.StatementRequest;
import io.nyala.server.operation.TakeoverData;
import io.nyala.server.query.SqlCompiler;
import io.nyala.server.session.CallOrder;
import io.nyala.server.session.HandleId;
import io.nyala.server.session.Session;
import io.nyala.server.store.SharedStore;
import io.nyala.server.takeover.change.ChangeRecord.Attempt;
import io.nyala.server.takeover.change.ChangeRecord.Outcome;
import io.nyala.server.takeover.change.ChangeRecord.Progress;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.ChangeStep.Effect;
import io.nyala.storage.service.InterruptedChanges;
import io.nyala.storage.snapshot.Catalog;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.WeakHashMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts client statements that may have side effects, and continues such statements when their
 * session moves here from another coordinator. Thread-safe; blocks on ZooKeeper, and during a
 * takeover also on the metastore, the NameNode and the policy admin.
 *
 * <p>Each such statement has a record in ZooKeeper that lists the changes (steps) it has begun. The
 * statement's handle is derived from its request, and the handle names the record. Another
 * coordinator therefore finds the record whether the client resends the request or only sends the
 * handle. Once another coordinator has taken the record over, the first coordinator cannot begin
 * another change. There are then four cases:
 *
 * <ul>
 *   <li>The record has an outcome, which the client gets.
 *   <li>The steps have taken effect, so the statement has succeeded.
 *   <li>The steps have not taken effect and never will, so the statement runs again.
 *   <li>The effect of the steps cannot be determined, so the client gets OUTCOME_UNKNOWN.
 * </ul>
 *
 * <p>In a takeover, a client continues its session on another coordinator. The owner of a statement
 * is the coordinator that runs it, and each run is an attempt. A run is unrecorded if it continued
 * without updating its record because ZooKeeper did not answer.
 */
public final class ChangeTakeover implements OperationTakeover {
  private static final Logger LOG = LoggerFactory.getLogger(ChangeTakeover.class);
  private static final TakeoverData CHANGE_TAKEOVER_DATA =
      new TakeoverData(TakeoverData.Kind.CHANGE, new byte[0]);

  /** Marks a handle whose client cannot label repeated requests; see UnnumberedRequests. */
  private static final TakeoverData UNNUMBERED_TAKEOVER_DATA =
      new TakeoverData(TakeoverData.Kind.CHANGE, new byte[] {1});

  private final OperationService operations;
  private final SqlCompiler compiler;
  private final SharedStore store;
  private final TakeoverTimeLimits takeoverTimeLimits;
  private final ChangeResolver interruptedChangeResolver;
  private final ChangeRecords changeRecords;
  private final SecureRandom randomness = new SecureRandom();

  /**
   * For each session that has moved here, the retry key of its first request on this coordinator. A
   * retry key is a number that a request shares with its retries.
   */
  private final Map<Session, OptionalLong> firstRequestKeys =
      Collections.synchronizedMap(new WeakHashMap<>());

  private record LastRequest(String digest, UUID operation) {}

  /** The latest request of each session, if it is an asynchronous change without a retry key. */
  private final Map<Session, LastRequest> lastRequests =
      Collections.synchronizedMap(new WeakHashMap<>());

  public ChangeTakeover(
      OperationService operations,
      SqlCompiler compiler,
      Catalog catalog,
      InterruptedChanges interruptedChanges,
      PrivilegeStore privileges,
      SharedStore store,
      TakeoverTimeLimits takeoverTimeLimits) {
    this.operations = operations;
    this.compiler = compiler;
    this.store = store;
    this.takeoverTimeLimits = takeoverTimeLimits;
    this.interruptedChangeResolver =
        new ChangeResolver(catalog, interruptedChanges, privileges, takeoverTimeLimits);
    this.changeRecords =
        new ChangeRecords(
            store,
            interruptedChanges.outcomeNoteFiles(),
            interruptedChangeResolver,
            takeoverTimeLimits);
  }

  /**
   * A client's call about a statement. A call that starts a statement has a {@code request}. A call
   * that only sends the handle of another coordinator's statement has none.
   */
  private record Call(
      TrackedChange change, HandleId id, Optional<StatementRequest> request, boolean isCancel) {
    Session session() {
      return change.session();
    }
  }

  @Override
  public Optional<Operation> startIfHandled(Session session, StatementRequest request) {
    boolean isFirstAfterMove = session.wasTakenOver() && !firstRequestKeys.containsKey(session);
    boolean mayBeRetry = mayHaveReachedFormerOwner(session, request);
    if (!request.mayHaveSideEffects(session)) {
      lastRequests.remove(session);
      return Optional.empty();
    }
    HandleId id = operationIdOf(session, request);
    TrackedChange change = changeRecords.markBusy(session, id.guid());
    try {
      if (session.canBeTakenOver() && request.retryKey().isEmpty()) {
        change.markUnnumbered();
        if (isFirstAfterMove) {
          requireNoEarlierCopy(session, request);
        }
        if (request.async()) {
          requireNoLostReply(session, new LastRequest(request.digest(), id.guid()));
        }
      }
      synchronized (change) {
        if (mayBeRetry
            && Math.min(request.callOrdinal(), session.callOrder().latest()) <= CallOrder.FIRST) {
          // Without an order of calls, only the record can stop a late copy of this request.
          change.keepRecordUntilSessionEnds();
        }
        Call call = new Call(change, id, Optional.of(request), false);
        return change.openOperation().or(() -> Optional.of(start(call, mayBeRetry)));
      }
    } catch (StoreUnavailableException e) {
      throw new NyalaException(
          ErrorCode.TRY_ANOTHER_COORDINATOR,
          "Cannot check whether the session's former coordinator has run this statement, because"
              + " ZooKeeper does not answer. If you have sent the statement before, check whether"
              + " it took effect. Otherwise send the statement again",
          e);
    } finally {
      change.unmarkBusy();
    }
  }

  /**
   * Returns whether the session's former coordinator may have received this request too. A client
   * retries a call before it makes any other call, so only the first request after a takeover can
   * be such a retry.
   */
  private boolean mayHaveReachedFormerOwner(Session session, StatementRequest request) {
    if (!session.wasTakenOver()) {
      return false;
    }
    OptionalLong key = request.retryKey();
    return firstRequestKeys.computeIfAbsent(session, first -> key).equals(key) && key.isPresent();
  }

  /** Refuses a request once if the client seems to repeat it because the reply was lost. */
  private void requireNoLostReply(Session session, LastRequest request) {
    LastRequest earlier = lastRequests.put(session, request);
    if (earlier != null && earlier.digest().equals(request.digest())) {
      changeRecords.find(earlier.operation()).ifPresent(UnnumberedRequests::requireAcknowledged);
    }
  }

  /**
   * Checks the first request of a session after its move, if the request has no retry key. Ends the
   * statements of equal requests that a former coordinator has received, so that none of them can
   * take effect after the client has been answered.
   */
  private void requireNoEarlierCopy(Session session, StatementRequest request) {
    List<ChangeRecord> ended = new ArrayList<>();
    try {
      for (UUID guid : changeRecords.untrackedStatementsOf(session)) {
        if (UnnumberedRequests.matches(guid, session, request)) {
          // The session may have moved on, and the statement may belong to its new owner.
          session.confirmOwnership();
          endWithoutRerun(session, guid).ifPresent(ended::add);
        }
      }
    } catch (RuntimeException e) {
      // The check has not finished, so it must run again if the client resends the request.
      firstRequestKeys.remove(session);
      throw e instanceof NyalaException known && known.code() == ErrorCode.STORAGE_ERROR
          ? ChangeErrors.unknownOutcome("HDFS failed during the check for an earlier copy of it")
          : e;
    }
    ended.forEach(UnnumberedRequests::requireRepeatIsHarmless);
  }

  /**
   * Takes a statement over and ends it. Returns its record with the outcome, if it has a record.
   */
  private Optional<ChangeRecord> endWithoutRerun(Session session, UUID guid) {
    OwnedRecord owned = changeRecords.recordOf(session, guid);
    owned.awaitOutcomeOfUnrecordedRun(takeoverTimeLimits.lateOutcomeWait());
    return owned
        .takeOver()
        .map(taken -> {
          ChangeRun run = new ChangeRun(owned, taken, true, takeoverTimeLimits);
          if (!endAttemptAndStoreOutcome(session, guid, run)) {
            NyalaException stopped = UnnumberedRequests.replacedError();
            run.storeOutcome(Outcome.failure(run.errorForClient(stopped)));
          }
          return run.record();
        });
  }

  /**
   * Returns a statement's handle id. The id is derived from the session and the retry key, if there
   * is one, so that a retry gets the same id.
   */
  private HandleId operationIdOf(Session session, StatementRequest request) {
    if (!session.canBeTakenOver()) {
      return session.newOperationId(randomness);
    }
    long number =
        request
            .retryKey()
            .orElseGet(() -> UnnumberedRequests.newOperationNumber(session, request, randomness));
    return session
        .handleSigner()
        .orElseThrow()
        .signedHandleOf(new UUID(session.id().guid().getMostSignificantBits(), number));
  }

  private Operation start(Call call, boolean mayBeRetry) {
    StatementRequest request = call.request().orElseThrow();
    Optional<Outcome> known =
        call.change()
            .latestRun()
            .flatMap(ChangeRun::outcome)
            .or(() -> changeRecords.outcomeOfDeletedRecord(call.id().guid()));
    if (known.isPresent()) {
      return restoreEndedOperation(call, known.get());
    }
    OwnedRecord owned = changeRecords.recordOf(call.session(), call.id().guid());
    boolean mayHaveRecord = mayBeRetry || call.change().latestRun().isPresent();
    if (!mayHaveRecord) {
      try {
        return startFirstAttempt(call, owned, request);
      } catch (RecordExistsException e) {
        LOG.debug(
            "The request of operation {} is an unexpected retry: its record exists", call.id());
      }
    }
    call.session().confirmOwnership();
    owned.awaitOutcomeOfUnrecordedRun(takeoverTimeLimits.lateOutcomeWait());
    Optional<ChangeRecord> taken = owned.takeOver();
    if (taken.isPresent()) {
      return continueStatement(call, owned, taken.get());
    }
    if (!owned.preventUnrecordedRun(0)) {
      return restoreEndedOperation(call, Outcome.failure(ChangeErrors.changesNotRecorded()));
    }
    ChangeRecord record = newRecord(1, call.session(), request);
    if (!owned.create(record)) {
      return start(call, true); // the former owner has just created the record
    }
    confirmOrDeleteRecord(call, owned);
    return startAttempt(call, new ChangeRun(owned, record, true, takeoverTimeLimits), request);
  }

  /**
   * Checks, after a record was created, that this coordinator still owns the session and that the
   * call is not late. During a pause of this coordinator, another one may have run the request and
   * deleted its record.
   */
  private static void confirmOrDeleteRecord(Call call, OwnedRecord owned) {
    try {
      call.session().confirmOwnership();
      requireNotLate(call);
    } catch (NyalaException refusal) {
      try {
        owned.delete();
      } catch (StoreUnavailableException e) {
        // The caller would react to this exception by running the statement without a record.
        refusal.addSuppressed(e);
      }
      throw refusal;
    }
  }

  /**
   * If the session has never moved, this coordinator remembers any repeat of the request. A newer
   * call is then no reason to refuse the request, because the client may make concurrent calls.
   */
  private static void requireNotLate(Call call) {
    if (call.session().wasTakenOver()) {
      CallOrder.requireNotLate(
          call.request().orElseThrow().callOrdinal(), call.session().callOrder().latest());
    }
  }

  /** Reports that another coordinator has created the record of a statement. */
  private static final class RecordExistsException extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  private ChangeRecord newRecord(int attempt, Session session, StatementRequest request) {
    return new ChangeRecord(
        new Attempt(attempt, store.instanceId(), List.of()),
        StoredRequests.of(session, request),
        Progress.NONE,
        Optional.empty());
  }

  private Operation startFirstAttempt(Call call, OwnedRecord owned, StatementRequest request) {
    Session session = call.session();
    boolean isShared = session.canBeTakenOver();
    ChangeRecord record = newRecord(0, session, request);
    ChangeRun run = new ChangeRun(owned, record, isShared, takeoverTimeLimits);
    return startOperation(
        call,
        run,
        request,
        operation -> {
          ChangeRecord first = withQueryId(record, operation);
          if (isShared) {
            createFirstRecord(call, owned, first);
          }
          run.begin(first);
        });
  }

  /** Creates the record, or lets the attempt run without it if ZooKeeper does not answer. */
  private static void createFirstRecord(Call call, OwnedRecord owned, ChangeRecord record) {
    try {
      if (!owned.create(record)) {
        throw new RecordExistsException();
      }
      confirmOrDeleteRecord(call, owned);
    } catch (StoreUnavailableException e) {
      requireNotLate(call);
      if (!owned.continueWithoutRecord(record.attempt())) {
        throw ChangeErrors.takenOver();
      }
    }
  }

  private Operation startAttempt(Call call, ChangeRun run, StatementRequest request) {
    return startOperation(
        call, run, request, operation -> run.store(withQueryId(run.record(), operation)));
  }

  private static ChangeRecord withQueryId(ChangeRecord record, Operation operation) {
    Attempt attempt = record.attempt();
    List<String> queryIds = new ArrayList<>(attempt.queryIds());
    queryIds.add(operation.queryId());
    return record.with(new Attempt(attempt.number(), attempt.owner(), queryIds));
  }

  private Operation startOperation(
      Call call, ChangeRun run, StatementRequest request, Consumer<Operation> storeRecord) {
    Session session = call.session();
    TrackedChange change = call.change();
    SqlCompiler gated =
        (statementSession, queryId, text, listener) ->
            new GatedStatement(
                change,
                run,
                interruptedChangeResolver,
                () -> compiler.compile(statementSession, queryId, text, listener),
                () -> session.storeChanges(call.id().guid()));
    return operations.startWithHandle(
        call.id(),
        session,
        request,
        gated,
        operation -> {
          storeRecord.accept(operation);
          operation.setTakeoverData(takeoverDataOf(change));
          operation.setFailureInterceptor(failure -> storeFailure(run, failure));
          change.setLatestRun(run);
          change.setOperation(operation);
        });
  }

  private static TakeoverData takeoverDataOf(TrackedChange change) {
    return change.isUnnumbered() ? UNNUMBERED_TAKEOVER_DATA : CHANGE_TAKEOVER_DATA;
  }

  /** Stores a failure before the client sees it, and returns the error that the client gets. */
  private static NyalaException storeFailure(ChangeRun run, NyalaException failure) {
    // TRY_ANOTHER_COORDINATOR is not stored as the outcome, because the client then sends the same
    // request again and expects it to run.
    NyalaException error = failure;
    if (failure.code() != ErrorCode.TRY_ANOTHER_COORDINATOR) {
      error = run.errorForClient(failure);
      run.storeOutcome(Outcome.failure(error));
    }
    return run.isTakenOver() ? ChangeErrors.takenOver() : error;
  }

  @Override
  public Optional<Operation> takeOver(
      Session session, HandleId id, TakeoverData data, TakeoverCall takeoverCall) {
    if (data.kind() != TakeoverData.Kind.CHANGE) {
      return Optional.empty();
    }
    TrackedChange change = changeRecords.markBusy(session, id.guid());
    if (data.payload().length > 0) {
      change.markUnnumbered();
    }
    try {
      synchronized (change) {
        Call call =
            new Call(change, id, Optional.empty(), takeoverCall.method().equals("CancelOperation"));
        return change.openOperation().or(() -> Optional.of(takeOver(call)));
      }
    } catch (StoreUnavailableException e) {
      throw new NyalaException(
          ErrorCode.TRY_ANOTHER_COORDINATOR,
          "Cannot take over the statement, because ZooKeeper does not answer. It is not known yet"
              + " whether the statement took effect; ask for its status again",
          e);
    } finally {
      change.unmarkBusy();
    }
  }

  private Operation takeOver(Call call) {
    boolean wasClosedHere =
        !call.session().wasTakenOver()
            || changeRecords.outcomeOfDeletedRecord(call.id().guid()).isPresent();
    if (!wasClosedHere) {
      // The operation may have been closed only because this coordinator released the session and
      // acquired it again.
      Optional<Outcome> known = call.change().latestRun().flatMap(ChangeRun::outcome);
      if (known.isPresent()) {
        return restoreEndedOperation(call, known.get());
      }
      OwnedRecord owned = changeRecords.recordOf(call.session(), call.id().guid());
      owned.awaitOutcomeOfUnrecordedRun(takeoverTimeLimits.lateOutcomeWait());
      Optional<ChangeRecord> taken = owned.takeOver();
      if (taken.isPresent()) {
        return continueStatement(call, owned, taken.get());
      }
      if (!owned.preventUnrecordedRun(0)) {
        return restoreEndedOperation(call, Outcome.failure(ChangeErrors.changesNotRecorded()));
      }
    }
    throw new NyalaException(ErrorCode.INVALID_HANDLE, "Invalid OperationHandle: " + call.id());
  }

  /**
   * Continues a statement whose record this coordinator has just taken over. Either ends the
   * statement with its outcome, or runs the statement again.
   */
  private Operation continueStatement(Call call, OwnedRecord owned, ChangeRecord taken) {
    try {
      return endOrRunAgain(call, owned, taken);
    } catch (NyalaException e) {
      if (!owned.isTakenOver()) {
        throw e;
      }
      // A delayed copy of this call has reached another coordinator. The client may be waiting for
      // either copy, and a repeat of its call finds the statement's outcome.
      throw new NyalaException(
          ErrorCode.TRY_ANOTHER_COORDINATOR,
          "Another coordinator has taken the statement over at the same time. Ask for its status again",
          e);
    }
  }

  private Operation endOrRunAgain(Call call, OwnedRecord owned, ChangeRecord taken) {
    ChangeRun run = new ChangeRun(owned, taken, true, takeoverTimeLimits);
    call.change().setLatestRun(run);
    if (!endAttemptAndStoreOutcome(call.session(), call.id().guid(), run)) {
      try {
        StatementRequest request = requestForRerun(call, taken);
        return startAttempt(
            call,
            new ChangeRun(owned, run.record().forNewRun(), true, takeoverTimeLimits),
            request);
      } catch (StoredRequests.NotRepeatableException e) {
        run.storeOutcome(Outcome.failure(run.errorForClient(e.error())));
      }
    }
    return restoreEndedOperation(call, run.outcome().orElseThrow(ChangeErrors::takenOver));
  }

  /**
   * Stops the attempt that the previous coordinator made to run a statement, and finds out whether
   * that attempt changed any data or metadata.
   *
   * @return true if the statement now has an outcome; false if the attempt has had no effect, so
   *     that the statement can run again
   */
  private boolean endAttemptAndStoreOutcome(Session session, UUID guid, ChangeRun run) {
    ChangeRecord taken = run.record();
    run.enableRecordingOfEachStep();
    if (taken.outcome().isPresent()) {
      return true;
    }
    Effect effect = interruptedChangeResolver.endAttempt(taken);
    LOG.info("Took over query {}; its effect is {}", taken.attempt().queryIds(), effect);
    if (effect == Effect.APPLIED || session.hasStoredChangesOf(guid)) {
      run.storeOutcome(Outcome.success(taken.progress().rows()));
    } else if (effect == Effect.UNKNOWN) {
      run.storeOutcome(Outcome.failure(ChangeErrors.changesNotVerifiable()));
    } else {
      interruptedChangeResolver.dropProvisionalTable(run);
      return false;
    }
    return true;
  }

  private static StatementRequest requestForRerun(Call call, ChangeRecord taken)
      throws StoredRequests.NotRepeatableException {
    if (call.isCancel()) {
      throw new StoredRequests.NotRepeatableException(
          new NyalaException(ErrorCode.CANCELED, "Query was cancelled by the client"));
    }
    return call.request().isPresent()
        ? call.request().get()
        : StoredRequests.restore(call.session(), taken.request());
  }

  /** Creates an operation that has already ended with the given outcome. */
  private Operation restoreEndedOperation(Call call, Outcome outcome) {
    Operation operation =
        operations.restoreEndedStatement(
            call.id(),
            call.session(),
            call.request().map(StatementRequest::text).orElse(""),
            outcome.rows(),
            outcome.hasResultSet() ? Optional.of(ChangeErrors.resultLost()) : outcome.failure());
    operation.setTakeoverData(takeoverDataOf(call.change()));
    call.change().setOperation(operation);
    return operation;
  }

  @Override
  public void closedByClient(Operation operation) {
    changeRecords.deleteIfUnnumbered(operation.id().guid());
  }

  @Override
  public void closeWithoutTakeover(Session session, HandleId id, TakeoverData data) {
    if (data.kind() == TakeoverData.Kind.CHANGE && session.wasTakenOver()) {
      changeRecords.scheduleStopAndDelete(session, id.guid());
    }
  }

  @Override
  public void sessionEnded(String sessionKey) {
    changeRecords.sessionEnded(sessionKey);
  }

  ChangeRecords records() {
    return changeRecords;
  }
}
