package io.nyala.planner.rule.subquery;

import io.nyala.planner.rule.BottomUpRewriter;
import io.nyala.planner.rule.ExpressionTraits;
import io.nyala.planner.rule.RelNodes;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.CorrelationId;
import org.apache.calcite.rel.core.Filter;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rel.core.Sort;
import org.apache.calcite.rel.logical.LogicalFilter;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexCorrelVariable;
import org.apache.calcite.rex.RexFieldAccess;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.rex.RexSubQuery;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.util.ImmutableIntList;

/**
 * Converts the most common subqueries in WHERE and HAVING to joins. Subqueries of other forms are
 * left to the general decorrelation in {@link SubqueryRemoval}. That algorithm makes an extra pass
 * over the outer query to collect the values of the correlated columns. The conversion in this
 * class avoids that pass. Below, L is the outer input, R is the input of the subquery, and l and r
 * are their rows.
 *
 * <pre>
 *   Filter(EXISTS(Project(Filter(l.a = r.a AND l.b &lt;&gt; r.b AND r.c = 1, R))), L)
 *     → SemiJoin(l.a = r.a AND l.b &lt;&gt; r.b, L, Filter(r.c = 1, R))      NOT EXISTS: AntiJoin
 *   Filter(l.x IN (SELECT r.y …), L)
 *     → SemiJoin(l.x = r.y AND …, L, R)                    not for NOT IN, where NULLs matter
 *   Filter(l.x &lt; (SELECT f(agg(r.y)) FROM R WHERE r.a = l.a), L)
 *     → Filter(l.x &lt; f(v), LeftJoin(l.a = r.a, L, Aggregate(by r.a, v = agg(r.y), R)))
 * </pre>
 *
 * In the last form, the expression f is computed above the join. If an outer row matches no row of
 * the subquery, the left join returns NULL as the aggregate's result v. NULL is the correct result
 * of SUM, MIN and similar functions over no rows. For COUNT, the rewrite replaces the NULL by 0.
 */
public final class SubqueryToJoin {
  private SubqueryToJoin() {}

  public static RelNode apply(RelNode rel) {
    return BottomUpRewriter.rewrite(rel, SubqueryToJoin::rewriteNode);
  }

  private static RelNode rewriteNode(RelNode current) {
    if (current instanceof Filter filter) {
      return rewriteFilter(filter);
    }
    return current instanceof Project project ? rewriteProject(project) : current;
  }

  private static RelNode rewriteProject(Project project) {
    RelNode input = project.getInput();
    List<RexNode> expressions = new ArrayList<>();
    for (RexNode expression : project.getProjects()) {
      RexNode current = expression;
      while (true) {
        Optional<ScalarAggregateSubquery.JoinedSubquery> joined =
            ScalarAggregateSubquery.joinFirstAggregateSubquery(
                input, current, project.getVariablesSet());
        if (joined.isEmpty()) {
          break;
        }
        input = joined.get().rel();
        current = joined.get().expression();
      }
      expressions.add(current);
    }
    return input == project.getInput()
        ? project
        : RelNodes.project(
            input,
            expressions,
            project.getRowType().getFieldNames(),
            correlationVariablesStillNeeded(expressions, project.getVariablesSet()));
  }

  private static RelNode rewriteFilter(Filter filter) {
    int fields = filter.getRowType().getFieldCount();
    RelNode input = filter.getInput();
    List<RexNode> remaining = new ArrayList<>();
    boolean changed = false;
    for (RexNode conjunct : RelOptUtil.conjunctions(filter.getCondition())) {
      Optional<RelNode> joined =
          tryConvertToSemiOrAntiJoin(input, conjunct, filter.getVariablesSet());
      if (joined.isPresent()) {
        input = joined.get();
        changed = true;
      } else {
        remaining.add(conjunct);
      }
    }
    List<RexNode> withoutScalars = new ArrayList<>();
    for (RexNode conjunct : remaining) {
      RexNode current = conjunct;
      while (true) {
        Optional<ScalarAggregateSubquery.JoinedSubquery> joined =
            ScalarAggregateSubquery.joinFirstAggregateSubquery(
                input, current, filter.getVariablesSet());
        if (joined.isEmpty()) {
          break;
        }
        input = joined.get().rel();
        current = joined.get().expression();
        changed = true;
      }
      withoutScalars.add(current);
    }
    if (!changed) {
      return filter;
    }
    Set<CorrelationId> variables = new LinkedHashSet<>(filter.getVariablesSet());
    RelNode filtered =
        RelNodes.filter(
            input, withoutScalars, correlationVariablesStillNeeded(withoutScalars, variables));
    return RelNodes.projectFields(filtered, ImmutableIntList.identity(fields));
  }

