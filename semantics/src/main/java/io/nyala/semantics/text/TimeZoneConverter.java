package io.nyala.semantics.text;

import io.nyala.semantics.value.BytesBuilder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;

/**
 * Converts between instants and local times of a time zone. An instant is given in seconds since
 * 1970-01-01 00:00:00 UTC. A local time is given in seconds since 1970-01-01 00:00:00 on the zone's
 * clock. A zone's UTC offset is constant during a period, such as one summer with daylight saving
 * time. This class caches the most recently used period and its offset, because most values of a
 * column lie in the same period. Not thread-safe.
 */
public final class TimeZoneConverter {
  /**
   * The last instant, in seconds since 1970, for which {@code java.time} can compute an offset.
   * Later instants use the same offset as this instant.
   */
  private static final long MAX_EPOCH_SECOND = LocalDateTime.MAX.toEpochSecond(ZoneOffset.MAX);

  private ZoneId zone;
  private ZoneRules zoneRules;
  private byte[] zoneName;

  /** First instant at which {@link #offsetSeconds} is valid. */
  private long offsetValidFrom;

  /** First instant at which {@link #offsetSeconds} is no longer valid. */
  private long offsetValidUntil = Long.MIN_VALUE;

  /**
   * First instant in the cached period that has an unambiguous local time. If the clocks were set
   * back at the start of the period, the first local times of the period also occurred at the end
   * of the previous period.
   */
  private long unambiguousFrom;

  /** The zone's offset from UTC during the cached period. */
  private long offsetSeconds;

  /** Creates a converter for UTC. {@link #setZone} sets another zone. */
  public TimeZoneConverter() {
    this(ZoneOffset.UTC);
  }

  public TimeZoneConverter(ZoneId zone) {
    this.zone = zone;
    this.zoneRules = zone.getRules();
    this.zoneName = zone.getId().getBytes(StandardCharsets.US_ASCII);
  }

  /** Sets the zone and returns this converter. */
  public TimeZoneConverter setZone(ZoneId newZone) {
    if (!newZone.equals(zone)) {
      zone = newZone;
      zoneRules = newZone.getRules();
      zoneName = newZone.getId().getBytes(StandardCharsets.US_ASCII);
      offsetValidUntil = Long.MIN_VALUE;
    }
    return this;
  }

  /** Appends the zone's name. */
  public void appendZoneName(BytesBuilder result) {
    result.append(zoneName, 0, zoneName.length);
  }

  /** Returns whether the zone's offset from UTC is always zero, so that no conversion is needed. */
  public boolean isUtc() {
    return zoneRules.isFixedOffset() && zoneRules.getOffset(Instant.EPOCH).getTotalSeconds() == 0;
  }

  /** Converts an instant to local time. */
  public long toLocal(long instant) {
    if (instant < offsetValidFrom || instant >= offsetValidUntil) {
      loadOffsetPeriod(instant);
    }
    return instant + offsetSeconds;
  }

  /** Converts many instants to local times, in place. */
  public void toLocal(long[] seconds, int size) {
    for (int i = 0; i < size; i++) {
      seconds[i] = toLocal(seconds[i]);
    }
  }

  /**
   * Converts a local time to an instant. If the local time occurs twice because the clocks were set
   * back, the earlier instant is returned. If the local time does not exist because the clocks were
   * set forward, the local time is moved forward by the same amount. For example, 02:30 counts as
   * 03:30 on a day when the clocks jump from 02:00 to 03:00.
   */
  public long toInstant(long local) {
    long instant = local - offsetSeconds;
    if (instant >= unambiguousFrom && instant < offsetValidUntil) {
      return instant;
    }
    long clampedLocal = clampToSupportedRange(local);
    long found =
        LocalDateTime.ofEpochSecond(clampedLocal, 0, ZoneOffset.UTC).atZone(zone).toEpochSecond();
    loadOffsetPeriod(found);
    return found + (local - clampedLocal);
  }

  private static long clampToSupportedRange(long second) {
    return Math.max(-MAX_EPOCH_SECOND, Math.min(MAX_EPOCH_SECOND, second));
  }

  private void loadOffsetPeriod(long second) {
    Instant instant = Instant.ofEpochSecond(clampToSupportedRange(second));
    offsetSeconds = zoneRules.getOffset(instant).getTotalSeconds();
    // Add a nanosecond, so that previousTransition also finds a transition at exactly this instant.
    ZoneOffsetTransition before = zoneRules.previousTransition(instant.plusNanos(1));
    ZoneOffsetTransition after = zoneRules.nextTransition(instant);
    offsetValidFrom = before == null ? Long.MIN_VALUE : before.toEpochSecond();
    offsetValidUntil = after == null ? Long.MAX_VALUE : after.toEpochSecond();
    unambiguousFrom =
        before == null
            ? offsetValidFrom
            : offsetValidFrom + Math.max(0, -before.getDuration().toSeconds());
  }
}
