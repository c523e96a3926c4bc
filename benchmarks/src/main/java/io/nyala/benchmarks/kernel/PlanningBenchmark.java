package io.nyala.benchmarks.kernel;

import io.nyala.planner.analyzer.Analysis;
import io.nyala.planner.context.PlannerContext;
import io.nyala.planner.physical.OptimizerSettings;
import io.nyala.planner.testing.PlannerFixture;
import io.nyala.planner.testing.TestAccessControl;
import io.nyala.planner.testing.TestCatalog;
import io.nyala.planner.testing.TpcdsQueries;
import io.nyala.planner.testing.TpcdsQuery;
import io.nyala.planner.testing.TpcdsTables;
import io.nyala.planner.testing.TpchStatistics;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures planning, from SQL text to distributed plan. The parameter {@link #statements} selects
 * the workload:
 *
 * <ul>
 *   <li>{@code tpch}: the 22 queries of TPC-H
 *   <li>{@code tpcds}: the 99 queries of TPC-DS
 *   <li>{@code partitions}: a query that reads 10 of 100,000 partitions
 *   <li>{@code in}: an IN list of 100,000 values
 *   <li>{@code partition-in}: an IN list of 100,000 values on the partition column of a table with
 *       100,000 partitions
 *   <li>{@code union}: a UNION ALL of 200 branches
 * </ul>
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
@Warmup(iterations = 3, time = 2)
@Measurement(iterations = 5, time = 2)
@Fork(1)
public class PlanningBenchmark {
  private static final int PARTITIONS = 100_000;

  @Param({"tpch", "tpcds", "partitions", "in", "partition-in", "union"})
  public String statements;

  private PlannerFixture fixture;
  private List<String> sqlTexts;

  @Setup
  public void setUp() {
    TestCatalog catalog = catalog();
    fixture = new PlannerFixture(catalog, new TestAccessControl());
    sqlTexts =
        switch (statements) {
          case "tpch" -> IntStream.rangeClosed(1, 22).mapToObj(PlannerFixture::tpchQuery).toList();
          case "tpcds" -> TpcdsQueries.all().stream().map(TpcdsQuery::sql).toList();
          case "partitions" -> List.of("select a, count(*) from p where day = 77 group by a");
          case "in" ->
              List.of(
                  "select a from p where a in ("
                      + IntStream.range(0, 100_000)
                          .mapToObj(String::valueOf)
                          .collect(Collectors.joining(","))
                      + ")");
          case "partition-in" ->
              List.of(
                  "select a from p where day in ("
                      + IntStream.range(0, 100_000)
                          .mapToObj(i -> String.valueOf(i * 1_000L))
                          .collect(Collectors.joining(","))
                      + ")");
          default ->
              List.of(
                  IntStream.range(0, 200)
                      .mapToObj(i -> "select a from p where a = " + i)
                      .collect(Collectors.joining(" union all ")));
        };
  }

  private TestCatalog catalog() {
    return switch (statements) {
      case "tpch" -> TpchStatistics.addTo(PlannerFixture.tpch());
      case "tpcds" -> TpcdsTables.catalog();
      default -> {
        TestCatalog catalog = new TestCatalog();
        if (!statements.startsWith("partition")) {
          yield catalog.table("create table p (a int)");
        }
        catalog.table("create table p (a int) partitioned by (day int, hour int)");
        for (int i = 0; i < PARTITIONS; i++) {
          catalog.partition(
              "p", "day=" + i / 10 + "/hour=" + i % 10, (long) (i / 10), (long) (i % 10));
        }
        yield catalog;
      }
    };
  }

  @Benchmark
  public int plan() {
    int fragments = 0;
    for (String text : sqlTexts) {
      PlannerContext context = fixture.context(TestAccessControl.ADMIN);
      Analysis analysis = fixture.planner().analyze(fixture.planner().parse(text), context);
      fragments +=
          fixture
              .planner()
              .plan(analysis, context, OptimizerSettings.defaultsForExecutors(10))
              .plan()
              .fragments()
              .size();
    }
    return fragments;
  }
}
