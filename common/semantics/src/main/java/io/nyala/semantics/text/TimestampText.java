package io.nyala.semantics.text;

import io.nyala.semantics.value.ByteRange;
import io.nyala.semantics.value.NullFlag;
import io.nyala.semantics.value.TimestampHolder;

/**
 * Parses strings as DATE and TIMESTAMP. Hive 4.0.1 has three parsers for these types. The parsers
 * differ in what may follow the date. This class has one method for each parser:
 *
 * <ul>
 *   <li>{@link #parseLeadingDate} allows any character except a digit after the date, as Hive's
 *       {@code common.type.Date.valueOf} does.
 *   <li>{@link #parseTimestamp} requires a time of day, as Hive's {@code
 *       common.type.Timestamp.valueOf} does. This method is used for the fields of text files and
 *       for the argument of unix_timestamp.
 *   <li>{@link #castToTimestamp} accepts a time of day with or without a zone; the zone has no
 *       effect. Unlike in Hive, the seconds are optional. If anything else follows the date, the
 *       time is midnight. This method is used for CAST and implicit conversions, and follows Hive's
 *       {@code PrimitiveObjectInspectorUtils.getTimestampFromString}.
 * </ul>
 *
 * <p>Not thread-safe; each call site of a SQL function has its own instance.
 */
public final class TimestampText {
  private static final int DATE_LENGTH = PlainDateText.DATE_LENGTH;
  private static final int MAX_YEAR = 999_999_999;

  private final TextCursor cursor = new TextCursor();
  private final InstantText instantParser = new InstantText();
  private final TimestampHolder scratchTimestamp = new TimestampHolder();

  /**
   * Parses the date at the beginning of a text as days since 1970. The result is NULL if the text
   * does not begin with a date.
   */
  public long parseLeadingDate(ByteRange text, NullFlag nullFlag) {
    long day = PlainDateText.readDate(text);
    if (day != CivilCalendar.INVALID_DATE
        && (text.length == DATE_LENGTH || !TextCursor.isDigit(text.at(DATE_LENGTH)))) {
      nullFlag.isNull = false;
      return day;
    }
    cursor.open(text);
    return readLeadingDate(nullFlag);
  }

  private long readLeadingDate(NullFlag nullFlag) {
    long day = readDate(4);
    nullFlag.isNull = day == Long.MIN_VALUE || TextCursor.isDigit(cursor.peek());
    return nullFlag.isNull ? 0 : day;
  }

  /** Parses a whole text of the form {@code y-M-d H:m:s.f} or {@code yyyy-MM-ddTHH:mm:ss.f}. */
  public void parseTimestamp(ByteRange text, TimestampHolder result, NullFlag nullFlag) {
    if (PlainDateText.readTimestamp(text, result) == text.length) {
      nullFlag.isNull = false;
      return;
    }
    cursor.open(text);
    nullFlag.isNull = !readSpaceSeparatedTimestamp(result, 9) && !readIsoTimestamp(result);
  }

  /** Parses the date of a text as CAST to DATE does. */
  public long castToDate(ByteRange text, NullFlag nullFlag) {
    if (text.length == DATE_LENGTH) {
      return parseLeadingDate(text, nullFlag);
    }
    castToTimestamp(text, scratchTimestamp, nullFlag);
    return CivilCalendar.epochSecondToEpochDay(scratchTimestamp.seconds);
  }

  /**
   * Parses a text as CAST does. A time of day without a date gives NULL. This deliberately differs
   * from Hive. Hive combines such a time with the current date, which makes the result depend on
   * when the query runs.
   */
  public void castToTimestamp(ByteRange text, TimestampHolder result, NullFlag nullFlag) {
    castToTimestamp(text, result, nullFlag, false);
  }

  /**
   * Parses a text as {@link #castToTimestamp} does. Also accepts a time of day without a date; the
   * date of the result is then 1970-01-01.
   */
  public void parseTimestampOrTime(ByteRange text, TimestampHolder result, NullFlag nullFlag) {
    castToTimestamp(text, result, nullFlag, true);
  }

  private void castToTimestamp(
      ByteRange text, TimestampHolder result, NullFlag nullFlag, boolean acceptsTimeOnly) {
    long day =
        text.length == DATE_LENGTH ? PlainDateText.readDate(text) : CivilCalendar.INVALID_DATE;
    if (day != CivilCalendar.INVALID_DATE) {
      result.set(day * CivilCalendar.SECONDS_PER_DAY, 0);
      return;
    }
    int length = PlainDateText.readTimestamp(text, result);
    if (length != text.length
        && (length < 0 || text.at(DATE_LENGTH) != 'T' || !PlainDateText.isOffset(text, length))) {
      castWithCursor(text, result, nullFlag, acceptsTimeOnly);
    }
  }

  private void castWithCursor(
      ByteRange text, TimestampHolder result, NullFlag nullFlag, boolean acceptsTimeOnly) {
    cursor.open(text);
    if (cursor.remainingByteCount() != DATE_LENGTH) {
      if (readSpaceSeparatedTimestamp(result, Integer.MAX_VALUE)) {
        return;
      }
      cursor.reset();
      if (instantParser.readAsLocalTime(cursor, 'T', result)) {
        // The string has a T between date and time, and a zone. Hive drops the time of day of such
        // a string; Nyala keeps it.
        return;
      }
      boolean wasTrimmed = cursor.rewindAndTrimToNanos();
      if (wasTrimmed && readSpaceSeparatedTimestamp(result, 9) || readIsoTimestamp(result)) {
        return;
      }
      cursor.reset();
      if (instantParser.readAsLocalTime(cursor, ' ', result)) {
        return;
      }
      cursor.reset();
      if ((acceptsTimeOnly && readTimeOfDay(0, result)) || readTimeWithoutSeconds(result)) {
        return;
      }
    }
    cursor.reset();
    result.set(readLeadingDate(nullFlag) * CivilCalendar.SECONDS_PER_DAY, 0);
  }

