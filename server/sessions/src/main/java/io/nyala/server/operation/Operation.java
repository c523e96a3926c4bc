package io.nyala.server.operation;

import static java.util.Objects.requireNonNull;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.nyala.engine.profile.QueryProfile;
import io.nyala.planner.lineage.StatementLineage;
import io.nyala.server.cost.CoordinatorCosts;
import io.nyala.server.cost.CoordinatorCosts.ClientCallCost;
import io.nyala.server.cost.CoordinatorCosts.StatementCost;
import io.nyala.server.profile.ProfileSource;
import io.nyala.server.session.ClosedStatements.StatementOutcome;
import io.nyala.server.session.HandleId;
import io.nyala.server.session.Session;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.ExecutionListener;
import io.nyala.server.statement.QueryProgress;
import io.nyala.server.statement.ResultSchema;
import io.nyala.server.statement.ResumeProperties;
import io.nyala.server.statement.SessionSettings;
import io.nyala.server.upload.StatementUpload;
import io.nyala.server.watch.StatementObservers;
import io.nyala.server.watch.StatementWatch;
import io.nyala.server.watch.WatchedStatement;
import io.nyala.server.workload.StatementWorkload;
import io.nyala.server.workload.pool.ActivePools;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.cost.CostMeter;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.tenant.StatementReach;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * One statement or metadata call of a session. {@link OperationService} creates and runs it; the
 * Thrift service reads the operation's state, rows and log. Thread-safe.
 *
 * <p>The client refers to the operation by a handle, which consists of a public id and a secret. If
 * this coordinator (server process) fails or stops, another coordinator may take the operation
 * over, that is, continue it under the same handle. The data that the other coordinator needs for
 * this is called the takeover data. It is encrypted and appended to the handle's secret, so the
 * client sends it back with every call.
 */
public final class Operation {
  /**
   * Estimated memory use of one result column's name and type, in characters. The memory of an
   * operation is measured in characters, because an operation holds mostly text.
   */
  private static final int CHARACTERS_PER_COLUMN = 100;

  /** Estimated memory use of one task in the query profile, in characters. */
  private static final int CHARACTERS_PER_TASK = 1_000;

  private final HandleId id;
  private final Session session;
  private final OperationKind kind;
  private volatile String statement;
  private final String queryId;
  private final OperationStateMachine stateMachine;
  private final OperationLog log = new OperationLog();
  private final CancellationToken cancellation = new CancellationToken();
  private final CompletableFuture<Optional<NyalaException>> compilation = new CompletableFuture<>();
  private final CompletableFuture<Void> whenAllowedToCompile = new CompletableFuture<>();
  private final CompletableFuture<Void> whenEndIsReported = new CompletableFuture<>();
  private volatile boolean isDescription;
  private volatile boolean isHandleUsed;
  private volatile Optional<NyalaException> runFailure = Optional.empty();

  /**
   * Whether the statement is expected to return a result set, judging by its SQL keywords. Used
   * while the statement is being compiled.
   */
  private volatile boolean resultSetExpected;

  private volatile QueryProgress progress = new QueryProgress(List.of());
  private volatile @Nullable QueryProfile profile;
  private volatile long modifiedRows = -1;

  /** Receives the statement's events for metrics, lineage and the query history. */
  private volatile StatementWatch observer = StatementWatch.NONE;

  private volatile @Nullable StatementWorkload workload;
  private volatile @Nullable StatementCost cost;

  /**
   * The encrypted data from which another coordinator can continue this operation; empty if there
   * is none.
   */
  private volatile byte[] encryptedTakeoverData = new byte[0];

  private volatile Runnable privilegeCheck = () -> {};
  private volatile @Nullable ResultSpool resultSpool;
  private volatile @Nullable FullPages fullPages;
  private volatile @Nullable StatementUpload upload;
  private volatile @Nullable ResumeProperties resumeProperties;
  private volatile @Nullable OperationAttachment attachment;

  private final List<Runnable> endActions = new ArrayList<>();

  /** Whether the operation's work has ended and all of {@link #endActions} have run. */
  @GuardedBy("endActions")
  private boolean ended;

  private final AtomicLong arrivedFetchCount = new AtomicLong();
  private final Object fetchLock = new Object();

