package io.nyala.planner.parser;

import io.nyala.planner.parser.AlterStatement.AlterTable;
import io.nyala.planner.parser.DefinitionStatement.AddPartitions;
import io.nyala.planner.parser.DefinitionStatement.DropPartitions;
import io.nyala.planner.parser.DefinitionStatement.PartitionComparison;
import io.nyala.planner.parser.DefinitionStatement.PartitionDefinition;
import io.nyala.planner.parser.ImpalaStatement.ComputeStats;
import io.nyala.planner.parser.ImpalaStatement.DropStats;
import io.nyala.planner.parser.ImpalaStatement.RefreshPartitions;
import io.nyala.planner.parser.ImpalaStatement.SetCaching;
import io.nyala.planner.parser.ImpalaStatement.ShowFiles;
import io.nyala.planner.parser.ImpalaStatement.WithWarning;
import io.nyala.planner.parser.SqlExpression.AndOr;
import io.nyala.planner.parser.SqlExpression.Between;
import io.nyala.planner.parser.SqlExpression.ColumnName;
import io.nyala.planner.parser.SqlExpression.InList;
import io.nyala.planner.parser.Statement.PartitionKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Replaces the constant expressions in the PARTITION clause of a statement, such as {@code
 * year(now())}. The handlers of statements understand only literals there.
 *
 * @param evaluator returns the literal for an expression that is no literal and names no column
 */
public record PartitionConstants(UnaryOperator<SqlExpression> evaluator) {
  private static final Set<String> CONDITIONS =
      Set.of("=", "<>", "<", "<=", ">", ">=", "not", "like", "isnull", "isnotnull");

  /** Returns whether a statement has such an expression. */
  public static boolean occurIn(Statement statement) {
    List<SqlExpression> found = new ArrayList<>();
    Statement unused =
        new PartitionConstants(
                expression -> {
                  found.add(expression);
                  return expression;
                })
            .replaceIn(statement);
    return !found.isEmpty();
  }

  public Statement replaceIn(Statement statement) {
    if (statement instanceof DropPartitions drop) {
      return new DropPartitions(
          drop.table(),
          drop.ifExists(),
          drop.purge(),
          drop.partitions().stream()
              .map(
                  clause ->
                      clause.stream()
                          .map(
                              each ->
                                  new PartitionComparison(
                                      each.column(), each.operator(), replace(each.value())))
                          .toList())
              .toList(),
          drop.isAlterView());
    }
    if (statement instanceof AddPartitions add) {
      return new AddPartitions(
          add.table(),
          add.ifNotExists(),
          add.partitions().stream()
              .map(each -> new PartitionDefinition(replace(each.keys()), each.location()))
              .toList(),
          add.isAlterView());
    }
    if (statement instanceof AlterTable alter) {
      return new AlterTable(
          alter.table(), alter.isAlterView(), replace(alter.partition()), alter.change());
    }
    if (statement instanceof ComputeStats compute) {
      return new ComputeStats(
          compute.table(),
          compute.isIncremental(),
          replace(compute.partition()),
          compute.columns(),
          compute.isSampled());
    }
    if (statement instanceof RefreshPartitions refresh) {
      return new RefreshPartitions(
          refresh.table(), refresh.partitions().stream().map(this::replace).toList());
    }
    if (statement instanceof WithWarning warned) {
      return new WithWarning(replaceIn(warned.statement()), warned.warning());
    }
    if (statement instanceof DropStats drop) {
      return new DropStats(drop.table(), replace(drop.partition()));
    }
    if (statement instanceof SetCaching set) {
      return new SetCaching(set.table(), replace(set.partition()));
    }
    return statement instanceof ShowFiles show
        ? new ShowFiles(show.table(), replace(show.partition()))
        : statement;
  }

  private List<PartitionKey> replace(List<PartitionKey> keys) {
    return keys.stream()
        .map(key -> new PartitionKey(key.column(), key.value().map(this::replace)))
        .toList();
  }

  private SqlExpression replace(SqlExpression node) {
    if (node instanceof AndOr logical) {
      return new AndOr(
          node.location(),
          logical.isAnd(),
          logical.operands().stream().map(this::replace).toList());
    }
    if (node instanceof Between between) {
      return new Between(
          node.location(),
          between.value(),
          replace(between.low()),
          replace(between.high()),
          between.negated());
    }
    if (node instanceof InList in) {
      return new InList(
          node.location(), in.value(), in.elements().stream().map(this::replace).toList());
    }
    if (node instanceof SqlExpression.Call call && CONDITIONS.contains(call.name())) {
      return new SqlExpression.Call(
          node.location(),
          call.name(),
          false,
          false,
          call.arguments().stream().map(this::replace).toList());
    }
    return (node instanceof SqlExpression.Call || node instanceof SqlExpression.Cast)
            && !namesColumn(node)
        ? evaluator.apply(node)
        : node;
  }

  private static boolean namesColumn(SqlExpression node) {
    return node instanceof ColumnName
        || (node instanceof SqlExpression.Cast cast && namesColumn(cast.value()))
        || (node instanceof SqlExpression.Call call
            && call.arguments().stream().anyMatch(PartitionConstants::namesColumn));
  }
}
