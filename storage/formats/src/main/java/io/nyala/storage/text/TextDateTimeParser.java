package io.nyala.storage.text;

import io.nyala.semantics.text.CivilCalendar;
import io.nyala.semantics.text.TimestampText;
import io.nyala.semantics.value.ByteRange;
import io.nyala.semantics.value.NullFlag;
import io.nyala.semantics.value.TimestampHolder;

/**
 * Parses dates and timestamps from bytes by the rules of LazySimpleSerDe and JsonSerDe. The format
 * {@code yyyy-MM-dd HH:mm:ss[.fraction]} is parsed directly; {@link TimestampText} parses all other
 * formats. Not thread-safe.
 */
final class TextDateTimeParser {
  /**
   * The result for input that cannot be parsed. The value is far outside the range of dates and
   * timestamps.
   */
  static final long INVALID = Long.MIN_VALUE;

  /**
   * Length of the shortest text that can be a date. Hive's {@code LazyUtils.isDateMaybe} uses the
   * same limit.
   */
  private static final int MIN_DATE_LENGTH = 8;

  private final TimestampText fallbackParser = new TimestampText();
  private final ByteRange reusedTextRange = new ByteRange();
  private final TimestampHolder reusedTimestamp = new TimestampHolder();
  private final NullFlag parseFailure = new NullFlag();

  /** Returns the days since 1970-01-01, or {@link #INVALID}. Text after the date is ignored. */
  long parseDate(byte[] data, int start, int length) {
    long days = length == 10 ? parseIsoDate(data, start) : INVALID;
    if (days != INVALID || length < MIN_DATE_LENGTH) {
      return days;
    }
    reusedTextRange.set(data, start, length);
    days = fallbackParser.parseLeadingDate(reusedTextRange, parseFailure);
    return parseFailure.isNull ? INVALID : days;
  }

  private static long parseIsoDate(byte[] data, int start) {
    if (data[start + 4] != '-' || data[start + 7] != '-') {
      return INVALID;
    }
    int year = parseDigits(data, start, 4);
    int month = parseDigits(data, start + 5, 2);
    int day = parseDigits(data, start + 8, 2);
    return year >= 0
            && month >= 1
            && month <= 12
            && day >= 1
            && day <= CivilCalendar.lengthOfMonth(year, month)
        ? CivilCalendar.epochDay(year, month, day)
        : INVALID;
  }

  /**
   * Returns the local time in seconds since 1970-01-01 00:00:00, or {@link #INVALID}. Stores the
   * nanoseconds in {@code nanos[row]}. A date without a time is invalid.
   */
  long parseTimestamp(byte[] data, int start, int length, int[] nanos, int row) {
    nanos[row] = 0;
    if (length >= 19
        && data[start + 10] == ' '
        && data[start + 13] == ':'
        && data[start + 16] == ':') {
      long days = parseIsoDate(data, start);
      int hour = parseDigits(data, start + 11, 2);
      int minute = parseDigits(data, start + 14, 2);
      int second = parseDigits(data, start + 17, 2);
      boolean valid =
          days != INVALID
              && hour >= 0
              && hour < 24
              && minute >= 0
              && minute < 60
              && second >= 0
              && second < 60;
      if (valid && length == 19) {
        return days * 86_400 + hour * 3_600L + minute * 60L + second;
      }
      if (valid && data[start + 19] == '.' && length <= 29 && length > 20) {
        int count = length - 20;
        int fraction = parseDigits(data, start + 20, count);
        if (fraction >= 0) {
          for (int i = count; i < 9; i++) {
            fraction *= 10;
          }
          nanos[row] = fraction;
          return days * 86_400 + hour * 3_600L + minute * 60L + second;
        }
      }
    }
    if (length < MIN_DATE_LENGTH) {
      return INVALID;
    }
    reusedTextRange.set(data, start, length);
    parseFailure.isNull = false;
    fallbackParser.parseTimestamp(reusedTextRange, reusedTimestamp, parseFailure);
    nanos[row] = reusedTimestamp.nanos;
    return parseFailure.isNull ? INVALID : reusedTimestamp.seconds;
  }

  /**
   * Parses a timestamp that ends with {@code Z}, {@code ±hh:mm} or {@code ±hhmm}, and returns its
   * time in UTC in seconds since 1970, or {@link #INVALID}. A date without a time is midnight.
   * Stores the nanoseconds in {@code nanos[0]}.
   */
  long parseAsUtc(byte[] data, int start, int length, int[] nanos) {
    if (length <= 10) {
      nanos[0] = 0;
      long days = length == 10 ? parseIsoDate(data, start) : INVALID;
      return days == INVALID ? INVALID : days * 86_400;
    }
    int end = start + length;
    if (data[end - 1] == 'Z' || data[end - 1] == 'z') {
      return parseTimestamp(data, start, length - 1, nanos, 0);
    }
    int sign = end - (data[end - 3] == ':' ? 6 : 5);
    int hours = parseDigits(data, sign + 1, 2);
    int minutes = parseDigits(data, end - 2, 2);
    if (data[sign] != '+' && data[sign] != '-'
        || hours < 0
        || hours > 23
        || minutes < 0
        || minutes > 59) {
      return INVALID;
    }
    long local = parseTimestamp(data, start, sign - start, nanos, 0);
    long offset = (data[sign] == '+' ? 1 : -1) * (hours * 3_600L + minutes * 60L);
    return local == INVALID ? INVALID : local - offset;
  }

  /** Parses {@code count} decimal digits. Returns -1 if one of the characters is not a digit. */
  private static int parseDigits(byte[] data, int start, int count) {
    int value = 0;
    for (int i = start; i < start + count; i++) {
      int digit = data[i] - '0';
      if (digit < 0 || digit > 9) {
        return -1;
      }
      value = 10 * value + digit;
    }
    return value;
  }
}
