package io.nyala.benchmarks.local;

import io.nyala.planner.context.PlannerContext;
import io.nyala.planner.context.UserFunctionCatalog;
import io.nyala.planner.physical.OptimizerSettings;
import io.nyala.planner.plan.PlannedQuery;
import io.nyala.planner.plan.PlannedScan;
import io.nyala.planner.testing.PlannerFixture;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.planner.testing.TpchStatistics;
import io.nyala.spi.security.AccessContext;
import io.nyala.spi.security.UserIdentity;
import io.nyala.spi.session.QueryConstants;
import io.nyala.spi.source.Split;
import java.io.IOException;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Plans queries over the TPC-H tables on the local disk. The queries are planned for a test user
 * who is an administrator.
 */
final class LocalQueries {
  private final PlannerFixture fixture =
      new PlannerFixture(TpchStatistics.addTo(PlannerFixture.tpch()), new TestAccessControl());
  private final LocalTables tables;

  LocalQueries(LocalTables tables) {
    this.tables = tables;
  }

  /**
   * A query plan and its input.
   *
   * @param splits the file ranges that each scan reads, by the node id of the scan
   */
  record PlanWithSplits(PlannedQuery query, Map<Integer, List<Split>> splits) {}

  PlanWithSplits plan(String sql, String queryId) throws IOException {
    return plan(sql, queryId, 1);
  }

  /** Plans a query for the given number of executors. */
  PlanWithSplits plan(String sql, String queryId, int executors) throws IOException {
    String user = TestAccessControl.ADMIN;
    PlannerContext context =
        new PlannerContext(
            "default",
            new AccessContext(
                new UserIdentity(user, user + "@LOCAL", Set.of(), "127.0.0.1"), queryId, "session"),
            new QueryConstants(queryId, PlannerFixture.START, ZoneOffset.UTC, user, Set.of(), 42),
            Map.of(),
            fixture.catalog(),
            fixture.accessControl(),
            UserFunctionCatalog.NONE);
    PlannedQuery planned =
        fixture
            .planner()
            .plan(
                fixture.planner().analyze(fixture.planner().parse(sql), context),
                context,
                OptimizerSettings.defaultsForExecutors(executors));
    Map<Integer, List<Split>> splits = new HashMap<>();
    for (PlannedScan scan : planned.scans()) {
      splits.put(scan.nodeId(), tables.splits(scan.table().name().table(), scan.table().columns()));
    }
    return new PlanWithSplits(planned, splits);
  }
}
