package io.nyala.server.operation;

import io.nyala.planner.context.ParameterTypes;
import io.nyala.server.cost.CoordinatorCosts;
import io.nyala.server.metadata.MetadataService;
import io.nyala.server.query.DescribingCompiler;
import io.nyala.server.query.SqlCompiler;
import io.nyala.server.session.HandleId;
import io.nyala.server.session.Session;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.RunningQueries;
import io.nyala.server.statement.SessionSettings;
import io.nyala.server.statement.StatementSession;
import io.nyala.server.watch.QueryIds;
import io.nyala.server.watch.StatementObservers;
import io.nyala.server.workload.StatementScheduler;
import io.nyala.server.workload.StatementScheduler.AcceptedStatement;
import io.nyala.server.workload.pool.ActivePools;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.ErrorKind;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.UserIdentity;
import io.nyala.spi.tenant.Tenant;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts, finds, cancels and closes operations. An operation is one statement or metadata call of a
 * session. Thread-safe.
 *
 * <p>A client refers to an operation by a handle. In a takeover, this coordinator continues an
 * operation that another coordinator began, under the same handle.
 */
public final class OperationService implements RunningQueries, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(OperationService.class);

  /**
   * Limits the text that is kept for operations that have ended but are not closed yet. The limit,
   * in characters, is the maximum heap size in bytes divided by this number; see {@link
   * EndedOperations}.
   */
  private static final int RETAINED_TEXT_HEAP_DIVISOR = 16;

  private final SqlCompiler defaultCompiler;
  private final OperationLimits limits;
  private final CoordinatorCosts costs;
  private final Clock clock;
  private final SecureRandom randomness = new SecureRandom();
  private final Map<UUID, Operation> operations = new ConcurrentHashMap<>();
  private final Map<Session, Set<Operation>> operationsBySession = new ConcurrentHashMap<>();
  private final RetriedStatements retriedStatements = new RetriedStatements();
  private final TakeoverDispatcher takeovers = new TakeoverDispatcher(this);
  private final QueryJournal recentQueries = new QueryJournal();
  private final StatementObservers observers = new StatementObservers();
  private final EndedOperations endedOperations;
  private final BackgroundCompilations compilations;
  private final StatementScheduler scheduler;
  private final StatementCompilerAndRunner statementRunner;
  private final OperationStopper stopper = new OperationStopper();
  private volatile Runnable awaitAudit = () -> {};

  /**
   * @param resultMemory memory and disk for result rows that clients have not fetched yet
   */
  public OperationService(
      SqlCompiler compiler,
      OperationLimits limits,
      ResultMemory resultMemory,
      ActivePools pools,
      CoordinatorCosts costs,
      Clock clock) {
    this.costs = costs;
    this.defaultCompiler = compiler;
    this.limits = limits;
    this.clock = clock;
    this.endedOperations =
        new EndedOperations(
            limits.maxEndedPerSession(),
            Runtime.getRuntime().maxMemory() / RETAINED_TEXT_HEAP_DIVISOR);
    this.statementRunner =
        new StatementCompilerAndRunner(
            limits, resultMemory, this::isOpen, this::journalAndLogEnd, () -> awaitAudit.run());
    this.compilations = new BackgroundCompilations(limits);
    this.scheduler =
        new StatementScheduler(limits.maxRunningStatements(), limits.maxWaitingStatements(), pools);
  }

  /**
   * Registers a handler that continues operations of other coordinators. The handlers are tried in
   * the order of registration.
   */
  public void addTakeoverHandler(OperationTakeover takeover) {
    takeovers.add(takeover);
  }

  /**
   * Sets the action that blocks until the audit has written its records. It runs before a
   * statement's first row or change, so that a killed process leaves no access unrecorded.
   */
  public void awaitAuditWith(Runnable action) {
    awaitAudit = action;
  }

  public TakeoverDispatcher takeovers() {
    return takeovers;
  }

  /**
   * Returns an open operation. The caller must still verify the handle with {@link
   * #requireOperation}.
   */
  public Optional<Operation> find(UUID guid) {
    return Optional.ofNullable(operations.get(guid));
  }

  /** Returns the observers, such as metrics and lineage, that receive each statement's events. */
  public StatementObservers observers() {
    return observers;
  }

  public CoordinatorCosts costs() {
    return costs;
  }

  public OperationLimits limits() {
    return limits;
  }

  /**
   * Runs a statement that has no per-statement settings, see {@link #execute(Session,
   * StatementRequest)}.
   */
  public Operation execute(Session session, String statement, boolean async, Duration timeout) {
    return execute(session, StatementRequest.of(statement, async, timeout));
  }

  /**
   * Compiles a statement, then runs it on a thread of the {@link StatementScheduler}. A
   * cancellation interrupts the compilation. For an asynchronous request, this method normally
   * waits no longer than {@link OperationLimits#handleDelay} for the compilation. If the
   * compilation fails after this method has returned, the operation fails with that error.
   *
   * @return the new operation; for a retried request, the operation of the first request
   * @throws NyalaException if a setting is refused, if the statement does not compile, or if the
   *     request is synchronous and the statement fails while it runs
   */
  public Operation execute(Session session, StatementRequest request) {
    return execute(session, request, defaultCompiler);
  }

  /**
   * Like {@link #execute(Session, StatementRequest)}, but uses the given compiler instead of the
   * default one. The server uses this method for statements that it generates itself.
   */
  public Operation execute(Session session, StatementRequest request, SqlCompiler compiler) {
    return executeWithHandle(session.newOperationId(randomness), session, request, compiler);
  }

  /**
   * Runs a statement under an existing handle, which another coordinator has issued to the client.
   */
  public Operation executeWithHandle(HandleId id, Session session, StatementRequest request) {
    return executeWithHandle(id, session, request, defaultCompiler);
  }

  /**
   * Like {@link #executeWithHandle(HandleId, Session, StatementRequest)}, with another compiler.
   */
  public Operation executeWithHandle(
      HandleId id, Session session, StatementRequest request, SqlCompiler compiler) {
    Operation operation = startWithHandle(id, session, request, compiler);
    try {
      boolean unused =
          BackgroundCompilations.awaitCompilation(
              whenReplyIsReady(operation, request, Runnable::run), Long.MAX_VALUE);
    } catch (NyalaException interrupted) {
      cancel(operation);
      throw interrupted;
    }
    requireStarted(operation, request.async());
    return operation;
  }

  /**
   * Starts a statement like {@link #execute(Session, StatementRequest)}, but returns without
   * waiting. The caller must then wait for {@link #whenReplyIsReady} and call {@link
   * #requireStarted}.
   */
  public Operation start(Session session, StatementRequest request) {
    return takeovers
        .start(session, request)
        .orElseGet(() ->
            startWithHandle(session.newOperationId(randomness), session, request, defaultCompiler));
  }

  /** Like {@link #start}, but only compiles. The history lists the statement only if that fails. */
  public Operation describe(Session session, String text, Optional<ParameterTypes> parameters) {
    StatementRequest request = StatementRequest.of(text, false, Duration.ZERO);
    SqlCompiler compiler = new DescribingCompiler(defaultCompiler, parameters);
    return startWithHandle(
        session.newOperationId(randomness),
        session,
        request,
        compiler,
        Operation::markAsDescription);
  }

  /** Like {@link #start}, with a given handle and compiler. */
  public Operation startWithHandle(
      HandleId id, Session session, StatementRequest request, SqlCompiler compiler) {
    return startWithHandle(id, session, request, compiler, operation -> {});
  }

  /**
   * Like {@link #start}, with a given handle and compiler.
   *
   * @param preparation initializes the new operation before any other thread can find the
   *     operation. If this callback throws, the statement does not start
   */
  public Operation startWithHandle(
      HandleId id,
      Session session,
      StatementRequest request,
      SqlCompiler compiler,
      Consumer<Operation> preparation) {
    SessionSettings settings = session.settings().withOverrides(request.sessionSettings());
    Operation operation = newOperation(id, session, OperationKind.STATEMENT, request.text());
    if (request.announcesFiles()) {
      operation.openFileUpload();
    }
    SessionWithSettings statementSession =
        new SessionWithSettings(session, settings, operation.upload());
    if (request.callNumber() != 0) {
      Operation originalOperation = retriedStatements.findOrRegister(request, operation);
      if (originalOperation != operation) {
        LOG.info(
            "the client has retried its request for query {}; returning the existing operation"
                + " instead of running the statement again",
            originalOperation.queryId());
        return originalOperation;
      }
    }
    try {
      preparation.accept(operation);
    } catch (RuntimeException e) {
      retriedStatements.remove(operation);
      operation.markEnded();
      operation.whenAllowedToCompile().complete(null);
      throw e;
    }
    try {
      registerOperation(operation);
      submit(operation, statementSession, request.timeout(), compiler);
    } catch (RuntimeException e) {
      failBeforeStart(operation, ClientErrors.callError(e));
      operation.whenAllowedToCompile().complete(null);
    }
    return operation;
  }

  private void submit(
      Operation operation,
      SessionWithSettings statementSession,
      Duration timeout,
      SqlCompiler compiler) {
    Session session = operation.session();
    operation.selectPool(scheduler.pools(), statementSession.settings());
    operation.startCostMeter(costs);
    if (operation.isListed()) {
      operation.reportStartToObservers(observers, statementSession.settings());
    }
    LOG.info("query {} of {} has started", operation.queryId(), session.identity().user());
    stopper.scheduleTimeout(operation, statementSession.settings(), timeout);
    stopper.enforceRunTimeOfPool(operation);
    AcceptedStatement accepted =
        scheduler.accept(
            operation.workload(),
            session.sessionId(),
            operation.statement(),
            operation.cancellation());
    operation.onEnd(accepted::end);
    compilations.allowCompilationAfterPrevious(operation);
    Runnable compilation =
        () ->
            operation
                .costMeter()
                .run(() -> compileAndStart(operation, accepted, statementSession, compiler));
    var unused =
        operation
            .whenAllowedToCompile()
            .thenCompose(
                previousCompiled -> accepted.whenWithinNameNodeBudget(operation.costMeter()))
            .thenAccept(withinBudget -> accepted.submitCompilation(compilation))
            .exceptionally(stopped -> {
              failBeforeStart(operation, serverIsStoppingError(stopped));
              return null;
            });
  }

  /**
   * Registers a statement that began on another coordinator. The statement keeps its original
   * handle and query id. The statement does not run until {@link #startAdopted} is called.
   *
   * @param attachment creates the state that the caller keeps with the operation. Called before any
   *     other thread can find the operation
   */
  public Operation adoptStatement(
      HandleId id,
      Session session,
      String queryId,
      String text,
      Function<Operation, OperationAttachment> attachment) {
    Operation operation = new Operation(id, session, OperationKind.STATEMENT, text, queryId, clock);
    operation.attach(attachment.apply(operation));
    registerOperation(operation);
    return operation;
  }

  /**
   * Compiles and runs a statement that {@link #adoptStatement} has registered. Returns without
   * waiting. This method never throws. If an error occurs, the operation fails with that error.
   */
  public void startAdopted(
      Operation operation,
      Supplier<SessionWithSettings> session,
      Duration timeout,
      SqlCompiler compiler) {
    try {
      operation.cancellation().check();
      submit(operation, session.get(), timeout, compiler);
    } catch (RuntimeException e) {
      failBeforeStart(operation, ClientErrors.callError(e));
    }
  }

  /**
   * Registers a statement that has already ended, here or at another coordinator.
   *
   * @param failure empty if the statement has succeeded
   */
  public Operation restoreEndedStatement(
      HandleId id,
      Session session,
      String text,
      long modifiedRows,
      Optional<NyalaException> failure) {
    Operation operation = newOperation(id, session, OperationKind.STATEMENT, text);
    operation.shortenStatement();
    operation.setModifiedRows(modifiedRows);
    if (failure.isPresent()) {
      operation.stateMachine().fail(failure.get());
    } else {
      operation.stateMachine().advanceTo(OperationState.FINISHED);
    }
    operation.whenAllowedToCompile().complete(null);
    operation.compilation().complete(Optional.empty());
    registerOperation(operation);
    journalAndLogEnd(operation);
    operation.markEnded();
    return operation;
  }

  private static NyalaException serverIsStoppingError(Throwable cause) {
    return new NyalaException(
        ErrorCode.SHUTTING_DOWN,
        "The statement was not started, because the server is stopping",
        cause);
  }

  /**
   * Returns a future that completes when the server can reply to the request that started the
   * operation. An asynchronous request is answered when the handle is ready. A synchronous request
   * is answered when the statement has rows or has ended.
   *
   * @param executor predicts whether a statement that is still being compiled will return rows; the
   *     handle contains a flag for this
   */
  public CompletableFuture<Operation> whenReplyIsReady(
      Operation operation, StatementRequest request, Executor executor) {
    CompletableFuture<?> handle = compilations.whenHandleIsReady(operation, request, executor);
    return request.async()
        ? handle.thenApply(ready -> operation)
        : handle.thenCombine(operation.stateMachine().whenRowsOrEnd(), (ready, rows) -> operation);
  }

  /**
   * Checks that the statement has started. Call this method after {@link #whenReplyIsReady} has
   * completed. If the statement could not be compiled or started, closes the operation and throws
   * the error. For a synchronous request, an execution error is handled in the same way.
   */
  public void requireStarted(Operation operation, boolean async) {
    Optional<NyalaException> error =
        operation
            .compilation()
            .getNow(Optional.empty())
            .or(() -> async ? Optional.empty() : operation.failure());
    if (error.isPresent()) {
      closePermanently(operation);
      throw error.get();
    }
  }

  private void compileAndStart(
      Operation operation,
      AcceptedStatement accepted,
      SessionWithSettings statementSession,
      SqlCompiler compiler) {
    try {
      CompiledStatement compiled =
          operation
              .cancellation()
              .runInterruptibly(
                  () -> statementRunner.compile(operation, statementSession, compiler));
      operation.shortenStatement();
      if (operation.isDescription()) {
        statementRunner.run(operation, compiled); // does no work, so it needs no slot
      } else {
        accepted.submitExecution(
            () -> operation.costMeter().run(() -> statementRunner.run(operation, compiled)));
      }
      operation.compilation().complete(Optional.empty());
    } catch (RejectedExecutionException e) {
      failBeforeStart(operation, serverIsStoppingError(e));
    } catch (Throwable e) {
      NyalaException failure = ClientErrors.compilationError(operation.queryId(), e);
      failBeforeStart(
          operation, operation.session().temporaryTables().replaceGeneratedNames(failure));
      if (e instanceof OutOfMemoryError fatal) {
        throw fatal;
      }
    }
  }

  /**
   * Fails a statement that has not started to run, for example because it did not compile or the
   * queue is full.
   */
  private void failBeforeStart(Operation operation, NyalaException failure) {
    try {
      operation.shortenStatement();
      operation.stateMachine().fail(failure);
      journalAndLogEnd(operation);
      operation.markEnded();
    } finally {
      operation.compilation().complete(Optional.of(failure));
    }
  }

  /**
   * Lists the statements that are running or still open, followed by the recently ended statements
   * from the {@link QueryJournal}.
   */
  public List<QueryJournal.QueryRecord> queries() {
    List<QueryJournal.QueryRecord> queries = new ArrayList<>();
    Set<String> listedQueryIds = new HashSet<>();
    for (Operation operation : unclosedOperations()) {
      if (operation.isListed()) {
        queries.add(QueryJournal.QueryRecord.of(operation));
        listedQueryIds.add(operation.queryId());
      }
    }
    for (QueryJournal.QueryRecord ended : recentQueries.endedQueries()) {
      if (!listedQueryIds.contains(ended.queryId())) {
        queries.add(ended);
      }
    }
    return queries;
  }

  private void journalAndLogEnd(Operation operation) {
    LOG.info(
        "query {} of {}: {}{}, {} ms",
        operation.queryId(),
        operation.session().identity().user(),
        operation.state(),
        operation.recordedFailure().map(failure -> " " + failure.code()).orElse(""),
        operation.endedAtMillis() - operation.startedAtMillis());
    recentQueries.addEnded(operation, observers);
  }

  /**
   * Runs a metadata call on the calling thread, and buffers all result rows for the client to
   * fetch. The call is interrupted if the session's query timeout expires or the client
   * disconnects.
   *
   * @throws NyalaException if the call fails or is interrupted
   */
  public Operation runMetadataCall(
      Session session, OperationKind kind, Supplier<MetadataService.MetadataResult> call) {
    Operation operation = newOperation(session.newOperationId(randomness), session, kind, "");
    operation.selectPool(scheduler.pools(), session.settings());
    operation.startCostMeter(costs);
    registerOperation(operation);
    try {
      stopper.scheduleTimeout(operation, session.settings(), Duration.ZERO);
      operation
          .costMeter()
          .run(() ->
              statementRunner.storeMetadataResult(
                  operation, operation.cancellation().runInterruptibly(call)));
    } catch (RuntimeException e) {
      close(operation);
      throw e;
    }
    operation.markEnded();
    return operation;
  }

  /**
   * Runs the setup of a new session on the calling thread. The setup is registered as an operation,
   * so that closing the client's connection interrupts the setup.
   */
  public void prepareSession(Session session, Runnable preparation) {
    Operation operation =
        newOperation(HandleId.random(randomness), session, OperationKind.SCHEMAS, "");
    registerOperation(operation);
    try {
      boolean unused =
          operation
              .cancellation()
              .runInterruptibly(() -> {
                preparation.run();
                return true;
              });
    } finally {
      close(operation);
    }
  }

  private Operation newOperation(
      HandleId id, Session session, OperationKind kind, String statement) {
    return new Operation(id, session, kind, statement, QueryIds.create(clock.instant()), clock);
  }

  private boolean isOpen(Operation operation) {
    return operations.get(operation.id().guid()) == operation;
  }

  private void registerOperation(Operation operation) {
    operationsBySession.compute(
        operation.session(),
        (session, before) -> {
          Set<Operation> open = before == null ? ConcurrentHashMap.newKeySet() : before;
          open.add(operation);
          return open;
        });
    operations.put(operation.id().guid(), operation);
    operation.session().operationStarted();
    operation.onEnd(() -> operation.session().operationEnded());
    operation.onEnd(() -> retainUntilClosed(operation));
    if (operation.session().isClosed()) {
      close(operation);
      throw new NyalaException(
          ErrorCode.INVALID_HANDLE, "Invalid SessionHandle: " + operation.session().id());
    }
  }

  /**
   * Tracks an ended operation until its client closes it. Does not track an operation that is
   * closed already. Closes other ended operations if the limits of {@link EndedOperations} are
   * exceeded.
   */
  private void retainUntilClosed(Operation operation) {
    List<Operation> evicted = endedOperations.add(operation);
    if (!isOpen(operation)) {
      endedOperations.remove(operation);
    }
    evicted.forEach(this::closePermanently);
  }

  /**
   * Returns the operation of a handle.
   *
   * @throws NyalaException INVALID_HANDLE. The error is the same whether the handle is unknown or
   *     closed, has a wrong secret, or belongs to another user
   */
  public Operation requireOperation(UUID guid, byte[] secret, UserIdentity caller) {
    Operation operation = operations.get(guid);
    if (operation == null
        || !operation.id().secretMatches(secret)
        || !operation.session().isOwnedBy(caller)) {
      throw new NyalaException(ErrorCode.INVALID_HANDLE, "Invalid OperationHandle: " + guid);
    }
    // The client has evidently received the handle, so it will not retry the request.
    operation.markHandleUsed();
    retriedStatements.remove(operation);
    return operation;
  }

  /**
   * Returns an operation of a session. Does not check the operation's secret, so the caller must
   * already have verified the client's handle.
   *
   * @throws NyalaException INVALID_HANDLE, also if the operation belongs to another session
   */
  public Operation requireOperation(UUID guid, Session session) {
    Operation operation = operations.get(guid);
    if (operation == null || operation.session() != session) {
      throw new NyalaException(ErrorCode.INVALID_HANDLE, "Invalid OperationHandle: " + guid);
    }
    operation.markHandleUsed();
    return operation;
  }

  /** Cancels an operation. Does nothing if it has ended or has begun to commit. */
  public void cancel(Operation operation) {
    stop(operation, new NyalaException(ErrorCode.CANCELED, "Query was cancelled by the client"));
  }

  /** Like {@link #cancel}, with the error that the client gets. */
  public void stop(Operation operation, NyalaException reason) {
    stopper.stop(operation, reason);
  }

  /**
   * Stops each running operation whose user has lost a required privilege. The check is cheap as
   * long as the access policies and the user's groups stay the same.
   *
   * @param refreshGroups replaces the groups in a user's identity by the current ones. If the
   *     function throws, the session keeps its previous groups; ACCESS_DENIED stops the operation
   */
  public void recheckPrivileges(UnaryOperator<UserIdentity> refreshGroups) {
    for (Operation operation : unclosedOperations()) {
      if (!operation.state().isTerminal()) {
        recheckPrivileges(operation, refreshGroups);
      }
    }
  }

  private void recheckPrivileges(Operation operation, UnaryOperator<UserIdentity> refreshGroups) {
    try {
      operation.session().renewIdentity(refreshGroups);
    } catch (RuntimeException e) {
      LOG.debug("Cannot look up the groups of {}", operation.session().identity().user(), e);
      if (e instanceof NyalaException error && error.code() == ErrorCode.ACCESS_DENIED) {
        stopper.stop(operation, error);
      }
    }
    try {
      operation.recheckPrivileges();
    } catch (RuntimeException e) {
      if (e instanceof NyalaException error && error.code().kind() == ErrorKind.ACCESS) {
        stopper.stop(operation, error);
      } else {
        // Let the operation continue. The next periodic check tries again, and each fetch and
        // commit also checks the privileges.
        LOG.debug("Cannot check the privileges for query {}", operation.queryId(), e);
      }
    }
  }

  private Optional<Operation> findRunning(String queryId) {
    return unclosedOperations().stream()
        .filter(operation -> operation.queryId().equals(queryId))
        .filter(operation -> !operation.state().isTerminal())
        .findFirst();
  }

  @Override
  public Optional<StatementSession> sessionOf(String queryId) {
    return findRunning(queryId).map(Operation::session);
  }

  @Override
  public String tenantOf(String queryId) {
    return findRunning(queryId)
        .flatMap(operation -> operation.costMeter().reach().tenant())
        .map(Tenant::name)
        .orElse("");
  }

  @Override
  public void kill(String queryId, String user) {
    findRunning(queryId)
        .ifPresent(operation ->
            stopper.stop(
                operation, new NyalaException(ErrorCode.CANCELED, "Query was killed by " + user)));
  }

  /**
   * Closes an operation: cancels it if it is running, frees its result rows, and invalidates its
   * handle. Idempotent.
   */
  public void close(Operation operation) {
    close(operation, false);
  }

  /**
   * Closes an operation permanently: its client will not continue it at another coordinator. In
   * contrast, {@link #close(Operation)} leaves a takeover possible.
   */
  public void closePermanently(Operation operation) {
    close(operation, true);
  }

  private void close(Operation operation, boolean isFinal) {
    retriedStatements.remove(operation);
    if (!operations.remove(operation.id().guid(), operation)) {
      return;
    }
    operationsBySession.computeIfPresent(
        operation.session(),
        (session, open) -> open.remove(operation) && open.isEmpty() ? null : open);
    if (!isFinal) {
      // Another coordinator may still finish the operation for the client.
      operation.setFailureInterceptor(failure -> failure);
    }
    stopper.stop(operation, NyalaException.cancelledByClose("The operation was closed"));
    operation.stateMachine().advanceTo(OperationState.CLOSED);
    operation.attachment(OperationAttachment.class).ifPresent(state -> state.close(isFinal));
    operation.resultSpool().ifPresent(ResultSpool::close);
    operation.markEnded();
    endedOperations.remove(operation);
  }

  /**
   * Cancels the statement that a session is compiling. The client may have no operation handle for
   * that statement yet.
   */
  public void cancelCompilation(Session session) {
    operationsOf(session).stream()
        .filter(operation -> operation.state() == OperationState.COMPILING)
        .forEach(this::cancel);
  }

  /** Cancels all operations of a session; does not block. */
  public void cancelSessionOperations(Session session) {
    NyalaException reason =
        new NyalaException(ErrorCode.CANCELED, "The client closed its connection");
    operationsOf(session).forEach(operation -> stopper.stop(operation, reason));
  }

  /** Closes all operations of a session. */
  public void closeSessionOperations(Session session) {
    operationsOf(session).forEach(this::close);
  }

  /** Returns the operations of a session that have not been closed yet. */
  public List<Operation> operationsOf(Session session) {
    return List.copyOf(operationsBySession.getOrDefault(session, Set.of()));
  }

  /** Returns the scheduler, which knows how many statements wait and how many were refused. */
  public StatementScheduler scheduler() {
    return scheduler;
  }

  /** Returns all operations that have not been closed yet, whether running or ended. */
  public List<Operation> unclosedOperations() {
    return List.copyOf(operations.values());
  }

  /** Closes all operations and stops the threads. */
  @Override
  public void close() {
    unclosedOperations().forEach(this::close);
    scheduler.close();
    stopper.close();
  }
}
