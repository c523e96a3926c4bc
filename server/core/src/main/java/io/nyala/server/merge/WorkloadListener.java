package io.nyala.server.merge;

import io.nyala.server.statement.ExecutionListener;
import io.nyala.server.workload.StatementWorkload;
import java.util.Optional;

/** Puts a query into a pool, and shows its log, progress and profile to nobody. */
public record WorkloadListener(Optional<StatementWorkload> workload, boolean mayWaitForPool)
    implements ExecutionListener {
  @Override
  public void log(String line) {}
}
