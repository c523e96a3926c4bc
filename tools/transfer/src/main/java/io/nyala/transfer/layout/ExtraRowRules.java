package io.nyala.transfer.layout;

import io.nyala.transfer.layout.ExtraRow.Role;
import io.nyala.transfer.layout.RowShape.Kind;
import io.nyala.transfer.plain.PlainCell;
import io.nyala.transfer.read.RawRow;
import io.nyala.transfer.value.Cell;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Examines the rows below the header in one pass, and collects those that may not be data: units,
 * dividing lines, repeated headers, totals, notes, and the headers of further tables. An ordinary
 * row in the middle of a large file costs a count of its cells and a look at one byte.
 */
final class ExtraRowRules {
  private static final int MAX_FOOTER_ROWS = 60;
  private static final int MAX_TABLES = 20;

  /** A number of cells is usual once this many rows have had it. */
  private static final int MAX_UNUSUAL_ROWS = 200;

  /** Below these rows, only a row that is set off can begin another table. */
  private static final int MAX_ROWS_ABOVE_UNMARKED_TABLE = 1000;

  /**
   * What is known about a table before its rows are examined.
   *
   * @param above the titles and the rows of the header
   * @param header the rows of the header; empty if there is none
   * @param hasFixedFieldCount whether a row with fewer fields than the others cannot be data
   * @param isExport whether the file has the form of an export, which holds one table
   */
  record Table(
      List<RowShape> above,
      List<RowShape> header,
      ColumnShapes shapes,
      boolean isCsv,
      boolean hasFixedFieldCount,
      boolean isExport) {}

  /**
   * A further table below the first.
   *
   * @param firstLine the line of its title, or else of its header
   */
  record NextTable(long firstLine, RowShape header) {}

  private final Table table;
  private final ColumnShapes shapes;
  private final TotalFinder totals;
  private final Set<Long> keptLines;
  private final int width;
  private final int usualCellCount;
  private final boolean isDoubleSpaced;
  private final Set<List<String>> headerTexts = new HashSet<>();
  private final Set<List<String>> titleTexts = new HashSet<>();

  /** The first bytes with which an unusual row may begin although it is as full as the others. */
  private final boolean[] isSuspectStart = new boolean[128];

  private final Set<String> firstTextsAbove = new HashSet<>();
  private final int[] rowsByCellCount = new int[RowShape.MAX_COLUMNS + 1];
  private final int firstValueColumn;
  private final PlainCell firstCell = new PlainCell();

  /** The last rows, which are held back because a footer is recognized only at the end. */
  private final Deque<RawRow> held = new ArrayDeque<>();

  private final List<ExtraRow> found = new ArrayList<>();
  private final List<NextTable> nextTables = new ArrayList<>();

  /** A row that begins another table if data follows it. */
  private @Nullable RowShape possibleHeader;

  /** Whether that row alone shows that it is a header. Otherwise the next row must differ too. */
  private boolean isHeaderClear;

  private @Nullable RawRow lastDataRow;
  private long lineOfLastTitle;
  private long dataRowCount;
  private boolean followsRule;
  private boolean isBelowNote;

  ExtraRowRules(Table table, boolean sumsAllRows, Set<Long> keptLines) {
    this.keptLines = keptLines;
    this.table = table;
    this.shapes = table.shapes();
    this.totals = new TotalFinder(table, sumsAllRows);
    this.width =
        Math.max(
            (int) shapes.mainColumns().count(),
            table.header().stream().mapToInt(row -> row.filled).max().orElse(0));
    int[] counts = shapes.rows.stream().mapToInt(row -> row.filled).sorted().toArray();
    this.usualCellCount = counts.length == 0 ? 0 : counts[counts.length / 10];
    this.isDoubleSpaced =
        shapes.rows.stream().skip(1).filter(RowShape::followsBlank).count() * 2
            > Math.max(2, shapes.rows.size());
    this.firstValueColumn = shapes.valueColumns().findFirst().orElse(-1);
    for (RowShape row : table.above()) {
      firstTextsAbove.add(row.firstText());
      (table.header().contains(row) ? headerTexts : titleTexts).add(textsOf(row));
      char first = row.firstText().isEmpty() ? ' ' : row.firstText().charAt(0);
      isSuspectStart[first < isSuspectStart.length ? first : 0] = true;
    }
    "-=_+:|#*".chars().forEach(c -> isSuspectStart[c] = true);
  }

