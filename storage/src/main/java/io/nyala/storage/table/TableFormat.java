package io.nyala.storage.table;

import io.nyala.spi.catalog.TableSnapshot;

/**
 * The coordinator's code for one kind of table. Each contract has one accessor, whose default
 * refuses with NOT_SUPPORTED. A format never decides access. Implementations are thread-safe.
 */
public interface TableFormat {
  /** Returns whether a table is of this kind. */
  boolean recognizes(TableSnapshot table);
}
