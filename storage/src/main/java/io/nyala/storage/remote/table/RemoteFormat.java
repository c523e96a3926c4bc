package io.nyala.storage.remote.table;

import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.storage.table.TableFormat;

/** The format of Kafka and JDBC tables. */
public final class RemoteFormat implements TableFormat {
  @Override
  public boolean recognizes(TableSnapshot table) {
    return table.isRemote();
  }
}
