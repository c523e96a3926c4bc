package io.nyala.semantics.kernel.date;

import io.nyala.semantics.text.CivilCalendar;
import io.nyala.semantics.text.TimeZoneConverter;
import io.nyala.semantics.value.ByteRange;
import io.nyala.semantics.value.BytesBuilder;
import io.nyala.semantics.value.NullFlag;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.nio.charset.StandardCharsets;
import java.text.ParsePosition;
import java.text.SimpleDateFormat;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalQueries;
import java.util.Date;
import java.util.GregorianCalendar;
import java.util.Locale;
import java.util.TimeZone;
import org.jspecify.annotations.Nullable;

/**
 * Prints and parses dates by a pattern such as {@code yyyy-MM-dd}. Reuses the compiled pattern as
 * long as the calls pass the same pattern.
 *
 * <p>Several methods have a parameter {@code style}, which selects the Java formatter that
 * interprets the pattern. The parameter corresponds to Hive's settings {@code
 * hive.datetime.formatter} and {@code hive.datetime.formatter.resolver.style}. The values {@code
 * strict}, {@code smart} and {@code lenient} select {@link DateTimeFormatter} with the resolver
 * style of that name. The value {@code simple} selects {@link SimpleDateFormat}.
 *
 * <p>Not thread-safe; each occurrence of a function in an expression has its own instance.
 */
@SuppressWarnings("JavaUtilDate") // SimpleDateFormat requires java.util.Date.
public final class DateFormat {
  /**
   * Maximum length of a pattern in bytes. The JDK's formatters cannot be interrupted, so a very
   * long pattern would delay the cancellation of a query.
   */
  private static final int MAX_PATTERN_BYTES = 1000;

  /**
   * The default value of the parameter {@code style}, which applies unless the session selects
   * another style.
   */
  static final ByteRange SMART_STYLE =
      ByteRange.ofLiteral("smart".getBytes(StandardCharsets.US_ASCII));

  private static final ByteRange SIMPLE_STYLE =
      ByteRange.ofLiteral("simple".getBytes(StandardCharsets.US_ASCII));

  private static final TimeZone UTC = TimeZone.getTimeZone("UTC");

  private final ByteRange lastPattern = new ByteRange();
  private final ByteRange lastStyle = new ByteRange();

  /** Converts between instants and local times of {@link #lastZone}. */
  private final TimeZoneConverter zoneConverter = new TimeZoneConverter();

  private @Nullable ZoneId lastZone;
  private @Nullable DateTimeFormatter formatter;
  private @Nullable SimpleDateFormat simpleFormat;

  /**
   * Compiles the pattern, unless the pattern, style and zone are the same as in the previous call.
   * If the pattern is invalid, {@link #formatter} and {@link #simpleFormat} are both null
   * afterwards.
   */
  private void compilePatternIfChanged(ByteRange pattern, ByteRange style, ZoneId zone) {
    if (zone.equals(lastZone)
        && ByteRange.equal(pattern, lastPattern)
        && ByteRange.equal(style, lastStyle)) {
      return;
    }
    if (pattern.length > MAX_PATTERN_BYTES) {
      throw new NyalaException(
          ErrorCode.BATCH_TOO_LARGE,
          "A date pattern is too long: it has "
              + pattern.length
              + " bytes. Shorten it to at most "
              + MAX_PATTERN_BYTES
              + " bytes");
    }
    byte[] patternCopy = pattern.toByteArray();
    byte[] styleCopy = style.toByteArray();
    lastPattern.set(patternCopy, 0, patternCopy.length);
    lastStyle.set(styleCopy, 0, styleCopy.length);
    lastZone = zone;
    zoneConverter.setZone(zone);
    formatter = null;
    simpleFormat = null;
    try {
      String patternText = pattern.toString();
      String styleName = style.toString();
      if (styleName.equals("simple")) {
        simpleFormat = new SimpleDateFormat(patternText, Locale.ENGLISH);
        simpleFormat.setTimeZone(TimeZone.getTimeZone(zone));
      } else {
        formatter =
            new DateTimeFormatterBuilder()
                .parseCaseInsensitive()
                .appendPattern(patternText)
                .toFormatter(Locale.ENGLISH)
                .withResolverStyle(ResolverStyle.valueOf(styleName.toUpperCase(Locale.ROOT)))
                .withZone(zone);
      }
    } catch (IllegalArgumentException e) {
      // The pattern is invalid. Both formatters stay null, which the callers check.
    }
  }

