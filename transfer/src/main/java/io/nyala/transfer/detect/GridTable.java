package io.nyala.transfer.detect;

import io.nyala.cli.client.CommandException;
import io.nyala.cli.client.ConsolePrompter;
import io.nyala.cli.client.Printable;
import io.nyala.transfer.read.CellGrid;
import io.nyala.transfer.read.CellTable;
import io.nyala.transfer.read.RawRow;
import io.nyala.transfer.read.ReadOptions;
import io.nyala.transfer.value.Cell;
import io.nyala.transfer.value.DecimalMark;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds and reads the data rows of a CSV file or a spreadsheet. These are the rows between the
 * header and any totals or notes.
 */
public final class GridTable implements CellTable {
  private static final int SAMPLE_ROWS = 100;
  private static final int MAX_FOOTER_ROWS = 30;

  private final CellGrid grid;
  private final ReadOptions options;
  private final ConsolePrompter console;
  private final @Nullable RawRow header;
  private final ExtraRowRules extraRowRules;

  /**
   * The number of the last line before the data. That line is the header, or a row of units (such
   * as kg) below the header. 0 if there is no header.
   */
  private final long lineAboveData;

  /**
   * The line number at which the footer (totals or notes) begins; Long.MAX_VALUE if there is no
   * footer. The value is 0 until the file has been read to its end.
   */
  private long footerLine;

  /** The first data row, whose number of fields the other rows must have. */
  private @Nullable RawRow firstRow;

  /** Reads the first rows and finds the header. */
  public GridTable(CellGrid grid, ReadOptions options, ConsolePrompter console) throws IOException {
    this.grid = grid;
    this.options = options;
    this.console = console;
    long givenLine = options.headerLine == null ? 0 : options.headerLine;
    List<RawRow> sample = new ArrayList<>();
    grid.read(
        row ->
            row.line() < givenLine
                || isSkipped(row)
                || (sample.add(row) && sample.size() < SAMPLE_ROWS));
    if (givenLine > 0 && (sample.isEmpty() || sample.get(0).line() != givenLine)) {
      throw console.error("No row begins in line " + givenLine + ". Correct --header-line");
    }
    if (sample.isEmpty()) {
      throw console.error("The file has only empty rows");
    }
    int index =
        options.headerLine == null
            ? HeaderFinder.find(sample, console)
            : givenLine > 0 ? 0 : HeaderFinder.NO_HEADER;
    for (RawRow title : sample.subList(0, Math.max(0, index))) {
      console.note("Skipped " + title.describe() + " above the column names");
    }
    this.header = index == HeaderFinder.NO_HEADER ? null : sample.get(index);
    List<RawRow> body = sample.subList(index + 1, sample.size());
    this.extraRowRules = new ExtraRowRules(header, body, grid, options, console);
    boolean hasUnits = !body.isEmpty() && extraRowRules.shouldSkipAsUnitsRow(body.get(0));
    this.lineAboveData = hasUnits ? body.get(0).line() : header == null ? 0 : header.line();
  }

  private boolean isSkipped(RawRow row) {
    return !options.skippedLines.isEmpty() && options.skippedLines.contains(row.line());
  }

  @Override
  public char separator() {
    return grid.separator();
  }

  @Override
  public List<String> headings() {
    return header == null
        ? List.of()
        : header.cells().stream().map(cell -> cell == null ? "" : cell.text()).toList();
  }

  @Override
  public void read(Consumer<RawRow> visitor) throws IOException {
    if (footerLine > 0) {
      readUntil(footerLine, row -> visitIfDataRow(row, visitor));
      return;
    }
    // The last rows are held back, because a footer can be recognized only at the end of the file.
    Deque<RawRow> held = new ArrayDeque<>();
    readUntil(
        Long.MAX_VALUE,
        row -> {
          held.add(row);
          if (held.size() > MAX_FOOTER_ROWS) {
            visitIfDataRow(held.remove(), visitor);
          }
        });
    List<RawRow> last = List.copyOf(held);
    int dataCount = extraRowRules.countDataRows(last, firstRow != null, this::sumColumnsAbove);
    footerLine = dataCount < last.size() ? last.get(dataCount).line() : Long.MAX_VALUE;
    last.subList(0, dataCount).forEach(row -> visitIfDataRow(row, visitor));
  }

  private void readUntil(long endLine, Consumer<RawRow> visitor) throws IOException {
    grid.read(
        row -> {
          if (row.line() > lineAboveData && row.line() < endLine && !isSkipped(row)) {
            visitor.accept(row);
          }
          return row.line() < endLine;
        });
  }

  /**
   * Sums each column over the rows above a row that may hold totals. The sums are computed twice:
   * once with the point as the decimal mark, and once with the comma.
   */
  private Map<DecimalMark, double[]> sumColumnsAbove(RawRow total) throws IOException {
    Map<DecimalMark, double[]> sums = new EnumMap<>(DecimalMark.class);
    for (DecimalMark mark : DecimalMark.values()) {
      sums.put(mark, new double[total.usedWidth()]);
    }
    readUntil(
        total.line(),
        row -> {
          for (int i = 0; i < total.usedWidth(); i++) {
            int column = i;
            Cell cell = row.cell(column);
            if (cell != null && total.cell(column) != null) {
              CellClassifier.parseNumberWithEachMark(cell)
                  .forEach((mark, number) -> sums.get(mark)[column] += number.doubleValue());
            }
          }
        });
    return sums;
  }

  private void visitIfDataRow(RawRow row, Consumer<RawRow> visitor) {
    if (extraRowRules.shouldSkipAsRepeatedHeader(row)) {
      return;
    }
    firstRow = firstRow == null ? row : firstRow;
    if (grid.hasFixedFieldCount()) {
      requireFieldCount(row, header == null ? firstRow : header, firstRow);
    }
    visitor.accept(row);
  }

  /**
   * Refuses a row with too many or too few fields, because its values may be in the wrong columns.
   */
  private void requireFieldCount(RawRow row, RawRow names, RawRow first) {
    int count = row.cells().size();
    if (row.usedWidth() > names.cells().size()) {
      throw fieldCountError(
          row,
          names,
          "Put quotes around values that contain the separator, or give --separator or"
              + " --header-line");
    }
    if (!options.allowsRaggedRows && (count < names.usedWidth() || count != first.cells().size())) {
      throw fieldCountError(
          row,
          count < names.usedWidth() ? names : first,
          "Correct the file, or skip this row with --skip-line "
              + row.line()
              + ". To accept rows that omit their last fields or have extra empty fields, add"
              + " --ragged-rows");
    }
  }

  private CommandException fieldCountError(RawRow row, RawRow model, String advice) {
    return console.error(
        "The row in "
            + row.describe()
            + " has "
            + Printable.countWithNoun(row.cells().size(), "field")
            + ", but line "
            + model.line()
            + " has "
            + model.cells().size()
            + ". "
            + advice);
  }
}
