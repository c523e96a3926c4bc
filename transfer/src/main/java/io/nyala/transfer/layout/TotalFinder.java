package io.nyala.transfer.layout;

import io.nyala.transfer.layout.ColumnSums.Numbers;
import io.nyala.transfer.layout.RowShape.Kind;
import io.nyala.transfer.plain.PlainCell;
import io.nyala.transfer.plain.PlainValues;
import io.nyala.transfer.read.RawRow;
import io.nyala.transfer.value.Cell;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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

  /** The evidence that a first or last row needs. Inner rows need more, because they are many. */
  private static final double BITS_FOR_OUTER_ROW = 5.5;

  private static final double BITS_FOR_INNER_ROW = 13;
  private static final double BITS_OF_UNUSUAL_FORM = 5;

  /**
   * If more ordinary rows are labelled Total, the word is a category, as in official statistics.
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
  private final boolean isCsv;
  private final int[] numberColumns;
  private final int[] labelColumns;
  private final int[] allColumns;
  private final boolean sumsAllRows;
  private final Map<String, Label> labels = new HashMap<>();
  private final List<ExtraRow> totals = new ArrayList<>();

  /** Totals whose rows have the form of data, and whose label is not the word subtotal. */
  private final List<ExtraRow> ordinaryTotals = new ArrayList<>();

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
  private boolean hasSkippedRows;
  private boolean needsAllSums;

  TotalFinder(ColumnShapes shapes, boolean isCsv, boolean sumsAllRows) {
    this.shapes = shapes;
    this.isCsv = isCsv;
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
    this.all = new ColumnSums(numberColumns.length);
    this.group = new ColumnSums(numberColumns.length);
    this.sumsAllRows = sumsAllRows;
    this.allColumns = shapes.columns(column -> true).toArray();
  }

  /** Takes an inner row whose form is like that of the others. */
  void addOrdinary(RawRow row) {
    if (cellsToExamine > 0 || numberColumns.length == 0) {
      add(row, false, false);
    } else if (sumsAllRows) {
      addData(row, new Numbers(row, numberColumns, plain, parser), Label.NONE, false);
    } else {
      hasSkippedRows = true;
    }
  }

  /** Returns whether few ordinary rows are labelled as totals, so that the label is no category. */
  boolean isLabelRare() {
    return ordinaryLabelCount <= MAX_ORDINARY_TOTALS;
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
      hasSkippedRows = true;
      boolean isExceeded = all.isExceededBy(numbers);
      boolean isLabelled = label != Label.NONE && isLabelRare();
      needsAllSums |=
          isLast
              ? isExceeded || isLabelled || (!numbers.isEmpty() && lacksLabel(row))
              : isExceeded || (isLabelled && label == Label.EXACT);
      return false;
    }
    cellsToExamine -= totals.isEmpty() ? numberColumns.length + labelColumns.length : 0;
    if (numbers.isEmpty() && label == Label.NONE) {
      return false;
    }
    if (label != Label.NONE && !isUnusual(row, isSetOff)) {
      ordinaryLabelCount++;
    }
    int cellCount = row.filledCellCount();
    boolean dropsLabel = cellCount < previousCellCount;
    previousCellCount = cellCount;
    if (firstRow != null
        && (isTotal(row, numbers, label, isLast, isSetOff)
            || completesChain(row, numbers, dropsLabel))) {
      chain.clear();
      group = new ColumnSums(numberColumns.length);
      return true;
    }
    addData(row, numbers, label, isSetOff);
    return false;
  }

  private boolean isTotal(
      RawRow row, Numbers numbers, Label label, boolean isLast, boolean isSetOff) {
    long addends = Math.max(all.matchedAddends(numbers), group.matchedAddends(numbers));
    if (addends == 0 && label == Label.NONE) {
      return false;
    }
    boolean isUnusual = isUnusual(row, isSetOff);
    double bits = Math.max(all.evidence(numbers), group.evidence(numbers));
    boolean isTotal =
        switch (label) {
          case EXACT ->
              addends > 0 || isLast || (isUnusual && !numbers.isEmpty() && !isAboveGroup());
          case MENTION -> addends > 1 || (isUnusual && (addends > 0 || isLast));
          case NONE ->
              (isUnusual && isLast && addends > 1 && lacksLabel(row) && row.usedWidth() > 1)
                  || bits + (isUnusual && bits > 0 ? BITS_OF_UNUSUAL_FORM : 0)
                      >= (isLast || !totals.isEmpty() ? BITS_FOR_OUTER_ROW : BITS_FOR_INNER_ROW);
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
    ExtraRow total = new ExtraRow(row, ExtraRow.Role.TOTAL, isCertain);
    boolean isSubtotal = total.description().matches("(?is).*(sub.?tota|zwischensumme|小计|小計|소계).*");
    (label == Label.NONE || isUnusual || isSubtotal ? totals : ordinaryTotals).add(total);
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
      needsAllSums |= hasSkippedRows && below.isExceededBy(firstRow.numbers());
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
   * Returns the first row that is labelled as a total but was summed as data; null if there is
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
    boolean isQuoted = isCsv && label != null && label.kind() == Cell.Kind.TEXT;
    boolean hasOnlyGap =
        shapes
            .columns(column -> !shape.has(column))
            .anyMatch(
                column ->
                    shapes.rows.stream()
                        .allMatch(other -> other.line() >= row.line() || other.has(column)));
    return isSetOff || hasLabelAmongValues(shape) || (hasOnlyGap && !isQuoted && addends > 2);
  }
}
