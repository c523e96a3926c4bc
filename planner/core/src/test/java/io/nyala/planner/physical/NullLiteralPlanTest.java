package io.nyala.planner.physical;

import static org.assertj.core.api.Assertions.assertThatCode;

import io.nyala.planner.analyzer.Analysis;
import io.nyala.planner.testing.PlannerFixture;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.planner.testing.TestCatalog;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A comparison with NULL is unknown wherever it stands, and a plan all the same. */
class NullLiteralPlanTest {
  private final PlannerFixture fixture =
      new PlannerFixture(
          new TestCatalog()
              .table("create table t (k int, g int, s string)")
              .table("create table u (k int, g int, s string)"),
          new TestAccessControl());

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select * from t where k = null",
        "select * from t join u on t.k = null",
        "select * from t join u on t.k = u.k and t.g = null",
        "select * from t left join u on t.k = u.k and u.s = null",
        "select * from t right join u on t.k = null",
        "select * from t full join u on t.k = u.k and t.g < null",
        "select * from t left semi join u on t.k = u.k and u.g <> null",
        "select * from t where k in (select k from u where g = null)",
        "select * from t where k not in (select k from u where g = null)",
        "select * from t where exists (select 1 from u where u.k = t.k and u.g = null)",
        "select * from t where not exists (select 1 from u where u.k = t.k and t.g = null)",
        "select * from t where k = (select max(k) from u where u.g = t.g and u.s = null)",
        "select * from t where k = null or k in (select k from u)",
        "select (select count(*) from u where u.k = null) from t",
        "select (select count(*) from u where u.k = t.k and t.k = null) from t",
        "select * from t where null = any (select k from u)",
        "select * from t where null in (select k from u)",
        "select * from t join u on t.k <=> null",
        "select t.k from t join u on t.k = u.k group by t.k having sum(u.g) = null",
        "select distinct k from t where g = null",
        "select k, s from t where not g < null group by k, s",
        "select k from t where g = null union select k from u",
        "select k from t where g = null intersect all select k from u",
        "select exists (select 1 from u where u.k <> t.k) from t join u v on t.k = v.k"
            + " where (case 0 when 1 then t.s end) < t.k"
      })
  void isPlanned(String text) {
    for (Set<String> disabled : List.of(Set.<String>of(), Set.of("all"))) {
      assertThatCode(
              () -> {
                Analysis analysis = fixture.analyze(text);
                fixture
                    .planner()
                    .plan(
                        analysis,
                        fixture.context(TestAccessControl.ADMIN),
                        OptimizerSettings.defaultsForExecutors(2).withDisabledPhases(disabled));
              })
          .as("%s without %s", text, disabled)
          .doesNotThrowAnyException();
    }
  }
}
