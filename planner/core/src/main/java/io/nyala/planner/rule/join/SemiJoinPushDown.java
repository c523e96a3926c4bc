package io.nyala.planner.rule.join;

import io.nyala.planner.logical.ReferencedFields;
import io.nyala.planner.rule.ExpressionTraits;
import io.nyala.planner.rule.RelNodes;
import io.nyala.planner.stats.Estimator;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.util.ImmutableBitSet;

/**
 * Moves a selective semi join below inner joins, so that the semi join filters a join input before
 * the inner joins run.
 *
 * <pre>
 *   SemiJoin(a.k = r.k)                 Join(a.x = b.x)
 *     Join(a.x = b.x)             →       SemiJoin(a.k = r.k)
 *       a  b                                a  r
 *     r                                   b
 * </pre>
 *
 * The rule applies only if the semi join is estimated to keep less than half of its left rows.
 */
public final class SemiJoinPushDown {

  /** A semi join is moved only if it keeps less than this share of its left rows. */
  private static final double MAX_SELECTIVITY = 0.5;

  private final Estimator estimator;

  public SemiJoinPushDown(Estimator estimator) {
    this.estimator = estimator;
  }

  public RelNode apply(RelNode rel) {
    RelNode current = RelNodes.rewriteInputs(rel, input -> apply(input));
    if (current instanceof Join join
        && join.getJoinType() == JoinRelType.SEMI
        && estimator.estimate(join).rows()
            < estimator.estimate(join.getLeft()).rows() * MAX_SELECTIVITY) {
      List<RexNode> condition = RelOptUtil.conjunctions(join.getCondition());
      return tryPushSemiJoin(join.getLeft(), join.getRight(), condition).orElse(join);
    }
    return current;
  }

  /**
   * Pushes the semi join into {@code left} and returns the resulting tree. Returns empty if the
   * semi join must stay above {@code left}.
   */
  private Optional<RelNode> tryPushSemiJoin(RelNode left, RelNode right, List<RexNode> condition) {
    if (left instanceof Project project && project.getVariablesSet().isEmpty()) {
      return pushThroughProject(project, right, condition);
    }
    if (!(left instanceof Join join) || join.getJoinType() != JoinRelType.INNER) {
      return Optional.empty();
    }
    int innerJoinFieldCount = left.getRowType().getFieldCount();
    int leftCount = join.getLeft().getRowType().getFieldCount();
    ImmutableBitSet.Builder readFields = ImmutableBitSet.builder();
    for (RexNode conjunct : condition) {
      readFields.addAll(ReferencedFields.of(conjunct));
    }
    ImmutableBitSet readLeftFields =
        readFields.build().intersect(ImmutableBitSet.range(innerJoinFieldCount));
    if (readLeftFields.isEmpty()) {
      return Optional.empty();
    }
    if (ImmutableBitSet.range(leftCount).contains(readLeftFields)) {
      List<RexNode> moved = remapCondition(condition, innerJoinFieldCount, leftCount, 0);
      return Optional.of(
          join.copy(
              join.getTraitSet(),
              List.of(pushDownOrCreateSemiJoin(join.getLeft(), right, moved), join.getRight())));
    }
    if (ImmutableBitSet.range(leftCount, innerJoinFieldCount).contains(readLeftFields)) {
      List<RexNode> moved =
          remapCondition(
              condition, innerJoinFieldCount, innerJoinFieldCount - leftCount, leftCount);
      return Optional.of(
          join.copy(
              join.getTraitSet(),
              List.of(join.getLeft(), pushDownOrCreateSemiJoin(join.getRight(), right, moved))));
    }
    return Optional.empty();
  }

  private RelNode pushDownOrCreateSemiJoin(RelNode left, RelNode right, List<RexNode> condition) {
    return tryPushSemiJoin(left, right, condition)
        .orElseGet(() -> RelNodes.join(left, right, condition, JoinRelType.SEMI));
  }

  /**
   * Adjusts the field references of the semi join's condition to a narrower left input. The new
   * left input consists of {@code newLeftCount} fields of the old left input, starting at {@code
   * firstField}.
   */
  private static List<RexNode> remapCondition(
      List<RexNode> condition, int oldLeftCount, int newLeftCount, int firstField) {
    return condition.stream()
        .map(
            conjunct ->
                RelNodes.remapFields(
                    conjunct,
                    field ->
                        field < oldLeftCount
                            ? field - firstField
                            : field - oldLeftCount + newLeftCount))
        .toList();
  }

  private Optional<RelNode> pushThroughProject(
      Project project, RelNode right, List<RexNode> condition) {
    int oldLeftCount = project.getRowType().getFieldCount();
    int newLeftCount = project.getInput().getRowType().getFieldCount();
    List<RexNode> replacements = new ArrayList<>();
    for (RexNode expression : project.getProjects()) {
      if (!ExpressionTraits.isMovable(expression)) {
        return Optional.empty();
      }
      replacements.add(expression);
    }
    for (int i = 0; i < right.getRowType().getFieldCount(); i++) {
      replacements.add(
          new org.apache.calcite.rex.RexInputRef(
              newLeftCount + i, right.getRowType().getFieldList().get(i).getType()));
    }
    if (oldLeftCount + right.getRowType().getFieldCount() != replacements.size()) {
      return Optional.empty();
    }
    if (!condition.stream().allMatch(c -> RelNodes.isSubstitutionSmall(c, replacements))) {
      return Optional.empty();
    }
    List<RexNode> moved =
        condition.stream().map(c -> RelNodes.substitute(c, replacements)).toList();
    return tryPushSemiJoin(project.getInput(), right, moved)
        .map(
            below ->
                RelNodes.project(
                    below, project.getProjects(), project.getRowType().getFieldNames()));
  }
}
