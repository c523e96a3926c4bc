package io.nyala.planner.analyzer.query;

import io.nyala.planner.analyzer.scope.Scope;
import io.nyala.planner.analyzer.scope.SemanticErrors;
import io.nyala.planner.logical.Projection;
import io.nyala.planner.logical.ReferencedFields;
import io.nyala.planner.parser.Location;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelHomogeneousShuttle;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.CorrelationId;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rel.logical.LogicalFilter;
import org.apache.calcite.rel.logical.LogicalJoin;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexCorrelVariable;
import org.apache.calcite.rex.RexFieldAccess;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.rex.RexSubQuery;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.util.ImmutableBitSet;

/**
 * Plans the subqueries in the ON clause of a join. For an inner join, the conditions that contain
 * subqueries move to a filter above the join. For other joins, each subquery may refer to only one
 * side of the join. The subquery becomes an additional column of that side, which is computed
 * before the join.
 *
 * <pre>
 *   Join(inner, l.k = r.k AND EXISTS(… l.x … r.y …))
 *     → Filter(EXISTS(… l.x … r.y …))
 *         Join(inner, l.k = r.k)
 *   Join(left, l.k = r.k AND EXISTS(… r.y …))
 *     → Project(l.*, r.*)
 *         Join(left, l.k = r.k AND e)
 *           l
 *           Project(r.*, e = EXISTS(… r.y …))
 * </pre>
 */
final class JoinSubqueryPlanner {
  private final RelNode left;
  private final RelNode right;
  private final JoinRelType joinType;
  private final Scope conditionScope;
  private final int leftFieldCount;
  private final RexBuilder rexBuilder;

  /**
   * Prepares the join of two inputs.
   *
   * @param conditionScope the scope of the ON condition, which has the fields of both sides
   */
  JoinSubqueryPlanner(RelNode left, RelNode right, JoinRelType joinType, Scope conditionScope) {
    this.left = left;
    this.right = right;
    this.joinType = joinType;
    this.conditionScope = conditionScope;
    this.leftFieldCount = left.getRowType().getFieldCount();
    this.rexBuilder = left.getCluster().getRexBuilder();
  }

  /**
   * Builds the join.
   *
   * @throws io.nyala.spi.error.NyalaException NOT_SUPPORTED if a subquery of an outer or semi join
   *     refers to both sides
   */
  RelNode buildJoin(RexNode condition, Location location) {
    return joinType == JoinRelType.INNER
        ? buildInnerJoin(condition)
        : buildJoinWithComputedColumns(condition, location);
  }

  private RelNode buildInnerJoin(RexNode condition) {
    List<RexNode> joinConjuncts = new ArrayList<>();
    List<RexNode> filterConjuncts = new ArrayList<>();
    for (RexNode conjunct : RelOptUtil.conjunctions(condition)) {
      // All copies of a nondeterministic call must be in one node to get the same value.
      boolean staysInJoin =
          RexUtil.SubQueryFinder.find(conjunct) == null && RexUtil.isDeterministic(conjunct);
      (staysInJoin ? joinConjuncts : filterConjuncts).add(conjunct);
    }
    RelNode join =
        LogicalJoin.create(
            left,
            right,
            List.of(),
            RexUtil.composeConjunction(rexBuilder, joinConjuncts),
            Set.of(),
            joinType);
    return LogicalFilter.create(
        join,
        RexUtil.composeConjunction(rexBuilder, filterConjuncts),
        com.google.common.collect.ImmutableSet.copyOf(conditionScope.correlationVariables()));
  }

  private RelNode buildJoinWithComputedColumns(RexNode condition, Location location) {
    JoinInput leftSide = new JoinInput(left, 0);
    JoinInput rightSide = new JoinInput(right, leftFieldCount);
    // The position of a computed column is known only after all subqueries were collected. Each
    // subquery is therefore first replaced by a placeholder: a reference to a position after the
    // join's last field. With n join fields, position n + 2i stands for the left side's computed
    // column i. Position n + 2i + 1 stands for the right side's computed column i.
    RexNode withPlaceholders =
        condition.accept(
            new RexShuttle() {
              @Override
              public RexNode visitSubQuery(RexSubQuery subQuery) {
                ImmutableBitSet usedFields = referencedFields(subQuery);
                boolean onLeft = usedFields.isEmpty() || usedFields.length() <= leftFieldCount;
                if (!onLeft && usedFields.nextSetBit(0) < leftFieldCount) {
                  throw SemanticErrors.notSupported(
                      location,
                      "a subquery that refers to both sides of an outer or semi join in the ON"
                          + " clause. Move the subquery to the WHERE clause");
                }
                int joinFieldCount = leftFieldCount + right.getRowType().getFieldCount();
                int computedColumnIndex =
                    (onLeft ? leftSide : rightSide).addComputedColumn(subQuery);
                return new RexInputRef(
                    onLeft
                        ? joinFieldCount + 2 * computedColumnIndex
                        : joinFieldCount + 2 * computedColumnIndex + 1,
                    subQuery.getType());
              }
            });
    RelNode newLeft = leftSide.inputWithComputedColumns();
    RelNode newRight = rightSide.inputWithComputedColumns();
    RexNode finalCondition = withPlaceholders.accept(new PlaceholderResolver(newLeft, newRight));
    RelNode join =
        LogicalJoin.create(newLeft, newRight, List.of(), finalCondition, Set.of(), joinType);
    List<RexNode> outputColumns = Projection.firstFields(join, leftFieldCount);
    if (joinType.projectsRight()) {
      for (int i = 0; i < right.getRowType().getFieldCount(); i++) {
        outputColumns.add(
            RexInputRef.of(newLeft.getRowType().getFieldCount() + i, join.getRowType()));
      }
    }
    return Projection.of(join, outputColumns);
  }

