package io.nyala.planner.rule;

import io.nyala.planner.logical.JoinHint;
import io.nyala.planner.logical.SecureScan;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Aggregate;
import org.apache.calcite.rel.core.Filter;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rel.core.Sort;
import org.apache.calcite.rel.core.Union;
import org.apache.calcite.rel.core.Values;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUtil;

/**
 * Removes each {@linkplain SecureScan#isViewBarrier barrier of a view} outside of which all
 * expressions are {@link Leakproof}. Such expressions may see the rows that the view hides, so the
 * view's tables can be measured and joined in any order.
 */
public final class ViewBarriers {
  private ViewBarriers() {}

  public static RelNode removeNeedless(RelNode rel) {
    return hasViewScan(rel) ? remove(rel, countObservers(rel)) : rel;
  }

  private static boolean hasViewScan(RelNode rel) {
    return rel instanceof SecureScan scan
        ? scan.table().isView()
        : rel.getInputs().stream().anyMatch(ViewBarriers::hasViewScan);
  }

  private static RelNode remove(RelNode rel, long allObservers) {
    if (!(rel instanceof SecureScan scan && scan.table().isView())) {
      return RelNodes.rewriteInputs(rel, input -> remove(input, allObservers));
    }
    long ownObservers = countObservers(scan.innerTree());
    RelNode inner = remove(scan.innerTree(), ownObservers);
    if (scan.isViewBarrier() && ownObservers == allObservers) {
      return JoinHint.addToScans(inner, scan.hints());
    }
    return inner == scan.innerTree() ? scan : scan.withInner(inner);
  }

  /** Counts the nodes that can reveal a row by an error or a side effect. */
  private static long countObservers(RelNode rel) {
    if (rel instanceof SecureScan scan) {
      return scan.isViewBarrier() ? countObservers(scan.innerTree()) : 0;
    }
    return (isLeakproof(rel) ? 0 : 1)
        + rel.getInputs().stream().mapToLong(ViewBarriers::countObservers).sum();
  }

  private static boolean isLeakproof(RelNode rel) {
    if (rel instanceof Project project) {
      return project.getProjects().stream().allMatch(ViewBarriers::isLeakproof);
    }
    if (rel instanceof Filter filter) {
      return isLeakproof(filter.getCondition());
    }
    if (rel instanceof Join join) {
      return isLeakproof(join.getCondition());
    }
    // Only SUM, COUNT, MIN and MAX move below a join, and they raise no errors.
    return rel instanceof Aggregate
        || rel instanceof Sort
        || rel instanceof Union
        || rel instanceof Values;
  }

  private static boolean isLeakproof(RexNode expression) {
    return RexUtil.SubQueryFinder.find(expression) == null && Leakproof.isLeakproof(expression);
  }
}
