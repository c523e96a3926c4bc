package io.nyala.semantics.cast;

import io.nyala.semantics.text.CivilCalendar;
import io.nyala.semantics.text.TimestampText;
import io.nyala.semantics.value.ByteRange;
import io.nyala.semantics.value.NullFlag;
import io.nyala.semantics.value.TimestampHolder;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TimestampValue;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Converts partition values in unusual forms, such as {@code 2024-1-5}. Hive accepts them in
 * statements, and its MSCK stores them as they stand in the names of directories.
 */
public final class PartitionTextCasts {
  private PartitionTextCasts() {}

  /**
   * Converts a text to a DATE, TIMESTAMP or BOOLEAN as CAST does. Returns null for other types, and
   * if CAST gives NULL.
   */
  public static @Nullable Object cast(DataType type, String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    ByteRange range = new ByteRange();
    range.set(bytes, 0, bytes.length);
    NullFlag nullFlag = new NullFlag();
    Object value =
        switch (type.kind()) {
          case BOOLEAN -> CastKernels.toBoolean(range);
          case DATE -> new TimestampText().castToDate(range, nullFlag);
          case TIMESTAMP -> {
            TimestampHolder time = new TimestampHolder();
            new TimestampText().castToTimestamp(range, time, nullFlag);
            if (nullFlag
                .isNull) { // As in Hive, a stored partition with an unreadable time is midnight.
              long day = new TimestampText().parseLeadingDate(range, nullFlag);
              time.set(day * CivilCalendar.SECONDS_PER_DAY, 0);
            }
            yield nullFlag.isNull ? null : new TimestampValue(time.seconds, time.nanos);
          }
          default -> null;
        };
    return nullFlag.isNull ? null : value;
  }
}
