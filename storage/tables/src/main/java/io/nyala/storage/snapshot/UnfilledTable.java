package io.nyala.storage.snapshot;

import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;

/**
 * Marks a table that CREATE TABLE AS, CREATE MATERIALIZED VIEW or IMPORT is still filling. Other
 * statements would take it for an empty table, so they can neither use its rows nor rename it.
 */
public final class UnfilledTable {
  /** The table parameter that holds the id of the creating statement. */
  public static final String PARAMETER = "nyala.being.filled.by";

  private UnfilledTable() {}

  /** The code of the error makes a statement load the table again, in case the mark is gone. */
  public static void requireFilled(TableSnapshot table) {
    if (table.parameters().containsKey(PARAMETER)) {
      throw new NyalaException(
          ErrorCode.STALE_SNAPSHOT,
          "Table %s is still being created. Try again when its statement has ended. If that statement has failed, drop the table"
              .formatted(table.name()));
    }
  }
}
