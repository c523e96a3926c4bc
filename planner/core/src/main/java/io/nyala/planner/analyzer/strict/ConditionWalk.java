package io.nyala.planner.analyzer.strict;

import io.nyala.planner.context.PlannerContext;
import io.nyala.planner.logical.RexWalk;
import io.nyala.planner.logical.SecureScan;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.TableName;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Aggregate;
import org.apache.calcite.rel.core.Filter;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rel.core.Sort;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.util.ImmutableBitSet;

/**
 * Follows the conditions of an analysed statement down to its joins and tables, and applies the
 * strict checks there. Skips row filters and masks.
 */
record ConditionWalk(PlannerContext context, List<TableName> namedTables) {
  /**
   * The columns that one condition reads.
   *
   * @param right the columns on the right side of an equality; empty for other conditions
   */
  record Condition(ImmutableBitSet left, ImmutableBitSet right) {
    ImmutableBitSet columns() {
      return left.union(right);
    }

    Condition map(IntFunction<ImmutableBitSet> sources) {
      return new Condition(map(left, sources), map(right, sources));
    }

    private static ImmutableBitSet map(
        ImmutableBitSet columns, IntFunction<ImmutableBitSet> sources) {
      ImmutableBitSet.Builder mapped = ImmutableBitSet.builder();
      columns.forEachInt(column -> mapped.addAll(sources.apply(column)));
      return mapped.build();
    }
  }

  /** Checks a tree whose rows the given conditions filter. */
  void visit(RelNode rel, List<Condition> conditions) {
    if (rel instanceof SecureScan scan) {
      visitScan(scan, conditions);
      return;
    }
    if (rel instanceof Join join) {
      if (StrictCheck.JOINS.isOn(context)) {
        requireConnected(join, conditions);
      }
      visitJoin(join, conditions);
      return;
    }
    visitSubqueries(rel);
    List<Condition> below = conditions;
    if (rel instanceof Filter filter) {
      below = with(conditions, filter.getCondition());
    } else if (rel instanceof Project project) {
      below =
          map(conditions, column -> RelOptUtil.InputFinder.bits(project.getProjects().get(column)));
    } else if (rel instanceof Aggregate aggregate) {
      below =
          map(
              conditions,
              column ->
                  column < aggregate.getGroupCount()
                      ? ImmutableBitSet.of(aggregate.getGroupSet().nth(column))
                      : ImmutableBitSet.of());
    } else if (rel instanceof Sort sort
        && sort.offset != null
        && sort.getSortExps().isEmpty()
        && StrictCheck.OFFSET.isOn(context)) {
      throw StrictCheck.OFFSET.error("Add an ORDER BY");
    }
    for (RelNode input : rel.getInputs()) {
      visit(input, slice(below, 0, input));
    }
  }

  private void visitScan(SecureScan scan, List<Condition> conditions) {
    if (scan.isViewBarrier()) {
      visit(scan.innerTree(), conditions);
      return;
    }
    if (scan.table().isView()) {
      // The view's query lies below the projection of the masks, and below the row filter.
      RelNode filtered = scan.innerTree().getInput(0);
      visit(scan.hasRowFilter() ? filtered.getInput(0) : filtered, conditions);
      return;
    }
    List<String> keys = scan.table().partitionColumns().stream().map(Column::name).toList();
    List<String> names = scan.getRowType().getFieldNames();
    boolean hasCondition =
        conditions.stream()
            .anyMatch(
                condition ->
                    condition.columns().asList().stream().map(names::get).allMatch(keys::contains));
    if (!keys.isEmpty() && !hasCondition && StrictCheck.PARTITIONS.isOn(context)) {
      throw StrictCheck.PARTITIONS.error(
          "Add a condition on a partition column of "
              + (namedTables.contains(scan.table().name()) ? scan.table().name() : "the view"));
    }
  }

