package io.nyala.storage.format.deletes;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.semantics.vector.VectorView;
import io.nyala.spi.vector.BytesVector;
import io.nyala.spi.vector.DictionaryVector;
import io.nyala.spi.vector.DoubleVector;
import io.nyala.spi.vector.LazyVector;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.Selection;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import io.nyala.storage.hdfs.testing.TestMemory;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Compares the filter with a set of deleted keys, for random keys and deletes. */
final class VisibleRowFilterTest {
  private static final int BUCKET = 1 << 29;
  private static final int BATCH_ROWS = 200;
  private static final int ROWS = 3 * BATCH_ROWS;
  private static final int COLUMNS = 4;

  private record Key(long writeId, long row) {}

  @Test
  void removesExactlyTheDeletedRows() {
    for (int seed = 0; seed < 600; seed++) {
      checkFile(seed);
    }
  }

  private static void checkFile(int seed) {
    Random random = new Random(seed);
    boolean hasSeveralWrites = random.nextBoolean();
    List<Key> keys = keys(random, hasSeveralWrites);
    long firstRow = random.nextInt(2) * 1000L;
    double share = new double[] {0, 0.01, 0.05, 0.5, 0.9, 1}[random.nextInt(6)];
    Set<Key> deleted = new HashSet<>();
    DeletedRows.Builder builder = new DeletedRows.Builder(new TestMemory(Long.MAX_VALUE));
    // The second pass repeats keys, as two delete files can. Some keys belong to no row.
    for (int pass = random.nextInt(2); pass < 2; pass++) {
      for (int i = 0; i < 6 * ROWS; i++) {
        Key key = new Key(1 + i / (3 * ROWS), i % (3 * ROWS));
        if (random.nextDouble() < share) {
          deleted.add(key);
          builder.add(key.writeId(), BUCKET, firstRow + key.row());
        }
      }
    }
    RowKeyLayout layout =
        new RowKeyLayout(hasSeveralWrites ? 1 : -1, 1, -1, BUCKET, 0, firstRow, -1);
    VisibleRowFilter filter = new VisibleRowFilter(layout, builder.build(), null, -1);
    for (int from = 0; from < ROWS; from += BATCH_ROWS) {
      List<Key> batchKeys = keys.subList(from, from + BATCH_ROWS);
      int[] expected =
          IntStream.range(0, BATCH_ROWS)
              .filter(row -> !deleted.contains(batchKeys.get(row)))
              .toArray();
      VectorBatch batch = filter.apply(batch(batchKeys), COLUMNS);
      assertThat(batch == null ? 0 : batch.size()).as("seed %d", seed).isEqualTo(expected.length);
      if (batch != null && random.nextBoolean()) {
        // A later filter of the query keeps every third row.
        int[] rows = IntStream.range(0, expected.length).filter(row -> row % 3 == 0).toArray();
        batch = Selection.selectRowsWithPartialDecoding(batch, rows, rows.length);
        int[] remaining = expected;
        expected = Arrays.stream(rows).map(row -> remaining[row]).toArray();
      }
      assertThat(texts(batch))
          .as("seed %d", seed)
          .isEqualTo(texts(Selection.rows(batch(batchKeys), expected, expected.length)));
    }
  }

  /** Returns keys that are consecutive, have gaps as after a compaction, or are out of order. */
  private static List<Key> keys(Random random, boolean hasSeveralWrites) {
    int shape = random.nextInt(3);
    int secondWrite = hasSeveralWrites ? random.nextInt(ROWS) : ROWS;
    List<Key> keys = new ArrayList<>();
    long row = 0;
    for (int i = 0; i < ROWS; i++) {
      row = i == secondWrite ? 0 : row + 1 + (shape == 1 ? random.nextInt(2) : 0);
      keys.add(new Key(i < secondWrite ? 1 : 2, row));
    }
    for (int i = 0; shape == 2 && i < 3; i++) {
      Collections.swap(keys, random.nextInt(ROWS), random.nextInt(ROWS));
    }
    return keys;
  }

  /** Returns columns whose values tell the position of each row, followed by the keys. */
  private static VectorBatch batch(List<Key> keys) {
    int[] positions = IntStream.range(0, BATCH_ROWS).toArray();
    boolean[] nulls = new boolean[BATCH_ROWS];
    int[] lengths = new int[BATCH_ROWS];
    for (int row = 0; row < BATCH_ROWS; row++) {
      nulls[row] = row % 7 == 0;
      lengths[row] = 1 + row % 5;
    }
    LongVector numbers =
        new LongVector(BATCH_ROWS, nulls, Arrays.stream(positions).asLongStream().toArray());
    byte[] text = Arrays.toString(positions).getBytes(StandardCharsets.UTF_8);
    Vector strings = new BytesVector(BATCH_ROWS, null, text, positions, lengths);
    return new VectorBatch(
        BATCH_ROWS,
        new LazyVector(
            BATCH_ROWS,
            numbers.kind(),
            () -> numbers,
            (rows, count) -> Selection.rows(numbers, Arrays.copyOf(rows, count))),
        new LazyVector(BATCH_ROWS, strings.kind(), () -> strings),
        new DictionaryVector(BATCH_ROWS, numbers, positions),
        new DoubleVector(BATCH_ROWS, null, Arrays.stream(positions).asDoubleStream().toArray()),
        new LongVector(BATCH_ROWS, null, keys.stream().mapToLong(Key::row).toArray()),
        new LongVector(BATCH_ROWS, null, keys.stream().mapToLong(Key::writeId).toArray()));
  }

  private static List<String> texts(@Nullable VectorBatch batch) {
    List<String> rows = new ArrayList<>();
    for (int row = 0; batch != null && row < batch.size(); row++) {
      VectorView numbers = VectorView.of(batch.column(0));
      rows.add(
          (numbers.isNull(row) ? "NULL" : Long.toString(numbers.getLong(row)))
              + "|"
              + VectorView.of(batch.column(1)).text(row)
              + "|"
              + VectorView.of(batch.column(2)).getLong(row)
              + "|"
              + VectorView.of(batch.column(3)).getDouble(row));
    }
    return rows;
  }
}
