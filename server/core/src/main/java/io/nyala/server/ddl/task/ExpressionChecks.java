package io.nyala.server.ddl.task;

import io.nyala.planner.analyzer.table.PolicyDraft;
import io.nyala.planner.parser.DefinitionStatement.TableConstraint;
import io.nyala.planner.parser.Macro;
import io.nyala.server.statement.StatementContext;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.TableSnapshot;
import java.util.List;
import java.util.Map;

/**
 * Validates the expressions of constraints, macros and policies before they are stored. The planner
 * implements the checks.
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

  /**
   * Checks that a row filter or mask compiles, and reads only what the statement's user may read.
   *
   * @param hasEditorRights whether the saved policy's subqueries will have the rights of this user
   */
  void validatePolicy(StatementContext context, PolicyDraft draft, boolean hasEditorRights);

  /**
   * Checks the stored query of a view under other properties, with the privileges that ALTER VIEW
   * AS needs.
   */
  void validateView(StatementContext context, TableSnapshot view, Map<String, String> properties);
}
