package io.nyala.planner.rule.function;

import io.nyala.planner.logical.RowsByGroup;
import io.nyala.planner.logical.UserFunctionCalls;
import io.nyala.planner.logical.UserFunctionCalls.Call;
import io.nyala.planner.logical.UserSqlFunction;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Aggregate;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rel.logical.LogicalProject;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexNode;

/**
 * Moves calls of user-defined aggregate functions into a plan node of their own
 * (UserFunctionCalls). In the example below, f is such a function. Before this rewrite, the plan
 * represents f as a call in a projection. The aggregate above the projection reads the call's
 * result through MAX.
 *
 * <p>The rewrite first makes the rows of each group adjacent (RowsByGroup). The call of f then
 * reads all rows of a group. The call outputs the aggregated value in the group's last row, and
 * NULL in the other rows. MAX ignores NULLs, so it returns the aggregated value. Built-in aggregate
 * functions, such as SUM here, read the same rows.
 *
 * <pre>
 * Aggregate(k; max(v), sum(x))        Aggregate(k; max(v), sum(x))
 *   Project(k, v: f(y), x)       →      Project(k, v, x)
 *     input                               UserFunctionCalls(v: f(y) at the last row of a group)
 *                                           RowsByGroup(k)
 *                                             Project(k, x, y)
 *                                               input
 * </pre>
 */
final class UserAggregateExtraction {
  private UserAggregateExtraction() {}

  static RelNode apply(Aggregate aggregate) {
    if (!(aggregate.getInput() instanceof Project project)
        || project.getProjects().stream().noneMatch(UserSqlFunction::isUserAggregateCall)) {
      return aggregate;
    }
    RexBuilder builder = aggregate.getCluster().getRexBuilder();
    List<RexNode> columns = new ArrayList<>();
    List<String> names = new ArrayList<>();
    int[] columnPositions = new int[project.getProjects().size()];
    for (int i = 0; i < columnPositions.length; i++) {
      if (!UserSqlFunction.isUserAggregateCall(project.getProjects().get(i))) {
        columnPositions[i] = columns.size();
        columns.add(project.getProjects().get(i));
        names.add("$f" + names.size());
      }
    }
    List<Call> calls = new ArrayList<>();
    List<List<Integer>> arguments = new ArrayList<>();
    for (RexNode each : project.getProjects()) {
      if (UserSqlFunction.isUserAggregateCall(each)) {
        List<Integer> positions = new ArrayList<>();
        for (RexNode operand : ((RexCall) each).getOperands()) {
          positions.add(operand instanceof org.apache.calcite.rex.RexLiteral ? -1 : columns.size());
          if (positions.get(positions.size() - 1) >= 0) {
            columns.add(operand);
            names.add("$f" + names.size());
          }
        }
        arguments.add(positions);
      }
    }
    RelNode computed =
        LogicalProject.create(project.getInput(), List.of(), columns, names, Set.of());
    List<Integer> keys =
        aggregate.getGroupSet().toList().stream().map(key -> columnPositions[key]).toList();
    RelNode grouped = RowsByGroup.create(computed, keys);
    int lastRowFlagField = computed.getRowType().getFieldCount();
    for (RexNode each : project.getProjects()) {
      if (UserSqlFunction.isUserAggregateCall(each)) {
        List<Integer> positions = arguments.get(calls.size());
        List<RexNode> fields = new ArrayList<>();
        for (int i = 0; i < positions.size(); i++) {
          fields.add(
              positions.get(i) < 0
                  ? ((RexCall) each).getOperands().get(i)
                  : builder.makeInputRef(grouped, positions.get(i)));
        }
        calls.add(
            new Call(
                (UserSqlFunction) ((RexCall) each).getOperator(),
                fields,
                OptionalInt.of(lastRowFlagField)));
      }
    }
    RelNode values = UserFunctionCalls.create(grouped, calls);
    List<RexNode> outputs = new ArrayList<>();
    int next = lastRowFlagField + 1;
    for (int i = 0; i < columnPositions.length; i++) {
      boolean isUserAggregate = UserSqlFunction.isUserAggregateCall(project.getProjects().get(i));
      outputs.add(builder.makeInputRef(values, isUserAggregate ? next++ : columnPositions[i]));
    }
    return aggregate.copy(
        aggregate.getTraitSet(),
        List.of(
            LogicalProject.create(
                values, List.of(), outputs, project.getRowType().getFieldNames(), Set.of())));
  }
}
