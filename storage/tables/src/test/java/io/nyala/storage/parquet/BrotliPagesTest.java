package io.nyala.storage.parquet;

import static io.nyala.storage.format.testing.StorageFixture.columns;
import static io.nyala.storage.format.testing.StorageFixture.config;
import static io.nyala.storage.format.testing.StorageFixture.read;
import static io.nyala.storage.format.testing.StorageFixture.scan;
import static io.nyala.storage.format.testing.StorageFixture.whole;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.type.DataType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pages that DuckDB has compressed with Brotli. */
class BrotliPagesTest {
  private static final List<Column> COLUMNS =
      columns("n", DataType.BIGINT, "word", DataType.STRING, "line", DataType.STRING);

  @TempDir Path directory;

  private Path file;
  private List<List<Object>> expected;

  @BeforeEach
  void writeFile() throws SQLException {
    file = directory.resolve("rows.parquet");
    try (DuckDbRows duckDb = new DuckDbRows()) {
      duckDb.execute(
          "COPY (SELECT nullif(range, 5) n, 'w' || range % 7 word,"
              + " 'The number of the line is ' || range * range line FROM range(500))"
              + " TO '%s' (COMPRESSION brotli)".formatted(file));
      expected = duckDb.read(COLUMNS, "'" + file + "'");
    }
  }

  private List<List<Object>> rows() {
    return read(config(), scan(COLUMNS, Map.of()), whole(file, ParquetFixture.PARQUET), 100);
  }

  @Test
  void areRead() {
    assertThat(rows()).hasSize(500).isEqualTo(expected);
  }

  @Test
  void damageGivesRowsOrAnErrorThatNamesTheFile() throws IOException {
    byte[] whole = Files.readAllBytes(file);
    Random random = new Random(1);
    int refused = 0;
    for (int run = 0; run < Integer.getInteger("nyala.hostile.files", 60); run++) {
      byte[] bytes = whole.clone();
      bytes[40 + random.nextInt(bytes.length / 2)] = (byte) random.nextInt();
      Files.write(file, bytes);
      try {
        assertThat(rows()).hasSize(500);
      } catch (NyalaException e) {
        assertThat(e).as("run %d", run).hasMessageContaining(file.toString());
        assertThat(e.code()).isIn(ErrorCode.CORRUPT_FILE, ErrorCode.NOT_SUPPORTED);
        refused++;
      }
    }
    assertThat(refused).isPositive();
  }
}
