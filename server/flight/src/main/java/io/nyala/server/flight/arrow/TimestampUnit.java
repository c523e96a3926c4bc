package io.nyala.server.flight.arrow;

import io.nyala.server.statement.SessionSetting;
import io.nyala.server.statement.SessionSettings;
import java.util.Locale;
import org.apache.arrow.vector.types.TimeUnit;

/**
 * How timestamps and day-time intervals are sent. Arrow stores them in 64 bits, which cannot hold
 * both the nanoseconds and the years 0001 to 9999 of Nyala's values.
 */
public enum TimestampUnit {
  /** Microseconds; a value with finer digits is an error. */
  MICROS,
  /** Nanoseconds; a timestamp outside the years 1677 to 2262 is an error. */
  NANOS,
  /** Microseconds; finer digits are dropped. */
  TRUNCATED;

  public static TimestampUnit of(SessionSettings settings) {
    String value = settings.stringValue(SessionSetting.FLIGHT_TIMESTAMPS);
    return valueOf(value.toUpperCase(Locale.ROOT));
  }

  TimeUnit arrowUnit() {
    return this == NANOS ? TimeUnit.NANOSECOND : TimeUnit.MICROSECOND;
  }
}
