package io.nyala.engine.scheduler;

import io.nyala.engine.cluster.ExecutorNode;
import io.nyala.engine.column.ColumnHash;
import io.nyala.engine.plan.AssignedSplit;
import io.nyala.engine.plan.Locality;
import io.nyala.spi.source.Split;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Assigns splits to executors.
 *
 * <ul>
 *   <li>The assigner prefers executors on a host that stores the split's HDFS block, then executors
 *       on the same rack, then any other executor. It skips executors whose load is far above the
 *       average.
 *   <li>Among equally near executors, the same split goes to the same executor in every query, as
 *       far as the load allows. Later queries can therefore read the split from that executor's
 *       file cache. The choice uses rendezvous hashing (Thaler, Ravishankar, "Using Name-Based
 *       Mappings to Increase Hit Rates", 1998) with an upper limit on each executor's load.
 * </ul>
 *
 * <p>An executor's load is the number of bytes assigned to it. Load is balanced separately for each
 * scan. The exception is a join of bucketed tables that runs one bucket at a time: the load of all
 * its scans is balanced together.
 */
public final class SplitAssigner {
  /**
   * An executor may get up to this multiple of the average load, if that lets it read splits that
   * are stored on its host or rack.
   */
  private static final double MAX_LOAD_FACTOR = 1.25;

  /** Fixed cost of opening a split, expressed as a number of bytes to read. */
  private static final long SPLIT_OVERHEAD_BYTES = 64 << 10;

  private final List<ExecutorNode> executors;

  public SplitAssigner(List<ExecutorNode> executors) {
    if (executors.isEmpty()) {
      throw new IllegalArgumentException("Splits cannot be assigned without executors");
    }
    this.executors = List.copyOf(executors);
  }

  /**
   * Assigns the splits of one scan, and returns the splits of each executor in the order of the
   * executors.
   */
  public List<List<AssignedSplit>> assign(List<Split> splits) {
    List<List<AssignedSplit>> assigned = new ArrayList<>();
    executors.forEach(executor -> assigned.add(new ArrayList<>()));
    AssignedLoads loads =
        new AssignedLoads(splits.stream().mapToLong(SplitAssigner::costInBytes).toArray());
    List<Split> unassignedSplits = new ArrayList<>(splits);
    unassignedSplits.sort(Comparator.comparingLong(SplitAssigner::costInBytes).reversed());
    for (Locality locality : Locality.values()) {
      List<Split> deferredSplits = new ArrayList<>();
      for (Split split : unassignedSplits) {
        int executor =
            loads.assignToExecutor(
                costInBytes(split),
                rendezvousKey(split),
                candidate -> localityOf(split, candidate).compareTo(locality) <= 0,
                locality == Locality.OFF_SWITCH);
        if (executor < 0) {
          deferredSplits.add(split);
        } else {
          assigned.get(executor).add(withLocality(split, executor));
        }
      }
      unassignedSplits = deferredSplits;
    }
    return assigned;
  }

  /**
   * Assigns each bucket with all its splits to an executor. Prefers the executor that has most of
   * the bucket's data on its host or rack. An executor whose load is far above the average is
   * skipped.
   *
   * @param buckets for each bucket, its splits from all scans
   * @return the executor index of each bucket
   */
  public int[] assignBuckets(List<List<Split>> buckets) {
    long[] costs = new long[buckets.size()];
    for (int i = 0; i < costs.length; i++) {
      costs[i] =
          SPLIT_OVERHEAD_BYTES
              + buckets.get(i).stream().mapToLong(SplitAssigner::costInBytes).sum();
    }
    AssignedLoads loads = new AssignedLoads(costs);
    int[] chosen = new int[costs.length];
    List<Integer> order =
        IntStream.range(0, costs.length)
            .boxed()
            .sorted(Comparator.comparingLong(bucket -> -costs[bucket]))
            .toList();
    for (int bucket : order) {
      long[] scores = localityScores(buckets.get(bucket));
      long[] distinctScores = Arrays.stream(scores).distinct().sorted().toArray();
      int executor = -1;
      for (int i = distinctScores.length - 1; executor < 0; i--) {
        long minScore = distinctScores[i];
        executor =
            loads.assignToExecutor(
                costs[bucket], bucket, candidate -> scores[candidate] >= minScore, i == 0);
      }
      chosen[bucket] = executor;
    }
    return chosen;
  }

  /**
   * Returns a locality score for each executor. The score is the total size of the splits that are
   * stored on the executor's rack. Splits on the executor's own host count twice.
   */
  private long[] localityScores(List<Split> splits) {
    long[] bytes = new long[executors.size()];
    for (int i = 0; i < bytes.length; i++) {
      for (Split split : splits) {
        bytes[i] +=
            switch (localityOf(split, i)) {
              case NODE -> 2 * split.length();
              case RACK -> split.length();
              case OFF_SWITCH -> 0;
            };
      }
    }
    return bytes;
  }

  /** Returns the split together with its distance from the executor. */
  AssignedSplit withLocality(Split split, int executor) {
    return new AssignedSplit(split, localityOf(split, executor));
  }

  private static long costInBytes(Split split) {
    return split.length() + SPLIT_OVERHEAD_BYTES;
  }

  /**
   * Returns the key of a split for rendezvous hashing. It depends only on the path and the offset,
   * so it is the same in every query.
   */
  private static long rendezvousKey(Split split) {
    return 31L * split.path().hashCode() + split.start();
  }

  private Locality localityOf(Split split, int executor) {
    ExecutorNode node = executors.get(executor);
    return Locality.of(split, node.host(), node.rack());
  }

  /** The load of the executors during one assignment. */
  private final class AssignedLoads {
    private final long[] loadByExecutor = new long[executors.size()];
    private final long fairShareBytes;

    /** The load up to which an executor is still chosen because it is close to the data. */
    private final long maxLoad;

    /**
     * Computes the load limits from the total cost.
     *
     * @param costs the cost, in bytes, of each item (split or bucket) to assign
     */
    AssignedLoads(long[] costs) {
      long average = Arrays.stream(costs).sum() / loadByExecutor.length;
      long halfOfLargestCost = Arrays.stream(costs).max().orElse(0) / 2;
      fairShareBytes = average + halfOfLargestCost;
      maxLoad = (long) (MAX_LOAD_FACTOR * average) + halfOfLargestCost;
    }

    /**
     * Assigns an item (a split or a bucket) to one of the candidate executors. Candidates whose
     * load would stay within {@link #fairShareBytes} (about the average load) are preferred, and
     * rendezvous hashing picks one of them. If no candidate would stay within that load, the least
     * loaded candidate is chosen.
     *
     * @param rendezvousKey the key for rendezvous hashing; an item has the same key in every query
     * @param ignoresMaxLoad whether to assign the item even if the item would raise the load of
     *     every candidate above {@code maxLoad}
     * @return the executor index, or -1 if no candidate can take the item
     */
    int assignToExecutor(
        long cost, long rendezvousKey, IntPredicate candidates, boolean ignoresMaxLoad) {
      int preferred = -1;
      int leastLoaded = -1;
      long highestWeight = 0;
      for (int i = 0; i < loadByExecutor.length; i++) {
        if (!candidates.test(i)) {
          continue;
        }
        long weight =
            ColumnHash.hashLong(
                    rendezvousKey ^ ColumnHash.hashLong(executors.get(i).id().hashCode()))
                >>> 1;
        if (loadByExecutor[i] + cost <= fairShareBytes
            && (preferred < 0 || weight > highestWeight)) {
          preferred = i;
          highestWeight = weight;
        }
        if (leastLoaded < 0 || loadByExecutor[i] < loadByExecutor[leastLoaded]) {
          leastLoaded = i;
        }
      }
      int executor = preferred >= 0 ? preferred : leastLoaded;
      if (executor < 0 || (!ignoresMaxLoad && loadByExecutor[executor] + cost > maxLoad)) {
        return -1;
      }
      loadByExecutor[executor] += cost;
      return executor;
    }
  }
}
