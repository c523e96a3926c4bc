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
 *       common.type.Timestamp.valueOf} does. This method is used for the fields of text files.
 *   <li>{@link #castToTimestamp} accepts a time of day with or without a zone; the zone has no
 *       effect. Unlike Hive, it also reads a {@link WrittenTime}. This method is used for CAST and
 *       implicit conversions, and otherwise follows Hive's {@code
 *       PrimitiveObjectInspectorUtils.getTimestampFromString}.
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

  /** Parses the argument of unix_timestamp: a date and a time of day, without a zone. */
  public void parseLocalTime(ByteRange text, TimestampHolder result, NullFlag nullFlag) {
    parseTimestamp(text, result, nullFlag);
    nullFlag.isNull = nullFlag.isNull && !(readWrittenTime(text, result) && cursor.isAtEnd());
  }

  /**
   * Parses a date and a {@link WrittenTime}, and returns whether it succeeded. A zone is ignored.
   */
  public boolean readWrittenTime(ByteRange text, TimestampHolder result) {
    cursor.open(text);
    long day = readDate(4);
    result.set(day * CivilCalendar.SECONDS_PER_DAY, 0);
    return day != Long.MIN_VALUE && WrittenTime.read(cursor, result);
  }

  /** Parses the date of a text as CAST to DATE does. */
  public long castToDate(ByteRange text, NullFlag nullFlag) {
    if (text.length == DATE_LENGTH) {
      return parseLeadingDate(text, nullFlag);
    }
    return readAsHive(text, scratchTimestamp, false)
        ? CivilCalendar.epochSecondToEpochDay(scratchTimestamp.seconds)
        : parseLeadingDate(text, nullFlag);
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
    if (readAsHive(text, result, acceptsTimeOnly) || readWrittenTime(text, result)) {
      return;
    }
    cursor.open(text);
    result.set(readLeadingDate(nullFlag) * CivilCalendar.SECONDS_PER_DAY, 0);
    nullFlag.isNull |= WrittenTime.isAhead(cursor); // Midnight would be a wrong time.
  }

  /** Reads the forms whose time Hive reads too, and returns whether the text has such a form. */
  private boolean readAsHive(ByteRange text, TimestampHolder result, boolean acceptsTimeOnly) {
    long day =
        text.length == DATE_LENGTH ? PlainDateText.readDate(text) : CivilCalendar.INVALID_DATE;
    if (day != CivilCalendar.INVALID_DATE) {
      result.set(day * CivilCalendar.SECONDS_PER_DAY, 0);
      return true;
    }
    int length = PlainDateText.readTimestamp(text, result);
    return length == text.length
        || (length >= 0 && text.at(DATE_LENGTH) == 'T' && PlainDateText.isOffset(text, length))
        || readWithCursor(text, result, acceptsTimeOnly);
  }

  private boolean readWithCursor(ByteRange text, TimestampHolder result, boolean acceptsTimeOnly) {
    cursor.open(text);
    if (cursor.remainingByteCount() == DATE_LENGTH) {
      return false;
    }
    if (readSpaceSeparatedTimestamp(result, Integer.MAX_VALUE)) {
      return true;
    }
    cursor.reset();
    if (instantParser.readAsLocalTime(cursor, 'T', result)) {
      // The string has a T between date and time, and a zone. Hive drops the time of day of such
      // a string; Nyala keeps it.
      return true;
    }
    boolean wasTrimmed = cursor.rewindAndTrimToNanos();
    if (wasTrimmed && readSpaceSeparatedTimestamp(result, 9) || readIsoTimestamp(result)) {
      return true;
    }
    cursor.reset();
    if (instantParser.readAsLocalTime(cursor, ' ', result)) {
      return true;
    }
    cursor.reset();
    return acceptsTimeOnly && readTimeOfDay(0, result);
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
