package io.nyala.planner.verify;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.planner.logical.RelClusters;
import io.nyala.planner.logical.SecureScan;
import io.nyala.planner.testing.PlannerFixture;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.planner.testing.TestCatalog;
import java.util.Objects;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Filter;
import org.apache.calcite.rel.logical.LogicalFilter;
import org.apache.calcite.rex.RexSubQuery;
import org.apache.calcite.rex.RexUtil;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PlanVerifierTest {
  private final PlannerFixture fixture =
      new PlannerFixture(
          new TestCatalog().table("create table t (a int, b string)"), new TestAccessControl());
  private final PlanVerifier verifier = new PlanVerifier();

  @Test
  void rejectsAChangedRowType() {
    RelNode numbers = tree("select a from t");
    RelNode strings = tree("select b a from t");
    assertThatThrownBy(() -> verifier.verify("test", numbers.getRowType(), strings, false, true))
        .hasMessageContaining("the row type changed");
  }

  @Test
  void rejectsAReferenceWhoseInputChangedAfterAnEarlierCheck() {
    RelNode rel = tree("select abs(a + 1) from t");
    verify(rel, true);
    rel.replaceInput(0, tree("select b from t"));
    assertThatThrownBy(() -> verify(rel, true))
        .hasMessageContaining("does not match the input row");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void rejectsAnUnprotectedScanInsideSubqueries(int depth) {
    SecureScan scan = find(SecureScan.class, tree("select a from t"));
    RelNode nested = scan.innerTree();
    for (int i = 0; i < depth; i++) {
      nested = LogicalFilter.create(scan, RexSubQuery.exists(nested));
    }
    RelNode rel = nested;
    assertThatThrownBy(() -> verify(rel, false)).hasMessageContaining("outside a protected scan");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select a from t where b = 'x' or a + 1 > (select max(a) from t) order by a",
        "select a from t union all select (select max(a) from t) from t"
      })
  void rejectsSubqueriesOnlyWhereTheyAreForbidden(String sql) {
    RelNode rel = tree(sql);
    assertThatCode(() -> verify(rel, false)).doesNotThrowAnyException();
    assertThatThrownBy(() -> verify(rel, true)).hasMessageContaining("This form of subquery");
  }

  @Test
  void rejectsAReferenceToAnOuterRow() {
    Filter filter =
        find(
            Filter.class,
            tree("select a from t o where exists (select 1 from t where a > o.a + 1)"));
    RelNode inner = Objects.requireNonNull(RexUtil.SubQueryFinder.find(filter.getCondition())).rel;
    assertThatThrownBy(() -> verify(inner, true)).hasMessageContaining("correlated subquery");
  }

  private RelNode tree(String sql) {
    RelNode rel = fixture.analyze(sql).root();
    RelClusters.bindToCurrentThread(rel.getCluster());
    return rel;
  }

  private void verify(RelNode rel, boolean forbidsSubqueries) {
    verifier.verify("test", rel.getRowType(), rel, false, forbidsSubqueries);
  }

  private static <T> T find(Class<T> type, RelNode rel) {
    return type.isInstance(rel) ? type.cast(rel) : find(type, rel.getInput(0));
  }
}
