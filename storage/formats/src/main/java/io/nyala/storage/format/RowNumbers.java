package io.nyala.storage.format;

import io.nyala.spi.source.NestedColumnSelection;
import io.nyala.spi.source.ScanColumn;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.LongVector;

/**
 * Defines a virtual column with the zero-based number of each row in its file. If a scan requests
 * this column, the ORC and Parquet readers return it after the columns that are stored in the file.
 */
public final class RowNumbers {
  public static final ScanColumn COLUMN =
      new ScanColumn(
          "row number", DataType.BIGINT, ScanColumn.Origin.VIRTUAL, 0, NestedColumnSelection.WHOLE);

  private RowNumbers() {}

  public static boolean isRequestedBy(ScanSpec scan) {
    return scan.outputColumns().contains(COLUMN);
  }

  /** Returns a vector of {@code count} consecutive row numbers that starts at {@code first}. */
  public static LongVector createVectorStartingAt(long first, int count) {
    long[] numbers = new long[count];
    for (int i = 0; i < count; i++) {
      numbers[i] = first + i;
    }
    return new LongVector(count, null, numbers);
  }
}
