package io.nyala.storage.acid.table;

import io.nyala.spi.catalog.TableTraits;
import io.nyala.storage.snapshot.TableReads;
import io.nyala.storage.split.SplitPlanner;
import io.nyala.storage.table.TableFormat;
import io.nyala.storage.write.WriteProtocol;

/** The format of Hive's transactional tables, both full ACID and insert-only. */
public final class AcidFormat implements TableFormat {
  private final SplitPlanner splitPlanner;
  private final WriteProtocol writes;

  public AcidFormat(SplitPlanner splitPlanner, WriteProtocol writes) {
    this.splitPlanner = splitPlanner;
    this.writes = writes;
  }

  @Override
  public String name() {
    return TableTraits.TRANSACTIONAL_FORMAT;
  }

  @Override
  public TableReads reads() {
    return query -> new PinnedAcidTables(query, splitPlanner);
  }

  @Override
  public WriteProtocol writes() {
    return writes;
  }
}
