package io.nyala.semantics.kernel.date;

import io.nyala.semantics.EvaluationContext;
import io.nyala.semantics.kernel.date.SqlDatePattern.Element;
import io.nyala.semantics.value.ByteRange;
import io.nyala.semantics.value.BytesBuilder;
import io.nyala.semantics.value.NullFlag;
import io.nyala.semantics.value.TimestampHolder;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.TextStyle;
import java.time.temporal.ChronoField;
import java.time.temporal.IsoFields;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Implements CAST … FORMAT. An instance caches the compiled pattern for one such cast in an
 * expression. Not thread-safe.
 *
 * <p>The {@code castFormat} methods ignore their first argument, the name of the target type. The
 * planner needs that argument only to determine the result type.
 */
public final class SqlDateFormat {
  private static final int LONGEST_MONTH_OR_DAY_NAME_LENGTH = "September".length();

  private @Nullable SqlDatePattern compiledPattern;

  /**
   * Checks that a pattern is valid for the direction of the cast, and throws otherwise.
   *
   * @param isCastToText true if the cast formats a date or timestamp; false if the cast parses a
   *     text
   */
  public static void validatePattern(String pattern, boolean isCastToText) {
    SqlDatePattern compiled = SqlDatePattern.of(pattern);
    var unused =
        isCastToText ? compiled.requireValidForFormatting() : compiled.requireValidForParsing();
  }

  private SqlDatePattern compileOnce(ByteRange patternText) {
    SqlDatePattern current = compiledPattern;
    if (current == null) { // The pattern is a literal, so it is the same for all rows.
      current = SqlDatePattern.of(patternText.toString());
      compiledPattern = current;
    }
    return current;
  }

  /** Converts a DATE to text. */
  public static void castFormat(
      ByteRange targetTypeName,
      long date,
      ByteRange patternText,
      SqlDateFormat state,
      BytesBuilder result) {
    state.print(LocalDate.ofEpochDay(date).atStartOfDay(), patternText, result);
  }

  /** Converts a TIMESTAMP to text. */
  public static void castFormat(
      ByteRange targetTypeName,
      TimestampHolder time,
      ByteRange patternText,
      SqlDateFormat state,
      BytesBuilder result) {
    state.print(
        LocalDateTime.ofEpochSecond(time.seconds, time.nanos, ZoneOffset.UTC), patternText, result);
  }

  /** Converts text to a DATE. The result is NULL if the text does not match the pattern. */
  public static long castFormat(
      ByteRange targetTypeName,
      ByteRange text,
      ByteRange patternText,
      EvaluationContext context,
      SqlDateFormat state,
      NullFlag nullFlag) {
    LocalDateTime parsed = state.parse(text, patternText, context);
    nullFlag.isNull |= parsed == null;
    return parsed == null ? 0 : parsed.toLocalDate().toEpochDay();
  }

  /** Converts text to a TIMESTAMP. The result is NULL if the text does not match the pattern. */
  public static void castFormat(
      ByteRange targetTypeName,
      ByteRange text,
      ByteRange patternText,
      EvaluationContext context,
      SqlDateFormat state,
      TimestampHolder result,
      NullFlag nullFlag) {
    LocalDateTime parsed = state.parse(text, patternText, context);
    if (parsed == null) {
      nullFlag.isNull = true;
    } else {
      result.set(parsed.toEpochSecond(ZoneOffset.UTC), parsed.get(ChronoField.NANO_OF_SECOND));
    }
  }

  private @Nullable LocalDateTime parse(
      ByteRange text, ByteRange patternText, EvaluationContext context) {
    int year = context.localQueryTime().getYear();
    try {
      return new SqlDateParser(text.toString(), year).parse(compileOnce(patternText));
    } catch (DateTimeException e) {
      return null;
    }
  }

