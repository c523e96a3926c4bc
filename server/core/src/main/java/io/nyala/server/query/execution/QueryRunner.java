package io.nyala.server.query.execution;

import io.nyala.planner.explain.NodeMetrics;
import io.nyala.server.profile.ProfileSource;
import io.nyala.server.profile.ProfiledPlan;
import io.nyala.server.statement.ExecutionListener;
import io.nyala.server.statement.ResultConsumer;
import io.nyala.server.workload.StatementWorkload;
import io.nyala.spi.plan.DistributedPlan;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.session.SiteHive;
import io.nyala.spi.source.Split;
import io.nyala.spi.workload.PoolShare;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Runs distributed plans on the executors. Thread-safe. */
public interface QueryRunner {
  /** Returns how many executors would run a query of a pool that starts now; at least 1. */
  int executorCount(PoolShare pool);

  /**
   * Selects the pool for work that the server does on behalf of a user, such as merging files, if
   * the work's listener has no workload.
   */
  default StatementWorkload workloadWithoutStatement(
      String user, Set<String> groups, String database) {
    return StatementWorkload.inPersonalPool(user);
  }

  /** Waits for a place in the statement's pool, if the place does not depend on the plan. */
  default void admitEarly(
      SharedAdmission admission, ExecutionListener listener, CancellationToken cancellation) {}

  /**
   * Runs a plan to its end and delivers the rows of its root fragment. All rows are delivered on
   * the calling thread. The listener receives the profile even if the query fails. If {@link
   * RunOptions#hiddenNodes} is not empty, errors omit file names, because a file name could reveal
   * hidden data.
   *
   * @param splits splits that each table scan reads, by node id
   * @return the resource usage of the run, without the operators that the user may not see
   * @throws io.nyala.spi.error.NyalaException the failure of the query; after a cancellation, the
   *     cancellation's reason
   */
  RunReport run(
      DistributedPlan plan,
      Map<Integer, List<Split>> splits,
      RunOptions options,
      ResultConsumer consumer,
      ExecutionListener listener,
      CancellationToken cancellation);

  /**
   * The options of a run, taken from the session's settings, and the plan nodes that are hidden
   * from the user.
   *
   * @param mayCompileExpressions whether filters and projections may be compiled instead of
   *     interpreted
   * @param forcesSpill whether operators spill to disk even if they have enough memory
   * @param memoryLimitBytes memory that the query may use on each executor, 0 for the executor's
   *     own limit
   * @param maxExecutors maximum number of executors that the query may use; 0 for all
   * @param hiddenNodes ids of the plan nodes that access policies hide from the user, such as the
   *     nodes that implement a row filter or mask. The {@link RunReport} omits these nodes
   * @param profiledPlan the plan description from which the query profile is built. If empty, the
   *     profile shows no plan
   * @param prunesAtRunTime whether preliminary queries may run first, in order to prune partitions
   * @param preliminaryAdmission if the run is such a preliminary query, the place in the pool that
   *     it shares with the others
   * @param supervisor watches the run, and may give it up for a better plan
   * @param aggregateReuse if empty, the run reads all its splits
   */
  record RunOptions(
      int batchRows,
      boolean mayCompileExpressions,
      boolean forcesSpill,
      long memoryLimitBytes,
      int maxExecutors,
      Set<Integer> hiddenNodes,
      Optional<ProfiledPlan> profiledPlan,
      boolean prunesAtRunTime,
      Optional<SharedAdmission> preliminaryAdmission,
      RunSupervisor supervisor,
      Optional<AggregateReuse> aggregateReuse) {
    public RunOptions {
      hiddenNodes = Set.copyOf(hiddenNodes);
    }

    /** Creates the options of a run that reuses nothing. */
    public RunOptions(
        int batchRows,
        boolean mayCompileExpressions,
        boolean forcesSpill,
        long memoryLimitBytes,
        int maxExecutors,
        Set<Integer> hiddenNodes,
        Optional<ProfiledPlan> profiledPlan,
        boolean prunesAtRunTime,
        Optional<SharedAdmission> preliminaryAdmission,
        RunSupervisor supervisor) {
      this(
          batchRows,
          mayCompileExpressions,
          forcesSpill,
          memoryLimitBytes,
          maxExecutors,
          hiddenNodes,
          profiledPlan,
          prunesAtRunTime,
          preliminaryAdmission,
          supervisor,
          Optional.empty());
    }

    public RunOptions withAggregateReuse(Optional<AggregateReuse> reuse) {
      return new RunOptions(
          batchRows,
          mayCompileExpressions,
          forcesSpill,
          memoryLimitBytes,
          maxExecutors,
          hiddenNodes,
          profiledPlan,
          prunesAtRunTime,
          preliminaryAdmission,
          supervisor,
          reuse);
    }

    public RunOptions withSupervisor(RunSupervisor other) {
      return with(memoryLimitBytes, hiddenNodes, profiledPlan, other);
    }

    public boolean isPreliminary() {
      return preliminaryAdmission.isPresent();
    }

    public RunOptions withHiddenNodes(Set<Integer> nodes) {
      return with(memoryLimitBytes, nodes, profiledPlan, supervisor);
    }

    RunOptions withMemoryLimit(long bytes) {
      return with(bytes, hiddenNodes, profiledPlan, supervisor);
    }

    public RunOptions withProfiledPlan(ProfiledPlan plan) {
      return with(memoryLimitBytes, hiddenNodes, Optional.of(plan), supervisor);
    }

    private RunOptions with(
        long bytes, Set<Integer> nodes, Optional<ProfiledPlan> plan, RunSupervisor watcher) {
      return new RunOptions(
          batchRows,
          mayCompileExpressions,
          forcesSpill,
          bytes,
          maxExecutors,
          nodes,
          plan,
          prunesAtRunTime,
          preliminaryAdmission,
          watcher,
          aggregateReuse);
    }

    /** Returns the options for a query that runs before the statement's own plan. */
    public RunOptions forPreliminaryQuery(SharedAdmission admission) {
      return new RunOptions(
          batchRows,
          mayCompileExpressions,
          forcesSpill,
          memoryLimitBytes,
          maxExecutors,
          hiddenNodes,
          Optional.empty(),
          false,
          Optional.of(admission),
          RunSupervisor.NONE,
          aggregateReuse);
    }
  }

  /**
   * The resource usage of a run.
   *
   * @param summary one line of text with the totals of splits, bytes read and CPU time
   * @param metricsByNode the runtime statistics of each plan node, by node id
   * @param profile builds the profile document of the run
   */
  record RunReport(String summary, Map<Integer, NodeMetrics> metricsByNode, ProfileSource profile) {
    public RunReport {
      metricsByNode = Map.copyOf(metricsByNode);
    }
  }

  /** Returns the Hive as which the executors read files. */
  default SiteHive siteHive() {
    return SiteHive.DEFAULT;
  }
}
