package io.nyala.storage.parquet;

import static io.nyala.storage.format.testing.StorageFixture.columns;
import static io.nyala.storage.format.testing.StorageFixture.config;
import static io.nyala.storage.format.testing.StorageFixture.hadoop;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.expression.ByteString;
import io.nyala.spi.source.WriteSpec;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TimestampValue;
import io.nyala.spi.vector.VectorBatch;
import io.nyala.storage.format.ColumnView;
import io.nyala.storage.format.FileFormat;
import io.nyala.storage.format.testing.Rows;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.hadoop.fs.FileSystem;

/** Random rows of all types, and files of them that our writer makes. */
final class ParquetFixture {
  static final StorageFormat PARQUET = FileFormat.PARQUET.toStorageFormat(Map.of());

  static final List<Column> COLUMNS =
      columns(
          "id", DataType.BIGINT,
          "t", DataType.TINYINT,
          "s", DataType.SMALLINT,
          "i", DataType.INT,
          "l", DataType.BIGINT,
          "b", DataType.BOOLEAN,
          "f", DataType.FLOAT,
          "d", DataType.DOUBLE,
          "n", new DataType.DecimalType(9, 2),
          "m", new DataType.DecimalType(15, 4),
          "w", new DataType.DecimalType(38, 10),
          "str", DataType.STRING,
          "words", DataType.STRING,
          "v", new DataType.VarcharType(20),
          "c", new DataType.CharType(8),
          "bin", DataType.BINARY,
          "day", DataType.DATE,
          "ts", DataType.TIMESTAMP);

  private ParquetFixture() {}

  /** Rows with NULLs here and there, some columns with few values, some stretches of one value. */
  static List<List<Object>> rows(int count, Random random) {
    List<List<Object>> rows = new ArrayList<>();
    for (int row = 0; row < count; row++) {
      List<Object> values = new ArrayList<>();
      values.add((long) row);
      for (int column = 1; column < COLUMNS.size(); column++) {
        boolean isNull = random.nextInt(4) == 0 && (row / 1_000 + column) % 3 != 0;
        values.add(isNull ? null : value(COLUMNS.get(column), row, random));
      }
      rows.add(values);
    }
    return rows;
  }

  private static Object value(Column column, int row, Random random) {
    long number = random.nextLong() >> random.nextInt(64);
    return switch (column.name()) {
      case "t" -> (long) (byte) number;
      case "s" -> (long) (short) number;
      case "i" -> row / 700 % 2 == 0 ? row * 3L : (long) (int) number;
      case "l" -> number;
      case "b" -> number % 3 == 0;
      case "f" -> (double) (float) (number / 7.0);
      case "d" -> random.nextInt(50) == 0 ? -0.0 : number / 7.0;
      case "n" -> BigDecimal.valueOf(number % 1_000_000_000L, 2);
      case "m" -> BigDecimal.valueOf(number % 1_000_000_000_000_000L, 4);
      case "w" -> new BigDecimal(new BigInteger(random.nextInt(120), random).negate(), 10);
      case "str" -> Long.toString(number, 36) + (row % 5 == 0 ? "é€😀" : "");
      case "words" -> "word" + number % 9;
      case "v" -> number % 11 == 0 ? "" : "v" + number % 100_000;
      case "c" -> "c" + Math.abs(number % 1_000);
      case "bin" -> new ByteString(BigInteger.valueOf(number).toByteArray());
      case "day" -> number % 700_000;
      default -> new TimestampValue(number % 8_000_000_000L, random.nextInt(1_000_000) * 1_000);
    };
  }

  /** As {@code Rows.of} gives them: BINARY as hex text. */
  static List<List<Object>> asRead(List<Column> columns, List<List<Object>> rows) {
    List<DataType> types = columns.stream().map(Column::type).toList();
    return Rows.of(types, Rows.batch(types, rows));
  }

  static void write(
      Path file, List<Column> columns, List<List<Object>> rows, Map<String, String> properties)
      throws IOException {
    WriteSpec write =
        WriteSpec.ofUnpartitioned(
            new TableName("db", "t"),
            file.getParent().toUri().toString(),
            file.getParent().toUri().toString(),
            PARQUET,
            columns,
            properties);
    org.apache.hadoop.fs.Path path = new org.apache.hadoop.fs.Path(file.toUri());
    ParquetTableWriter writer =
        ParquetTableWriter.create(FileSystem.getLocal(hadoop()).getRaw(), config(), write, path);
    List<DataType> types = columns.stream().map(Column::type).toList();
    for (int from = 0; from < rows.size(); from += 3_000) {
      VectorBatch batch =
          Rows.batch(types, rows.subList(from, Math.min(rows.size(), from + 3_000)));
      writer.write(
          batch.columns().stream().map(ColumnView::of).toArray(ColumnView[]::new),
          IntStream.range(0, batch.size()).toArray(),
          batch.size());
    }
    if (writer.finish() != file.toFile().length()) {
      throw new AssertionError("the file has another length than the writer says");
    }
  }
}