  /** Offset in the result of the first row that the next fetch returns. */
  @GuardedBy("fetchLock")
  private long nextRowOffset;

  /** Offset in the result of the first row that the previous fetch returned. */
  @GuardedBy("fetchLock")
  private long lastFetchOffset;

  /** The client's sequence number of the previous fetch. A retry repeats this number. */
  @GuardedBy("fetchLock")
  private int lastFetchCallNumber;

  /** Index of the first log line that the next fetch of the log returns. */
  @GuardedBy("fetchLock")
  private int nextLogLine;

  Operation(
      HandleId id,
      Session session,
      OperationKind kind,
      String statement,
      String queryId,
      Clock clock) {
    this.id = requireNonNull(id);
    this.session = requireNonNull(session);
    this.kind = kind;
    this.statement = statement;
    this.queryId = queryId;
    this.stateMachine = new OperationStateMachine(clock);
  }

  public HandleId id() {
    return id;
  }

  /**
   * Encrypts the data from which another coordinator can continue this operation, and stores it for
   * {@link #secretForClient}. Call this method before the client receives the handle. Does nothing
   * if the session cannot move to another coordinator.
   */
  public void setTakeoverData(TakeoverData data) {
    session
        .handleSigner()
        .ifPresent(signer -> encryptedTakeoverData = signer.encryptTakeoverData(id, data.encode()));
  }

  /**
   * Sets a callback that runs when the operation is about to fail, before any client can see the
   * error. The callback receives the error and returns the error to report. Statements that write
   * data use this callback to store their failure where other coordinators can read it, so that all
   * coordinators report the same outcome.
   */
  public void setFailureInterceptor(UnaryOperator<NyalaException> function) {
    stateMachine.setFailureInterceptor(function);
  }

  public boolean hasTakeoverData() {
    return encryptedTakeoverData.length > 0;
  }

  /**
   * Attaches state that another component keeps for this operation, such as the progress of a query
   * that another coordinator can continue. An operation has at most one such attachment. Closing
   * the operation also closes the attachment.
   */
  public void attach(OperationAttachment state) {
    attachment = state;
  }

  public <T extends OperationAttachment> Optional<T> attachment(Class<T> type) {
    return Optional.ofNullable(attachment).filter(type::isInstance).map(type::cast);
  }

  /**
   * Returns the seed for hashing the result's rows. If the query runs again after a failure, the
   * hashes identify the rows that the client already has, so that no row is sent twice. The seed
   * comes from the handle, so every coordinator computes the same hashes.
   */
  public long rowHashSeed() {
    return id.guid().getLeastSignificantBits();
  }

  /**
   * Returns the properties that are needed to continue a partly fetched result after a failure: the
   * order of the rows, the access rules applied to the rows, and the tables read. Returns empty
   * unless the operation is a compiled query.
   */
  public Optional<ResumeProperties> resumeProperties() {
    return Optional.ofNullable(resumeProperties);
  }

  void setResumeProperties(Optional<ResumeProperties> properties) {
    resumeProperties = properties.orElse(null);
  }

  /**
   * Records that a fetch request has arrived. Returns the request's arrival number, which the
   * caller can pass to {@link #isLatestFetch}.
   */
  public long recordFetchArrival() {
    return arrivedFetchCount.incrementAndGet();
  }

  /**
   * Returns whether the fetch request with the given arrival number is the most recent request for
   * rows.
   */
  public boolean isLatestFetch(long arrivalNumber) {
    return arrivedFetchCount.get() == arrivalNumber;
  }

  /**
   * Returns the offset of the first row that {@link #fetch} would return if it were called with the
   * same {@code fromStart} and {@code callNumber}.
   */
  public long fetchOffset(boolean fromStart, int callNumber) {
    synchronized (fetchLock) {
      boolean isRetry = callNumber != 0 && callNumber == lastFetchCallNumber;
      return fromStart ? 0 : isRetry ? lastFetchOffset : nextRowOffset;
    }
  }

