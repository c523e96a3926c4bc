package io.nyala.storage.plain;

import io.nyala.spi.catalog.TableTraits;
import io.nyala.storage.snapshot.TableReads;
import io.nyala.storage.split.SplitPlanner;
import io.nyala.storage.table.TableFormat;
import io.nyala.storage.write.WriteProtocol;

/** The format of Hive's tables without transactions. */
public record PlainFormat(SplitPlanner splitPlanner, WriteProtocol writes) implements TableFormat {

  @Override
  public String name() {
    return TableTraits.PLAIN_FORMAT;
  }

  @Override
  public TableReads reads() {
    return query -> new PinnedPlainTables(query, splitPlanner);
  }
}
