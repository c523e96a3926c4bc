package io.nyala.storage.orc.stream;

import io.nyala.spi.vector.TimestampVector;
import io.nyala.spi.vector.Vector;
import java.util.TimeZone;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the timestamps of an ORC column into the wall-clock time of the writer's time zone. One
 * stream has the seconds since 2015-01-01 in the writer's time zone. A second stream has the
 * nanoseconds without their trailing decimal zeros. The lowest three bits of each number in the
 * second stream encode how many zeros were removed.
 *
 * <p>ORC writers round the seconds towards zero instead of down. If a timestamp is before 1970 and
 * has a fraction of at least one millisecond, its stored seconds are therefore too high by one.
 * Like every ORC reader, this decoder subtracts that second. Some writers store such a time with
 * negative nanoseconds instead, which count back from the stored second.
 */
final class TimestampDecoder implements ValueDecoder {
  private static final int NANOS_PER_MILLI = 1_000_000;
  private static final int NANOS_PER_SECOND = 1_000_000_000;
  private static final long[] TRAILING_ZERO_MULTIPLIERS = {
    1, 100, 1_000, 10_000, 100_000, 1_000_000, 10_000_000, 100_000_000
  };

  private final IntegerRunDecoder seconds;
  private final IntegerRunDecoder nanos;
  private final long orcEpochSeconds;
  private final @Nullable TimeZone writerZone;
  private final @Nullable LongUnaryOperator toGregorianMillis;
  private long[] encodedNanos = new long[0];

  /**
   * Creates a decoder.
   *
   * @param orcEpochSeconds 2015-01-01 00:00:00 in the writer's time zone, in seconds since 1970
   * @param zone the writer's time zone; null if it is UTC
   * @param toGregorianMillis converts milliseconds from the hybrid Julian/Gregorian calendar to the
   *     Gregorian calendar; null if the file already uses the Gregorian calendar
   */
  TimestampDecoder(
      IntegerRunDecoder seconds,
      IntegerRunDecoder nanos,
      long orcEpochSeconds,
      @Nullable TimeZone zone,
      @Nullable LongUnaryOperator toGregorianMillis) {
    this.seconds = seconds;
    this.nanos = nanos;
    this.orcEpochSeconds = orcEpochSeconds;
    this.writerZone = zone;
    this.toGregorianMillis = toGregorianMillis;
  }

  @Override
  public Vector read(int count, int nonNullCount, boolean @Nullable [] nulls) {
    long[] second = new long[count];
    int[] nano = new int[count];
    if (encodedNanos.length < nonNullCount) {
      encodedNanos = new long[nonNullCount];
    }
    seconds.read(second, 0, nonNullCount);
    nanos.read(encodedNanos, 0, nonNullCount);
    for (int i = 0; i < nonNullCount; i++) {
      long value = (encodedNanos[i] >> 3) * TRAILING_ZERO_MULTIPLIERS[(int) encodedNanos[i] & 7];
      if (value < -999_999_999 || value > 999_999_999) {
        throw new CorruptStreamException(
            "a timestamp has an invalid number of nanoseconds: " + value);
      }
      nano[i] = (int) (value < 0 ? value + NANOS_PER_SECOND : value);
      long at = second[i] + orcEpochSeconds;
      second[i] = value < 0 || (at < 0 && value >= NANOS_PER_MILLI) ? at - 1 : at;
    }
    TimeZone writer = writerZone;
    if (writer != null) {
      for (int i = 0; i < nonNullCount; i++) {
        long millis = second[i] * 1_000 + nano[i] / NANOS_PER_MILLI;
        second[i] = Math.floorDiv(millis + writer.getOffset(millis), 1_000L);
      }
    }
    LongUnaryOperator convert = toGregorianMillis;
    if (convert != null) {
      for (int i = 0; i < nonNullCount; i++) {
        second[i] = Math.floorDiv(convert.applyAsLong(second[i] * 1_000), 1_000L);
      }
    }
    NullExpansion.expandLongs(second, count, nonNullCount, nulls);
    NullExpansion.expandInts(nano, count, nonNullCount, nulls, 0);
    return new TimestampVector(count, nulls, second, nano);
  }

  @Override
  public void skip(int nonNullCount) {
    seconds.skip(nonNullCount);
    nanos.skip(nonNullCount);
  }

  @Override
  public void seek(RowIndexPositions positions) {
    seconds.seek(positions);
    nanos.seek(positions);
  }
}
