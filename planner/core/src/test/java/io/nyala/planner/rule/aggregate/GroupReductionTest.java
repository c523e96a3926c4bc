package io.nyala.planner.rule.aggregate;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.planner.analyzer.Analysis;
import io.nyala.planner.analyzer.OutputColumn;
import io.nyala.planner.physical.OptimizerContext;
import io.nyala.planner.physical.OptimizerSettings;
import io.nyala.planner.physical.PhysicalPlanner;
import io.nyala.planner.testing.PlannerFixture;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.planner.testing.TestCatalog;
import io.nyala.planner.testing.TestFunctions;
import io.nyala.planner.testing.TpchStatistics;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Statistics of TPC-H at scale 1: part has 200,000 keys, 200 of them in a brand's container. */
class GroupReductionTest {
  private static final String SUMS =
      "(select l_partkey k, sum(l_quantity) q, max(l_shipmode) m from lineitem group by"
          + " l_partkey) a";
  private static final String FEW = "p_brand = 'Brand#23' and p_container = 'MED BOX'";

  private static String plan(TestCatalog catalog, String text, Set<String> disabled) {
    PlannerFixture fixture =
        new PlannerFixture(catalog, new TestAccessControl()).functions(new TestFunctions());
    Analysis analysis = fixture.analyze(text);
    OptimizerContext context =
        new OptimizerContext(
            catalog,
            fixture.context(TestAccessControl.ADMIN).constants(),
            OptimizerSettings.defaultsForExecutors(2).withDisabledPhases(disabled));
    List<String> labels = analysis.outputColumns().stream().map(OutputColumn::label).toList();
    return PhysicalPlanner.plan(analysis.root(), labels, context).logicalPlanText();
  }

  private static String plan(String text) {
    return plan(TpchStatistics.addTo(PlannerFixture.tpch()), text, Set.of());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select p_name, q from part join " + SUMS + " on k = p_partkey where " + FEW,
        "select p_name, q from " + SUMS + " join part on k = p_partkey where q > 3 and " + FEW,
        "select p_name, q from (select * from part where "
            + FEW
            + ") p left join "
            + SUMS
            + " on k = p_partkey",
        "select p_name from part where "
            + FEW
            + " and p_retailprice > (select avg(l_quantity) from lineitem where l_partkey ="
            + " p_partkey)"
      })
  void aggregatesOnlyTheGroupsThatAreAskedFor(String text) {
    assertThat(plan(text)).containsPattern("Aggregate\\(by: .*\\n\\s+Join\\(semi, ");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        // the groups without partner show
        "select p_name, q from "
            + SUMS
            + " left join (select * from part where "
            + FEW
            + ") p on k = p_partkey",
        // no key of the groups is compared
        "select p_name, q from part join " + SUMS + " on q = p_partkey where " + FEW,
        "select p_name, q from part join " + SUMS + " on k > p_partkey where " + FEW,
        // most groups are asked for
        "select p_name, q from part join " + SUMS + " on k = p_partkey where p_size > 1",
        // the other side is not the same twice
        "select q from (select p_partkey from part where rand() < 0.5 and "
            + FEW
            + ") p join "
            + SUMS
            + " on k = p_partkey",
        "select q from (select p_partkey from part where "
            + FEW
            + " limit 3) p join "
            + SUMS
            + " on k = p_partkey",
        // the other side costs more than it saves
        "select q from (select distinct l_suppkey s from lineitem where l_orderkey < 10) l "
            + "join (select s_suppkey k, max(s_acctbal) q from supplier group by s_suppkey) a on"
            + " k = s"
      })
  void leavesOtherJoinsAlone(String text) {
    assertThat(plan(text)).doesNotContain("Join(semi");
  }

  /** Rows are sorted for them right below the aggregate: nothing may come between. */
  @Test
  void leavesGroupsOfUsersFunctionsAlone() {
    String totals = "(select l_partkey k, total(l_orderkey) q from lineitem group by l_partkey) t";
    assertThat(plan("select p_name, q from part join " + totals + " on k = p_partkey where " + FEW))
        .contains("default.total")
        .doesNotContain("Join(semi");
  }

  @Test
  void needsStatisticsAndCanBeSwitchedOff() {
    String text = "select p_name, q from part join " + SUMS + " on k = p_partkey where " + FEW;
    assertThat(plan(PlannerFixture.tpch(), text, Set.of())).doesNotContain("Join(semi");
    assertThat(plan(TpchStatistics.addTo(PlannerFixture.tpch()), text, Set.of("group-reduction")))
        .doesNotContain("Join(semi");
  }

  @Test
  void firesOnce() {
    String text = "select p_name, q from part join " + SUMS + " on k = p_partkey where " + FEW;
    assertThat(plan(text).split("Join\\(semi", -1)).hasSize(2);
  }
}
