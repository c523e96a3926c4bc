package io.nyala.storage.table;

import io.nyala.spi.catalog.TableSnapshot;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** The registry of the kinds of tables. Thread-safe. */
public final class TableFormats {
  /** Stands for views and for tables that no format recognizes. It refuses every operation. */
  private static final TableFormat NONE = table -> false;

  private final List<TableFormat> formats = new CopyOnWriteArrayList<>();

  /** Adds a kind. If several formats recognize a table, the last registered format gets it. */
  public void register(TableFormat format) {
    formats.add(0, format);
  }

  /** Returns the format of a table. */
  public TableFormat of(TableSnapshot table) {
    return formats.stream().filter(format -> format.recognizes(table)).findFirst().orElse(NONE);
  }
}
