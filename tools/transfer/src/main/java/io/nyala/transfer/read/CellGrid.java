package io.nyala.transfer.read;

import java.io.IOException;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/**
 * Reads all rows of a CSV file or of one sheet of a workbook, including titles, the header and
 * totals. The rows can be read several times.
 */
public interface CellGrid {
  /** Merged cells of a sheet. Lines count from 1, and columns from 0. */
  record MergedRange(long firstLine, long lastLine, int firstColumn, int lastColumn) {}

  /**
   * Passes the rows that are not empty to the visitor, until the visitor returns false.
   *
   * @return the number of lines, including empty ones; -1 if the visitor has ended the pass
   */
  long read(Predicate<RawRow> visitor) throws IOException;

  /** Returns whether line 1 declares the separator, and so is not a row. */
  default boolean declaresSeparator() {
    return false;
  }

  /**
   * Decides from the lines of the table alone whether quotes mark text. Returns whether that
   * changes the cells.
   */
  default boolean judgeQuotesBy(IntPredicate isLineOfTable) {
    return false;
  }

  /**
   * Returns whether all rows must have the same number of fields. That is true for CSV, which also
   * stores empty fields, and false for spreadsheets.
   */
  boolean hasFixedFieldCount();

  /** Returns the separator of a CSV file; 0 for other files. */
  default char separator() {
    return 0;
  }

  /** Returns the merged cells of a sheet. Costs a pass unless the sheet was read to its end. */
  default List<MergedRange> mergedRanges() throws IOException {
    return List.of();
  }

  /** Returns whether the grid is a sheet whose workbook counts days from 1904. */
  default boolean countsFrom1904() {
    return false;
  }
}
