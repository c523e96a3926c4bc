package io.nyala.planner.rule.aggregate;

import com.google.common.collect.ImmutableList;
import io.nyala.planner.logical.RawTableScan;
import io.nyala.planner.logical.SecureScan;
import io.nyala.planner.logical.UserSqlFunction;
import io.nyala.planner.rule.BottomUpRewriter;
import io.nyala.planner.rule.ExpressionTraits;
import io.nyala.planner.rule.RelNodes;
import io.nyala.planner.stats.Estimator;
import io.nyala.spi.catalog.TableCapability;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Aggregate;
import org.apache.calcite.rel.core.AggregateCall;
import org.apache.calcite.rel.core.Filter;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rel.core.Union;
import org.apache.calcite.rel.core.Values;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.type.SqlTypeFamily;

/**
 * Avoids computing groups that a later join would drop. The rule applies if one input of a join is
 * an aggregate, and the other input has few distinct join keys. The rule adds a semi join below the
 * aggregate. The semi join keeps only the rows whose key occurs in the other input.
 *
 * <pre>
 *   Join(a.k = x.k)             Join(a.k = x.k)
 *     Aggregate(k; f)             Aggregate(k; f)
 *       input             →         SemiJoin(input.k = x.k)
 *     x                               input
 *                                     Project(x.k)
 *                                       x
 *                                 x
 * </pre>
 *
 * Correlated scalar subqueries are converted to joins of this form. Without the rule, such a
 * subquery aggregates its whole table even for a few outer rows.
 *
 * <p>With the rule, the other side of the join (x above) is computed twice. The rule therefore
 * applies only if statistics are known, few groups remain, and the saving exceeds the cost of
 * computing the other side again. The result of the join does not change: groups that are dropped
 * match no row, and the other groups keep all their rows.
 */
public final class GroupReduction {

  /** The rule applies only if the semi join keeps at most this share of the groups. */
  private static final double MAX_REMAINING_GROUP_SHARE = 0.25;

  /** The cost of hashing, sending and aggregating a row, relative to the cost of reading it. */
  private static final double AGGREGATION_COST_PER_ROW = 2;

  private final Estimator estimator;

  public GroupReduction(Estimator estimator) {
    this.estimator = estimator;
  }

  public RelNode apply(RelNode rel) {
    return BottomUpRewriter.rewrite(
        rel, node -> node instanceof Join join ? reduceGroups(join) : node);
  }

  private RelNode reduceGroups(Join join) {
    JoinRelType type = join.getJoinType();
    List<JoinKeyPair> keys = equalityKeys(join);
    if (keys.isEmpty()) {
      return join;
    }
    // Groups of the left input can be dropped only if the join discards unmatched left rows.
    if (type == JoinRelType.INNER || type == JoinRelType.RIGHT) {
      Optional<RelNode> left = addSemiJoinBelowAggregate(join.getLeft(), join.getRight(), keys);
      if (left.isPresent()) {
        return join.copy(join.getTraitSet(), List.of(left.get(), join.getRight()));
      }
    }
    // Groups of the right input can be dropped only if the join discards unmatched right rows.
    // A mark join (which adds the result of IN as a column) is an exception, because it always
    // needs all groups. A group with a NULL key matches no row, but that group changes the result
    // of IN from FALSE to NULL for unmatched left rows.
    if (type != JoinRelType.RIGHT && type != JoinRelType.FULL && type != JoinRelType.LEFT_MARK) {
      List<JoinKeyPair> swapped = keys.stream().map(JoinKeyPair::swapped).toList();
      Optional<RelNode> right = addSemiJoinBelowAggregate(join.getRight(), join.getLeft(), swapped);
      if (right.isPresent()) {
        return join.copy(join.getTraitSet(), List.of(join.getLeft(), right.get()));
      }
    }
    return join;
  }

  /**
   * A pair of join keys, each given as a field index within its own join input.
   *
   * @param aggregateSideField the key in the join input that contains the aggregate
   * @param otherSideField the key in the other join input
   */
  private record JoinKeyPair(int aggregateSideField, int otherSideField) {
    JoinKeyPair swapped() {
      return new JoinKeyPair(
          /* aggregateSideField= */ otherSideField, /* otherSideField= */ aggregateSideField);
    }
  }

  private static List<JoinKeyPair> equalityKeys(Join join) {
    int leftCount = join.getLeft().getRowType().getFieldCount();
    List<JoinKeyPair> keys = new ArrayList<>();
    for (RexNode conjunct : RelOptUtil.conjunctions(join.getCondition())) {
      if (conjunct.getKind() == SqlKind.EQUALS
          && ((RexCall) conjunct).getOperands().get(0) instanceof RexInputRef a
          && ((RexCall) conjunct).getOperands().get(1) instanceof RexInputRef b
          && a.getIndex() < leftCount != b.getIndex() < leftCount
          && joinEqualityMatchesGrouping(a.getType(), b.getType())) {
        int left = Math.min(a.getIndex(), b.getIndex());
        int right = Math.max(a.getIndex(), b.getIndex()) - leftCount;
        keys.add(new JoinKeyPair(left, right));
      }
    }
    return keys;
  }

  /**
   * Returns whether the join and the aggregate agree on which keys are equal. Floating-point
   * numbers, for example, do not qualify: 0.0 and -0.0 are equal but can form two groups.
   */
  private static boolean joinEqualityMatchesGrouping(RelDataType a, RelDataType b) {
    return a.getSqlTypeName() == b.getSqlTypeName()
        && a.getPrecision() == b.getPrecision()
        && a.getScale() == b.getScale()
        && !SqlTypeFamily.APPROXIMATE_NUMERIC.contains(a);
  }

