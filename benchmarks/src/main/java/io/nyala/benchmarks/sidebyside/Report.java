package io.nyala.benchmarks.sidebyside;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.ToLongFunction;

/** Formats the results of a TPC-H comparison as Markdown. A peer is one of the compared engines. */
final class Report {
  /**
   * Maximum number of engines in one table. More columns would make the lines of a table longer
   * than 120 characters.
   */
  private static final int PEERS_PER_TABLE = 5;

  private final List<String> runConditions;
  private final List<String> queries;
  private final List<PeerResult> peers;
  private final Map<String, String> skippedPeers;

  /** The queries that every peer answered correctly. */
  private final List<String> queriesPassedByAllPeers;

  /**
   * Creates a report.
   *
   * @param runConditions lines that describe machine, commit, time and command
   * @param skippedPeers the reason why a peer was not measured, by the peer's name
   */
  Report(
      List<String> runConditions,
      List<String> queries,
      List<PeerResult> peers,
      Map<String, String> skippedPeers) {
    this.runConditions = runConditions;
    this.queries = queries;
    this.peers = peers;
    this.skippedPeers = skippedPeers;
    this.queriesPassedByAllPeers =
        queries.stream()
            .filter(
                query ->
                    peers.stream()
                        .allMatch(peer -> peer.medianSeconds(query, Measurement::cpuNanos) != null))
            .toList();
  }

  String toMarkdown() {
    StringBuilder text = new StringBuilder("## TPC-H side by side\n\n");
    runConditions.forEach(line -> text.append(GeneratedSection.listItem(line)));
    peers.forEach(
        peer ->
            text.append(
                GeneratedSection.listItem("**" + peer.name() + "**: " + peer.description())));
    skippedPeers.forEach(
        (peer, reason) -> text.append(GeneratedSection.listItem(peer + " was skipped: " + reason)));
    appendTargets(text);
    appendSummary(text);
    appendPerQueryTable(text);
    for (PeerResult peer : peers) {
      peer.failures()
          .forEach(
              (query, reason) ->
                  text.append("\n")
                      .append(peer.name())
                      .append(' ')
                      .append(query)
                      .append(" is excluded from the results: ")
                      .append(reason)
                      .append('\n'));
    }
    return text.toString();
  }

  private void appendTargets(StringBuilder text) {
    StringBuilder rows = new StringBuilder();
    for (PerformanceTarget target : PerformanceTarget.ALL) {
      OptionalDouble ratio = cpuTimeRatio(target.engine(), target.baselineEngine());
      if (ratio.isPresent()) {
        rows.append(
            String.format(
                Locale.ROOT,
                "| %s | %.2f | %.2f | %.2f |%n",
                target.description(),
                target.maxRatio(),
                target.longTermGoalRatio(),
                ratio.getAsDouble()));
      }
    }
    if (!rows.isEmpty()) {
      text.append("\n| Nyala's CPU time, geometric mean | at most | goal | measured |\n")
          .append("|---|---:|---:|---:|\n")
          .append(rows);
    }
  }

  private Optional<PeerResult> findPeer(String name) {
    return peers.stream().filter(peer -> peer.name().equals(name)).findFirst();
  }

  /**
   * Returns the ratio of the geometric means of two peers' CPU times; empty unless both peers ran.
   */
  private OptionalDouble cpuTimeRatio(String name, String baseline) {
    Optional<PeerResult> peer = findPeer(name);
    Optional<PeerResult> divisor = findPeer(baseline);
    return peer.isEmpty() || divisor.isEmpty() || queriesPassedByAllPeers.isEmpty()
        ? OptionalDouble.empty()
        : OptionalDouble.of(
            geometricMeanCpuSeconds(peer.get()) / geometricMeanCpuSeconds(divisor.get()));
  }

  private double geometricMeanCpuSeconds(PeerResult peer) {
    return peer.geometricMeanSeconds(queriesPassedByAllPeers, Measurement::cpuNanos)
        .orElse(Double.NaN);
  }

