package io.nyala.jdbc;

import io.nyala.jdbc.protocol.ColumnData;
import java.sql.Date;
import java.sql.SQLException;

/**
 * Remembers when the days of one result begin in the JVM's default time zone. The JDK's calendar
 * takes longer to compute this than the driver takes for the rest of a row. Not thread-safe.
 */
@SuppressWarnings("JavaUtilDate") // JDBC returns java.sql.Date
final class SqlDateCache {
  /** Enough for eleven years. A day can only be in the slot that its lowest bits select. */
  private static final int SLOTS = 1 << 12;

  /** Small results are not worth the arrays. */
  private static final int UNCACHED_DATES = 1000;

  private int uncachedCount;
  private int[] days;
  private long[] startMillis;

  Date toDate(ColumnData.Dates dates, int row) throws SQLException {
    if (days == null) {
      if (uncachedCount++ < UNCACHED_DATES) {
        return Conversions.toDate(dates, row, null);
      }
      days = new int[SLOTS];
      startMillis = new long[SLOTS];
      days[0] = 1; // A slot is empty if it holds a day that belongs into another slot.
    }
    int day = dates.epochDay(row);
    int slot = day & (SLOTS - 1);
    if (days[slot] != day) {
      startMillis[slot] = Conversions.toDate(dates, row, null).getTime();
      days[slot] = day;
    }
    return new Date(startMillis[slot]);
  }
}