  /** Concatenated files have a byte order mark before each header. */
  private static List<String> textsOf(RowShape row) {
    return row.texts().stream().map(ExtraRowRules::withoutMark).toList();
  }

  /** Behind a byte order mark, the quotes of a field were read as text. */
  private static String withoutMark(String text) {
    return text.startsWith("\ufeff") ? text.substring(1).replaceFirst("^\"(.*)\"$", "$1") : text;
  }

  private @Nullable ExtraRow findRepeatedHeader(RowShape row) {
    boolean beginsFile = row.firstText().startsWith("\ufeff");
    return (width > 1 || beginsFile) && headerTexts.contains(textsOf(row))
        ? new ExtraRow(row.raw, Role.REPEATED_HEADER, beginsFile || shapes.hasValueColumns())
        : null;
  }

  /** Takes the next row. Returns whether more rows are needed. */
  boolean add(RawRow row) {
    if (!table.isExport()) {
      findNextTable(row);
    }
    if (nextTables.isEmpty()) {
      held.add(row);
      if (held.size() > MAX_FOOTER_ROWS) {
        examineInnerRow(held.remove(), false);
      }
    }
    return nextTables.size() < MAX_TABLES && !totals.needsAllSums();
  }

  private void collect(ExtraRow row) {
    found.add(found.size() < ExtraRow.MAX_DESCRIBED_ROWS ? row : row.withoutText());
  }

  private boolean isSetOff(RawRow row) {
    return row.followsBlankRow() && !isDoubleSpaced;
  }

  private void findNextTable(RawRow row) {
    RowShape header = possibleHeader;
    possibleHeader = null;
    int filled = row.filledCellCount();
    if (header != null
        && filled > 1
        && (isHeaderClear
            ? new RowShape(row).hasValues() || header.hasUsualHeadings()
            : hasValueAmongWords(new RowShape(row)))) {
      nextTables.add(new NextTable(lineOfLastTitle > 0 ? lineOfLastTitle : header.line(), header));
      lineOfLastTitle = 0;
    }
    if (filled == 1) {
      lineOfLastTitle = isSetOff(row) ? row.line() : lineOfLastTitle;
      return;
    }
    boolean isSetOff = isSetOff(row) || lineOfLastTitle > 0;
    if (!held.isEmpty()
        && (isSetOff
            || (dataRowCount < MAX_ROWS_ABOVE_UNMARKED_TABLE
                && beginsWithLetter(row, firstValueColumn)))) {
      RowShape shape = new RowShape(row);
      isHeaderClear = beginsTable(shape, isSetOff);
      possibleHeader =
          isHeaderClear
                  || (isSetOff
                      && !shape.hasValues()
                      && !shape.isFact()
                      && !headerTexts.contains(textsOf(shape))
                      && !keptLines.contains(row.line()))
              ? shape
              : null;
    }
    lineOfLastTitle = possibleHeader == null ? 0 : lineOfLastTitle;
  }

  private static boolean beginsWithLetter(RawRow row, int column) {
    Cell cell = column < 0 ? null : row.cell(column);
    return cell != null && !cell.text().isEmpty() && Character.isLetter(cell.text().charAt(0));
  }

  private boolean hasValueAmongWords(RowShape row) {
    return row.columns()
            .anyMatch(column -> row.kind(column).isValue() && !shapes.kind(column).isValue())
        && shapes.hasUnusualGap(row);
  }

