package io.nyala.semantics.text;

/**
 * Date arithmetic in the proleptic Gregorian calendar. A date is an epoch day: the number of days
 * since 1970-01-01. The methods do not allocate memory.
 */
public final class CivilCalendar {
  public static final long SECONDS_PER_DAY = 86_400;

  /** The epoch day of 0001-01-01, which is the earliest DATE. */
  public static final long MIN_EPOCH_DAY = -719_162;

  /** The epoch day of 9999-12-31, which is the latest DATE. */
  public static final long MAX_EPOCH_DAY = 2_932_896;

  /** The result of {@link #checkedEpochDay} for a date that does not exist. */
  public static final long INVALID_DATE = Long.MIN_VALUE;

  /**
   * Number of days from 0000-03-01 to 1970-01-01. The conversions count years from 1 March, so that
   * the leap day is the last day of a year.
   */
  private static final long DAYS_FROM_MARCH_0000_TO_EPOCH = 719_468;

  /**
   * Number of days after which the calendar repeats. This class calls such a period of 400 years an
   * era.
   */
  private static final int DAYS_PER_400_YEARS = 146_097;

  /** The packed dates from 1970 to 2059, by epoch day. A lookup saves seven divisions. */
  private static final int[] COMMON_DATES = new int[1 << 15];

  private static final int FIRST_COMMON_YEAR = 1900;
  private static final int COMMON_YEARS = 200;

  /** The epoch day on which each month of the years 1900 to 2099 begins, and the day after them. */
  private static final int[] MONTH_STARTS = new int[COMMON_YEARS * 12 + 1];

  static {
    for (int i = 0; i < MONTH_STARTS.length; i++) {
      MONTH_STARTS[i] = (int) computeEpochDay(FIRST_COMMON_YEAR + i / 12, i % 12 + 1, 1);
    }
    for (int epochDay = 0; epochDay < COMMON_DATES.length; epochDay++) {
      COMMON_DATES[epochDay] = (int) computePackedDate(epochDay);
    }
  }

  private CivilCalendar() {}

  /**
   * Converts an epoch day to year, month and day, packed into one number as {@code year * 512 +
   * month * 32 + day}. The year is {@code packed >> 9}, the month is {@code (packed >> 5) & 15},
   * and the day is {@code packed & 31}.
   */
  public static long toPackedDate(long epochDay) {
    return epochDay >= 0 && epochDay < COMMON_DATES.length
        ? COMMON_DATES[(int) epochDay]
        : computePackedDate(epochDay);
  }

  private static long computePackedDate(long epochDay) {
    long shifted = epochDay + DAYS_FROM_MARCH_0000_TO_EPOCH;
    long era = Math.floorDiv(shifted, DAYS_PER_400_YEARS);
    int dayOfEra = (int) (shifted - era * DAYS_PER_400_YEARS);
    int yearOfEra = (dayOfEra - dayOfEra / 1460 + dayOfEra / 36_524 - dayOfEra / 146_096) / 365;
    int dayOfYear = dayOfEra - (365 * yearOfEra + yearOfEra / 4 - yearOfEra / 100);
    int monthFromMarch = (5 * dayOfYear + 2) / 153;
    int day = dayOfYear - (153 * monthFromMarch + 2) / 5 + 1;
    int month = monthFromMarch < 10 ? monthFromMarch + 3 : monthFromMarch - 9;
    long year = yearOfEra + era * 400 + (month <= 2 ? 1 : 0);
    return (year << 9) + (month << 5) + day;
  }

  public static long year(long epochDay) {
    return toPackedDate(epochDay) >> 9;
  }

  public static int month(long epochDay) {
    return (int) (toPackedDate(epochDay) >> 5) & 15;
  }

  public static int day(long epochDay) {
    return (int) toPackedDate(epochDay) & 31;
  }

  /** Converts year, month and day to an epoch day. The date must be valid. */
  public static long epochDay(long year, int month, int day) {
    return year >= FIRST_COMMON_YEAR && year < FIRST_COMMON_YEAR + COMMON_YEARS
        ? MONTH_STARTS[((int) year - FIRST_COMMON_YEAR) * 12 + month - 1] + day - 1L
        : computeEpochDay(year, month, day);
  }

  /** Converts any year, month and day to an epoch day, or to {@link #INVALID_DATE}. */
  public static long checkedEpochDay(int year, int month, int day) {
    if (month < 1 || month > 12 || day < 1) {
      return INVALID_DATE;
    }
    if (year < FIRST_COMMON_YEAR || year >= FIRST_COMMON_YEAR + COMMON_YEARS) {
      return day <= lengthOfMonth(year, month) ? computeEpochDay(year, month, day) : INVALID_DATE;
    }
    int index = (year - FIRST_COMMON_YEAR) * 12 + month - 1;
    long epochDay = MONTH_STARTS[index] + (day - 1L);
    return epochDay < MONTH_STARTS[index + 1] ? epochDay : INVALID_DATE;
  }

  private static long computeEpochDay(long year, int month, int day) {
    long y = month <= 2 ? year - 1 : year;
    long era = Math.floorDiv(y, 400);
    int yearOfEra = (int) (y - era * 400);
    int dayOfYear = (153 * (month > 2 ? month - 3 : month + 9) + 2) / 5 + day - 1;
    int dayOfEra = yearOfEra * 365 + yearOfEra / 4 - yearOfEra / 100 + dayOfYear;
    return era * DAYS_PER_400_YEARS + dayOfEra - DAYS_FROM_MARCH_0000_TO_EPOCH;
  }

  public static boolean isLeapYear(long year) {
    return (year & 3) == 0 && (year % 100 != 0 || year % 400 == 0);
  }

  public static int lengthOfMonth(long year, int month) {
    // From January to July the odd months are long, and from August on the even ones.
    return month == 2 ? (isLeapYear(year) ? 29 : 28) : 30 + ((month ^ month >> 3) & 1);
  }

  /**
   * Adds months to a date. If the day does not exist in the resulting month, the last day of that
   * month is used.
   */
  public static long plusMonths(long epochDay, long months) {
    long packed = toPackedDate(epochDay);
    long total = (packed >> 9) * 12 + ((packed >> 5) & 15) - 1 + months;
    long year = Math.floorDiv(total, 12);
    int month = (int) Math.floorMod(total, 12L) + 1;
    int day = Math.min((int) packed & 31, lengthOfMonth(year, month));
    return epochDay(year, month, day);
  }

  /** Returns 1 for Monday to 7 for Sunday. */
  public static int dayOfWeek(long epochDay) {
    return (int) Math.floorMod(epochDay + 3, 7L) + 1;
  }

  public static int dayOfYear(long epochDay) {
    return (int) (epochDay - epochDay(year(epochDay), 1, 1)) + 1;
  }

  /**
   * Returns the ISO week of the year. Weeks start on Monday, and week 1 is the first week with at
   * least four days in the new year.
   */
  public static int weekOfYear(long epochDay) {
    long thursday = epochDay - dayOfWeek(epochDay) + 4;
    return (dayOfYear(thursday) - 1) / 7 + 1;
  }

  /** Returns the epoch day of a timestamp that is given in seconds since 1970. */
  public static long epochSecondToEpochDay(long epochSecond) {
    return Math.floorDiv(epochSecond, SECONDS_PER_DAY);
  }

  public static int secondOfDay(long epochSecond) {
    return (int) Math.floorMod(epochSecond, SECONDS_PER_DAY);
  }

  public static long lastDayOfMonth(long date) {
    return date - day(date) + lengthOfMonth(year(date), month(date));
  }
}
