package io.nyala.storage.calendar;

import java.time.LocalDate;

/**
 * The cutoff dates for converting dates and timestamps that old versions of Hive or Spark wrote.
 * Only values before a cutoff need a conversion. Old versions of Hive and Spark use the Julian
 * calendar before 1582, and different time zone rules before 1900. New versions use the Gregorian
 * calendar for all dates. From the cutoffs on, old and new versions store the same values.
 */
public final class CalendarCutoffs {
  /** The first day of the Gregorian calendar, 1582-10-15, in days since 1970. */
  public static final long FIRST_GREGORIAN_DAY = LocalDate.of(1582, 10, 15).toEpochDay();

  /**
   * The start of 1582-10-16 in UTC, in seconds since 1970. By then the Gregorian calendar has begun
   * in every time zone.
   */
  public static final long FIRST_GREGORIAN_SECOND = (FIRST_GREGORIAN_DAY + 1) * 86_400;

  /**
   * The start of 1900, in seconds since 1970. From this instant on, the time zone rules of old
   * versions of Hive and Spark ({@link LegacyTimeConverter}) equal those of {@link java.time}.
   * Spark's RebaseDateTime converts only earlier timestamps.
   */
  public static final long FIRST_SECOND_WITH_AGREED_ZONE_RULES =
      LocalDate.of(1900, 1, 1).toEpochDay() * 86_400;

  private CalendarCutoffs() {}
}