  /**
   * Lets a caller wait for the row at {@code offset} without blocking a thread. The returned future
   * is already complete if a fetch at this offset would not block. Otherwise the future completes
   * when rows are added or the result ends, and the caller must then call this method again.
   */
  public CompletableFuture<?> whenFetchable(long offset) {
    ResultSpool rows = resultSpool;
    return rows == null || !state().isFetchable()
        ? CompletableFuture.completedFuture(null)
        : rows.whenFetchable(offset, fullPages);
  }

  /**
   * Makes the next fetches return full pages. They must ask for the same rows and bytes. Null
   * allows short pages.
   */
  public void requireFullPages(@Nullable FullPages pages) {
    fullPages = pages;
  }

  /**
   * Sets the offset of the first row that the next fetch returns. Used when the client reports how
   * many rows it has already received.
   */
  public void seek(long offset) {
    synchronized (fetchLock) {
      nextRowOffset = offset;
    }
  }

  /**
   * Returns the bytes for the secret field of the client's Thrift handle: the secret of {@link
   * #id}, followed by the encrypted data of {@link #setTakeoverData}, if any.
   */
  public byte[] secretForClient() {
    byte[] data = encryptedTakeoverData;
    byte[] secret = Arrays.copyOf(id.secretBytes(), HandleId.PART_BYTES + data.length);
    System.arraycopy(data, 0, secret, HandleId.PART_BYTES, data.length);
    return secret;
  }

  public Session session() {
    return session;
  }

  public OperationKind kind() {
    return kind;
  }

  /** Returns whether this operation is a statement that lists of queries show. */
  boolean isListed() {
    return kind == OperationKind.STATEMENT && (!isDescription || failure().isPresent());
  }

  /** Returns whether the statement is only compiled, see {@link OperationService#describe}. */
  boolean isDescription() {
    return isDescription;
  }

  void markAsDescription() {
    isDescription = true;
  }

  /** Returns whether the client has sent the handle, and so has received the first reply. */
  public boolean isHandleUsed() {
    return isHandleUsed;
  }

  void markHandleUsed() {
    isHandleUsed = true;
  }

  /**
   * Returns a future that completes when the statement's outcome is recorded. A statement that is
   * closed earlier may count as cancelled, although all of its rows were fetched.
   */
  public CompletableFuture<?> whenEndIsReported() {
    return kind == OperationKind.STATEMENT
        ? whenEndIsReported.copy()
        : CompletableFuture.completedFuture(null);
  }

  /**
   * Returns the statement's text as the client sent it. Once a long statement is compiled, only its
   * beginning is kept. The text is never written to the server's log.
   */
  public String statement() {
    return statement;
  }

  public String queryId() {
    return queryId;
  }

  public OperationState state() {
    return stateMachine.state();
  }

  public long startedAtMillis() {
    return stateMachine.startedAtMillis();
  }

  /** Returns the end time in milliseconds since the epoch, or 0 if the operation has not ended. */
  public long endedAtMillis() {
    return stateMachine.endedAtMillis();
  }

  public Optional<NyalaException> failure() {
    return stateMachine.failure();
  }

  /** Ends the operation with the error that the statement's work has thrown. */
  void failRun(NyalaException error) {
    stateMachine.fail(error);
    runFailure = Optional.of(error);
  }

  /** Like {@link #failure}, but includes a commit that fails after the operation was closed. */
  Optional<NyalaException> recordedFailure() {
    return failure().or(() -> state() == OperationState.CLOSED ? runFailure : Optional.empty());
  }

  /**
   * Returns the object that tracks the operation's resource pool, the time that the operation has
   * waited in queues, and the warnings about the pool's limits.
   */
  public StatementWorkload workload() {
    StatementWorkload selected = workload;
    return selected != null
        ? selected
        : StatementWorkload.inPersonalPool(session.identity().user());
  }

  /** Returns the warnings about the pool's limits that the operation's log has received so far. */
  public List<String> warnings() {
    StatementWorkload selected = workload;
    return selected != null ? selected.warnings() : List.of();
  }

  /** Selects the operation's resource pool. Call this method before the operation's work begins. */
  void selectPool(ActivePools pools, SessionSettings settings) {
    workload = new StatementWorkload(pools, session.poolRequest(settings), statement, log::warn);
  }

