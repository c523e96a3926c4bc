package io.nyala.server.query.execution;

import static java.util.stream.Collectors.toMap;

import io.nyala.engine.coordinator.QueryExecution;
import io.nyala.planner.fragment.NodeDetail;
import io.nyala.server.statement.ExecutionListener;
import io.nyala.server.statement.ResultConsumer;
import io.nyala.server.workload.StatementWorkload;
import io.nyala.server.workload.admission.MemoryEstimates;
import io.nyala.server.workload.admission.MemoryEstimates.RunSize;
import io.nyala.server.workload.admission.MemoryEstimates.StatementKey;
import io.nyala.server.workload.admission.PlanMemory;
import io.nyala.server.workload.admission.PoolQueueWait;
import io.nyala.server.workload.admission.PoolQueues;
import io.nyala.server.workload.pool.ActivePools;
import io.nyala.server.workload.pool.PoolLimit;
import io.nyala.server.workload.pool.PoolRequest;
import io.nyala.server.workload.pool.ResourcePool;
import io.nyala.server.workload.pool.StatementKind;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.plan.DistributedPlan;
import io.nyala.spi.plan.PlanNode;
import io.nyala.spi.process.DaemonThreads;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.session.SiteHive;
import io.nyala.spi.source.Split;
import io.nyala.spi.workload.PoolShare;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/**
 * Runs plans under the limits of their resource pools. A query is first checked against the limits
 * on the size of its input. It then waits until its pool has room, runs with the memory that it was
 * granted, and is cancelled if it reads, spills or returns too much.
 *
 * <p>A pool admits a limited number of queries at a time. A statement with several queries is
 * admitted separately for each, but a query shares one admission with its preliminary queries and
 * its corrections. The statement never holds one of the pool's query slots while it waits for a
 * second slot. Thread-safe.
 */
public final class PoolLimitedRunner implements QueryRunner, AutoCloseable {
  private static final long COUNTER_CHECK_INTERVAL_MILLIS = 250;

  private final DistributedQueryRunner runner;
  private final ActivePools pools;
  private final PoolQueues queues;
  private final MemoryEstimates estimates = new MemoryEstimates();
  private final ScheduledExecutorService timer = DaemonThreads.newScheduler("nyala-pool-limits");

  public PoolLimitedRunner(DistributedQueryRunner runner, ActivePools pools, PoolQueues queues) {
    this.runner = runner;
    this.pools = pools;
    this.queues = queues;
  }

  @Override
  public SiteHive siteHive() {
    return runner.siteHive();
  }

  @Override
  public int executorCount(PoolShare pool) {
    return runner.executorCount(pool);
  }

  @Override
  public void admitEarly(
      SharedAdmission admission, ExecutionListener listener, CancellationToken cancellation) {
    runner.admitEarly(admission, listener, cancellation);
    boolean mayWait = listener.mayWaitForPool() && admission.mayWait();
    listener
        .workload()
        .filter(work -> work.pool().usesSharedQueue() && !work.pool().hasLimit(PoolLimit.MEMORY))
        .map(work -> new PoolQueueWait(queues, work, listener::log, cancellation))
        .ifPresent(wait -> admission.require(0, () -> wait.awaitAdmission(0, mayWait)));
  }

  @Override
  public RunReport run(
      DistributedPlan plan,
      Map<Integer, List<Split>> splits,
      RunOptions options,
      ResultConsumer consumer,
      ExecutionListener listener,
      CancellationToken cancellation) {
    StatementWorkload workload =
        listener
            .workload()
            .orElseGet(() ->
                workloadWithoutStatement(plan.constants().user(), plan.constants().groups(), ""));
    List<PlanNode> nodes = plan.nodes().toList();
    boolean isWrite = kindOf(plan) == StatementKind.WRITE;
    confirmPool(workload, plan);
    DistributedPlan planInPool =
        new DistributedPlan(plan.constants().withPool(workload.poolShare()), plan.fragments());
    if (workload.pool().limits().isEmpty()) {
      return runner.run(planInPool, splits, options, consumer, listener, cancellation);
    }
    LimitedRun run = new LimitedRun(planInPool, nodes, splits, options, workload);
    // The limit on returned rows applies only to rows that go to the client. A write returns only a
    // list of its files, and EXPLAIN ANALYZE discards its rows.
    boolean returnsRows =
        !isWrite && !options.isPreliminary() && consumer != ResultConsumer.DISCARDING;
    return run.admitAndRun(
        returnsRows ? run.checks.withRowLimit(consumer) : consumer, listener, cancellation);
  }

  @Override
  public StatementWorkload workloadWithoutStatement(
      String user, Set<String> groups, String database) {
    return new StatementWorkload(
        pools, new PoolRequest(user, groups, "", "").inDatabase(database), "", warning -> {});
  }

  /** Selects the final pool of a statement by its plan. Only the first call has an effect. */
  public static void confirmPool(StatementWorkload workload, DistributedPlan plan) {
    String writtenDatabase = "";
    for (PlanNode node : plan.nodes().toList()) {
      if (node instanceof PlanNode.TableWrite write) {
        writtenDatabase = write.writeSpec().table().database();
      }
    }
    workload.confirmKind(kindOf(plan), writtenDatabase);
  }

  /** Returns the kind of the statement to which a plan belongs. The kind can select the pool. */
  public static StatementKind kindOf(DistributedPlan plan) {
    return plan.nodes().anyMatch(PlanNode::writes) ? StatementKind.WRITE : StatementKind.QUERY;
  }

