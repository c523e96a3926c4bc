package io.nyala.storage.orc.stream;

import org.jspecify.annotations.Nullable;

/**
 * Spreads the densely packed non-NULL values at the start of an array to the positions of their
 * rows. Works in place, from the end of the array.
 */
public final class NullExpansion {
  private NullExpansion() {}

  public static void expandLongs(
      long[] values, int count, int nonNullCount, boolean @Nullable [] nulls) {
    if (nulls == null) {
      return;
    }
    int from = nonNullCount;
    for (int row = count - 1; row >= 0; row--) {
      values[row] = nulls[row] ? 0 : values[--from];
    }
  }

  public static void expandInts(
      int[] values, int count, int nonNullCount, boolean @Nullable [] nulls, int valueForNull) {
    if (nulls == null) {
      return;
    }
    int from = nonNullCount;
    for (int row = count - 1; row >= 0; row--) {
      values[row] = nulls[row] ? valueForNull : values[--from];
    }
  }

  public static void expandDoubles(
      double[] values, int count, int nonNullCount, boolean @Nullable [] nulls) {
    if (nulls == null) {
      return;
    }
    int from = nonNullCount;
    for (int row = count - 1; row >= 0; row--) {
      values[row] = nulls[row] ? 0 : values[--from];
    }
  }
}
