package io.nyala.transfer.detect;

import io.nyala.transfer.read.ReadOptions;
import io.nyala.transfer.value.Cell;
import io.nyala.transfer.value.ColumnRules;
import io.nyala.transfer.value.DatePattern;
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
  final VersionProfile versions = new VersionProfile();
  private final MarkEvidence evidenceOfPoint = new MarkEvidence();
  private final MarkEvidence evidenceOfComma = new MarkEvidence();

  /** The values when they are read with the patterns of {@code --date-pattern}. */
  final DateProfile patternDates = new DateProfile();

  final ColumnRules rules;
  private final ReadOptions options;

  /** Empty until all rows are read. */
  String name = "";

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

  /** The number of such values. */
  long ambiguousCount;

  boolean hasAmbiguousPoint;
  boolean hasAmbiguousComma;

  /** Whether a value other than 0 consists of digits only. */
  boolean hasInteger;

  /** Whether the file marks a value as text although it would not need to. */
  boolean hasMarkedText;

  /** The first number with more than a minus, digits and a point, such as +1, 1,234 or $5. */
  @Nullable ExampleValue firstDecoratedNumber;

  /** With {@code --no-guess}, the first cell that {@link PlainNotation} does not accept. */
  @Nullable ExampleValue firstNotPlain;

  /** The first cell that {@code --null} has made NULL. */
  @Nullable ExampleValue firstDeclaredNull;

  ColumnProfile(ColumnRules rules, ReadOptions options) {
    this.rules = rules;
    this.options = options;
  }

  void add(long line, Cell cell) {
    isEmpty = false;
    if (options.guessesNothing
        && firstNotPlain == null
        && !(options.isHiveText && cell.text().isEmpty())
        && !PlainNotation.accepts(cell, rules, options)) {
      firstNotPlain = new ExampleValue(line, cell.text());
    }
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
    hasMarkedText |= cell.kind() == Cell.Kind.TEXT;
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
    if (point != null && isSameWithComma) {
      hasInteger |= point.value().signum() != 0;
    } else if (point != null || comma != null) {
      addNumberWithMarks(line, cell, point, comma);
    }
    dates.add(line, cell, point == null && comma == null ? WrittenDate.parse(text) : null);
    if (!rules.datePatterns().isEmpty()) {
      patternDates.add(line, cell, DatePattern.parse(rules.datePatterns(), text));
    }
  }

  private void addNumberWithMarks(
      long line, Cell cell, @Nullable WrittenNumber point, @Nullable WrittenNumber comma) {
    String text = cell.strippedText();
    if (firstDecoratedNumber == null
        && (point == null || !text.equals(point.value().toPlainString()))) {
      firstDecoratedNumber = new ExampleValue(line, text);
    }
    if (point != null) {
      versions.add(line, cell, point.value());
    }
    if (point == null || comma == null) {
      evidence(point != null ? DecimalMark.POINT : DecimalMark.COMMA).add(text);
    } else if (point.value().compareTo(comma.value()) != 0) {
      firstAmbiguousNumber = ExampleValue.keepFirst(firstAmbiguousNumber, line, cell);
      ambiguousCount++;
      hasAmbiguousPoint |= point.value().scale() > 0;
      hasAmbiguousComma |= comma.value().scale() > 0;
    } else {
      hasInteger |= point.value().signum() != 0;
    }
  }

  MarkEvidence evidence(DecimalMark mark) {
    return mark == DecimalMark.POINT ? evidenceOfPoint : evidenceOfComma;
  }

  /** Returns whether texts that a number would merge, such as 1.1 and 1.10, probably differ. */
  boolean looksLikeVersions() {
    return versions.looksLikeVersions() && !NameHints.isQuantity(name);
  }

  /**
   * Returns whether a date pattern makes this a column of dates. A pattern for all columns must fit
   * half of the values, or all of them if they are numbers.
   */
  boolean followsPattern() {
    if (rules.isNamed() || patternDates.dateCount == 0) {
      return rules.isNamed() && !rules.datePatterns().isEmpty();
    }
    return hasOnlyNumbers()
        ? patternDates.firstNonDate == null
        : patternDates.dateCount * 2 >= valueCount;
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
