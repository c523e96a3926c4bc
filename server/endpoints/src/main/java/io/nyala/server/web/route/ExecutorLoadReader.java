package io.nyala.server.web.route;

import io.nyala.engine.cluster.ExecutorNode;
import io.nyala.engine.profile.ExecutorUsage;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Asks executors for their resource usage, and derives their processor load from two consecutive
 * answers. Used by one thread at a time.
 */
final class ExecutorLoadReader {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /**
   * The longest time between two answers from which a processor load is computed. An average over a
   * longer time would not describe the current load.
   */
  private static final Duration MAX_AVERAGING_TIME = Duration.ofMinutes(1);

  /**
   * The load of one executor.
   *
   * @param busyCores the average number of processor cores in use since the previous answer; empty
   *     if there is no recent previous answer
   */
  record ExecutorLoad(ExecutorUsage usage, Optional<Double> busyCores) {}

  private final Function<ExecutorNode, CompletableFuture<ExecutorUsage>> requestUsage;
  private final InstantSource clock;
  private Map<String, ExecutorLoad> previousLoads = Map.of();
  private long previousReadAtMillis;

  ExecutorLoadReader(
      Function<ExecutorNode, CompletableFuture<ExecutorUsage>> requestUsage, InstantSource clock) {
    this.requestUsage = requestUsage;
    this.clock = clock;
  }

  /** Returns the loads by executor id. An executor that does not answer in time has no entry. */
  Map<String, ExecutorLoad> read(List<ExecutorNode> executors) {
    long now = clock.millis();
    Map<String, CompletableFuture<Optional<ExecutorUsage>>> answers = new HashMap<>();
    for (ExecutorNode executor : executors) {
      answers.put(
          executor.id(),
          requestUsage
              .apply(executor)
              .thenApply(Optional::of)
              .exceptionally(failure -> Optional.empty())
              .completeOnTimeout(Optional.empty(), TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
    }
    Map<String, ExecutorLoad> loads = new HashMap<>();
    answers.forEach(
        (id, answer) -> answer.join().ifPresent(usage -> loads.put(id, loadOf(id, usage, now))));
    previousLoads = Map.copyOf(loads);
    previousReadAtMillis = now;
    return previousLoads;
  }

  private ExecutorLoad loadOf(String id, ExecutorUsage usage, long nowMillis) {
    long elapsedMillis = nowMillis - previousReadAtMillis;
    return new ExecutorLoad(
        usage,
        Optional.ofNullable(previousLoads.get(id))
            .filter(previous -> elapsedMillis > 0 && elapsedMillis <= MAX_AVERAGING_TIME.toMillis())
            .map(previous -> usage.cpuMillis() - previous.usage().cpuMillis())
            .map(cpuMillis -> (double) cpuMillis / elapsedMillis));
  }
}
