package io.nyala.benchmarks.sidebyside;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.nyala.benchmarks.figures.PerformanceTarget;
import io.nyala.benchmarks.figures.TargetFigure;
import io.nyala.benchmarks.suite.Suite;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SuiteFiguresTest {
  private static final List<String> QUERIES = List.of("q1", "q2", "q3", "q4");

  private static PeerResult result(String engine, long... cpuSeconds) {
    PeerResult result = new PeerResult(engine, "");
    for (int i = 0; i < cpuSeconds.length; i++) {
      result.add(QUERIES.get(i), new Measurement(1, cpuSeconds[i] * 1_000_000_000));
    }
    return result;
  }

  private static TargetFigure ratioToTrino(PeerResult... results) {
    return SuiteFigures.calculate(
            Suite.TPCDS, QUERIES, List.of("nyala-uncached", "trino"), List.of(results))
        .get(PerformanceTarget.TPCDS_TO_TRINO);
  }

  @Test
  void ratioOmitsAQueryThatTrinoFailedOnBothSides() {
    TargetFigure figure =
        ratioToTrino(result("nyala-uncached", 1, 1, 1, 99), result("trino", 2, 4, 8));
    assertThat(figure.value()).isCloseTo(0.25, within(1e-9));
    assertThat(figure.remark()).contains("3 of 4");
  }

  @Test
  void ratioNeedsAllAnswersOfNyalaAndMostOfTrino() {
    PeerResult nyala = result("nyala-uncached", 1, 1, 1, 1);
    assertThat(ratioToTrino(nyala).isMeasured()).isFalse();
    assertThat(ratioToTrino(nyala, result("trino", 1, 1)).isMeasured()).isFalse();
    assertThat(
            ratioToTrino(result("nyala-uncached", 1, 1, 1), result("trino", 1, 1, 1, 1))
                .isMeasured())
        .isFalse();
  }

  @Test
  void growthIsTheRatioToScaleOne() {
    Map<PerformanceTarget, TargetFigure> figures =
        SuiteFigures.calculate(
            Suite.TPCH,
            QUERIES,
            List.of("nyala-uncached", "nyala-scale-1"),
            List.of(result("nyala-uncached", 4, 32, 8, 8), result("nyala-scale-1", 1, 2, 1, 1)));
    assertThat(figures.get(PerformanceTarget.SCALE_RATIO).value()).isCloseTo(8, within(1e-9));
  }

  @Test
  void nyalaAloneGivesNoFigure() {
    PeerResult nyala = result("nyala", 1, 2, 3, 4);
    assertThat(SuiteFigures.calculate(Suite.TPCH, QUERIES, List.of("nyala"), List.of(nyala)))
        .isEmpty();
  }
}
