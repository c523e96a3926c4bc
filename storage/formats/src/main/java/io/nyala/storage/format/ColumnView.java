package io.nyala.storage.format;

import io.nyala.spi.vector.ConstantVector;
import io.nyala.spi.vector.DictionaryVector;
import io.nyala.spi.vector.FlatVector;
import io.nyala.spi.vector.LazyVector;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import java.util.BitSet;

/**
 * Gives row-by-row access to one column, whether its vector is flat, dictionary-encoded or
 * constant. This view consists of a flat vector of values and an optional mapping from rows to
 * positions in that vector.
 *
 * @param ids position of each row's value in {@code values}; null if row i has position i
 */
@SuppressWarnings("ArrayRecordComponent") // equals() is never called on this record
public record ColumnView(FlatVector values, int @org.jspecify.annotations.Nullable [] ids) {
  /** Returns the view of a vector. Loads the vector if it is lazy. */
  public static ColumnView of(Vector vector) {
    if (vector instanceof FlatVector flat) {
      return new ColumnView(flat, null);
    }
    if (vector instanceof DictionaryVector dictionary) {
      return new ColumnView(dictionary.dictionary(), dictionary.ids());
    }
    if (vector instanceof ConstantVector constant) {
      return new ColumnView(constant.value(), new int[constant.size()]);
    }
    return of(((LazyVector) vector).load());
  }

  /**
   * Returns the views of a batch's columns with indexes from {@code startColumn} (inclusive) to
   * {@code endColumn} (exclusive).
   */
  public static ColumnView[] of(VectorBatch batch, int startColumn, int endColumn) {
    ColumnView[] columns = new ColumnView[endColumn - startColumn];
    for (int i = startColumn; i < endColumn; i++) {
      columns[i - startColumn] = of(batch.column(i));
    }
    return columns;
  }

  /**
   * Returns the flat vector that holds the values of {@code child}, a child vector of an array, map
   * or struct. Unlike {@link #of}, allocates no {@code ColumnView}.
   */
  public static FlatVector valuesOf(Vector child) {
    if (child instanceof DictionaryVector dictionary) {
      return dictionary.dictionary();
    }
    return child instanceof ConstantVector constant ? constant.value() : (FlatVector) child;
  }

  /**
   * Translates a position in {@code child} to a position in the vector that {@link #valuesOf}
   * returns for {@code child}.
   */
  public static int valuePositionOf(Vector child, int position) {
    if (child instanceof DictionaryVector dictionary) {
      return dictionary.ids()[position];
    }
    return child instanceof ConstantVector ? 0 : position;
  }

  /** Returns the position of a row's value in {@code values}. */
  public int position(int row) {
    return ids == null ? row : ids[row];
  }

  public boolean isNull(int row) {
    return values.isNull(position(row));
  }

  /**
   * Finds the values of {@code positions.length} rows, whose numbers begin at {@code rows[from]}.
   * Stores the positions of the values that are not NULL, and returns their count. If the i-th row
   * is NULL, sets bit {@code firstBit + i} of {@code nullRows}.
   */
  public int findValues(int[] rows, int from, int[] positions, BitSet nullRows, int firstBit) {
    boolean[] nulls = values.nulls();
    if (nulls == null && ids == null) {
      System.arraycopy(rows, from, positions, 0, positions.length);
      return positions.length;
    }
    int found = 0;
    for (int i = 0; i < positions.length; i++) {
      int position = position(rows[from + i]);
      if (nulls != null && nulls[position]) {
        nullRows.set(firstBit + i);
      } else {
        positions[found++] = position;
      }
    }
    return found;
  }
}
