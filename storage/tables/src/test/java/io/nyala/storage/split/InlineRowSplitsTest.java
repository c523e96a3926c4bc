package io.nyala.storage.split;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.spi.catalog.PartitionSnapshot;
import io.nyala.spi.catalog.TableName;
import io.nyala.storage.metastore.model.StorageFormats;
import java.util.ArrayList;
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
                InlineRowSplits.addSplits(
                    new TableName("db", "t"),
                    PartitionSnapshot.ofFormat(StorageFormats.text(Map.of())),
                    lines,
                    new ArrayList<>()))
        .hasMessageContaining("db.t exceed the limit of 33554432 characters");
  }
}
