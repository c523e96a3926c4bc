package io.nyala.benchmarks.kernel;

import io.nyala.spi.vector.CompactLongArray;
import java.util.Random;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Compares the two loops that apply a runtime filter's bitmap to a cached column. {@link
 * io.nyala.spi.vector.IntegerView} chooses between them by the share of matching rows.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.Throughput)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 3, time = 1)
@Fork(1)
public class BitmapFilterBenchmark {
  private static final int ROWS = 1 << 20;
  private static final int BATCH_ROWS = 4096;
  private static final int KEYS = 200_000;

  /** Percentage of the rows that pass the filter. */
  @Param({"1", "12", "50"})
  public int matchPercent;

  private final int[] allRows = IntStream.range(0, BATCH_ROWS).toArray();
  private final int[] selection = new int[BATCH_ROWS];
  private final long[] bitmap = new long[KEYS / Long.SIZE];
  private CompactLongArray column;

  @Setup
  public void createColumnAndBitmap() {
    Random random = new Random(1);
    column = CompactLongArray.of(random.longs(ROWS, 0, KEYS).toArray(), ROWS, 0, KEYS - 1);
    for (int key = 0; key < KEYS; key++) {
      if (random.nextInt(100) < matchPercent) {
        bitmap[key / Long.SIZE] |= 1L << key;
      }
    }
  }

  @Benchmark
  @OperationsPerInvocation(ROWS)
  public int withBranches() {
    int matches = 0;
    for (int from = 0; from < ROWS; from += BATCH_ROWS) {
      matches += column.findInBitmap(from, 0, bitmap, selectAllRows(), BATCH_ROWS);
    }
    return matches;
  }

  @Benchmark
  @OperationsPerInvocation(ROWS)
  public int withoutBranches() {
    int matches = 0;
    for (int from = 0; from < ROWS; from += BATCH_ROWS) {
      matches += column.retainInBitmap(from, null, 0, bitmap, selectAllRows(), BATCH_ROWS);
    }
    return matches;
  }

  private int[] selectAllRows() {
    System.arraycopy(allRows, 0, selection, 0, BATCH_ROWS);
    return selection;
  }
}
