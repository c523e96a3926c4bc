package io.nyala.server.profile;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.nyala.engine.profile.Counter;
import io.nyala.engine.profile.QueryProfile;
import io.nyala.engine.profile.TaskProfile;
import io.nyala.engine.task.TaskState;
import io.nyala.planner.plan.PlannedScan;
import io.nyala.server.profile.ProfileDocument.Advice;
import io.nyala.server.profile.ProfileDocument.Node;
import io.nyala.server.profile.ProfileDocument.Phases;
import io.nyala.server.profile.ProfileDocument.ProtectedScan;
import io.nyala.server.profile.ProfileDocument.Task;
import io.nyala.server.profile.ProfileDocument.Usage;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.TableSnapshot;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Assembles a profile document, which describes how a statement ran, and decides which parts of the
 * document the statement's user may see.
 */
final class ProfileBuilder {
  private static final int MAX_NODES = 1_000;
  private static final int MAX_TASKS = 2_000;

  private static final String HIDDEN_PLAN_NOTICE =
      "The plan and the tasks are not shown, because the statement reads a view whose underlying"
          + " tables or columns are hidden from its user.";
  private static final String HIDDEN_COUNTS_NOTICE =
      "The tasks and some counts are not shown, because an access policy protects a table of this"
          + " statement. The totals do not include the scans of protected tables.";

  private ProfileBuilder() {}

  /** Builds the document of a statement that has not run on executors. */
  static ProfileDocument buildWithoutRun(StatementFacts facts) {
    Phases phases = phases(facts, 0, 0);
    return new ProfileDocument(
        ProfileDocument.VERSION,
        phases,
        Usage.ZERO,
        List.of(),
        List.of(),
        Advisor.advise(facts, phases, Optional.empty()),
        List.of(),
        List.of(),
        List.of());
  }

  static ProfileDocument build(ProfiledPlan plan, RunMeasurements run, StatementFacts facts) {
    Phases phases = phases(facts, run.runningNanos(), run.clientWaitNanos());
    Optional<MeasuredPlan> measured =
        plan.isVisible() ? Optional.of(new MeasuredPlan(plan, run)) : Optional.empty();
    List<String> omissions = new ArrayList<>();
    List<Task> tasks = List.of();
    if (measured.isEmpty()) {
      omissions.add(HIDDEN_PLAN_NOTICE);
    } else if (!run.hiddenNodes().isEmpty()) {
      // The number of tasks and their times depend on the size of the protected table.
      omissions.add(HIDDEN_COUNTS_NOTICE);
    } else {
      tasks = tasks(run.counters(), measured.get().fragmentNumbers(), facts, omissions);
    }
    List<Node> nodes = measured.map(MeasuredPlan::nodes).orElse(List.of());
    if (nodes.size() > MAX_NODES) {
      omissions.add("The plan is not shown, because it has more than " + MAX_NODES + " nodes.");
      nodes = List.of();
    }
    List<Advice> advice = new ArrayList<>();
    for (Advice each : Advisor.advise(facts, phases, measured)) {
      advice.add(
          new Advice(
              each.kind(),
              each.title(),
              each.text(),
              plan.restoreTableNames().apply(each.statement()),
              nodes.isEmpty() ? -1 : each.node()));
    }
    boolean showsTasks = measured.isPresent() && run.hiddenNodes().isEmpty();
    HostAdvice.checkOverload(run.counters(), showsTasks, facts).ifPresent(advice::add);
    return new ProfileDocument(
        ProfileDocument.VERSION,
        phases,
        OperatorMetrics.usageFromCounters(counter -> sum(run.counters(), counter)),
        nodes,
        tasks,
        advice,
        run.counters().events(),
        omissions,
        protectedScans(plan, run));
  }

  private static List<ProtectedScan> protectedScans(ProfiledPlan plan, RunMeasurements run) {
    List<ProtectedScan> scans = new ArrayList<>();
    for (PlannedScan scan : plan.query().scans()) {
      ProfiledPlan.ScannedFiles files = plan.scannedFiles().get(scan.nodeId());
      TableSnapshot table = scan.table();
      if (files != null
          && table.isPartitioned()
          && run.hiddenNodes().contains(scan.nodeId())
          && scans.size() < MAX_NODES) {
        scans.add(
            new ProtectedScan(
                table.name().database(),
                table.name().table(),
                table.partitionColumns().stream().map(Column::name).toList(),
                files.partitions(),
                scan.totalPartitionCount()));
      }
    }
    return scans;
  }

  private static Phases phases(StatementFacts facts, long runningNanos, long clientWaitNanos) {
    long runningMillis = NANOSECONDS.toMillis(runningNanos);
    return new Phases(
        Math.max(0, facts.elapsedMillis() - facts.queuedMillis() - runningMillis),
        facts.queuedMillis(),
        runningMillis,
        Math.min(runningMillis, NANOSECONDS.toMillis(clientWaitNanos)));
  }

  private static long sum(QueryProfile counters, Counter counter) {
    long sum = 0;
    for (List<TaskProfile> tasks : counters.tasksByExecutor().values()) {
      for (TaskProfile task : tasks) {
        sum += task.sum(counter);
      }
    }
    return sum;
  }

  /**
   * Returns the tasks, ordered by executor and fragment. If there are too many tasks, keeps the
   * busiest ones.
   */
  private static List<Task> tasks(
      QueryProfile counters,
      Map<Integer, Integer> fragmentNumbers,
      StatementFacts facts,
      List<String> omissions) {
    List<Task> tasks = new ArrayList<>();
    counters
        .tasksByExecutor()
        .forEach(
            (executor, profiles) -> {
              for (TaskProfile task : profiles) {
                if (fragmentNumbers.containsKey(task.fragment())) {
                  tasks.add(task(executor, fragmentNumbers.get(task.fragment()), task, facts));
                }
              }
            });
    if (tasks.size() > MAX_TASKS) {
      omissions.add("Only the " + MAX_TASKS + " busiest of " + tasks.size() + " tasks are shown.");
      tasks.sort(Comparator.comparingLong(Task::busyMillis).reversed());
      tasks.subList(MAX_TASKS, tasks.size()).clear();
    }
    tasks.sort(Comparator.comparing(Task::executor).thenComparingInt(Task::fragment));
    return tasks;
  }

  private static Task task(
      String executor, int fragmentNumber, TaskProfile task, StatementFacts facts) {
    // Show all ended tasks of a successful statement as FINISHED. Once the result is complete, the
    // remaining tasks are cancelled, and would otherwise appear as failed.
    boolean wasStopped = facts.failure().isEmpty() && task.isDone();
    return new Task(
        executor,
        fragmentNumber,
        task.index(),
        wasStopped ? TaskState.FINISHED.name() : task.state(),
        task.firstRowNanos() < 0 ? -1 : NANOSECONDS.toMillis(task.firstRowNanos()),
        NANOSECONDS.toMillis(task.elapsedNanos()),
        NANOSECONDS.toMillis(task.sum(Counter.WALL_NANOS) + task.sum(Counter.READ_NANOS)),
        task.receivedRows(),
        task.splitsTotal());
  }
}
