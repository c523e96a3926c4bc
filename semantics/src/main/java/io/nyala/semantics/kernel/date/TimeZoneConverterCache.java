package io.nyala.semantics.kernel.date;

import io.nyala.semantics.text.TimeZoneConverter;
import io.nyala.semantics.value.ByteRange;
import java.util.TimeZone;

/**
 * Caches the {@link TimeZoneConverter} for the most recent time zone name. Not thread-safe; each
 * call site of a SQL function in an expression has its own instance.
 */
public final class TimeZoneConverterCache {
  private final ByteRange lastZoneName = new ByteRange();
  private final TimeZoneConverter zoneConverter = new TimeZoneConverter();

  TimeZoneConverter converterForZone(ByteRange zoneName) {
    if (!ByteRange.equal(zoneName, lastZoneName)) {
      byte[] copy = zoneName.toByteArray();
      lastZoneName.set(copy, 0, copy.length);
      zoneConverter.setZone(TimeZone.getTimeZone(zoneName.toString()).toZoneId());
    }
    return zoneConverter;
  }
}
