package io.nyala.benchmarks.sidebyside;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/**
 * Copies Nyala's ORC files from HDFS to the local disk, so that the other engines of the benchmark
 * read the same bytes as Nyala.
 */
final class OrcExport {

  private OrcExport() {}

  /** Returns the directory of the exported files. It has one subdirectory per table. */
  static Path directory(BenchmarkSettings settings) {
    return settings.dataDirectory("orc");
  }

  /**
   * Copies the ORC files of the benchmark's tables from HDFS to the local disk, unless an earlier
   * run has copied them.
   */
  static void exportIfMissing(BenchmarkSettings settings, BenchmarkCluster cluster)
      throws Exception {
    Path target = directory(settings);
    if (Files.exists(target)) {
      return;
    }
    cluster.startForLoading();
    SandboxHdfs hdfs = new SandboxHdfs(cluster.sandbox());
    Path unfinished = target.resolveSibling("orc.unfinished");
    try (Connection connection = cluster.connect(settings.suite().name())) {
      for (String table : settings.suite().columnsByTable().keySet()) {
        hdfs.downloadOrcFiles(tableLocation(connection, table), unfinished.resolve(table));
      }
    }
    Files.move(unfinished, target, StandardCopyOption.ATOMIC_MOVE);
  }

  private static String tableLocation(Connection connection, String table) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("DESCRIBE FORMATTED " + table)) {
      while (rows.next()) {
        if (String.valueOf(rows.getString(1)).strip().equals("Location:")) {
          return rows.getString(2).strip();
        }
      }
    }
    throw new SQLException("DESCRIBE FORMATTED shows no location for " + table);
  }
}
