package io.nyala.benchmarks.fetch;

import io.nyala.benchmarks.figures.FigureRow;
import io.nyala.benchmarks.figures.FigureTable;
import io.nyala.benchmarks.sidebyside.BenchmarkCluster;
import io.nyala.benchmarks.sidebyside.BenchmarkSettings;
import io.nyala.sandbox.control.SandboxPrincipals;
import io.nyala.sandbox.control.data.KerberosUser;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/** Measures the CPU time of fetching a whole table through two JDBC drivers and into pandas. */
public final class FetchRates {
  static final String QUERY = "SELECT * FROM " + BenchmarkCluster.ITEMS;

  private FetchRates() {}

  /**
   * Measures the clients on a running cluster.
   *
   * @param pythons a Python with pyarrow.flight and one with impyla; empty to leave pandas out
   */
  public static List<FigureRow> measure(
      BenchmarkSettings settings, BenchmarkCluster cluster, List<Path> pythons) throws Exception {
    RowFetchMeasurement fetch =
        new RowFetchMeasurement(settings.duration(6), settings.queryTimeoutSeconds());
    KerberosUser user = KerberosUser.login(cluster.sandbox(), SandboxPrincipals.ADMINISTRATOR);
    HiveJdbcConnections hiveJdbc = new HiveJdbcConnections();
    String hiveUrl = cluster.sandbox().jdbcUrl("hive2", "default");
    List<Long> servers = cluster.processIds();
    long count = countRows(cluster);
    List<FigureRow> rows = new ArrayList<>();
    rows.add(
        fetch
            .measure(servers, () -> user.connect("default"), QUERY, count)
            .toRow("Nyala's JDBC driver"));
    rows.add(
        fetch
            .measure(servers, () -> hiveJdbc.connectAs(user, hiveUrl), QUERY, count)
            .toRow("hive-jdbc of the shipped Beeline"));
    if (pythons.isEmpty()) {
      rows.add(FigureRow.of(FigureTable.GAPS, "Fetching into pandas was not measured."));
    } else {
      rows.addAll(
          new PandasMeasurement(cluster.sandbox(), servers, settings.duration(3))
              .compare(pythons.get(0), pythons.get(1)));
    }
    return rows;
  }

  private static long countRows(BenchmarkCluster cluster) throws SQLException, IOException {
    try (Connection connection = cluster.connect("default");
        Statement statement = connection.createStatement();
        ResultSet result =
            statement.executeQuery("SELECT count(*) FROM " + BenchmarkCluster.ITEMS)) {
      result.next();
      return result.getLong(1);
    }
  }
}
