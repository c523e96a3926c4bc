package io.nyala.server.profile;

import static io.nyala.server.profile.AdviceNumberFormat.seconds;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.nyala.engine.profile.Counter;
import io.nyala.engine.profile.QueryProfile;
import io.nyala.engine.profile.TaskProfile;
import io.nyala.server.profile.ProfileDocument.Advice;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Reports executors whose worker threads had work, but did not get a processor. */
final class HostAdvice {
  /** A host is overloaded if computing takes this many times its CPU time. */
  private static final long MIN_SLOWDOWN = 3;

  private record Computing(String place, long wallMillis, long cpuMillis) {
    static Computing of(String place, List<TaskProfile> tasks) {
      return new Computing(place, sum(tasks, Counter.WALL_NANOS), sum(tasks, Counter.CPU_NANOS));
    }

    private static long sum(List<TaskProfile> tasks, Counter counter) {
      return NANOSECONDS.toMillis(tasks.stream().mapToLong(task -> task.sum(counter)).sum());
    }

    long lostMillis() {
      return wallMillis - cpuMillis;
    }
  }

  private HostAdvice() {}

  /**
   * Returns the advice on the executor that has lost the most time.
   *
   * @param showsTasks if false, only the totals of the profile are used, because the choice of
   *     executors can depend on hidden data
   */
  static Optional<Advice> checkOverload(
      QueryProfile counters, boolean showsTasks, StatementFacts facts) {
    var tasks = counters.tasksByExecutor();
    Stream<Computing> candidates =
        showsTasks
            ? tasks.entrySet().stream()
                .map(each -> Computing.of("executor " + each.getKey(), each.getValue()))
            : Stream.of(
                Computing.of(
                    "the executors", tasks.values().stream().flatMap(List::stream).toList()));
    return candidates
        .filter(each -> each.wallMillis() >= MIN_SLOWDOWN * each.cpuMillis())
        .filter(each -> StatementAdvice.isLongWait(each.lostMillis(), facts))
        .max(Comparator.comparingLong(Computing::lostMillis))
        .map(
            worst ->
                new Advice(
                    "OVERLOADED_HOST",
                    "On %s, %s of computing got only %s of CPU time."
                        .formatted(
                            worst.place(), seconds(worst.wallMillis()), seconds(worst.cpuMillis())),
                    "The threads had work, but no processor. Other processes, a CPU limit of the"
                        + " container, swapping or garbage collection can cause this. Changing the"
                        + " query will help little. Ask an administrator to check the load of the"
                        + " host.",
                    "",
                    -1));
  }
}
