package io.nyala.transfer.detect;

import io.nyala.transfer.value.Cell;
import io.nyala.transfer.value.DecimalMark;
import io.nyala.transfer.value.WrittenDate;
import io.nyala.transfer.value.WrittenNumber;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects the statistics of one column from which its type is inferred. Uses constant memory. */
final class ColumnProfile {
  final NumberProfile numbersWithPoint = new NumberProfile();
  final NumberProfile numbersWithComma = new NumberProfile();
  final DateProfile dates = new DateProfile();

  /** The number of values. Blank cells and markers for a missing value are not counted. */
  long valueCount;

  /** The number of values that the file puts in quotes or declares as text. */
  long quotedCount;

  long booleanCount;

  /** The number of values that are JSON arrays or objects. */
  long nestedCount;

  /** Whether the column has no cell at all, not even one that marks a missing value. */
  boolean isEmpty = true;

  @Nullable ExampleValue firstValue;

  /**
   * The first cell whose text stands for a missing value, such as NULL. Blank cells do not count.
   */
  @Nullable ExampleValue firstNullWord;

  @Nullable ExampleValue firstNonBoolean;

  /** The first value whose meaning depends on the decimal mark, such as 1.234. */
  @Nullable ExampleValue firstAmbiguousNumber;

  void add(long line, Cell cell) {
    isEmpty = false;
    if (cell.isMissingValue()) {
      firstNullWord =
          cell.strippedText().isEmpty()
              ? firstNullWord
              : ExampleValue.keepFirst(firstNullWord, line, cell);
      return;
    }
    valueCount++;
    firstValue = ExampleValue.keepFirst(firstValue, line, cell);
    quotedCount += cell.kind() == Cell.Kind.TEXT || cell.kind() == Cell.Kind.QUOTED ? 1 : 0;
    nestedCount += cell.kind() == Cell.Kind.NESTED ? 1 : 0;
    String text = cell.strippedText();
    if (CellClassifier.isBoolean(text)) {
      booleanCount++;
    } else {
      firstNonBoolean = ExampleValue.keepFirst(firstNonBoolean, line, cell);
    }
    WrittenNumber point = WrittenNumber.parse(cell, DecimalMark.POINT);
    boolean isSameWithComma =
        cell.kind() == Cell.Kind.NUMBER || text.chars().allMatch(c -> c >= '0' && c <= '9');
    WrittenNumber comma = isSameWithComma ? point : WrittenNumber.parse(cell, DecimalMark.COMMA);
    numbersWithPoint.add(line, cell, point);
    numbersWithComma.add(line, cell, comma);
    if (point != null && comma != null && point.value().compareTo(comma.value()) != 0) {
      firstAmbiguousNumber = ExampleValue.keepFirst(firstAmbiguousNumber, line, cell);
    }
    dates.add(line, cell, point == null && comma == null ? WrittenDate.parse(text) : null);
  }

  NumberProfile numberProfile(DecimalMark mark) {
    return mark == DecimalMark.POINT ? numbersWithPoint : numbersWithComma;
  }

  /**
   * Returns the decimal mark (point or comma) with which the most values parse as numbers. Returns
   * both marks if there is a tie.
   */
  List<DecimalMark> bestDecimalMarks() {
    long most = Math.max(numbersWithPoint.count(), numbersWithComma.count());
    return Arrays.stream(DecimalMark.values())
        .filter(mark -> numberProfile(mark).count() == most)
        .toList();
  }

  boolean hasOnlyNumbers() {
    NumberProfile best = numberProfile(bestDecimalMarks().get(0));
    return best.count() > 0 && best.firstInvalidValue() == null;
  }

  boolean hasOnlyDates() {
    return dates.dateCount > 0 && dates.firstNonDate == null;
  }
}
