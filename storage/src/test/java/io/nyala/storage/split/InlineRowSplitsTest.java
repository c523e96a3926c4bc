package io.nyala.storage.split;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.spi.catalog.TableName;
import io.nyala.storage.metastore.model.StorageFormats;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class InlineRowSplitsTest {
  @Test
  void theLimitIsReportedInCharacters() {
    List<String> lines = Collections.nCopies(33, "x".repeat(1 << 20));
    assertThatThrownBy(
            () ->
                InlineRowSplits.createSplits(
                    new TableName("db", "t"), StorageFormats.text(Map.of()), lines))
        .hasMessageContaining("db.t exceed the limit of 33554432 characters");
  }
}