  private void print(LocalDateTime time, ByteRange patternText, BytesBuilder result) {
    for (Element element : compileOnce(patternText).elements()) {
      switch (element.field()) {
        case TEXT, SEPARATOR -> result.append(element.text());
        case MONTH_NAME ->
            appendName(
                element, time.getMonth().getDisplayName(TextStyle.FULL, Locale.ENGLISH), result);
        case WEEKDAY_NAME ->
            appendName(
                element,
                time.getDayOfWeek().getDisplayName(TextStyle.FULL, Locale.ENGLISH),
                result);
        case HALF_DAY -> {
          String amOrPm = time.getHour() < 12 ? "AM" : "PM";
          String output =
              element.text().length() == 2
                  ? amOrPm
                  : amOrPm.charAt(0) + "." + amOrPm.charAt(1) + ".";
          boolean isLowerCase = Character.isLowerCase(element.text().charAt(0));
          result.append(isLowerCase ? output.toLowerCase(Locale.ROOT) : output);
        }
        case FRACTION -> appendFraction(element, time.get(ChronoField.NANO_OF_SECOND), result);
        default -> appendNumber(element, numericValue(element, time), result);
      }
    }
  }

  private static void appendName(Element element, String fullName, BytesBuilder result) {
    String word = element.text();
    boolean isShort = word.length() == 2 || word.equalsIgnoreCase("MON");
    StringBuilder name = new StringBuilder(isShort ? fullName.substring(0, 3) : fullName);
    while (!isShort && element.isPadded() && name.length() < LONGEST_MONTH_OR_DAY_NAME_LENGTH) {
      name.append(' ');
    }
    String output = name.toString();
    if (Character.isLowerCase(word.charAt(0))) {
      output = output.toLowerCase(Locale.ROOT);
    } else if (Character.isUpperCase(word.charAt(1))) {
      output = output.toUpperCase(Locale.ROOT);
    }
    result.append(output);
  }

  private static void appendFraction(Element element, int nanos, BytesBuilder result) {
    String digits = String.format(Locale.ROOT, "%09d", nanos);
    int end = element.maxDigits();
    if (element.text().length() == 2) {
      // The element FF, unlike FF1 to FF9, prints no trailing zeros, but at least one digit.
      while (end > 1 && digits.charAt(end - 1) == '0') {
        end--;
      }
    }
    result.append(digits.substring(0, end));
  }

  private static long numericValue(Element element, LocalDateTime time) {
    return switch (element.field()) {
      case YEAR, ROUNDED_YEAR -> time.getYear();
      case MONTH -> time.getMonthValue();
      case DAY -> time.getDayOfMonth();
      case DAY_OF_YEAR -> time.getDayOfYear();
      case HOUR_12 -> time.get(ChronoField.CLOCK_HOUR_OF_AMPM);
      case HOUR_24 -> time.getHour();
      case MINUTE -> time.getMinute();
      case SECOND -> time.getSecond();
      case SECOND_OF_DAY -> time.toLocalTime().toSecondOfDay();
      case ISO_YEAR -> time.get(IsoFields.WEEK_BASED_YEAR);
      case ISO_WEEK -> time.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR);
      case ISO_DAY -> time.getDayOfWeek().getValue();
      case WEEKDAY -> time.getDayOfWeek().getValue() % 7 + 1;
      case QUARTER -> time.get(IsoFields.QUARTER_OF_YEAR);
      case WEEK_OF_YEAR -> time.get(ChronoField.ALIGNED_WEEK_OF_YEAR);
      case WEEK_OF_MONTH -> time.get(ChronoField.ALIGNED_WEEK_OF_MONTH);
      default ->
          throw new IllegalStateException(
              "The date pattern element " + element.field() + " cannot be printed as a number");
    };
  }

  /**
   * Appends a number. If the number has more digits than the element allows, the leading digits are
   * dropped: YY prints 2024 as 24. Pads with leading zeros, unless the modifier FM precedes the
   * element.
   */
  private static void appendNumber(Element element, long value, BytesBuilder result) {
    String digits = Long.toString(Math.abs(value));
    int length = element.maxDigits();
    if (digits.length() > length) {
      digits = digits.substring(digits.length() - length);
    }
    if (!element.isPadded()) {
      digits = digits.replaceFirst("^0+(?=.)", "");
    }
    for (int i = digits.length(); element.isPadded() && i < length; i++) {
      result.append((byte) '0');
    }
    result.append(digits);
  }
}
