package io.nyala.server.schedule;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.nyala.server.operation.UnattendedStatement;
import io.nyala.server.operation.UnattendedStatement.Failure;
import io.nyala.server.session.Session;
import io.nyala.server.statement.SessionSetting;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.ChangeGate;
import io.nyala.spi.session.ChangeStep;
import io.nyala.storage.metastore.store.ScheduledQueryStore.DueRun;
import io.nyala.storage.metastore.store.ScheduledQueryStore.RunState;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes one run of a scheduled query on this coordinator, including its retries.
 *
 * <p>A scheduled query is stored both in the metastore and in ZooKeeper. The query is called
 * confirmed if both copies agree. Only a confirmed query runs, because anybody can write the
 * metastore's copy. Heartbeats in ZooKeeper show the other coordinators that the run is alive. One
 * thread calls {@link #execute}. Other threads send the heartbeats and may stop the run.
 */
final class ActiveRun {
  private static final Logger LOG = LoggerFactory.getLogger(ActiveRun.class);

  /**
   * How long a run waits before it compares the two copies of an unconfirmed query again. They
   * differ briefly while a CREATE or ALTER has updated the metastore but not yet ZooKeeper.
   */
  private static final Duration CONFIRMATION_WAIT = Duration.ofSeconds(1);

  /**
   * How long a commit relies on the last report to the metastore, which by default ends a run after
   * two minutes. Not every commit can ask again, because some already hold one of the connections.
   */
  private static final Duration METASTORE_REPORT_VALIDITY = Duration.ofMinutes(1);

  private final Schedules schedules;
  private final RunSessions sessions;
  private final DueRun dueRun;
  private final AtomicReference<RunRecord> runRecord;
  private final AtomicReference<String> stopReason = new AtomicReference<>("");
  private final CountDownLatch stopped = new CountDownLatch(1);
  private volatile @Nullable Session session;

  /** The id of the confirmed definition that this run executes; 0 before the confirmation. */
  private volatile long definitionId;

  private volatile long lastHeartbeatNanos = System.nanoTime();
  private volatile long lastMetastoreReportNanos = System.nanoTime();

  /** By the wall clock, which also advances while the machine is suspended. */
  private volatile long lastAcceptedReportMillis;

  /** Whether the run is listed as active in ZooKeeper, and must keep renewing that entry. */
  @GuardedBy("this")
  private boolean sendsHeartbeats;

  ActiveRun(Schedules schedules, RunSessions sessions, DueRun dueRun, String coordinator) {
    this.schedules = schedules;
    this.sessions = sessions;
    this.dueRun = dueRun;
    this.lastAcceptedReportMillis = schedules.clock().millis();
    this.runRecord =
        new AtomicReference<>(
            RunRecord.started(dueRun, dueRun.user(), coordinator, schedules.clock().millis()));
  }

  RunRecord currentRecord() {
    return runRecord.get();
  }

  /** Waits for a slot, runs the statement with retries, and returns the record of the ended run. */
  RunRecord execute(RunSlots slots) {
    try {
      startHeartbeats();
      ScheduleDefinition definition = confirmedDefinition();
      definitionId = definition.id();
      makeVisibleTo(definition.user());
      awaitSlot(slots, definition);
      return runAttempts(definition);
    } catch (NyalaException e) {
      return updateRecord(RunState.FAILED, String.valueOf(e.getMessage()));
    } finally {
      synchronized (this) {
        sendsHeartbeats = false;
      }
    }
  }

  private void awaitSlot(RunSlots slots, ScheduleDefinition definition) {
    if (slots.isAdmitted(dueRun.executionId())) {
      return;
    }
    while (!slots.isAdmitted(dueRun.executionId())) {
      if (awaitStop(schedules.config().pollInterval())) {
        throw new NyalaException(ErrorCode.CANCELED, stopReason.get());
      }
    }
    if (!schedules.findInZooKeeper(dueRun.name()).equals(Optional.of(definition))) {
      throw new NyalaException(
          ErrorCode.CANCELED, stopMessage("the scheduled query was changed while the run waited"));
    }
  }

  private synchronized void startHeartbeats() {
    schedules.history().putActive(currentRecord());
    sendsHeartbeats = true;
  }

  private ScheduleDefinition confirmedDefinition() {
    Optional<ScheduleDefinition> recorded = schedules.findInZooKeeper(dueRun.name());
    if (recorded.isPresent() && recorded.get().permitsRunOf(dueRun.user(), dueRun.text())) {
      return recorded.get();
    }
    boolean unused = awaitStop(CONFIRMATION_WAIT);
    recorded = schedules.findInZooKeeper(dueRun.name());
    if (recorded.isPresent() && agreesWithMetastore(recorded.get())) {
      return recorded.get();
    }
    if (recorded.filter(found -> !found.enabled()).isPresent()) {
      makeVisibleTo(recorded.get().user());
      throw new NyalaException(
          ErrorCode.CANCELED, "The run was skipped, because the scheduled query is disabled.");
    }
    if (recorded.isEmpty()) {
      schedules.recordUnconfirmed(dueRun.name());
    }
    recorded.ifPresent(definition -> makeVisibleTo(definition.user()));
    throw new NyalaException(
        ErrorCode.ACCESS_DENIED,
        "The run was refused, because the metastore's copy of scheduled query "
            + ScheduleNames.shortNameOf(dueRun.name())
            + " differs from the definition that was made through Nyala. Check the statement, and"
            + " confirm it"
            + " as its owner with ALTER SCHEDULED QUERY … DEFINED AS");
  }

  /**
   * Sets the user who may see the run. The user name in the metastore is not trusted, because
   * anybody can change that name.
   */
  private void makeVisibleTo(String user) {
    runRecord.updateAndGet(
        run -> RunRecord.started(dueRun, user, run.coordinator(), run.startedAt()));
  }

  private boolean agreesWithMetastore(ScheduleDefinition definition) {
    return schedules
        .metastore()
        .find(dueRun.name())
        .filter(stored -> definition.permitsRunOf(stored.user(), stored.text()))
        .isPresent();
  }

  private RunRecord runAttempts(ScheduleDefinition definition) {
    requireNoEarlierCommit();
    for (int attempt = 1; ; attempt++) {
      Optional<Failure> failure = runAttempt(definition, attempt);
      if (failure.isEmpty()) {
        return updateRecord(RunState.FINISHED, "");
      }
      String error = failureMessage(failure.get());
      if (attempt > intSetting(definition, SessionSetting.SCHEDULE_RETRIES)
          || failure.get().mayHaveTakenEffect()
          || isCancellation(failure.get().error())) {
        return updateRecord(RunState.FAILED, error);
      }
      RunRecord unused = updateRecord(RunState.EXECUTING, error);
      if (awaitStop(Duration.ofSeconds(intSetting(definition, SessionSetting.SCHEDULE_RETRY_DELAY)))
          || !schedules.findInZooKeeper(dueRun.name()).equals(Optional.of(definition))) {
        return updateRecord(RunState.FAILED, error);
      }
    }
  }

  /**
   * Refuses the run while an earlier run of the same query can still commit, because both could add
   * the same rows. Nothing distinguishes a frozen coordinator from a dead one until it is back.
   */
  private void requireNoEarlierCommit() {
    if (schedules.history().committingRunsOf(dueRun.name()).findAny().isEmpty()) {
      return;
    }
    // A coordinator that has just started may be about to remove its entry.
    boolean unused = awaitStop(CONFIRMATION_WAIT);
    Optional<RunRecord> earlier = schedules.history().committingRunsOf(dueRun.name()).findAny();
    if (earlier.isPresent()) {
      throw new NyalaException(
          ErrorCode.CANCELED,
          ("The run was refused, because run %d may still complete its changes. Restart the"
                  + " coordinator %s if it is down, and ask an administrator to run SHOW COMMITS."
                  + " If that process has ended for good, run ALTER SCHEDULED QUERY %s ENABLE")
              .formatted(
                  earlier.get().executionId(),
                  earlier.get().coordinator(),
                  ScheduleNames.shortNameOf(dueRun.name())));
    }
  }

  /** The cancellation of a statement with several commits is the cause of another error. */
  private static boolean isCancellation(@Nullable Throwable error) {
    return error instanceof NyalaException known
        && (known.code() == ErrorCode.CANCELED || isCancellation(known.getCause()));
  }

  private String failureMessage(Failure failure) {
    String error =
        isCancellation(failure.error()) && !stopReason.get().isEmpty()
            ? stopReason.get()
            : String.valueOf(failure.error().getMessage());
    return failure.mayHaveTakenEffect()
        ? error
            + " (The statement had begun to make changes, so these changes may have taken effect.)"
        : error;
  }

  private static int intSetting(ScheduleDefinition definition, SessionSetting setting) {
    return setting.intValueIn(definition.source().settings());
  }

  private Optional<Failure> runAttempt(ScheduleDefinition definition, int attempt) {
    runRecord.updateAndGet(run -> run.withAttempt(attempt, ""));
    Session opened;
    try {
      opened = sessions.open(definition);
    } catch (NyalaException e) {
      return Optional.of(new Failure(e, false));
    }
    try {
      opened.useChangeGate(new OwnershipGate(definition.source().toleratesOverlap()));
      session = opened;
      if (stopped.getCount() == 0) {
        return Optional.of(
            new Failure(new NyalaException(ErrorCode.CANCELED, stopReason.get()), false));
      }
      return UnattendedStatement.run(
          sessions.operations(),
          opened,
          definition.source().text(),
          queryId -> publishQueryId(attempt, queryId));
    } finally {
      sessions.registry().close(opened);
    }
  }

  /** Publishes the query id at once, because users need it for KILL QUERY. */
  private void publishQueryId(int attempt, String queryId) {
    runRecord.updateAndGet(run -> run.withAttempt(attempt, queryId));
    try {
      sendHeartbeat();
    } catch (NyalaException e) {
      LOG.debug("Cannot publish query id {}; the next heartbeat will publish it", queryId, e);
    }
  }

  private RunRecord updateRecord(RunState state, String error) {
    return runRecord.updateAndGet(run -> run.withState(state, error, schedules.clock().millis()));
  }

  /**
   * Waits until the run is stopped or the timeout expires, and returns whether the run was stopped.
   */
  private boolean awaitStop(Duration timeout) {
    try {
      return stopped.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return true;
    }
  }

  /** Cancels the statement and prevents retries. A commit that has begun still completes. */
  void stop(String reason) {
    stopReason.compareAndSet("", stopMessage(reason));
    stopped.countDown();
    Session current = session;
    if (current != null) {
      sessions.operations().cancelSessionOperations(current);
    }
  }

  private static String stopMessage(String reason) {
    return "The run was stopped, because " + reason + ".";
  }

  /**
   * Shows other coordinators that the run is alive. Stops the run if another coordinator has
   * declared it lost, or if the scheduled query was dropped.
   */
  void sendHeartbeat() {
    renewEntry().ifPresent(this::stop);
  }

  /** Rewrites the run's entry in ZooKeeper. Returns the reason if the run must stop. */
  private synchronized Optional<String> renewEntry() {
    if (!sendsHeartbeats) {
      return Optional.empty();
    }
    long now = System.nanoTime();
    RunHistory history = schedules.history();
    RunRecord current = currentRecord();
    // A heartbeat that was paused before its write brings back the entry of a lost run.
    if (history.findActive(dueRun.executionId()).filter(run -> !run.hasEnded()).isEmpty()
        || history.hasFailed(current)) {
      return Optional.of("another coordinator has declared it lost");
    }
    history.putActive(
        current.withState(current.state(), current.error(), schedules.clock().millis()));
    lastHeartbeatNanos = now;
    long id = definitionId;
    if (id != 0
        && schedules.findInZooKeeper(dueRun.name()).filter(found -> found.id() == id).isEmpty()) {
      return Optional.of("the scheduled query was dropped");
    }
    return Optional.empty();
  }

  /**
   * Stops the run if no heartbeat has succeeded within the heartbeat timeout. Other coordinators
   * may then consider this run lost, and may start the next run.
   */
  void stopIfHeartbeatsFail() {
    if (System.nanoTime() - lastHeartbeatNanos > schedules.config().heartbeatTimeout().toNanos()) {
      stop("its coordinator could not reach ZooKeeper");
    }
  }

  /** Tells the metastore that the run is alive, at most once per interval. */
  void reportAliveToMetastore(Duration interval) {
    long now = System.nanoTime();
    if (now - lastMetastoreReportNanos < interval.toNanos()
        || currentRecord().hasEnded()
        || stopped.getCount() == 0) {
      return;
    }
    renewInMetastore().ifPresent(this::stop);
    lastMetastoreReportNanos = now;
  }

  /** Reports the run as executing. Returns the reason if the run must stop. */
  private Optional<String> renewInMetastore() {
    long now = schedules.clock().millis();
    if (!schedules
        .metastore()
        .reportRunState(dueRun.executionId(), RunState.EXECUTING, currentRecord().queryId(), "")) {
      return Optional.of("the metastore has ended it");
    }
    lastAcceptedReportMillis = now;
    return Optional.empty();
  }

  /**
   * Refuses a commit if the run has been declared lost, because the next run may have added the
   * same rows. After a pause of the process, the statement can reach its commit before a heartbeat
   * stops it. Changes that complete or undo an earlier change always pass.
   *
   * <p>The run announces its commit before the check. So either this run learns that it is lost, or
   * the next run finds the announcement.
   */
  private final class OwnershipGate extends ChangeGate {
    private final boolean toleratesOverlap;
    private volatile boolean hasPublished;
    private volatile boolean isRollingBack;

    OwnershipGate(boolean toleratesOverlap) {
      this.toleratesOverlap = toleratesOverlap;
    }

    @Override
    public void recordAndAuthorize(ChangeStep step) {
      boolean beginsToPublish =
          step.kind().isCommit() || (step.kind() == ChangeStep.Kind.UNTRACEABLE && !hasPublished);
      if (beginsToPublish && !isRollingBack) {
        requireStillAuthorized();
        hasPublished = true;
      }
    }

    @Override
    public void requireStillAuthorized() {
      if (!toleratesOverlap) {
        schedules.history().putCommitting(currentRecord());
      }
      Optional<String> reason = renewEntry();
      long reportAgeMillis = schedules.clock().millis() - lastAcceptedReportMillis;
      if (reason.isEmpty() && reportAgeMillis > METASTORE_REPORT_VALIDITY.toMillis()) {
        reason = renewInMetastore();
      }
      if (reason.isPresent()) {
        throw new NyalaException(ErrorCode.CANCELED, stopMessage(reason.get()));
      }
    }

    @Override
    public void beginRollback() {
      isRollingBack = true;
    }
  }
}
