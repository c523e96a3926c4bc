package io.nyala.transfer.value;

import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.Month;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.format.TextStyle;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A date as people write it, with an optional time and time zone. If the text does not reveal the
 * order of day, month and year, the three numbers are kept in the order in which they are written.
 * The order is decided later, from all values of the column.
 *
 * @param hasShortYear whether the year has two digits
 */
public record WrittenDate(
    int first,
    int second,
    int third,
    Form form,
    boolean hasShortYear,
    @Nullable LocalTime time,
    @Nullable ZoneId zone) {
  /**
   * Passed to {@link #toDate} as {@code firstYear} if the century is unknown. Every date with a
   * two-digit year is then invalid.
   */
  public static final int UNKNOWN_CENTURY = -1;

  private static final String TIME =
      "(?:(?:T|,? "
          + "+)(?<hour>\\d\\d?):(?<minute>\\d\\d)(?::(?<second>\\d\\d)(?:[.,](?<fraction>\\d{1,9}))?)?"
          + "(?:\\h?(?<half>[AaPp])\\.?[Mm]\\.?)?"
          + " ?(?<zone>Z|UTC|GMT|[+-]\\d\\d(?::?\\d\\d)?|[A-Z][a-z]+/[\\w/+-]+)?)?";
  private static final Pattern YEAR_FIRST =
      Pattern.compile("(\\d{4})(?:[-/年]|\\. ?)(\\d\\d?)(?:[-/月]|\\. ?)(\\d\\d?)[日.]?" + TIME);
  private static final Pattern YEAR_LAST =
      Pattern.compile("(\\d\\d?)([-/]|\\. ?)(\\d\\d?)\\2(\\d{4}|\\d\\d)" + TIME);
  private static final Pattern DAY_AND_MONTH_NAME =
      Pattern.compile(
          "(\\d\\d?)(?:st|nd|rd|th|\\.)?[ /-]?(?:de )?(\\p{L}{3,10})\\.?,?[ /-]?(?:de "
              + ")?(\\d{4}|\\d\\d)"
              + TIME);
  private static final Pattern MONTH_NAME_AND_DAY =
      Pattern.compile("(\\p{L}{3,10})\\.?[ -](\\d\\d?)(?:st|nd|rd|th)?,?[ -](\\d{4})" + TIME);

  /** What is known about the order of the three numbers. */
  public enum Form {
    /** The order is known, and the numbers are stored as year, month, day. */
    KNOWN,
    /**
     * The numbers are separated by points (dots), as in 01.02.2024. Countries that use dots write
     * the day first.
     */
    POINTS,

    /**
     * The numbers are separated by slashes or hyphens, as in 01/02/2024. The separators do not
     * reveal the order.
     */
    UNKNOWN
  }

  /** The names of months, loaded when the first date with a name is read. */
  private static final class MonthNames {
    static final Map<String, Integer> NUMBERS = new HashMap<>(Map.of("sept", 9, "mrz", 3));

    static {
      for (String language : List.of("en", "de", "fr", "es", "it", "pt", "nl")) {
        for (Month month : Month.values()) {
          for (TextStyle style :
              List.of(TextStyle.FULL, TextStyle.SHORT, TextStyle.SHORT_STANDALONE)) {
            String name = month.getDisplayName(style, Locale.forLanguageTag(language));
            NUMBERS.putIfAbsent(name.toLowerCase(Locale.ROOT).replace(".", ""), month.getValue());
          }
        }
      }
    }
  }

  /**
   * Parses a date; returns null if the text does not have the form of a date. Does not check that
   * the date exists in the calendar.
   */
  public static @Nullable WrittenDate parse(String text) {
    if (text.length() < 6 || text.length() > 70) {
      return null;
    }
    try {
      if (Character.isDigit(text.charAt(0))) {
        return parseTextStartingWithDigit(text);
      }
      Matcher match = MONTH_NAME_AND_DAY.matcher(text);
      return match.matches() ? withMonthName(match, match.group(1), match.group(2)) : null;
    } catch (DateTimeException e) {
      return null;
    }
  }

  private static @Nullable WrittenDate parseTextStartingWithDigit(String text) {
    Matcher match = YEAR_FIRST.matcher(text);
    if (match.matches()) {
      return new WrittenDate(
          number(match, 1),
          number(match, 2),
          number(match, 3),
          Form.KNOWN,
          false,
          time(match),
          zone(match));
    }
    if (match.usePattern(YEAR_LAST).matches()) {
      boolean hasPoints = match.group(2).startsWith(".");
      boolean hasShortYear = match.group(4).length() == 2;
      if (hasPoints && hasShortYear && match.group(1).length() + match.group(3).length() < 4) {
        return null; // probably a version number such as 1.2.10, not a date
      }
      Form form = hasPoints ? Form.POINTS : Form.UNKNOWN;
      return new WrittenDate(
          number(match, 1),
          number(match, 3),
          number(match, 4),
          form,
          hasShortYear,
          time(match),
          zone(match));
    }
    return match.usePattern(DAY_AND_MONTH_NAME).matches()
        ? withMonthName(match, match.group(2), match.group(1))
        : null;
  }

  private static @Nullable WrittenDate withMonthName(Matcher match, String name, String day) {
    Integer month = MonthNames.NUMBERS.get(name.toLowerCase(Locale.ROOT));
    boolean hasShortYear = match.group(3).length() == 2;
    return month == null
        ? null
        : new WrittenDate(
            number(match, 3),
            month,
            Integer.parseInt(day),
            Form.KNOWN,
            hasShortYear,
            time(match),
            zone(match));
  }

  private static int number(Matcher match, int group) {
    return Integer.parseInt(match.group(group));
  }

  private static @Nullable LocalTime time(Matcher match) {
    if (match.group("hour") == null) {
      return null;
    }
    int hour = Integer.parseInt(match.group("hour"));
    String half = match.group("half");
    if (half != null) {
      if (hour < 1 || hour > 12) {
        throw new DateTimeException("Not an hour of a 12-hour clock: " + hour);
      }
      hour = hour % 12 + (half.equalsIgnoreCase("p") ? 12 : 0);
    }
    String second = match.group("second");
    String fraction = match.group("fraction");
    return LocalTime.of(
        hour,
        Integer.parseInt(match.group("minute")),
        second == null ? 0 : Integer.parseInt(second),
        fraction == null ? 0 : Integer.parseInt(fraction + "0".repeat(9 - fraction.length())));
  }

  private static @Nullable ZoneId zone(Matcher match) {
    return match.group("zone") == null ? null : ZoneId.of(match.group("zone"));
  }

  /** Returns whether the meaning of this date depends on the order of day, month and year. */
  public boolean dependsOnOrder() {
    return form != Form.KNOWN && (first != second || hasShortYear);
  }

  /**
   * Returns the date; null if it does not exist when its numbers are read in the given order.
   *
   * @param firstYear the start of the 100-year range for two-digit years; 1950 means 1950 to 2049
   */
  public @Nullable LocalDate toDate(DateOrder order, int firstYear) {
    if (form == Form.KNOWN || (order == DateOrder.YMD && hasShortYear)) {
      return date(first, second, third, firstYear);
    }
    return switch (order) {
      case DMY -> date(third, second, first, firstYear);
      case MDY -> date(third, first, second, firstYear);
      case YMD -> null;
    };
  }

  private @Nullable LocalDate date(int writtenYear, int month, int day, int firstYear) {
    if (month < 1 || month > 12 || (hasShortYear && firstYear == UNKNOWN_CENTURY)) {
      return null;
    }
    int year = hasShortYear ? firstYear + Math.floorMod(writtenYear - firstYear, 100) : writtenYear;
    return YearMonth.of(year, month).isValidDay(day) ? LocalDate.of(year, month, day) : null;
  }
}
