package io.nyala.planner.analyzer.strict;

import io.nyala.planner.analyzer.scope.AnalysisContext;
import io.nyala.planner.authorization.AuthorizationMode;
import io.nyala.planner.context.PlannerContext;
import io.nyala.planner.logical.RelTypes;
import io.nyala.planner.parser.DefinitionStatement.CreateTableAsSelect;
import io.nyala.planner.parser.Query;
import io.nyala.planner.parser.Statement;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TypeKind;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rex.RexNode;

/**
 * Applies {@code hive.mapred.mode=strict} and {@code hive.strict.checks.*}. The SQL of row filters
 * and masks neither passes nor fails a check, so the outcome is the same for every user.
 */
public final class StrictMode {
  private static final Set<String> COMPARISONS = Set.of("=", "<>", "<", "<=", ">", ">=", "<=>");

  private StrictMode() {}

  /**
   * Checks a statement whose privileges have been checked.
   *
   * @param namedTables the tables that the statement itself names; errors may mention only these
   */
  public static void check(
      Statement statement, RelNode root, List<TableName> namedTables, PlannerContext context) {
    if (StrictCheck.ORDER_BY.isOn(context)
        && queryOf(statement)
            .filter(query -> !query.orderBy().isEmpty() && query.limit().isEmpty())
            .isPresent()) {
      throw StrictCheck.ORDER_BY.error("Add a LIMIT");
    }
    if (Stream.of(StrictCheck.OFFSET, StrictCheck.PARTITIONS, StrictCheck.JOINS)
        .anyMatch(check -> check.isOn(context))) {
      new ConditionWalk(context, namedTables).visit(root, List.of());
    }
  }

  private static Optional<Query> queryOf(Statement statement) {
    if (statement instanceof Statement.QueryStatement query) {
      return Optional.of(query.query());
    }
    if (statement instanceof Statement.Insert insert) {
      return Optional.of(insert.source());
    }
    if (statement instanceof Statement.InsertDirectory insert) {
      return Optional.of(insert.source());
    }
    return statement instanceof CreateTableAsSelect create
        ? Optional.of(create.source())
        : Optional.empty();
  }

  /** Refuses a comparison of columns for which BIGINT values would be rounded to DOUBLE. */
  public static void checkComparison(
      AnalysisContext context, String function, List<RexNode> operands) {
    if (operands.size() == 2
        && COMPARISONS.contains(function)
        && context.authorizationMode() == AuthorizationMode.USER
        && StrictCheck.COMPARISONS.isOn(context.plannerContext())
        && operands.stream().noneMatch(operand -> RelOptUtil.InputFinder.bits(operand).isEmpty())
        && (rounds(operands.get(0), operands.get(1)) || rounds(operands.get(1), operands.get(0)))) {
      throw StrictCheck.COMPARISONS.error("Cast both sides to the same type");
    }
  }

  private static boolean rounds(RexNode number, RexNode other) {
    DataType otherType = RelTypes.toDataType(other.getType());
    return RelTypes.toDataType(number.getType()).kind() == TypeKind.BIGINT
        && (otherType.isCharacter() || otherType.kind() == TypeKind.DOUBLE);
  }
}
