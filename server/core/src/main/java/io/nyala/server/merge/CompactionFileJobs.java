package io.nyala.server.merge;

import io.nyala.engine.cluster.ClusterMembership;
import io.nyala.engine.config.Pools;
import io.nyala.server.cost.CoordinatorCosts;
import io.nyala.server.query.execution.QueryRunner;
import io.nyala.server.workload.StatementWorkload;
import io.nyala.server.workload.pool.ActivePools;
import io.nyala.server.workload.pool.PoolDefinitions;
import io.nyala.server.workload.pool.PoolRequest;
import io.nyala.server.workload.pool.PoolRule;
import io.nyala.server.workload.pool.ResourcePool;
import io.nyala.spi.cost.CostMeter;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.AccessControl;
import io.nyala.spi.session.Backoff;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.workload.PoolShare;
import io.nyala.storage.job.FileJobBatch;
import io.nyala.storage.job.FileJobRunner;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the file jobs of compactions, which belong to no statement, in one resource pool. The rules
 * that assign statements to pools do not apply, so no user can choose that pool, and limits that
 * are meant for users do not stop compactions. Thread-safe.
 *
 * @param poolName the pool need not be defined
 * @param costs charges the jobs to the service user
 * @param patience how long to try again while the pool refuses the jobs or has no executor. The
 *     compaction's transaction stays open meanwhile, and delays the metastore's cleaner
 */
public record CompactionFileJobs(
    QueryRunner runner,
    ClusterMembership membership,
    ActivePools pools,
    String poolName,
    AccessControl policies,
    String serviceUser,
    CoordinatorCosts costs,
    Duration patience)
    implements FileJobRunner {
  /** The patience of a coordinator's compactions. */
  public static final Duration DEFAULT_PATIENCE = Duration.ofMinutes(5);

  private static final Logger LOG = LoggerFactory.getLogger(CompactionFileJobs.class);
  private static final long FIRST_PAUSE_MILLIS = 100;
  private static final long MAX_PAUSE_MILLIS = 10_000;

  @Override
  public List<byte[]> run(FileJobBatch batch, CancellationToken cancellation) {
    long start = System.nanoTime();
    Backoff backoff = new Backoff(FIRST_PAUSE_MILLIS, MAX_PAUSE_MILLIS);
    while (true) {
      try {
        return runOnce(batch, cancellation);
      } catch (NyalaException e) {
        if (!FileJobRunner.isLackOfCapacity(e) || System.nanoTime() - start >= patience.toNanos()) {
          throw e;
        }
      }
      backoff.pause("room in pool " + poolName);
      cancellation.check();
    }
  }

  private List<byte[]> runOnce(FileJobBatch batch, CancellationToken cancellation) {
    StatementWorkload workload = newWorkload();
    WorkloadListener listener = new WorkloadListener(Optional.of(workload), true);
    FileJobQuery query = new FileJobQuery(runner, policies, serviceUser, Set.of(), listener, false);
    CostMeter meter = costs.startMeasuringStatement(serviceUser, workload, cancellation).meter();
    meter.markHiddenFromUser(); // the service user may have no right to read the table
    try {
      return meter.call(() -> query.run(batch, cancellation, workload::checkRunTime));
    } catch (NyalaException e) {
      throw e.code() == ErrorCode.EXECUTOR_LOST && executorCount() == 0
          ? new NyalaException(
              ErrorCode.NO_EXECUTORS, "All executors of pool " + poolName + " were lost", e)
          : e;
    }
  }

  private StatementWorkload newWorkload() {
    ActivePools only = new ActivePools(Pools.ONE_PER_USER);
    only.replaceDefinitions(
        new PoolDefinitions(List.of(pool()), List.of(PoolRule.always(poolName))));
    return new StatementWorkload(
        only,
        new PoolRequest(serviceUser, Set.of(), "", ""),
        "",
        warning -> LOG.warn("Compaction: {}", warning));
  }

  private ResourcePool pool() {
    return pools.namedPools().stream()
        .filter(pool -> pool.name().equals(poolName))
        .findFirst()
        .orElseGet(() -> ResourcePool.withoutLimits(PoolShare.withoutLimits(poolName, 1)));
  }

  @Override
  public int executorCount() {
    return membership.executorsOf(pool().share()).size();
  }
}
