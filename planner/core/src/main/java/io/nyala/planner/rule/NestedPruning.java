package io.nyala.planner.rule;

import io.nyala.planner.logical.DistributeAndSort;
import io.nyala.planner.logical.RawTableScan;
import io.nyala.planner.logical.SecureScan;
import io.nyala.planner.logical.Unnest;
import io.nyala.spi.source.NestedColumnSelection;
import java.util.ArrayList;
import java.util.List;
import org.apache.calcite.rel.RelCollations;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Aggregate;
import org.apache.calcite.rel.core.AggregateCall;
import org.apache.calcite.rel.core.Filter;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rel.core.Sort;
import org.apache.calcite.rel.core.Union;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.sql.SqlKind;

/**
 * Prunes nested columns, so that a scan reads only the parts that the query uses. Such parts are
 * struct fields, array elements, map keys and map values.
 *
 * <pre>
 *   Project(s.a, size(l))             Project(s.a, size(l))
 *     SecureScan                  →     SecureScan
 *       RawTableScan(s, l)                  RawTableScan(s: only a, l: only lengths)
 * </pre>
 *
 * Column types and field references do not change. The scan returns NULL for the skipped parts,
 * which no expression uses. An expression that this rule cannot analyse is assumed to read all
 * parts of the columns that it refers to.
 *
 * <p>In the example, RawTableScan reads the files, and SecureScan applies the table's row filter
 * and column masks. The RawTableScan also reads any parts that are needed by the row filter or the
 * masks.
 */
public final class NestedPruning {
  private NestedPruning() {}

  public static RelNode apply(RelNode rel) {
    return pruneParts(rel, UsedParts.whole(rel));
  }

  private static RelNode pruneParts(RelNode rel, UsedParts usedParts) {
    if (rel instanceof RawTableScan scan) {
      return pruneScan(scan, usedParts);
    }
    if (rel instanceof SecureScan scan) {
      for (RexNode conjunct : scan.pushedConjuncts()) {
        usedParts.markRead(conjunct);
      }
      RelNode inner = pruneParts(scan.innerTree(), usedParts);
      return inner == scan.innerTree() ? scan : scan.withInner(inner);
    }
    List<RelNode> inputs = new ArrayList<>();
    boolean changed = false;
    List<UsedParts> partsByInput = usedPartsOfInputs(rel, usedParts);
    for (int i = 0; i < partsByInput.size(); i++) {
      RelNode input = rel.getInput(i);
      RelNode prunedInput = pruneParts(input, partsByInput.get(i));
      changed |= prunedInput != input;
      inputs.add(prunedInput);
    }
    return changed ? rel.copy(rel.getTraitSet(), inputs) : rel;
  }

  private static RelNode pruneScan(RawTableScan scan, UsedParts usedParts) {
    List<NestedColumnSelection> parts = new ArrayList<>();
    for (int i = 0; i < scan.columnPositions().size(); i++) {
      parts.add(usedParts.partsOf(i).normalized(scan.column(i).type()));
    }
    return parts.equals(scan.nestedPartsToRead()) ? scan : scan.withNestedPartsToRead(parts);
  }

  /**
   * Returns, for each input of a node, the parts of nested columns that the input must provide.
   * {@code usedParts} holds the parts of the node's output that are used by the nodes above.
   */
  private static List<UsedParts> usedPartsOfInputs(RelNode rel, UsedParts usedParts) {
    if (rel instanceof Project project) {
      UsedParts input = UsedParts.none(project.getInput());
      for (int i = 0; i < project.getProjects().size(); i++) {
        if (usedParts.isRead(i)) {
          input.markRead(project.getProjects().get(i), usedParts.partsOf(i));
        }
      }
      return List.of(input);
    }
    if (rel instanceof Filter filter) {
      usedParts.markRead(filter.getCondition());
      return List.of(usedParts);
    }
    if (rel instanceof Join join) {
      return partsUsedByJoin(join, usedParts);
    }
    if (rel instanceof Aggregate aggregate) {
      return List.of(partsUsedByAggregate(aggregate));
    }
    if (rel instanceof Sort sort) {
      RelCollations.ordinals(sort.getCollation())
          .forEach(key -> usedParts.markRead(key, NestedColumnSelection.WHOLE));
      return List.of(usedParts);
    }
    if (rel instanceof DistributeAndSort distributeAndSort) {
      RelCollations.ordinals(distributeAndSort.collation())
          .forEach(key -> usedParts.markRead(key, NestedColumnSelection.WHOLE));
      distributeAndSort
          .distributionKeys()
          .forEach(key -> usedParts.markRead(key, NestedColumnSelection.WHOLE));
      return List.of(usedParts);
    }
    if (rel instanceof Unnest unnest) {
      return List.of(partsUsedByUnnest(unnest, usedParts));
    }
    if (rel instanceof Union union && union.all) {
      return union.getInputs().stream().map(input -> usedParts.copy()).toList();
    }
    return rel.getInputs().stream().map(UsedParts::whole).toList();
  }

  private static List<UsedParts> partsUsedByJoin(Join join, UsedParts usedParts) {
    int left = join.getLeft().getRowType().getFieldCount();
    int right = join.getRight().getRowType().getFieldCount();
    UsedParts both = new UsedParts(left + right);
    boolean isMarkJoin = join.getJoinType() == JoinRelType.LEFT_MARK;
    int outputFieldCount = isMarkJoin ? left : join.getRowType().getFieldCount();
    for (int i = 0; i < outputFieldCount; i++) {
      if (usedParts.isRead(i)) {
        both.markRead(i, usedParts.partsOf(i));
      }
    }
    both.markRead(join.getCondition());
    return List.of(both.copyOfRange(0, left), both.copyOfRange(left, left + right));
  }

  private static UsedParts partsUsedByAggregate(Aggregate aggregate) {
    UsedParts input = UsedParts.none(aggregate.getInput());
    aggregate.getGroupSet().forEach(key -> input.markRead(key, NestedColumnSelection.WHOLE));
    for (AggregateCall call : aggregate.getAggCallList()) {
      boolean isPlainCount = call.getAggregation().getKind() == SqlKind.COUNT && !call.isDistinct();
      NestedColumnSelection parts =
          isPlainCount ? NestedColumnSelection.NULLS_AND_LENGTHS : NestedColumnSelection.WHOLE;
      call.getArgList().forEach(argument -> input.markRead(argument, parts));
      RelCollations.ordinals(call.getCollation())
          .forEach(key -> input.markRead(key, NestedColumnSelection.WHOLE));
      if (call.filterArg >= 0) {
        input.markRead(call.filterArg, NestedColumnSelection.WHOLE);
      }
    }
    return input;
  }

  private static UsedParts partsUsedByUnnest(Unnest unnest, UsedParts usedParts) {
    int width = unnest.getInput().getRowType().getFieldCount();
    UsedParts input = usedParts.copyOfRange(0, width);
    input.markRead(unnest.collectionFieldIndex(), NestedColumnSelection.NULLS_AND_LENGTHS);
    int first = width + (unnest.addsPosition() ? 1 : 0);
    for (int i = first; i < unnest.getRowType().getFieldCount(); i++) {
      if (usedParts.isRead(i)) {
        input.markRead(
            unnest.collectionFieldIndex(),
            NestedColumnSelection.ofChild(i - first, usedParts.partsOf(i)));
      }
    }
    return input;
  }
}
