package io.nyala.storage.acid.table;

import io.nyala.spi.catalog.TableTraits;
import io.nyala.storage.table.TableFormat;

/** The format of Hive's transactional tables, both full ACID and insert-only. */
public final class AcidFormat implements TableFormat {
  @Override
  public String name() {
    return TableTraits.TRANSACTIONAL_FORMAT;
  }
}
