package io.nyala.benchmarks.formats;

import io.nyala.benchmarks.sidebyside.BenchmarkQuery;
import io.nyala.benchmarks.sidebyside.GeneratedSection;
import io.nyala.benchmarks.sidebyside.Measurement;
import io.nyala.benchmarks.sidebyside.PeerResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * Collects the results of the benchmark that compares table formats, for all engines, and writes a
 * Markdown report.
 */
final class FormatReport {
  private static final String MISSING_VALUE_MARK = "–";

  /** The times that one engine needed for one set of queries, for each table format. */
  private record EngineResults(
      String engine, Workload workload, Map<TableVariant, PeerResult> results) {
    /** Returns the sum of the median times of the queries, or NaN if a query has failed. */
    double totalSeconds(
        TableVariant variant, List<String> queries, ToLongFunction<Measurement> metric) {
      PeerResult result = results.get(variant);
      return queries.stream().anyMatch(result.failures()::containsKey)
          ? Double.NaN
          : result.totalSeconds(queries, metric);
    }

    double ratioToBaseline(
        TableVariant variant, List<String> queries, ToLongFunction<Measurement> metric) {
      return totalSeconds(variant, queries, metric)
          / totalSeconds(workload.baseline(), queries, metric);
    }
  }

  private final List<EngineResults> runs = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();

  void add(String engine, Workload workload, Map<TableVariant, PeerResult> results) {
    runs.add(new EngineResults(engine, workload, results));
    results.forEach(
        (variant, result) ->
            result
                .failures()
                .forEach(
                    (query, reason) ->
                        problems.add(
                            engine
                                + " failed "
                                + query
                                + " on "
                                + variant.label()
                                + ": "
                                + reason)));
  }

  /** Records that an engine could not be measured. */
  void recordSkippedEngine(String engine, String reason) {
    problems.add("left out: " + engine + ", " + reason);
  }

  /**
   * Returns the report as a Markdown section.
   *
   * @param conditions lines that describe the machine and the benchmark settings; the section
   *     begins with them
   */
  String toMarkdown(List<String> conditions) {
    StringBuilder text = new StringBuilder("## Transactional and Iceberg tables\n\n");
    conditions.forEach(line -> text.append(GeneratedSection.listItem(line)));
    problems.forEach(line -> text.append(GeneratedSection.listItem(line)));
    for (Workload workload : runs.stream().map(EngineResults::workload).distinct().toList()) {
      List<EngineResults> runsOfWorkload =
          runs.stream().filter(run -> run.workload().equals(workload)).toList();
      appendTotals(text, workload, runsOfWorkload);
      for (Workload.CpuRatioGoal target : workload.goals()) {
        appendPerQueryTable(text, workload, target.variant(), runsOfWorkload);
      }
    }
    return text.toString();
  }

  private static void appendTotals(
      StringBuilder text, Workload workload, List<EngineResults> runs) {
    List<String> queries = workload.queries().stream().map(BenchmarkQuery::name).toList();
    text.append("\n### ").append(workload.title()).append("\n\n");
    text.append("Seconds for all queries together, and their ratio to ")
        .append(workload.baseline().label())
        .append(" on the same engine:\n\n");
    text.append(
        "| engine | table format | CPU | wall | CPU ratio | wall ratio | Nyala's limit for the CPU ratio |\n");
    text.append("|---|---|---:|---:|---:|---:|---:|\n");
    for (EngineResults run : runs) {
      for (TableVariant variant : workload.variants()) {
        appendRow(
            text,
            List.of(
                run.engine(),
                variant.label(),
                formatNumber(run.totalSeconds(variant, queries, Measurement::cpuNanos)),
                formatNumber(run.totalSeconds(variant, queries, Measurement::wallNanos)),
                formatNumber(run.ratioToBaseline(variant, queries, Measurement::cpuNanos)),
                formatNumber(run.ratioToBaseline(variant, queries, Measurement::wallNanos)),
                workload.goals().stream()
                    .filter(
                        target -> target.variant() == variant && run.engine().startsWith("nyala"))
                    .map(target -> formatNumber(target.maxRatio()))
                    .findFirst()
                    .orElse("")));
      }
    }
  }

  private static void appendPerQueryTable(
      StringBuilder text, Workload workload, TableVariant variant, List<EngineResults> runs) {
    text.append("\nCPU seconds of each query on \"")
        .append(variant.label())
        .append("\", and their ratio to ")
        .append(workload.baseline().label())
        .append(":\n\n");
    List<String> header = new ArrayList<>(List.of("query"));
    runs.forEach(run -> header.addAll(List.of(run.engine(), "ratio")));
    appendRow(text, header);
    text.append("|---|").append("---:|---:|".repeat(runs.size())).append('\n');
    for (BenchmarkQuery query : workload.queries()) {
      List<String> name = List.of(query.name());
      List<String> cells = new ArrayList<>(name);
      for (EngineResults run : runs) {
        cells.add(formatNumber(run.totalSeconds(variant, name, Measurement::cpuNanos)));
        cells.add(formatNumber(run.ratioToBaseline(variant, name, Measurement::cpuNanos)));
      }
      appendRow(text, cells);
    }
  }

  private static void appendRow(StringBuilder text, List<String> cells) {
    text.append("| ").append(String.join(" | ", cells)).append(" |\n");
  }

  private static String formatNumber(double value) {
    return Double.isFinite(value) ? String.format(Locale.ROOT, "%.2f", value) : MISSING_VALUE_MARK;
  }
}
