package io.nyala.storage.snapshot;

import io.nyala.spi.catalog.TableName;

/**
 * Translates the names that a session uses for its temporary tables into the internal names under
 * which the tables are stored.
 */
public interface TemporaryNames {
  /**
   * Leaves names unchanged and allows access to all temporary tables. The server uses this instance
   * for its own catalog access, where names are already internal names.
   */
  TemporaryNames INTERNAL =
      new TemporaryNames() {
        @Override
        public TableName resolve(TableName writtenName) {
          return writtenName;
        }

        @Override
        public boolean belongsToSession(TableName internalName) {
          return true;
        }
      };

  /**
   * Returns the internal name for a table name that appears in a statement. Returns the name
   * unchanged if the session has no temporary table of that name.
   */
  TableName resolve(TableName writtenName);

  /** Returns whether a temporary table, given by its internal name, belongs to the session. */
  boolean belongsToSession(TableName internalName);
}
