package io.nyala.planner.rule.subquery;

import com.google.common.collect.ImmutableList;
import io.nyala.planner.logical.ReferencedFields;
import io.nyala.planner.logical.RexWalk;
import io.nyala.planner.rule.ExpressionTraits;
import io.nyala.planner.rule.RelNodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Aggregate;
import org.apache.calcite.rel.core.AggregateCall;
import org.apache.calcite.rel.core.CorrelationId;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rel.logical.LogicalAggregate;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexOver;
import org.apache.calcite.rex.RexSubQuery;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.util.ImmutableBitSet;

/**
 * Converts a scalar subquery to a join if the subquery is an aggregate without GROUP BY. A
 * correlated subquery is grouped by the columns that it compares with the outer query, and the
 * outer query is then left-joined with these groups. An uncorrelated subquery is cross-joined with
 * the outer query. {@link SubqueryToJoin} shows an example.
 */
final class ScalarAggregateSubquery {
  private static final Set<String> AGGREGATES_NULL_ON_EMPTY_INPUT =
      Set.of(
          "sum",
          "min",
          "max",
          "avg",
          "stddev",
          "stddev_pop",
          "stddev_samp",
          "std",
          "variance",
          "var_pop",
          "var_samp");

  private ScalarAggregateSubquery() {}

  /**
   * The result of converting a scalar subquery to a join.
   *
   * @param rel the input joined with the aggregate; the input's fields come first
   * @param expression the original expression, in which the subquery is replaced by an expression
   *     over the fields of {@code rel}
   */
  record JoinedSubquery(RelNode rel, RexNode expression) {}

  /**
   * Finds the first scalar subquery in the expression that is an aggregate without GROUP BY, and
   * converts it to a join. Returns empty if there is no such subquery.
   */
  static Optional<JoinedSubquery> joinFirstAggregateSubquery(
      RelNode input, RexNode expression, Set<CorrelationId> variables) {
    for (RexSubQuery subQuery : findScalarSubqueries(expression)) {
      Optional<JoinedSubquery> joined = tryJoin(input, expression, subQuery, variables);
      if (joined.isPresent()) {
        return joined;
      }
    }
    return Optional.empty();
  }

  private static List<RexSubQuery> findScalarSubqueries(RexNode expression) {
    return RexWalk.outermost(RexSubQuery.class, expression).stream()
        .filter(subQuery -> subQuery.getKind() == SqlKind.SCALAR_QUERY)
        .toList();
  }

  private static Optional<JoinedSubquery> tryJoin(
      RelNode input, RexNode expression, RexSubQuery subQuery, Set<CorrelationId> variables) {
    RelNode body = subQuery.rel;
    List<RexNode> outputs = RelNodes.fieldReferences(body);
    while (body instanceof Project project) {
      List<RexNode> projectExpressions = project.getProjects();
      if (!outputs.stream()
          .allMatch(output -> RelNodes.isSubstitutionSmall(output, projectExpressions))) {
        return Optional.empty();
      }
      outputs = outputs.stream().map(o -> RelNodes.substitute(o, projectExpressions)).toList();
      body = project.getInput();
    }
    if (!(body instanceof Aggregate aggregate)
        || !aggregate.getGroupSet().isEmpty()
        || aggregate.getGroupType() != Aggregate.Group.SIMPLE
        || aggregate.getAggCallList().isEmpty()
        || RexUtil.SubQueryFinder.find(outputs) != null
        || RexOver.containsOver(outputs, null)) {
      return Optional.empty();
    }
    int leftCount = input.getRowType().getFieldCount();
    GroupedSubquery grouped;
    JoinRelType type;
    if (SubqueryToJoin.isCorrelated(aggregate, variables)) {
      Optional<GroupedSubquery> byKeys = groupByCorrelationKeys(aggregate, variables);
      if (byKeys.isEmpty()) {
        return Optional.empty();
      }
      grouped = byKeys.get();
      type = JoinRelType.LEFT;
    } else {
      // An aggregate without GROUP BY returns exactly one row, so an inner join keeps every outer
      // row.
      grouped = new GroupedSubquery(aggregate, List.of());
      type = JoinRelType.INNER;
    }
    List<RexNode> condition = new ArrayList<>();
    RexBuilder builder = input.getCluster().getRexBuilder();
    for (int i = 0; i < grouped.outerKeys().size(); i++) {
      condition.add(
          builder.makeCall(
              SqlStdOperatorTable.EQUALS,
              SubqueryToJoin.remapToJoinFields(
                  grouped.outerKeys().get(i), variables, leftCount, input),
              RexUtil.shift(RelNodes.fieldReference(grouped.rel(), i), leftCount)));
    }
    RelNode joined = RelNodes.join(input, grouped.rel(), condition, type);
    List<RexNode> values =
        aggregateResults(builder, joined, aggregate, leftCount + grouped.outerKeys().size());
    RexNode replaced = outputOverJoinFields(outputs.get(0), variables, values, joined);
    return Optional.of(new JoinedSubquery(joined, replaceSubquery(expression, subQuery, replaced)));
  }

