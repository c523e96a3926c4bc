package io.nyala.storage.split;

import static io.nyala.storage.format.testing.StorageFixture.columns;
import static io.nyala.storage.format.testing.StorageFixture.config;
import static io.nyala.storage.format.testing.StorageFixture.context;
import static io.nyala.storage.format.testing.StorageFixture.hadoop;
import static io.nyala.storage.format.testing.StorageFixture.numbered;
import static io.nyala.storage.format.testing.StorageFixture.scan;
import static io.nyala.storage.format.testing.StorageFixture.whole;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.source.BatchSource;
import io.nyala.spi.source.Split;
import io.nyala.spi.source.WriteSpec;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.LazyVector;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.VectorBatch;
import io.nyala.storage.format.ColumnView;
import io.nyala.storage.format.FileWriter;
import io.nyala.storage.format.testing.Rows;
import io.nyala.storage.hdfs.testing.TestMemory;
import io.nyala.storage.metastore.model.StorageFormats;
import io.nyala.storage.orc.OrcFileWriter;
import io.nyala.storage.parquet.ParquetTableWriter;
import io.nyala.storage.source.HdfsBatchSourceFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.hadoop.fs.FileSystem;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DividedSourceTest {
  private static final int ROWS = 400_001;
  private static final List<Column> STORED = columns("n", DataType.BIGINT);
  private static final List<Column> SCANNED = columns("n", DataType.BIGINT, "added", DataType.INT);

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void onlyCachedRowsAreDividedAndEachIsReadOnce(boolean isOrc) throws IOException {
    StorageFormat format = isOrc ? StorageFormats.orc(Map.of()) : StorageFormats.parquet(Map.of());
    Split split = numbered(whole(write(format), format));
    HdfsBatchSourceFactory factory = new HdfsBatchSourceFactory(hadoop(), config(), Runnable::run);
    // The second read fills the cache.
    assertThat(readInPartsAndCountThem(factory, split)).isOne();
    assertThat(readInPartsAndCountThem(factory, split)).isOne();
    assertThat(readInPartsAndCountThem(factory, split)).isEqualTo(4);
  }

  /** Divides as often as possible. Each part is opened after its origin has been closed. */
  private static int readInPartsAndCountThem(HdfsBatchSourceFactory factory, Split split) {
    TestMemory memory = new TestMemory(1 << 30);
    Deque<BatchSource.Part> parts = new ArrayDeque<>();
    parts.add(context -> factory.open(scan(SCANNED, Map.of()), split, context));
    BitSet seen = new BitSet();
    int rowCount = 0;
    int partCount = 0;
    for (; !parts.isEmpty(); partCount++) {
      try (BatchSource source = parts.remove().open(context(3000, memory))) {
        while (!source.isFinished()) {
          VectorBatch batch = requireNonNull(source.poll());
          if (source.isDivisible()) {
            parts.add(source.divide());
          }
          long[] numbers = ((LongVector) ((LazyVector) batch.column(0)).load()).values();
          IntStream.range(0, batch.size()).forEach(i -> seen.set((int) numbers[i]));
          rowCount += batch.size();
          assertThat(Rows.of(List.of(DataType.BIGINT, DataType.INT), batch).get(0).get(1)).isNull();
        }
      }
    }
    assertThat(rowCount).isEqualTo(ROWS);
    assertThat(seen.nextClearBit(0)).isEqualTo(ROWS);
    assertThat(memory.reservedBytes()).isZero();
    return partCount;
  }

  private Path write(StorageFormat format) throws IOException {
    Path file = directory.resolve("numbers");
    String location = directory.toUri().toString();
    WriteSpec spec =
        WriteSpec.ofUnpartitioned(
            new TableName("db", "t"), location, location, format, STORED, Map.of());
    FileSystem local = FileSystem.getLocal(hadoop()).getRaw();
    org.apache.hadoop.fs.Path path = new org.apache.hadoop.fs.Path(file.toUri());
    FileWriter writer =
        format.kind() == StorageFormat.Kind.ORC
            ? OrcFileWriter.create(local, hadoop(), config(), spec, path)
            : ParquetTableWriter.create(local, config(), spec, path);
    for (int from = 0; from < ROWS; from += 1000) {
      int count = Math.min(1000, ROWS - from);
      LongVector numbers =
          new LongVector(count, null, LongStream.range(from, from + count).toArray());
      writer.write(
          new ColumnView[] {ColumnView.of(numbers)}, IntStream.range(0, count).toArray(), count);
    }
    assertThat(writer.finish()).isPositive();
    return file;
  }
}
