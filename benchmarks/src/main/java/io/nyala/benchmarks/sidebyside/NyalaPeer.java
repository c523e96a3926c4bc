package io.nyala.benchmarks.sidebyside;

import io.nyala.benchmarks.peer.AnswerFile;
import io.nyala.benchmarks.peer.JdbcRows;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Runs Nyala as one of the compared engines. Queries go through Nyala's JDBC driver. */
final class NyalaPeer implements PeerEngine {
  static final String NAME = "Nyala";

  private final BenchmarkSettings settings;
  private final BenchmarkCluster cluster;
  private final boolean hasFileCache;
  private @Nullable Connection connection;

  NyalaPeer(BenchmarkSettings settings, BenchmarkCluster cluster, boolean hasFileCache) {
    this.settings = settings;
    this.cluster = cluster;
    this.hasFileCache = hasFileCache;
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public String description() {
    return cluster.description();
  }

  @Override
  public void prepare() throws IOException, InterruptedException, SQLException {
    SuiteLoader.loadIfMissing(settings, cluster);
  }

  @Override
  public void start() throws IOException, InterruptedException, SQLException {
    cluster.ensureRunning(hasFileCache);
    connection = cluster.connect(settings.suite().name());
  }

  @Override
  public long run(BenchmarkQuery query, @Nullable Path rows) throws SQLException, IOException {
    long[] rowCount = new long[1];
    try (Statement statement = requireConnection().createStatement()) {
      statement.setQueryTimeout(settings.queryTimeoutSeconds());
      try (AnswerFile file = rows == null ? null : new AnswerFile(rows)) {
        for (String part : query.text().split(";\n")) {
          JdbcRows.run(
              statement,
              part,
              row -> {
                rowCount[0]++;
                if (file != null) {
                  file.accept(row);
                }
              });
        }
      }
    }
    return rowCount[0];
  }

  private Connection requireConnection() {
    if (connection == null) {
      throw new IllegalStateException("Nyala has not been started; call start() first");
    }
    return connection;
  }

  @Override
  public List<Long> processIds() {
    return cluster.processIds();
  }

  /** Returns the id of the sandbox's HDFS process. */
  @Override
  public List<Long> storageProcessIds() {
    return cluster
        .sandbox()
        .process("hdfs")
        .handle()
        .map(handle -> List.of(handle.pid()))
        .orElse(List.of());
  }

  @Override
  public void close() throws IOException {
    try {
      if (connection != null) {
        connection.close();
      }
    } catch (SQLException e) {
      throw new IOException(e);
    }
  }
}
