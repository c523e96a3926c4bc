package io.nyala.planner.rule.aggregate;

import io.nyala.planner.logical.RelTypes;
import io.nyala.planner.logical.SharedRows;
import io.nyala.planner.rule.ExpressionTraits;
import io.nyala.planner.rule.RelNodes;
import io.nyala.planner.stats.Estimator;
import io.nyala.spi.type.DataType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Aggregate;
import org.apache.calcite.rel.core.AggregateCall;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.util.ImmutableIntList;

/**
 * Computes the calls with and without DISTINCT in two aggregates over the same rows, and joins
 * their groups. {@link DistinctSplit} spreads the first aggregate over all workers, and the second
 * one has a partial step.
 *
 * <pre>
 *   Aggregate(k; COUNT(DISTINCT x), STDDEV(y))  →  Join(k &lt;=&gt; k)
 *     input                                          Aggregate(k; COUNT(DISTINCT x), SharedRows(input))
 *                                                    Aggregate(k; STDDEV(y), SharedRows(input))
 * </pre>
 */
final class DistinctSeparation {
  private DistinctSeparation() {}

  static Optional<RelNode> trySeparate(Aggregate aggregate, Estimator estimator) {
    List<AggregateCall> calls = aggregate.getAggCallList();
    if (calls.stream().allMatch(AggregateCall::isDistinct)
        || calls.stream().anyMatch(DistinctSeparation::collectsRows)
        || !hasJoinableKeys(aggregate)
        || !GrandTotals.mayShare(aggregate.getInput())) {
      return Optional.empty();
    }
    RelNode shared = new SharedRows(aggregate.getInput());
    return DistinctSplit.trySplit(withCalls(aggregate, shared, true), estimator)
        .map(distinct -> join(aggregate, distinct, withCalls(aggregate, shared, false)));
  }

  /** The result of COLLECT_LIST keeps the order of the rows, and one thread holds it anyway. */
  static boolean collectsRows(AggregateCall call) {
    return call.getAggregation().getName().equals("COLLECT_LIST");
  }

  /** Returns whether a join finds exactly one partner for the keys of each group. */
  private static boolean hasJoinableKeys(Aggregate aggregate) {
    for (int key = 0; key < aggregate.getGroupCount(); key++) {
      DataType type = RelTypes.toDataType(RelNodes.fieldReference(aggregate, key).getType());
      if (type.isNested() || ExpressionTraits.hasDistinguishableEqualValues(type)) {
        return false;
      }
    }
    return true;
  }

  private static Aggregate withCalls(Aggregate aggregate, RelNode shared, boolean isDistinct) {
    return aggregate.copy(
        aggregate.getTraitSet(),
        shared.copy(shared.getTraitSet(), shared.getInputs()),
        aggregate.getGroupSet(),
        null,
        aggregate.getAggCallList().stream()
            .filter(call -> call.isDistinct() == isDistinct)
            .toList());
  }

  private static RelNode join(Aggregate original, RelNode distinct, RelNode others) {
    RexBuilder builder = original.getCluster().getRexBuilder();
    int keyCount = original.getGroupCount();
    int width = distinct.getRowType().getFieldCount();
    List<RexNode> condition = new ArrayList<>();
    for (int key = 0; key < keyCount; key++) {
      RexNode left = RelNodes.fieldReference(distinct, key);
      condition.add(
          builder.makeCall(
              SqlStdOperatorTable.IS_NOT_DISTINCT_FROM,
              left,
              new RexInputRef(width + key, left.getType())));
    }
    List<Integer> fields = new ArrayList<>(ImmutableIntList.identity(keyCount));
    int nextDistinct = keyCount;
    int nextOther = width + keyCount;
    for (AggregateCall call : original.getAggCallList()) {
      fields.add(call.isDistinct() ? nextDistinct++ : nextOther++);
    }
    return RelNodes.projectFields(
        RelNodes.join(distinct, others, condition, JoinRelType.INNER), fields);
  }
}
