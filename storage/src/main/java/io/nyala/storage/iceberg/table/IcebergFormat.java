package io.nyala.storage.iceberg.table;

import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.storage.table.TableFormat;

/** The format of Iceberg tables, in the metastore or in a REST catalog. */
public final class IcebergFormat implements TableFormat {
  @Override
  public boolean recognizes(TableSnapshot table) {
    return table.isIceberg();
  }
}