  private void appendSummary(StringBuilder text) {
    text.append("\nThe next table covers the ")
        .append(queriesPassedByAllPeers.size())
        .append(
            " queries for which every engine returns the same result as DuckDB.\nTimes are in"
                + " seconds,"
                + " and means are geometric. \"First run\" is the CPU time of all queries in a"
                + " process"
                + " that has just\nstarted. JIT, GC and HDFS are shares of the CPU time. The last"
                + " column"
                + " is the ratio of the CPU means.\n\n")
        .append("| | CPU mean | CPU total | wall mean | wall total")
        .append(" | first run | JIT | GC | HDFS | nyala ÷ this engine |\n")
        .append("|---|---:|---:|---:|---:|---:|---:|---:|---:|---:|\n");
    for (PeerResult peer : peers) {
      OptionalDouble ratio = cpuTimeRatio("nyala", peer.name());
      text.append(
          String.format(
              Locale.ROOT,
              "| %s | %.3f | %.2f | %.3f | %.2f | %.1f | %.0f %% | %.0f %% | %.0f %% | %s |%n",
              peer.name(),
              geometricMeanCpuSeconds(peer),
              peer.totalSeconds(queriesPassedByAllPeers, Measurement::cpuNanos),
              peer.geometricMeanSeconds(queriesPassedByAllPeers, Measurement::wallNanos)
                  .orElse(Double.NaN),
              peer.totalSeconds(queriesPassedByAllPeers, Measurement::wallNanos),
              peer.firstRunCpuSeconds(),
              100 * peer.jitCompilerCpuShare(),
              100 * peer.garbageCollectorCpuShare(),
              100 * peer.storageCpuShare(),
              ratio.isEmpty() ? "" : String.format(Locale.ROOT, "%.2f", ratio.getAsDouble())));
    }
  }

  /**
   * Appends the CPU seconds of each query. If both Nyala and DuckDB ran, also appends the ratio of
   * their CPU times.
   */
  private void appendPerQueryTable(StringBuilder text) {
    for (int first = 0; first < peers.size(); first += PEERS_PER_TABLE) {
      int end = Math.min(first + PEERS_PER_TABLE, peers.size());
      appendPerQueryTable(text, peers.subList(first, end), first == 0);
    }
  }

  private void appendPerQueryTable(
      StringBuilder text, List<PeerResult> columns, boolean withRatio) {
    List<String> header = new ArrayList<>(List.of("CPU seconds"));
    columns.forEach(peer -> header.add(peer.name()));
    Optional<PeerResult> nyala = findPeer("nyala");
    Optional<PeerResult> duckdb = findPeer("duckdb");
    boolean showsRatio = withRatio && nyala.isPresent() && duckdb.isPresent();
    if (showsRatio) {
      header.add("nyala ÷ duckdb");
    }
    text.append("\n| ").append(String.join(" | ", header)).append(" |\n|---|");
    text.append("---:|".repeat(header.size() - 1)).append('\n');
    for (String query : queries) {
      List<String> row = new ArrayList<>(List.of(query));
      columns.forEach(peer -> row.add(formatCell(peer, query, Measurement::cpuNanos)));
      if (showsRatio) {
        row.add(cpuTimeRatio(nyala.get(), duckdb.get(), query));
      }
      text.append("| ").append(String.join(" | ", row)).append(" |\n");
    }
  }

  private static String formatCell(
      PeerResult peer, String query, ToLongFunction<Measurement> metric) {
    Double seconds = peer.medianSeconds(query, metric);
    return seconds == null ? "–" : String.format(Locale.ROOT, "%.2f", seconds);
  }

  private static String cpuTimeRatio(PeerResult peer, PeerResult baseline, String query) {
    Double peerSeconds = peer.medianSeconds(query, Measurement::cpuNanos);
    Double otherSeconds = baseline.medianSeconds(query, Measurement::cpuNanos);
    return peerSeconds == null || otherSeconds == null
        ? "–"
        : String.format(Locale.ROOT, "%.1f", peerSeconds / Math.max(otherSeconds, 0.01));
  }
}
