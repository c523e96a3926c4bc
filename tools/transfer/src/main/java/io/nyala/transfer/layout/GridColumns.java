package io.nyala.transfer.layout;

import io.nyala.cli.client.ConsolePrompter;
import io.nyala.cli.client.ConsolePrompter.Choice;
import io.nyala.transfer.read.CellGrid;
import io.nyala.transfer.read.LayoutOptions.LineRange;
import io.nyala.transfer.read.RawRow;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * A range of the columns of a grid, which holds one of several tables that stand side by side.
 *
 * @param first the first column, counted from 0
 * @param end the column after the last one
 */
record GridColumns(CellGrid grid, int first, int end) implements CellGrid {
  static CellGrid of(CellGrid grid, LineRange columns) {
    return new GridColumns(
        grid,
        (int) Math.min(columns.first() - 1, Integer.MAX_VALUE),
        (int) Math.min(columns.last(), Integer.MAX_VALUE));
  }

  /**
   * Asks which columns to import if an empty column divides the rows into two tables of different
   * lengths. Returns nothing if there is no such column.
   */
  static Optional<LineRange> askForTable(
      RowShape header, List<RowShape> body, ConsolePrompter console) {
    int[] gaps =
        IntStream.range(header.firstColumn() + 1, header.width())
            .filter(gap -> !header.has(gap) && body.stream().noneMatch(row -> row.has(gap)))
            .filter(gap -> haveDifferentLengths(body, gap))
            .toArray();
    if (gaps.length == 0) {
      return Optional.empty();
    }
    // The shorter table may have empty columns too, so the gap beside the longer one divides them.
    int gap = body.get(body.size() - 1).firstColumn() > gaps[0] ? gaps[gaps.length - 1] : gaps[0];
    return Optional.of(
        console.ask(
            "Two tables seem to stand side by side in " + header.raw.describe(),
            List.of(
                choice("the left table", new LineRange(1, gap)),
                choice("the right table", new LineRange(gap + 2, Long.MAX_VALUE)),
                choice("they are one table", new LineRange(1, Long.MAX_VALUE)))));
  }

  private static Choice<LineRange> choice(String meaning, LineRange columns) {
    return new Choice<>(meaning, "--columns " + columns, columns);
  }

  private static boolean haveDifferentLengths(List<RowShape> body, int gap) {
    int left = lengthOfTable(body, 0, gap);
    int right = lengthOfTable(body, gap + 1, RowShape.MAX_COLUMNS);
    int shorter = Math.min(left, right);
    // Rows below an empty row, and a single last row, may be notes or a total.
    return shorter > 0
        && Math.abs(left - right) > 1
        && !body.get(shorter).followsBlank()
        && body.subList(shorter, body.size()).stream()
            .allMatch(row -> (left < right ? row.firstColumn() > gap : row.width() <= gap));
  }

  /** Returns how many of the first rows have several cells in a range of columns. */
  private static int lengthOfTable(List<RowShape> body, int first, int end) {
    return (int)
        body.stream()
            .takeWhile(row -> IntStream.range(first, end).filter(row::has).count() > 1)
            .count();
  }

  @Override
  public long read(Predicate<RawRow> visitor) throws IOException {
    boolean[] followsBlank = {false};
    return grid.read(
        row -> {
          int size = row.cells().size();
          RawRow part =
              new RawRow(
                  row.line(),
                  row.cells().subList(Math.min(first, size), Math.min(end, size)),
                  followsBlank[0] || row.followsBlankRow(),
                  row.lineCount());
          followsBlank[0] = part.usedWidth() == 0;
          return followsBlank[0] || visitor.test(part);
        });
  }

  @Override
  public boolean hasFixedFieldCount() {
    return grid.hasFixedFieldCount();
  }

  @Override
  public boolean declaresSeparator() {
    return grid.declaresSeparator();
  }

  @Override
  public boolean judgeQuotesBy(IntPredicate isLineOfTable) {
    return grid.judgeQuotesBy(isLineOfTable);
  }

  @Override
  public char separator() {
    return grid.separator();
  }

  @Override
  public List<MergedRange> mergedRanges() throws IOException {
    return grid.mergedRanges().stream()
        .filter(range -> range.firstColumn() >= first && range.firstColumn() < end)
        .map(
            range ->
                new MergedRange(
                    range.firstLine(),
                    range.lastLine(),
                    range.firstColumn() - first,
                    Math.min(range.lastColumn(), end - 1) - first))
        .toList();
  }
}
