package io.nyala.server.system;

import io.nyala.spi.catalog.TableCapability;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.TableTraits;
import io.nyala.storage.metastore.client.SystemTables;
import io.nyala.storage.snapshot.TableReads;
import io.nyala.storage.split.SplitPlanner;
import io.nyala.storage.table.TableFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The format of the tables that the server provides itself. They can only be read. */
public record SystemFormat(SystemTables tables, SplitPlanner splitPlanner) implements TableFormat {
  private static final TableTraits TRAITS =
      new TableTraits(
          "system",
          "the system table %s, which belongs to the server and cannot be changed. Use SELECT",
          Set.of(
              TableCapability.FILES,
              TableCapability.HIVE_PARTITIONS,
              TableCapability.PUSHED_CONDITIONS),
          List.of());

  @Override
  public String name() {
    return TRAITS.format();
  }

  @Override
  public Optional<TableSnapshot> recognize(TableSnapshot stored) {
    return tables.contains(stored.name())
        ? Optional.of(stored.withTraits(TRAITS, stored.columns()))
        : Optional.empty();
  }

  @Override
  public TableReads reads() {
    return query -> new SystemScans(query, splitPlanner, tables);
  }
}
