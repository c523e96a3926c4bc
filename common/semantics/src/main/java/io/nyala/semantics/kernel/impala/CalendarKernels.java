package io.nyala.semantics.kernel.impala;

import io.nyala.semantics.EvaluationContext;
import io.nyala.semantics.text.CivilCalendar;
import io.nyala.semantics.text.TimestampText;
import io.nyala.semantics.value.ByteRange;
import io.nyala.semantics.value.NullFlag;
import io.nyala.semantics.value.TimestampHolder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;

/**
 * Date and timestamp arithmetic. As in Impala, a timestamp outside the years 1400 to 9999 and a
 * date outside the years 1 to 9999 become NULL.
 */
public final class CalendarKernels {
  static final int NANOS_PER_SECOND = 1_000_000_000;
  private static final long DAY = CivilCalendar.SECONDS_PER_DAY;
  private static final long MIN_SECOND = CivilCalendar.epochDay(1400, 1, 1) * DAY;
  private static final long END_SECOND = (CivilCalendar.MAX_EPOCH_DAY + 1) * DAY;

  /** No larger number of seconds, days or months leads from one valid date to another. */
  private static final long MAX_SECONDS = 10_000 * 366 * DAY;

  private static final long MAX_MONTHS = 10_000 * 12;

  private static final byte[][] DAY_NAMES =
      toBytes("Monday Tuesday Wednesday Thursday Friday Saturday Sunday");
  static final byte[][] MONTH_NAMES =
      toBytes(
          "January February March April May June July August September October November December");

  private CalendarKernels() {}

  private static byte[][] toBytes(String words) {
    return Arrays.stream(words.split(" "))
        .map(word -> word.getBytes(StandardCharsets.US_ASCII))
        .toArray(byte[][]::new);
  }

  /** Sets the result, or NULL if it is out of range. */
  static void setChecked(long seconds, int nanos, TimestampHolder result, NullFlag nullFlag) {
    nullFlag.isNull = seconds < MIN_SECOND || seconds >= END_SECOND;
    result.set(nullFlag.isNull ? 0 : seconds, nanos);
  }

  static long checkedDate(long date, NullFlag nullFlag) {
    nullFlag.isNull = date < CivilCalendar.MIN_EPOCH_DAY || date > CivilCalendar.MAX_EPOCH_DAY;
    return nullFlag.isNull ? 0 : date;
  }

  private static long limit(long count, long maximum) {
    return Math.max(-maximum, Math.min(count, maximum));
  }

  /** Adds {@code count} units of {@code unitSeconds} seconds, which is negative to subtract. */
  public static void addSeconds(
      TimestampHolder value,
      long count,
      int unitSeconds,
      TimestampHolder result,
      NullFlag nullFlag) {
    setChecked(
        value.seconds + limit(count, MAX_SECONDS) * unitSeconds, value.nanos, result, nullFlag);
  }

  public static long addSeconds(long date, long count, int unitSeconds, NullFlag nullFlag) {
    return checkedDate(date + limit(count, MAX_SECONDS) * (unitSeconds / DAY), nullFlag);
  }

  /** Adds {@code count} units of {@code unitNanos} nanoseconds, which is negative to subtract. */
  public static void addNanos(
      TimestampHolder value, long count, int unitNanos, TimestampHolder result, NullFlag nullFlag) {
    int unitsPerSecond = NANOS_PER_SECOND / Math.abs(unitNanos);
    long nanos = value.nanos + count % unitsPerSecond * unitNanos;
    long seconds = count / unitsPerSecond * Integer.signum(unitNanos);
    setChecked(
        value.seconds + seconds + Math.floorDiv(nanos, NANOS_PER_SECOND),
        Math.floorMod(nanos, NANOS_PER_SECOND),
        result,
        nullFlag);
  }

  /**
   * Adds {@code count} units of {@code unitMonths} months. Single months lead from the last day of
   * a month to the last day of another month; years keep the day.
   */
  public static long addMonths(long date, long count, int unitMonths, NullFlag nullFlag) {
    long moved = CivilCalendar.plusMonths(date, limit(count, MAX_MONTHS) * unitMonths);
    boolean keepsEnd = Math.abs(unitMonths) == 1 && date == CivilCalendar.lastDayOfMonth(date);
    return checkedDate(keepsEnd ? CivilCalendar.lastDayOfMonth(moved) : moved, nullFlag);
  }

  public static void addMonths(
      TimestampHolder value,
      long count,
      int unitMonths,
      TimestampHolder result,
      NullFlag nullFlag) {
    long date = addMonths(dateOf(value), count, unitMonths, nullFlag);
    if (!nullFlag.isNull) {
      setChecked(
          date * DAY + CivilCalendar.secondOfDay(value.seconds), value.nanos, result, nullFlag);
    }
  }

  static long dateOf(TimestampHolder value) {
    return CivilCalendar.epochSecondToEpochDay(value.seconds);
  }

  /** Returns the months from b to a. The time of day does not count, and a month has 31 days. */
  public static double monthsBetween(long a, long b) {
    long months =
        (CivilCalendar.year(a) - CivilCalendar.year(b)) * 12
            + CivilCalendar.month(a)
            - CivilCalendar.month(b);
    boolean areBothLastDays =
        a == CivilCalendar.lastDayOfMonth(a) && b == CivilCalendar.lastDayOfMonth(b);
    return months + (areBothLastDays ? 0 : (CivilCalendar.day(a) - CivilCalendar.day(b)) / 31.0);
  }

  public static double monthsBetween(TimestampHolder a, TimestampHolder b) {
    return monthsBetween(dateOf(a), dateOf(b));
  }

  public static void dayName(long date, ByteRange result) {
    byte[] name = DAY_NAMES[CivilCalendar.dayOfWeek(date) - 1];
    result.set(name, 0, name.length);
  }

  public static void monthName(long date, ByteRange result) {
    byte[] name = MONTH_NAMES[CivilCalendar.month(date) - 1];
    result.set(name, 0, name.length);
  }

  public static long millisecond(TimestampHolder value) {
    return value.nanos / 1_000_000;
  }

  /** Reads a timestamp, or a time of day without a date. */
  public static long millisecond(ByteRange text, TimeOfDayParser state, NullFlag nullFlag) {
    state.parser.parseTimestampOrTime(text, state.value, nullFlag);
    return millisecond(state.value);
  }

  /** The reused objects of {@link #millisecond(ByteRange, TimeOfDayParser, NullFlag)}. */
  public static final class TimeOfDayParser {
    private final TimestampText parser = new TimestampText();
    private final TimestampHolder value = new TimestampHolder();
  }

  public static long compare(TimestampHolder a, TimestampHolder b) {
    return Integer.signum(TimestampHolder.compare(a, b));
  }

  public static void utcTimestamp(EvaluationContext context, TimestampHolder result) {
    Instant now = context.queryTime();
    result.set(now.getEpochSecond(), now.getNano());
  }

  /** Returns the microseconds since 1970, rounded to the nearest. */
  public static long toMicros(TimestampHolder value) {
    return value.seconds * 1_000_000 + (value.nanos + 500) / 1_000;
  }
}
