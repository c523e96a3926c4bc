package io.nyala.transfer.layout;

import io.nyala.cli.client.CommandException;
import io.nyala.cli.client.ConsolePrompter;
import io.nyala.cli.client.ConsolePrompter.Choice;
import io.nyala.cli.client.Printable;
import io.nyala.transfer.layout.ExtraRowRules.NextTable;
import io.nyala.transfer.read.CellGrid;
import io.nyala.transfer.read.CellGrid.MergedRange;
import io.nyala.transfer.read.CellTable;
import io.nyala.transfer.read.LayoutOptions.LineRange;
import io.nyala.transfer.read.RawRow;
import io.nyala.transfer.read.ReadOptions;
import io.nyala.transfer.read.SkippedLines;
import io.nyala.transfer.value.Cell;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds and reads the data rows of a CSV file or a spreadsheet. The constructor decides which rows
 * are data, so that each later pass only compares line numbers.
 */
public final class GridTable implements CellTable {
  private static final int SAMPLE_ROWS = 150;
  private static final int MAX_COMMENT_ROWS = 10_000;
  private static final int MAX_TITLES = 20;

  private CellGrid grid;
  private final ReadOptions options;
  private final ConsolePrompter console;
  private TableBounds bounds;

  /** The first rows within the bounds, without dividing lines. */
  private List<RowShape> sample = List.of();

  private List<RowShape> header = List.of();
  private List<String> headings = List.of();

  /** The rows below the header that are not data, by line. */
  private Map<Long, ExtraRow.Role> extraLines = Map.of();

  private @Nullable LineAccount account;

  /** Gets the rows below the header during the first pass; null afterwards. */
  private @Nullable Consumer<RawRow> earlyVisitor;

  /**
   * The number of fields of each row that the early visitor got; -1 if they may not be the data.
   */
  private int earlyFieldCount = -1;

  /** Reads the file and decides which rows are data. May ask the user. */
  public GridTable(CellGrid grid, ReadOptions options, ConsolePrompter console) throws IOException {
    this(grid, options, console, null);
  }

  /**
   * Also passes the rows below the header to a visitor while they are examined. That saves a call
   * of {@link #read} if {@link #hasVisitedData} confirms that all of them are data.
   */
  public GridTable(
      CellGrid grid,
      ReadOptions options,
      ConsolePrompter console,
      @Nullable Consumer<RawRow> earlyVisitor)
      throws IOException {
    this.earlyVisitor = earlyVisitor;
    LineRange columns = options.layout.columns;
    this.grid = columns == null ? grid : GridColumns.of(grid, columns);
    this.options = options;
    this.console = console;
    this.bounds =
        new TableBounds(options.layout.lines(), options.headerLine, options.layout.headerRows);
    boolean isSettled = false;
    while (!isSettled) {
      earlyFieldCount = -1;
      isSettled = findHeader() && findColumns() && findExtraRows();
    }
    this.headings = chooseHeadings();
    if (grid.judgeQuotesBy(line -> findReasonToSkip(line) == null)) {
      earlyFieldCount = -1;
    }
  }

