package io.nyala.storage.metastore.model;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.TableName;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Definitions of tables for tests. */
public final class NewTables {
  private NewTables() {}

  /** A table over ORC files without buckets. */
  public static NewTable orcTable(
      TableName name,
      String owner,
      Optional<String> location,
      List<Column> stored,
      List<Column> keys) {
    return new NewTable(
        name,
        false,
        owner,
        location,
        StorageFormats.orc(Map.of()),
        stored,
        keys,
        Optional.empty(),
        Optional.empty(),
        Map.of());
  }
}
