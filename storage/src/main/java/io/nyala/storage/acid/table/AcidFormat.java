package io.nyala.storage.acid.table;

import io.nyala.spi.catalog.TableTraits;
import io.nyala.storage.snapshot.TableReads;
import io.nyala.storage.split.SplitPlanner;
import io.nyala.storage.table.TableFormat;

/** The format of Hive's transactional tables, both full ACID and insert-only. */
public final class AcidFormat implements TableFormat {
  private final SplitPlanner splitPlanner;

  public AcidFormat(SplitPlanner splitPlanner) {
    this.splitPlanner = splitPlanner;
  }

  @Override
  public String name() {
    return TableTraits.TRANSACTIONAL_FORMAT;
  }

  @Override
  public TableReads reads() {
    return query -> new PinnedAcidTables(query, splitPlanner);
  }
}