  /** Finds the rows of the header. Returns false if an answer has changed the lines to look at. */
  private boolean findHeader() throws IOException {
    sample = readSample();
    Long line = bounds.headerLine();
    int index = 0;
    boolean mayExtend = false;
    if (line != null) {
      while (index < sample.size() && sample.get(index).line() != line) {
        index++;
      }
      if (line != 0 && index == sample.size()) {
        throw console.error("No row begins in line " + line + ". Correct --header-line");
      }
    } else if (!options.guessesNothing && bounds.headerRows() == null) {
      TableBounds found =
          new HeaderFinder(
                  sample,
                  bounds,
                  options.layout.targetColumns.stream()
                      .map(HeaderRows::lettersOf)
                      .collect(Collectors.toSet()),
                  console)
              .find();
      line = found.headerLine();
      if (line == null || !found.lines().equals(bounds.lines())) {
        bounds = found;
        return false;
      }
      index = sample.stream().map(RowShape::line).toList().indexOf(line);
      mayExtend = found.headerRows() == null;
    } else if (!options.guessesNothing) {
      while (index < sample.size() - 1
          && sample.get(index).filled == 1
          && sample.get(index).has(0)
          && sample.get(sample.size() / 2).filled > 1) {
        index++;
      }
    }
    if (line != null && line == 0) {
      header = List.of();
    } else if (mayExtend) {
      header = HeaderRows.around(sample, index);
    } else {
      int end = index + Objects.requireNonNullElse(bounds.headerRows(), 1);
      if (end <= index || end > sample.size()) {
        throw console.error("--header-rows must be from 1 to " + (sample.size() - index));
      }
      header = sample.subList(index, end);
    }
    return true;
  }

  /** Looks for tables side by side. Returns false if an answer has changed the columns. */
  private boolean findColumns() {
    if (header.isEmpty() || options.guessesNothing || grid instanceof GridColumns) {
      return true;
    }
    Optional<LineRange> columns =
        GridColumns.askForTable(header.get(header.size() - 1), body(), console);
    columns.ifPresent(range -> grid = GridColumns.of(grid, range));
    return columns.isEmpty();
  }

  private List<RowShape> readSample() throws IOException {
    long firstLine =
        Math.max(bounds.lines().first(), Objects.requireNonNullElse(bounds.headerLine(), 0L));
    List<RowShape> rows = new ArrayList<>();
    int[] commentCount = {0};
    readLines(
        firstLine,
        row -> {
          if (options.guessesNothing
              || row.line() == firstLine && bounds.headerLine() != null
              || !RowShape.isRule(row, 2)) {
            RowShape shape = new RowShape(row);
            commentCount[0] += shape.isComment() && commentCount[0] == rows.size() ? 1 : 0;
            rows.add(shape);
          }
          return rows.size() < SAMPLE_ROWS + Math.min(commentCount[0], MAX_COMMENT_ROWS);
        });
    if (rows.isEmpty() && firstLine <= 1 && bounds.lines().last() == Long.MAX_VALUE) {
      throw console.error(
          options.layout.columns == null
              ? "The file has only empty rows"
              : "The columns " + options.layout.columns + " are empty. Correct --columns");
    }
    if (rows.isEmpty() && (bounds.headerLine() == null || bounds.headerLine() == 0)) {
      throw console.error("The lines " + bounds.lines() + " have no rows. Correct --lines");
    }
    return rows;
  }

  /**
   * Passes the rows from a line to the end of the bounds to the visitor, until it returns false.
   */
  private void readLines(long firstLine, Predicate<RawRow> visitor) throws IOException {
    long lastLine = bounds.lines().last();
    boolean skipsLines = !options.skippedLines.isEmpty();
    grid.read(
        row ->
            row.line() <= lastLine
                && (row.line() < firstLine
                    || (skipsLines && options.skippedLines.contains(row.line()))
                    || visitor.test(row)));
  }

  private long firstBodyLine() {
    return header.isEmpty() ? bounds.lines().first() : header.get(header.size() - 1).line() + 1;
  }

  private List<RowShape> body() {
    return sample.stream().filter(row -> row.line() >= firstBodyLine()).toList();
  }

