package io.nyala.server.profile;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.profile.Counter;
import io.nyala.engine.profile.OperatorProfile;
import io.nyala.engine.profile.QueryProfile;
import io.nyala.engine.profile.TaskProfile;
import io.nyala.server.profile.ProfileDocument.Advice;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The advice on executors that lack processors. */
final class HostAdviceTest {
  @SuppressWarnings("EnumOrdinal") // a profile stores its counters in this order
  private static List<TaskProfile> computing(long wallSeconds, long cpuSeconds) {
    long[] values = new long[Counter.values().length];
    values[Counter.WALL_NANOS.ordinal()] = wallSeconds * 1_000_000_000;
    values[Counter.CPU_NANOS.ordinal()] = cpuSeconds * 1_000_000_000;
    return List.of(
        new TaskProfile(
            0, 0, "FINISHED", 0, 0, 0, 0, List.of(new OperatorProfile(1, "Join", values))));
  }

  private static Optional<String> title(
      Map<String, List<TaskProfile>> tasks, boolean showsTasks, long elapsedMillis) {
    StatementFacts facts = new StatementFacts(elapsedMillis, 0, 0, "", 0, Optional.empty());
    return HostAdvice.checkOverload(new QueryProfile("q", tasks, List.of()), showsTasks, facts)
        .map(Advice::title);
  }

  @Test
  void oneOverloadedExecutorAmongHealthyOnesIsNamed() {
    assertThat(title(Map.of("a", computing(90, 88), "b", computing(35, 6)), true, 40_000))
        .contains("On executor b, 35.0 s of computing got only 6.0 s of CPU time.");
  }

  @Test
  void aProfileWithoutTasksNamesNoExecutor() {
    assertThat(title(Map.of("a", computing(1, 1), "b", computing(35, 6)), false, 40_000))
        .contains("On the executors, 36.0 s of computing got only 7.0 s of CPU time.");
  }

  @Test
  void smallLossesGetNoAdvice() {
    assertThat(title(Map.of("a", computing(35, 20)), true, 35_000)).isEmpty();
    assertThat(title(Map.of("a", computing(35, 6)), true, 600_000)).isEmpty();
    assertThat(title(Map.of("a", computing(1, 0)), true, 1_000)).isEmpty();
  }
}
