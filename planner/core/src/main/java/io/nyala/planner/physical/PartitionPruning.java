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
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * Selects the table partitions that a scan must read: those for which all conjuncts (AND terms) of
 * the filter can be true. Conjuncts are evaluated on the typed partition values, not on the
 * partitions' names. A conjunct is ignored if it reads a non-partition column. A partition is kept
 * if a conjunct cannot be evaluated for it.
 */
final class PartitionPruning {
  /** Evaluates a constant expression to a literal. */
  private final UnaryOperator<Expression> constantEvaluator;

  PartitionPruning(UnaryOperator<Expression> constantEvaluator) {
    this.constantEvaluator = constantEvaluator;
  }

  /**
   * Returns the partitions that the scan has to read.
   *
   * @param conjuncts conditions over a scan's columns
   * @param scanColumns the names of the scan's columns
   */
  List<PartitionSnapshot> prune(
      List<PartitionSnapshot> partitions,
      List<Column> partitionColumns,
      List<Expression> conjuncts,
      List<String> scanColumns) {
    List<String> partitionColumnNames = partitionColumns.stream().map(Column::name).toList();
    List<Expression> partitionConjuncts =
        conjuncts.stream()
            .filter(
                conjunct -> readsOnlyPartitionColumns(conjunct, scanColumns, partitionColumnNames))
            .toList();
    if (partitionConjuncts.isEmpty()) {
      return partitions;
    }
    List<PartitionSnapshot> remaining = partitions;
    for (Expression conjunct : partitionConjuncts) {
      remaining = prune(remaining, conjunct, scanColumns, partitionColumnNames);
    }
    return remaining;
  }

  /**
   * Returns the partitions for which one conjunct can be true. Many partitions can have the same
   * values in the columns that the conjunct reads. The conjunct is therefore evaluated only once
   * for each distinct combination of these values.
   */
  private List<PartitionSnapshot> prune(
      List<PartitionSnapshot> partitions,
      Expression conjunct,
      List<String> scanColumnNames,
      List<String> partitionColumnNames) {
    List<String> names = new ArrayList<>();
    collectColumnNames(conjunct, scanColumnNames, names);
    List<String> readColumns = names.stream().distinct().toList();
    int[] positions = readColumns.stream().mapToInt(partitionColumnNames::indexOf).toArray();
    Map<List<Literal>, Integer> combinationIndexes = new LinkedHashMap<>();
    int[] combinationIndexByPartition = new int[partitions.size()];
    for (int i = 0; i < combinationIndexByPartition.length; i++) {
      List<Literal> values = new ArrayList<>(positions.length);
      for (int position : positions) {
        values.add(partitions.get(i).values().get(position));
      }
      combinationIndexByPartition[i] =
          combinationIndexes.computeIfAbsent(values, v -> combinationIndexes.size());
    }
    BitSet possibleCombinations =
        new PartitionValueIndex(
                constantEvaluator,
                scanColumnNames,
                readColumns,
                List.copyOf(combinationIndexes.keySet()))
            .findPossibleMatches(conjunct);
    return IntStream.range(0, combinationIndexByPartition.length)
        .filter(i -> possibleCombinations.get(combinationIndexByPartition[i]))
        .mapToObj(partitions::get)
        .toList();
  }

  /** Returns whether the expression reads at least one column and reads only partition columns. */
  static boolean readsOnlyPartitionColumns(
      Expression expression, List<String> scanColumnNames, List<String> partitionColumnNames) {
    List<String> readColumns = new ArrayList<>();
    collectColumnNames(expression, scanColumnNames, readColumns);
    return !readColumns.isEmpty() && partitionColumnNames.containsAll(readColumns);
  }

  /**
   * Returns the partition columns that are used for pruning. Only conjuncts that read nothing but
   * partition columns are considered.
   */
  static Set<String> columnsUsedForPruning(
      List<Expression> conjuncts, List<String> scanColumnNames, List<String> partitionColumnNames) {
    List<String> usedColumns = new ArrayList<>();
    for (Expression conjunct : conjuncts) {
      if (readsOnlyPartitionColumns(conjunct, scanColumnNames, partitionColumnNames)) {
        collectColumnNames(conjunct, scanColumnNames, usedColumns);
      }
    }
    return Set.copyOf(usedColumns);
  }

  private static void collectColumnNames(
      Expression expression, List<String> scanColumnNames, List<String> readColumns) {
    if (expression instanceof ColumnReference reference) {
      readColumns.add(scanColumnNames.get(reference.index()));
    }
    expression.children().forEach(child -> collectColumnNames(child, scanColumnNames, readColumns));
  }
}
