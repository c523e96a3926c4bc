package io.nyala.server.query.execution;

import io.nyala.engine.cluster.ClusterMembership;
import io.nyala.engine.coordinator.QueryCoordinator;
import io.nyala.engine.coordinator.QueryExecution;
import io.nyala.engine.coordinator.QueryOptions;
import io.nyala.engine.coordinator.QueryState;
import io.nyala.engine.coordinator.ResultStream;
import io.nyala.engine.profile.Counter;
import io.nyala.engine.profile.QueryProfile;
import io.nyala.planner.explain.NodeMetrics;
import io.nyala.server.profile.OperatorMetrics;
import io.nyala.server.profile.ProfileSource;
import io.nyala.server.query.execution.AggregateReuse.ReducedRun;
import io.nyala.server.statement.ExecutionListener;
import io.nyala.server.statement.ResultConsumer;
import io.nyala.server.workload.StatementWorkload;
import io.nyala.server.workload.WaitReason;
import io.nyala.server.workload.WaitStatus;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.plan.DistributedPlan;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.session.SiteHive;
import io.nyala.spi.source.Split;
import io.nyala.spi.vector.VectorBatch;
import io.nyala.spi.workload.PoolShare;
import io.nyala.storage.write.FileTotals;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs plans on the executors through the {@link QueryCoordinator}. Blocks the calling thread,
 * which is the thread of the client's operation.
 */
public final class DistributedQueryRunner implements QueryRunner {
  private static final long PROGRESS_INTERVAL_MILLIS = 500;
  private static final long RELEASE_TIMEOUT_SECONDS = 10;

  /** Greater than the number of attempts that a run can have. */
  private static final int ATTEMPTS_PER_RUN = 1_000;

  private final AtomicInteger preliminaryRuns = new AtomicInteger();
  private final QueryCoordinator coordinator;
  private final ClusterMembership membership;
  private volatile Supplier<Set<String>> tenantFileSystems = Set::of;
  private volatile Supplier<SiteHive> siteHive = () -> SiteHive.DEFAULT;

  public DistributedQueryRunner(QueryCoordinator coordinator, ClusterMembership membership) {
    this.coordinator = coordinator;
    this.membership = membership;
  }

  /**
   * Tells the executors with each plan which file systems the tenants have declared, and which Hive
   * shares the tables' files.
   */
  public void sendSite(Supplier<Set<String>> fileSystems, Supplier<SiteHive> hive) {
    tenantFileSystems = fileSystems;
    siteHive = hive;
  }

  @Override
  public SiteHive siteHive() {
    return siteHive.get();
  }

  @Override
  public int executorCount(PoolShare pool) {
    return Math.max(1, membership.executorsOf(pool).size());
  }

  @Override
  public void admitEarly(
      SharedAdmission admission, ExecutionListener listener, CancellationToken cancellation) {
    PoolShare pool = listener.workload().map(StatementWorkload::poolShare).orElse(PoolShare.NONE);
    if (!admission.mayWait() && membership.executorsOf(pool).isEmpty()) {
      throw new NyalaException(ErrorCode.NO_EXECUTORS, "The pool has no executor");
    }
  }

  @Override
  public RunReport run(
      DistributedPlan plan,
      Map<Integer, List<Split>> splits,
      RunOptions options,
      ResultConsumer consumer,
      ExecutionListener listener,
      CancellationToken cancellation) {
    return run(plan, splits, options, consumer, listener, cancellation, execution -> {});
  }

