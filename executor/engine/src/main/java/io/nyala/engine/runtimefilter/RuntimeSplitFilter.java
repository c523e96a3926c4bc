package io.nyala.engine.runtimefilter;

import io.nyala.engine.operator.Operator;
import io.nyala.semantics.vector.Literals;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.source.Split;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Applies runtime filters (the sets of a join's build keys) to whole splits of a scan, before the
 * splits are opened. The filters are compared with the partition values and the bucket number of
 * each split. Not thread-safe.
 */
public final class RuntimeSplitFilter {
  /** Keeps all splits. */
  public static final RuntimeSplitFilter NONE = new RuntimeSplitFilter(List.of(), List.of());

  /**
   * A runtime filter that applies to the partition value or to the bucket number of a split. The
   * join may not have published the filter yet.
   */
  public sealed interface Target {
    RuntimeFilterSlot slot();

    /**
     * Returns whether the join is in another plan fragment. The scan then waits only a limited time
     * for the filter.
     */
    boolean fromOtherFragment();
  }

  /**
   * A filter for a partition column.
   *
   * @param partitionColumnIndex index of the column among the partition columns
   */
  public record PartitionTarget(
      RuntimeFilterSlot slot, boolean fromOtherFragment, int partitionColumnIndex)
      implements Target {}

  /**
   * A filter for the column by which a table is divided into buckets.
   *
   * @param bucketCount number of buckets
   */
  public record BucketTarget(RuntimeFilterSlot slot, boolean fromOtherFragment, int bucketCount)
      implements Target {}

  private interface SplitCondition {
    boolean mayMatch(Split split);
  }

  private final List<Target> targets;
  private final List<RuntimeRowFilter.Target> dataColumnTargets;
  private final CompletableFuture<Void> whenFiltersReady;
  private final @Nullable SeenPartitions seenPartitions;
  private @Nullable List<SplitCondition> conditions;

  /**
   * Creates the filter for one scan.
   *
   * @param dataColumnTargets the runtime filters on ordinary columns, whose values are stored in
   *     the data files. An Iceberg table, unlike a Hive table, can be partitioned by an ordinary
   *     column. A filter on that column can then exclude whole files. {@link #whenFiltersReady}
   *     does not wait for these filters.
   */
  public RuntimeSplitFilter(List<Target> targets, List<RuntimeRowFilter.Target> dataColumnTargets) {
    this(targets, dataColumnTargets, null);
  }

  /**
   * Creates the filter for a scan that may need only one row of each partition.
   *
   * @param seenPartitions null if the scan must return all rows
   */
  public RuntimeSplitFilter(
      List<Target> targets,
      List<RuntimeRowFilter.Target> dataColumnTargets,
      @Nullable SeenPartitions seenPartitions) {
    this.seenPartitions = seenPartitions;
    this.dataColumnTargets = List.copyOf(dataColumnTargets);
    this.targets = List.copyOf(targets);
    this.whenFiltersReady =
        targets.isEmpty()
            ? Operator.NOT_BLOCKED
            : CompletableFuture.allOf(
                targets.stream()
                    .map(target -> target.slot().whenCompleted(target.fromOtherFragment()))
                    .toArray(CompletableFuture[]::new));
  }

  /**
   * Returns a future that completes when the scan can start: each filter has been published, has
   * turned out to be unavailable, or has timed out. The future never fails.
   */
  public CompletableFuture<Void> whenFiltersReady() {
    return whenFiltersReady;
  }

  /**
   * Returns whether the scan has returned a row of the split's partition, and needs no other.
   *
   * @param isOpen whether the split has already returned rows
   */
  public boolean isRedundant(Split split, boolean isOpen) {
    return seenPartitions != null && seenPartitions.isRedundant(split, isOpen);
  }

  /** Returns whether the split may contain a row that matches a build row. */
  public boolean mayContainMatches(Split split) {
    List<SplitCondition> all = conditions;
    if (all == null) {
      all = createConditions();
      conditions = all;
    }
    for (SplitCondition condition : all) {
      if (!condition.mayMatch(split)) {
        return false;
      }
    }
    return mayMatch(split.details().partitionValues());
  }

  /**
   * Returns whether the values that stored columns have in all rows of a split pass the filters in
   * {@code dataColumnTargets}.
   */
  private boolean mayMatch(Map<Integer, Literal> valuesByColumn) {
    for (RuntimeRowFilter.Target target : dataColumnTargets) {
      RuntimeFilter filter = target.slot().filter();
      Literal value = valuesByColumn.get(target.column());
      if (filter != null && value != null && !mayContainValue(filter, value)) {
        return false;
      }
    }
    return true;
  }

  private List<SplitCondition> createConditions() {
    List<SplitCondition> found = new ArrayList<>();
    for (Target target : targets) {
      RuntimeFilter filter = target.slot().filter();
      if (filter == null) {
        continue; // the filter came too late or would have been too large
      }
      if (target instanceof PartitionTarget partition) {
        found.add(createPartitionCondition(filter, partition.partitionColumnIndex()));
      } else if (target instanceof BucketTarget bucket) {
        BucketHashes hashes = filter.bucketHashes();
        if (hashes != null) {
          IntPredicate buckets = hashes.matchingBuckets(bucket.bucketCount());
          found.add(split -> split.bucket().isEmpty() || buckets.test(split.bucket().getAsInt()));
        }
      }
    }
    return found;
  }

  /**
   * Creates the condition for a partition column. The condition remembers the result for each
   * value, because many splits have the same value.
   */
  private static SplitCondition createPartitionCondition(RuntimeFilter filter, int columnIndex) {
    Map<Literal, Boolean> mayMatchByValue = new HashMap<>();
    return split ->
        mayMatchByValue.computeIfAbsent(
            split.partitionValues().get(columnIndex), value -> mayContainValue(filter, value));
  }

  private static boolean mayContainValue(RuntimeFilter filter, Literal value) {
    return value.value() != null
        && filter.retainMatching(Literals.toVector(value), new int[] {0}, 1) == 1;
  }
}