  /** Finds the rows to skip. Returns false if an answer has changed the lines to look at. */
  private boolean findExtraRows() throws IOException {
    List<RowShape> above = sample.stream().filter(row -> row.line() < firstBodyLine()).toList();
    if (options.extraRows == ReadOptions.ExtraRows.KEEP
        || (options.guessesNothing && options.extraRows == null && !options.asksAboutTotals)) {
      return true;
    }
    boolean isCsv = grid.hasFixedFieldCount();
    ExtraRowRules.Table table =
        new ExtraRowRules.Table(
            above.subList(Math.max(0, above.size() - MAX_TITLES), above.size()),
            header,
            new ColumnShapes(body()),
            isCsv,
            isCsv && !options.allowsRaggedRows,
            options.asksAboutTotals);
    ExtraRowRules rules = examine(table, false);
    if (rules.totals().needsAllSums()) {
      rules = examine(table, true);
    }
    List<NextTable> nextTables = rules.nextTables();
    if (!nextTables.isEmpty()) {
      TableBounds chosen = askForTable(nextTables);
      if (!chosen.equals(bounds)) {
        bounds = chosen;
        return false;
      }
    }
    if (nextTables.isEmpty()) {
      extraLines = ExtraRowChoice.choose(rules.extraRows(), options, console);
      noteLabelledRow(rules.totals().firstLabelledRow(), rules.extraRows());
    }
    return true;
  }

  private ExtraRowRules examine(ExtraRowRules.Table table, boolean sumsAllRows) throws IOException {
    ExtraRowRules rules = new ExtraRowRules(table, sumsAllRows, options.layout.keptLines);
    Consumer<RawRow> visitor = earlyVisitor;
    earlyVisitor = null;
    readLines(firstBodyLine(), visitor == null ? rules::add : visitEarly(rules, visitor));
    rules.finish();
    return rules;
  }

  private Predicate<RawRow> visitEarly(ExtraRowRules rules, Consumer<RawRow> visitor) {
    earlyFieldCount = 0;
    return row -> {
      int count = row.cells().size();
      boolean goesOn = rules.add(row);
      earlyFieldCount = goesOn && (earlyFieldCount == 0 || earlyFieldCount == count) ? count : -1;
      if (earlyFieldCount > 0) {
        visitor.accept(row);
      }
      return goesOn;
    };
  }

  /** Returns whether the constructor's visitor got exactly the rows that {@link #read} passes. */
  public boolean hasVisitedData() {
    return earlyFieldCount > 0
        && (header.isEmpty() || earlyFieldCount == headings.size())
        && extraLines.isEmpty()
        && grid.hasFixedFieldCount();
  }

  private TableBounds askForTable(List<NextTable> tables) {
    List<Choice<TableBounds>> choices = new ArrayList<>();
    RowShape start = header.isEmpty() ? sample.get(0) : header.get(0);
    choices.add(
        bounds.tableChoice(
            start,
            header.isEmpty() ? bounds.lines().first() : start.line(),
            tables.get(0).firstLine() - 1));
    for (int i = 0; i < tables.size(); i++) {
      long last = i + 1 < tables.size() ? tables.get(i + 1).firstLine() - 1 : bounds.lines().last();
      choices.add(bounds.tableChoice(tables.get(i).header(), tables.get(i).firstLine(), last));
    }
    choices.add(new Choice<>("all rows are data of one table", "--extra-rows keep", bounds));
    return console.ask(
        "Another table seems to begin in " + tables.get(0).header().raw.describe(), choices);
  }

  /** Returns whether the rules have skipped some rows, and all of them are totals. */
  public boolean skipsOnlyTotals() {
    return Set.copyOf(extraLines.values()).equals(Set.of(ExtraRow.Role.TOTAL));
  }

  private void noteLabelledRow(@Nullable RawRow row, List<ExtraRow> extraRows) {
    if (row != null && extraRows.stream().noneMatch(extra -> extra.line() == row.line())) {
      console.note(
          "The row in "
              + row.describe()
              + " may be a total, but is read as data. Use --skip-line "
              + row.line()
              + " to leave it out");
    }
  }

