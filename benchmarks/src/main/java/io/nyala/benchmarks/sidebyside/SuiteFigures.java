package io.nyala.benchmarks.sidebyside;

import io.nyala.benchmarks.figures.PerformanceTarget;
import io.nyala.benchmarks.figures.TargetFigure;
import io.nyala.benchmarks.suite.Suite;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/** Calculates the figures of the performance targets from a run of all queries of a suite. */
final class SuiteFigures {
  /** The share of the queries that another engine must answer correctly. Nyala must answer all. */
  private static final double MIN_ANSWERED_SHARE = 0.75;

  private static final String CACHED = NyalaSetup.DEFAULT.engineName();
  private static final String UNCACHED = NyalaSetup.UNCACHED.engineName();

  private final List<String> queries;
  private final List<String> selectedEngines;
  private final List<PeerResult> results;
  private final Map<PerformanceTarget, TargetFigure> figures =
      new EnumMap<>(PerformanceTarget.class);

  private SuiteFigures(
      List<String> queries, List<String> selectedEngines, List<PeerResult> results) {
    this.queries = queries;
    this.selectedEngines = selectedEngines;
    this.results = results;
  }

  /** Returns a figure, or the reason why it is missing, for each target of the selected engines. */
  static Map<PerformanceTarget, TargetFigure> calculate(
      Suite suite, List<String> queries, List<String> selectedEngines, List<PeerResult> results) {
    SuiteFigures calculation = new SuiteFigures(queries, selectedEngines, results);
    calculation.addTargetsOf(suite);
    return calculation.figures;
  }

  private void addTargetsOf(Suite suite) {
    ToLongFunction<Measurement> cpu = Measurement::cpuNanos;
    if (suite.equals(Suite.TPCH)) {
      addRatio(PerformanceTarget.TPCH_CACHED_TO_DUCKDB, CACHED, "duckdb-native", cpu);
      addRatio(PerformanceTarget.TPCH_TO_DUCKDB, UNCACHED, "duckdb", cpu);
      addRatio(PerformanceTarget.TPCH_TO_TRINO, UNCACHED, "trino", cpu);
      addRatio(PerformanceTarget.TWO_EXECUTORS, NyalaSetup.TWO_EXECUTORS.engineName(), CACHED, cpu);
      addRatio(PerformanceTarget.SCALE_RATIO, UNCACHED, NyalaSetup.SCALE_ONE.engineName(), cpu);
    } else if (suite.equals(Suite.TPCDS)) {
      addRatio(PerformanceTarget.TPCDS_TO_DUCKDB, UNCACHED, "duckdb", cpu);
      addRatio(PerformanceTarget.TPCDS_TO_TRINO, UNCACHED, "trino", cpu);
    } else if (suite.equals(Suite.FLIGHTS)) {
      addRatio(PerformanceTarget.FLIGHTS_TO_DUCKDB, CACHED, "duckdb", Measurement::wallNanos);
    }
  }

  private void addRatio(
      PerformanceTarget target,
      String measured,
      String baseline,
      ToLongFunction<Measurement> metric) {
    List<String> engines = List.of(measured, baseline);
    if (!selectedEngines.containsAll(engines)) {
      return;
    }
    List<PeerResult> peers = new ArrayList<>();
    for (String engine : engines) {
      PeerResult peer =
          results.stream().filter(result -> result.name().equals(engine)).findFirst().orElse(null);
      if (peer == null) {
        figures.put(target, TargetFigure.missing("`" + engine + "` could not run."));
        return;
      }
      if (answeredBy(peer).size() < queries.size() * (peer.isNyala() ? 1 : MIN_ANSWERED_SHARE)) {
        figures.put(target, TargetFigure.missing(describeAnswers(peer)));
        return;
      }
      peers.add(peer);
    }
    figures.put(target, ratio(peers.get(0), peers.get(1), metric));
  }

  private TargetFigure ratio(
      PeerResult nyala, PeerResult baseline, ToLongFunction<Measurement> metric) {
    List<String> common = answeredBy(baseline);
    return new TargetFigure(
        nyala.geometricMeanSeconds(common, metric).orElseThrow()
            / baseline.geometricMeanSeconds(common, metric).orElseThrow(),
        nyala.rounds() + " / " + baseline.rounds(),
        common.size() == queries.size()
            ? ""
            : describeAnswers(baseline) + " The ratio covers only these statements.");
  }

  private List<String> answeredBy(PeerResult peer) {
    return queries.stream()
        .filter(query -> peer.medianSeconds(query, Measurement::cpuNanos) != null)
        .toList();
  }

  private String describeAnswers(PeerResult peer) {
    return "`%s` gave DuckDB's answer to %s of %s statements."
        .formatted(peer.name(), answeredBy(peer).size(), queries.size());
  }
}