  /**
   * Reads a date of the form {@code y-M-d} and returns it as days since 1970. Returns {@code
   * Long.MIN_VALUE} if there is no such date.
   */
  private long readDate(int maxYearDigits) {
    boolean negative = cursor.accept('-');
    long year = cursor.readNumber(maxYearDigits);
    if (year < 0 || year > MAX_YEAR || negative && year == 0 || !cursor.accept('-')) {
      return Long.MIN_VALUE;
    }
    long month = cursor.readNumber(2);
    if (month < 1 || month > 12 || !cursor.accept('-')) {
      return Long.MIN_VALUE;
    }
    return toEpochDay(negative ? -year : year, (int) month, cursor.readNumberPrefix(2));
  }

  private static long toEpochDay(long year, int month, long day) {
    return day >= 1 && day <= CivilCalendar.lengthOfMonth(year, month)
        ? CivilCalendar.epochDay(year, month, (int) day)
        : Long.MIN_VALUE;
  }

  private boolean readSpaceSeparatedTimestamp(TimestampHolder result, int maxFractionDigits) {
    cursor.reset();
    long day = readDate(10);
    if (day == Long.MIN_VALUE) {
      return false;
    }
    long seconds = day * CivilCalendar.SECONDS_PER_DAY;
    long hour = cursor.accept(' ') ? cursor.readNumber(2) : -1;
    long minute = hour >= 0 && cursor.accept(':') ? cursor.readNumber(2) : -1;
    long second = minute >= 0 && cursor.accept(':') ? cursor.readNumber(2) : -1;
    if (hour > 23 || minute > 59 || second < 0 || second > 59) {
      return false;
    }
    int nanos = 0;
    if (cursor.accept('.')) {
      int start = cursor.remainingByteCount();
      nanos = cursor.readNanos();
      int count = start - cursor.remainingByteCount();
      if (count == 0 || count > maxFractionDigits) {
        return false;
      }
    }
    result.set(seconds + hour * 3600 + minute * 60 + second, nanos);
    return cursor.isAtEnd();
  }

  /** Parses {@code y-M-d H:m}, with a space or a T. AM, PM or a zone may follow. */
  private boolean readTimeWithoutSeconds(TimestampHolder result) {
    cursor.reset();
    long day = readDate(4);
    long hour = cursor.accept(' ') || cursor.accept('T') ? cursor.readNumber(2) : -1;
    long minute = hour >= 0 && cursor.accept(':') ? cursor.readNumber(2) : -1;
    if (day == Long.MIN_VALUE || hour > 23 || minute < 0 || minute > 59) {
      return false;
    }
    cursor.accept(' ');
    int next = cursor.peek();
    boolean endsHere = cursor.isAtEnd() || next == '+' || next == '-' || Character.isLetter(next);
    boolean isAfternoon = cursor.accept('P') || cursor.accept('p');
    if ((isAfternoon || cursor.accept('A') || cursor.accept('a'))
        && (cursor.accept('M') || cursor.accept('m'))
        && !Character.isLetter(cursor.peek())) {
      hour = hour % 12 + (isAfternoon ? 12 : 0);
    }
    result.set(day * CivilCalendar.SECONDS_PER_DAY + hour * 3600 + minute * 60, 0);
    return endsHere;
  }

  /** Parses an ISO 8601 text as {@code java.time.LocalDateTime.parse} does. */
  private boolean readIsoTimestamp(TimestampHolder result) {
    cursor.reset();
    long year = cursor.readIsoYear(10);
    if (year == Long.MIN_VALUE || Math.abs(year) > MAX_YEAR || !cursor.accept('-')) {
      return false;
    }
    long month = cursor.readNumber(2, 2);
    if (month < 1 || month > 12 || !cursor.accept('-')) {
      return false;
    }
    long day = toEpochDay(year, (int) month, cursor.readNumber(2, 2));
    return day != Long.MIN_VALUE
        && (cursor.accept('T') || cursor.accept('t'))
        && readTimeOfDay(day * CivilCalendar.SECONDS_PER_DAY, result);
  }

  /**
   * Reads HH:mm with optional seconds and up to nine fractional digits, and adds this time to
   * {@code midnightSeconds}, the start of the day in seconds since 1970. Returns true if the time
   * is valid and nothing follows it in the text.
   */
  private boolean readTimeOfDay(long midnightSeconds, TimestampHolder result) {
    long hour = cursor.readNumber(2, 2);
    long minute = hour >= 0 && cursor.accept(':') ? cursor.readNumber(2, 2) : -1;
    if (minute < 0 || hour > 23 || minute > 59) {
      return false;
    }
    long second = 0;
    int nanos = 0;
    if (cursor.accept(':')) {
      second = cursor.readNumber(2, 2);
      if (second < 0 || second > 59) {
        return false;
      }
      if (cursor.accept('.')) {
        int start = cursor.remainingByteCount();
        nanos = cursor.readNanos();
        if (start - cursor.remainingByteCount() > 9) {
          return false;
        }
      }
    }
    result.set(midnightSeconds + hour * 3600 + minute * 60 + second, nanos);
    return cursor.isAtEnd();
  }
}