  private List<String> chooseHeadings() throws IOException {
    if (header.isEmpty()) {
      List<String> target = options.layout.targetColumns;
      int usedWidth = sample.stream().mapToInt(row -> row.raw.usedWidth()).max().orElse(0);
      if (target.stream().anyMatch(name -> name.matches("column_\\d+"))
          || (usedWidth != target.size()
              && (usedWidth > target.size()
                  || sample.get(0).raw.cells().size() != target.size()))) {
        return List.of();
      }
      console.note(
          "The fields fill the table's columns in their order: " + String.join(", ", target));
      return target;
    }
    if (header.size() > 1 && bounds.headerRows() == null) {
      console.note("Several rows are joined into the column names. --header-rows changes that");
    }
    List<String> names =
        new ArrayList<>(
            HeaderRows.join(header, header.size() > 1 ? grid.mergedRanges() : List.of()));
    if (options.layout.hasRowNames || (!options.guessesNothing && hasRowNames(names))) {
      names.add(0, "row_name");
    }
    return names;
  }

  /**
   * Returns whether each row begins with a name that has no heading, as R writes it. One field too
   * many can also come from a separator inside a value, so the names must be distinct, and quoted
   * unless tabs separate the fields.
   */
  private boolean hasRowNames(List<String> names) {
    List<RowShape> body = body();
    if (!grid.hasFixedFieldCount()
        || body.stream().noneMatch(row -> row.raw.usedWidth() > names.size())
        || body.stream().anyMatch(row -> row.raw.cells().size() != names.size() + 1)
        || body.stream().map(row -> row.text(0)).distinct().count() < body.size()) {
      return false;
    }
    boolean isQuoted = body.stream().allMatch(row -> isQuoted(row.raw.cell(0)));
    boolean hasRowNames =
        body.get(0).text(0).equals("1")
            ? isQuoted && !HeaderRows.lettersOf(names.get(0)).equals("id")
            : (isQuoted || grid.separator() == '\t')
                && !LayoutWords.isHeading(names.get(0))
                && body.stream()
                    .allMatch(
                        row ->
                            row.columnsOf(RowShape.Kind.WORD).noneMatch(column -> column == 1)
                                && (isQuoted || row.kind(0) == RowShape.Kind.WORD));
    if (hasRowNames) {
      console.note(
          "The header has one field fewer than the rows, so the first column is named row_name");
    }
    return hasRowNames;
  }

  private static boolean isQuoted(@Nullable Cell cell) {
    return cell != null && (cell.kind() == Cell.Kind.TEXT || cell.kind() == Cell.Kind.QUOTED);
  }

  @Override
  public char separator() {
    return grid.separator();
  }

  @Override
  public List<String> headings() {
    return headings;
  }

  @Override
  public void read(Consumer<RawRow> visitor) throws IOException {
    MergedCellFiller filler =
        options.layout.fillsMergedCells ? new MergedCellFiller(grid.mergedRanges()) : null;
    FieldCounts counts = grid.hasFixedFieldCount() ? new FieldCounts() : null;
    account = new LineAccount();
    account.lineCount =
        grid.read(
            row -> {
              if (row.line() > bounds.lines().last()) {
                return false;
              }
              if (account.add(row)) {
                if (counts != null) {
                  counts.check(row);
                }
                visitor.accept(filler == null ? row : filler.fill(row));
              }
              return true;
            });
    for (MergedRange range : filler == null ? grid.mergedRanges() : List.<MergedRange>of()) {
      if (range.firstLine() >= firstBodyLine()
          && range.firstLine() < Math.min(range.lastLine(), bounds.lines().last())) {
        console.note(
            "The sheet has merged cells that span rows, as in line "
                + range.firstLine()
                + ". Only the first of these rows gets the value; --fill-merged-cells gives it to all");
        break;
      }
    }
  }

  @Override
  public void printAccount() {
    Objects.requireNonNull(account).print();
  }

