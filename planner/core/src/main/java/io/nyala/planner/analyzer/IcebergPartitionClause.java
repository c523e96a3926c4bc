package io.nyala.planner.analyzer;

import io.nyala.planner.analyzer.expression.PartitionValueEvaluator;
import io.nyala.planner.analyzer.scope.SemanticErrors;
import io.nyala.planner.logical.HiveRexBuilder;
import io.nyala.planner.logical.Projection;
import io.nyala.planner.parser.Statement.Insert;
import io.nyala.planner.parser.Statement.PartitionKey;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.IcebergLayout;
import io.nyala.spi.catalog.PartitionTransform;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.expression.Expression.Literal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rex.RexNode;

/**
 * The PARTITION clause of an INSERT into an Iceberg table. The clause can list only identity
 * partition columns: the table must be partitioned by the column's value itself, not by a transform
 * such as {@code day(column)}. If the clause gives a value for a column, the source query of the
 * INSERT must not supply that column.
 *
 * @param constantsByColumn the values in the clause, by column name
 * @param staticPartition the values that identify the target partition; empty unless the clause
 *     gives a value for every partition field of the table
 */
record IcebergPartitionClause(
    Map<String, Literal> constantsByColumn, List<Literal> staticPartition) {
  static IcebergPartitionClause analyze(
      Insert insert,
      TableSnapshot table,
      IcebergLayout layout,
      PartitionValueEvaluator valueEvaluator) {
    if (insert.ifNotExists()) {
      throw SemanticErrors.notSupported(
          insert.location(), "IF NOT EXISTS for the Iceberg table " + table.name());
    }
    Map<String, Literal> values = new HashMap<>();
    Set<String> names = new HashSet<>();
    for (PartitionKey key : insert.partition()) {
      String name = key.column().name();
      Optional<Column> column =
          table.columns().stream().filter(each -> each.name().equals(name)).findFirst();
      if (column.isEmpty() || !layout.partitioning().contains(PartitionTransform.identity(name))) {
        throw SemanticErrors.at(
            ErrorCode.SEMANTIC_ERROR,
            key.column().location(),
            table.name()
                + " is not partitioned by the values of "
                + name
                + ". Remove the column from the PARTITION clause");
      }
      if (!names.add(name)) {
        throw SemanticErrors.at(
            ErrorCode.INVALID_PARTITION,
            key.column().location(),
            "Partition not found: the PARTITION clause lists the column '" + name + "' twice");
      }
      key.value()
          .ifPresent(
              value -> values.put(name, valueEvaluator.evaluate(value, column.get().type())));
    }
    boolean isComplete =
        layout.partitioning().stream()
            .allMatch(
                field ->
                    field.kind() == PartitionTransform.Kind.IDENTITY
                        && values.containsKey(field.column()));
    return new IcebergPartitionClause(
        values,
        isComplete
            ? layout.partitioning().stream().map(field -> values.get(field.column())).toList()
            : List.of());
  }

  /**
   * Returns the table columns that the source query must supply: all except those with a value in
   * the clause.
   */
  List<Column> sourceColumns(TableSnapshot table) {
    return table.columns().stream()
        .filter(column -> !constantsByColumn.containsKey(column.name()))
        .toList();
  }

  /**
   * Adds the constants of the clause to the rows of the source query, so that the rows have all
   * columns of the table, in the table's order.
   */
  RelNode addConstantColumns(RelNode rows, TableSnapshot table, HiveRexBuilder builder) {
    Iterator<? extends RexNode> sourceValues =
        builder.identityProjects(rows.getRowType()).iterator();
    List<RexNode> row = new ArrayList<>();
    for (Column column : table.columns()) {
      row.add(
          constantsByColumn.containsKey(column.name())
              ? builder.literal(constantsByColumn.get(column.name()))
              : sourceValues.next());
    }
    return Projection.of(rows, row);
  }
}
