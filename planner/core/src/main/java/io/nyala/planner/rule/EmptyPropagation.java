package io.nyala.planner.rule;

import io.nyala.planner.logical.DistributeAndSort;
import io.nyala.planner.logical.Unnest;
import java.util.ArrayList;
import java.util.List;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Aggregate;
import org.apache.calcite.rel.core.Filter;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rel.core.Sort;
import org.apache.calcite.rel.core.Union;
import org.apache.calcite.rel.logical.LogicalUnion;
import org.apache.calcite.rel.type.RelDataTypeField;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUtil;

/**
 * Replaces subtrees that cannot return rows by an empty VALUES node, so that their tables are not
 * scanned. An example of such a subtree is a filter whose condition is never true. An aggregate
 * without GROUP BY is kept, because it returns one row even for an empty input.
 */
public final class EmptyPropagation {
  private EmptyPropagation() {}

  public static RelNode apply(RelNode rel) {
    RelNode current = RelNodes.rewriteInputs(rel, input -> apply(input));
    if (current instanceof Filter filter) {
      boolean isNeverTrue =
          RelOptUtil.conjunctions(filter.getCondition()).stream()
              .anyMatch(c -> c.isAlwaysFalse() || RexUtil.isNullLiteral(c, true));
      return isNeverTrue || RelNodes.isEmpty(filter.getInput())
          ? RelNodes.emptyValuesLike(filter)
          : filter;
    }
    if (current instanceof Project
        || current instanceof Sort
        || current instanceof Unnest
        || current instanceof DistributeAndSort) {
      return RelNodes.isEmpty(current.getInput(0)) ? RelNodes.emptyValuesLike(current) : current;
    }
    if (current instanceof Aggregate aggregate) {
      return !aggregate.getGroupSet().isEmpty() && RelNodes.isEmpty(aggregate.getInput())
          ? RelNodes.emptyValuesLike(aggregate)
          : aggregate;
    }
    if (current instanceof Union union) {
      return simplifyUnion(union);
    }
    return current instanceof Join join ? simplifyJoin(join) : current;
  }

  private static RelNode simplifyUnion(Union union) {
    List<RelNode> nonEmptyInputs =
        union.getInputs().stream().filter(input -> !RelNodes.isEmpty(input)).toList();
    if (nonEmptyInputs.size() == union.getInputs().size()) {
      return union;
    }
    if (nonEmptyInputs.isEmpty()) {
      return RelNodes.emptyValuesLike(union);
    }
    return nonEmptyInputs.size() == 1 && union.all
        ? nonEmptyInputs.get(0)
        : LogicalUnion.create(nonEmptyInputs, union.all);
  }

  private static RelNode simplifyJoin(Join join) {
    boolean isLeftEmpty = RelNodes.isEmpty(join.getLeft());
    boolean isRightEmpty = RelNodes.isEmpty(join.getRight());
    if (!isLeftEmpty && !isRightEmpty) {
      return join;
    }
    return switch (join.getJoinType()) {
      case INNER, SEMI -> RelNodes.emptyValuesLike(join);
      case LEFT ->
          isLeftEmpty ? RelNodes.emptyValuesLike(join) : padWithNulls(join, join.getLeft(), false);
      case RIGHT ->
          isRightEmpty ? RelNodes.emptyValuesLike(join) : padWithNulls(join, join.getRight(), true);
      case FULL ->
          isLeftEmpty && isRightEmpty
              ? RelNodes.emptyValuesLike(join)
              : isLeftEmpty
                  ? padWithNulls(join, join.getRight(), true)
                  : padWithNulls(join, join.getLeft(), false);
      case ANTI -> isLeftEmpty ? RelNodes.emptyValuesLike(join) : join.getLeft();
      case LEFT_MARK -> isLeftEmpty ? RelNodes.emptyValuesLike(join) : appendFalseMark(join);
      default -> join;
    };
  }

  /**
   * Returns the rows of the preserved side of an outer join, with NULL for the fields of the empty
   * side.
   */
  private static RelNode padWithNulls(Join join, RelNode preservedSide, boolean isLeftSideEmpty) {
    RexBuilder builder = join.getCluster().getRexBuilder();
    RelNode emptySide = isLeftSideEmpty ? join.getLeft() : join.getRight();
    List<RexNode> nulls = new ArrayList<>();
    for (RelDataTypeField field : emptySide.getRowType().getFieldList()) {
      nulls.add(
          builder.makeNullLiteral(
              builder.getTypeFactory().createTypeWithNullability(field.getType(), true)));
    }
    List<RexNode> outputs =
        new ArrayList<>(isLeftSideEmpty ? nulls : RelNodes.fieldReferences(preservedSide));
    outputs.addAll(isLeftSideEmpty ? RelNodes.fieldReferences(preservedSide) : nulls);
    return RelNodes.project(preservedSide, outputs, join.getRowType().getFieldNames());
  }

  /**
   * Replaces a mark join whose right input is empty. A mark join appends a boolean column, the
   * mark, that shows whether a left row has a match. With an empty right input, the mark is always
   * false.
   */
  private static RelNode appendFalseMark(Join join) {
    List<RexNode> outputs = new ArrayList<>(RelNodes.fieldReferences(join.getLeft()));
    outputs.add(join.getCluster().getRexBuilder().makeLiteral(false));
    return RelNodes.project(join.getLeft(), outputs, join.getRowType().getFieldNames());
  }
}
