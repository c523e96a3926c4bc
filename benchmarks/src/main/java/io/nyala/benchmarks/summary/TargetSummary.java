package io.nyala.benchmarks.summary;

import io.nyala.benchmarks.figures.FigureStore;
import io.nyala.benchmarks.figures.FigureStore.StoredFigure;
import io.nyala.benchmarks.figures.PerformanceTarget;
import io.nyala.benchmarks.figures.TargetFigure;
import io.nyala.benchmarks.machine.Machine;
import io.nyala.benchmarks.sidebyside.GeneratedSection;
import io.nyala.benchmarks.sidebyside.PathOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * Writes the table of all performance targets. This is the last step of {@code benchmarks/table}.
 */
@Command(name = "table")
public final class TargetSummary implements Callable<Integer> {
  private static final String METHOD =
      """
      - Ratios compare the CPU time of all processes of an engine at scale 1, unless the row names another measure.
      - Each engine has two threads. Answers of the suites and written tables are checked against DuckDB.
      - Suites compare geometric means of each query's median time.
      - In suites, the compared engines alternate their measured rounds. JIT and GC work between an engine's rounds is not
        counted. "Rounds" shows warm-up + measured rounds of both sides. A time limit gives slow engines fewer warm-up rounds.
      - Fetching and writing use all of `lineitem`. Writing shows the worst of INSERT and CREATE TABLE AS in both formats.
      """;

  @Mixin private PathOptions paths = new PathOptions();

  private TargetSummary() {}

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new TargetSummary()).execute(arguments));
  }

  @Override
  public Integer call() {
    try {
      String text =
          toMarkdown(
              paths.workDirectory(),
              Machine.describeCommit(paths.sourceRoot()),
              Machine.describeHardware());
      GeneratedSection.writeFirst(paths.reportFile(), "targets", text);
      System.out.println(text);
      return 0;
    } catch (IOException e) {
      System.err.println("Cannot write the table of targets: " + e);
      return 1;
    }
  }

  /** Formats the stored figures. Each figure that is not from {@code commit} gets a footnote. */
  static String toMarkdown(Path workDirectory, String commit, String hardware) throws IOException {
    StringBuilder text = new StringBuilder("## Targets\n\n");
    text.append("| what | must | aim | measured | result | rounds |\n")
        .append("|---|---:|---:|---:|---|---|\n");
    List<String> footnotes = new ArrayList<>();
    for (PerformanceTarget target : PerformanceTarget.values()) {
      StoredFigure stored =
          findFigure(workDirectory, target)
              .orElseGet(() -> new StoredFigure(TargetFigure.missing(""), commit));
      String footnote = stored.figure().remark();
      if (!stored.commit().equals(commit)) {
        footnote = ("From another commit: " + stored.commit() + ". " + footnote).strip();
      }
      if (!footnote.isEmpty() && !footnotes.contains(footnote)) {
        footnotes.add(footnote);
      }
      String mark = footnote.isEmpty() ? "" : " (" + (footnotes.indexOf(footnote) + 1) + ")";
      text.append(formatRow(target, stored.figure(), mark));
    }
    text.append(footnotes.isEmpty() ? "" : "\n");
    for (int i = 0; i < footnotes.size(); i++) {
      text.append(GeneratedSection.listItem("(" + (i + 1) + ") " + footnotes.get(i)));
    }
    return text.append("\nMethod:\n\n")
        .append(
            GeneratedSection.listItem("`benchmarks/table` at commit " + commit + "; " + hardware))
        .append(METHOD)
        .toString();
  }

  private static String formatRow(PerformanceTarget target, TargetFigure figure, String mark) {
    String value = "–";
    String result = "not measured";
    if (figure.isMeasured()) {
      value = String.format(Locale.ROOT, "%.2f", figure.value());
      boolean isMet = target.isMetBy(figure.value());
      if (isMet != target.isMetBy(Double.parseDouble(value))) {
        // The rounded value would contradict the result.
        value = String.format(Locale.ROOT, "%.4f", figure.value());
      }
      result = isMet ? "met" : "missed";
    }
    return "| %s | %s | %s | %s | %s | %s |\n"
        .formatted(
            target.description(),
            target.formatLimit(),
            target.formatAim(),
            value,
            result + mark,
            figure.rounds());
  }

  private static Optional<StoredFigure> findFigure(Path workDirectory, PerformanceTarget target)
      throws IOException {
    int scale = target == PerformanceTarget.SCALE_RATIO ? 10 : 1;
    return new FigureStore(workDirectory, scale).read(target);
  }
}
