package io.nyala.semantics.vector;

import io.nyala.spi.vector.BytesVector;
import io.nyala.spi.vector.ConstantVector;
import io.nyala.spi.vector.FlatVector;
import io.nyala.spi.vector.RangeVector;
import io.nyala.spi.vector.Selection;
import io.nyala.spi.vector.Vector;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the heap size of strings, arrays and maps. Other values are small and are not counted.
 */
public final class ValueSizeEstimates {
  private ValueSizeEstimates() {}

  /**
   * Returns the size in bytes of the values that belong only to this vector. The result is roughly
   * proportional to the number of rows, because it leaves out memory that other vectors may share.
   * Unused parts of a backing array are not counted. A dictionary-encoded vector counts as 0 bytes,
   * because its values belong to the dictionary.
   */
  public static long ownedBytes(Vector vector) {
    if (vector instanceof FlatVector values) {
      return sumValueBytes(values, null, values.size(), ValueSizeEstimates::ownedBytes);
    }
    return vector instanceof ConstantVector constant ? ownedBytes(constant.value()) : 0;
  }

  /**
   * Returns the number of bytes that a vector's values would take if they were copied once for each
   * row, without dictionary or constant encoding.
   */
  public static long bytesIfCopied(Vector vector) {
    VectorView column = VectorView.of(vector);
    return sumValueBytes(
        column.flat(), column.ids(vector.size()), vector.size(), ValueSizeEstimates::bytesIfCopied);
  }

  private static long sumValueBytes(
      FlatVector values,
      int @Nullable [] ids,
      int count,
      ToLongFunction<Vector> estimateFieldBytes) {
    if (values instanceof BytesVector texts) {
      return sumLengths(texts.lengths(), ids, count);
    }
    long bytes = 0;
    if (values instanceof RangeVector ranges) {
      long elements = sumLengths(ranges.lengths(), ids, count);
      for (Vector child : ranges.children()) {
        if (!(child instanceof ConstantVector)) {
          bytes += elements * (child.retainedBytes() / Math.max(1, child.size()) + 1);
        }
      }
      return bytes;
    }
    for (Vector field : values.children()) {
      bytes +=
          estimateFieldBytes.applyAsLong(
              ids == null ? field : Selection.selectRowsLazily(field, ids, count));
    }
    return bytes;
  }

  private static long sumLengths(int[] lengths, int @Nullable [] ids, int count) {
    long total = 0;
    for (int i = 0; i < count; i++) {
      total += lengths[ids == null ? i : ids[i]];
    }
    return total;
  }
}
