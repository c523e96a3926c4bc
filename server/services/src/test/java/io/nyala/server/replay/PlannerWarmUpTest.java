package io.nyala.server.replay;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class PlannerWarmUpTest {
  @Test
  @Tag("ci")
  void plansEveryBuiltInQuery() throws InterruptedException {
    try (PlannerWarmUp warmUp = new PlannerWarmUp(Duration.ofHours(1))) {
      warmUp.continueUnlessBusy(() -> false, plans -> {});
      assertThat(warmUp.run(1)).isEqualTo(PlannerWarmUp.queries().size()).isPositive();
    }
  }

  @Test
  void plansSlowlyWhileStatementsRunAndEndsAtItsTimeLimit() throws InterruptedException {
    try (PlannerWarmUp warmUp = new PlannerWarmUp(Duration.ofMillis(300))) {
      warmUp.continueUnlessBusy(() -> true, plans -> {});
      assertThat(warmUp.run(1)).isBetween(1, 3);
    }
  }
}
