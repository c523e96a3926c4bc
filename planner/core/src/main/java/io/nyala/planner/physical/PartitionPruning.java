package io.nyala.planner.physical;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.PartitionSnapshot;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.ColumnReference;
import io.nyala.spi.expression.Expression.Literal;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * Selects the partitions for which all conjuncts can be true. Conjuncts are evaluated on the typed
 * partition values, not on the partitions' names. A conjunct excludes nothing if it also reads
 * other columns or cannot be evaluated.
 */
final class PartitionPruning {
  private final UnaryOperator<Expression> interpreter;

  PartitionPruning(UnaryOperator<Expression> interpreter) {
    this.interpreter = interpreter;
  }

  /**
   * @param conjuncts conditions over a scan's columns
   * @param scanColumns the names of the scan's columns
   */
  List<PartitionSnapshot> prune(
      List<PartitionSnapshot> partitions,
      List<Column> partitionColumns,
      List<Expression> conjuncts,
      List<String> scanColumns) {
    List<String> keys = partitionColumns.stream().map(Column::name).toList();
    List<Expression> onKeys =
        conjuncts.stream().filter(conjunct -> readsOnlyKeys(conjunct, scanColumns, keys)).toList();
    if (onKeys.isEmpty()) {
      return partitions;
    }
    List<PartitionSnapshot> kept = partitions;
    for (Expression conjunct : onKeys) {
      kept = prune(kept, conjunct, scanColumns, keys);
    }
    return kept;
  }

  /**
   * Applies a conjunct to partitions. It is evaluated once for each distinct combination of the
   * values that it reads, because there can be far fewer combinations than partitions.
   */
  private List<PartitionSnapshot> prune(
      List<PartitionSnapshot> partitions,
      Expression conjunct,
      List<String> columns,
      List<String> keys) {
    List<String> names = new ArrayList<>();
    collectColumnNames(conjunct, columns, names);
    List<String> read = names.stream().distinct().toList();
    int[] positions = read.stream().mapToInt(keys::indexOf).toArray();
    Map<List<Literal>, Integer> numbers = new LinkedHashMap<>();
    int[] combinations = new int[partitions.size()];
    for (int i = 0; i < combinations.length; i++) {
      List<Literal> values = new ArrayList<>(positions.length);
      for (int position : positions) {
        values.add(partitions.get(i).values().get(position));
      }
      combinations[i] = numbers.computeIfAbsent(values, v -> numbers.size());
    }
    BitSet possible =
        new PartitionValueIndex(interpreter, columns, read, List.copyOf(numbers.keySet()))
            .possibleMatches(conjunct);
    return IntStream.range(0, combinations.length)
        .filter(i -> possible.get(combinations[i]))
        .mapToObj(partitions::get)
        .toList();
  }

  /** Returns whether the expression reads at least one column and reads only partition columns. */
  static boolean readsOnlyKeys(Expression expression, List<String> columns, List<String> keys) {
    List<String> read = new ArrayList<>();
    collectColumnNames(expression, columns, read);
    return !read.isEmpty() && keys.containsAll(read);
  }

  private static void collectColumnNames(
      Expression expression, List<String> columns, List<String> read) {
    if (expression instanceof ColumnReference reference) {
      read.add(columns.get(reference.index()));
    }
    expression.children().forEach(child -> collectColumnNames(child, columns, read));
  }
}
