package io.nyala.transfer.detect;

import io.nyala.cli.client.ConsolePrompter;
import io.nyala.transfer.read.CellGrid;
import io.nyala.transfer.read.RawRow;
import io.nyala.transfer.read.ReadOptions;
import io.nyala.transfer.value.Cell;
import io.nyala.transfer.value.DecimalMark;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes rows below the header that are not data: units, repeated headers, totals and notes. A
 * row is skipped automatically only if it is very unlikely to be data; in doubtful cases the user
 * is asked. The user is told about each skipped row.
 */
final class ExtraRowRules {
  private static final Pattern LABEL_OF_TOTALS_ROW =
      Pattern.compile(
          "(?iu)((grand|sub)[ -]?)?(totals?|totale|totaal|total "
              + "général|sum|summe|somme|suma|gesamt(summe|ergebnis)?|zwischensumme|insgesamt|итого|合计|合計)\\h*:?");
  private static final Pattern NOTE_TEXT =
      Pattern.compile("(?s)(```|[*#©]\\h*\\p{L}).*|.*:(\\h.*)?|\\S+(\\h+\\S+){3}.*");
  private static final Pattern MISSING_VALUE_WORD =
      Pattern.compile("(?i)n/?a|n\\.a\\.|none|unknown|[-–?.]+|#.+");

  /**
   * Sums each column over the rows above a given row. The sums are computed twice: once with the
   * point as the decimal mark, and once with the comma.
   */
  interface ColumnSums {
    Map<DecimalMark, double[]> above(RawRow row) throws IOException;
  }

  private final @Nullable RawRow header;
  private final Set<Integer> typedColumnIndexes;
  private final Set<Integer> textColumns = new HashSet<>();
  private final boolean hasFixedFieldCount;
  private final int headerCellCount;
  private final ConsolePrompter console;
  private final ReadOptions.@Nullable ExtraRows extraRowsOption;
  private @Nullable Boolean skipsRepeatedHeaders;
  private boolean hasWarnedOfSubtotal;

  /**
   * Creates the rules for a table.
   *
   * @param sample the first rows below the header
   */
  ExtraRowRules(
      @Nullable RawRow header,
      List<RawRow> sample,
      CellGrid grid,
      ReadOptions options,
      ConsolePrompter console) {
    this.header = header;
    this.typedColumnIndexes =
        CellClassifier.typedColumns(sample.size() > 1 ? sample.subList(1, sample.size()) : sample);
    this.hasFixedFieldCount = grid.hasFixedFieldCount();
    this.headerCellCount =
        header != null ? header.filledCellCount() : sample.get(0).filledCellCount();
    this.console = console;
    this.extraRowsOption = options.extraRows;
    // In a very short table, the rows below the first row may all be totals or notes. The first row
    // therefore also decides which columns hold typed values (numbers, dates or booleans).
    if (!sample.isEmpty() && sample.size() < 5) {
      typedColumnIndexes.addAll(CellClassifier.typedColumns(sample.subList(0, 1)));
    }
    for (int column = 0; !sample.isEmpty() && column < sample.get(0).usedWidth(); column++) {
      if (!typedColumnIndexes.contains(column) && sample.get(0).cell(column) != null) {
        textColumns.add(column);
      }
    }
  }

  /** Returns whether to skip the first row below the header, because it lists units such as kg. */
  boolean shouldSkipAsUnitsRow(RawRow row) {
    // A row of units leaves the text columns empty. If a text column is filled, words such as n/a
    // are therefore missing values and not units.
    boolean hasText = textColumns.stream().anyMatch(column -> row.cell(column) != null);
    boolean hasUnit = false;
    for (int column : typedColumnIndexes) {
      Cell cell = row.cell(column);
      if (CellClassifier.isTypedValue(cell)) {
        return false;
      }
      hasUnit |=
          CellClassifier.isWord(cell)
              && !(hasText && MISSING_VALUE_WORD.matcher(cell.strippedText()).matches());
    }
    return hasUnit && header != null && decideToSkip(row, "units or more column names", false);
  }

  /**
   * Returns whether to skip a row because it repeats the header. Also warns the user about the
   * first row that looks like a subtotal.
   */
  boolean shouldSkipAsRepeatedHeader(RawRow row) {
    if (header != null && headerCellCount > 1 && row.cells().equals(header.cells())) {
      if (skipsRepeatedHeaders == null) {
        skipsRepeatedHeaders =
            decideToSkip(row, "a repetition of the header", !typedColumnIndexes.isEmpty());
      }
      return skipsRepeatedHeaders;
    }
    if (!hasWarnedOfSubtotal
        && extraRowsOption != ReadOptions.ExtraRows.KEEP
        && hasTotalLabel(row)) {
      hasWarnedOfSubtotal = true;
      console.note(
          "The row in "
              + row.describe()
              + " may be a total, but is read as data. Use --skip-line "
              + row.line()
              + " to leave it out");
    }
    return false;
  }

