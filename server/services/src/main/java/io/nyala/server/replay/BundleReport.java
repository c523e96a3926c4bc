package io.nyala.server.replay;

import com.google.errorprone.annotations.FormatMethod;
import io.nyala.server.history.QueryUsage;
import io.nyala.server.profile.ProfileDocument;
import io.nyala.server.profile.ProfileDocument.Advice;
import io.nyala.server.profile.ProfileDocument.Node;
import io.nyala.server.profile.ProfileDocument.Scan;
import io.nyala.server.profile.ProfileDocument.Usage;
import io.nyala.server.replay.BundledTable.Field;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Formats a replay bundle as text for {@code nyala replay show}. A replay bundle is a file with one
 * query, its profile, and the definitions and statistics of its tables.
 */
final class BundleReport {
  private static final String INDENT = "  ";
  private static final long NANOS_PER_MILLI = 1_000_000;

  private final List<String> lines = new ArrayList<>();

  private BundleReport() {}

  static List<String> linesOf(ReplayBundle bundle) {
    BundleReport report = new BundleReport();
    report.addRun(bundle);
    report.addSection("Statement", bundle.run().statement().lines().toList());
    report.addSection(
        "Settings",
        new TreeMap<>(bundle.settings())
            .entrySet().stream().map(entry -> entry.getKey() + " = " + entry.getValue()).toList());
    ProfileDocument profile = bundle.profile();
    if (profile != null) {
      report.addSection(
          "Advice", profile.advice().stream().flatMap(a -> linesOf(a).stream()).toList());
      report.addSection("Plan that ran, with measurements", linesOf(profile.nodes()));
      report.addSection("Events", profile.events());
      report.addSection("Left out of the profile", profile.omissions());
    }
    report.addSection(
        "Tables", bundle.tables().stream().flatMap(table -> linesOf(table).stream()).toList());
    report.addSection("Plan computed from these tables", bundle.plan());
    report.addSection("Notes", bundle.notes());
    return report.lines;
  }

  private void addRun(ReplayBundle bundle) {
    ReplayBundle.Run run = bundle.run();
    QueryUsage usage = run.usage();
    Map<String, String> versions = bundle.versions();
    addSection(
        "Query " + run.queryId(),
        List.of(
            format(
                "%s, started %s in database %s",
                (run.state() + " " + run.errorCode()).strip(),
                Instant.ofEpochMilli(run.startedAtMillis()),
                run.database()),
            format(
                "elapsed %,d ms, queued %,d ms, CPU %,d ms",
                run.elapsedMillis(), run.queuedMillis(), usage.cpuMillis()),
            format(
                "rows: %,d read, %,d returned, %,d written",
                usage.rowsRead(), usage.rowsReturned(), usage.rowsWritten()),
            format(
                "bytes: %,d read, %,d spilled, %,d of memory",
                usage.bytesRead(), usage.bytesSpilled(), usage.peakMemoryBytes()),
            format(
                "Nyala %s, Java %s, %d executors",
                versions.get("nyala"), versions.get("java"), bundle.executors())));
  }

  private void addSection(String title, List<String> content) {
    if (!content.isEmpty()) {
      if (!lines.isEmpty()) {
        lines.add("");
      }
      lines.add(title);
      content.forEach(line -> lines.add(INDENT + line));
    }
  }

  private static List<String> linesOf(Advice advice) {
    List<String> lines = new ArrayList<>(List.of(advice.title(), INDENT + advice.text()));
    if (!advice.statement().isEmpty()) {
      lines.add(INDENT + advice.statement());
    }
    return lines;
  }

  /**
   * Returns a line for each plan node, indented by the node's depth. In the given list, each node
   * must precede its inputs.
   */
  private static List<String> linesOf(List<Node> nodes) {
    Map<Integer, Integer> depths = new TreeMap<>();
    List<String> lines = new ArrayList<>();
    for (Node node : nodes) {
      int depth = depths.getOrDefault(node.id(), 0);
      node.inputs().forEach(input -> depths.putIfAbsent(input, depth + 1));
      List<String> figures = new ArrayList<>();
      addFigure(figures, "rows", node.rows());
      addFigure(figures, "estimated", node.estimatedRows());
      Usage usage = node.usage();
      if (usage != null) {
        figures.add(format("work %,d ms", usage.workNanos() / NANOS_PER_MILLI));
        addFigure(figures, "memory", usage.memoryBytes() > 0 ? usage.memoryBytes() : null);
        addFigure(figures, "spilled", usage.spilledBytes() > 0 ? usage.spilledBytes() : null);
      }
      Scan scan = node.scan();
      if (scan != null) {
        addFigure(figures, "files", scan.files());
        if (scan.totalPartitions() > 0) {
          figures.add(format("partitions %,d of %,d", scan.partitions(), scan.totalPartitions()));
        }
      }
      if (node.onSlowestPath()) {
        figures.add("on the slowest path");
      }
      lines.add(INDENT.repeat(depth) + describe(node.operator() + " " + node.detail(), figures));
    }
    return lines;
  }

  private static List<String> linesOf(BundledTable table) {
    List<String> figures = new ArrayList<>(List.of(table.format()));
    addFigure(figures, "partitions", table.partitions());
    addFigure(figures, "rows", table.rows());
    addFigure(figures, "bytes", table.bytes());
    List<String> lines = new ArrayList<>();
    lines.add(describe(table.database() + "." + table.name(), figures));
    for (Field field : table.columns()) {
      List<String> details =
          new ArrayList<>(field.partitionKey() ? List.of("partition key") : List.of());
      addFigure(details, "distinct", field.distinctValues());
      addFigure(details, "nulls", field.nulls());
      lines.add(INDENT + describe(field.name() + " " + field.type(), details));
    }
    String viewText = table.viewText();
    if (viewText != null) {
      ("AS " + viewText).lines().forEach(line -> lines.add(INDENT + line));
    }
    return lines;
  }

  private static void addFigure(List<String> figures, String label, @Nullable Long value) {
    if (value != null) {
      figures.add(format("%s %,d", label, value));
    }
  }

  private static String describe(String subject, List<String> details) {
    return subject.strip() + (details.isEmpty() ? "" : "  [" + String.join("; ", details) + "]");
  }

  @FormatMethod
  private static String format(String pattern, @Nullable Object... values) {
    return String.format(Locale.ROOT, pattern, values);
  }
}
