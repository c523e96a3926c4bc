package io.nyala.planner.rule;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import org.apache.calcite.rel.RelCollations;
import org.apache.calcite.rel.RelFieldCollation;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rel.core.Sort;
import org.apache.calcite.rel.core.Union;
import org.apache.calcite.rel.logical.LogicalSort;
import org.apache.calcite.rel.logical.LogicalUnion;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexOver;
import org.jspecify.annotations.Nullable;

/**
 * Merges limits with the sorts below them and pushes limits into the inputs of UNION ALL and left
 * joins.
 *
 * <pre>
 *   Limit(n, Project(Sort(k, x)))   → Project(TopN(k, n, x))
 *   Limit(n, UnionAll(a, b))        → Limit(n, UnionAll(Limit(n, a), Limit(n, b)))
 *   TopN(a.k, n, LeftJoin(a, b))    → TopN(a.k, n, LeftJoin(TopN(a.k, n, a), b))
 *   Limit(0, x)                     → no rows
 * </pre>
 */
public final class LimitPushDown {
  private LimitPushDown() {}

  public static RelNode apply(RelNode rel) {
    RelNode current = rel instanceof Sort sort ? pushLimit(sort) : rel;
    return RelNodes.rewriteInputs(current, input -> apply(input));
  }

  private static RelNode pushLimit(Sort sort) {
    if (sort.fetch == null) {
      return sort;
    }
    if (literalValueOrZero(sort.fetch) == 0) {
      return RelNodes.emptyValuesLike(sort);
    }
    RelNode input = sort.getInput();
    boolean hasNoSortKeys = sort.getCollation().getFieldCollations().isEmpty();
    if (hasNoSortKeys
        && input instanceof Project project
        && project.getVariablesSet().isEmpty()
        && project.getProjects().stream().allMatch(ExpressionTraits::isMovable)) {
      RelNode below =
          pushLimit(
              LogicalSort.create(project.getInput(), RelCollations.EMPTY, sort.offset, sort.fetch));
      return RelNodes.project(below, project.getProjects(), project.getRowType().getFieldNames());
    }
    if (hasNoSortKeys
        && input instanceof Sort below
        && below.fetch == null
        && below.offset == null) {
      return LogicalSort.create(below.getInput(), below.getCollation(), sort.offset, sort.fetch);
    }
    return input instanceof Union union && union.all
        ? pushIntoUnion(sort, union)
        : pushIntoLeftJoin(sort);
  }

  /**
   * Pushes a sort with a limit into the left side of a left join. The join returns every left row
   * at least once. If all sort keys are left columns, the first n rows of the sorted join result
   * come from the first n sorted left rows.
   */
  private static RelNode pushIntoLeftJoin(Sort sort) {
    RelNode input = sort.getInput();
    List<RexNode> outputs =
        input instanceof Project project ? project.getProjects() : RelNodes.fieldReferences(input);
    RelNode below = input instanceof Project ? input.getInput(0) : input;
    if (!(below instanceof Join join)
        || (join.getJoinType() != JoinRelType.LEFT && join.getJoinType() != JoinRelType.LEFT_MARK)
        || outputs.stream().anyMatch(RexOver::containsOver)) {
      return sort;
    }
    long neededRows = limitPlusOffset(sort);
    List<RelFieldCollation> keys = new ArrayList<>();
    for (RelFieldCollation key : sort.getCollation().getFieldCollations()) {
      if (!(outputs.get(key.getFieldIndex()) instanceof RexInputRef field)
          || field.getIndex() >= join.getLeft().getRowType().getFieldCount()) {
        return sort;
      }
      keys.add(key.withFieldIndex(field.getIndex()));
    }
    if (isLimitedTo(join.getLeft(), neededRows)) {
      return sort;
    }
    RexNode fetch =
        sort.getCluster().getRexBuilder().makeExactLiteral(BigDecimal.valueOf(neededRows));
    RelNode left = LogicalSort.create(join.getLeft(), RelCollations.of(keys), null, fetch);
    RelNode joined = join.copy(join.getTraitSet(), List.of(left, join.getRight()));
    RelNode rebuilt =
        input instanceof Project project
            ? project.copy(project.getTraitSet(), List.of(joined))
            : joined;
    return sort.copy(sort.getTraitSet(), List.of(rebuilt));
  }

  private static RelNode pushIntoUnion(Sort sort, Union union) {
    RexBuilder builder = sort.getCluster().getRexBuilder();
    long neededRows = limitPlusOffset(sort);
    RexNode fetch = builder.makeExactLiteral(BigDecimal.valueOf(neededRows));
    List<RelNode> inputs = new ArrayList<>();
    boolean changed = false;
    for (RelNode input : union.getInputs()) {
      boolean isAlreadyLimited = isLimitedTo(input, neededRows);
      changed |= !isAlreadyLimited;
      inputs.add(
          isAlreadyLimited ? input : LogicalSort.create(input, sort.getCollation(), null, fetch));
    }
    return changed
        ? LogicalSort.create(
            LogicalUnion.create(inputs, true), sort.getCollation(), sort.offset, sort.fetch)
        : sort;
  }

  /** Returns whether a LIMIT already restricts the node to at most {@code neededRows} rows. */
  private static boolean isLimitedTo(RelNode rel, long neededRows) {
    RelNode below = rel;
    while (below instanceof Project project) {
      below = project.getInput();
    }
    return below instanceof Sort sort
        && sort.fetch != null
        && literalValueOrZero(sort.fetch) <= neededRows;
  }

  /**
   * Returns how many rows an input must provide: limit plus offset, or {@code Long.MAX_VALUE} if
   * the sum overflows.
   */
  private static long limitPlusOffset(Sort sort) {
    long count = literalValueOrZero(sort.fetch);
    long offset = literalValueOrZero(sort.offset);
    return count > Long.MAX_VALUE - offset ? Long.MAX_VALUE : offset + count;
  }

  private static long literalValueOrZero(@Nullable RexNode rex) {
    if (rex instanceof RexLiteral literal) {
      BigDecimal value = literal.getValueAs(BigDecimal.class);
      return value == null ? 0 : value.longValue();
    }
    return 0;
  }
}
