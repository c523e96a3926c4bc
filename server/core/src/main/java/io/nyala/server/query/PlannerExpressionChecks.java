package io.nyala.server.query;

import io.nyala.planner.Planner;
import io.nyala.planner.parser.DefinitionStatement.TableConstraint;
import io.nyala.planner.parser.Macro;
import io.nyala.server.ddl.task.ExpressionChecks;
import io.nyala.server.statement.StatementContext;
import io.nyala.spi.catalog.Column;
import java.util.List;

/** Uses the planner to validate the expressions of constraints and macros. */
record PlannerExpressionChecks(Planner planner, PlannerContextFactory plannerContexts)
    implements ExpressionChecks {
  @Override
  public void validateConstraints(
      StatementContext context, List<Column> columns, List<TableConstraint> constraints) {
    planner.validateConstraints(columns, constraints, plannerContexts.createContext(context));
  }

  @Override
  public void validateMacro(StatementContext context, Macro macro) {
    planner.validateMacro(macro, plannerContexts.createContext(context));
  }
}