  /**
   * Finds the footer (totals and notes) among the last rows of a file. Returns how many of the
   * given rows precede the footer.
   *
   * @param hasDataAbove whether data rows precede the given rows
   */
  int countDataRows(List<RawRow> last, boolean hasDataAbove, ColumnSums sums) throws IOException {
    int start = last.size();
    while (headerCellCount > 1
        && start > (hasDataAbove ? 0 : 1)
        && mayBeFooter(last.get(start - 1))) {
      start--;
    }
    for (int i = start; i < last.size() && extraRowsOption != ReadOptions.ExtraRows.KEEP; i++) {
      if (beginsFooter(last.get(i), hasDataAbove || i > 1, sums)) {
        for (RawRow row : last.subList(i + 1, last.size())) {
          console.note("Skipped " + row.describe() + " below the data");
        }
        return i;
      }
    }
    return last.size();
  }

  private boolean mayBeFooter(RawRow row) {
    return isNote(row) || hasTotalLabel(row) || hasOnlyNumbers(row);
  }

  private boolean beginsFooter(RawRow row, boolean hasSeveralRowsAbove, ColumnSums sums)
      throws IOException {
    int first = row.firstFilledColumn();
    if (hasTotalLabel(row)) {
      // A total that has the same layout as the data rows may be data, as in the result of GROUP BY
      // ROLLUP. Only a total with a different layout is skipped without a question.
      boolean hasOtherLayout =
          typedColumnIndexes.contains(first)
              || row.filledCellCount() < headerCellCount
              || row.followsBlankRow();
      return decideToSkip(row, "a total", hasOtherLayout && containsColumnSum(row, sums));
    }
    if (hasOnlyNumbers(row)) {
      return hasSeveralRowsAbove
          && containsColumnSum(row, sums)
          && decideToSkip(row, "a total", false);
    }
    boolean isSetOffFromData = row.followsBlankRow() || typedColumnIndexes.contains(first);
    boolean isSentence = NOTE_TEXT.matcher(row.cell(first).strippedText()).matches();
    boolean isShort = hasFixedFieldCount && row.cells().size() < headerCellCount;
    boolean isCertain =
        (isSentence && (isSetOffFromData || isShort))
            || (row.followsBlankRow() && typedColumnIndexes.contains(first));
    return (isSetOffFromData || isShort || (isSentence && headerCellCount > 2))
        && decideToSkip(row, "a note", isCertain);
  }

  private boolean isNote(RawRow row) {
    Cell first = row.cell(row.firstFilledColumn());
    int filled = row.filledCellCount();
    return CellClassifier.isWord(first)
        && (filled == 1
            || (filled == 2 && headerCellCount > 2 && first.strippedText().endsWith(":")));
  }

  private boolean hasTotalLabel(RawRow row) {
    String label = row.cell(row.firstFilledColumn()).text();
    return !typedColumnIndexes.isEmpty()
        && label.length() < 20
        && LABEL_OF_TOTALS_ROW.matcher(label.strip()).matches();
  }

  private boolean hasOnlyNumbers(RawRow row) {
    return !textColumns.isEmpty()
        && row.cells().stream()
            .allMatch(
                cell -> cell == null || !CellClassifier.parseNumberWithEachMark(cell).isEmpty())
        && textColumns.stream().allMatch(column -> row.cell(column) == null);
  }

  /**
   * Returns whether some number in the row equals the sum of its column above the row. The sum is
   * rounded to the precision of that number.
   */
  private static boolean containsColumnSum(RawRow row, ColumnSums columnSums) throws IOException {
    Map<DecimalMark, double[]> sums = columnSums.above(row);
    for (int column = 0; column < row.usedWidth(); column++) {
      Cell cell = row.cell(column);
      for (Map.Entry<DecimalMark, BigDecimal> number :
          CellClassifier.parseNumberWithEachMark(cell == null ? Cell.NULL : cell).entrySet()) {
        double value = number.getValue().doubleValue();
        double tolerance = number.getValue().ulp().doubleValue() / 2 + Math.abs(value) * 1e-9;
        if (value != 0 && Math.abs(sums.get(number.getKey())[column] - value) <= tolerance) {
          return true;
        }
      }
    }
    return false;
  }

  /**
   * Decides whether to skip a row that may not be data. {@code meaning} says what the row seems to
   * be, such as "a total". The option {@code --extra-rows} decides if it is given. Otherwise the
   * row is skipped if {@code isCertain} is true, and the user is asked if {@code isCertain} is
   * false.
   */
  private boolean decideToSkip(RawRow row, String meaning, boolean isCertain) {
    boolean skips =
        extraRowsOption == ReadOptions.ExtraRows.SKIP || (extraRowsOption == null && isCertain);
    if (extraRowsOption == null && !isCertain) {
      skips =
          console.ask(
              "The row in " + row.describe() + " may be " + meaning,
              List.of(
                  new ConsolePrompter.Choice<>("leave it out", "--extra-rows skip", true),
                  new ConsolePrompter.Choice<>("it is data", "--extra-rows keep", false)));
      hasWarnedOfSubtotal = true;
    } else if (skips) {
      console.note(
          "Skipped " + row.describe() + " as " + meaning + ". Use --extra-rows keep to import it");
    }
    return skips;
  }
}
