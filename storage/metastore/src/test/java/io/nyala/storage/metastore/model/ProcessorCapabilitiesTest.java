package io.nyala.storage.metastore.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import org.apache.hadoop.hive.metastore.api.Table;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ProcessorCapabilitiesTest {
  @ParameterizedTest
  @CsvSource({
    "MANAGED_TABLE, 0, true, true",
    "MANAGED_TABLE, 1, false, false",
    "EXTERNAL_TABLE, 2, true, false",
    "EXTERNAL_TABLE, 4, false, true",
    "MANAGED_TABLE, 8, true, true",
    "MATERIALIZED_VIEW, 1, true, true"
  })
  void accessTypeDecides(String kind, byte accessType, boolean readable, boolean writable) {
    Table table = new Table();
    table.setTableType(kind);
    table.setAccessType(accessType);
    assertThat(catchThrowable(() -> ProcessorCapabilities.requireAccess(table, false)) == null)
        .isEqualTo(readable);
    assertThat(catchThrowable(() -> ProcessorCapabilities.requireAccess(table, true)) == null)
        .isEqualTo(writable);
  }
}
