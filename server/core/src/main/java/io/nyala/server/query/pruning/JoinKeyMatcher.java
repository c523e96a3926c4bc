package io.nyala.server.query.pruning;

import static io.nyala.server.query.pruning.PartitionExpressions.keyColumn;

import io.nyala.semantics.EvaluationContext;
import io.nyala.semantics.interpret.ConstantFolder;
import io.nyala.semantics.pruning.PartitionPruner;
import io.nyala.server.query.pruning.JoinCondition.Kind;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.Form;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.expression.Expression.Special;
import io.nyala.spi.type.DataType;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Tests whether the rows of a partition can match any row of a join's other input. A partition is
 * accepted if a condition cannot be evaluated for it. Not thread-safe.
 */
final class JoinKeyMatcher implements Predicate<Map<Integer, Literal>> {
  /**
   * Conditions other than equalities are evaluated for each pair of a partition and a key row. A
   * partition with more candidate rows is accepted without evaluation.
   */
  private static final int MAX_ROWS_TO_EVALUATE = 100;

  private final List<JoinCondition> equalities = new ArrayList<>();
  private final List<Expression> otherConditions = new ArrayList<>();
  private final Set<Integer> readColumns = new HashSet<>();
  private final List<Map<Integer, Literal>> keyRows;
  private final EvaluationContext context;
  private final Map<List<Optional<Object>>, List<Map<Integer, Literal>>> keyRowsByKey =
      new HashMap<>();
  private final Map<Map<Integer, Literal>, Boolean> results = new HashMap<>();

  /**
   * Creates the test for one scan.
   *
   * @param conditions conditions over the scan's columns
   * @param keyRows the rows of the other input, as values by {@linkplain
   *     PartitionExpressions#keyColumn key column}
   */
  JoinKeyMatcher(
      List<JoinCondition> conditions,
      List<Map<Integer, Literal>> keyRows,
      EvaluationContext context) {
    this.keyRows = keyRows;
    this.context = context;
    for (JoinCondition condition : conditions) {
      readColumns.addAll(PartitionExpressions.columnsOf(condition.expression()));
      if (condition.kind() == Kind.OTHER) {
        otherConditions.add(condition.expression());
      } else {
        equalities.add(condition);
      }
    }
    for (Map<Integer, Literal> row : keyRows) {
      keyRowsByKey
          .computeIfAbsent(
              equalities.stream().map(equality -> lookupKey(keyOf(equality, row))).toList(),
              key -> new ArrayList<>())
          .add(row);
    }
  }

  private static Literal keyOf(JoinCondition equality, Map<Integer, Literal> row) {
    return row.get(keyColumn(equality.otherKey()));
  }

  /** Returns equal objects for values that a join treats as equal; empty for NULL. */
  private static Optional<Object> lookupKey(Literal literal) {
    Object value = literal.value();
    if (value instanceof Double number) {
      return Optional.of(number + 0.0); // turns -0.0 into 0.0
    }
    return Optional.ofNullable(
        value instanceof BigDecimal number ? number.stripTrailingZeros() : value);
  }

  @Override
  public boolean test(Map<Integer, Literal> partitionValues) {
    Map<Integer, Literal> values = new HashMap<>(partitionValues);
    values.keySet().retainAll(readColumns);
    return results.computeIfAbsent(values, this::mayMatch);
  }

  private boolean mayMatch(Map<Integer, Literal> values) {
    List<Optional<Object>> key = new ArrayList<>();
    for (JoinCondition equality : equalities) {
      Optional<Literal> value =
          PartitionExpressions.evaluate(equality.expression(), values, context);
      if (value.isEmpty()) {
        return true;
      }
      key.add(lookupKey(value.get()));
    }
    for (int i = 0; i < key.size(); i++) {
      if (key.get(i).isEmpty() && equalities.get(i).kind() == Kind.EQUALITY) {
        return false;
      }
    }
    List<Map<Integer, Literal>> candidates = keyRowsByKey.getOrDefault(key, List.of());
    return candidates.size() > MAX_ROWS_TO_EVALUATE
        || candidates.stream().anyMatch(row -> maySatisfyOtherConditions(values, row));
  }

  private boolean maySatisfyOtherConditions(
      Map<Integer, Literal> values, Map<Integer, Literal> keyRow) {
    Map<Integer, Literal> both = new HashMap<>(values);
    both.putAll(keyRow);
    return otherConditions.stream()
        .allMatch(
            condition ->
                PartitionExpressions.evaluate(condition, both, context)
                    .map(result -> Boolean.TRUE.equals(result.value()))
                    .orElse(true));
  }

  /** Returns conditions without key columns that each row with a match satisfies. */
  List<Expression> impliedConditions() {
    if (keyRows.isEmpty()) {
      return List.of();
    }
    List<Expression> conditions = new ArrayList<>();
    for (JoinCondition equality : equalities) {
      List<Literal> keys = keyRows.stream().map(row -> keyOf(equality, row)).distinct().toList();
      List<Expression> arguments = new ArrayList<>(List.of(equality.expression()));
      keys.stream().filter(key -> key.value() != null).forEach(arguments::add);
      boolean matchesNull =
          equality.kind() == Kind.NULL_SAFE_EQUALITY && arguments.size() <= keys.size();
      if (!matchesNull && arguments.size() > 1) {
        conditions.add(new Special(Form.IN, DataType.BOOLEAN, arguments));
      }
    }
    if (keyRows.size() <= MAX_ROWS_TO_EVALUATE) {
      for (Expression condition : otherConditions) {
        List<Expression> cases = keyRows.stream().map(row -> bindKeys(condition, row)).toList();
        conditions.add(
            cases.size() == 1 ? cases.get(0) : new Special(Form.OR, DataType.BOOLEAN, cases));
      }
    }
    return conditions;
  }

  private Expression bindKeys(Expression condition, Map<Integer, Literal> keyRow) {
    return ConstantFolder.forQuery(context)
        .apply(
            PartitionPruner.replaceColumns(
                condition, column -> column.index() < 0 ? keyRow.get(column.index()) : column));
  }
}