  private boolean beginsTable(RowShape row, boolean isSetOff) {
    if (keptLines.contains(row.line())
        || row.isFact()
        || headerTexts.contains(textsOf(row))
        || titleTexts.contains(textsOf(row))
        || LayoutWords.beginsNote(row.firstText())) {
      return false;
    }
    if (row.hasValues()) {
      return isSetOff
          && row.numbers().length > 1
          && HeaderEvidence.judge(row, shapes) == HeaderEvidence.Verdict.HEADER;
    }
    long misfits = shapes.misfits(row).mapToObj(row::text).distinct().count();
    if (!isSetOff) {
      boolean namesAllValues =
          misfits > 1
              && misfits == shapes.valueColumns().count()
              && (misfits > 2 || misfits == row.filled || row.headingCount() > 0);
      return (namesAllValues || (misfits > 0 && row.headingCount() > 1 && row.hasUsualHeadings()))
          && new RowShape(held.getLast()).hasValues()
          && shapes.misfits(row).noneMatch(column -> shapes.recurs(row, column));
    }
    return row.columnsOf(Kind.WORD).count() > 1
        && (misfits > 0
            || row.hasUsualHeadings()
            || !nextTables.isEmpty()
            || row.width() > Math.max(width, shapes.width()));
  }

  private void examineInnerRow(RawRow row, boolean isLast) {
    boolean isSetOff = isSetOff(row) || followsRule;
    int filled = row.filledCellCount();
    int slot = Math.min(filled, RowShape.MAX_COLUMNS);
    boolean isRare = filled < usualCellCount && rowsByCellCount[slot] < MAX_UNUSUAL_ROWS;
    rowsByCellCount[slot] += isRare ? 1 : 0;
    boolean isUnusual = isSetOff || isLast || isRare || hasSuspectStart(row);
    if (isUnusual || dataRowCount == 0 || (filled == 1 && width > 1)) {
      ExtraRow extra = classifyInnerRow(row);
      followsRule = extra != null && extra.role() == Role.RULE && dataRowCount > 0;
      if (extra != null) {
        collect(extra);
        if (extra.role() != Role.ODD_FIRST_ROW) {
          return;
        }
      }
    }
    if (isUnusual) {
      totals.add(row, isLast, isSetOff && dataRowCount > 0);
    } else {
      totals.addOrdinary(row);
    }
    lastDataRow = row;
    dataRowCount++;
  }

  private boolean hasSuspectStart(RawRow row) {
    int column = row.firstFilledColumn();
    int first;
    if (row.findPlainCell(column, firstCell)) {
      first =
          firstCell.kind == null || firstCell.length() == 0 ? ' ' : firstCell.data[firstCell.start];
    } else {
      Cell cell = row.cell(column);
      first = cell == null || cell.text().isEmpty() ? ' ' : cell.text().charAt(0);
    }
    if (first >= 0 && first < isSuspectStart.length && !isSuspectStart[first]) {
      return false;
    }
    Cell cell = row.cell(column);
    String text = cell == null ? "" : withoutMark(cell.strippedText());
    return firstTextsAbove.contains(text) || text.startsWith("# ") || RowShape.isRule(row, 3);
  }

  private @Nullable ExtraRow classifyInnerRow(RawRow raw) {
    boolean isFirst = dataRowCount == 0 && !table.header().isEmpty();
    if (RowShape.isRule(raw, isFirst && raw.filledCellCount() >= width ? 2 : 3)
        && (width > 1 || isFirst)) {
      return new ExtraRow(
          raw, Role.RULE, isFirst || raw.filledCellCount() == 1 || shapes.hasValueColumns());
    }
    RowShape row = new RowShape(raw);
    ExtraRow repeated = findRepeatedHeader(row);
    if (repeated != null) {
      // With --ragged-rows, the title above this header has passed as a short row.
      if (width > 1 && lastDataRow != null && lastDataRow.cells().size() == 1) {
        collect(new ExtraRow(lastDataRow, Role.NOTE, false));
      }
      return repeated;
    }
    if (width > 1 && titleTexts.contains(textsOf(row))) {
      return new ExtraRow(raw, Role.NOTE, true);
    }
    boolean isAmongValues =
        row.kind(row.firstColumn()) == Kind.WORD && shapes.kind(row.firstColumn()).isValue();
    if (isFirst && isAmongValues && row.firstColumn() > 0) {
      return classifyFirstRow(row);
    }
    if (row.filled == 1
        && width > 1
        && row.kind(row.firstColumn()) == Kind.WORD
        && (isShort(row)
            || (isAmongValues
                && (shapes.mainColumns().noneMatch(column -> column < row.firstColumn())
                    || LayoutWords.isSentence(row.firstText())))
            || isSetOff(raw))) {
      return new ExtraRow(raw, Role.NOTE, row.firstText().startsWith("# "));
    }
    if (row.firstText().startsWith("# ") && isAmongValues) {
      return new ExtraRow(raw, Role.NOTE, false);
    }
    return isFirst ? classifyFirstRow(row) : null;
  }

