package io.nyala.planner.fragment;

import io.nyala.spi.plan.Distribution;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntUnaryOperator;

/**
 * Describes how the rows of a plan fragment are distributed over its tasks. Rows can be partitioned
 * by an ordered list of keys. Each key is stored as a list of column positions, because several
 * columns can hold the same value. For example, after a join on {@code a = b}, rows that are
 * partitioned by {@code a} are also partitioned by {@code b}.
 */
public sealed interface Placement {
  Single SINGLE = new Single();

  /** The placement of rows that stay in the task that scanned them, with no known bucketing. */
  Source SOURCE = new Source(List.of(), 0);

  Distribution distribution();

  /**
   * Returns this placement with updated column positions, for example after a projection.
   *
   * @param position maps the old position of a column to its new position, or to a negative number
   *     if the column was dropped
   */
  Placement remapColumns(IntUnaryOperator position);

  /**
   * Returns this placement with additional columns in its keys. Each added column is known to equal
   * a key column.
   *
   * @param pairs each pair consists of a key column and a column that is added to the same key
   */
  Placement withEqualColumns(List<EqualColumns> pairs);

  /** A column of a key, and another column that has the same value in every row. */
  record EqualColumns(int keyColumn, int equalColumn) {}

  /** Returns whether rows with equal values in {@code columns} are known to be in the same task. */
  boolean isColocatedBy(List<Integer> columns);

  /** Returns a placement of the same kind whose partitioning keys are unknown. */
  static Placement withoutKeys(Placement placement) {
    return placement.remapColumns(column -> -1);
  }

  /** Converts a list of columns to a list of keys, where each key has a single column. */
  static List<List<Integer>> keys(List<Integer> columns) {
    return columns.stream().map(List::of).toList();
  }

  /** All rows are in a single task. */
  record Single() implements Placement {
    @Override
    public Distribution distribution() {
      return Distribution.SINGLE;
    }

    @Override
    public Placement remapColumns(IntUnaryOperator position) {
      return this;
    }

    @Override
    public Placement withEqualColumns(List<EqualColumns> pairs) {
      return this;
    }

    @Override
    public boolean isColocatedBy(List<Integer> columns) {
      return true;
    }
  }

  /**
   * Each row stays in the task that read it from the table. If the table is bucketed, the planner
   * can change this placement to {@link Bucketed}.
   *
   * @param keys the table's bucketing columns; empty if the files are not known to match the
   *     table's bucketing definition
   * @param bucketCount the number of buckets; 0 if unknown
   */
  record Source(List<List<Integer>> keys, int bucketCount) implements Placement {
    public Source {
      keys = List.copyOf(keys);
    }

    @Override
    public Distribution distribution() {
      return Distribution.SOURCE;
    }

    @Override
    public Placement remapColumns(IntUnaryOperator position) {
      List<List<Integer>> moved = Placement.remapColumns(keys, position);
      return moved.isEmpty() ? SOURCE : new Source(moved, bucketCount);
    }

    @Override
    public Placement withEqualColumns(List<EqualColumns> pairs) {
      return new Source(Placement.withEqualColumns(keys, pairs), bucketCount);
    }

    @Override
    public boolean isColocatedBy(List<Integer> columns) {
      return false;
    }

    /** Returns the placement that the rows have if each bucket is scanned by a single task. */
    public Bucketed toBucketedPlacement() {
      return new Bucketed(keys, bucketCount);
    }
  }

  /**
   * The rows of a bucket are in the same task, see {@link Distribution#BUCKETS}.
   *
   * @param keys the keys that determine Hive's bucket number; empty if unknown
   * @param bucketCount the number of buckets. The planner may also treat the rows as having fewer
   *     buckets, if the smaller count divides this number. For example, if 8 buckets are merged
   *     into 4, buckets 1 and 5 together form the new bucket 1.
   */
  record Bucketed(List<List<Integer>> keys, int bucketCount) implements Placement {
    public Bucketed {
      keys = List.copyOf(keys);
    }

    @Override
    public Distribution distribution() {
      return Distribution.BUCKETS;
    }

    @Override
    public Placement remapColumns(IntUnaryOperator position) {
      return new Bucketed(Placement.remapColumns(keys, position), bucketCount);
    }

    @Override
    public Placement withEqualColumns(List<EqualColumns> pairs) {
      return new Bucketed(Placement.withEqualColumns(keys, pairs), bucketCount);
    }

    @Override
    public boolean isColocatedBy(List<Integer> columns) {
      return Placement.isColocatedBy(keys, columns);
    }
  }

  /**
   * Rows are spread over all executors. Rows that are equal in all keys are in the same task.
   *
   * @param keys the keys in the order in which they were hashed; empty if unknown
   */
  record Hashed(List<List<Integer>> keys) implements Placement {
    public Hashed {
      keys = List.copyOf(keys);
    }

    @Override
    public Distribution distribution() {
      return Distribution.HASH;
    }

    @Override
    public Placement remapColumns(IntUnaryOperator position) {
      return new Hashed(Placement.remapColumns(keys, position));
    }

    @Override
    public Placement withEqualColumns(List<EqualColumns> pairs) {
      return new Hashed(Placement.withEqualColumns(keys, pairs));
    }

    @Override
    public boolean isColocatedBy(List<Integer> columns) {
      return Placement.isColocatedBy(keys, columns);
    }

    /**
     * Returns whether hash partitioning by these columns, in this order, would leave all rows where
     * they are.
     */
    public boolean isPartitionedBy(List<Integer> columns) {
      boolean matches = keys.size() == columns.size();
      for (int i = 0; matches && i < keys.size(); i++) {
        matches = keys.get(i).contains(columns.get(i));
      }
      return matches;
    }
  }

  private static boolean isColocatedBy(List<List<Integer>> keys, List<Integer> columns) {
    Set<Integer> columnSet = new HashSet<>(columns);
    return !keys.isEmpty()
        && keys.stream().allMatch(key -> key.stream().anyMatch(columnSet::contains));
  }

  private static List<List<Integer>> withEqualColumns(
      List<List<Integer>> keys, List<EqualColumns> pairs) {
    Map<Integer, Set<Integer>> equalColumnsByColumn = new HashMap<>();
    for (EqualColumns pair : pairs) {
      equalColumnsByColumn
          .computeIfAbsent(pair.keyColumn(), column -> new LinkedHashSet<>())
          .add(pair.equalColumn());
    }
    List<List<Integer>> extendedKeys = new ArrayList<>();
    for (List<Integer> key : keys) {
      Set<Integer> columns = new LinkedHashSet<>(key);
      key.forEach(column -> columns.addAll(equalColumnsByColumn.getOrDefault(column, Set.of())));
      extendedKeys.add(List.copyOf(columns));
    }
    return extendedKeys;
  }

  /**
   * Returns the keys with the new positions of their columns. If any key has lost all its columns,
   * returns an empty list, because the partitioning is then unknown.
   */
  private static List<List<Integer>> remapColumns(
      List<List<Integer>> keys, IntUnaryOperator position) {
    List<List<Integer>> moved = new ArrayList<>();
    for (List<Integer> key : keys) {
      List<Integer> newPositions =
          key.stream().map(position::applyAsInt).filter(column -> column >= 0).distinct().toList();
      if (newPositions.isEmpty()) {
        return List.of();
      }
      moved.add(newPositions);
    }
    return moved;
  }
}
