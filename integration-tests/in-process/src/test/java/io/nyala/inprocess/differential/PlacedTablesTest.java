package io.nyala.inprocess.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.profile.Counter;
import io.nyala.planner.explain.PlanPrinter;
import io.nyala.planner.physical.OptimizerSettings;
import io.nyala.planner.plan.PlannedQuery;
import io.nyala.spi.catalog.ColumnStatistics;
import io.nyala.spi.catalog.TableStatistics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the places of rows save: splits that are not opened, rows that are not exchanged. */
class PlacedTablesTest {
  private static final long ROWS_PER_DAY = 40;

  private final QueryLab lab = new QueryLab(64);

  @BeforeEach
  void setUp() {
    List<List<@Nullable Object>> sales = new ArrayList<>();
    for (long i = 0; i < 400; i++) {
      sales.add(List.of(i, i % 50, "d" + i % 10));
    }
    List<List<@Nullable Object>> days = new ArrayList<>();
    for (long i = 0; i < 10; i++) {
      days.add(List.of("d" + i, i, i * 7));
    }
    List<List<@Nullable Object>> customers = new ArrayList<>();
    for (long i = 0; i < 50; i++) {
      customers.add(List.of(i, "name " + i));
    }
    lab.placed("sales", "create table sales (id int, cust int) partitioned by (day string)", sales);
    lab.placed("plain", "create table plain (day string, nr int, cust int)", days);
    lab.placed(
        "cust",
        "create table cust (cust int, name string) clustered by (cust) into 8 buckets",
        customers);
    lab.placed(
        "orders",
        "create table orders (id int, cust int, day string) clustered by (cust) into 16 buckets",
        sales);
  }

  @AfterEach
  void tearDown() {
    lab.close();
  }

  private record Run(List<List<@Nullable Object>> rows, long pruned, String plan) {}

