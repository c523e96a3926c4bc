package io.nyala.server.schedule.fill;

import io.nyala.planner.parser.FillPartitions.PeriodUnit;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.error.NyalaException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Divides the time of one time zone into periods, which are hours, days or months. A period is
 * identified by its number, which counts the periods since the start of 1970 on the local clock.
 * FILL PARTITIONS stores these numbers with the table, so the numbering must not change.
 */
record Periods(PeriodUnit unit, ZoneId zone) {
  private static final LocalDateTime ORIGIN = LocalDateTime.of(1970, 1, 1, 0, 0);

  /** Matches <code>${period}</code>, with an optional offset and an optional format. */
  private static final Pattern PERIOD_REFERENCE =
      Pattern.compile("\\$\\{period([+-][0-9]{1,5})?(?::([-yMdHT_/:. ]{1,40}))?}");

  private static final Pattern ALLOWED_TIME_FORMAT =
      Pattern.compile("(?:yyyy(?!y)|MM(?!M)|dd(?!d)|HH(?!H)|T(?!T)|[-_/:. ])+");
  private static final Pattern PERIOD_REFERENCE_START =
      Pattern.compile("\\$\\{\\s*+period\\b", Pattern.CASE_INSENSITIVE);

  private ChronoUnit chronoUnit() {
    return switch (unit) {
      case HOUR -> ChronoUnit.HOURS;
      case DAY -> ChronoUnit.DAYS;
      case MONTH -> ChronoUnit.MONTHS;
    };
  }

  private String defaultFormat() {
    return switch (unit) {
      case HOUR -> "yyyy-MM-dd HH";
      case DAY -> "yyyy-MM-dd";
      case MONTH -> "yyyy-MM";
    };
  }

  /**
   * Returns the period that contains a local time. For a time before 1970, the result is correct
   * only if the time is the exact start of a period, because the calculation rounds toward zero.
   */
  long periodContaining(LocalDateTime time) {
    return chronoUnit().between(ORIGIN, time);
  }

  private LocalDateTime start(long period) {
    return ORIGIN.plus(period, chronoUnit());
  }

  /** Returns the latest period that has ended. */
  long lastEndedPeriod(Instant now) {
    return periodContaining(LocalDateTime.ofInstant(now, zone)) - 1;
  }

  /**
   * Returns whether a period exists in the time zone. The result is false for an hour that the
   * clock skips when daylight saving time begins.
   */
  boolean exists(long period) {
    LocalDateTime start = start(period);
    return start.atZone(zone).isBefore(start(period + 1).atZone(zone));
  }

  /**
   * Parses a period that a user has written in the default format, and returns the period's number.
   */
  long parse(String text) {
    String rest =
        switch (unit) {
          case HOUR -> ":00";
          case DAY -> " 00:00";
          case MONTH -> "-01 00:00";
        };
    try {
      long period = periodContaining(LocalDateTime.parse((text + rest).replace(' ', 'T')));
      if (format(period).equals(text)) {
        return period;
      }
    } catch (DateTimeParseException e) {
      throw invalidPeriodError(text);
    }
    throw invalidPeriodError(text);
  }

  private NyalaException invalidPeriodError(String text) {
    return HiveErrors.semanticError(
        "'%s' is not a valid %s. Write it as '%s'"
            .formatted(text, unit.name().toLowerCase(Locale.ROOT), defaultFormat()));
  }

  String format(long period) {
    return format(period, defaultFormat());
  }

  private String format(long period, String format) {
    return DateTimeFormatter.ofPattern(format.replace("T", "'T'"), Locale.ROOT)
        .format(start(period));
  }

  /**
   * Replaces the references to the period in a part of a statement. The replacements consist of
   * digits and separators only.
   */
  String substitute(String text, long period) {
    String replaced =
        PERIOD_REFERENCE.matcher(text).replaceAll(reference -> replacementFor(reference, period));
    // Refuse a malformed reference. Inside a string literal it would match no rows, and the period
    // would still be recorded as filled.
    if (PERIOD_REFERENCE_START.matcher(replaced).find()) {
      throw invalidReferenceError();
    }
    return replaced;
  }

  private String replacementFor(MatchResult reference, long period) {
    String format = reference.group(2) == null ? defaultFormat() : reference.group(2);
    if (!ALLOWED_TIME_FORMAT.matcher(format).matches()) {
      throw invalidReferenceError();
    }
    long offset = reference.group(1) == null ? 0 : Long.parseLong(reference.group(1));
    long target = period + offset;
    while (offset != 0 && !exists(target)) {
      target += Long.signum(offset);
    }
    return format(target, format);
  }

  private static NyalaException invalidReferenceError() {
    return HiveErrors.semanticError(
        "A reference to the period is not valid. Write ${period}, ${period-1} or"
            + " ${period+1:yyyyMMdd}. A format consists of yyyy, MM, dd, HH and separators");
  }
}