  /**
   * Rewrites the subquery's output expression so that it refers to the fields of the join. The
   * expression can refer to aggregates and, if the subquery is correlated, to outer fields.
   */
  private static RexNode outputOverJoinFields(
      RexNode output, Set<CorrelationId> variables, List<RexNode> values, RelNode joined) {
    RexNode substituted = RelNodes.substitute(output, values);
    return SubqueryToJoin.remapToJoinFields(substituted, variables, 0, joined);
  }

  private static List<RexNode> aggregateResults(
      RexBuilder builder, RelNode joined, Aggregate aggregate, int first) {
    List<RexNode> values = new ArrayList<>();
    for (int i = 0; i < aggregate.getAggCallList().size(); i++) {
      AggregateCall call = aggregate.getAggCallList().get(i);
      RexNode field = RelNodes.fieldReference(joined, first + i);
      values.add(
          isCount(call)
              ? builder.makeCall(
                  SqlStdOperatorTable.COALESCE,
                  field,
                  builder.makeZeroLiteral(
                      builder.getTypeFactory().createTypeWithNullability(call.getType(), false)))
              : field);
    }
    return values;
  }

  private static boolean isCount(AggregateCall call) {
    return call.getAggregation().getName().equalsIgnoreCase("count");
  }

  private static RexNode replaceSubquery(RexNode expression, RexSubQuery subQuery, RexNode value) {
    return expression.accept(
        RexWalk.replacing(RexSubQuery.class, each -> each.equals(subQuery) ? value : each));
  }

  /**
   * A subquery that is grouped by its correlation keys. Each key comes from a condition {@code
   * inner = outer}, which equates an expression of the subquery with an expression of the outer
   * query.
   *
   * @param rel an aggregate that groups by the inner expressions; its fields are these keys,
   *     followed by the results of the aggregate calls
   * @param outerKeys the outer expressions, in the order of the keys
   */
  private record GroupedSubquery(RelNode rel, List<RexNode> outerKeys) {}

  private static Optional<GroupedSubquery> groupByCorrelationKeys(
      Aggregate aggregate, Set<CorrelationId> variables) {
    for (AggregateCall call : aggregate.getAggCallList()) {
      String name = call.getAggregation().getName().toLowerCase(Locale.ROOT);
      if (!isCount(call) && !AGGREGATES_NULL_ON_EMPTY_INPUT.contains(name)) {
        return Optional.empty();
      }
    }
    RelNode source = aggregate.getInput();
    List<RexNode> arguments = RelNodes.fieldReferences(source);
    while (source instanceof Project project) {
      List<RexNode> projectExpressions = project.getProjects();
      if (!arguments.stream()
          .allMatch(argument -> RelNodes.isSubstitutionSmall(argument, projectExpressions))) {
        return Optional.empty();
      }
      arguments = arguments.stream().map(a -> RelNodes.substitute(a, projectExpressions)).toList();
      source = project.getInput();
    }
    if (arguments.stream()
        .anyMatch(
            a -> SubqueryToJoin.isCorrelated(a, variables) || !ExpressionTraits.isMovable(a))) {
      return Optional.empty();
    }
    Optional<SubqueryToJoin.DecorrelatedBody> split =
        SubqueryToJoin.splitCorrelatedConjuncts(source, variables);
    if (split.isEmpty()) {
      return Optional.empty();
    }
    List<RexNode> keys = new ArrayList<>();
    List<RexNode> outer = new ArrayList<>();
    for (RexNode conjunct : split.get().correlatedConjuncts()) {
      if (conjunct.getKind() != SqlKind.EQUALS) {
        return Optional.empty();
      }
      RexNode a = ((RexCall) conjunct).getOperands().get(0);
      RexNode b = ((RexCall) conjunct).getOperands().get(1);
      boolean aIsOuter = SubqueryToJoin.isCorrelated(a, variables);
      RexNode outerSide = aIsOuter ? a : b;
      RexNode innerSide = aIsOuter ? b : a;
      if (SubqueryToJoin.isCorrelated(innerSide, variables)
          || !ReferencedFields.of(outerSide).isEmpty()) {
        return Optional.empty();
      }
      keys.add(innerSide);
      outer.add(outerSide);
    }
    return Optional.of(
        new GroupedSubquery(aggregateByKeys(aggregate, split.get().rel(), keys, arguments), outer));
  }

  private static RelNode aggregateByKeys(
      Aggregate aggregate, RelNode source, List<RexNode> keys, List<RexNode> arguments) {
    List<RexNode> expressions = new ArrayList<>(keys);
    expressions.addAll(arguments);
    List<String> names = new ArrayList<>();
    for (int i = 0; i < expressions.size(); i++) {
      names.add("c" + i);
    }
    RelNode projected = RelNodes.project(source, expressions, names);
    List<AggregateCall> calls = new ArrayList<>();
    for (AggregateCall call : aggregate.getAggCallList()) {
      AggregateCall moved =
          call.withArgList(call.getArgList().stream().map(arg -> arg + keys.size()).toList());
      calls.add(call.filterArg < 0 ? moved : moved.withFilter(call.filterArg + keys.size()));
    }
    ImmutableBitSet groupSet = ImmutableBitSet.range(keys.size());
    return LogicalAggregate.create(
        projected, ImmutableList.of(), groupSet, ImmutableList.of(groupSet), calls);
  }
}
