package io.nyala.transfer.layout;

import io.nyala.transfer.layout.ColumnSums.Numbers;
import io.nyala.transfer.layout.RowShape.Kind;
import io.nyala.transfer.plain.PlainCell;
import io.nyala.transfer.plain.PlainValues;
import io.nyala.transfer.read.RawRow;
import io.nyala.transfer.value.Cell;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds totals: in the last rows, between the data, and above the rows that they sum. The evidence
 * is a label, a form unlike the data, and numbers that are the {@link ColumnSums sums} of other
 * rows. Without a label, the sums must be too exact to be chance.
 *
 * <p>Parsing every number of a large file is slow. The sums therefore stop after the first rows,
 * and {@link #needsAllSums} tells whether a later row makes it worthwhile to start again.
 */
final class TotalFinder {
  private static final int MAX_EXAMINED_CELLS = 50_000;
  private static final int MAX_LABEL_COLUMNS = 4;

  /** Every row of a large file is searched for a label in this many columns. */
  private static final int MAX_WATCHED_COLUMNS = 2;

  /**
   * A total of gains and losses is no larger than an ordinary value. Up to this many numbers, a
   * file is summed only to rule out such a total.
   */
  private static final int MAX_NUMBERS_TO_SUM_WITHOUT_HINT = 500_000;

  /** The evidence that a first or last row needs. Inner rows need more, because they are many. */
  private static final double BITS_FOR_OUTER_ROW = 5.5;

  private static final double BITS_FOR_INNER_ROW = 13;
  private static final double BITS_OF_UNUSUAL_FORM = 5;

  /**
   * If more ordinary rows are labelled Total, the word is a category, as in official statistics,
   * unless they close groups of different items.
   */
  private static final int MAX_ORDINARY_TOTALS = 10;

  private enum Label {
    NONE,
    /** A word for a total among other words. */
    MENTION,
    EXACT
  }

  /** A row that may be a total, with the sums of the rows below it. */
  private record Opening(RawRow row, Numbers numbers, Label label, ColumnSums below) {}

  private final ColumnShapes shapes;
  private final ExtraRowRules.Table table;
  private final int[] numberColumns;
  private final int[] labelColumns;
  private final int[] watchedColumns;
  private final int[] allColumns;
  private final boolean sumsAllRows;
  private final Map<String, Label> labels = new HashMap<>();
  private final List<ExtraRow> totals = new ArrayList<>();

  /** Totals whose rows have the form of data, and whose label is not the word subtotal. */
  private final List<ExtraRow> ordinaryTotals = new ArrayList<>();

  /**
   * The texts directly above the labels of ordinary totals. In a list of categories they repeat.
   */
  private final Set<String> itemsAboveTotals = new HashSet<>();

  /** Consecutive sums of groups, each of which alone may be chance. */
  private final List<Opening> chain = new ArrayList<>();

  private final PlainCell plain = new PlainCell();
  private final PlainValues parser = new PlainValues();

  private double chainBits;
  private int previousCellCount;

  private final ColumnSums all;
  private ColumnSums group;
  private @Nullable Opening firstRow;
  private @Nullable Opening openGroup;
  private @Nullable RawRow firstLabelledRow;
  private long ordinaryLabelCount;
  private long cellsToExamine = MAX_EXAMINED_CELLS;
  private @Nullable RawRow previousRow;
  private long skippedRowCount;
  private boolean hasManySubtotals;
  private boolean needsAllSums;

  TotalFinder(ExtraRowRules.Table table, boolean sumsAllRows) {
    this.shapes = table.shapes();
    this.table = table;
    this.numberColumns =
        shapes
            .columns(
                column -> shapes.rows.stream().anyMatch(row -> row.kind(column) == Kind.NUMBER))
            .toArray();
    this.labelColumns =
        shapes
            .columns(column -> column < 2 || shapes.kind(column) != Kind.NUMBER)
            .limit(MAX_LABEL_COLUMNS)
            .toArray();
    this.watchedColumns =
        shapes
            .columns(column -> column == 0 || shapes.kind(column) == Kind.WORD)
            .limit(MAX_WATCHED_COLUMNS)
            .toArray();
    this.all = new ColumnSums(numberColumns.length);
    this.group = new ColumnSums(numberColumns.length);
    this.sumsAllRows = sumsAllRows;
    this.allColumns = shapes.columns(column -> true).toArray();
  }

  /** Takes an inner row whose form is like that of the others. */
  void addOrdinary(RawRow row) {
    if (cellsToExamine > 0
        || numberColumns.length == 0
        || (isLabelRare() && mayBeginWithTotal(row))) {
      add(row, false, false);
    } else if (sumsAllRows) {
      addData(row, new Numbers(row, numberColumns, plain, parser), Label.NONE, false);
    } else {
      skippedRowCount++;
    }
  }

  private boolean mayBeginWithTotal(RawRow row) {
    for (int column : watchedColumns) {
      if (row.findPlainCell(column, plain)
          ? LayoutWords.mayBeginWithTotal(plain)
          : !row.isEmpty(column) && LayoutWords.mayBeginWithTotal(row.cell(column).text())) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether few ordinary rows are labelled as totals, so that the label is no category. */
  private boolean isLabelRare() {
    return hasManySubtotals || ordinaryLabelCount <= MAX_ORDINARY_TOTALS;
  }

  /** Returns whether a row may be a total of rows that were not summed. */
  boolean needsAllSums() {
    return needsAllSums;
  }

  /**
   * Takes a row that is unusual or among the last rows.
   *
   * @param isLast whether only notes follow
   * @param isSetOff whether an empty row or a dividing line stands above the row
   * @return whether the row may be a total
   */
  boolean add(RawRow row, boolean isLast, boolean isSetOff) {
    if (numberColumns.length == 0) {
      // Amounts with a unit, and durations, cannot be summed here.
      boolean isTotal =
          isLast
              && labelOf(row) == Label.EXACT
              && new RowShape(row).texts().stream().anyMatch(text -> text.matches(".{0,4}\\d.*"));
      if (isTotal) {
        report(row, Label.EXACT, true, false);
      }
      return isTotal;
    }
    Numbers numbers = new Numbers(row, numberColumns, plain, parser);
    Label label = labelOf(row);
    if (cellsToExamine <= 0 && !sumsAllRows) {
      skippedRowCount++;
      boolean isExceeded = all.isExceededBy(numbers);
      boolean isLabelled = label != Label.NONE && isLabelRare();
      needsAllSums |=
          isLast
              ? isExceeded
                  || isLabelled
                  || (!numbers.isEmpty() && lacksLabel(row))
                  || isLabelledAverage(row)
              : isExceeded || (isLabelled && label == Label.EXACT);
      needsAllSums = needsAllSums || (all.hasMixedSigns(numbers) && mayBeBalance(row, isLast));
      return false;
    }
    boolean hasTotals = !totals.isEmpty() || (!ordinaryTotals.isEmpty() && isLabelRare());
    cellsToExamine -= hasTotals ? 0 : numberColumns.length + labelColumns.length;
    if (numbers.isEmpty() && label == Label.NONE) {
      previousRow = row;
      return false;
    }
    if (label != Label.NONE && !isUnusual(row, isSetOff)) {
      ordinaryLabelCount++;
    }
    int cellCount = row.filledCellCount();
    boolean dropsLabel = cellCount < previousCellCount;
    previousCellCount = cellCount;
    if (previousRow != null
        && (isTotal(row, numbers, label, isLast, isSetOff)
            || completesChain(row, numbers, dropsLabel))) {
      chain.clear();
      group = new ColumnSums(numberColumns.length);
      return true;
    }
    addData(row, numbers, label, isSetOff);
    return false;
  }

  /** Returns whether it is worthwhile to compare a row with the sums of gains and losses. */
  private boolean mayBeBalance(RawRow row, boolean isLast) {
    RowShape shape = new RowShape(row);
    return isLast
        ? hasFirstGap(shape)
            || skippedRowCount * numberColumns.length < MAX_NUMBERS_TO_SUM_WITHOUT_HINT
        : hasFirstGap(shape) && lacksLabel(row);
  }

  private boolean isLabelledAverage(RawRow row) {
    return wordsOf(row).anyMatch(LayoutWords::mentionsAverage);
  }

  private static Stream<String> wordsOf(RawRow row) {
    RowShape shape = new RowShape(row);
    return shape.columnsOf(Kind.WORD).mapToObj(shape::text);
  }

  private boolean isTotal(
      RawRow row, Numbers numbers, Label label, boolean isLast, boolean isSetOff) {
    long addends = Math.max(all.matchedAddends(numbers), group.matchedAddends(numbers));
    if (isLast
        && label == Label.NONE
        && ((addends > 1 && wordsOf(row).anyMatch(LayoutWords::mayLabelSum))
            || (all.matchesAverage(numbers) && isLabelledAverage(row)))) {
      report(row, label, false, false);
      return true;
    }
    if (addends == 0 && label == Label.NONE) {
      return false;
    }
    boolean isUnusual = isUnusual(row, isSetOff);
    double bits = Math.max(all.evidence(numbers), group.evidence(numbers));
    boolean isNumbered = numberColumns[0] == 0 && all.continuesCount(numbers);
    boolean isTotal =
        switch (label) {
          case EXACT ->
              addends > 0 || isLast || (isUnusual && !numbers.isEmpty() && !isAboveGroup());
          case MENTION ->
              addends > 0
                  || (isUnusual && isLast)
                  || (isLast && all.rowCount() > 2 && all.isExceededBy(numbers));
          case NONE ->
              (isUnusual
                      && isLast
                      && addends > 1
                      && !isNumbered
                      && lacksLabel(row)
                      && row.usedWidth() > 1)
                  || bits + (isUnusual && bits > 0 ? BITS_OF_UNUSUAL_FORM : 0)
                      >= ((isLast || !totals.isEmpty()) && (isUnusual || !isNumbered)
                          ? BITS_FOR_OUTER_ROW
                          : BITS_FOR_INNER_ROW);
        };
    if (isTotal) {
      boolean isCertain =
          isLast
              && all.matchedAddends(numbers) > 0
              && (label == Label.EXACT
                  ? cannotBeData(row, isSetOff, addends)
                  : bits > BITS_FOR_INNER_ROW
                      && isMostlyEmpty(row)
                      && cannotBeData(row, false, addends));
      report(row, label, isUnusual, isCertain);
      if (label != Label.NONE && addends > 0 && previousRow != null) {
        noteItemAbove(row, previousRow);
      }
    }
    return isTotal;
  }

  /**
   * Follows rows that each equal the sum since the one before. Returns whether they are subtotals.
   */
  private boolean completesChain(RawRow row, Numbers numbers, boolean dropsLabel) {
    ColumnSums sinceLast = chain.isEmpty() ? group : chain.get(chain.size() - 1).below();
    double bits = sinceLast.evidence(numbers);
    if (bits <= 0 && !(dropsLabel && sinceLast.matchedAddends(numbers) > 0)) {
      if (!chain.isEmpty()) {
        sinceLast.add(numbers);
      }
      return false;
    }
    chainBits =
        (chain.isEmpty() ? 0 : chainBits)
            + Math.max(0, bits)
            + (dropsLabel && bits > 0 ? BITS_OF_UNUSUAL_FORM : 0);
    if (chain.isEmpty() || chainBits < BITS_FOR_INNER_ROW) {
      chain.add(new Opening(row, numbers, Label.NONE, new ColumnSums(numberColumns.length)));
      return false;
    }
    for (Opening subtotal : chain) {
      all.remove(subtotal.numbers());
      report(subtotal.row(), Label.NONE, false, false);
    }
    report(row, Label.NONE, false, false);
    return true;
  }

  private boolean isAboveGroup() {
    return firstRow != null && firstRow.label() != Label.NONE;
  }

  private void report(RawRow row, Label label, boolean isUnusual, boolean isCertain) {
    if (table.isExport() && label == Label.NONE && !lacksLabel(row) && !isLabelledAverage(row)) {
      return; // Sums that match by chance must not keep an export from coming back.
    }
    ExtraRow total = new ExtraRow(row, ExtraRow.Role.TOTAL, isCertain);
    boolean isSubtotal = total.description().matches("(?is).*(sub.?tota|zwischensumme|小计|小計|소계).*");
    boolean isOrdinary = label != Label.NONE && !isUnusual && !isSubtotal;
    firstLabelledRow = firstLabelledRow == null && isOrdinary ? row : firstLabelledRow;
    List<ExtraRow> list = isOrdinary ? ordinaryTotals : totals;
    list.add(list.size() < ExtraRow.MAX_DESCRIBED_ROWS ? total : total.withoutText());
  }

  /** Tells subtotals, which close groups of different items, from the category Total. */
  private void noteItemAbove(RawRow total, RawRow above) {
    if (hasManySubtotals || ordinaryTotals.size() > 4 * MAX_ORDINARY_TOTALS) {
      return;
    }
    RowShape shape = new RowShape(total);
    shape
        .columnsOf(Kind.WORD)
        .filter(column -> LayoutWords.mentionsTotal(shape.text(column)))
        .findFirst()
        .ifPresent(column -> itemsAboveTotals.add(new RowShape(above).text(column)));
    hasManySubtotals =
        itemsAboveTotals.size() * 2L > Math.max(MAX_ORDINARY_TOTALS, ordinaryLabelCount);
  }

  private void addData(RawRow row, Numbers numbers, Label label, boolean isSetOff) {
    if (label != Label.NONE) {
      closeGroup();
      firstLabelledRow = firstLabelledRow == null && label == Label.EXACT ? row : firstLabelledRow;
    }
    if (firstRow == null) {
      firstRow = new Opening(row, numbers, label, new ColumnSums(numberColumns.length));
    } else if (label != Label.EXACT) {
      firstRow.below().add(numbers);
    }
    if (label != Label.NONE) {
      openGroup = new Opening(row, numbers, label, new ColumnSums(numberColumns.length));
    } else if (openGroup != null) {
      openGroup.below().add(numbers);
    }
    if (isSetOff) {
      group = new ColumnSums(numberColumns.length);
    }
    all.add(numbers);
    group.add(numbers);
    previousRow = row;
  }

  /** Reports the last labelled row if it is the total of the rows that followed it. */
  private void closeGroup() {
    if (openGroup != null && openGroup.below().matchedAddends(openGroup.numbers()) > 1) {
      report(openGroup.row(), openGroup.label(), isUnusual(openGroup.row(), false), false);
    }
    openGroup = null;
  }

  /** Returns the totals, after the last row has been added. */
  List<ExtraRow> finish() {
    closeGroup();
    if (firstRow != null) {
      ColumnSums below = firstRow.below();
      boolean isUnusual = isUnusual(firstRow.row(), false);
      double bits = below.evidence(firstRow.numbers());
      needsAllSums |= skippedRowCount > 0 && below.isExceededBy(firstRow.numbers());
      if ((bits > 0 && bits + (isUnusual ? BITS_OF_UNUSUAL_FORM : 0) >= BITS_FOR_OUTER_ROW + 1)
          || (firstRow.label() != Label.NONE && below.matchedAddends(firstRow.numbers()) > 1)
          || (firstRow.label() == Label.EXACT && isUnusual)
          || (firstRow.label() != Label.NONE && below.isToppedBy(firstRow.numbers()))) {
        report(firstRow.row(), firstRow.label(), isUnusual, false);
      }
    }
    List<ExtraRow> found = new ArrayList<>(totals);
    if (isLabelRare()) {
      found.addAll(ordinaryTotals);
    }
    return found;
  }

  /**
   * Returns the first row that is labelled as a total but may be read as data; null if there is
   * none.
   */
  @Nullable RawRow firstLabelledRow() {
    return firstLabelledRow;
  }

  private Label labelOf(RawRow row) {
    Label best = Label.NONE;
    for (int column : row.filledCellCount() * 2 <= allColumns.length ? allColumns : labelColumns) {
      if (row.findPlainCell(column, plain) && !LayoutWords.mayMentionTotal(plain)) {
        continue;
      }
      Cell cell = row.cell(column);
      if (cell != null && cell.text().codePoints().limit(4).anyMatch(Character::isLetter)) {
        if (labels.size() > 1000) {
          labels.clear();
        }
        Label label =
            labels.computeIfAbsent(
                cell.text(),
                text ->
                    !LayoutWords.mentionsTotal(text)
                        ? Label.NONE
                        : LayoutWords.isTotal(text) ? Label.EXACT : Label.MENTION);
        best = label.compareTo(best) > 0 ? label : best;
      }
    }
    return best;
  }

  private boolean isUnusual(RawRow row, boolean isSetOff) {
    RowShape shape = new RowShape(row);
    return isSetOff || shapes.hasUnusualGap(shape) || hasLabelAmongValues(shape);
  }

  private boolean hasLabelAmongValues(RowShape row) {
    return shapes.kind(row.firstColumn()).isValue() && row.kind(row.firstColumn()) == Kind.WORD;
  }

  private boolean isMostlyEmpty(RawRow row) {
    return shapes.mainColumns().count() > 3
        && row.filledCellCount() * 2L <= shapes.mainColumns().count();
  }

  private boolean lacksLabel(RawRow row) {
    return new RowShape(row).columnsOf(Kind.WORD).findAny().isEmpty()
        && shapes.columns(column -> shapes.kind(column) != Kind.NUMBER).anyMatch(row::isEmpty);
  }

  /**
   * Returns whether the form of a total rules out that it is a row of data. A query with ROLLUP
   * also leaves cells of its total empty, so a gap counts only in a column that has no other gaps,
   * and not if a program has quoted the label like the other text.
   */
  private boolean cannotBeData(RawRow row, boolean isSetOff, long addends) {
    RowShape shape = new RowShape(row);
    Cell label = row.cell(shape.firstColumn());
    boolean isQuoted = table.isCsv() && label != null && label.kind() == Cell.Kind.TEXT;
    return isSetOff
        || hasLabelAmongValues(shape)
        || (hasFirstGap(shape) && !isQuoted && addends > 2);
  }

  /** Returns whether the row leaves a column empty that all earlier rows of the sample fill. */
  private boolean hasFirstGap(RowShape row) {
    return shapes
        .columns(column -> !row.has(column))
        .anyMatch(
            column ->
                shapes.rows.stream()
                    .allMatch(other -> other.line() >= row.line() || other.has(column)));
  }
}
