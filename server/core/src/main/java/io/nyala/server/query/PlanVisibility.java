package io.nyala.server.query;

import io.nyala.planner.analyzer.Analysis;
import io.nyala.planner.analyzer.Analysis.ReadTable;
import io.nyala.planner.context.PlannerContext;
import io.nyala.planner.plan.PlannedQuery;
import io.nyala.planner.plan.PlannedScan;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.SecurableObject;
import io.nyala.spi.security.SecurableObject.ColumnObject;
import io.nyala.spi.security.SecurableObject.TableObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides who may see the plan of a query. A plan shows tables, columns and conditions that are
 * used inside views. A user who may select from a view is not necessarily allowed to know these
 * details.
 */
final class PlanVisibility {
  private PlanVisibility() {}

  /**
   * Checks that the user may see the plan, as defined by {@link #isVisible}.
   *
   * @throws NyalaException ACCESS_DENIED, with a message that names none of the tables
   */
  static void requireVisible(Analysis analysis, PlannedQuery planned, PlannerContext context) {
    if (!isVisible(analysis, planned, context)) {
      throw HiveErrors.accessDenied(
          context.accessContext().identity().user(),
          "may not see this plan: the statement reads a view, and the plan would"
              + " show underlying tables or columns that are hidden from this user. Use"
              + " EXPLAIN DEPENDENCY to see what the statement itself reads");
    }
  }

  /**
   * Returns whether the user may see the plan. The user must be allowed to see each table that the
   * statement reads through a view, to select the columns that the views use, and to see the
   * following columns:
   *
   * <ul>
   *   <li>for a table that is read only through views: all columns
   *   <li>for a table that the statement also names directly: the columns that the views use
   * </ul>
   */
  static boolean isVisible(Analysis analysis, PlannedQuery planned, PlannerContext context) {
    Set<TableName> tablesInStatement =
        analysis.tables().stream().map(ReadTable::name).collect(Collectors.toSet());
    Set<Integer> policyNodes = ReadSummary.hiddenPlanNodeIds(planned);
    List<SecurableObject> objectsInPlan = new ArrayList<>();
    for (PlannedScan scan : planned.scans()) {
      TableName name = scan.table().name();
      if (!tablesInStatement.contains(name) && !policyNodes.contains(scan.nodeId())) {
        objectsInPlan.add(new TableObject(name.database(), name.table()));
        for (Column column : scan.table().allColumns()) {
          objectsInPlan.add(new ColumnObject(name.database(), name.table(), column.name()));
        }
      }
    }
    for (ReadTable table : analysis.tablesReadThroughViews()) {
      TableName name = table.name();
      objectsInPlan.add(new TableObject(name.database(), name.table()));
      for (String column : table.columns()) {
        if (!analysis.grantedAccess().mayRead(name, column)) {
          return false; // estimates and counts would describe the rows that the view drops
        }
        objectsInPlan.add(new ColumnObject(name.database(), name.table(), column));
      }
    }
    return objectsInPlan.isEmpty()
        || context.accessControl().filterVisible(context.accessContext(), objectsInPlan).size()
            == objectsInPlan.size();
  }
}
