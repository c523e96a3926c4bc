package io.nyala.server.workload.admission;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Decides how much memory a query is granted on each executor. The first run of a statement gets
 * the planner's estimate. Later runs get what the earlier runs have needed. The grant is also the
 * query's memory limit, so a grant that is too small makes only this query spill or fail.
 *
 * <p>The first grant is 16 MB for each thread (2 to 16), plus twice the planner's estimate. Later
 * grants follow the measured peak of the same user's statement, even with other literals. They grow
 * in proportion to the input, and at least double after a run that has spilled.
 *
 * <p>The measurements of 10,000 statements are kept in the coordinator's memory, until it restarts.
 * Thread-safe.
 */
public final class MemoryEstimates {
  private static final int MAX_STATEMENTS = 10_000;
  private static final long MEBIBYTE = 1 << 20;

  /**
   * The memory that each thread of a query needs; equal to the default of {@code
   * nyala.engine.memory.thread.bytes}.
   */
  private static final long BYTES_PER_THREAD = 16 * MEBIBYTE;

  private static final int MIN_THREADS = 2;
  private static final int MAX_THREADS = 16;

  /**
   * The factor by which the grant exceeds the memory that the operators need. The margin is needed
   * because operators begin to spill at 70 percent of the limit, and exchange buffers may take a
   * quarter of the limit.
   */
  private static final int HEADROOM_FACTOR = 2;

  /**
   * Limits how fast an estimate shrinks. After a run that needed less memory, the new estimate is
   * at least this fraction of the old estimate.
   */
  private static final double DECAY_PER_RUN = 0.75;

  /**
   * Identifies the runs that share one memory estimate. Each user has separate estimates, because
   * the users' row filters can differ.
   *
   * @param textHash a hash of the statement's text without its literals
   * @param tablesHash a hash of the tables that the plan reads, which distinguishes the plans of a
   *     statement that runs several plans
   */
  public record StatementKey(String user, long textHash, long tablesHash) {}

  /**
   * The size of a run.
   *
   * @param inputBytes the size of the files that the run reads, divided by the number of executors
   * @param splits the number of splits, divided by the number of executors
   * @param plannedBytes the operator memory that {@link PlanMemory#estimate} predicts from the plan
   */
  public record RunSize(long inputBytes, int splits, long plannedBytes) {}

  /** The memory that the operators of earlier runs have needed for an input of the given size. */
  private record Measurement(double operatorBytes, long inputBytes) {
    /**
     * Estimates the operators' memory for a run of the given size. The measured value is scaled up
     * in proportion to a larger input, but is never scaled down.
     */
    double scaledTo(RunSize size) {
      return operatorBytes * Math.max(1, (double) size.inputBytes() / Math.max(1, inputBytes));
    }
  }

  /** The remembered memory need of each statement, least recently used first. */
  @GuardedBy("this")
  private final Map<StatementKey, Measurement> measurements = new LinkedHashMap<>(16, 0.75f, true);

  /** Returns the bytes that a run should be granted on each executor, at most {@code maxBytes}. */
  public synchronized long memoryGrantFor(StatementKey key, RunSize size, long maxBytes) {
    Measurement earlier = measurements.get(key);
    double operatorBytes = earlier == null ? size.plannedBytes() : earlier.scaledTo(size);
    int threads = Math.max(MIN_THREADS, Math.min(MAX_THREADS, size.splits()));
    double bytes = threads * BYTES_PER_THREAD + HEADROOM_FACTOR * operatorBytes;
    return (long) Math.min((double) maxBytes, Math.ceil(bytes / MEBIBYTE) * MEBIBYTE);
  }

  /** Records the peak memory of the operators of a run that did not spill. */
  public synchronized void recordPeak(StatementKey key, RunSize size, long peakBytes) {
    Measurement earlier = measurements.get(key);
    double floor = earlier == null ? 0 : earlier.operatorBytes() * DECAY_PER_RUN;
    // If the earlier memory figure is kept, keep its input size too. Pairing that figure with the
    // small input of this run would inflate the estimates of later runs.
    long inputBytes =
        earlier != null && floor > peakBytes
            ? Math.max(earlier.inputBytes(), size.inputBytes())
            : size.inputBytes();
    store(key, new Measurement(Math.max(floor, (double) peakBytes), inputBytes));
  }

  /**
   * Records that a run has spilled or has run out of memory. The run's real memory need is unknown,
   * so the next run is granted more than twice {@code grantedBytes}.
   */
  public synchronized void recordShortage(StatementKey key, RunSize size, long grantedBytes) {
    store(key, new Measurement((double) grantedBytes, size.inputBytes()));
  }

  @GuardedBy("this")
  private void store(StatementKey key, Measurement measurement) {
    measurements.put(key, measurement);
    if (measurements.size() > MAX_STATEMENTS) {
      measurements.remove(measurements.keySet().iterator().next());
    }
  }
}
