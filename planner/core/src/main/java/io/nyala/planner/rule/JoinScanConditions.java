package io.nyala.planner.rule;

import io.nyala.planner.logical.ReferencedFields;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Aggregate;
import org.apache.calcite.rel.core.Filter;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rel.core.Sort;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;

/**
 * Derives the conditions that prune the inputs of a join. They are never evaluated on rows, so they
 * include conditions that {@link JoinPredicates} finds too expensive or too weak to copy.
 */
final class JoinScanConditions {
  /** Each outer join doubles the size of a condition, so larger conditions do not pass it. */
  private static final int MAX_NODES_TO_DOUBLE = 10_000;

  private final Join join;
  private final RexBuilder builder;
  private final int leftCount;
  private final Set<RexNode> left = new LinkedHashSet<>();
  private final Set<RexNode> right = new LinkedHashSet<>();

  /**
   * @param conditions conditions on the output of the join that every needed row satisfies
   */
  JoinScanConditions(Join join, List<RexNode> conditions) {
    this.join = join;
    this.builder = join.getCluster().getRexBuilder();
    this.leftCount = join.getLeft().getRowType().getFieldCount();
    JoinRelType type = PredicatePushDown.strengthenJoinType(join, conditions);
    JoinPredicates placement =
        new JoinPredicates(join, type, conditions, RelOptUtil.conjunctions(join.getCondition()));
    left.addAll(placement.leftInputConjuncts());
    right.addAll(placement.rightInputConjuncts());
    placement.conjunctsAboveJoin().forEach(condition -> addPartsOf(condition, type));
    copyBetweenKeys(type);
  }

  List<List<RexNode>> conditionsByInput() {
    return List.of(List.copyOf(left), List.copyOf(right));
  }

  /** Adds what a condition that must stay above the join implies for each input. */
  private void addPartsOf(RexNode condition, JoinRelType type) {
    implied(condition, part -> ReferencedFields.of(part).areAllBelow(leftCount))
        .flatMap(part -> type.generatesNullsOnLeft() ? orTrueForNulls(part) : Stream.of(part))
        .forEach(left::add);
    if (type == JoinRelType.LEFT || type == JoinRelType.RIGHT || type == JoinRelType.FULL) {
      implied(condition, part -> ReferencedFields.of(part).areAllAtLeast(leftCount))
          .flatMap(part -> type.generatesNullsOnRight() ? orTrueForNulls(part) : Stream.of(part))
          .forEach(part -> right.add(RelNodes.remapFields(part, field -> field - leftCount)));
    }
  }

  private Stream<RexNode> implied(RexNode condition, Predicate<RexNode> test) {
    return ScanConditionCollection.impliedConjuncts(builder, condition, test);
  }

  /**
   * Returns a condition that prunes nothing if {@code condition} accepts a row of NULLs. An outer
   * join puts such a row in the place of a pruned row.
   */
  private Stream<RexNode> orTrueForNulls(RexNode condition) {
    if (condition.nodeCount() > MAX_NODES_TO_DOUBLE) {
      return Stream.empty();
    }
    RexNode forNulls =
        RelNodes.replaceFields(
            condition, reference -> builder.makeNullLiteral(reference.getType()));
    return Stream.of(builder.makeCall(SqlStdOperatorTable.OR, condition, forNulls));
  }

  /**
   * Copies the conditions on the keys of one input to an input whose unmatched rows are dropped.
   */
  private void copyBetweenKeys(JoinRelType type) {
    Map<Integer, Integer> rightByLeft = new HashMap<>();
    Map<Integer, Integer> leftByRight = new HashMap<>();
    for (RexNode conjunct : RelOptUtil.conjunctions(join.getCondition())) {
      if (conjunct instanceof RexCall call
          && call.getKind() == SqlKind.EQUALS
          && call.getOperands().get(0) instanceof RexInputRef a
          && call.getOperands().get(1) instanceof RexInputRef b
          && (a.getIndex() < leftCount) != (b.getIndex() < leftCount)
          && JoinPredicates.areInterchangeable(a, b)) {
        int leftKey = Math.min(a.getIndex(), b.getIndex());
        int rightKey = Math.max(a.getIndex(), b.getIndex()) - leftCount;
        rightByLeft.put(leftKey, rightKey);
        leftByRight.put(rightKey, leftKey);
      }
    }
    List<RexNode> ownRight = List.copyOf(right);
    boolean dropsBoth = type == JoinRelType.INNER || type == JoinRelType.SEMI;
    if (dropsBoth || type == JoinRelType.LEFT || type == JoinRelType.ANTI) {
      copy(left, rightByLeft, right);
      copyFilters(join.getLeft(), rightByLeft, right);
    }
    if (dropsBoth || type == JoinRelType.RIGHT) {
      copy(ownRight, leftByRight, left);
      copyFilters(join.getRight(), leftByRight, left);
    }
  }

  private void copy(Iterable<RexNode> conditions, Map<Integer, Integer> keys, Set<RexNode> target) {
    for (RexNode condition : conditions) {
      implied(
              condition,
              part ->
                  keys.keySet().containsAll(ReferencedFields.of(part).toList())
                      && ExpressionTraits.isMovable(part))
          .forEach(part -> target.add(RelNodes.remapFields(part, keys::get)));
    }
  }

  /**
   * Copies the conditions by which the nodes of a tree filter the keys. The conditions of policies
   * are not copied, because the pruning of the other input would reveal them.
   *
   * @param keys maps the fields of {@code rel} that are join keys to the fields of the other input
   */
  private void copyFilters(RelNode rel, Map<Integer, Integer> keys, Set<RexNode> target) {
    if (keys.isEmpty()) {
      return;
    }
    if (rel instanceof Filter filter) {
      copy(RelOptUtil.conjunctions(filter.getCondition()), keys, target);
    }
    for (int input = 0; input < rel.getInputs().size(); input++) {
      Map<Integer, Integer> inputKeys = new HashMap<>();
      for (Map.Entry<Integer, Integer> key : keys.entrySet()) {
        int source = sourceField(rel, input, key.getKey());
        if (source >= 0 && source < rel.getInput(input).getRowType().getFieldCount()) {
          inputKeys.put(source, key.getValue());
        }
      }
      copyFilters(rel.getInput(input), inputKeys, target);
    }
  }

  /**
   * Returns the field of an input that supplies each value of an output field. The result is
   * outside of the input's fields if there is no such field.
   */
  private static int sourceField(RelNode rel, int input, int field) {
    if (rel instanceof Project project) {
      return project.getProjects().get(field) instanceof RexInputRef source
          ? source.getIndex()
          : -1;
    }
    if (rel instanceof Aggregate aggregate) {
      return field < aggregate.getGroupCount() && aggregate.getGroupType() == Aggregate.Group.SIMPLE
          ? aggregate.getGroupSet().nth(field)
          : -1;
    }
    if (rel instanceof Join inner && input == 1) {
      return switch (inner.getJoinType()) {
        case INNER, RIGHT -> field - inner.getLeft().getRowType().getFieldCount();
        default -> -1;
      };
    }
    if (rel instanceof Join inner) {
      return inner.getJoinType().generatesNullsOnLeft() ? -1 : field;
    }
    return rel instanceof Filter || rel instanceof Sort ? field : -1;
  }
}
