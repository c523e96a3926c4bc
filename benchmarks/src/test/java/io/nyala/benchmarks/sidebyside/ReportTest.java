package io.nyala.benchmarks.sidebyside;

import static org.assertj.core.api.Assertions.assertThat;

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
  void comparesOnlyWhatEveryPeerAnswered() {
    PeerResult wrong = result("trino", 100, 8);
    wrong.recordFailure("q01", "wrong answer");
    String text =
        new Report(
                List.of("a line"),
                List.of("q01", "q02"),
                List.of(result("duckdb", 1, 2), result("nyala", 3, 1), wrong),
                Map.of("spark", "Maven cannot fetch it"))
            .toMarkdown();
    assertThat(text)
        .contains("Nyala with the file cache ÷ DuckDB over Parquet | 1.50 | 1.00 | 0.50 |")
        .contains("trino q01 is excluded from the results: wrong answer")
        .contains("spark was skipped: Maven cannot fetch it")
        .contains("| q01 | 1.00 | 3.00 | – | 3.0 |")
        .doesNotContain("two executors");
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
