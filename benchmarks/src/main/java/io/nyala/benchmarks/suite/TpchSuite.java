package io.nyala.benchmarks.suite;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/** The tables and the 22 queries of the TPC-H benchmark. The SQL is the same for all engines. */
final class TpchSuite implements Suite {
  private static final int QUERY_COUNT = 22;

  @Override
  public String name() {
    return "tpch";
  }

  @Override
  public String title() {
    return "TPC-H";
  }

  @Override
  public Map<String, String> columnsByTable() {
    return TpchText.COLUMNS_BY_TABLE;
  }

  @Override
  public void insertRows(Statement duckDb, String table, double scale, Path directory)
      throws SQLException, IOException {
    Path text = directory.resolve(table + ".tbl");
    TpchText.write(table, scale, text);
    SuiteFiles.insertAndDelete(duckDb, table, text);
  }

  @Override
  public Map<String, String> queries(QueryDialect dialect) throws IOException {
    Map<String, String> queries = new LinkedHashMap<>();
    for (int number = 1; number <= QUERY_COUNT; number++) {
      String name = String.format(Locale.ROOT, "q%02d", number);
      queries.put(name, SuiteFiles.readResource("/tpch/" + name + ".sql"));
    }
    return queries;
  }
}
