package io.nyala.benchmarks.results;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.benchmarks.figures.FigureRow;
import io.nyala.benchmarks.figures.FigureStore;
import io.nyala.benchmarks.figures.FigureTable;
import io.nyala.benchmarks.figures.PartFigures;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/** Writes pages from stored figures; nothing is measured. */
class ResultsCommandTest {
  private static final String COUNTS =
      """
      executors                     4          16

      calls of a join
        all                        49       1,052
        fetch                      40          41

      large scan
        largest request, bytes    123         124
      """;

  @TempDir private Path directory;

  private final StringWriter errors = new StringWriter();

  @Test
  void pageWithAllPartsStaysWithinItsLimits() throws IOException {
    List<FigureTable> others =
        List.copyOf(EnumSet.range(FigureTable.START, FigureTable.WIDE_CLUSTERS));
    int index = 0;
    for (BenchmarkPart part : BenchmarkPart.values()) {
      // These figures fill about as many cells as a real run.
      List<FigureRow> rows = new ArrayList<>();
      for (FigureTable table : List.of(FigureTable.RATIOS, FigureTable.TIMES)) {
        rows.add(
            FigureRow.of(table, part + ", from files", "Nyala", 1, 2, 3, 4, "5 (q1)", "6 (q2)"));
      }
      FigureTable other = others.get(index++ % others.size());
      for (int i = 0; i < 2; i++) {
        rows.add(FigureRow.of(other, part + " with a label of several words", i, 2, 3, 4, 5));
      }
      store(part, "abc", "machine", rows.toArray(FigureRow[]::new));
    }

    String page = writePage();

    assertThat(page)
        .contains("## Query suites", "## Import", "## Wide clusters", "## Method")
        .doesNotContain("not measured.");
    assertThat(page.split("\\s+")).hasSizeLessThanOrEqualTo(2000);
    assertThat(page.lines()).allMatch(line -> line.startsWith("|") || line.length() <= 120);
  }

  @Test
  void badFiguresFailuresAndMissingPartsAreShown() throws IOException {
    String failure = "Clicks: Nyala failed in " + "a_long_name, ".repeat(12) + "q9.";
    store(
        BenchmarkPart.CLICKS,
        "abc",
        "machine",
        FigureRow.of(FigureTable.RATIOS, "Clicks", "DuckDB", 23, 12.3, 0.456, 4.0, "a", "b"),
        FigureRow.of(FigureTable.GAPS, failure));

    String page = writePage();

    assertThat(page)
        .contains(
            "| commit | abc |",
            "| Clicks | DuckDB | 23 | 12 | 0.46 | 4.0 |",
            "`tpch-files` was not measured")
        .containsIgnoringWhitespaces(failure)
        .doesNotContain("`clicks` was not measured", "## Import");
    assertThat(page.lines()).allMatch(line -> line.startsWith("|") || line.length() <= 120);
  }

  @Test
  void figuresOfSeveralCommitsOrMachinesAreRefused() throws IOException {
    store(BenchmarkPart.TPCH, "abc", "one");
    store(BenchmarkPart.FETCH, "def", "one");
    assertThat(summarize("--output=" + directory.resolve("page.md"))).isEqualTo(1);
    store(BenchmarkPart.FETCH, "abc", "another");
    assertThat(summarize("--output=" + directory.resolve("page.md"))).isEqualTo(1);

    assertThat(errors.toString())
        .contains("tpch: abc on one", "fetch: def on one", "fetch: abc on another");
    assertThat(directory.resolve("page.md")).doesNotExist();
  }

  @Test
  void publishedPageRefusesUncommittedChangesAndOtherScales() throws IOException {
    store(BenchmarkPart.TPCH, "abc+1f", "machine");

    assertThat(summarize("--scale=1")).isEqualTo(1);
    assertThat(summarize("--scale=0.01")).isEqualTo(2);
    assertThat(errors.toString()).contains("uncommitted changes", "--scale needs --output");
  }

  @Test
  void chartHasSortedBarsOnALogarithmicAxisAndEscapedLabels() throws Exception {
    store(
        BenchmarkPart.TPCH,
        "abc",
        "machine",
        FigureRow.of(FigureTable.CHART, "bad <&>", 4.0),
        FigureRow.of(FigureTable.CHART, "good", 0.25));

    assertThat(writePage()).contains("](page.svg)");

    Element svg =
        DocumentBuilderFactory.newInstance()
            .newDocumentBuilder()
            .parse(directory.resolve("page.svg").toFile())
            .getDocumentElement();
    assertThat(svg.getTextContent()).containsSubsequence("good", "0.25", "bad <&>", "4.0");
    NodeList rectangles = svg.getElementsByTagName("rect");
    Element good = (Element) rectangles.item(1);
    Element bad = (Element) rectangles.item(2);
    assertThat(number(bad, "width")).isPositive().isEqualTo(number(good, "width"));
    assertThat(number(bad, "x")).isEqualTo(number(good, "x") + number(good, "width"));
  }

  @Test
  void countsOfWideClustersKeepTotalsAndDropSingleMethods() throws IOException {
    store(
        BenchmarkPart.WIDE,
        "abc",
        "machine",
        WideClusterCounts.parse(COUNTS).toArray(FigureRow[]::new));

    assertThat(writePage())
        .contains(
            """
            | executors | 4 | 16 |
            |---|--:|--:|
            | calls of a join | 49 | 1,052 |
            | large scan: largest request, bytes | 123 | 124 |
            """);
  }

  private static double number(Element element, String attribute) {
    return Double.parseDouble(element.getAttribute(attribute));
  }

  private void store(BenchmarkPart part, String commit, String machine, FigureRow... rows)
      throws IOException {
    new FigureStore(directory.resolve("scale-1.0/figures"))
        .write(new PartFigures(part.toString(), commit, machine, List.of(rows)));
  }

  private String writePage() throws IOException {
    Path page = directory.resolve("page.md");
    assertThat(summarize("--output=" + page)).as(errors.toString()).isZero();
    return Files.readString(page);
  }

  private int summarize(String option) {
    return ResultsCommand.commandLine()
        .setErr(new PrintWriter(errors, true))
        .execute("--summary-only", "--dir=" + directory, option);
  }
}
