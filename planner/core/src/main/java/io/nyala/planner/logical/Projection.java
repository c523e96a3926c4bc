package io.nyala.planner.logical;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.CorrelationId;
import org.apache.calcite.rel.logical.LogicalProject;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;

/**
 * Creates projections whose columns are named {@code c0}, {@code c1} and so on. The client never
 * sees these names: the analyzer stores the names of the result columns outside of the plan.
 */
public final class Projection {
  private Projection() {}

  public static RelNode of(RelNode input, List<RexNode> columns) {
    return of(input, columns, Set.of());
  }

  /**
   * @param variables the correlation variables. Subqueries in {@code columns} use them to refer to
   *     the current input row.
   */
  public static RelNode of(RelNode input, List<RexNode> columns, Set<CorrelationId> variables) {
    List<String> names = new ArrayList<>(columns.size());
    for (int i = 0; i < columns.size(); i++) {
      names.add("c" + i);
    }
    return LogicalProject.create(input, List.of(), columns, names, variables);
  }

  /** Returns a new, modifiable list of references to the first fields of a node. */
  public static List<RexNode> firstFields(RelNode input, int count) {
    List<RexNode> fields = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      fields.add(RexInputRef.of(i, input.getRowType()));
    }
    return fields;
  }

  /** Returns a new, modifiable list of references to all fields of a node. */
  public static List<RexNode> allFields(RelNode input) {
    return firstFields(input, input.getRowType().getFieldCount());
  }
}