  private static Set<CorrelationId> correlationVariablesStillNeeded(
      List<RexNode> conjuncts, Set<CorrelationId> variables) {
    return conjuncts.stream().anyMatch(c -> RexUtil.SubQueryFinder.find(c) != null)
        ? variables
        : Set.of();
  }

  private static Optional<RelNode> tryConvertToSemiOrAntiJoin(
      RelNode input, RexNode conjunct, Set<CorrelationId> variables) {
    boolean negated = conjunct.getKind() == SqlKind.NOT;
    RexNode withoutNot = negated ? ((RexCall) conjunct).getOperands().get(0) : conjunct;
    if (!(withoutNot instanceof RexSubQuery subQuery)) {
      return Optional.empty();
    }
    boolean exists = subQuery.getKind() == SqlKind.EXISTS;
    boolean in = subQuery.getKind() == SqlKind.IN;
    if (!exists && !(in && !negated)) {
      return Optional.empty();
    }
    if (subQuery.getOperands().stream().anyMatch(o -> RexUtil.SubQueryFinder.find(o) != null)) {
      return Optional.empty();
    }
    Optional<DecorrelatedBody> body =
        exists
            ? decorrelateExistsBody(subQuery, variables)
            : decorrelateInBody(subQuery, variables);
    if (body.isEmpty()) {
      return Optional.empty();
    }
    int leftCount = input.getRowType().getFieldCount();
    List<RexNode> condition = new ArrayList<>();
    for (RexNode correlated : body.get().correlatedConjuncts()) {
      condition.add(remapToJoinFields(correlated, variables, leftCount, input));
    }
    RexBuilder builder = input.getCluster().getRexBuilder();
    for (int i = 0; i < body.get().outputs().size(); i++) {
      condition.add(
          builder.makeCall(
              SqlStdOperatorTable.EQUALS,
              subQuery.getOperands().get(i),
              RexUtil.shift(body.get().outputs().get(i), leftCount)));
    }
    return Optional.of(
        RelNodes.join(
            input, body.get().rel(), condition, negated ? JoinRelType.ANTI : JoinRelType.SEMI));
  }

  /**
   * The body of a subquery after its references to the outer row have been removed.
   *
   * @param correlatedConjuncts the conjuncts that were removed from the body because they refer to
   *     the outer row. These conjuncts can also read the fields of {@code rel}.
   * @param outputs for IN, the subquery's SELECT list as expressions on the fields of {@code rel};
   *     otherwise empty
   */
  record DecorrelatedBody(RelNode rel, List<RexNode> correlatedConjuncts, List<RexNode> outputs) {}

  private static Optional<DecorrelatedBody> decorrelateExistsBody(
      RexSubQuery subQuery, Set<CorrelationId> variables) {
    RelNode body = subQuery.rel;
    // the SELECT list and the order of an EXISTS subquery do not affect its result
    while (body instanceof Project
        || (body instanceof Sort sort
            && sort.offset == null
            && isLimitAbsentOrPositive(sort.fetch))) {
      body = body.getInput(0);
    }
    return splitCorrelatedConjuncts(body, variables);
  }

  private static boolean isLimitAbsentOrPositive(@org.jspecify.annotations.Nullable RexNode fetch) {
    return fetch == null
        || (fetch instanceof org.apache.calcite.rex.RexLiteral literal
            && org.apache.calcite.rex.RexLiteral.numberValue(literal).longValue() > 0);
  }

