package io.nyala.storage.column;

import io.nyala.spi.vector.IntegerView;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.TimestampVector;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorSizes;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive rows of a cached timestamp column. The seconds since 1970 are stored as differences
 * from their minimum (see {@link PackedNumbers}), and the nanoseconds in a separate array.
 */
final class PackedTimestamps implements PackedPage {
  private static final int[] ZERO_NANOS = new int[PackedColumn.PAGE_ROWS];

  private final PackedNumbers seconds;

  /** The nanoseconds of each row; null if all timestamps are whole seconds. */
  private final int @Nullable [] nanos;

  PackedTimestamps(TimestampVector times) {
    this.seconds = PackedNumbers.of(new LongVector(times.size(), times.nulls(), times.seconds()));
    int[] allNanos = times.nanos();
    int nanoBits = 0;
    for (int i = 0; i < times.size(); i++) {
      nanoBits |= allNanos[i];
    }
    this.nanos = nanoBits == 0 ? null : allNanos;
  }

  @Override
  public Vector read(int from, int count) {
    return combine(
        seconds.read(from, count),
        nanos == null
            ? (count == ZERO_NANOS.length ? ZERO_NANOS : new int[count])
            : Arrays.copyOfRange(nanos, from, from + count));
  }

  @Override
  public Vector read(int from, int[] rows, int selectedCount) {
    int[] selectedNanos = new int[selectedCount];
    for (int i = 0; nanos != null && i < selectedCount; i++) {
      selectedNanos[i] = nanos[from + rows[i]];
    }
    return combine(seconds.read(from, rows, selectedCount), selectedNanos);
  }

  @Override
  public IntegerView undecoded(int from) {
    return seconds.undecoded(from);
  }

  private static TimestampVector combine(LongVector seconds, int[] nanos) {
    return new TimestampVector(seconds.size(), seconds.nulls(), seconds.values(), nanos);
  }

  @Override
  public long bytes() {
    return 24 + seconds.bytes() + (nanos == null ? 0 : VectorSizes.of(nanos));
  }
}
