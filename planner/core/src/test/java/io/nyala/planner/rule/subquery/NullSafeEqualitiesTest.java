package io.nyala.planner.rule.subquery;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.planner.physical.OptimizerSettings;
import io.nyala.planner.testing.PlannerFixture;
import io.nyala.planner.testing.TestAccessControl;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NullSafeEqualitiesTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "select c_name from customer where c_acctbal > 0"
            + " or exists (select 1 from orders where o_custkey = c_custkey)",
        "select not exists (select 1 from orders where o_custkey = c_custkey and o_clerk = c_name)"
            + " from customer",
        "select c_name in (select o_clerk from orders where o_custkey = c_custkey) from customer",
        "select (select max(o_clerk) from orders where o_custkey = c_custkey"
            + " and o_totalprice > c_acctbal) from customer",
      })
  void correlatedSubqueriesJoinByKeys(String text) {
    PlannerFixture fixture = new PlannerFixture(PlannerFixture.tpch(), new TestAccessControl());
    String plan =
        fixture
            .planner()
            .plan(
                fixture.analyze(text),
                fixture.context(TestAccessControl.ADMIN),
                OptimizerSettings.defaultsForExecutors(2))
            .logicalPlanText();
    assertThat(plan).contains("<=>").doesNotContain(" IS NULL AND ");
  }
}