  /**
   * Runs a plan, and passes its {@link QueryExecution} to a callback as soon as the query is
   * submitted.
   *
   * @param onSubmit receives the execution. Its counters are not redacted, so they include the
   *     operators that access policies hide from the user
   */
  @SuppressWarnings("try") // the try block does not refer to its resource "registration"
  RunReport run(
      DistributedPlan plan,
      Map<Integer, List<Split>> splits,
      RunOptions options,
      ResultConsumer consumer,
      ExecutionListener listener,
      CancellationToken cancellation,
      Consumer<QueryExecution> onSubmit) {
    // The stages and totals of a hidden plan would describe the rows that its views drop.
    boolean isPlanHidden = options.profiledPlan().filter(each -> !each.isVisible()).isPresent();
    ProgressRedaction progressRedaction =
        isPlanHidden
            ? ProgressRedaction.ofHiddenPlan()
            : ProgressRedaction.of(plan, options.hiddenNodes());
    Set<Integer> nodesWithoutRowCount =
        RowCountRedaction.findNodesToRedact(
            plan, options.hiddenNodes(), options.aggregateReuse().isPresent());
    ReducedRun reduced = reduce(plan, splits, options, cancellation);
    RunSupervisor supervisor = options.supervisor();
    QueryExecution execution = submit(reduced, options);
    RunMeasurementCollector runProfile =
        new RunMeasurementCollector(
            execution,
            isPlanHidden ? RowCountRedaction.allNodesOf(plan) : options.hiddenNodes(),
            nodesWithoutRowCount,
            supervisor);
    ProfileSource source =
        options.profiledPlan().map(runProfile::sourceFor).orElse(ProfileSource.NONE);
    QueryProfile profile;
    reportWaitForQuerySlot(execution, listener);
    try (CancellationToken.Registration registration =
            cancellation.onCancel(() -> execution.cancel(cancellationReason(cancellation)));
        ResultStream results = execution.results()) {
      results.setRowDiscarder(consumer::prepareForRerun);
      onSubmit.accept(execution);
      listener.onRunStarted(source);
      deliverResults(
          execution,
          supervisor,
          batch -> runProfile.deliver(batch, consumer),
          () -> {
            listener.progress(progressRedaction.redact(execution.progress(), "RUNNING"));
            if (consumer instanceof WriteProgressConsumer write
                && !execution.results().whenReadable().isDone()) {
              write.onProgress().accept(writtenFiles(execution));
            }
          });
    } catch (NyalaException e) {
      throw RedactedErrors.redactFileError(options.hiddenNodes(), plan.constants().queryId(), e);
    } finally {
      awaitResourceRelease(execution);
      profile = runProfile.finish().counters();
      profile.events().forEach(listener::log);
      if (!supervisor.isRunConcealed()) {
        listener.profile(profile);
      }
    }
    reduced.onSuccess().accept(execution);
    listener.progress(progressRedaction.redact(execution.progress(), "SUCCEEDED"));
    return createReport(profile, nodesWithoutRowCount, source);
  }

  private static ReducedRun reduce(
      DistributedPlan plan,
      Map<Integer, List<Split>> splits,
      RunOptions options,
      CancellationToken cancellation) {
    return options
        .aggregateReuse()
        .map(reuse -> reuse.reduce(plan, splits, options, cancellation))
        .orElseGet(() -> ReducedRun.unchanged(plan, splits));
  }

  private QueryExecution submit(ReducedRun run, RunOptions options) {
    RunSupervisor supervisor = options.supervisor();
    return coordinator.execute(
        new DistributedPlan(
            run.plan().constants().withSite(tenantFileSystems.get(), siteHive.get()),
            run.plan().fragments()),
        run.splits(),
        new QueryOptions(
            options.memoryLimitBytes(),
            options.batchRows(),
            options.mayCompileExpressions(),
            options.forcesSpill(),
            options.maxExecutors(),
            options.isPreliminary() ? nextPreliminaryAttempt() : supervisor.firstAttempt(),
            options.hiddenNodes(),
            supervisor.builds()));
  }

  /**
   * A preliminary query has the id of its statement. It gets attempt numbers of its own, so that a
   * late message of one run cannot reach another run.
   */
  private int nextPreliminaryAttempt() {
    return ATTEMPTS_PER_RUN * (1 + Math.floorMod(preliminaryRuns.getAndIncrement(), 1_000_000));
  }

  private static FileTotals writtenFiles(QueryExecution execution) {
    return execution.taskCounters().stream()
        .map(task -> new FileTotals(task.writtenBytes(), task.writtenFiles()))
        .reduce(FileTotals.ZERO, FileTotals::plus);
  }