  /** Recognizes a row of units, such as kg, directly below the header. */
  private @Nullable ExtraRow classifyFirstRow(RowShape row) {
    if (shapes.fittingValues(row) > 0) {
      return null;
    }
    // A row of units leaves the text columns empty. If a text column is filled, words such as n/a
    // are therefore missing values and not units.
    boolean hasText = shapes.columns(column -> shapes.kind(column) == Kind.WORD).anyMatch(row::has);
    boolean hasUnit =
        shapes.misfits(row).anyMatch(column -> !shapes.recurs(row, column))
            || (!hasText
                && shapes
                    .valueColumns()
                    .anyMatch(
                        column -> row.text(column).equals("-") && !shapes.recurs(row, column)));
    boolean isComplete =
        hasText
            && !shapes.hasUnusualGap(row)
            && shapes.misfits(row).count() == 1
            && !row.hasUsualHeadings();
    return hasUnit
        ? new ExtraRow(row.raw, isComplete ? Role.ODD_FIRST_ROW : Role.UNITS, false)
        : null;
  }

  private boolean isShort(RowShape row) {
    return table.hasFixedFieldCount() && row.raw.cells().size() < Math.min(width, shapes.width());
  }

  /** Examines the last rows. Call this once, after the last {@link #add}. */
  void finish() {
    long end = nextTables.isEmpty() ? Long.MAX_VALUE : nextTables.get(0).firstLine();
    List<RowShape> last = held.stream().filter(row -> row.line() < end).map(RowShape::new).toList();
    int footer = last.size();
    while (footer > (dataRowCount > 0 || !table.header().isEmpty() ? 0 : 1)
        && mayBeFooter(last.get(footer - 1))) {
      footer--;
    }
    for (int i = 0; i < footer; i++) {
      // A total and an average may end a table in either order.
      boolean isSummary =
          i == footer - 2
              && last.subList(i, footer).stream()
                  .anyMatch(row -> LayoutWords.mentionsAverage(row.firstText()));
      examineInnerRow(last.get(i).raw, i == footer - 1 || isSummary);
    }
    boolean isBelowData = false;
    for (RowShape row : last.subList(footer, last.size())) {
      boolean isSetOff = isSetOff(row.raw) || followsRule;
      followsRule = RowShape.isRule(row.raw, 3);
      if (followsRule) {
        collect(new ExtraRow(row.raw, Role.RULE, true));
      } else if (dataRowCount > 0
          && (row.hasValues() || (row.filled > 1 && !shapes.hasValueColumns()))
          && totals.add(row.raw, true, isSetOff)) {
        isBelowData = true;
      } else {
        ExtraRow note = classifyLastRow(row, isBelowData || isSetOff);
        isBelowData |= note != null;
        isBelowNote |= note != null && note.isCertain();
        if (note != null) {
          collect(note);
        } else if (dataRowCount == 0) {
          examineInnerRow(row.raw, false);
        }
      }
    }
    found.addAll(totals.finish());
  }