  private void visitJoin(Join join, List<Condition> conditions) {
    visitSubqueries(join);
    List<Condition> all = with(conditions, join.getCondition());
    // An outer join keeps all rows of its outer side, whatever ON says.
    visitJoinInput(
        join.getLeft(), join.getJoinType().generatesNullsOnRight() ? conditions : all, 0);
    visitJoinInput(
        join.getRight(),
        join.getJoinType().generatesNullsOnLeft() ? conditions : all,
        join.getLeft().getRowType().getFieldCount());
  }

  private void visitJoinInput(RelNode input, List<Condition> conditions, int offset) {
    if (input instanceof Join join && join.getJoinType().projectsRight()) {
      visitJoin(join, slice(conditions, offset, input)); // requireConnected has covered this join
    } else {
      visit(input, slice(conditions, offset, input));
    }
  }

  /** Requires equalities that connect all inputs of a tree of joins, in whichever order. */
  private static void requireConnected(Join join, List<Condition> outer) {
    List<ImmutableBitSet> groups = new ArrayList<>();
    List<Condition> conditions = new ArrayList<>(outer);
    collectInputs(join, 0, groups, conditions);
    for (Condition equality : conditions) {
      if (!equality.left().isEmpty() && !equality.right().isEmpty()) {
        List<ImmutableBitSet> linked =
            groups.stream().filter(equality.columns()::intersects).toList();
        groups.removeAll(linked);
        groups.add(ImmutableBitSet.union(linked));
      }
    }
    if (groups.size() > 1) {
      throw StrictCheck.JOINS.error("Join the tables by an equality");
    }
  }

  private static void collectInputs(
      Join join, int offset, List<ImmutableBitSet> inputs, List<Condition> conditions) {
    conditions.addAll(
        map(with(List.of(), join.getCondition()), column -> ImmutableBitSet.of(offset + column)));
    int start = offset;
    for (RelNode input : join.getInputs()) {
      int width = input.getRowType().getFieldCount();
      if (input instanceof Join inner && inner.getJoinType().projectsRight()) {
        collectInputs(inner, start, inputs, conditions);
      } else {
        inputs.add(ImmutableBitSet.range(start, start + width));
      }
      start += width;
    }
  }

  private void visitSubqueries(RelNode rel) {
    RexWalk.subqueriesOf(rel).forEach(subquery -> visit(subquery.rel, List.of()));
  }

  private static List<Condition> with(List<Condition> conditions, RexNode added) {
    List<Condition> all = new ArrayList<>(conditions);
    collect(added, all);
    return all;
  }

  /** As in Hive, a condition on a partition column also counts below OR. */
  private static void collect(RexNode condition, List<Condition> all) {
    if (condition.isA(List.of(SqlKind.AND, SqlKind.OR, SqlKind.NOT))) {
      ((RexCall) condition).getOperands().forEach(operand -> collect(operand, all));
    } else if (condition.isA(List.of(SqlKind.EQUALS, SqlKind.IS_NOT_DISTINCT_FROM))) {
      List<RexNode> sides = ((RexCall) condition).getOperands();
      all.add(
          new Condition(
              RelOptUtil.InputFinder.bits(sides.get(0)),
              RelOptUtil.InputFinder.bits(sides.get(1))));
    } else {
      all.add(new Condition(RelOptUtil.InputFinder.bits(condition), ImmutableBitSet.of()));
    }
  }

  /** Returns the conditions on the columns of an input that begins at {@code offset}. */
  private static List<Condition> slice(List<Condition> conditions, int offset, RelNode input) {
    int end = offset + input.getRowType().getFieldCount();
    return map(
        conditions,
        column ->
            column >= offset && column < end
                ? ImmutableBitSet.of(column - offset)
                : ImmutableBitSet.of());
  }

  private static List<Condition> map(
      List<Condition> conditions, IntFunction<ImmutableBitSet> sources) {
    return conditions.stream()
        .map(condition -> condition.map(sources))
        .filter(condition -> !condition.columns().isEmpty())
        .distinct()
        .toList();
  }
}