  /**
   * Updates the field positions in the join condition after the subqueries were added to the inputs
   * as computed columns. Placeholders become references to those columns.
   */
  private final class PlaceholderResolver extends RexShuttle {
    private final RelNode newLeft;
    private final RelNode newRight;

    PlaceholderResolver(RelNode newLeft, RelNode newRight) {
      this.newLeft = newLeft;
      this.newRight = newRight;
    }

    @Override
    public RexNode visitInputRef(RexInputRef reference) {
      int rightCount = right.getRowType().getFieldCount();
      int newLeftCount = newLeft.getRowType().getFieldCount();
      int index = reference.getIndex();
      int column = index - leftFieldCount - rightCount;
      if (index < leftFieldCount) {
        return reference;
      }
      if (column < 0) {
        return new RexInputRef(index - leftFieldCount + newLeftCount, reference.getType());
      }
      return column % 2 == 0
          ? RexInputRef.of(leftFieldCount + column / 2, newLeft.getRowType())
          : new RexInputRef(
              newLeftCount + rightCount + column / 2,
              newRight.getRowType().getFieldList().get(rightCount + column / 2).getType());
    }
  }

  /**
   * Returns the positions, in the joined row, of the fields that a subquery reads. A subquery reads
   * fields through its operands, such as {@code x} in {@code x IN (SELECT …)}, and through its
   * correlated references.
   */
  private ImmutableBitSet referencedFields(RexSubQuery subQuery) {
    ImmutableBitSet.Builder fields = ImmutableBitSet.builder();
    for (RexNode operand : subQuery.getOperands()) {
      fields.addAll(ReferencedFields.of(operand));
    }
    rewriteFieldAccesses(
        subQuery.rel,
        new RexShuttle() {
          @Override
          public RexNode visitFieldAccess(RexFieldAccess access) {
            if (refersToJoinRow(access)) {
              fields.set(access.getField().getIndex());
            }
            return access;
          }
        });
    return fields.build();
  }

  private boolean refersToJoinRow(RexFieldAccess access) {
    return access.getReferenceExpr() instanceof RexCorrelVariable variable
        && conditionScope.correlationVariables().contains(variable.id);
  }

  /**
   * Applies {@code rewrite} to every field access in a tree, including the field accesses in the
   * tree's subqueries.
   */
  private static RelNode rewriteFieldAccesses(RelNode rel, RexShuttle rewrite) {
    RexShuttle recursiveRewrite =
        new RexShuttle() {
          @Override
          public RexNode visitSubQuery(RexSubQuery subQuery) {
            RexSubQuery visited = (RexSubQuery) super.visitSubQuery(subQuery);
            RelNode inner = rewriteFieldAccesses(visited.rel, rewrite);
            return inner == visited.rel ? visited : visited.clone(inner);
          }

          @Override
          public RexNode visitFieldAccess(RexFieldAccess access) {
            return rewrite.visitFieldAccess(access);
          }
        };
    return rel.accept(
        new RelHomogeneousShuttle() {
          @Override
          public RelNode visit(RelNode other) {
            return super.visit(other).accept(recursiveRewrite);
          }
        });
  }

  /**
   * One input of the join, with the subqueries that are added to this input as computed columns.
   */
  private final class JoinInput {
    private final RelNode input;
    private final int firstFieldInJoinRow;
    private final CorrelationId correlationVariable;
    private final List<RexNode> computedColumns = new ArrayList<>();

    JoinInput(RelNode input, int firstFieldInJoinRow) {
      this.input = input;
      this.firstFieldInJoinRow = firstFieldInJoinRow;
      this.correlationVariable = input.getCluster().createCorrel();
    }

    /** Adds a computed column and returns its position among the computed columns. */
    int addComputedColumn(RexSubQuery subQuery) {
      List<RexNode> operands = new ArrayList<>();
      subQuery
          .getOperands()
          .forEach(operand -> operands.add(RexUtil.shift(operand, -firstFieldInJoinRow)));
      RelNode inner =
          rewriteFieldAccesses(
              subQuery.rel,
              new RexShuttle() {
                @Override
                public RexNode visitFieldAccess(RexFieldAccess access) {
                  return refersToJoinRow(access)
                      ? rexBuilder.makeFieldAccess(
                          rexBuilder.makeCorrel(input.getRowType(), correlationVariable),
                          access.getField().getIndex() - firstFieldInJoinRow)
                      : access;
                }
              });
      computedColumns.add(subQuery.clone(subQuery.getType(), operands).clone(inner));
      return computedColumns.size() - 1;
    }

    RelNode inputWithComputedColumns() {
      if (computedColumns.isEmpty()) {
        return input;
      }
      List<RexNode> all = Projection.allFields(input);
      all.addAll(computedColumns);
      boolean correlated =
          computedColumns.stream()
              .anyMatch(
                  column ->
                      RelOptUtil.getVariablesUsed(((RexSubQuery) column).rel)
                          .contains(correlationVariable));
      return Projection.of(input, all, correlated ? Set.of(correlationVariable) : Set.of());
    }
  }
}
