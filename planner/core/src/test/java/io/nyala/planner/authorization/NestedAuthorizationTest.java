package io.nyala.planner.authorization;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.planner.explain.PlanPrinter;
import io.nyala.planner.fragment.NodeDetail;
import io.nyala.planner.physical.OptimizerSettings;
import io.nyala.planner.plan.PlannedQuery;
import io.nyala.planner.testing.PlannerFixture;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.planner.testing.TestCatalog;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rights and masks are those of the column, whatever part of its values a text names. */
final class NestedAuthorizationTest {
  private final TestCatalog catalog =
      new TestCatalog()
          .table(
              "create table trips (id int, legs array<struct<origin:string,cost:int>>,"
                  + " notes map<string,string>, person struct<name:string,age:int>)");
  private final TestAccessControl access = new TestAccessControl();
  private final PlannerFixture fixture = new PlannerFixture(catalog, access);

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select legs from trips",
        "select legs[0] from trips",
        "select legs.cost from trips",
        "select legs[0].cost from trips",
        "select trips.legs.cost from trips",
        "select size(legs) from trips",
        "select id from trips where size(legs) > 1",
        "select id from trips order by legs[0].cost",
        "select id from trips group by id, legs",
        "select explode(legs) from trips",
        "select inline(legs) from trips",
        "select id, leg.cost from trips lateral view explode(legs) l as leg",
        "select id from trips lateral view explode(legs) l as leg",
        "select id from trips lateral view outer posexplode(legs) l as pos, leg",
        "select t.id from trips t lateral view explode(array(t.id)) l as x"
            + " lateral view explode(t.legs) m as y",
        "select id from trips t where exists (select explode(t.legs))",
        "select id, legs.no_such_field from trips",
        "select id, legs.cost.deeper from trips",
      })
  void deniesEveryPathOfADeniedColumn(String text) {
    access.allow("ann", "default/trips/id");
    assertThatThrownBy(() -> fixture.analyze("ann", text))
        .isInstanceOfSatisfying(
            NyalaException.class,
            e -> {
              assertThat(e.code()).as(e.getMessage()).isEqualTo(ErrorCode.ACCESS_DENIED);
              assertThat(e.getMessage()).contains("[default/trips/legs]");
            });
    assertThat(access.signed()).isZero();
  }

  @Test
  void asksForTheColumnsOfPathsOnly() {
    access.allow("ann", "default/trips/person").allow("ann", "default/trips/notes");
    fixture.analyze("ann", "select person.name, notes['x'] from trips where person.age > 3");
    assertThat(access.asked())
        .containsOnly("SELECT default/trips/person", "SELECT default/trips/notes");
  }

  @Test
  void readsThePartsThatARowFilterLooksAt() {
    access.allow("ann", "default/trips").rowFilter("ann", "default.trips", "person.age > 17");
    for (String text :
        List.of("select size(legs) from trips", "select size(legs) from trips where id = 1")) {
      PlannedQuery planned =
          fixture
              .planner()
              .plan(
                  fixture.analyze("ann", text),
                  fixture.context("ann"),
                  OptimizerSettings.defaultsForExecutors(2));
      assertThat(planned.details().values())
          .flatExtracting(NodeDetail::notes)
          .contains("only legs?, person.age");
      assertThat(PlanPrinter.print(planned, PlanPrinter.Format.PHYSICAL)).doesNotContain("person");
    }
  }

  /** Also where the mask would be an error for the type, or would show a part. */
  @ParameterizedTest
  @ValueSource(strings = {"mask(person)", "named_struct('name', person.name, 'age', 0)", "'x'"})
  void showsNothingOfAMaskedNestedColumn(String mask) {
    access.allow("ann", "default/trips").mask("ann", "default.trips", "person", mask);
    var analysis = fixture.analyze("ann", "select id, person.name from trips");
    assertThat(PlannerFixture.explain(analysis.root())).contains("masked=[[person]]");
    assertThat(AuthorizationTest.scans(analysis.root()))
        .singleElement()
        .satisfies(
            scan ->
                assertThat(PlannerFixture.explain(scan.innerTree()))
                    .contains("null:struct<name:string,age:int>"));
  }
}
