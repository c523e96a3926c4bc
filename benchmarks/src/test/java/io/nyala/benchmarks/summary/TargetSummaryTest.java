package io.nyala.benchmarks.summary;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.benchmarks.figures.FigureStore;
import io.nyala.benchmarks.figures.PerformanceTarget;
import io.nyala.benchmarks.figures.TargetFigure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TargetSummaryTest {
  @TempDir Path directory;

  private void store(PerformanceTarget target, double scale, double value, String commit)
      throws IOException {
    new FigureStore(directory, scale)
        .write(target, new TargetFigure(value, "17+10 / 17+10", ""), commit);
  }

  private String summary() throws IOException {
    return TargetSummary.toMarkdown(directory, "head", "a long name of a processor ".repeat(5));
  }

  private String row(PerformanceTarget target) throws IOException {
    return summary()
        .lines()
        .filter(line -> line.startsWith("| " + target.description() + " |"))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void figuresOfOtherScalesAreNotShown() throws IOException {
    for (PerformanceTarget target : PerformanceTarget.values()) {
      store(target, 0.01, 1, "head");
      store(target, target == PerformanceTarget.SCALE_RATIO ? 1 : 10, 1, "head");
      assertThat(row(target)).contains("| – | not measured");
    }
  }

  @Test
  void resultFollowsTheDirectionOfTheLimit() throws IOException {
    store(PerformanceTarget.PLANNING, 1, 15, "head");
    store(PerformanceTarget.FETCH, 1, 0.5, "head");
    store(PerformanceTarget.TPCH_TO_TRINO, 1, 0.252, "head");
    assertThat(row(PerformanceTarget.PLANNING)).contains("| ≤ 15 | 8 | 15.00 | met |");
    assertThat(row(PerformanceTarget.FETCH)).contains("| ≥ 1 | 2 | 0.50 | missed |");
    assertThat(row(PerformanceTarget.TPCH_TO_TRINO)).contains("| 0.2520 | missed |");
  }

  @Test
  void figureOfAnotherCommitHasAFootnote() throws IOException {
    store(PerformanceTarget.PLANNING, 1, 9, "older");
    assertThat(row(PerformanceTarget.PLANNING)).contains("| met (1) |");
    assertThat(summary()).contains("- (1) From another commit: older.");
  }

  @Test
  void growthComesFromTheRunAtScaleTen() throws IOException {
    store(PerformanceTarget.SCALE_RATIO, 10, 8, "head");
    assertThat(row(PerformanceTarget.SCALE_RATIO)).contains("| 8.00 | met |");
  }

  @Test
  void failedMeasurementReplacesTheEarlierFigure() throws IOException {
    store(PerformanceTarget.FETCH, 1, 2, "head");
    new FigureStore(directory, 1)
        .write(PerformanceTarget.FETCH, TargetFigure.missing("No rows."), "head");
    assertThat(summary()).contains("not measured (1)", "- (1) No rows.").doesNotContain("2.00");
  }

  @Test
  void damagedFileIsNamed() throws IOException {
    store(PerformanceTarget.FETCH, 1, 2, "head");
    Files.writeString(directory.resolve("figures/scale-1.0/fetch.properties"), "value=x");
    assertThatThrownBy(this::summary).hasMessageContaining("fetch.properties is damaged");
  }

  @Test
  void linesAndMethodStayShort() throws IOException {
    for (PerformanceTarget target : PerformanceTarget.values()) {
      store(target, 1, 1234.5, target.name());
    }
    assertThat(summary().lines()).allMatch(line -> line.length() <= 120);
    assertThat(summary().split("Method:\n\n")[1].lines()).hasSizeLessThanOrEqualTo(10);
  }
}
