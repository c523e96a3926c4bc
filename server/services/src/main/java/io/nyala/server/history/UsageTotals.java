package io.nyala.server.history;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.nyala.engine.profile.Counter;
import io.nyala.engine.profile.OperatorProfile;
import io.nyala.engine.profile.QueryProfile;
import io.nyala.engine.profile.TaskProfile;
import io.nyala.server.profile.ProfileDocument;
import io.nyala.server.profile.ProfileDocument.Usage;
import io.nyala.spi.cost.Cost;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Adds up the resources that one statement uses. A statement may run on the executors more than
 * once; each such execution is called a run. All figures come from profiles that are redacted for
 * the statement's user. Thread-safe.
 */
final class UsageTotals {
  /** How long the figures of a running statement are reused. Building its profile takes time. */
  private static final long SAMPLE_REUSE_MILLIS = 1_000;

  private record Sample(Usage usage, long takenAtMillis) {}

  private volatile Sample latestSample = new Sample(Usage.ZERO, 0);

  @GuardedBy("this")
  private long rowsRead;

  @GuardedBy("this")
  private long cpuNanos;

  @GuardedBy("this")
  private long peakMemoryBytes;

  @GuardedBy("this")
  private long bytesRead;

  @GuardedBy("this")
  private long bytesSpilled;

  /**
   * The statement's measured resource use, such as its NameNode calls. Stays zero if the figures
   * would reveal how much data the access policies hide from the user.
   */
  private volatile Cost cost = Cost.ZERO;

  void setCost(Cost visibleCost) {
    cost = visibleCost;
  }

  long budgetWaitMillis() {
    return TimeUnit.NANOSECONDS.toMillis(cost.budgetWaitNanos());
  }

  /** Adds a run that has ended. */
  synchronized void addRun(QueryProfile profile) {
    long memoryBytes = 0;
    for (List<TaskProfile> tasks : profile.tasksByExecutor().values()) {
      for (TaskProfile task : tasks) {
        for (OperatorProfile operator : task.operators()) {
          cpuNanos += operator.get(Counter.CPU_NANOS);
          memoryBytes += operator.get(Counter.PEAK_MEMORY_BYTES);
          bytesRead += operator.get(Counter.PHYSICAL_BYTES);
          bytesSpilled += operator.get(Counter.SPILLED_BYTES);
          if (operator.name().startsWith("TableScan ")) {
            rowsRead += operator.get(Counter.OUTPUT_ROWS);
          }
        }
      }
    }
    peakMemoryBytes = Math.max(peakMemoryBytes, memoryBytes);
  }

  /** Returns the totals of the runs that have ended. */
  synchronized QueryUsage toUsage(long rowsReturned, long rowsWritten) {
    return new QueryUsage(
        rowsReturned,
        rowsWritten,
        rowsRead,
        TimeUnit.NANOSECONDS.toMillis(cpuNanos),
        peakMemoryBytes,
        bytesRead,
        cost.writtenBytes(),
        bytesSpilled,
        cost.nameNodeCalls(),
        cost.metastoreCalls(),
        budgetWaitMillis());
  }

  /** Returns the figures of the current run. The number of rows read is not known yet. */
  QueryUsage usageWhileRunning(
      long rowsReturned, long nowMillis, Supplier<Optional<ProfileDocument>> currentProfile) {
    Sample sample = latestSample;
    if (nowMillis - sample.takenAtMillis() >= SAMPLE_REUSE_MILLIS) {
      Usage current = currentProfile.get().map(ProfileDocument::usage).orElse(Usage.ZERO);
      sample = new Sample(current, nowMillis);
      latestSample = sample;
    }
    Usage usage = sample.usage();
    return new QueryUsage(
        rowsReturned,
        0,
        0,
        TimeUnit.NANOSECONDS.toMillis(usage.cpuNanos()),
        usage.memoryBytes(),
        usage.readBytes(),
        0,
        usage.spilledBytes(),
        0,
        0,
        0);
  }
}
