package io.nyala.server.merge;

import io.nyala.server.query.execution.QueryRunner;
import io.nyala.server.statement.ExecutionListener;
import io.nyala.server.statement.StatementScope;
import io.nyala.server.workload.StatementWorkload;
import io.nyala.server.workload.pool.StatementKind;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.UserIdentity;
import io.nyala.spi.session.CancellationToken;
import io.nyala.storage.job.FileJobBatch;
import io.nyala.storage.job.FileJobRunner;
import java.util.List;
import java.util.Optional;

/**
 * Runs the file jobs of a user's statement in the pool of that statement.
 *
 * @param isVisible whether the user gets the progress, the profile and the errors of the jobs. All
 *     three describe every file of the table
 * @param maxQueuedMillis the longest time that a batch waits for its pool and for a query slot
 */
record StatementFileJobs(
    QueryRunner runner, StatementScope scope, boolean isVisible, long maxQueuedMillis)
    implements FileJobRunner {

  @Override
  public List<byte[]> run(FileJobBatch batch, CancellationToken cancellation) {
    ExecutionListener listener = scope.listener();
    UserIdentity identity = scope.context().access().identity();
    StatementWorkload workload = workload();
    long queuedBefore = workload.queuedMillis();
    return new FileJobQuery(
            runner,
            scope.context().accessControl(),
            identity.user(),
            identity.groups(),
            isVisible
                ? listener
                : new WorkloadListener(Optional.of(workload), listener.mayWaitForPool()),
            !isVisible)
        .run(
            batch,
            cancellation,
            () ->
                workload.queuedMillis() - queuedBefore <= maxQueuedMillis
                    ? Optional.empty()
                    : Optional.of(
                        new NyalaException(
                            ErrorCode.TIMED_OUT,
                            "The files of "
                                + batch.table().name()
                                + " were not merged, because the pool or the coordinator is full."
                                + " Try again later")));
  }

  /** Returns the workload that has the pool of the jobs, and measures their waits. */
  private StatementWorkload workload() {
    UserIdentity identity = scope.context().access().identity();
    StatementWorkload workload =
        scope
            .listener()
            .workload()
            .orElseGet(
                () ->
                    runner.workloadWithoutStatement(
                        identity.user(),
                        identity.groups(),
                        scope.context().session().currentDatabase()));
    workload.confirmKind(StatementKind.WRITE);
    return workload;
  }

  @Override
  public int executorCount() {
    return runner.executorCount(workload().poolShare());
  }
}
