package io.nyala.storage.orc.stream;

import io.nyala.spi.vector.Vector;
import io.nyala.storage.column.ColumnRowReader;

/**
 * Decodes one column of one stripe, in ascending row order only. The decoder skips rows that are
 * not requested. If there is an ORC row index, the decoder uses the index to jump over whole row
 * groups. The decoder is not thread-safe, but may be handed over to another thread if the handover
 * is synchronized.
 */
public final class OrcColumnDecoder implements ColumnRowReader {
  private final NullableColumnDecoder values;
  private final int rowsPerGroup;
  private long nextRow;

  /** Looks up the positions of a column's streams at the beginning of a row group. */
  @FunctionalInterface
  public interface RowIndexLookup {
    RowIndexPositions positions(int rowGroup);
  }

  /**
   * Creates a decoder.
   *
   * @param rowsPerGroup number of rows in a row group; 0 if there is no row index, in which case
   *     values are skipped one by one
   */
  OrcColumnDecoder(NullableColumnDecoder values, int rowsPerGroup) {
    this.values = values;
    this.rowsPerGroup = rowsPerGroup;
  }

  /**
   * Decodes rows of the stripe.
   *
   * @param from first row; must come after all rows that earlier calls have read
   * @throws CorruptStreamException if the streams are damaged
   */
  @Override
  public Vector read(long from, int count) {
    moveTo(from);
    nextRow += count;
    return values.read(count);
  }

  @Override
  public boolean supportsSelectiveRead() {
    return values.supportsSelectiveRead();
  }

  @Override
  public Vector read(long from, int count, int[] rows, int selectedCount) {
    moveTo(from);
    nextRow += count;
    return values.read(count, rows, selectedCount);
  }

  private void moveTo(long target) {
    if (target < nextRow) {
      throw new IllegalStateException(
          "Cannot read row "
              + target
              + ": the ORC decoder only moves forward and is already at row "
              + nextRow);
    }
    if (rowsPerGroup > 0 && target / rowsPerGroup > nextRow / rowsPerGroup) {
      int group = (int) (target / rowsPerGroup);
      values.seek(group);
      nextRow = (long) group * rowsPerGroup;
    }
    values.skip(target - nextRow);
    nextRow = target;
  }
}
