package io.nyala.storage.plain;

import io.nyala.spi.catalog.ForeignObjects;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.storage.table.TableFormat;

/** The format of Hive's tables without transactions. */
public final class PlainFormat implements TableFormat {
  @Override
  public boolean recognizes(TableSnapshot table) {
    return !table.isView() && ForeignObjects.describe(table).isEmpty();
  }
}
