package io.nyala.storage.jdbc;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.RemoteTable;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.type.DataType;
import io.nyala.storage.jdbc.dialect.ComparisonAgreement;
import io.nyala.storage.jdbc.dialect.DatabaseColumn;
import io.nyala.storage.jdbc.dialect.DatabaseDialect;
import io.nyala.storage.jdbc.dialect.TextComparisonSupport;
import io.nyala.storage.jdbc.sql.BoundSql;
import io.nyala.storage.jdbc.sql.SourceTable;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * A JDBC table together with the column metadata that its database currently reports. The metadata
 * is read again for each statement, because the real column types decide what may be pushed down.
 *
 * @param name the table's name in the remote database; empty if the table is defined by a query
 * @param source the text for the FROM clause, and the remote column that matches each declared
 *     column. If {@code table} declares no columns, all remote columns are listed
 * @param remoteColumns all columns of the remote table or query, in their order
 * @param textRules tells which string comparisons of the remote database are known to compare
 *     bytes, and not to use a collation
 */
record DescribedTable(
    RemoteTable table,
    DatabaseLogin login,
    Optional<QualifiedTable> name,
    SourceTable source,
    List<DatabaseColumn> remoteColumns,
    TextComparisonSupport textRules) {

  /** Asks the database for the table's columns. Interrupting the thread cancels the call. */
  static DescribedTable of(RemoteTable table, DatabaseLogin login) {
    Optional<String> query = new JdbcProperties(table).query();
    try (DatabaseSession session = new DatabaseSession(login, DatabaseSession.Purpose.DESCRIBE)) {
      return session.runInterruptibly(
          "read the columns of table " + table.name(),
          connection -> describe(table, login, query, session, connection));
    }
  }

  private static DescribedTable describe(
      RemoteTable table,
      DatabaseLogin login,
      Optional<String> query,
      DatabaseSession session,
      Connection connection)
      throws SQLException {
    DatabaseDialect dialect = session.dialect();
    Optional<QualifiedTable> name =
        query.isPresent()
            ? Optional.empty()
            : Optional.of(QualifiedTable.of(table, dialect, connection.getMetaData()));
    // Add a line break, in case the query's last line is an SQL comment.
    String from =
        name.isPresent() ? name.get().toQuotedSql(dialect) : "(" + query.orElseThrow() + "\n)";
    List<DatabaseColumn> columns = new ArrayList<>();
    try (PreparedStatement statement =
            session.prepare(BoundSql.ofText("SELECT * FROM " + from + " t0 WHERE 1 = 0"));
        ResultSet noRows = statement.executeQuery()) {
      ResultSetMetaData result = noRows.getMetaData();
      for (int i = 1; i <= result.getColumnCount(); i++) {
        columns.add(dialect.describeColumn(result, i));
      }
    }
    List<DatabaseColumn> matched =
        table.columns().isEmpty() ? columns : matchColumns(table, columns);
    SourceTable source = new SourceTable(from, matched, refusals(table, matched, name.isPresent()));
    return new DescribedTable(
        table, login, name, source, columns, dialect.queryTextRules(connection));
  }

  /**
   * Finds the database's column for each declared column, by name. If some names are not found, all
   * columns are matched by position, as in Hive. Matching by position is refused if a declared name
   * exists in the database at a different position. A declared column could then show the values of
   * another column, and bypass that column's mask.
   */
  private static List<DatabaseColumn> matchColumns(RemoteTable table, List<DatabaseColumn> actual) {
    Map<String, String> mapping = new JdbcProperties(table).columnMapping();
    List<DatabaseColumn> matched = new ArrayList<>();
    List<String> missing = new ArrayList<>();
    boolean positionsAgree = actual.size() == table.columns().size();
    for (int i = 0; i < table.columns().size(); i++) {
      Column column = table.columns().get(i);
      int position = indexOfColumn(actual, mapping.getOrDefault(column.name(), column.name()));
      positionsAgree &= position == i || (position < 0 && !mapping.containsKey(column.name()));
      if (position < 0) {
        missing.add(column.name());
      } else {
        matched.add(actual.get(position));
      }
    }
    if (!missing.isEmpty() && !positionsAgree) {
      throw new NyalaException(
          ErrorCode.REMOTE_SERVER_ERROR,
          "The database has no column for "
              + String.join(", ", missing)
              + " of table "
              + table.name()
              + ". Change the table's columns, or set "
              + JdbcProperties.COLUMN_MAPPING);
    }
    return missing.isEmpty() ? matched : actual;
  }

  /**
   * Returns an error for each column that statements must not use:
   *
   * <ul>
   *   <li>It was matched only by its position. The list of columns may name the results of a query,
   *       but in a table, another name can also mean other data.
   *   <li>Its type was inferred, and the database has since changed to another kind of type.
   * </ul>
   */
  private static Map<Integer, String> refusals(
      RemoteTable table, List<DatabaseColumn> matched, boolean needsNames) {
    boolean isInferred = new JdbcProperties(table).hasInferredTypes();
    Map<Integer, String> refusals = new HashMap<>();
    for (int i = 0; i < table.columns().size(); i++) {
      Column column = table.columns().get(i);
      DatabaseColumn real = matched.get(i);
      if (needsNames && isMatchedByPosition(table, column, real)) {
        refusals.put(
            i,
            ("The database has no column for %s of table %s. Correct the name, or add"
                    + " %1$s=<its name in the database> to the table property %s")
                .formatted(column.name(), table.name(), JdbcProperties.COLUMN_MAPPING));
      } else if (isInferred && !ValueReaders.noticesChanges(real, column.type())) {
        refusals.put(
            i,
            ("Column %s of table %s has the type %s in the database, whose values %s could change."
                    + " Change the column to %s, or set the table property %s to false to cast them")
                .formatted(
                    column.name(),
                    table.name(),
                    real.typeName(),
                    column.type().hiveName(),
                    real.hiveType().hiveName(),
                    JdbcProperties.INFERRED_TYPES));
      }
    }
    return refusals;
  }

  static boolean isMatchedByPosition(RemoteTable table, Column column, DatabaseColumn real) {
    Map<String, String> mapping = new JdbcProperties(table).columnMapping();
    return !real.name().equalsIgnoreCase(mapping.getOrDefault(column.name(), column.name()));
  }

  /** Returns whether the values of this table are the same under the properties of another. */
  boolean isReadableAsPartOf(DescribedTable other) {
    return new JdbcProperties(table).hasInferredTypes()
            == new JdbcProperties(other.table).hasInferredTypes()
        || IntStream.range(0, table.columns().size())
            .allMatch(i -> {
              DatabaseColumn real = source.columns().get(i);
              DataType type = table.columns().get(i).type();
              return type.equals(DataType.STRING)
                  || type.equals(DataType.BINARY)
                  || (real.keepsValuesWhenReadAs(type)
                      && (!ValueReaders.isTime(real.kind())
                          || dialect().comparisonAgreement(real, textRules)
                              == ComparisonAgreement.EXACT));
            });
  }

  /**
   * Returns the position of the column with this name, or -1. Case is ignored unless several
   * columns differ only in case.
   */
  private static int indexOfColumn(List<DatabaseColumn> actual, String name) {
    List<String> names = actual.stream().map(DatabaseColumn::name).toList();
    List<String> similar = names.stream().filter(name::equalsIgnoreCase).toList();
    return names.indexOf(similar.size() == 1 ? similar.get(0) : name);
  }

  DatabaseDialect dialect() {
    return login.url().dialect();
  }
}
