package io.nyala.inprocess.tpcds;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.config.EngineConfig;
import io.nyala.engine.coordinator.QueryOptions;
import io.nyala.engine.operator.filter.CompiledExpressions;
import io.nyala.engine.testing.DuckDb;
import io.nyala.engine.testing.TestCluster;
import io.nyala.inprocess.differential.QueryLab;
import io.nyala.planner.explain.NodeMetrics;
import io.nyala.planner.fragment.NodeDetail;
import io.nyala.planner.plan.PlannedQuery;
import io.nyala.planner.testing.TpcdsQueries;
import io.nyala.planner.testing.TpcdsQuery;
import io.nyala.server.profile.OperatorMetrics;
import io.nyala.spi.config.SiteConfiguration;
import io.nyala.spi.fault.FaultPoints;
import io.nyala.spi.plan.PlanFragment;
import io.nyala.spi.plan.PlanNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares the planner's estimates for filters, joins and groups of TPC-DS queries with the rows
 * that came. The error is the factor between the two. Prints the worst. Asks the queries whose
 * names {@code -Dnyala.estimates.queries=q.*} matches, and none without it.
 *
 * <p>The median factor is 1.6 for the 27 queries around those with the worst estimates. Estimates
 * are poor for columns that depend on each other, such as the brand and class of an item, and for
 * conditions between the groups of two subqueries (queries 41, 47, 53 and 57).
 */
@EnabledIfSystemProperty(named = "nyala.estimates.queries", matches = ".+")
class EstimatesTest {
  private static final String QUERIES = System.getProperty("nyala.estimates.queries", "");
  private static final double SCALE =
      Double.parseDouble(System.getProperty("nyala.tpcds.scale", "0.01"));
  private static final int SHOWN = 60;

  /** What was expected of a node and what came. */
  private record Estimate(String query, String node, double expected, long actual) {
    double error() {
      double rows = Math.max(1, actual);
      double guess = Math.max(1, expected);
      return Math.max(rows / guess, guess / rows);
    }

    @Override
    public String toString() {
      return String.format(
          Locale.ROOT, "%8.1f  %-5s %10.0f %10d  %s", error(), query, expected, actual, node);
    }
  }

  @Test
  void estimatesAreNearTheRowsThatCome(@TempDir Path directory) throws Exception {
    List<Estimate> estimates = new ArrayList<>();
    // a runtime filter spares rows that the estimates count
    SiteConfiguration configuration =
        new SiteConfiguration(Map.of(EngineConfig.RUNTIME_FILTERS.name(), "false"));
    try (QueryLab lab =
            new QueryLab(
                new TestCluster(
                    2,
                    EngineConfig.from(configuration),
                    FaultPoints.NONE,
                    new CompiledExpressions(),
                    TestCluster.refusingSinks()));
        DuckDb duck = new DuckDb()) {
      lab.withOptions(QueryOptions.DEFAULT);
      new TpcdsRows(lab, duck, SCALE, directory).load();
      for (TpcdsQuery query : TpcdsQueries.ofFewRows()) {
        if (query.name().matches(QUERIES)) {
          PlannedQuery planned = lab.plan(query.sql());
          Map<Integer, NodeMetrics> actuals = new HashMap<>();
          lab.run(planned, profile -> actuals.putAll(OperatorMetrics.metricsByPlanNode(profile)));
          for (PlanFragment fragment : planned.plan().fragments()) {
            collect(query.name(), fragment.root(), planned.details(), actuals, estimates);
          }
        }
      }
    }
    estimates.sort(Comparator.comparingDouble(Estimate::error).reversed());
    System.out.println("  factor  query  estimated     actual  operator");
    estimates.stream().limit(SHOWN).forEach(System.out::println);
    int count = estimates.size();
    double median = estimates.get(count / 2).error();
    double tenth = estimates.get(count / 10).error();
    System.out.printf(
        Locale.ROOT,
        "%d operators, median %.2f, 90th percentile %.1f, worst %.0f%n",
        count,
        median,
        tenth,
        estimates.get(0).error());
    assertThat(median).as("median error").isLessThan(3);
    assertThat(tenth).as("90th percentile of errors").isLessThan(100);
  }

  private static void collect(
      String query,
      PlanNode node,
      Map<Integer, NodeDetail> details,
      Map<Integer, NodeMetrics> actuals,
      List<Estimate> into) {
    node.inputs().forEach(input -> collect(query, input, details, actuals, into));
    boolean counted =
        node instanceof PlanNode.Join
            || node instanceof PlanNode.Filter
            || (node instanceof PlanNode.Aggregate aggregate
                && aggregate.step() != PlanNode.AggregateStep.PARTIAL);
    NodeDetail detail = details.get(node.id());
    NodeMetrics actual = actuals.get(node.id());
    if (counted && detail != null && actual != null) {
      into.add(new Estimate(query, describe(node), detail.estimatedRows(), actual.rows()));
    }
  }

  private static String describe(PlanNode node) {
    if (node instanceof PlanNode.Filter filter) {
      String text = filter.predicate().toString();
      return "Filter " + tables(node) + " " + text.substring(0, Math.min(600, text.length()));
    }
    return (node instanceof PlanNode.Join join ? "Join " + join.kind() : "Aggregate")
        + " "
        + tables(node);
  }

  private static List<String> tables(PlanNode node) {
    List<String> tables = new ArrayList<>();
    if (node instanceof PlanNode.TableScan scan) {
      tables.add(scan.table());
    }
    if (node instanceof PlanNode.ExchangeSource source) {
      tables.add("#" + source.sourceFragmentIds());
    }
    node.inputs().forEach(input -> tables.addAll(tables(input)));
    return tables;
  }
}