  /**
   * Starts to measure the operation's cost (its resource usage). Call this method after {@link
   * #selectPool}.
   */
  void startCostMeter(CoordinatorCosts costs) {
    cost = costs.startMeasuringStatement(session.identity().user(), workload(), cancellation);
    costMeter().setQueryId(queryId());
    costMeter()
        .setReach(
            workload().mayChangePool()
                ? StatementReach.startMovable(
                    costs.tenants(), workload()::poolName, session.identity())
                : StatementReach.start(costs.tenants(), workload()::poolName));
  }

  /** Charges a client's call about this operation to its user, pool and tenant. */
  public void payFor(ClientCallCost call) {
    String user = session.identity().user();
    if (cost == null) {
      call.chargeTo(workload()::poolName, user);
    } else {
      call.chargeTo(workload()::poolName, user, costMeter()::reach);
    }
  }

  /** Returns the meter that measures the resource usage of the operation's work. */
  public CostMeter costMeter() {
    StatementCost current = cost;
    return current == null ? CostMeter.NONE : current.meter();
  }

  public QueryProgress progress() {
    return progress;
  }

  /**
   * Returns the statement's execution profile, which holds its resource usage on the executors.
   * Returns empty if the statement ran on no executor, or if the profile was dropped.
   */
  public Optional<QueryProfile> profile() {
    return Optional.ofNullable(profile);
  }

  /**
   * Returns the number of rows that the statement changed; -1 if the statement has no such count.
   */
  public long modifiedRows() {
    return modifiedRows;
  }

  /** Returns the facts that stay available after the client has closed the operation. */
  public StatementOutcome outcome() {
    return new StatementOutcome(
        id, queryId, modifiedRows, state().isFetchable(), whenEndIsReported());
  }

  public Optional<ResultSchema> schema() {
    return Optional.ofNullable(resultSpool).map(ResultSpool::schema);
  }

  /** Waits until rows can be fetched or the operation has ended, for at most {@code timeout}. */
  public OperationState awaitRowsOrEnd(Duration timeout) throws InterruptedException {
    return stateMachine.awaitRowsOrEnd(timeout);
  }

  /** Returns a future that completes when rows can be fetched or the operation has ended. */
  public CompletableFuture<?> whenRowsOrEnd() {
    return stateMachine.whenRowsOrEnd().copy();
  }

  /**
   * Returns a future that completes when rows can be fetched, the operation has ended, or the
   * timeout has passed.
   */
  public CompletableFuture<Object> whenRowsOrEnd(Duration timeout) {
    return BackgroundCompilations.eventOrTimeout(stateMachine.whenRowsOrEnd(), timeout);
  }

  /**
   * Returns a future that completes when the compilation has ended, so that {@link #awaitSchema} no
   * longer blocks.
   */
  public CompletableFuture<?> whenSchemaIsKnown() {
    return kind == OperationKind.STATEMENT
        ? compilation.copy()
        : CompletableFuture.completedFuture(null);
  }

  /**
   * Returns whether the operation has a result set. While the statement is still being compiled,
   * the answer is predicted from the statement's SQL keywords.
   */
  public boolean hasResultSet() {
    return resultSpool != null || resultSetExpected;
  }

  /**
   * Waits until the statement is compiled, and returns the schema of its result.
   *
   * @throws NyalaException if the compilation failed
   */
  public Optional<ResultSchema> awaitSchema() {
    if (kind == OperationKind.STATEMENT) {
      boolean unused = BackgroundCompilations.awaitCompilation(compilation, Long.MAX_VALUE);
      compilation
          .join()
          .ifPresent(failure -> {
            throw new NyalaException(failure.code(), String.valueOf(failure.getMessage()), failure);
          });
    }
    return schema();
  }

  /**
   * Returns the next rows of the result.
   *
   * @param fromStart whether to begin again with the first row
   * @throws NyalaException the operation's own error if it has failed; INVALID_HANDLE if the
   *     operation has no result; NOT_SUPPORTED if {@code fromStart} is true but the first rows have
   *     already been released
   */
  public ResultPage fetch(boolean fromStart, long maxRows, long maxBytes) {
    return fetch(fromStart, maxRows, maxBytes, 0);
  }

