package io.nyala.planner.physical;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.planner.analyzer.Analysis;
import io.nyala.planner.plan.PlannedQuery;
import io.nyala.planner.testing.PlannerFixture;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.planner.testing.TestCatalog;
import io.nyala.planner.testing.TpcdsQueries;
import io.nyala.planner.testing.TpcdsQuery;
import io.nyala.planner.testing.TpcdsTables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/**
 * The shapes of the plans of TPC-DS with statistics of scale factor 1, pinned in {@code
 * tpcds/plans.txt}; {@code -Dplans.rewrite=true} rewrites them for review.
 */
class TpcdsPlanTest {
  private static final Path PLANS = Path.of("src/test/resources/tpcds/plans.txt");

  @Test
  void plansAsPinned() throws IOException {
    TestCatalog catalog = TpcdsTables.catalog();
    PlannerFixture fixture = new PlannerFixture(catalog, new TestAccessControl());
    StringBuilder shapes = new StringBuilder();
    for (TpcdsQuery query : TpcdsQueries.all()) {
      Analysis analysis = fixture.analyze(query.sql());
      PlannedQuery planned =
          fixture
              .planner()
              .plan(
                  analysis,
                  fixture.context(TestAccessControl.ADMIN),
                  OptimizerSettings.defaultsForExecutors(10));
      shapes.append(query.name()).append('\n').append(PlanShape.of(planned.plan()));
    }
    if (Boolean.getBoolean("plans.rewrite")) {
      Files.writeString(PLANS, shapes);
    }
    assertThat(shapes.toString()).isEqualTo(Files.readString(PLANS));
  }
}
