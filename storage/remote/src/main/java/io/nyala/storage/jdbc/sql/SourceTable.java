package io.nyala.storage.jdbc.sql;

import io.nyala.storage.jdbc.dialect.DatabaseColumn;
import java.util.List;

/**
 * A table or query of a remote database, with the column types that the remote database reports.
 *
 * @param from the SQL text that follows FROM: a quoted name, or a query in parentheses
 * @param columns the remote database's column for each column of the table in the catalog
 */
public record SourceTable(String from, List<DatabaseColumn> columns) {
  public SourceTable {
    columns = List.copyOf(columns);
  }
}
