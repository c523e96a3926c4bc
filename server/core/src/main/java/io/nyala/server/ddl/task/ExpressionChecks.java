package io.nyala.server.ddl.task;

import io.nyala.planner.parser.DefinitionStatement.TableConstraint;
import io.nyala.planner.parser.Macro;
import io.nyala.server.statement.StatementContext;
import io.nyala.spi.catalog.Column;
import java.util.List;

/**
 * Validates the expressions of constraints and macros before they are stored in the catalog or in a
 * session. The planner implements the checks.
 */
public interface ExpressionChecks {
  /**
   * Checks the expressions of DEFAULT and CHECK constraints against the columns.
   *
   * @throws io.nyala.spi.error.NyalaException if an expression is invalid
   */
  void validateConstraints(
      StatementContext context, List<Column> columns, List<TableConstraint> constraints);

  /**
   * Checks the expression of a macro against its parameters.
   *
   * @throws io.nyala.spi.error.NyalaException if the expression is invalid
   */
  void validateMacro(StatementContext context, Macro macro);
}
