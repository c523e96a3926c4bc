package io.nyala.benchmarks.costs;

import io.nyala.sandbox.control.Sandbox;
import io.nyala.sandbox.control.SandboxPrincipals;
import io.nyala.sandbox.control.data.KerberosUser;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/**
 * Runs a mix of statements as two different users, to test the cost ledger (Nyala's record of
 * resource usage). The mix contains writes, scans, joins, small queries, queries under a row
 * filter, long fetches, metadata calls, and statements that fail or time out.
 */
final class MixedStatements implements AutoCloseable {
  private static final int SMALL_QUERIES_PER_ROUND = 100;

  private final Connection administrator;
  private final Connection analyst;

  MixedStatements(Sandbox sandbox) throws IOException, SQLException {
    administrator = KerberosUser.login(sandbox, SandboxPrincipals.ADMINISTRATOR).connect("tpch");
    analyst = KerberosUser.login(sandbox, SandboxPrincipals.ANALYST).connect("tpch");
    run(administrator, "DROP TABLE IF EXISTS cost_check");
    run(
        administrator,
        "CREATE EXTERNAL TABLE cost_check STORED AS ORC TBLPROPERTIES"
            + " ('external.table.purge'='true')"
            + " AS SELECT * FROM lineitem LIMIT 0");
  }

  Connection administrator() {
    return administrator;
  }

  void runRound() throws SQLException {
    run(administrator, "INSERT OVERWRITE TABLE cost_check SELECT * FROM lineitem");
    run(administrator, "SELECT max(l_comment), sum(l_extendedprice * l_tax) FROM cost_check");
    run(
        administrator,
        "SELECT o_orderpriority, count(DISTINCT l_partkey) FROM cost_check"
            + " JOIN orders ON l_orderkey = o_orderkey GROUP BY o_orderpriority");
    run(analyst, "SELECT * FROM orders ORDER BY o_totalprice LIMIT 50000");
    run(analyst, "SELECT count(*), max(delay) FROM travel.flights");
    runSmallQueries();
    readAll(analyst.getMetaData().getColumns(null, "tpch", "%", "%"));
    runExpectingFailure("SELECT no_such_column FROM nation", 0);
    runExpectingFailure("SELECT count(assert_true(l_orderkey < 50000)) FROM lineitem", 0);
    runExpectingFailure(
        "SELECT max(a.l_tax * b.l_quantity + a.l_partkey) FROM lineitem a, lineitem b", 2);
  }

  void runSmallQueries() throws SQLException {
    for (int i = 0; i < SMALL_QUERIES_PER_ROUND; i++) {
      run(analyst, "SELECT n_name FROM nation WHERE n_nationkey = " + i % 25);
    }
  }

  private void runExpectingFailure(String sql, int timeoutSeconds) {
    try (Statement statement = analyst.createStatement()) {
      statement.setQueryTimeout(timeoutSeconds);
      readAll(statement.executeQuery(sql));
    } catch (SQLException expected) {
      return;
    }
    throw new IllegalStateException("This statement should have failed: " + sql);
  }

  private static void run(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      if (statement.execute(sql)) {
        readAll(statement.getResultSet());
      }
    }
  }

  private static void readAll(ResultSet result) throws SQLException {
    try (ResultSet rows = result) {
      while (rows.next()) {
        Object unused = rows.getObject(1);
      }
    }
  }

  @Override
  public void close() throws SQLException {
    analyst.close();
    run(administrator, "DROP TABLE cost_check");
    administrator.close();
  }
}
