package io.nyala.planner.rule;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.planner.rule.function.NondeterministicCallExtraction;
import io.nyala.planner.rule.subquery.SubqueryRemoval;
import io.nyala.planner.rule.subquery.SubquerySearch;
import io.nyala.planner.rule.subquery.SubqueryToJoin;
import io.nyala.planner.testing.PlannerFixture;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.planner.testing.TestCatalog;
import io.nyala.semantics.interpret.ConstantFolder;
import java.util.Map;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.metadata.JaninoRelMetadataProvider;
import org.apache.calcite.rel.metadata.RelMetadataQueryBase;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each rule fires, does not fire, and has nothing left to do when run again. */
class RulesTest {
  private final PlannerFixture fixture =
      new PlannerFixture(
          new TestCatalog()
              .table("create table t (a int, b string, d date)")
              .table("create table u (a int, c int)")
              .table("create table v (x double)"),
          new TestAccessControl());

  @BeforeEach
  void setUp() {
    RelMetadataQueryBase.THREAD_PROVIDERS.set(JaninoRelMetadataProvider.DEFAULT);
  }

  private RelNode tree(String text) {
    return fixture.analyze(text).root();
  }

  private static String text(RelNode rel) {
    return RelOptUtil.toString(rel);
  }

  private static RelNode folded(RelNode rel) {
    return new PlanConstantFolding(ConstantFolder.forAllQueries()::apply).apply(rel);
  }

  @Test
  void foldsConstantsByOurOwnMeaning() {
    assertThat(text(folded(tree("select a from t where a > 1 + 2")))).contains(">($0, 3)");
    assertThat(text(folded(tree("select 1 / 0, cast('abc' as int) from t")))).contains("null");
    RelNode once = folded(tree("select a + 1 from t where b = concat('x', 'y')"));
    assertThat(text(once)).contains("'xy'");
    assertThat(text(folded(once))).isEqualTo(text(once));
  }

  @Test
  void computesACopiedRandomNumberOnceAboveTheOtherConditions() {
    RelNode once =
        NondeterministicCallExtraction.apply(
            tree("select b from t where rand() between 0.4 and 0.6 and a = 1"));
    assertThat(text(once)).containsOnlyOnce("RAND").containsSubsequence("RAND", "=($0, 1)");
    assertThat(NondeterministicCallExtraction.apply(once)).isSameAs(once);
  }

  @Test
  void leavesSingleRandomNumbersAndDeterministicOperandsInPlace() {
    RelNode rel =
        tree(
            "select rand(), nvl(rand(), 1), greatest(rand(), 0.5), nullif(a + 1, 2) from t"
                + " where rand() < 0.5 and abs(a) between 1 and 2");
    assertThat(NondeterministicCallExtraction.apply(rel)).isSameAs(rel);
  }

  @Test
  void comparesDatesAsDates() {
    assertThat(text(folded(tree("select a from t where d <= timestamp '1998-09-02 00:00:00'"))))
        .contains("<=($1, 1998-09-02)");
    assertThat(text(folded(tree("select a from t where d <= timestamp '1998-09-02 00:00:01'"))))
        .contains("CAST");
  }

  @Test
  void pushesConditionsBelowJoinsAndInfersThem() {
    RelNode once =
        PredicatePushDown.apply(
            tree("select * from t join u on t.a = u.a where t.a = 5 and u.c > 3"));
    assertThat(text(once).split("LogicalFilter", -1)).hasSize(3);
    assertThat(text(once)).contains("AND(>($1, 3), =($0, 5))");
    assertThat(text(PredicatePushDown.apply(once))).isEqualTo(text(once));
  }

  @Test
  void keepsConditionsAboveWhatTheyWouldChange() {
    String outer =
        text(
            PredicatePushDown.apply(
                tree("select * from t left join u on t.a = u.a where u.c is null")));
    assertThat(outer.indexOf("LogicalFilter")).isLessThan(outer.indexOf("LogicalJoin"));
    assertThat(outer).contains("joinType=[left]");
    String limited =
        text(
            PredicatePushDown.apply(tree("select * from (select a from t limit 3) x where a > 1")));
    assertThat(limited.indexOf("LogicalFilter")).isLessThan(limited.indexOf("LogicalSort"));
    String random =
        text(
            PredicatePushDown.apply(
                tree("select * from t join u on t.a = u.a where rand() < 0.5")));
    assertThat(random.indexOf("LogicalFilter")).isLessThan(random.indexOf("LogicalJoin"));
  }

