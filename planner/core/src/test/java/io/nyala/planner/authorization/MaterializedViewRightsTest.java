package io.nyala.planner.authorization;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.planner.analyzer.MaterializedViewAnalysis;
import io.nyala.planner.context.MaterializedViewTrust;
import io.nyala.planner.parser.MaterializedViewStatement.CreateMaterializedView;
import io.nyala.planner.testing.PlannerFixture;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.planner.testing.TestCatalog;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.type.DataType;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** Rows that are kept for others are computed only by who sees all that they are made of. */
class MaterializedViewRightsTest {
  private static final String CREATE =
      "create materialized view mv as select origin, sum(delay) d from flights group by origin";

  private final TestCatalog catalog =
      new TestCatalog()
          .table("create table flights (origin string, delay int, pilot string)")
          .view(
              "late",
              "select origin, delay from flights where delay > 9",
              new Column("origin", DataType.STRING, ""),
              new Column("delay", DataType.INT, ""));
  private final TestAccessControl access =
      new TestAccessControl()
          .allow("ann", AccessAction.CREATE, "default/mv")
          .allow("ann", AccessAction.ALTER, "default/mv");
  private final PlannerFixture fixture = new PlannerFixture(catalog, access);

  private MaterializedViewAnalysis create(String user, String text) {
    return fixture
        .planner()
        .analyzeMaterializedView(
            (CreateMaterializedView) fixture.planner().parse(text), fixture.context(user));
  }

  private static void assertDenied(ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            NyalaException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.ACCESS_DENIED));
  }

  @Test
  void needsSelectOnAllThatIsReadAndCreate() {
    access.allow("ann", "default/flights/origin");
    assertDenied(() -> create("ann", CREATE));
    access.allow("ann", "default/flights/delay");
    assertThat(create("ann", CREATE).sources().tables())
        .containsExactly(new TableName("default", "flights"));
    assertDenied(() -> create("ann", CREATE.replace(" mv ", " other ")));
  }

  @Test
  void nobodyBuildsOverWhatAPolicyHidesFromHim() {
    access.allow("ann", "default/flights").allow("ann", "default/late");
    access.mask("ann", "default.flights", "delay", "0");
    assertDenied(() -> create("ann", CREATE));
    assertDenied(() -> create("ann", "create materialized view mv as select delay from late"));
    fixture.catalog().materializedView(create(TestAccessControl.ADMIN, CREATE), true);
    assertDenied(
        () ->
            fixture
                .planner()
                .analyzeMaterializedViewRebuild(catalog.get("mv"), fixture.context("ann")));
    access.rowFilter("ann", "default.flights", "delay < 5");
    assertDenied(() -> create("ann", "create materialized view mv as select pilot from flights"));
  }

  @Test
  void rebuildingNeedsAlterAndTheRightsOfTheQuery() {
    catalog.materializedView(create(TestAccessControl.ADMIN, CREATE), true);
    assertDenied(
        () ->
            fixture
                .planner()
                .analyzeMaterializedViewRebuild(catalog.get("mv"), fixture.context("ann")));
    access.allow("ann", "default/flights").allow("bob", "default/flights");
    assertThat(
            fixture
                .planner()
                .analyzeMaterializedViewRebuild(catalog.get("mv"), fixture.context("ann"))
                .fillQuery()
                .outputColumns())
        .hasSize(2);
    assertDenied(
        () ->
            fixture
                .planner()
                .analyzeMaterializedViewRebuild(catalog.get("mv"), fixture.context("bob")));
  }

  @Test
  void theViewItselfIsAskedForByWhoReadsIt() {
    catalog.materializedView(create(TestAccessControl.ADMIN, CREATE), true);
    access.allow("bob", "default/flights");
    assertDenied(() -> fixture.analyze("bob", "select d from mv"));
    access.allow("eve", "default/mv");
    assertThat(fixture.analyze("eve", "select d from mv").outputColumns()).hasSize(1);
    access.mask("eve", "default.mv", "d", "0");
    assertThat(PlannerFixture.explain(fixture.analyze("eve", "select d from mv").root()))
        .contains("masked");
  }

  @Test
  void theRefusalOfAnAuthorEndsTrustButFailsNoQuery() {
    access.allow("ann", AccessAction.UPDATE, "default/flights");
    MaterializedViewTrust trust = MaterializedViewTrust.of(fixture.context("bob"));
    List<TableName> sources = List.of(new TableName("default", "flights"));
    assertThat(trust.mayChange("ann", sources)).isTrue();

    access.rowFilter("ann", "default.flights", TestAccessControl.REFUSED_FILTER);

    assertThat(trust.mayChange("ann", sources)).isFalse();
  }
}