  /**
   * Returns the next rows of the result, for a client that may retry a call. A retried call gets
   * the same rows as the call it repeats.
   *
   * @param callNumber the client's sequence number of this call. A retry has the same number as the
   *     original call; 0 if the client never retries
   */
  public ResultPage fetch(boolean fromStart, long maxRows, long maxBytes, int callNumber) {
    ResultSpool rows = resultSpool;
    failure()
        .ifPresent(failure -> {
          throw new NyalaException(failure.code(), String.valueOf(failure.getMessage()), failure);
        });
    if (rows == null && !resultSetExpected) {
      throw new NyalaException(
          ErrorCode.INVALID_HANDLE, "The operation " + id + " has no result set");
    }
    if (rows == null || !stateMachine.state().isFetchable()) {
      throw new NyalaException(
          ErrorCode.INVALID_HANDLE,
          "Expected state FINISHED, but found " + stateMachine.state() + " of operation " + id);
    }
    recheckPrivileges();
    synchronized (fetchLock) {
      nextRowOffset = fetchOffset(fromStart, callNumber);
      lastFetchCallNumber = callNumber;
      lastFetchOffset = nextRowOffset;
      ResultPage page = rows.fetch(nextRowOffset, maxRows, maxBytes, fullPages);
      nextRowOffset += page.rowCount();
      return page;
    }
  }

  /**
   * Checks that the user still has the privileges that the statement needs, see {@link
   * CompiledStatement#privilegeCheck}. Does nothing if the statement has not been compiled yet.
   */
  public void recheckPrivileges() {
    privilegeCheck.run();
  }

  /**
   * Returns whether the operation finished without an error and the client has fetched all of its
   * rows.
   */
  public boolean isFullyFetched() {
    ResultSpool rows = resultSpool;
    if (stateMachine.state() != OperationState.FINISHED) {
      return false;
    }
    synchronized (fetchLock) {
      return rows == null || rows.isEndOfResult(nextRowOffset);
    }
  }

  /**
   * Returns the next lines of the log.
   *
   * @param fromStart whether to begin again with the first line
   */
  public List<String> fetchLog(boolean fromStart, int maxLines) {
    synchronized (fetchLock) {
      if (fromStart) {
        nextLogLine = 0;
      }
      List<String> lines = log.lines(nextLogLine, maxLines);
      nextLogLine += lines.size();
      return lines;
    }
  }

  /**
   * Returns the upload through which the client sends its local files, as for LOAD DATA LOCAL.
   * Returns empty unless the client's request said that files would follow.
   */
  public Optional<StatementUpload> upload() {
    return Optional.ofNullable(upload);
  }

  /** Opens an upload, through which the client can send local files until the operation ends. */
  void openFileUpload() {
    StatementUpload files = new StatementUpload();
    upload = files;
    onEnd(files::close);
  }

  OperationLog log() {
    return log;
  }

  OperationStateMachine stateMachine() {
    return stateMachine;
  }

  CancellationToken cancellation() {
    return cancellation;
  }

  /**
   * Returns a future that completes when the statement has been compiled and submitted for
   * execution. Its value is empty on success, and holds the error if the statement could not be
   * started.
   */
  CompletableFuture<Optional<NyalaException>> compilation() {
    return compilation;
  }

  /**
   * Returns a future that completes when this statement may be compiled. A statement normally waits
   * until the previous statement of its session is compiled.
   */
  CompletableFuture<Void> whenAllowedToCompile() {
    return whenAllowedToCompile;
  }

  /** Sets what {@link #hasResultSet} returns while the statement is still being compiled. */
  void setResultSetExpected(boolean expected) {
    resultSetExpected = expected;
  }

  /**
   * Stores the results of the compilation.
   *
   * @param check checks the user's privileges, see {@link CompiledStatement#privilegeCheck}
   * @param rows the buffer for the result rows; null if the statement has no result set
   */
  void setCompilationResults(Runnable check, @Nullable ResultSpool rows) {
    privilegeCheck = check;
    resultSpool = rows;
  }

  /**
   * Returns the buffer of the result rows. Returns empty if the statement is not compiled yet, or
   * has no result set.
   */
  public Optional<ResultSpool> resultSpool() {
    return Optional.ofNullable(resultSpool);
  }

