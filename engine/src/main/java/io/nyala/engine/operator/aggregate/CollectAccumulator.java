package io.nyala.engine.operator.aggregate;

import io.nyala.engine.column.ColumnStore;
import io.nyala.engine.column.ColumnTypes;
import io.nyala.engine.column.DecodedColumn;
import io.nyala.engine.column.ElementRanges;
import io.nyala.engine.column.IntPages;
import io.nyala.engine.column.NullColumns;
import io.nyala.engine.hash.DistinctRows;
import io.nyala.engine.hash.GroupTable;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.ArrayVector;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.Vector;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Computes COLLECT_LIST and COLLECT_SET, which collect the non-NULL values of each group in arrival
 * order. COLLECT_SET keeps each value once. All values are in one column store; the values of a
 * group form a linked list. The partial result of a group has the same form as the final result: an
 * array of the collected values.
 */
final class CollectAccumulator implements Accumulator {
  /**
   * A data type with the same vector layout as one collected value. {@link #growthBytes} compares
   * its argument with this type, to tell a column of input values from a column of partial results
   * (arrays of values).
   */
  private final DataType elementLayoutType;

  private final ColumnStore values;

  /**
   * For each row of {@link #values}, 1 + the index of the next row in the same group; 0 at the end
   * of the list.
   */
  private final IntPages nextRows = new IntPages();

  /** For each group, 1 + the index of the group's first row in {@link #values}. */
  private final IntPages firstRows = new IntPages();

  /** For each group, 1 + the index of the group's last row in {@link #values}. */
  private final IntPages lastRows = new IntPages();

  private final IntPages rowCountsByGroup = new IntPages();

  /**
   * For COLLECT_SET, the distinct pairs of group number and value so far; null for COLLECT_LIST.
   */
  private final @Nullable GroupTable distinctValues;

  CollectAccumulator(DataType type, boolean distinct) {
    this.elementLayoutType = ColumnTypes.typeWithLayoutOf(NullColumns.of(type, 1));
    this.values = ColumnStore.create(type);
    this.distinctValues = distinct ? GroupTable.create(List.of(DataType.BIGINT, type)) : null;
  }

  @Override
  public void ensureGroupCount(int groups) {
    firstRows.ensureCapacity(groups);
    lastRows.ensureCapacity(groups);
    rowCountsByGroup.ensureCapacity(groups);
  }

  @Override
  public void add(int[] groups, int count, DecodedColumn[] arguments) {
    DecodedColumn column = arguments[0];
    int[] positions = new int[count];
    int nonNullCount = 0;
    for (int i = 0; i < count; i++) {
      if (!column.isNull(i)) {
        positions[nonNullCount++] = i;
      }
    }
    append(groups, column, positions, nonNullCount);
  }

  /**
   * Appends values to the lists of their groups. COLLECT_SET skips values that the group already
   * contains.
   *
   * @param positions the rows to add; each position is an index into both {@code groups} and {@code
   *     column}
   */
  private void append(int[] groups, DecodedColumn column, int[] positions, int count) {
    int[] positionsToAdd = positions;
    int addedCount = count;
    GroupTable distinct = distinctValues;
    if (distinct != null && count > 0) {
      long[] groupNumbers = new long[count];
      for (int i = 0; i < count; i++) {
        groupNumbers[i] = groups[positions[i]];
      }
      DecodedColumn[] keys = {
        DecodedColumn.of(new LongVector(count, null, groupNumbers)), column.select(positions, count)
      };
      int[] firstOccurrences = new int[count];
      addedCount = DistinctRows.findFirstOccurrences(distinct, keys, count, firstOccurrences);
      positionsToAdd = new int[addedCount];
      for (int i = 0; i < addedCount; i++) {
        positionsToAdd[i] = positions[firstOccurrences[i]];
      }
    }
    int row = values.size();
    nextRows.ensureCapacity(row + addedCount);
    values.append(column, positionsToAdd, addedCount);
    for (int i = 0; i < addedCount; i++) {
      linkRowToGroup(groups[positionsToAdd[i]], row + i);
    }
  }

  private void linkRowToGroup(int group, int row) {
    if (rowCountsByGroup.get(group) == 0) {
      firstRows.set(group, row + 1);
    } else {
      nextRows.set(lastRows.get(group) - 1, row + 1);
    }
    lastRows.set(group, row + 1);
    rowCountsByGroup.add(group, 1);
  }

  @Override
  public void merge(int[] groups, int count, DecodedColumn[] state) {
    ElementRanges ranges = ElementRanges.of(state[0], count);
    int[] groupNumbers = new int[ranges.elementCount()];
    int element = 0;
    for (int i = 0; i < count; i++) {
      Arrays.fill(groupNumbers, element, element + ranges.lengths()[i], groups[i]);
      element += ranges.lengths()[i];
    }
    int[] positions = new int[groupNumbers.length];
    Arrays.setAll(positions, i -> i);
    DecodedColumn elements = ranges.select(state[0].base().children().get(0));
    append(groupNumbers, elements, positions, positions.length);
  }

  @Override
  public Vector[] partialResults(int from, int count) {
    return new Vector[] {finalResults(from, count)};
  }

  @Override
  public Vector finalResults(int from, int count) {
    int[] starts = new int[count];
    int[] lengths = new int[count];
    int total = 0;
    for (int i = 0; i < count; i++) {
      lengths[i] = rowCountsByGroup.get(from + i);
      starts[i] = lengths[i] == 0 ? 0 : total;
      total = Math.addExact(total, lengths[i]);
    }
    int[] rows = new int[total];
    int element = 0;
    for (int i = 0; i < count; i++) {
      int row = firstRows.get(from + i);
      for (int k = 0; k < lengths[i]; k++) {
        rows[element++] = row - 1;
        row = nextRows.get(row - 1);
      }
    }
    return new ArrayVector(count, null, starts, lengths, values.gather(rows, total));
  }

  /** Estimates the heap bytes of the result arrays of these groups. */
  @Override
  public long outputBytes(int from, int count) {
    long elements = 0;
    for (int i = 0; i < count; i++) {
      elements += rowCountsByGroup.get(from + i);
    }
    return elements * (values.heapBytes() / Math.max(1, values.size()));
  }

  /** Returns the additional heap bytes that the next batch of {@code count} rows may need. */
  @Override
  public long growthBytes(DecodedColumn[] arguments, int groups, int count) {
    long bytes =
        firstRows.growthBytes(groups + count)
            + lastRows.growthBytes(groups + count)
            + rowCountsByGroup.growthBytes(groups + count);
    DecodedColumn column = arguments[0];
    int added = count;
    if (!ColumnTypes.typeWithLayoutOf(column.base()).equals(elementLayoutType)) {
      ElementRanges ranges = ElementRanges.of(column, count);
      column = ranges.select(column.base().children().get(0));
      added = ranges.elementCount();
    }
    bytes += nextRows.growthBytes(values.size() + added) + values.growthBytes(column, added);
    GroupTable distinct = distinctValues;
    return distinct == null
        ? bytes
        : bytes + distinct.growthBytes(added) + values.growthBytes(column, added) + 64L * added;
  }

  /** Returns the heap bytes that this accumulator holds for all groups. */
  @Override
  public long heapBytes() {
    GroupTable distinct = distinctValues;
    return values.heapBytes()
        + nextRows.heapBytes()
        + firstRows.heapBytes()
        + lastRows.heapBytes()
        + rowCountsByGroup.heapBytes()
        + (distinct == null ? 0 : distinct.heapBytes());
  }
}
