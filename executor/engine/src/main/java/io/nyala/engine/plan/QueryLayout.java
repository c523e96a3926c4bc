package io.nyala.engine.plan;

import io.nyala.spi.plan.OutputRouting;
import io.nyala.spi.plan.PlanCodec;
import io.nyala.spi.plan.PlanFragment;
import io.nyala.spi.plan.PlanNode;
import io.nyala.spi.rpc.RpcAddress;
import io.nyala.spi.wire.WireReader;
import io.nyala.spi.wire.WireWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Tells an executor where the tasks of a query run. All executors derive the same runtime filters
 * and the same routes of messages from it. An executor runs at most one task of a fragment.
 *
 * @param executors the executors that have a task, in the same order for each of them
 * @param thisExecutor the index of the executor that receives this layout
 * @param executorsByFragment for each fragment id, the executor index of each task
 * @param otherFragments the fragments without a task on this executor. Only joins need them, so the
 *     list is empty if the query has no join
 */
public record QueryLayout(
    List<RpcAddress> executors,
    int thisExecutor,
    Map<Integer, List<Integer>> executorsByFragment,
    List<PlanFragment> otherFragments) {
  /** The layout of a query whose tasks all run on one executor. */
  public static final QueryLayout ONE_EXECUTOR = new QueryLayout(List.of(), 0, Map.of(), List.of());

  public QueryLayout {
    executors = List.copyOf(executors);
    executorsByFragment = Map.copyOf(executorsByFragment);
    otherFragments = List.copyOf(otherFragments);
  }

  /** Returns the layout for each executor, given the tasks of each executor. */
  public static Map<RpcAddress, QueryLayout> of(Map<RpcAddress, List<TaskSpec>> tasksByExecutor) {
    List<RpcAddress> executors = List.copyOf(tasksByExecutor.keySet());
    if (executors.size() == 1) {
      return Map.of(executors.get(0), ONE_EXECUTOR);
    }
    Map<Integer, PlanFragment> fragments = new TreeMap<>();
    Map<Integer, Map<Integer, Integer>> executorsByTask = new HashMap<>();
    for (int i = 0; i < executors.size(); i++) {
      for (TaskSpec task : tasksByExecutor.getOrDefault(executors.get(i), List.of())) {
        fragments.put(task.id().fragment(), task.fragment());
        executorsByTask
            .computeIfAbsent(task.id().fragment(), id -> new TreeMap<>())
            .put(task.id().index(), i);
      }
    }
    Map<Integer, List<Integer>> executorsByFragment = new HashMap<>();
    executorsByTask.forEach(
        (id, tasks) -> executorsByFragment.put(id, List.copyOf(tasks.values())));
    boolean hasJoin =
        fragments.values().stream()
            .anyMatch(each -> each.root().subtree().anyMatch(PlanNode.Join.class::isInstance));
    Map<RpcAddress, QueryLayout> layouts = new HashMap<>();
    for (int i = 0; i < executors.size(); i++) {
      Map<Integer, PlanFragment> others = new TreeMap<>(hasJoin ? fragments : Map.of());
      for (TaskSpec task : tasksByExecutor.getOrDefault(executors.get(i), List.of())) {
        others.remove(task.id().fragment());
      }
      layouts.put(
          executors.get(i),
          new QueryLayout(executors, i, executorsByFragment, List.copyOf(others.values())));
    }
    return layouts;
  }

  /** Returns the executor index of each task of a fragment. */
  public List<Integer> executorsOf(int fragment) {
    return executorsByFragment.getOrDefault(fragment, List.of(thisExecutor));
  }

  /** Returns the fragments of this executor's tasks, and {@link #otherFragments}. */
  public List<PlanFragment> fragmentsWith(List<TaskSpec> tasks) {
    List<PlanFragment> fragments = new ArrayList<>(otherFragments);
    tasks.forEach(task -> fragments.add(task.fragment()));
    return fragments;
  }

  /** Returns the ids of the fragments that send all their rows to each of their consumers. */
  public static Set<Integer> broadcastIdsOf(List<PlanFragment> fragments) {
    return fragments.stream()
        .filter(fragment -> fragment.outputRouting().kind() == OutputRouting.Kind.BROADCAST)
        .map(PlanFragment::id)
        .collect(Collectors.toSet());
  }

  public void write(WireWriter out) {
    out.writeList(executors, TaskSpec::writeAddress);
    out.writeCount(thisExecutor);
    out.writeList(
        executorsByFragment.entrySet(),
        (w, entry) -> {
          w.writeSignedLong(entry.getKey());
          w.writeInts(entry.getValue());
        });
    out.writeList(otherFragments, PlanCodec::writeFragment);
  }

  public static QueryLayout read(WireReader in) {
    List<RpcAddress> executors = in.readList(TaskSpec::readAddress);
    int thisExecutor = in.readNonNegativeInt();
    Map<Integer, List<Integer>> executorsByFragment = new HashMap<>();
    for (int i = in.readCount(); i > 0; i--) {
      int fragment = in.readSignedInt();
      List<Integer> indexes = in.readInts();
      if (indexes.isEmpty()
          || indexes.stream().anyMatch(index -> index < 0 || index >= executors.size())) {
        throw WireReader.malformedMessageError(
            "the executors of fragment " + fragment + " are not among those of the query");
      }
      executorsByFragment.put(fragment, indexes);
    }
    return new QueryLayout(
        executors, thisExecutor, executorsByFragment, in.readList(PlanCodec::readFragment));
  }
}
