package io.nyala.server.query.execution;

import io.nyala.engine.coordinator.FragmentProgress;
import io.nyala.server.statement.QueryProgress;
import io.nyala.spi.plan.DistributedPlan;
import io.nyala.spi.plan.Distribution;
import io.nyala.spi.plan.PlanFragment;
import io.nyala.spi.plan.PlanNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Redacts the progress of a query. The user must not learn how many files a protected table (one
 * with a row filter or mask) has, or that a policy reads another table. Plan fragments that only
 * evaluate a policy are therefore left out. A fragment that reads a protected table is reported as
 * a single task, because its number of splits would reveal the number of files. So is each fragment
 * without a scan, because its number of tasks follows from the sizes of the tables.
 */
final class ProgressRedaction {
  private final Set<Integer> hiddenFragments;
  private final Set<Integer> singleTaskFragments;

  private final boolean isPlanHidden;

  private ProgressRedaction(
      Set<Integer> hiddenFragments, Set<Integer> singleTaskFragments, boolean isPlanHidden) {
    this.isPlanHidden = isPlanHidden;
    this.hiddenFragments = Set.copyOf(hiddenFragments);
    this.singleTaskFragments = Set.copyOf(singleTaskFragments);
  }

  /**
   * Creates the redaction for a plan.
   *
   * @param hiddenNodes plan nodes that implement a row filter or mask
   */
  static ProgressRedaction of(DistributedPlan plan, Set<Integer> hiddenNodes) {
    Set<Integer> hiddenFragmentIds = new HashSet<>();
    Set<Integer> singleTaskFragmentIds = new HashSet<>();
    for (PlanFragment fragment : plan.fragments()) {
      if (hiddenNodes.contains(fragment.root().id())) {
        hiddenFragmentIds.add(fragment.id());
      } else if (fragment.root().subtree().map(PlanNode::id).anyMatch(hiddenNodes::contains)
          || (!hiddenNodes.isEmpty() && fragment.distribution() == Distribution.HASH)) {
        singleTaskFragmentIds.add(fragment.id());
      }
    }
    return forFragments(hiddenFragmentIds, singleTaskFragmentIds);
  }

  /**
   * Creates a redaction for the given fragments.
   *
   * @param hiddenFragmentIds ids of fragments that are left out
   * @param singleTaskFragmentIds ids of fragments that are reported as a single task
   */
  static ProgressRedaction forFragments(
      Set<Integer> hiddenFragmentIds, Set<Integer> singleTaskFragmentIds) {
    return new ProgressRedaction(hiddenFragmentIds, singleTaskFragmentIds, false);
  }

  /** Creates a redaction that reports the whole query as one task. */
  static ProgressRedaction ofHiddenPlan() {
    return new ProgressRedaction(Set.of(), Set.of(), true);
  }

  /**
   * Returns the redacted progress.
   *
   * @param state the state to report for unfinished fragments, in Hive's spelling, such as {@code
   *     RUNNING}
   */
  QueryProgress redact(List<FragmentProgress> fragments, String state) {
    if (isPlanHidden) {
      int done = state.equals("SUCCEEDED") ? 1 : 0;
      return new QueryProgress(
          List.of(new QueryProgress.Stage("Query", state, 1, done, 1 - done, 0)));
    }
    List<QueryProgress.Stage> stages = new ArrayList<>();
    for (FragmentProgress fragment : fragments) {
      if (!hiddenFragments.contains(fragment.fragmentId())) {
        stages.add(stage(fragment, state));
      }
    }
    return new QueryProgress(stages);
  }

  private QueryProgress.Stage stage(FragmentProgress fragment, String state) {
    boolean hasSplits = fragment.splitsTotal() > 0;
    long total = hasSplits ? fragment.splitsTotal() : fragment.tasksTotal();
    long done = hasSplits ? fragment.splitsDone() : fragment.tasksDone();
    if (singleTaskFragments.contains(fragment.fragmentId())) {
      done = fragment.tasksDone() == fragment.tasksTotal() ? 1 : 0;
      total = 1;
    }
    return new QueryProgress.Stage(
        "Fragment " + fragment.fragmentId(),
        done == total ? "SUCCEEDED" : state,
        total,
        done,
        total - done,
        0);
  }
}