  /**
   * Returns the join input with a semi join below its aggregate. Returns empty if the input has no
   * aggregate or if the semi join would cost more than it saves.
   */
  private Optional<RelNode> addSemiJoinBelowAggregate(
      RelNode side, RelNode other, List<JoinKeyPair> keys) {
    if (side instanceof Filter filter && filter.getVariablesSet().isEmpty()) {
      return addSemiJoinBelowAggregate(filter.getInput(), other, keys)
          .map(input -> filter.copy(filter.getTraitSet(), List.of(input)));
    }
    if (side instanceof Project project
        && project.getVariablesSet().isEmpty()
        && !project.containsOver()) {
      List<JoinKeyPair> moved = new ArrayList<>();
      for (JoinKeyPair key : keys) {
        if (project.getProjects().get(key.aggregateSideField()) instanceof RexInputRef field) {
          moved.add(new JoinKeyPair(field.getIndex(), key.otherSideField()));
        }
      }
      return moved.isEmpty()
          ? Optional.empty()
          : addSemiJoinBelowAggregate(project.getInput(), other, moved)
              .map(input -> project.copy(project.getTraitSet(), List.of(input)));
    }
    if (side instanceof Aggregate aggregate && aggregate.getGroupType() == Aggregate.Group.SIMPLE) {
      return reduceGroups(aggregate, other, keys);
    }
    return Optional.empty();
  }

  private Optional<RelNode> reduceGroups(
      Aggregate aggregate, RelNode other, List<JoinKeyPair> keys) {
    RelNode input = aggregate.getInput();
    List<Integer> inputFields = new ArrayList<>();
    List<Integer> otherFields = new ArrayList<>();
    for (JoinKeyPair key : keys) {
      if (key.aggregateSideField() < aggregate.getGroupCount()) {
        inputFields.add(aggregate.getGroupSet().nth(key.aggregateSideField()));
        otherFields.add(key.otherSideField());
      }
    }
    // A user-defined aggregate function is represented as a call in the projection directly below
    // its aggregate. A semi join must not separate that projection from the aggregate.
    boolean callsUserAggregate =
        input instanceof Project project
            && project.getProjects().stream().anyMatch(UserSqlFunction::isUserAggregateCall);
    if (callsUserAggregate
        || inputFields.isEmpty()
        || !isProfitable(input, inputFields, other, otherFields)
        || !isRepeatable(other)) {
      return Optional.empty();
    }
    RelNode matchingKeys = RelNodes.projectFields(other, otherFields);
    int width = input.getRowType().getFieldCount();
    List<RexNode> condition = new ArrayList<>();
    for (int i = 0; i < inputFields.size(); i++) {
      condition.add(
          input
              .getCluster()
              .getRexBuilder()
              .makeCall(
                  SqlStdOperatorTable.EQUALS,
                  RelNodes.fieldReference(input, inputFields.get(i)),
                  new RexInputRef(
                      width + i, matchingKeys.getRowType().getFieldList().get(i).getType())));
    }
    RelNode reduced = RelNodes.join(input, matchingKeys, condition, JoinRelType.SEMI);
    return Optional.of(aggregate.copy(aggregate.getTraitSet(), ImmutableList.of(reduced)));
  }

  private boolean isProfitable(
      RelNode input, List<Integer> inputFields, RelNode other, List<Integer> otherFields) {
    if (!estimator.estimate(input).isFromStatistics()
        || !estimator.estimate(other).isFromStatistics()) {
      return false;
    }
    double remainingGroupShare =
        Estimator.estimateGroupCount(estimator.estimate(other), otherFields)
            / Estimator.estimateGroupCount(estimator.estimate(input), inputFields);
    double savedCost =
        estimator.estimate(input).rows() * (1 - remainingGroupShare) * AGGREGATION_COST_PER_ROW;
    return remainingGroupShare <= MAX_REMAINING_GROUP_SHARE && savedCost > estimateCost(other);
  }

  /** Returns whether a tree returns the same rows each time it is evaluated. */
  private static boolean isRepeatable(RelNode rel) {
    boolean repeatable;
    if (rel instanceof SecureScan scan) {
      repeatable = scan.table().has(TableCapability.FILES) && isRepeatable(scan.innerTree());
    } else if (rel instanceof Filter filter) {
      repeatable = ExpressionTraits.isMovable(filter.getCondition());
    } else if (rel instanceof Project project) {
      repeatable = project.getProjects().stream().allMatch(ExpressionTraits::isMovable);
    } else if (rel instanceof Join join) {
      repeatable = ExpressionTraits.isMovable(join.getCondition());
    } else if (rel instanceof Aggregate aggregate) {
      repeatable = aggregate.getAggCallList().stream().allMatch(GroupReduction::isOrderIndependent);
    } else {
      repeatable = rel instanceof RawTableScan || rel instanceof Union || rel instanceof Values;
    }
    return repeatable && rel.getInputs().stream().allMatch(GroupReduction::isRepeatable);
  }

  private static boolean isOrderIndependent(AggregateCall call) {
    return switch (call.getAggregation().getKind()) {
      case COUNT, MIN, MAX -> true;
      case SUM -> !SqlTypeFamily.APPROXIMATE_NUMERIC.contains(call.getType());
      default -> false;
    };
  }

  /**
   * Estimates the cost of a tree as the sum of the output row counts of its nodes. Projections are
   * not counted.
   */
  private double estimateCost(RelNode rel) {
    double rows = rel instanceof Project ? 0 : estimator.estimate(rel).rows();
    for (RelNode input : rel.getInputs()) {
      rows += estimateCost(input);
    }
    return rows;
  }
}
