package io.nyala.transfer.detect;

import io.nyala.transfer.read.RawRow;
import io.nyala.transfer.value.Cell;
import io.nyala.transfer.value.DecimalMark;
import io.nyala.transfer.value.WrittenDate;
import io.nyala.transfer.value.WrittenNumber;
import java.math.BigDecimal;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Classifies cells as typed values (numbers, dates and booleans) or as words (other text). Data
 * rows usually contain typed values, whereas titles, headers and notes contain words.
 */
final class CellClassifier {
  private CellClassifier() {}

  /** Returns whether the cell looks like a number, a date or a boolean. */
  static boolean isTypedValue(@Nullable Cell cell) {
    if (cell == null) {
      return false;
    }
    String text = cell.strippedText();
    boolean mayBeNumber = cell.kind() != Cell.Kind.TEXT;
    return (mayBeNumber
            && (isBoolean(text)
                || !parseNumberWithEachMark(cell).isEmpty()
                || WrittenNumber.parseNanOrInfinity(text) != null))
        || WrittenDate.parse(text) != null;
  }

  /**
   * Returns whether the cell holds plain text: neither a typed value nor a marker for a missing
   * value.
   */
  static boolean isWord(@Nullable Cell cell) {
    return cell != null && !cell.isMissingValue() && !isTypedValue(cell);
  }

  static boolean isBoolean(String text) {
    return text.equalsIgnoreCase("true") || text.equalsIgnoreCase("false");
  }

  static boolean hasOnlyWords(RawRow row) {
    return row.cells().stream().noneMatch(CellClassifier::isTypedValue);
  }

  /**
   * Parses the cell as a number with each decimal mark (point and comma), and returns the
   * successful results.
   */
  static Map<DecimalMark, BigDecimal> parseNumberWithEachMark(Cell cell) {
    Map<DecimalMark, BigDecimal> numbers = new EnumMap<>(DecimalMark.class);
    for (DecimalMark mark : DecimalMark.values()) {
      WrittenNumber number = WrittenNumber.parse(cell, mark);
      if (number != null) {
        numbers.put(mark, number.value());
      }
    }
    return numbers;
  }

  /** Returns the columns in which the rows have more typed values than words. */
  static Set<Integer> typedColumns(List<RawRow> rows) {
    Set<Integer> columns = new HashSet<>();
    int width = rows.stream().mapToInt(RawRow::usedWidth).max().orElse(0);
    for (int column = 0; column < width; column++) {
      int balance = 0;
      for (RawRow row : rows) {
        balance += isTypedValue(row.cell(column)) ? 1 : isWord(row.cell(column)) ? -1 : 0;
      }
      if (balance > 0) {
        columns.add(column);
      }
    }
    return columns;
  }
}
