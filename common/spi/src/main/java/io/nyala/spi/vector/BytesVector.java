package io.nyala.spi.vector;

import io.nyala.spi.type.PhysicalKind;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A vector of {@link PhysicalKind#BYTES}. The value at position i consists of {@code lengths[i]}
 * bytes of {@code data}, starting at {@code starts[i]}. Ranges may overlap and may be in any order.
 * Start and length are 0 at a null position.
 */
@SuppressWarnings("ArrayRecordComponent") // vectors are never compared by equals
public record BytesVector(
    int size, boolean @Nullable [] nulls, byte[] data, int[] starts, int[] lengths)
    implements FlatVector {
  @Override
  public PhysicalKind kind() {
    return PhysicalKind.BYTES;
  }

  @Override
  public long retainedBytes() {
    return VectorSizes.of(nulls)
        + VectorSizes.of(data)
        + VectorSizes.of(starts)
        + VectorSizes.of(lengths);
  }

  /** Compares the values at two positions as unsigned bytes. */
  public int compare(int a, int b) {
    return Arrays.compareUnsigned(
        data, starts[a], starts[a] + lengths[a], data, starts[b], starts[b] + lengths[b]);
  }
}