  /** Returns whether a last row differs from the data, so that it may be a note or a summary. */
  private boolean mayBeFooter(RowShape row) {
    if (width < 2) {
      return LayoutWords.isRowCount(row.firstText())
          || (isSetOff(row.raw) && LayoutWords.beginsNote(row.firstText()));
    }
    return row.filled == 1
        || isShort(row)
        || shapes.hasUnusualGap(row)
        || row.isFact() && row.firstText().endsWith(":")
        || RowShape.isRule(row.raw, 3)
        || LayoutWords.beginsNote(row.firstText())
        || shapes.misfits(row).anyMatch(column -> column == row.firstColumn() || !row.hasValues());
  }

  /**
   * Recognizes a note or a summary among the last rows.
   *
   * @param isSetOff whether an empty row, a total or a note stands between the row and the data
   */
  private @Nullable ExtraRow classifyLastRow(RowShape row, boolean isSetOff) {
    String text = row.firstText();
    int first = row.firstColumn();
    if (row.filled == 1 && LayoutWords.isRowCount(text)) {
      return new ExtraRow(row.raw, Role.NOTE, width > 1 || isSetOff || text.startsWith("("));
    }
    ExtraRow repeated = findRepeatedHeader(row);
    if (repeated != null) {
      return repeated;
    }
    // Sorting the lines of a file moves a header with a byte order mark to the end.
    if (table.header().isEmpty()
        && text.startsWith("\ufeff")
        && !row.hasValues()
        && shapes.misfits(row).count() > 1) {
      return new ExtraRow(row.raw, Role.MOVED_HEADER, true);
    }
    boolean isWord = row.kind(first) == Kind.WORD;
    boolean isAmongValues = isWord && shapes.kind(first).isValue();
    boolean hasNoValues =
        shapes.valueColumns().noneMatch(column -> column != first && row.kind(column).isValue());
    boolean isNarrow = row.filled == 1 || (width > 2 && row.filled == 2 && text.endsWith(":"));
    boolean isSentence = LayoutWords.isSentence(text);
    boolean isProse = LayoutWords.beginsNote(text) || (isSentence && differsFromColumn(row));
    if (isWord && isNarrow) {
      boolean isApart = isSetOff || isAmongValues || isShort(row);
      boolean isCertain =
          width > 1
              && ((isProse && isApart)
                  || (isSetOff && isAmongValues)
                  || (isSetOff && isShort(row) && isSentence)
                  || isBelowNote
                  || (isProse && width > 2 && text.length() > 100));
      return isApart || isProse || (isSentence && width > 2)
          ? new ExtraRow(row.raw, Role.NOTE, isCertain)
          : null;
    }
    boolean hasWordAmongValues =
        shapes.misfits(row).anyMatch(column -> row.kind(column) == Kind.WORD);
    boolean isSparse = shapes.hasUnusualGap(row) || isShort(row);
    boolean isNote =
        (hasNoValues
                && LayoutWords.beginsNote(text)
                && (isSetOff || isSparse || hasWordAmongValues || !text.matches("\\p{L}+")))
            || (isAmongValues && (isSparse || isSetOff || LayoutWords.isTrailer(text)))
            || (isSetOff
                && (row.isFact()
                    || (hasNoValues && hasWordAmongValues)
                    || (isSparse && row.filled * 2 <= width)));
    return isNote ? new ExtraRow(row.raw, Role.NOTE, false) : null;
  }

  /** Returns whether a sentence is unlike the values above it, which may be sentences too. */
  private boolean differsFromColumn(RowShape row) {
    List<String> values =
        shapes.rows.stream()
            .filter(other -> other.filled > 1 && other.line() < row.line())
            .map(other -> other.text(row.firstColumn()))
            .toList();
    return values.stream().noneMatch(LayoutWords::isSentence)
        || values.stream().allMatch(value -> value.length() * 3 < row.firstText().length() * 2);
  }

  List<ExtraRow> extraRows() {
    return found;
  }

  List<NextTable> nextTables() {
    return nextTables;
  }

  TotalFinder totals() {
    return totals;
  }
}
