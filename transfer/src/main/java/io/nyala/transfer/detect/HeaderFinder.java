package io.nyala.transfer.detect;

import io.nyala.cli.client.ConsolePrompter;
import io.nyala.transfer.read.RawRow;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the row with the column names among the first rows of a file. Skips titles above that row,
 * and asks the user if the choice is uncertain. A typed value is a number, a date or a boolean.
 */
final class HeaderFinder {
  /** The result of {@link #find} for a file that has no header. */
  static final int NO_HEADER = -1;

  private static final int MAX_PREAMBLE_ROWS = 20;

  private final List<RawRow> rows;
  private final ConsolePrompter console;
  private final int maxFilledCellsPerRow;

  private HeaderFinder(List<RawRow> rows, ConsolePrompter console) {
    this.rows = rows;
    this.console = console;
    this.maxFilledCellsPerRow = rows.stream().mapToInt(RawRow::filledCellCount).max().orElseThrow();
  }

  /**
   * Returns the position of the header in the list, or {@link #NO_HEADER}.
   *
   * @param rows the first rows of the file that are not empty; at least one
   */
  static int find(List<RawRow> rows, ConsolePrompter console) {
    return new HeaderFinder(rows, console).find();
  }

  private int find() {
    int header = 0;
    while (isTitle(header)) {
      header++;
    }
    while (isColumnGroupHeading(header)) {
      header++;
    }
    boolean hasRowAbove = header > 0 && !rows.get(header).followsBlankRow();
    if (looksLikeData(header)) {
      List<Integer> candidates =
          header > 0 ? List.of(header, header - 1, NO_HEADER) : List.of(header, NO_HEADER);
      return askForHeader(
          "The row in " + rows.get(header).describe() + " looks like data, not like column names",
          candidates);
    }
    if (hasRowAbove && !hasTextInColumnOfTypedValues(header)) {
      return askForHeader(
          "Either of two lines may hold the column names", List.of(header - 1, header));
    }
    // In a table of one or two columns, a preamble row such as "Created by: Ann" fills as many
    // cells as the header. The real header may therefore follow further down, after an empty row.
    for (int i = header + 1;
        maxFilledCellsPerRow <= 2 && i < Math.min(rows.size(), MAX_PREAMBLE_ROWS);
        i++) {
      if (rows.get(i).followsBlankRow()
          && CellClassifier.hasOnlyWords(rows.get(i))
          && hasTextInColumnOfTypedValues(i)) {
        return askForHeader("Either of two lines may hold the column names", List.of(header, i));
      }
    }
    return header;
  }

  private boolean isTitle(int index) {
    int filled = rows.get(index).filledCellCount();
    return filled < maxFilledCellsPerRow
        && (filled <= 2 || filled * 2 <= maxFilledCellsPerRow)
        && !isHeaderWithUnnamedFirstColumn(index);
  }

  /**
   * Returns whether the row looks like a header in which only the first column has no name. Tools
   * such as pandas write such a header, because their first column is an unnamed row index.
   */
  private boolean isHeaderWithUnnamedFirstColumn(int index) {
    RawRow row = rows.get(index);
    return index + 1 < rows.size()
        && row.filledCellCount() == maxFilledCellsPerRow - 1
        && row.firstFilledColumn() == rows.get(index + 1).firstFilledColumn() + 1
        && !hasTextInColumnOfTypedValues(index + 1);
  }

  /**
   * Returns whether the row holds headings that each span several columns. The names of the single
   * columns are then in the next row.
   */
  private boolean isColumnGroupHeading(int index) {
    return index + 1 < rows.size()
        && rows.get(index).filledCellCount() < rows.get(index + 1).filledCellCount()
        && CellClassifier.hasOnlyWords(rows.get(index + 1))
        && !isHeaderWithUnnamedFirstColumn(index);
  }

  private List<RawRow> rowsBelow(int index) {
    return rows.subList(index + 1, rows.size());
  }

  private boolean hasTextInColumnOfTypedValues(int index) {
    RawRow row = rows.get(index);
    return CellClassifier.typedColumns(rowsBelow(index)).stream()
        .anyMatch(column -> CellClassifier.isWord(row.cell(column)));
  }

  /**
   * Returns whether the row looks like data rather than a header. The rows below show which columns
   * hold mostly typed values (numbers, dates or booleans). The row counts as data if its cells in
   * those columns include a typed value, and text cells do not outnumber typed values. If no rows
   * follow, the row counts as data if any of its cells is typed.
   */
  private boolean looksLikeData(int index) {
    RawRow row = rows.get(index);
    if (rowsBelow(index).isEmpty()) {
      return !CellClassifier.hasOnlyWords(row);
    }
    int typed = 0;
    int words = 0;
    for (int column : CellClassifier.typedColumns(rowsBelow(index))) {
      typed += CellClassifier.isTypedValue(row.cell(column)) ? 1 : 0;
      words += CellClassifier.isWord(row.cell(column)) ? 1 : 0;
    }
    return typed > 0 && typed >= words;
  }

  private int askForHeader(String problem, List<Integer> candidates) {
    List<ConsolePrompter.Choice<Integer>> choices = new ArrayList<>();
    for (int index : candidates) {
      choices.add(
          index == NO_HEADER
              ? new ConsolePrompter.Choice<>(
                  "the file has no column names", "--header-line 0", index)
              : new ConsolePrompter.Choice<>(
                  "the column names are in " + rows.get(index).describe(),
                  "--header-line " + rows.get(index).line(),
                  index));
    }
    return console.ask(problem, choices);
  }
}
