package io.nyala.storage.snapshot;

import io.nyala.spi.catalog.TableSnapshot;

/** The read contract of one kind of table. Thread-safe. */
public interface TableReads {
  /**
   * Returns one query's view of the tables of this kind. A query calls this method at most once.
   */
  PinnedTables pin(QuerySnapshot query);

  /** Drops what the format has cached about a table, which has changed or is being refreshed. */
  default void invalidate(TableSnapshot table) {}
}
