package io.nyala.server.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.planner.analyzer.Analysis;
import io.nyala.planner.context.PlannerContext;
import io.nyala.planner.parser.Statement.QueryStatement;
import io.nyala.planner.physical.OptimizerSettings;
import io.nyala.planner.plan.PlannedQuery;
import io.nyala.planner.testing.PlannerFixture;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.planner.testing.TestCatalog;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.type.DataType;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PlanTemplatesTest {
  private final TestCatalog catalog =
      new TestCatalog()
          .table(
              "create table flights (origin string, delay int, distance bigint, carrier string,"
                  + " price decimal(9,2), short smallint, day date) partitioned by (month int)"
                  + " clustered by (carrier) into 4 buckets")
          .partition("flights", "month=1", 1L)
          .partition("flights", "month=2", 2L)
          .view(
              "late",
              "select delay distance from flights",
              new Column("distance", DataType.INT, ""));
  private final TestAccessControl access =
      new TestAccessControl().allow("ann", "default/flights").allow("ann", "default/late");
  private final PlannerFixture fixture = new PlannerFixture(catalog, access);
  private final PlanCache plans = new PlanCache(1 << 20);
  private final PlanTemplates templates = new PlanTemplates(plans);

  private PlanCache.Key key(String text) {
    return new PlanCache.Key(
        text, "default", fixture.context("ann").accessContext().identity(), Map.of(), 1);
  }

  private PlannedQuery plan(String text) {
    PlannerContext context = fixture.context("ann");
    QueryStatement query = (QueryStatement) fixture.planner().parse(text);
    Analysis analysis = fixture.planner().analyze(query, context);
    PlannedQuery planned =
        fixture.planner().plan(analysis, context, OptimizerSettings.defaultsForExecutors(1));
    PlanCache.Entry entry =
        new PlanCache.Entry(
            QueryPlans.resultSchema(analysis, ZoneOffset.UTC),
            planned,
            QueryDriver.requiredAccess(analysis, planned),
            Map.of(),
            Set.of(),
            Optional.empty(),
            true);
    templates.recordPlan(key(text), query.query(), entry);
    return planned;
  }

  private Optional<PlannedQuery> again(String text) {
    return templates
        .lookUp(key(text), key -> plans.lookUp(key, fixture.context("ann"), tables -> true))
        .map(PlanCache.Entry::planned);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "select delay from flights where month = 1 and distance = %s | 5 | 700 | 0",
        "select * from flights where origin = '%s' and month = 2 | SAN | | LAX",
        "select distance, 5 from flights f where f.distance > %s and delay = 5 | 5 | 6 | 999999999",
        "select count(*) from flights where %s <= delay or delay is null | 5 | 6 | 7",
        "select origin, count(*) from flights where delay < %s group by origin limit 3 | 1 | 2 | 3",
        "SELECT `delay` FROM `flights` WHERE `distance`=%s ORDER BY price LIMIT 5 | 5 | 6 | 5"
      })
  void aFilledTemplateIsWhatThePlannerMakes(String text, String one, String two, String three) {
    plan(String.format(text, one));
    assertThat(again(String.format(text, three))).isEmpty();
    plan(String.format(text, two == null ? "" : two));
    String asked = String.format(text, three);
    Optional<PlannedQuery> again = again(asked);
    boolean simple = !text.contains(" or ");
    assertThat(again.isPresent()).isEqualTo(simple);
    again.ifPresent(planned -> assertThat(planned.plan()).isEqualTo(plan(asked).plan()));
  }

  /** A plan may depend on them, or they are not what the plan has. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "select delay from flights where month = %s",
        "select delay from flights where carrier = '%s'",
        "select delay from flights where delay = %s and delay < 10",
        "select delay from flights where delay = -%s",
        "select delay from flights where delay + 1 = %s",
        "select delay from flights where short = %s",
        "select delay from flights where price = %s",
        "select delay from flights where delay = '%s'",
        "select delay from flights where origin = %s",
        "select delay from flights where day = '2020-01-0%s'",
        "select delay from flights limit %s",
        "select delay, %s from flights where delay = 1",
        "select delay from flights where delay = 3 -- %s",
        "select distance from late where distance = %s",
        "select delay from flights where delay in (select %s)",
        "select a.delay from flights a join flights b on a.delay = b.delay where a.distance = %s"
      })
  void otherConstantsArePlannedEachTime(String text) {
    plan(String.format(text, 1));
    plan(String.format(text, 2));
    assertThat(again(String.format(text, 3))).isEmpty();
  }

  @Test
  void constantsThatWereTheSameInBothStatementsStay() {
    String text = "select price from flights where delay = %d and distance = %d";
    plan(String.format(text, 1, 10));
    plan(String.format(text, 1, 20));
    assertThat(again(String.format(text, 1, 30))).isPresent();
    assertThat(again(String.format(text, 2, 30))).isEmpty();
  }

  @Test
  void protectedTablesHaveNoTemplates() {
    access.rowFilter("ann", "default.flights", "distance < 100");
    String text = "select delay from flights where delay = ";
    plan(text + 1);
    plan(text + 2);
    assertThat(again(text + 3)).isEmpty();
  }
}