  private static void reportWaitForQuerySlot(QueryExecution execution, ExecutionListener listener) {
    if (execution.state() != QueryState.QUEUED || listener.workload().isEmpty()) {
      return;
    }
    StatementWorkload workload = listener.workload().orElseThrow();
    WaitReason reason = WaitReason.COORDINATOR_SLOT;
    workload.beginWait(
        reason, () -> execution.queuePlace().map(place -> WaitStatus.of(reason, place)));
    execution.onLeavingQueue(workload::endWait);
    workload.waitStatus().ifPresent(status -> listener.log(status.describe()));
  }

  private static NyalaException cancellationReason(CancellationToken cancellation) {
    return cancellation
        .reason()
        .orElseGet(() -> new NyalaException(ErrorCode.CANCELED, "The query was cancelled"));
  }

  private static void deliverResults(
      QueryExecution execution,
      RunSupervisor supervisor,
      Consumer<VectorBatch> consumer,
      Runnable reportProgress) {
    ResultStream results = execution.results();
    while (!results.isFinished()) {
      VectorBatch batch = results.poll();
      if (batch != null) {
        supervisor.check(execution, true, reportProgress);
        consumer.accept(batch);
      } else if (!results.isFinished()) {
        awaitRows(results, supervisor.builds().whenDecisionNeeded());
        supervisor.check(execution, false, reportProgress);
        reportProgress.run();
      }
    }
  }

  private static void awaitRows(ResultStream results, CompletableFuture<Void> decisionNeeded) {
    try {
      CompletableFuture.anyOf(results.whenReadable(), decisionNeeded)
          .get(PROGRESS_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      return; // no rows yet: the caller reports progress and waits again
    } catch (ExecutionException e) {
      throw new NyalaException(
          ErrorCode.INTERNAL_ERROR,
          "Waiting for the query's results failed. Details are in the coordinator's log",
          e);
    } catch (InterruptedException e) {
      throw NyalaException.interrupted("The query was interrupted", e);
    }
  }

  /**
   * Waits until the executors have freed the query's resources. An executor sends its final
   * counters for the query's profile when it frees the resources. The wait has a timeout, in case
   * an executor has died.
   */
  private static void awaitResourceRelease(QueryExecution execution) {
    try {
      execution.whenReleased().get(RELEASE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (TimeoutException | ExecutionException e) {
      // The QueryCoordinator continues the release in the background.
      return;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static RunReport createReport(
      QueryProfile profile, Set<Integer> nodesWithoutRowCount, ProfileSource source) {
    long reusedSplits = profile.sumOverOperators(Counter.SPLITS_REUSED);
    String summary =
        "Splits: "
            + profile.sumOverOperators(Counter.SPLITS_NODE_LOCAL)
            + " node-local, "
            + profile.sumOverOperators(Counter.SPLITS_RACK_LOCAL)
            + " rack-local, "
            + profile.sumOverOperators(Counter.SPLITS_OFF_SWITCH)
            + " off-switch, "
            + (reusedSplits == 0 ? "" : reusedSplits + " reused, ")
            + profile.sumOverOperators(Counter.SPLITS_PRUNED)
            + " pruned by joins; row groups skipped: "
            + profile.sumOverOperators(Counter.ROW_GROUPS_SKIPPED)
            + "/"
            + profile.sumOverOperators(Counter.ROW_GROUPS)
            + "; bytes read: "
            + profile.sumOverOperators(Counter.PHYSICAL_BYTES)
            + "; CPU: "
            + TimeUnit.NANOSECONDS.toMillis(profile.sumOverOperators(Counter.CPU_NANOS))
            + " ms";
    Map<Integer, NodeMetrics> metricsByNode = OperatorMetrics.metricsByPlanNode(profile);
    nodesWithoutRowCount.forEach(
        node -> metricsByNode.computeIfPresent(node, (id, metrics) -> metrics.withoutRowCount()));
    return new RunReport(summary, metricsByNode, source);
  }
}