  /** One run of a plan in a pool that has limits. */
  private final class LimitedRun {
    private final DistributedPlan plan;
    private final List<PlanNode> nodes;
    private final Map<Integer, List<Split>> splits;
    private final RunOptions options;
    private final StatementWorkload workload;
    private final QueryLimitChecks checks;

    LimitedRun(
        DistributedPlan plan,
        List<PlanNode> nodes,
        Map<Integer, List<Split>> splits,
        RunOptions options,
        StatementWorkload workload) {
      this.plan = plan;
      this.nodes = nodes;
      this.splits = splits;
      this.options = options;
      this.workload = workload;
      this.checks = new QueryLimitChecks(workload, options.hiddenNodes(), !options.isPreliminary());
    }

    RunReport admitAndRun(
        ResultConsumer consumer, ExecutionListener listener, CancellationToken cancellation) {
      ResourcePool pool = workload.pool();
      Map<Integer, Long> bytesByScan = new HashMap<>();
      splits.forEach(
          (node, ofScan) -> bytesByScan.put(node, ofScan.stream().mapToLong(Split::length).sum()));
      checks.checkBeforeStart(partitionsByScan(), bytesByScan);
      long fileBytes = bytesByScan.values().stream().mapToLong(Long::longValue).sum();
      MemoryGrant maximum = MemoryGrant.maximum(pool, options.memoryLimitBytes());
      if (!pool.usesSharedQueue() || computesOnlyConstants()) {
        return runWithMemoryGrant(maximum, consumer, listener, cancellation);
      }
      MemoryGrant grant =
          pool.hasLimit(PoolLimit.MEMORY)
              ? maximum.reducedToEstimate(estimates, statementKey(), runSize(fileBytes))
              : maximum;
      PoolQueueWait wait = new PoolQueueWait(queues, workload, listener::log, cancellation);
      long bytes = grant.bytesToSetAsideInPool();
      try (SharedAdmission own = new SharedAdmission()) {
        SharedAdmission admission =
            options.preliminaryAdmission().or(options.supervisor()::admission).orElse(own);
        boolean mayWait = listener.mayWaitForPool() && admission.mayWait();
        admission.require(bytes, () -> wait.awaitAdmission(bytes, mayWait));
        return runWithMemoryGrant(grant, consumer, listener, cancellation);
      }
    }

    private Map<Integer, Long> partitionsByScan() {
      return options.profiledPlan().stream()
          .flatMap(profiled -> profiled.scannedFiles().entrySet().stream())
          .collect(toMap(Map.Entry::getKey, scan -> (long) scan.getValue().partitions()));
    }

    /**
     * Returns whether the plan reads no table and only computes constant rows, as {@code SELECT 1}
     * does. Clients send such queries to test their connections, so these queries skip the queue.
     */
    private boolean computesOnlyConstants() {
      return nodes.stream()
          .allMatch(node -> node instanceof PlanNode.Values || node instanceof PlanNode.Project);
    }

    private StatementKey statementKey() {
      long tablesHash = options.isPreliminary() ? 1 : 0;
      for (PlanNode node : nodes) {
        tablesHash += node instanceof PlanNode.TableScan scan ? scan.table().hashCode() : 0;
      }
      return new StatementKey(plan.constants().user(), workload.textHash(), tablesHash);
    }

    private RunSize runSize(long fileBytes) {
      int executors =
          options.maxExecutors() == 0
              ? executorCount(workload.poolShare())
              : Math.min(options.maxExecutors(), executorCount(workload.poolShare()));
      Map<Integer, NodeDetail> details =
          options.profiledPlan().map(profiled -> profiled.query().details()).orElse(Map.of());
      return new RunSize(
          fileBytes / executors,
          splits.values().stream().mapToInt(List::size).sum() / executors,
          PlanMemory.estimate(plan, details, executors));
    }

    private RunReport runWithMemoryGrant(
        MemoryGrant grant,
        ResultConsumer consumer,
        ExecutionListener listener,
        CancellationToken cancellation) {
      CompletableFuture<QueryExecution> started = new CompletableFuture<>();
      if (checks.hasScanOrSpillLimit()) {
        var unused = started.thenAccept(this::checkCountersUntilEnd);
      }
      RunReport report;
      try {
        RunOptions granted = options.withMemoryLimit(grant.limitBytes());
        report =
            runner.run(plan, splits, granted, consumer, listener, cancellation, started::complete);
      } catch (NyalaException e) {
        throw grant.handleFailure(e);
      }
      // File jobs size their buffers by the grant, so their peak says nothing about their need.
      if (nodes.stream().noneMatch(node -> node instanceof PlanNode.TableScan && node.writes())) {
        grant.recordSuccess(started.join().profile());
      }
      if (checks.hasScanOrSpillLimit()) {
        // Check once more, because a query can exceed a limit and finish between two periodic
        // checks. Its outcome must not depend on that timing.
        checks.checkCounters(plan, started.join().taskCounters());
      }
      return report;
    }

    private void checkCountersUntilEnd(QueryExecution execution) {
      Runnable check =
          () -> {
            try {
              checks.checkCounters(plan, execution.taskCounters());
            } catch (NyalaException exceeded) {
              execution.cancel(exceeded);
            }
          };
      ScheduledFuture<?> periodicCheck =
          timer.scheduleWithFixedDelay(
              check,
              COUNTER_CHECK_INTERVAL_MILLIS,
              COUNTER_CHECK_INTERVAL_MILLIS,
              TimeUnit.MILLISECONDS);
      var unused = execution.whenReleased().thenRun(() -> periodicCheck.cancel(false));
    }
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
