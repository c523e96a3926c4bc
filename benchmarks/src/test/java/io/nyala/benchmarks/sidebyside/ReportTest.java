package io.nyala.benchmarks.sidebyside;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.benchmarks.suite.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReportTest {
  private static final long SECOND = 1_000_000_000;

  private static PeerResult result(String peer, long first, long second) {
    PeerResult result = new PeerResult(peer, "described");
    result.add("q01", new Measurement(first, first * SECOND));
    result.add("q02", new Measurement(second, second * SECOND));
    return result;
  }

  @Test
  void comparesTwoPeersOnTheQueriesThatBothAnswered() {
    PeerResult wrong = result("trino", 100, 8);
    wrong.recordFailure("q01", Report.WRONG_ANSWER + "3 rows, DuckDB has 4");
    String text =
        new Report(
                Suite.TPCH,
                List.of("a line"),
                List.of("q01", "q02"),
                List.of(
                    result("duckdb", 1, 2),
                    result("duckdb-native", 1, 2),
                    result("nyala", 8, 1),
                    wrong),
                Map.of("spark", "Maven cannot fetch it"))
            .toMarkdown(1);
    assertThat(text)
        .contains("0 % | 2.00 |")
        .contains("Excluded for trino: q01 (the answer differs from DuckDB's)")
        .contains("spark was skipped: Maven cannot fetch it")
        .contains("| q01 | 1.00 | 1.00 | 8.00 | – | 8.0 |");
  }

  @Test
  void eachScaleHasItsOwnSection() {
    Report report = new Report(Suite.TPCH, List.of(), List.of(), List.of(), Map.of());
    assertThat(report.sectionName(1)).isEqualTo("side by side");
    assertThat(report.sectionName(10)).isEqualTo("side by side at scale 10");
  }

  @Test
  void firstSectionIsInsertedOnceAfterTheTitle(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("results.md");
    GeneratedSection.write(file, "one", "## One\n");
    GeneratedSection.writeFirst(file, "top", "old\n");
    GeneratedSection.writeFirst(file, "top", "new\n");
    assertThat(Files.readString(file))
        .startsWith("# Results\n\n<!-- top: begin -->\nnew\n<!-- top: end -->\n\n<!-- one: begin");
  }

  @Test
  void replacesOnlyWhatStandsBetweenItsMarks(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("results.md");
    GeneratedSection.write(file, "one", "first\n");
    GeneratedSection.write(file, "two", "second\n");
    Files.writeString(file, Files.readString(file) + "by hand\n");
    GeneratedSection.write(file, "one", "third\n");
    assertThat(Files.readString(file))
        .contains("third", "second", "by hand")
        .doesNotContain("first");
  }
}
