package io.nyala.spi.catalog;

/**
 * The tables of the database {@code information_schema} that the server provides itself. They must
 * be referenced by their qualified names, and SHOW TABLES does not list them. Hive may also have
 * created a database of this name in the metastore. Tables that this class does not list are looked
 * up in that metastore database as usual.
 */
public final class InformationSchema {
  private static final String NAME = "information_schema";

  public static final TableName SCHEDULED_QUERIES = new TableName(NAME, "scheduled_queries");
  public static final TableName SCHEDULED_EXECUTIONS = new TableName(NAME, "scheduled_executions");

  /**
   * The name of the column that holds the user to whom a row belongs. Each of these tables has this
   * column.
   */
  public static final String USER_COLUMN = "user";

  private InformationSchema() {}

  /** Returns whether the server provides a table. The names must be in lower case. */
  public static boolean contains(String database, String table) {
    return database.equals(NAME)
        && (table.equals(SCHEDULED_QUERIES.table()) || table.equals(SCHEDULED_EXECUTIONS.table()));
  }

  public static boolean contains(TableName name) {
    return contains(name.database(), name.table());
  }
}
