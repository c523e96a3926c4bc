package io.nyala.semantics.kernel.date;

import io.nyala.semantics.kernel.date.SqlDatePattern.Element;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.format.TextStyle;
import java.time.temporal.ChronoField;
import java.time.temporal.IsoFields;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Parses one string with a {@link SqlDatePattern}. The pattern must have passed {@link
 * SqlDatePattern#requireValidForParsing}. An instance cannot be reused for another string.
 */
final class SqlDateParser {
  private static final int MAX_ZONE_HOUR = 15;

  private final String text;
  private final int currentYear;
  private final Map<SqlDateField, Integer> parsedFields = new EnumMap<>(SqlDateField.class);
  private int position;

  /**
   * Creates a parser for one text.
   *
   * @param currentYear the current year. If a year in the text has fewer than four digits, the
   *     missing leading digits are taken from the current year.
   */
  SqlDateParser(String text, int currentYear) {
    this.text = text;
    this.currentYear = currentYear;
  }

  /**
   * Parses the text.
   *
   * @throws DateTimeException if the text does not match or the date does not exist
   */
  LocalDateTime parse(SqlDatePattern pattern) {
    List<Element> elements = pattern.elements();
    for (int i = 0; i < elements.size(); i++) {
      Element element = elements.get(i);
      switch (element.field()) {
        case TEXT -> expectText(element.text());
        case SEPARATOR -> {
          boolean followsSeparator = i > 0 && elements.get(i - 1).field().isSeparator();
          if (pattern.requiresExactMatch()) {
            expectText(element.text());
          } else if (!followsSeparator) {
            skipSeparators();
          }
        }
        case MONTH_NAME -> readMonthName(element.text().length() == 3);
        case HALF_DAY -> readAmPm(element.text().length());
        case ZONE_HOUR -> {
          if (position < text.length()
              && (text.charAt(position) == '+' || text.charAt(position) == '-')) {
            position++;
          }
          readNumber(element, false);
        }
        default ->
            readNumber(
                element,
                pattern.requiresExactMatch()
                    && element.isPadded()
                    && element.field() != SqlDateField.FRACTION
                    && element.field() != SqlDateField.ZONE_MINUTE);
      }
    }
    if (position < text.length()) {
      throw mismatchError();
    }
    return buildDate().atTime(buildTime());
  }

  private DateTimeException mismatchError() {
    return new DateTimeException(
        "The text does not match the date pattern at character " + position);
  }

  private void expectText(String expected) {
    if (!text.regionMatches(true, position, expected, 0, expected.length())) {
      throw mismatchError();
    }
    position += expected.length();
  }

  /**
   * Skips one or more separator characters. The separators in the text may differ from those in the
   * pattern.
   */
  private void skipSeparators() {
    int start = position;
    while (position < text.length() && "-./,';: ".indexOf(text.charAt(position)) >= 0) {
      position++;
    }
    if (position == start) {
      throw mismatchError();
    }
  }

  private void readMonthName(boolean isShort) {
    TextStyle style = isShort ? TextStyle.SHORT : TextStyle.FULL;
    for (Month month : Month.values()) {
      String name = month.getDisplayName(style, Locale.ENGLISH);
      if (text.regionMatches(true, position, name, 0, name.length())) {
        position += name.length();
        parsedFields.put(SqlDateField.MONTH, month.getValue());
        return;
      }
    }
    throw mismatchError();
  }

  private void readAmPm(int length) {
    boolean afternoon = text.regionMatches(true, position, "P", 0, 1);
    String amOrPm = afternoon ? "PM" : "AM";
    expectText(length == 2 ? amOrPm : amOrPm.charAt(0) + "." + amOrPm.charAt(1) + ".");
    parsedFields.put(SqlDateField.HALF_DAY, afternoon ? 1 : 0);
  }

  private void readNumber(Element element, boolean requiresAllDigits) {
    int start = position;
    int value = 0;
    while (position < text.length()
        && position - start < element.maxDigits()
        && text.charAt(position) >= '0'
        && text.charAt(position) <= '9') {
      value = 10 * value + text.charAt(position++) - '0';
    }
    int count = position - start;
    boolean mayBeEmpty =
        switch (element.field()) {
          case FRACTION, YEAR, ROUNDED_YEAR, ISO_YEAR -> true;
          default -> false;
        };
    if (count == 0 && !mayBeEmpty || requiresAllDigits && count < element.maxDigits()) {
      throw mismatchError();
    }
    parsedFields.put(
        element.field(),
        switch (element.field()) {
          case YEAR, ISO_YEAR -> fillInLeadingYearDigits(value, count);
          case ROUNDED_YEAR ->
              count == 2 ? addCenturyToTwoDigitYear(value) : fillInLeadingYearDigits(value, count);
          case FRACTION -> value * (int) Math.pow(10, 9 - count);
          default -> value;
        });
  }

  private int fillInLeadingYearDigits(int year, int digits) {
    int unit = (int) Math.pow(10, digits);
    return digits >= 4 ? year : currentYear / unit * unit + year;
  }

  /**
   * Adds the century to a two-digit year, by the rule of the pattern element RR. If the current
   * year ends in 00 to 49, the values 50 to 99 are years of the previous century. If the current
   * year ends in 50 to 99, the values 0 to 49 are years of the next century. All other values are
   * years of the current century.
   */
  private int addCenturyToTwoDigitYear(int year) {
    int century = currentYear / 100 * 100;
    boolean inSecondHalfOfCentury = currentYear % 100 >= 50;
    return century
        + year
        + (year >= 50 && !inSecondHalfOfCentury
            ? -100
            : year < 50 && inSecondHalfOfCentury ? 100 : 0);
  }

  private int parsedFieldOrDefault(SqlDateField field, int defaultValue) {
    return parsedFields.getOrDefault(field, defaultValue);
  }

  private LocalDate buildDate() {
    if (parsedFields.containsKey(SqlDateField.ISO_YEAR)) {
      int week = parsedFieldOrDefault(SqlDateField.ISO_WEEK, 1);
      LocalDate dayInFirstWeek =
          LocalDate.of(
                  parsedFieldOrDefault(SqlDateField.ISO_YEAR, 0),
                  1,
                  4) // 4 January is always in ISO week 1.
              .with(ChronoField.DAY_OF_WEEK, parsedFieldOrDefault(SqlDateField.ISO_DAY, 1));
      IsoFields.WEEK_OF_WEEK_BASED_YEAR
          .rangeRefinedBy(dayInFirstWeek.with(ChronoField.DAY_OF_WEEK, 4))
          .checkValidValue(week, IsoFields.WEEK_OF_WEEK_BASED_YEAR);
      return dayInFirstWeek.plusWeeks(week - 1L);
    }
    int year =
        parsedFieldOrDefault(SqlDateField.YEAR, parsedFieldOrDefault(SqlDateField.ROUNDED_YEAR, 0));
    return parsedFields.containsKey(SqlDateField.DAY_OF_YEAR)
        ? LocalDate.ofYearDay(year, parsedFieldOrDefault(SqlDateField.DAY_OF_YEAR, 0))
        : LocalDate.of(
            year,
            parsedFieldOrDefault(SqlDateField.MONTH, 0),
            parsedFieldOrDefault(SqlDateField.DAY, 0));
  }

  /**
   * Builds the time of day from the parsed fields. As in Hive, a time zone offset in the text is
   * only checked against its allowed range; the offset does not change the result.
   */
  private LocalTime buildTime() {
    if (parsedFieldOrDefault(SqlDateField.ZONE_HOUR, 0) > MAX_ZONE_HOUR
        || parsedFieldOrDefault(SqlDateField.ZONE_MINUTE, 0) > 59) {
      throw mismatchError();
    }
    int nanos = parsedFieldOrDefault(SqlDateField.FRACTION, 0);
    if (parsedFields.containsKey(SqlDateField.SECOND_OF_DAY)) {
      return LocalTime.ofSecondOfDay(parsedFieldOrDefault(SqlDateField.SECOND_OF_DAY, 0))
          .withNano(nanos);
    }
    int hour = parsedFieldOrDefault(SqlDateField.HOUR_24, 0);
    if (parsedFields.containsKey(SqlDateField.HOUR_12)) {
      int hourOfHalfDay = parsedFieldOrDefault(SqlDateField.HOUR_12, 0);
      ChronoField.CLOCK_HOUR_OF_AMPM.checkValidValue(hourOfHalfDay);
      hour = hourOfHalfDay % 12 + 12 * parsedFieldOrDefault(SqlDateField.HALF_DAY, 0);
    }
    return LocalTime.of(
        hour,
        parsedFieldOrDefault(SqlDateField.MINUTE, 0),
        parsedFieldOrDefault(SqlDateField.SECOND, 0),
        nanos);
  }
}
