package io.nyala.server.system;

import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.storage.metastore.client.SystemTables;
import io.nyala.storage.table.TableFormat;

/** The format of the tables that the server provides itself. They can only be read. */
public final class SystemFormat implements TableFormat {
  private final SystemTables tables;

  public SystemFormat(SystemTables tables) {
    this.tables = tables;
  }

  @Override
  public boolean recognizes(TableSnapshot table) {
    return tables.isSystemTable(table.name());
  }
}