  /** Returns why the row in a line is skipped; null if the row is data or part of the header. */
  private @Nullable String findReasonToSkip(long line) {
    if (!options.skippedLines.isEmpty() && options.skippedLines.contains(line)) {
      return SkippedLines.BY_OPTION;
    }
    if (line < bounds.lines().first() || line > bounds.lines().last()) {
      return "outside the table";
    }
    if (line < firstBodyLine()) {
      return header.stream().anyMatch(row -> row.line() == line) ? null : "above the column names";
    }
    ExtraRow.Role role = extraLines.isEmpty() ? null : extraLines.get(line);
    return role == null ? null : "as " + role.meaning + ". Use --keep-line to import a line";
  }

  /** Counts each line of a pass as data, as part of the header or as skipped. */
  private final class LineAccount {
    private final SkippedLines skipped = new SkippedLines();
    private final String asEmpty =
        grid instanceof GridColumns ? "as empty in the chosen columns" : "as empty";
    private final List<String> headerLines = new ArrayList<>();
    private long lastLine = grid.declaresSeparator() ? 1 : 0;
    private long dataLineCount;
    private long rowCount;

    /** The result of {@link CellGrid#read}. */
    private long lineCount;

    LineAccount() {
      skipped.add(1, lastLine, "as the declaration of the separator");
    }

    /** Returns whether the row is data. */
    boolean add(RawRow row) {
      skipped.add(lastLine + 1, row.line() - 1, asEmpty);
      lastLine = row.lastLine();
      String reason = findReasonToSkip(row.line());
      if (reason != null) {
        skipped.add(row, reason);
      } else if (row.line() < firstBodyLine()) {
        headerLines.add(SkippedLines.describe(row.line(), lastLine));
      } else {
        dataLineCount += row.lineCount();
        rowCount++;
        return true;
      }
      return false;
    }

    void print() {
      long end = Math.max(lastLine, lineCount < 0 ? bounds.lines().last() : lineCount);
      skipped.add(lastLine + 1, end, asEmpty);
      console.note(
          String.format(
              Locale.ROOT,
              "Read %s: %,d as %s, %s as the header, %,d skipped",
              Printable.countWithNoun(end, "line"),
              dataLineCount,
              rowCount == dataLineCount ? "rows" : Printable.countWithNoun(rowCount, "row"),
              header.isEmpty() ? "none" : String.join(" and ", headerLines),
              skipped.count()));
      skipped.print(console);
      if (lineCount < 0) {
        console.note("The lines after " + end + " are outside the table, and were not read");
      }
    }
  }

  /**
   * Refuses rows with too many or too few fields, because their values may be in the wrong columns.
   */
  private final class FieldCounts {
    private @Nullable RawRow first;
    private int maxWidth;
    private int minCount;
    private final ColumnShapes shapes = new ColumnShapes(body());

    void check(RawRow row) {
      int count = row.cells().size();
      if (first == null) {
        first = row;
        maxWidth = header.isEmpty() ? count : headings.size();
        minCount =
            header.isEmpty()
                ? row.usedWidth()
                : header.stream().mapToInt(names -> names.raw.usedWidth()).max().orElseThrow();
      }
      RawRow names = header.isEmpty() ? first : header.get(0).raw;
      if (count > maxWidth && row.usedWidth() > maxWidth) {
        throw fieldCountError(
            row,
            names,
            "Put quotes around values that contain the separator, or give --separator, --header-line or --lines"
                + (row.line() == first.line() && count == maxWidth + 1
                    ? ". If the first column has no heading, add --row-names"
                    : ""));
      }
      if (!options.allowsRaggedRows && (count < minCount || count != first.cells().size())) {
        if (count < minCount
            && shapes.rows.size() > 1
            && shapes.rows.stream().allMatch(other -> other.raw.cells().size() < minCount)) {
          throw fieldCountError(
              row,
              names,
              "The next rows are short too. If the fields that they omit are the last ones, add --ragged-rows");
        }
        throw fieldCountError(
            row,
            count < minCount ? names : first,
            "Correct the file, or skip this row with --skip-line "
                + row.line()
                + ". To accept rows that omit their last fields or have extra empty fields, add"
                + " --ragged-rows");
      }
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
