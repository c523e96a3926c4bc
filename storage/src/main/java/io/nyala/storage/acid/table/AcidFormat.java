package io.nyala.storage.acid.table;

import io.nyala.spi.catalog.ForeignObjects;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.TransactionalType;
import io.nyala.storage.table.TableFormat;

/** The format of Hive's transactional tables, both full ACID and insert-only. */
public final class AcidFormat implements TableFormat {
  @Override
  public boolean recognizes(TableSnapshot table) {
    return table.transactionalType() != TransactionalType.NONE
        && ForeignObjects.describe(table).isEmpty();
  }
}
