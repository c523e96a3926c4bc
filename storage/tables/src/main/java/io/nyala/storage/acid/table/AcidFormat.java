package io.nyala.storage.acid.table;

import io.nyala.spi.catalog.TableTraits;
import io.nyala.storage.snapshot.TableReads;
import io.nyala.storage.split.SplitPlanner;
import io.nyala.storage.table.TableFormat;
import io.nyala.storage.write.WriteProtocol;

/** The format of Hive's transactional tables, both full ACID and insert-only. */
public record AcidFormat(SplitPlanner splitPlanner, WriteProtocol writes) implements TableFormat {

  @Override
  public String name() {
    return TableTraits.TRANSACTIONAL_FORMAT;
  }

  @Override
  public TableReads reads() {
    return query -> new PinnedAcidTables(query, splitPlanner);
  }
}
