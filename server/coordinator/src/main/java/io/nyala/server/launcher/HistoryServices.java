package io.nyala.server.launcher;

import io.nyala.planner.Planner;
import io.nyala.security.audit.AuditLog;
import io.nyala.security.audit.StatementRecording;
import io.nyala.server.access.MonitoringAccess;
import io.nyala.server.history.HistoryConfig;
import io.nyala.server.history.HistoryDirectory;
import io.nyala.server.history.HistoryThreads;
import io.nyala.server.history.QueryHistory;
import io.nyala.server.history.SharedQueries;
import io.nyala.server.query.QueryDriver;
import io.nyala.server.replay.ReplayStatement;
import io.nyala.server.system.ActivityTables;
import io.nyala.server.system.ExecutorTable;
import io.nyala.server.system.InformationSchema;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.storage.CoordinatorStorage;
import java.io.IOException;
import java.time.Clock;
import java.util.Optional;
import org.apache.hadoop.fs.Path;

/**
 * Holds a coordinator's query history, and provides the statements and system tables that read it.
 * The history is opened before the first statement starts, and closed after the last one has ended.
 */
final class HistoryServices implements AutoCloseable {
  private final CoordinatorStorage storage;
  private final Clock clock = Clock.systemUTC();
  private final QueryHistory history;
  private final HistoryThreads backgroundThreads;

  HistoryServices(
      SiteConfiguration configuration,
      CoordinatorStorage storage,
      MonitoringAccess access,
      AuditLog audit,
      SharedQueries shared)
      throws IOException {
    this.storage = storage;
    this.history =
        new QueryHistory(
            CoordinatorName.of(configuration),
            new QueryHistory.AccessRules(access, StatementRecording.from(configuration), audit),
            reserveDirectory(configuration, storage)
                .map(
                    directory ->
                        new QueryHistory.Stores(
                            directory, shared, HistoryConfig.from(configuration))),
            clock);
    this.backgroundThreads = new HistoryThreads(history);
  }

  /**
   * Returns the history directory, or empty if none is configured. Also reserves the directory,
   * because a user who created a table there could read the statements of all users.
   */
  private static Optional<HistoryDirectory> reserveDirectory(
      SiteConfiguration configuration, CoordinatorStorage storage) {
    String configured = configuration.get(HistoryConfig.DIRECTORY);
    if (configured.isBlank()) {
      return Optional.empty();
    }
    Path root = storage.hdfs().serverDirectory(configured);
    storage.files().locations().reserve(root.toString());
    return Optional.of(new HistoryDirectory(storage.hdfs().fileSystem(root), root));
  }

  QueryHistory history() {
    return history;
  }

  /**
   * Registers the system tables about queries and executors, and the statement SHOW REPLAY BUNDLE
   * ({@link ReplayStatement}). Must be called before the first statement is compiled.
   */
  void addTo(QueryDriver statements, ExecutionServices execution) {
    new ReplayStatement(history, new Planner(), execution.runner()::executorCount)
        .addTo(statements.statements());
    ActivityTables tables = new ActivityTables(storage.catalog().metastore());
    tables.addHistoryTables(history);
    tables.addSysTablesTable(statements, clock);
    new InformationSchema(storage.catalog().metastore(), statements, clock).register();
    tables.addExecutorsTable(
        new ExecutorTable(
            execution.membership()::allRegisteredExecutors, execution.coordinator()::requestUsage));
  }

  @Override
  public void close() {
    backgroundThreads.close();
  }
}
