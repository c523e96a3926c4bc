package io.nyala.spi.vector;

import io.nyala.spi.type.PhysicalKind;
import org.jspecify.annotations.Nullable;

/**
 * A vector of {@link PhysicalKind#DECIMAL128}. Each unscaled value is a 128-bit integer that is
 * stored in two halves: {@code high} is signed, and {@code low} is unsigned.
 */
@SuppressWarnings("ArrayRecordComponent") // vectors are never compared by equals
public record Decimal128Vector(int size, boolean @Nullable [] nulls, long[] high, long[] low)
    implements FlatVector {
  @Override
  public PhysicalKind kind() {
    return PhysicalKind.DECIMAL128;
  }

  @Override
  public long retainedBytes() {
    return VectorSizes.of(nulls) + VectorSizes.of(high) + VectorSizes.of(low);
  }

  /**
   * Returns the upper 64 bits of a decimal in a vector of this class or in a {@link LongVector}.
   */
  public static long highOf(FlatVector decimals, int position) {
    return decimals instanceof Decimal128Vector wide
        ? wide.high()[position]
        : lowOf(decimals, position) >> 63;
  }

  /** Like {@link #highOf}, for the lower 64 bits. */
  public static long lowOf(FlatVector decimals, int position) {
    return decimals instanceof Decimal128Vector wide
        ? wide.low()[position]
        : ((LongVector) decimals).values()[position];
  }
}
