package io.nyala.storage.format;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.spi.vector.IntegerView;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.TimestampVector;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import io.nyala.storage.column.PackedColumn;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CachedFiltersTest {
  private static final int ROWS = 400;

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 8, 9, 16, 17, 32, 33, 64})
  void filtersKeepNeitherNullsNorDeletedRows(int bits) {
    Random random = new Random(bits);
    for (int round = 0; round < 60; round++) {
      long base = random.nextLong() >> random.nextInt(64);
      long[] values = new long[ROWS];
      boolean[] nulls = new boolean[ROWS];
      for (int row = 0; row < ROWS; row++) {
        values[row] = base + (bits == 0 ? 0 : random.nextLong() >>> (Long.SIZE - bits));
        nulls[row] = random.nextInt(4) < round % 5;
      }
      Vector vector =
          random.nextBoolean()
              ? new LongVector(ROWS, nulls, values)
              : new TimestampVector(ROWS, nulls, values, new int[ROWS]);
      PackedColumn column = new PackedColumn(List.of(PackedColumn.packPage(vector)));
      int from = random.nextInt(100);
      VectorBatch batch =
          new VectorBatch(ROWS - from, column.readLazily(from, ROWS - from, vector.kind()));
      List<Long> remaining = new ArrayList<>();
      for (int row = from; row < ROWS; row++) {
        remaining.add(nulls[row] ? null : values[row]);
      }
      for (int deletion = 0; deletion < round % 3; deletion++) {
        int[] deleted =
            random.ints(random.nextInt(30), 0, batch.size()).sorted().distinct().toArray();
        batch =
            Objects.requireNonNull(DeletedRowRemover.removeRows(batch, deleted, deleted.length));
        for (int i = deleted.length - 1; i >= 0; i--) {
          remaining.remove(deleted[i]);
        }
      }
      IntegerView view = IntegerView.of(batch.column(0));
      long value = values[random.nextInt(ROWS)];
      assertRange(view, remaining, Long.MIN_VALUE, Long.MAX_VALUE);
      assertRange(view, remaining, Long.MIN_VALUE, value);
      assertRange(view, remaining, value, Long.MAX_VALUE);
      assertRange(view, remaining, value, values[0]);
      assertBitmap(view, remaining, value - random.nextInt(64), random.nextLong());
    }
  }

  private static void assertRange(IntegerView view, List<Long> values, long low, long high) {
    int[] rows = IntStream.range(0, values.size()).toArray();
    int kept = view.retainBetween(low, high, rows, rows.length);
    assertThat(Arrays.copyOf(rows, kept)).isEqualTo(rowsBetween(values, low, high).toArray());
  }

  private static void assertBitmap(IntegerView view, List<Long> values, long low, long bitmap) {
    int[] rows = IntStream.range(0, values.size()).toArray();
    int kept = view.retainInBitmap(low, low + 63, new long[] {bitmap}, rows, rows.length);
    assertThat(Arrays.copyOf(rows, kept))
        .isEqualTo(
            rowsBetween(values, low, low + 63)
                .filter(row -> (bitmap >>> (values.get(row) - low) & 1) != 0)
                .toArray());
  }

  private static IntStream rowsBetween(List<Long> values, long low, long high) {
    return IntStream.range(0, values.size())
        .filter(
            row -> values.get(row) != null && values.get(row) >= low && values.get(row) <= high);
  }
}
