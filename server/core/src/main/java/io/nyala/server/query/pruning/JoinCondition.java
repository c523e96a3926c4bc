package io.nyala.server.query.pruning;

import static io.nyala.server.query.pruning.PartitionExpressions.keyColumn;

import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.ColumnReference;
import io.nyala.spi.expression.Expression.Form;
import io.nyala.spi.expression.Expression.Special;
import io.nyala.spi.plan.PlanNode;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TypeKind;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * One conjunct of a join's condition, seen from the input that is pruned. The other input provides
 * the keys.
 *
 * @param expression for an equality, the operand from the pruned input. Otherwise the whole
 *     conjunct, in which the columns of the other input are {@linkplain
 *     PartitionExpressions#keyColumn key columns}
 * @param otherColumns the columns of the other input that the conjunct reads; one for an equality
 */
record JoinCondition(Kind kind, Expression expression, Set<Integer> otherColumns) {
  enum Kind {
    EQUALITY,
    NULL_SAFE_EQUALITY,
    OTHER
  }

  /** Returns the conjuncts of a join whose values the coordinator can hold and compare. */
  static List<JoinCondition> of(PlanNode.Join join, boolean prunesLeft) {
    List<DataType> types = (prunesLeft ? join.left() : join.right()).outputTypes();
    List<DataType> otherTypes = (prunesLeft ? join.right() : join.left()).outputTypes();
    List<JoinCondition> conditions = new ArrayList<>();
    for (int i = 0; i < join.leftKeys().size(); i++) {
      int key = (prunesLeft ? join.leftKeys() : join.rightKeys()).get(i);
      int otherKey = (prunesLeft ? join.rightKeys() : join.leftKeys()).get(i);
      if (types.get(key).equals(otherTypes.get(otherKey))) {
        conditions.add(
            new JoinCondition(
                join.nullSafe().get(i) ? Kind.NULL_SAFE_EQUALITY : Kind.EQUALITY,
                new ColumnReference(key, types.get(key)),
                Set.of(otherKey)));
      }
    }
    int leftCount = join.left().outputTypes().size();
    for (Expression conjunct : join.residual().map(JoinCondition::conjuncts).orElse(List.of())) {
      Set<Integer> otherColumns = new HashSet<>();
      Expression expression =
          PartitionExpressions.substitute(
              conjunct,
              column -> {
                boolean isLeft = column.index() < leftCount;
                int index = isLeft ? column.index() : column.index() - leftCount;
                if (isLeft != prunesLeft) {
                  otherColumns.add(index);
                }
                return new ColumnReference(
                    isLeft == prunesLeft ? index : keyColumn(index), column.type());
              });
      if (!otherColumns.isEmpty()) {
        conditions.add(new JoinCondition(Kind.OTHER, expression, otherColumns));
      }
    }
    conditions.removeIf(
        condition ->
            condition.otherColumns().stream()
                .map(otherTypes::get)
                .anyMatch(type -> type.isNested() || type.kind() == TypeKind.BINARY));
    return conditions;
  }

  private static List<Expression> conjuncts(Expression condition) {
    return condition instanceof Special special && special.form() == Form.AND
        ? special.arguments().stream().flatMap(argument -> conjuncts(argument).stream()).toList()
        : List.of(condition);
  }

  JoinCondition withExpression(Expression other) {
    return new JoinCondition(kind, other, otherColumns);
  }

  /** Returns the column of the other input that an equality compares. */
  int otherKey() {
    return otherColumns.iterator().next();
  }
}
