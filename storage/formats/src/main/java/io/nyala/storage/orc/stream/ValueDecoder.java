package io.nyala.storage.orc.stream;

import io.nyala.spi.vector.Vector;
import org.jspecify.annotations.Nullable;

/** Decodes the non-NULL values of one ORC column. */
interface ValueDecoder {
  /**
   * Decodes the next rows.
   *
   * @param count number of rows
   * @param nonNullCount number of these rows that are not null, which is the number of values in
   *     the stream
   * @param nulls marks the NULL rows; a null reference if no row is NULL. The returned vector takes
   *     ownership of the array
   */
  Vector read(int count, int nonNullCount, boolean @Nullable [] nulls);

  /**
   * Returns whether this decoder supports selective reads with {@link #read(ValueSelection)}, which
   * are cheaper than reading all rows.
   *
   * @param nullable whether some of the rows may be null
   */
  default boolean supportsSelectiveRead(boolean nullable) {
    return false;
  }

  /** Decodes some of the next values. Returns a vector with one position per selected row. */
  default Vector read(ValueSelection selection) {
    throw new UnsupportedOperationException("This decoder does not support selective reads");
  }

  /**
   * Skips non-NULL values. Callers keep the count small, so an implementation may allocate an array
   * of that size.
   */
  void skip(int nonNullCount);

  /** Moves this column's streams to the beginning of a row group. Child columns are not moved. */
  void seek(RowIndexPositions positions);

  /** Moves the child columns to the beginning of a row group. */
  default void seekChildren(int group) {}
}
