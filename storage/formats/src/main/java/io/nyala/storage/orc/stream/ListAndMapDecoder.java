package io.nyala.storage.orc.stream;

import io.nyala.spi.memory.MemoryContext;
import io.nyala.spi.vector.ArrayVector;
import io.nyala.spi.vector.MapVector;
import io.nyala.spi.vector.Vector;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decodes LIST and MAP columns. One stream contains the length of each list or map. The child
 * columns contain the elements of all rows, concatenated.
 */
final class ListAndMapDecoder implements ValueDecoder {
  private final IntegerRunDecoder lengths;
  private final List<NullableColumnDecoder> childDecoders;
  private final MemoryContext memory;
  private long[] lengthBuffer = new long[0];

  /**
   * Creates a decoder.
   *
   * @param elements the child decoders: one for the elements of a list, or two for the keys and
   *     values of a map
   * @param memory the memory account that is charged if a batch has an unusually large number of
   *     elements
   */
  ListAndMapDecoder(
      IntegerRunDecoder lengths, List<NullableColumnDecoder> elements, MemoryContext memory) {
    this.lengths = lengths;
    this.childDecoders = elements;
    this.memory = memory;
  }

  @Override
  public Vector read(int count, int nonNullCount, boolean @Nullable [] nulls) {
    int totalElements = checkedElementCount(readLengthsAndReturnSum(nonNullCount));
    int[] starts = new int[count];
    int[] sizes = new int[count];
    int start = 0;
    int value = 0;
    for (int row = 0; row < count; row++) {
      if (nulls == null || !nulls[row]) {
        int length = (int) lengthBuffer[value++];
        starts[row] = start;
        sizes[row] = length;
        start += length;
      }
    }
    ElementRangesToDecode runs = new ElementRangesToDecode();
    runs.add(0, totalElements);
    return buildVector(nulls, starts, sizes, runs.finish(), totalElements);
  }

  @Override
  public boolean supportsSelectiveRead(boolean nullable) {
    return true;
  }

  @Override
  public Vector read(ValueSelection selection) {
    int selectedCount = selection.rowCount();
    int totalElements = checkedElementCount(readLengthsAndReturnSum(selection.valueCount()));
    int[] starts = new int[selectedCount];
    int[] sizes = new int[selectedCount];
    boolean[] selectedNulls = selection.nulls();
    ElementRangesToDecode runs = new ElementRangesToDecode();
    int start = 0;
    int next = 0;
    for (int value = 0; next < selection.selectedValueCount(); value++) {
      int length = (int) lengthBuffer[value];
      if (selection.indexes()[next] == value) {
        starts[next] = length == 0 ? 0 : runs.add(start, length);
        sizes[next++] = length;
      }
      start += length;
    }
    NullExpansion.expandInts(starts, selectedCount, next, selectedNulls, 0);
    NullExpansion.expandInts(sizes, selectedCount, next, selectedNulls, 0);
    return buildVector(selectedNulls, starts, sizes, runs.finish(), totalElements);
  }

  private Vector buildVector(
      boolean @Nullable [] nulls,
      int[] starts,
      int[] sizes,
      ElementRangesToDecode runs,
      int totalElements) {
    Vector first = runs.read(childDecoders.get(0), totalElements, memory);
    return childDecoders.size() == 1
        ? new ArrayVector(starts.length, nulls, starts, sizes, first)
        : new MapVector(
            starts.length,
            nulls,
            starts,
            sizes,
            first,
            runs.read(childDecoders.get(1), totalElements, memory));
  }

  private long readLengthsAndReturnSum(int nonNullCount) {
    if (lengthBuffer.length < nonNullCount) {
      lengthBuffer = new long[nonNullCount];
    }
    lengths.read(lengthBuffer, 0, nonNullCount);
    long total = 0;
    for (int i = 0; i < nonNullCount; i++) {
      if (lengthBuffer[i] < 0 || lengthBuffer[i] > Integer.MAX_VALUE) {
        throw new CorruptStreamException("a list has the invalid length " + lengthBuffer[i]);
      }
      total += lengthBuffer[i];
    }
    return total;
  }

  private static int checkedElementCount(long total) {
    if (total > Integer.MAX_VALUE - DirectStringDecoder.MAX_INITIAL_ALLOCATION_BYTES) {
      throw new CorruptStreamException(
          "the lists or maps of one batch have too many elements ("
              + total
              + "); set nyala.query.batch.size to a smaller value");
    }
    return (int) total;
  }

  @Override
  public void skip(int nonNullCount) {
    long total = readLengthsAndReturnSum(nonNullCount);
    childDecoders.forEach(column -> column.skip(total));
  }

  @Override
  public void seek(RowIndexPositions positions) {
    lengths.seek(positions);
  }

  @Override
  public void seekChildren(int group) {
    childDecoders.forEach(column -> column.seek(group));
  }
}
