package io.nyala.inprocess.logictest;

import io.nyala.engine.config.Pools;
import io.nyala.engine.operator.filter.CompiledExpressions;
import io.nyala.engine.testing.TestCluster;
import io.nyala.inprocess.differential.QueryLab;
import io.nyala.planner.physical.OptimizerSettings;
import io.nyala.planner.plan.PlannedQuery;
import io.nyala.planner.testing.PlannerFixture;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.server.metadata.CatalogListing;
import io.nyala.server.operation.OperationLimits;
import io.nyala.server.query.SqlCompiler;
import io.nyala.server.query.execution.QueryRunner.RunOptions;
import io.nyala.server.query.execution.RunSupervisor;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.ExecutionListener;
import io.nyala.server.statement.ResultConsumer;
import io.nyala.server.statement.ResultSchema;
import io.nyala.server.statement.ResultSchema.ResultColumn;
import io.nyala.server.statement.StatementSession;
import io.nyala.server.thrift.OwnDriver;
import io.nyala.server.thrift.TestEndpoint;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.fault.FaultPoints;
import io.nyala.spi.session.CancellationToken;
import io.nyala.storage.metastore.model.Constraint;
import io.nyala.storage.metastore.model.TableSummary;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The Thrift endpoint in this process, with planner, coordinator and executor behind it. Each
 * database has tables and an executor of its own, so that files can run side by side.
 */
final class LogicTestServer implements AutoCloseable {
  private static final int BATCH_ROWS = 1024;
  private static final long MEMORY = 1L << 28;

  /** As executors do unless they are told otherwise. */
  private static final int INTERPRETED_ROWS = 10_000;

  private final Map<String, QueryLab> databases = new TreeMap<>();
  private final TestEndpoint endpoint;
  private final OwnDriver driver;

  /**
   * @param lanes how many files can run at the same time
   */
  LogicTestServer(int lanes) throws IOException, ReflectiveOperationException {
    driver = new OwnDriver();
    for (int i = 0; i < lanes; i++) {
      TestCluster cluster =
          new TestCluster(
              1,
              BATCH_ROWS,
              MEMORY,
              FaultPoints.NONE,
              new CompiledExpressions(INTERPRETED_ROWS),
              TestCluster.refusingSinks());
      databases.put(
          "lane" + i,
          new QueryLab(cluster).withSettings(OptimizerSettings.defaultsForExecutors(1)));
    }
    endpoint =
        new TestEndpoint(
            new Queries(databases),
            new Databases(List.copyOf(databases.keySet())),
            new OperationLimits(
                1 << 20, 1 << 20, lanes, 10, 1_000, Duration.ofDays(1), Pools.ONE_PER_USER));
  }

  /** A connection with the tables that it sees. */
  LogicTestTarget lane(int number) throws SQLException {
    String database = "lane" + number;
    Connection connection =
        driver.connect(
            "jdbc:nyala://127.0.0.1:%d/%s;principal=%s@%s;user.principal=alice;keytab=%s;saslQop=auth"
                .formatted(
                    endpoint.port(),
                    database,
                    TestEndpoint.SERVICE,
                    "NYALA.TEST",
                    TestEndpoint.REALM.keytab("alice")));
    return new Lane(databases.get(database), connection);
  }

  @Override
  public void close() throws IOException {
    endpoint.close();
    driver.close();
    databases.values().forEach(QueryLab::close);
  }

  private record Lane(QueryLab lab, Connection connection) implements LogicTestTarget {
    @Override
    public void table(String name, List<ColumnOf> columns, List<List<@Nullable Object>> rows) {
      lab.table(
          name,
          columns.stream()
              .map(column -> column.name() + " " + column.type())
              .collect(Collectors.joining(", ")),
          rows);
    }

    @Override
    public void view(String name, String query) {
      var view =
          new PlannerFixture(lab.catalog(), new TestAccessControl())
              .analyzeView(TestAccessControl.ADMIN, "create view " + name + " as " + query);
      lab.view(name, view.expandedText(), view.columns().toArray(Column[]::new));
    }

    @Override
    public List<List<@Nullable Object>> query(String sql) throws SQLException {
      return ResultRows.of(connection, sql);
    }

    @Override
    public void close() throws SQLException {
      connection.close();
    }
  }

  /** Plans a query over the tables of the session's database. */
  private record Queries(Map<String, QueryLab> databases) implements SqlCompiler {
    @Override
    public CompiledStatement compile(
        StatementSession session, String queryId, String text, ExecutionListener listener) {
      QueryLab lab = databases.get(session.currentDatabase());
      return new Select(lab, lab.plan(text), listener);
    }
  }

  private record Select(QueryLab lab, PlannedQuery planned, ExecutionListener listener)
      implements CompiledStatement {
    private static final RunOptions OPTIONS =
        new RunOptions(
            0,
            true,
            false,
            0,
            0,
            Set.of(),
            Optional.empty(),
            true,
            Optional.empty(),
            RunSupervisor.NONE);

    @Override
    public Optional<ResultSchema> schema() {
      return Optional.of(
          new ResultSchema(
              planned.columns().stream()
                  .map(column -> new ResultColumn(column.label(), column.type(), ""))
                  .toList()));
    }

    @Override
    public long run(ResultConsumer consumer, CancellationToken cancellation) {
      lab.runner()
          .run(planned.plan(), lab.splits(planned), OPTIONS, consumer, listener, cancellation);
      return -1;
    }
  }

  private record Databases(List<String> databases) implements CatalogListing {
    @Override
    public List<TableSummary> tables(String database) {
      return List.of();
    }

    @Override
    public Optional<TableSnapshot> table(TableName name) {
      return Optional.empty();
    }

    @Override
    public List<Constraint> constraints(TableName table) {
      return List.of();
    }

    @Override
    public List<TableName> tablesReferencing(TableName parent) {
      return List.of();
    }
  }
}
