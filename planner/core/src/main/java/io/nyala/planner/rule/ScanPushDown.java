package io.nyala.planner.rule;

import io.nyala.planner.logical.ReferencedFields;
import io.nyala.planner.logical.SecureScan;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Filter;
import org.apache.calcite.rex.RexNode;

/**
 * Pushes conjuncts of a filter into the {@link SecureScan} directly below it, so that file readers
 * can skip data.
 *
 * <p>A SecureScan applies a table's row filter and column masks. Pushed conjuncts are evaluated on
 * the stored data, before the row filter and the masks apply. A conjunct is therefore pushed only
 * if it reads no masked column and cannot reveal hidden rows through errors or running time; see
 * {@link Leakproof}.
 *
 * <p>Pushed conjuncts also stay in the filter above the scan, so the query's result does not depend
 * on the push-down.
 */
public final class ScanPushDown {
  private ScanPushDown() {}

  /** Also records the conditions by which the coordinator prunes partitions and buckets. */
  public static RelNode apply(RelNode rel) {
    return RuntimePrunableScans.mark(ScanConditionCollection.apply(push(rel)));
  }

  private static RelNode push(RelNode rel) {
    if (rel instanceof Filter filter && filter.getInput() instanceof SecureScan scan) {
      return pushIntoScan(filter, scan);
    }
    return RelNodes.rewriteInputs(rel, input -> push(input));
  }

  private static RelNode pushIntoScan(Filter filter, SecureScan scan) {
    Set<RexNode> pushed = new LinkedHashSet<>(scan.pushedConjuncts());
    for (RexNode conjunct : RelOptUtil.conjunctions(filter.getCondition())) {
      boolean readsMaskedColumn = false;
      boolean readsColumn = false;
      for (int field : ReferencedFields.of(conjunct)) {
        readsColumn = true;
        readsMaskedColumn |= scan.isMasked(field);
      }
      if (readsColumn && !readsMaskedColumn && Leakproof.isLeakproof(conjunct)) {
        pushed.add(conjunct);
      }
    }
    if (pushed.size() == scan.pushedConjuncts().size()) {
      return filter;
    }
    SecureScan scanWithConjuncts = scan.withPushedConjuncts(List.copyOf(pushed));
    if (scan.table().isView()) {
      pushed.removeAll(new LinkedHashSet<>(scan.pushedConjuncts()));
      scanWithConjuncts = scanWithConjuncts.withInner(pushIntoView(scan, List.copyOf(pushed)));
    }
    return filter.copy(filter.getTraitSet(), List.of(scanWithConjuncts));
  }

  /**
   * Pushes conjuncts into a view that has a row filter or mask, down to the table scans in the
   * view's query. Only those scans read files and can skip data.
   */
  private static RelNode pushIntoView(SecureScan view, List<RexNode> conjuncts) {
    RelNode filtered =
        RelNodes.filter(view.innerTree(), conjuncts, com.google.common.collect.ImmutableSet.of());
    return push(PredicatePushDown.apply(filtered));
  }
}
