package io.nyala.benchmarks.suite;

import io.nyala.planner.testing.TpcdsQueries;
import io.nyala.planner.testing.TpcdsQuery;
import io.nyala.planner.testing.TpcdsTables;
import io.trino.tpcds.Results;
import io.trino.tpcds.Session;
import io.trino.tpcds.Table;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The tables and the 99 queries of the TPC-DS benchmark. Four queries consist of two SELECT
 * statements, which are measured separately.
 *
 * <p>Two things differ from the specification, for all engines alike, so that each query has one
 * right answer. CHAR columns are VARCHAR, because engines pad them differently. A query with a
 * LIMIT also sorts by all of its columns, because the rows that tie for the last place could differ
 * otherwise.
 */
final class TpcdsSuite implements Suite {
  @Override
  public String name() {
    return "tpcds";
  }

  @Override
  public String title() {
    return "TPC-DS";
  }

  @Override
  public Map<String, String> columnsByTable() {
    Map<String, String> columns = new LinkedHashMap<>();
    for (Table table : TpcdsTables.all()) {
      columns.put(
          table.getName(),
          TpcdsTables.columns(table).replaceAll(" (var)?char\\(\\d+\\)", " VARCHAR"));
    }
    return columns;
  }

  @Override
  public void insertRows(Statement duckDb, String tableName, double scale, Path directory)
      throws SQLException, IOException {
    Table table = Table.getTable(tableName);
    Session session = Session.getDefaultSession().withScale(scale).withTable(table);
    Path text = directory.resolve(tableName + ".tbl");
    try (BufferedWriter out = Files.newBufferedWriter(text)) {
      for (List<List<String>> rowAndChildRows : Results.constructResults(table, session)) {
        String separator = "";
        for (String value : rowAndChildRows.get(0)) {
          out.write(separator);
          out.write(Objects.requireNonNullElse(value, ""));
          separator = "|";
        }
        out.write('\n');
      }
    }
    SuiteFiles.insertAndDelete(duckDb, tableName, text);
  }

  @Override
  public Map<String, String> queries(QueryDialect dialect) throws IOException {
    Map<String, String> queries = new LinkedHashMap<>();
    // DuckDB's empty tables tell the number of columns of each result.
    try (Connection connection = DriverManager.getConnection("jdbc:duckdb:");
        Statement duckDb = connection.createStatement()) {
      for (Map.Entry<String, String> table : columnsByTable().entrySet()) {
        duckDb.execute("CREATE TABLE " + table.getKey() + " (" + table.getValue() + ")");
      }
      for (TpcdsQuery query : TpcdsQueries.all()) {
        try (ResultSet result = duckDb.executeQuery(translate(query.sql(), QueryDialect.DUCKDB))) {
          int columnCount = result.getMetaData().getColumnCount();
          queries.put(query.name(), translate(query.sqlInTotalOrder(columnCount), dialect));
        }
      }
    } catch (SQLException e) {
      throw new IOException("DuckDB cannot analyze a query of TPC-DS: " + e.getMessage(), e);
    }
    return queries;
  }

  private static String translate(String hiveQl, QueryDialect dialect) {
    if (dialect == QueryDialect.HIVE) {
      return hiveQl;
    }
    // A cast to INT truncates in HiveQL, and rounds in DuckDB.
    // At small scales, query 90 divides by zero, which gives NULL in HiveQL.
    return hiveQl
        .replace("/cast(pmc as", "/cast(nullif(pmc, 0) as")
        .replace('`', '"')
        .replace("cast((revenue/50) as int)", "cast(floor(revenue/50) as int)");
  }
}
