package io.nyala.planner.stats;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.planner.analyzer.Analysis;
import io.nyala.planner.analyzer.OutputColumn;
import io.nyala.planner.physical.OptimizerContext;
import io.nyala.planner.physical.OptimizerSettings;
import io.nyala.planner.physical.PhysicalPlanner;
import io.nyala.planner.testing.PlannerFixture;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.planner.testing.TestCatalog;
import io.nyala.spi.catalog.ColumnStatistics;
import io.nyala.spi.catalog.Histogram;
import io.nyala.spi.catalog.TableStatistics;
import io.nyala.spi.type.TimestampValue;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Rows that are expected of a query. Table c has 1,000 customers, s 100,000 of their sales, r the
 * 10,000 of these that were returned.
 */
class EstimatorTest {
  private static final Pattern ROWS = Pattern.compile("rows=(\\d+)");

  private static ColumnStatistics column(long distinct, long nulls, long low, long high) {
    return new ColumnStatistics(
        OptionalLong.of(distinct),
        OptionalLong.of(nulls),
        OptionalDouble.empty(),
        Optional.of(low),
        Optional.of(high),
        Optional.empty());
  }

  private static TableStatistics table(long rows, Map<String, ColumnStatistics> columns) {
    return new TableStatistics(OptionalLong.of(rows), OptionalLong.empty(), columns);
  }

  private static TestCatalog catalog() {
    ColumnStatistics price = column(1_000, 0, 0, 1_000);
    Histogram skewed = new Histogram(new double[] {0, 1, 2, 3, 4, 5, 6, 7, 8, 1_000});
    return new TestCatalog()
        .table("create table c (id int, name int, city int, since int)")
        .table("create table s (id int, customer int, year int, price int, note int)")
        .table("create table r (sale int, reason int)")
        .table("create table visits (seen timestamp, birthday date, typed string)")
        .statistics(
            "visits",
            table(
                100_000,
                Map.of(
                    "seen",
                    new ColumnStatistics(
                        OptionalLong.of(90_000),
                        OptionalLong.of(0),
                        OptionalDouble.empty(),
                        Optional.of(new TimestampValue(0, 0)),
                        Optional.of(new TimestampValue(90 * 86_400L, 0)),
                        Optional.empty()),
                    "birthday",
                    column(20_000, 0, -10_000, 15_000))))
        .statistics(
            "c",
            table(
                1_000,
                Map.of(
                    "id", column(1_000, 0, 1, 1_000),
                    "name", column(900, 0, 1, 900),
                    "city", column(50, 0, 1, 50),
                    "since", column(11, 0, 0, 10))))
        .statistics(
            "s",
            table(
                100_000,
                Map.of(
                    "id", column(100_000, 0, 1, 100_000),
                    "customer", column(1_000, 0, 1, 1_000),
                    "year", column(10, 0, 2001, 2010),
                    "price",
                        new ColumnStatistics(
                            price.distinctValues(),
                            price.nulls(),
                            price.averageLength(),
                            price.low(),
                            price.high(),
                            Optional.of(skewed)),
                    "note", column(10, 80_000, 1, 10))))
        .statistics(
            "r",
            table(
                10_000,
                Map.of("sale", column(10_000, 0, 1, 100_000), "reason", column(5, 0, 1, 5))));
  }

  private static long rows(String text) {
    TestCatalog catalog = catalog();
    PlannerFixture fixture = new PlannerFixture(catalog, new TestAccessControl());
    Analysis analysis = fixture.analyze(text);
    OptimizerContext context =
        new OptimizerContext(
            catalog,
            fixture.context(TestAccessControl.ADMIN).constants(),
            OptimizerSettings.defaultsForExecutors(2));
    List<String> labels = analysis.outputColumns().stream().map(OutputColumn::label).toList();
    String plan = PhysicalPlanner.plan(analysis.root(), labels, context).logicalPlanText();
    Matcher first = ROWS.matcher(plan);
    assertThat(first.find()).as(plan).isTrue();
    return Long.parseLong(first.group(1));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "since <= 2 | 273",
        "since < 2 | 182",
        "since >= 2 and since <= 4 | 273",
        "city = 7 and city in (7, 8) | 20",
        "city in (7, 8) and (city = 8 or city = 9) | 40",
        "city = 7 and since = 3 | 2",
        "city = 700 | 10",
      })
  void conditionsOnOneTable(String condition, long expected) {
    assertThat(rows("select * from c where " + condition)).isCloseTo(expected, within(1));
  }

  @ParameterizedTest
  @CsvSource({
    "hour(seen), 24",
    "month(seen), 4",
    "year(seen), 2",
    "cast(seen as date), 91",
    "to_date(seen), 91",
    "month(birthday), 12",
    "year(birthday), 70",
    "dayofweek(birthday), 7",
    "month(typed), 12"
  })
  void partsOfDatesHaveFewValues(String part, long expected) {
    assertThat(rows("select distinct " + part + " from visits")).isEqualTo(expected);
  }

  private static Offset<Long> within(long rows) {
    return Offset.offset(rows);
  }

  @Test
  void histogramsTellWhereTheValuesAre() {
    assertThat(rows("select * from s where price < 4")).isCloseTo(44_444, within(100));
    assertThat(rows("select * from s where price > 500")).isBetween(4_000L, 7_000L);
  }

  @Test
  void aComparisonOfTwoColumnsKeepsTheDistinctCount() {
    assertThat(rows("select city, count(*) from c where city < name group by city")).isEqualTo(50);
  }

  @Test
  void nullsMatchNothing() {
    assertThat(rows("select * from s where note = 3")).isEqualTo(2_000);
    assertThat(rows("select * from s where note is null")).isEqualTo(80_000);
  }

  @Test
  void rowsWithoutPartnerHaveNullsInAnOuterJoin() {
    String joined = "select s.id from s left join r on s.id = r.sale";
    assertThat(rows(joined)).isBetween(100_000L, 101_000L);
    assertThat(rows(joined + " where r.reason is null")).isBetween(80_000L, 95_000L);
  }

  @Test
  void columnsOfOneTableHaveNoMoreCombinationsThanRows() {
    assertThat(
            rows(
                "select c.id, c.name, c.city, year, count(*) from s join c on customer = c.id"
                    + " where year in (2001, 2002) group by c.id, c.name, c.city, year"))
        .isBetween(1_900L, 2_100L);
  }

  @Test
  void valuesThatAreNamedBoundTheRest() {
    assertThat(
            rows(
                "select year, count(*) from s"
                    + " where year = 2001 or (year = 2002 and note = 1) group by year"))
        .isEqualTo(2);
  }
}