  @Test
  void pushesBelowWindowFunctionsOnlyWhatLeavesWholePartitions() {
    String windows =
        "select * from (select a, b, sum(a) over (partition by a, b) s, "
            + "row_number() over (partition by b order by a) r from t) x where ";
    String byAll = text(PredicatePushDown.apply(tree(windows + "b = 'x'")));
    assertThat(byAll.indexOf("LogicalFilter")).isGreaterThan(byAll.indexOf("ROW_NUMBER"));
    String byOne = text(PredicatePushDown.apply(tree(windows + "a = 1")));
    assertThat(byOne.indexOf("LogicalFilter")).isLessThan(byOne.indexOf("ROW_NUMBER"));
  }

  /** Zeros of both signs are in one partition and one group, and one row of a UNION. */
  @Test
  void pushesBelowPartitionsAndGroupsNothingThatTellsEqualValuesApart() {
    String windows = "select * from (select x, count(*) over (partition by x) c from v) q where ";
    String groups = "select x, count(*) from v group by x having ";
    String rows = "select * from (select x from v union select x from v) q where ";
    Map<String, String> rels =
        Map.of(windows, "LogicalProject", groups, "LogicalAggregate", rows, "LogicalUnion");
    rels.forEach(
        (query, rel) -> {
          String text = text(PredicatePushDown.apply(tree(query + "cast(x as string) = '0.0'")));
          assertThat(text.indexOf("LogicalFilter")).isLessThan(text.lastIndexOf(rel));
          String value =
              text(PredicatePushDown.apply(tree(query + "x * 2 > 0 and cast(x as int) = 1")));
          assertThat(value.indexOf("LogicalFilter")).isGreaterThan(value.lastIndexOf(rel));
        });
  }

  @Test
  void turnsSubqueriesIntoJoinsOnlyWhereTheMeaningStays() {
    assertThat(text(SubqueryToJoin.apply(tree("select a from t where a in (select a from u)"))))
        .contains("joinType=[semi]");
    assertThat(text(SubqueryToJoin.apply(tree("select a from t where a not in (select a from u)"))))
        .doesNotContain("LogicalJoin");
    assertThat(
            text(
                SubqueryToJoin.apply(
                    tree("select a from t where a > 1 or a in (select a from u)"))))
        .doesNotContain("LogicalJoin");
    RelNode scalar =
        SubqueryToJoin.apply(
            tree("select a from t where a = (select count(*) from u where u.a = t.a)"));
    assertThat(text(scalar)).contains("joinType=[left]").contains("COALESCE");
    assertThat(text(SubqueryToJoin.apply(scalar))).isEqualTo(text(scalar));
  }

  @Test
  void removesAllOtherSubqueries() {
    for (String query :
        new String[] {
          "select a from t where a not in (select a from u)",
          "select a from t where a > 1 or exists (select 1 from u where u.a = t.a and u.c > t.a)",
          "select a, (select max(c) from u where u.a < t.a) from t",
          "select a from t where a in (select c from u where u.a = t.a limit 1)"
        }) {
      RelNode removed = SubqueryRemoval.apply(SubqueryToJoin.apply(tree(query)));
      assertThat(SubquerySearch.in(removed).hasSubquery()).as(query).isFalse();
      assertThat(SubquerySearch.in(removed).hasCorrelation()).as(query).isFalse();
    }
  }

  @Test
  void prunesColumnsToTheScan() {
    RelNode once = ColumnPruning.apply(tree("select count(*) from (select a + 1, b from t) x"));
    assertThat(text(once)).contains("columns=[[b]]");
    assertThat(text(ColumnPruning.apply(once))).isEqualTo(text(once));
  }

  @Test
  void pushesLimitsIntoUnionsAndOntoSorts() {
    RelNode once =
        LimitPushDown.apply(
            tree("select * from (select a from t union all select a from u) x limit 3"));
    assertThat(text(once).split("fetch=\\[3", -1)).hasSize(4);
    assertThat(text(LimitPushDown.apply(once))).isEqualTo(text(once));
    RelNode joined =
        LimitPushDown.apply(
            tree("select t.b, u.c from t left join u on t.a = u.a order by t.b desc limit 4"));
    assertThat(text(joined).split("fetch=\\[4", -1)).hasSize(3);
    assertThat(text(LimitPushDown.apply(joined))).isEqualTo(text(joined));
    for (String all :
        new String[] {
          "select t.b, u.c from t left join u on t.a = u.a order by u.c limit 4",
          "select t.b, u.c from t join u on t.a = u.a order by t.b limit 4"
        }) {
      assertThat(text(LimitPushDown.apply(tree(all))).split("fetch=\\[4", -1)).hasSize(2);
    }
    assertThat(text(LimitPushDown.apply(tree("select a from t limit 0"))))
        .contains("LogicalValues");
  }
}
