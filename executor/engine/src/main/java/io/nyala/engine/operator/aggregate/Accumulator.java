package io.nyala.engine.operator.aggregate;

import io.nyala.engine.column.DecodedColumn;
import io.nyala.spi.vector.Vector;
import org.jspecify.annotations.Nullable;

/**
 * Holds the state of one aggregate function for many groups, which are numbered from 0. A partial
 * result is the state of one group, expressed as column values. Partial results can be sent to
 * another task or spilled to disk, and are merged later. Each method processes a whole batch. Not
 * thread-safe.
 */
public interface Accumulator {
  /**
   * Makes sure that the groups 0 to {@code groups - 1} exist. A new group starts in the state of a
   * group that has received no rows.
   */
  void ensureGroupCount(int groups);

  /** Adds input rows. Row i belongs to group {@code groups[i]}. */
  void add(int[] groups, int count, DecodedColumn[] arguments);

  /**
   * Adds input rows that all belong to group 0, as in an aggregation without keys.
   *
   * @param zeros at least {@code count} zeros
   */
  default void addToFirstGroup(int[] zeros, int count, DecodedColumn[] arguments) {
    add(zeros, count, arguments);
  }

  /**
   * Merges partial results into the groups. Row i of {@code state} belongs to group {@code
   * groups[i]}. The columns of {@code state} have the layout that {@link #partialResults} produces.
   */
  void merge(int[] groups, int count, DecodedColumn[] state);

  /** Returns the partial results of the groups {@code from} to {@code from + count - 1}. */
  default Vector[] partialResults(int from, int count) {
    return new Vector[] {finalResults(from, count)};
  }

  /**
   * Computes a partial result for each row directly from the arguments, as if each row were a group
   * of its own. Returns null if this accumulator has no such shortcut; the caller then adds each
   * row to a new group.
   */
  default Vector @Nullable [] convertEachRowToPartialResult(Vector[] arguments, int count) {
    return null;
  }

  /** Returns the final results of the groups {@code from} to {@code from + count - 1}. */
  Vector finalResults(int from, int count);

  /**
   * Estimates the heap bytes of the vectors that {@link #partialResults} or {@link #finalResults}
   * returns for these groups. Returns 0 for values of fixed size, such as numbers.
   */
  default long outputBytes(int from, int count) {
    return 0;
  }

  /**
   * Returns an upper bound for the additional heap bytes that are needed to add {@code count} rows,
   * assuming that each row starts a new group.
   *
   * @param groups the current number of groups
   */
  long growthBytes(DecodedColumn[] arguments, int groups, int count);

  /** Returns the heap bytes that the accumulator holds. */
  long heapBytes();
}