  /**
   * Formats an instant, given in seconds since 1970, as local time in {@code zone} and appends the
   * text. Returns false if the pattern is invalid or if the instant cannot be printed with the
   * pattern.
   */
  boolean appendInstant(
      long epochSecond,
      int nanos,
      ByteRange pattern,
      ByteRange style,
      ZoneId zone,
      BytesBuilder result) {
    compilePatternIfChanged(pattern, style, zone);
    if (simpleFormat != null) {
      result.append(simpleFormat.format(new Date(epochSecond * 1_000 + nanos / 1_000_000)));
      return true;
    }
    if (formatter == null) {
      return false;
    }
    try {
      result.append(formatter.format(Instant.ofEpochSecond(epochSecond, nanos).atZone(zone)));
      return true;
    } catch (DateTimeException e) {
      return false;
    }
  }

  /**
   * Works like {@link #appendInstant}, but the given time is a local time in {@code zone}, not an
   * instant.
   */
  boolean appendLocalTime(
      long localSeconds,
      int nanos,
      ByteRange pattern,
      ByteRange style,
      ZoneId zone,
      BytesBuilder result) {
    compilePatternIfChanged(pattern, style, zone);
    return appendInstant(
        zoneConverter.toInstant(localSeconds), nanos, pattern, style, zone, result);
  }

  /**
   * Parses a text into seconds since 1970. If the pattern has no time of day, midnight is used. A
   * time zone in the text takes precedence over {@code zone}. A local time can occur twice in
   * {@code zone}, for example at the end of daylight saving time. In that case the earlier instant
   * is returned. The result is NULL if the text does not match or the pattern is invalid.
   */
  long parse(ByteRange text, ByteRange pattern, ByteRange style, ZoneId zone, NullFlag nullFlag) {
    compilePatternIfChanged(pattern, style, zone);
    if (simpleFormat != null) {
      Date parsed = simpleFormat.parse(text.toString(), new ParsePosition(0));
      nullFlag.isNull = parsed == null;
      return parsed == null ? 0 : Math.floorDiv(parsed.getTime(), 1_000L);
    }
    if (formatter != null) {
      try {
        TemporalAccessor parsed = formatter.parse(text.toString());
        if (parsed.isSupported(ChronoField.INSTANT_SECONDS)) {
          long instant = parsed.getLong(ChronoField.INSTANT_SECONDS);
          return zoneConverter.toInstant(zoneConverter.toLocal(instant));
        }
        LocalDate date = parsed.query(TemporalQueries.localDate());
        if (date != null) {
          return zoneConverter.toInstant(date.toEpochDay() * CivilCalendar.SECONDS_PER_DAY);
        }
      } catch (DateTimeException e) {
        // The text does not match the pattern.
      }
    }
    nullFlag.isNull = true;
    return 0;
  }

  /**
   * Formats a time with a {@link SimpleDateFormat} pattern and appends it. Uses UTC and the
   * proleptic Gregorian calendar. Returns false if the pattern is invalid.
   */
  boolean appendWithSimpleFormat(
      long epochSecond, int nanos, ByteRange pattern, BytesBuilder result) {
    if (simpleFormat == null || !ByteRange.equal(pattern, lastPattern)) {
      compilePatternIfChanged(pattern, SIMPLE_STYLE, ZoneId.of("UTC"));
      if (simpleFormat == null) {
        return false;
      }
      GregorianCalendar calendar = new GregorianCalendar(UTC, Locale.ENGLISH);
      calendar.setGregorianChange(new Date(Long.MIN_VALUE));
      simpleFormat.setCalendar(calendar);
    }
    Date date = new Date(epochSecond * 1_000 + nanos / 1_000_000);
    result.append(simpleFormat.format(date));
    return true;
  }
}
