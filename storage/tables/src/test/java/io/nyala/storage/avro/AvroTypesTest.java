package io.nyala.storage.avro;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.storage.format.FileFormat;
import io.nyala.storage.format.testing.TypePairs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every type that an Avro field can have, in every type that a table's column can have, as Hive
 * reads it.
 */
class AvroTypesTest {
  @TempDir Path directory;

  @Test
  void everyPairOfTypesReadsAsInHive() throws IOException {
    assertThat(
            TypePairs.compare(
                "avro", FileFormat.AVRO.toStorageFormat(Map.of()), directory, TypedAvroFile::parse))
        .isEqualTo(527);
  }
}
