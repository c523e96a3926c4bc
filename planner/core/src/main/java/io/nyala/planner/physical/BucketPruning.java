package io.nyala.planner.physical;

import io.nyala.semantics.builtin.BuiltInFunctions;
import io.nyala.spi.catalog.BucketSpec;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.Call;
import io.nyala.spi.expression.Expression.ColumnReference;
import io.nyala.spi.expression.Expression.Form;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.expression.Expression.Special;
import io.nyala.spi.type.DataType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/**
 * Selects the buckets that a scan has to read. Buckets can be skipped only if the query compares
 * all bucket columns with constants. The bucket number is {@code (murmur_hash(columns) &
 * 0x7fffffff) % bucketCount}. This class supports only Hive's bucketing version 2. The storage
 * layer skips the files of the buckets that are not selected. A file whose bucket number is unknown
 * is always read.
 */
final class BucketPruning {
  /**
   * The maximum number of combinations of bucket column values to hash. If the conditions allow
   * more combinations than this, all buckets are read.
   */
  private static final int MAX_KEY_COMBINATIONS = 1_000;

  /** Evaluates a constant expression to a literal. */
  private final UnaryOperator<Expression> constantEvaluator;

  BucketPruning(UnaryOperator<Expression> constantEvaluator) {
    this.constantEvaluator = constantEvaluator;
  }

  /**
   * Returns the numbers of the buckets to read, or an empty Optional if all buckets must be read.
   *
   * @param conjuncts conditions over a scan's columns
   * @param scanColumnNames the names of the scan's columns
   */
  Optional<Set<Integer>> selectBuckets(
      TableSnapshot table, List<Expression> conjuncts, List<String> scanColumnNames) {
    if (table.buckets().isEmpty() || table.buckets().get().version() != 2) {
      return Optional.empty();
    }
    BucketSpec spec = table.buckets().get();
    List<List<Literal>> combinations = List.of(List.of());
    for (String bucketColumn : spec.columns()) {
      Optional<Column> column =
          table.columns().stream().filter(c -> c.name().equals(bucketColumn)).findFirst();
      int columnIndex = scanColumnNames.indexOf(bucketColumn);
      if (column.isEmpty()
          || columnIndex < 0
          || !BucketSpec.putsEqualValuesInSameBucket(column.get().type())) {
        return Optional.empty();
      }
      Optional<List<Literal>> values = allowedValues(conjuncts, columnIndex, column.get().type());
      if (values.isEmpty()) {
        return Optional.empty();
      }
      combinations = combineWithValues(combinations, values.get());
      if (combinations.size() > MAX_KEY_COMBINATIONS) {
        return Optional.empty();
      }
    }
    Set<Integer> buckets = new TreeSet<>();
    for (List<Literal> key : combinations) {
      Optional<Integer> bucket = bucketOf(key, spec.count());
      if (bucket.isEmpty()) {
        return Optional.empty();
      }
      buckets.add(bucket.get());
    }
    return buckets.size() < spec.count() ? Optional.of(buckets) : Optional.empty();
  }

  private static List<List<Literal>> combineWithValues(
      List<List<Literal>> combinations, List<Literal> values) {
    List<List<Literal>> extended = new ArrayList<>();
    for (List<Literal> combination : combinations) {
      for (Literal value : values) {
        List<Literal> extendedCombination = new ArrayList<>(combination);
        extendedCombination.add(value);
        extended.add(extendedCombination);
      }
    }
    return extended;
  }

  private Optional<Integer> bucketOf(List<Literal> key, int bucketCount) {
    List<DataType> types = key.stream().map(Literal::type).toList();
    Expression hash =
        constantEvaluator.apply(
            BuiltInFunctions.registry()
                .resolve("murmur_hash", types)
                .createCall(List.<Expression>copyOf(key)));
    return hash instanceof Literal literal && literal.value() instanceof Long value
        ? Optional.of((value.intValue() & Integer.MAX_VALUE) % bucketCount)
        : Optional.empty();
  }

  /**
   * Returns the values to which the conjuncts restrict a column; empty if no conjunct restricts the
   * column to a list of constants.
   */
  private static Optional<List<Literal>> allowedValues(
      List<Expression> conjuncts, int columnIndex, DataType type) {
    for (Expression conjunct : conjuncts) {
      Optional<List<Literal>> listed = valuesAllowedByConjunct(conjunct, columnIndex, type);
      if (listed.isPresent()) {
        return listed;
      }
    }
    return Optional.empty();
  }

  private static Optional<List<Literal>> valuesAllowedByConjunct(
      Expression conjunct, int columnIndex, DataType type) {
    if (conjunct instanceof Call call && call.name().equals("=") && call.arguments().size() == 2) {
      Expression a = call.arguments().get(0);
      Expression b = call.arguments().get(1);
      if (isColumn(a, columnIndex, type) && isNonNullLiteral(b, type)) {
        return Optional.of(List.of((Literal) b));
      }
      return isColumn(b, columnIndex, type) && isNonNullLiteral(a, type)
          ? Optional.of(List.of((Literal) a))
          : Optional.empty();
    }
    if (!(conjunct instanceof Special special)) {
      return Optional.empty();
    }
    List<Literal> values = new ArrayList<>();
    if (special.form() == Form.IN && isColumn(special.arguments().get(0), columnIndex, type)) {
      for (Expression value : special.arguments().subList(1, special.arguments().size())) {
        if (!isNonNullLiteral(value, type)) {
          return Optional.empty();
        }
        values.add((Literal) value);
      }
      return Optional.of(values);
    }
    if (special.form() == Form.OR) {
      for (Expression disjunct : special.arguments()) {
        Optional<List<Literal>> listed = valuesAllowedByConjunct(disjunct, columnIndex, type);
        if (listed.isEmpty()) {
          return Optional.empty();
        }
        values.addAll(listed.get());
      }
      return Optional.of(values);
    }
    return Optional.empty();
  }

  private static boolean isColumn(Expression expression, int columnIndex, DataType type) {
    return expression instanceof ColumnReference column
        && column.index() == columnIndex
        && column.type().equals(type);
  }

  private static boolean isNonNullLiteral(Expression expression, DataType type) {
    return expression instanceof Literal literal
        && literal.value() != null
        && literal.type().equals(type);
  }
}
