package io.nyala.engine.operator.aggregate;

import io.nyala.engine.column.ColumnStore;
import io.nyala.engine.column.ColumnTypes;
import io.nyala.engine.column.DecodedColumn;
import io.nyala.engine.column.ElementRanges;
import io.nyala.engine.column.IntPages;
import io.nyala.engine.column.LongPages;
import io.nyala.engine.column.NullColumns;
import io.nyala.engine.hash.GroupTable;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.ArrayVector;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.Selection;
import io.nyala.spi.vector.Vector;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Computes COLLECT_LIST and COLLECT_SET, which collect the non-NULL values of each group in arrival
 * order. COLLECT_SET keeps each value once. Each collected value has a row number, and the rows of
 * a group form a linked list. The partial result of a group has the same form as the final result:
 * an array of the collected values.
 */
final class CollectAccumulator implements Accumulator {
  /**
   * A data type with the same vector layout as one collected value. {@link #growthBytes} compares
   * its argument with this type, to tell a column of input values from a column of partial results
   * (arrays of values).
   */
  private final DataType elementLayoutType;

  /** The values of COLLECT_LIST; stays empty for COLLECT_SET. */
  private final ColumnStore values;

  /** The values of COLLECT_SET, as distinct pairs of group number and value; otherwise null. */
  private final @Nullable GroupTable distinctValues;

  /** For each row, the previous row of its group. */
  private final IntPages previousRows = new IntPages();

  /** For each group, the number of its rows in the upper 32 bits, and its last row in the lower. */
  private final LongPages lists = new LongPages();

  CollectAccumulator(DataType type, boolean distinct) {
    this.elementLayoutType = ColumnTypes.typeWithLayoutOf(NullColumns.of(type, 1));
    this.values = ColumnStore.create(type);
    this.distinctValues = distinct ? GroupTable.create(List.of(DataType.BIGINT, type)) : null;
  }

  @Override
  public void ensureGroupCount(int groups) {
    lists.ensureCapacity(groups);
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
    int firstRow = rowCount();
    int[] owners = Selection.gather(groups, positions, count);
    if (distinctValues == null) {
      values.append(column, positions, count);
    } else if (count > 0) {
      long[] groupNumbers = new long[count];
      for (int i = 0; i < count; i++) {
        groupNumbers[i] = owners[i];
      }
      DecodedColumn[] keys = {
        DecodedColumn.of(new LongVector(count, null, groupNumbers)), column.select(positions, count)
      };
      int[] rows = new int[count];
      distinctValues.findOrAddGroups(keys, count, rows);
      for (int i = 0; i < count; i++) {
        if (rows[i] >= firstRow) {
          owners[rows[i] - firstRow] = (int) groupNumbers[i];
        }
      }
    }
    int endRow = rowCount();
    previousRows.ensureCapacity(endRow);
    for (int row = firstRow; row < endRow; row++) {
      long list = lists.get(owners[row - firstRow]);
      previousRows.set(row, (int) list);
      lists.set(owners[row - firstRow], ((list >>> Integer.SIZE) + 1) << Integer.SIZE | row);
    }
  }

  private int rowCount() {
    return distinctValues == null ? values.size() : distinctValues.size();
  }

  private int lengthOf(int group) {
    return (int) (lists.get(group) >>> Integer.SIZE);
  }

  @Override
  public Vector[] convertEachRowToPartialResult(Vector[] arguments, int count) {
    DecodedColumn column = DecodedColumn.of(arguments[0]);
    int[] starts = new int[count];
    int[] lengths = new int[count];
    for (int i = 0; i < count; i++) {
      lengths[i] = column.isNull(i) ? 0 : 1;
      starts[i] = i * lengths[i];
    }
    return new Vector[] {new ArrayVector(count, null, starts, lengths, arguments[0])};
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
    int[] positions = Selection.allPositions(groupNumbers.length);
    DecodedColumn elements = ranges.select(state[0].base().children().get(0));
    append(groupNumbers, elements, positions, positions.length);
  }

  @Override
  public Vector finalResults(int from, int count) {
    int[] starts = new int[count];
    int[] lengths = new int[count];
    int total = 0;
    for (int i = 0; i < count; i++) {
      lengths[i] = lengthOf(from + i);
      starts[i] = lengths[i] == 0 ? 0 : total;
      total = Math.addExact(total, lengths[i]);
    }
    int[] rows = new int[total];
    for (int i = 0; i < count; i++) {
      int row = (int) lists.get(from + i);
      for (int k = lengths[i] - 1; k >= 0; k--) {
        rows[starts[i] + k] = row;
        row = previousRows.get(row);
      }
    }
    Vector elements =
        distinctValues == null
            ? values.gather(rows, total)
            : distinctValues.keysOfGroups(rows, total)[1];
    return new ArrayVector(count, null, starts, lengths, elements);
  }

  /** Estimates the heap bytes of the result arrays of these groups. */
  @Override
  public long outputBytes(int from, int count) {
    long elements = 0;
    for (int i = 0; i < count; i++) {
      elements += lengthOf(from + i);
    }
    return elements * ((heapBytes() - lists.heapBytes()) / Math.max(1, rowCount()));
  }

  /** Returns the additional heap bytes that the next batch of {@code count} rows may need. */
  @Override
  public long growthBytes(DecodedColumn[] arguments, int groups, int count) {
    long bytes = lists.growthBytes(groups + count);
    DecodedColumn column = arguments[0];
    int added = count;
    if (!ColumnTypes.typeWithLayoutOf(column.base()).equals(elementLayoutType)) {
      ElementRanges ranges = ElementRanges.of(column, count);
      column = ranges.select(column.base().children().get(0));
      added = ranges.elementCount();
    }
    bytes += previousRows.growthBytes(rowCount() + added) + values.growthBytes(column, added);
    GroupTable distinct = distinctValues;
    return distinct == null ? bytes : bytes + distinct.growthBytes(added) + 64L * added;
  }

  /** Returns the heap bytes that this accumulator holds for all groups. */
  @Override
  public long heapBytes() {
    GroupTable distinct = distinctValues;
    return values.heapBytes()
        + previousRows.heapBytes()
        + lists.heapBytes()
        + (distinct == null ? 0 : distinct.heapBytes());
  }
}
