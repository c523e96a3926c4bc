package io.nyala.benchmarks.results;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nyala.benchmarks.figures.FigureRow;
import io.nyala.benchmarks.figures.FigureTable;
import io.nyala.benchmarks.sidebyside.BenchmarkSettings;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.ArrayList;
import java.util.List;

/** Runs {@code benchmarks/scale}, and takes the totals from its table. */
final class WideClusterCounts {
  private static final int SPLITS_AT_SCALE_ONE = 200_000;

  private WideClusterCounts() {}

  static List<FigureRow> measure(BenchmarkSettings settings)
      throws IOException, InterruptedException {
    String script = settings.sourceRoot().resolve("benchmarks/scale").toString();
    long splits = Math.round(SPLITS_AT_SCALE_ONE * settings.scale());
    Process process =
        new ProcessBuilder(script, Long.toString(splits)).redirectError(Redirect.INHERIT).start();
    String table = new String(process.getInputStream().readAllBytes(), UTF_8);
    if (process.waitFor() != 0) {
      throw new IOException(script + " has failed; its error is printed above");
    }
    return parse(table);
  }

  /**
   * Reads a line with the numbers of executors, and then sections with indented rows. The rows
   * after "all" divide the calls by method, and are left out.
   */
  static List<FigureRow> parse(String table) {
    List<FigureRow> rows = new ArrayList<>();
    String section = "";
    boolean hasTotal = false;
    for (String line : table.lines().dropWhile(text -> !text.startsWith("executors")).toList()) {
      List<String> cells = new ArrayList<>(List.of(line.strip().split(" {2,}")));
      if (cells.size() == 1) {
        section = line;
        hasTotal = false;
      } else if (!hasTotal) {
        hasTotal = cells.get(0).equals("all");
        if (!section.isEmpty()) {
          cells.set(0, hasTotal ? section : section + ": " + cells.get(0));
        }
        rows.add(new FigureRow(FigureTable.WIDE_CLUSTERS, cells));
      }
    }
    return rows;
  }
}
