package io.nyala.transfer.read;

import io.nyala.cli.client.Printable;
import io.nyala.transfer.plain.PlainCell;
import io.nyala.transfer.value.Cell;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A row as it was read from an imported file, such as a CSV file or a spreadsheet. The row has not
 * yet been classified as header or data.
 *
 * @param line the line on which the row begins, or the row's number in a sheet; counted from 1
 * @param cells the fields, with null for each empty one
 * @param followsBlankRow whether an empty row stands directly above this row
 * @param lineCount 1, unless a CSV field has line breaks
 */
public record RawRow(
    long line, List<@Nullable Cell> cells, boolean followsBlankRow, int lineCount) {
  public RawRow(long line, List<@Nullable Cell> cells, boolean followsBlankRow) {
    this(line, cells, followsBlankRow, 1);
  }

  public long lastLine() {
    return line + lineCount - 1;
  }

  /** Returns the cell in a column; null if the cell is empty or beyond the end of the row. */
  public @Nullable Cell cell(int column) {
    return column < cells.size() ? cells.get(column) : null;
  }

  /**
   * Points {@code cell} at the bytes of a cell, without creating objects. Returns false if the
   * caller must use {@link #cell} instead.
   */
  public boolean findPlainCell(int column, PlainCell cell) {
    return cells instanceof CsvCells csv
        && column < csv.size()
        && csv.rules.findPlainCell(csv.row, column, cell);
  }

  /** Returns whether {@link #cell} returns null, but is cheaper. */
  public boolean isEmpty(int column) {
    return column >= cells.size()
        || (cells instanceof CsvCells csv ? csv.isEmpty(column) : cells.get(column) == null);
  }

  /** Returns the number of cells that are not empty. */
  public int filledCellCount() {
    if (cells instanceof CsvCells csv) {
      return csv.filledCount();
    }
    int count = 0;
    for (int i = 0; i < cells.size(); i++) {
      count += isEmpty(i) ? 0 : 1;
    }
    return count;
  }

  /** Returns the first column that is not empty; -1 if there is none. */
  public int firstFilledColumn() {
    for (int i = 0; i < cells.size(); i++) {
      if (!isEmpty(i)) {
        return i;
      }
    }
    return -1;
  }

  /** Returns the number of columns up to the last one that is not empty. */
  public int usedWidth() {
    int width = cells.size();
    while (width > 0 && isEmpty(width - 1)) {
      width--;
    }
    return width;
  }

  /** Returns the line number and the beginning of the row, for a message. */
  public String describe() {
    String text =
        cells.stream().filter(Objects::nonNull).map(Cell::text).collect(Collectors.joining(" | "));
    return SkippedLines.describe(line, lastLine()) + " (" + Printable.quoted(text) + ")";
  }
}