  private Run run(String sql) throws Exception {
    AtomicLong pruned = new AtomicLong();
    PlannedQuery planned = lab.plan(sql);
    QueryLab.Answer answer =
        lab.run(planned, profile -> pruned.set(profile.sumOverOperators(Counter.SPLITS_PRUNED)));
    String plan = PlanPrinter.print(planned, PlanPrinter.Format.FRAGMENTS);
    return new Run(answer.rows(), pruned.get(), plan);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        // partitions of strings, two of ten days are left
        "select count(*) from sales s join plain p on s.day = p.day where p.nr < 2; 8; 80",
        "select count(*) from sales where day in (select day from plain where nr = 3); 9; 40",
        "select count(*) from (select day, count(*) c from sales group by day) s join plain p"
            + " on s.day = p.day where p.nr < 2; 8; 2",
        // rows without partner show, so all are read
        "select count(*) from sales s left join plain p on s.day = p.day and p.nr < 2; 0; 400",
        "select count(*) from sales s join plain p on s.day < p.day where p.nr = 1; 0; 40",
      })
  void opensOnlyPartitionsThatHavePartners(String sql, long pruned, long count) throws Exception {
    Run run = run(sql);
    assertThat(run.rows()).containsExactly(List.of(count));
    assertThat(run.pruned()).isEqualTo(pruned);
  }

  /** The join can end before, while or after the scan prunes, so the pruned splits vary. */
  @Test
  void readsNoRowIfTheOtherSideIsEmpty() throws Exception {
    AtomicLong scanned = new AtomicLong();
    QueryLab.Answer answer =
        lab.run(
            lab.plan("select count(*) from sales s join plain p on s.day = p.day where p.nr > 99"),
            profile -> scanned.set(profile.sumOverOperators(Counter.OUTPUT_ROWS)));
    assertThat(answer.rows()).containsExactly(List.of(0L));
    assertThat(scanned.get()).as("rows of all operators").isLessThan(ROWS_PER_DAY);
  }

  @Test
  void opensOnlyBucketsThatHavePartners() throws Exception {
    Run run = run("select count(*) from orders o join plain p on o.cust = p.cust where p.nr = 1");
    assertThat(run.rows()).containsExactly(List.of(8L));
    assertThat(run.pruned()).isEqualTo(15);
  }

  /**
   * Statistics say that a million sales fall into few groups, so all aggregate before they join.
   */
  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "select name, sum(id), count(*), min(day) from sales s join cust c on s.cust = c.cust"
            + " group by name",
        "select nr, count(id), max(s.cust) from sales s left join plain p on s.day = p.day"
            + " and p.nr < 7 group by nr",
        "select day, cust, sum(id), grouping__id from sales group by day, cust with rollup",
        "select day, cust, count(*), sum(id) from sales group by day, cust"
            + " grouping sets ((day), (cust), ())",
        "select id, day, cust, grouping__id, count(*), avg(id), min(cust) from sales group by rollup (id, day, cust)",
        "select name, day, avg(s.id), count(s.cust) from sales s left join cust c on s.cust = c.cust group by cube (name, day)",
        "select distinct name, day from sales s join cust c on s.cust = c.cust",
        // of the customers of one day one has a sum of too many digits, and one has none
        "select day, sum(v) from (select day, s.cust, cast(case s.cust when 3 then"
            + " repeat('6', 38) when 13 then null else id end as decimal(38,0)) v from sales s"
            + " join cust c on s.cust = c.cust) x group by day",
      })
  void aggregatesBeforeJoinsWithTheSameAnswer(String sql) throws Exception {
    Map<String, ColumnStatistics> few = new HashMap<>();
    for (String column : List.of("cust", "day")) {
      few.put(
          column,
          new ColumnStatistics(
              OptionalLong.of(50),
              OptionalLong.of(0),
              OptionalDouble.empty(),
              Optional.empty(),
              Optional.empty(),
              Optional.empty()));
    }
    lab.catalog()
        .statistics(
            "sales", new TableStatistics(OptionalLong.of(1_000_000), OptionalLong.empty(), few));
    Run early = run(sql);
    lab.withSettings(
        OptimizerSettings.defaultsForExecutors(2)
            .withDisabledPhases(Set.of("aggregate-push-down")));
    Run late = run(sql);
    assertThat(early.plan()).isNotEqualTo(late.plan());
    assertThat(early.rows()).containsExactlyInAnyOrderElementsOf(late.rows());
    lab.withSettings(OptimizerSettings.defaultsForExecutors(2).withDisabledPhases(Set.of("all")));
    assertThat(early.rows()).containsExactlyInAnyOrderElementsOf(run(sql).rows());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "select name, count(*) from orders o join cust c on o.cust = c.cust group by name",
        "select o.cust, count(*), max(name) from orders o join cust c on o.cust = c.cust"
            + " group by o.cust",
        "select cust, count(distinct day), count(id) from orders group by cust",
        "select c.cust, o.id from cust c left join orders o on c.cust = o.cust and o.id < 60",
        "select c.cust, o.id from orders o right join cust c on c.cust = o.cust and o.id < 60",
        "select c.cust, o.id from orders o full join cust c on c.cust = o.cust and c.cust > 40",
        "select id, rank() over (partition by cust order by id) from orders",
        "select cust from cust c where not exists (select 1 from orders o where o.cust = c.cust"
            + " and id < 30)",
        // the rows of the other table go to the buckets
        "select o.id, o.day, s.id from orders o full join sales s on o.cust = s.cust"
            + " and s.id < 100",
        "select cust, count(*) from (select cust from orders union all select cust from orders) x"
            + " group by cust",
      })
  void answersTheSameInBuckets(String sql) throws Exception {
    Run bucketed = run(sql);
    assertThat(bucketed.plan()).contains("[buckets]");
    lab.withSettings(
        OptimizerSettings.defaultsForExecutors(2).withDisabledPhases(Set.of("buckets")));
    Run exchanged = run(sql);
    assertThat(exchanged.plan()).doesNotContain("[buckets]");
    assertThat(bucketed.rows()).containsExactlyInAnyOrderElementsOf(exchanged.rows());
    assertThat(bucketed.rows()).isNotEmpty();
  }
}
