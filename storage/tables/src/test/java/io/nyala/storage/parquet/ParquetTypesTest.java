package io.nyala.storage.parquet;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.storage.format.testing.TypePairs;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every type that a file's column can have, in every type that a table's column can have, as Hive
 * reads it. {@code parquet/types/README.md} tells which of Hive's two readers counts.
 */
@Tag("ci")
class ParquetTypesTest {
  @TempDir Path directory;

  @Test
  void everyPairOfTypesReadsAsInHive() throws IOException {
    assertThat(TypePairs.compare("parquet", ParquetFixture.PARQUET, directory, TypedFile::parse))
        .isEqualTo(816);
  }
}