  /**
   * Truncates a long statement text to save memory. The full text is not needed after compilation.
   */
  void shortenStatement() {
    statement = QueryJournal.truncateStatement(statement);
  }

  /** Drops the log and the profile of an ended operation. Its state and rows stay available. */
  void dropLogAndProfile() {
    log.discardAllLines();
    profile = null;
  }

  /** Estimates how many characters the operation keeps in memory, not counting its rows. */
  long retainedCharacters() {
    QueryProfile currentProfile = profile;
    long columns = schema().map(schema -> schema.columns().size()).orElse(0);
    long tasks =
        currentProfile == null
            ? 0
            : currentProfile.tasksByExecutor().values().stream().mapToLong(List::size).sum();
    return statement.length()
        + log.characterCount()
        + columns * CHARACTERS_PER_COLUMN
        + tasks * CHARACTERS_PER_TASK;
  }

  /**
   * Registers an action that runs once, when the operation's work has ended. If the work has ended
   * already, the action runs immediately.
   */
  void onEnd(Runnable action) {
    synchronized (endActions) {
      if (!ended) {
        endActions.add(action);
        return;
      }
    }
    action.run();
  }

  /** Reports that the operation's work has ended, and runs the registered actions. Idempotent. */
  void markEnded() {
    while (true) {
      List<Runnable> actions;
      synchronized (endActions) {
        if (endActions.isEmpty()) {
          // Set the flag only after all actions have run. While the flag is false, onEnd queues a
          // new action instead of running it, so the actions run in the order of registration.
          ended = true;
          return;
        }
        actions = List.copyOf(endActions);
        endActions.clear();
      }
      actions.forEach(Runnable::run);
    }
  }

  void setModifiedRows(long rows) {
    modifiedRows = rows;
  }

  /**
   * Returns the listener that receives log lines, progress and profile while the statement is
   * compiled and run.
   */
  ExecutionListener listener() {
    return new ExecutionListener() {
      @Override
      public void log(String line) {
        log.info(session.temporaryTables().replaceGeneratedNames(line));
      }

      @Override
      public void progress(QueryProgress latest) {
        progress = latest;
      }

      @Override
      public void onAuthorized(AccessAction action, TableName table) {
        observer.onAuthorized(action, table);
      }

      @Override
      public void onRunStarted(ProfileSource source) {
        observer.onRunStarted(source);
      }

      @Override
      public Optional<StatementWorkload> workload() {
        return Optional.ofNullable(workload);
      }

      @Override
      public void profile(QueryProfile latest) {
        profile = latest;
        observer.onProfile(latest);
      }

      @Override
      public boolean wantsLineage(boolean isWrite) {
        return observer.wantsLineage(isWrite);
      }

      @Override
      public void lineage(StatementLineage lineage) {
        observer.onLineage(lineage);
      }
    };
  }

  /**
   * Reports the statement's start to the observers, which are the components that record metrics
   * and data lineage. The observers then receive the statement's profile and lineage until {@link
   * #reportEndToObservers} is called.
   */
  void reportStartToObservers(StatementObservers observers, SessionSettings settings) {
    observer =
        observers.createListenerFor(
            new WatchedStatement(
                queryId,
                session.identity(),
                session.currentDatabase(),
                session.rehearsal().isPresent() ? "/* rehearsal */ " + statement : statement,
                startedAtMillis(),
                workload(),
                new LiveOperation(this, settings)));
  }

  /**
   * Reports the statement's outcome and cost to the observers that were passed to {@link
   * #reportStartToObservers}. Called after the statement's work has ended.
   */
  void reportEndToObservers() {
    StatementWatch endedWatch = observer;
    observer = StatementWatch.NONE;
    StatementCost statementCost = cost;
    try {
      // A description is charged, but does not count as a statement.
      if (statementCost != null && isListed()) {
        statementCost.recordStatementEnd();
        endedWatch.onCost(costMeter().cost(), costMeter().isHiddenFromUser());
      }
      endedWatch.onEnded(recordedFailure(), modifiedRows, endedAtMillis());
    } finally {
      whenEndIsReported.complete(null);
    }
  }
}
