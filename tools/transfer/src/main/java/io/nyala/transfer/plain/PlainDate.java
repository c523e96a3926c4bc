package io.nyala.transfer.plain;

import io.nyala.semantics.text.CivilCalendar;
import io.nyala.semantics.value.DecimalDigits;
import io.nyala.transfer.value.DateOrder;
import io.nyala.transfer.value.WrittenDate;

/**
 * Parses dates that consist of three numbers, such as {@code 2024-01-31} and {@code 1/31/24}, with
 * an optional time and offset from UTC. Holds the last result.
 */
final class PlainDate {
  private static final int MAX_OFFSET_HOURS = 14;

  int first;
  int second;
  int third;
  byte separator;
  boolean isYearFirst;
  boolean hasShortYear;
  boolean hasTime;
  boolean hasZone;

  /** The seconds from the date's midnight in UTC. */
  int seconds;

  int nanos;

  /** A hash of the text without the values of its digits, except for a fraction's last zero. */
  long layoutHash;

  private byte[] data = {};
  private int at;
  private int end;

  /** Returns whether the cell has one of the usual forms. The day may not exist. */
  boolean parse(PlainCell cell) {
    data = cell.data;
    at = cell.start;
    end = cell.end;
    layoutHash = 0;
    first = readNumber(1, 4);
    isYearFirst = at - cell.start == 4;
    if (first < 0 || at - cell.start == 3 || at == end) {
      return false;
    }
    separator = data[at++];
    second = readNumber(1, 2);
    if (second < 0
        || (separator != '-' && separator != '/' && separator != '.')
        || !skip(separator)) {
      return false;
    }
    int thirdStart = at;
    third = isYearFirst ? readNumber(1, 2) : readNumber(2, 4);
    hasShortYear = !isYearFirst && at - thirdStart == 2;
    boolean mayBeVersion = hasShortYear && separator == '.' && at - cell.start < 8;
    hasTime = at < end;
    hasZone = false;
    seconds = 0;
    nanos = 0;
    return third >= 0 && at - thirdStart != 3 && !mayBeVersion && (!hasTime || parseTime());
  }

  private boolean parseTime() {
    int hour = skip(' ') || skip('T') ? readNumber(1, 2) : -1;
    int minute = skip(':') ? readNumber(2, 2) : -1;
    int secondOfMinute = 0;
    boolean hasSeconds = skip(':');
    if (hasSeconds) {
      secondOfMinute = readNumber(2, 2);
      if (skip('.')) {
        int start = at;
        nanos = readNumber(1, 9) * (int) DecimalDigits.powerOfTen(9 - (at - start));
        addToLayout(data[at - 1] == '0' ? 1 : 0);
      }
    }
    if (end - at == 3 && data[at] == ' ' && data[at + 2] == 'M' && hour >= 1 && hour <= 12) {
      hour = data[at + 1] == 'A' ? hour % 12 : data[at + 1] == 'P' ? hour % 12 + 12 : -1;
      at = end;
      addToLayout('M');
    }
    seconds = 3600 * hour + 60 * minute + secondOfMinute;
    // Without seconds, 10:00-11:00 may be a span of time.
    return (hour | minute | secondOfMinute | nanos) >= 0
        && hour < 24
        && minute < 60
        && secondOfMinute < 60
        && (at == end || (hasSeconds && parseZone()));
  }

  private boolean parseZone() {
    hasZone = true;
    boolean unusedSpace = skip(' ');
    int sign = skip('+') ? 1 : skip('-') ? -1 : 0;
    if (sign == 0) {
      return (skip('Z') || (skip('U') && skip('T') && skip('C'))) && at == end;
    }
    int hours = readNumber(2, 2);
    int minutes = skip(':') || at < end ? readNumber(2, 2) : 0;
    seconds -= sign * (3600 * hours + 60 * minutes);
    return (hours | minutes) >= 0 && hours <= MAX_OFFSET_HOURS && minutes < 60 && at == end;
  }

  private boolean skip(int character) {
    if (at == end || data[at] != character) {
      return false;
    }
    at++;
    addToLayout(character);
    return true;
  }

  private void addToLayout(int part) {
    layoutHash = (layoutHash + part + 1) * 0x9E3779B97F4A7C15L;
  }

  /** Reads up to {@code most} digits. Returns -1 if there are fewer than {@code fewest}. */
  private int readNumber(int fewest, int most) {
    byte[] bytes = data;
    int start = at;
    int stop = Math.min(end, start + most);
    int next = start;
    int value = 0;
    while (next < stop && bytes[next] >= '0' && bytes[next] <= '9') {
      value = 10 * value + (bytes[next++] - '0');
    }
    at = next;
    addToLayout(next - start);
    return next - start < fewest ? -1 : value;
  }

  /**
   * Returns the days since 1970, as {@link WrittenDate#toDate} finds them. Returns {@link
   * CivilCalendar#INVALID_DATE} if the day does not exist in this order.
   */
  long epochDay(DateOrder order, int firstYear) {
    if (isYearFirst || (order == DateOrder.YMD && hasShortYear)) {
      return epochDay(first, second, third, firstYear);
    }
    if (order == DateOrder.YMD) {
      return CivilCalendar.INVALID_DATE;
    }
    return order == DateOrder.DMY
        ? epochDay(third, second, first, firstYear)
        : epochDay(third, first, second, firstYear);
  }

  private long epochDay(int writtenYear, int month, int day, int firstYear) {
    if (hasShortYear && firstYear == WrittenDate.UNKNOWN_CENTURY) {
      return CivilCalendar.INVALID_DATE;
    }
    int year = hasShortYear ? firstYear + Math.floorMod(writtenYear - firstYear, 100) : writtenYear;
    return CivilCalendar.checkedEpochDay(year, month, day);
  }
}