  private static Optional<DecorrelatedBody> decorrelateInBody(
      RexSubQuery subQuery, Set<CorrelationId> variables) {
    RelNode body = subQuery.rel;
    if (!isCorrelated(body, variables)) {
      return Optional.of(new DecorrelatedBody(body, List.of(), RelNodes.fieldReferences(body)));
    }
    if (!(body instanceof Project project)
        || project.getProjects().stream().anyMatch(e -> isCorrelated(e, variables))
        || project.getProjects().stream().anyMatch(e -> !ExpressionTraits.isMovable(e))) {
      return Optional.empty();
    }
    return splitCorrelatedConjuncts(project.getInput(), variables)
        .map(b -> new DecorrelatedBody(b.rel(), b.correlatedConjuncts(), project.getProjects()));
  }

  /**
   * Splits the correlated conjuncts off the filter at the top of a subquery's body. Returns empty
   * if the body has references to the outer row that cannot be split off.
   */
  static Optional<DecorrelatedBody> splitCorrelatedConjuncts(
      RelNode body, Set<CorrelationId> variables) {
    if (!isCorrelated(body, variables)) {
      return Optional.of(new DecorrelatedBody(body, List.of(), List.of()));
    }
    if (!(body instanceof Filter filter) || isCorrelated(filter.getInput(), variables)) {
      return Optional.empty();
    }
    List<RexNode> correlated = new ArrayList<>();
    List<RexNode> local = new ArrayList<>();
    for (RexNode conjunct : RelOptUtil.conjunctions(filter.getCondition())) {
      if (!isCorrelated(conjunct, variables)) {
        local.add(conjunct);
      } else if (RexUtil.SubQueryFinder.find(conjunct) != null
          || !RexUtil.isDeterministic(conjunct)) {
        return Optional.empty();
      } else {
        correlated.add(conjunct);
      }
    }
    RelNode uncorrelatedBody =
        local.isEmpty()
            ? filter.getInput()
            : rewriteFilter(
                LogicalFilter.create(
                    filter.getInput(),
                    RexUtil.composeConjunction(filter.getCluster().getRexBuilder(), local),
                    com.google.common.collect.ImmutableSet.copyOf(filter.getVariablesSet())));
    return Optional.of(new DecorrelatedBody(uncorrelatedBody, correlated, List.of()));
  }

  /**
   * Rewrites an expression of the subquery so that it refers to the fields of the join. References
   * to the outer row become references to the join's left input. The indexes of the subquery's own
   * fields are increased by {@code leftCount}.
   */
  static RexNode remapToJoinFields(
      RexNode rex, Set<CorrelationId> variables, int leftCount, RelNode left) {
    return RexUtil.shift(rex, leftCount)
        .accept(
            new RexShuttle() {
              @Override
              public RexNode visitFieldAccess(RexFieldAccess access) {
                if (access.getReferenceExpr() instanceof RexCorrelVariable variable
                    && variables.contains(variable.id)) {
                  return RelNodes.fieldReference(left, access.getField().getIndex());
                }
                return super.visitFieldAccess(access);
              }
            });
  }

  static boolean isCorrelated(RelNode rel, Set<CorrelationId> variables) {
    return variables.stream().anyMatch(RelOptUtil.getVariablesUsed(rel)::contains);
  }

  static boolean isCorrelated(RexNode rex, Set<CorrelationId> variables) {
    RelOptUtil.VariableUsedVisitor visitor = new RelOptUtil.VariableUsedVisitor(null);
    rex.accept(visitor);
    Set<CorrelationId> found = new LinkedHashSet<>(visitor.variables);
    rex.accept(
        new RexShuttle() {
          @Override
          public RexNode visitSubQuery(RexSubQuery subQuery) {
            found.addAll(RelOptUtil.getVariablesUsed(subQuery.rel));
            return super.visitSubQuery(subQuery);
          }
        });
    return variables.stream().anyMatch(found::contains);
  }
}
