package io.nyala.planner.rule.subquery;

import io.nyala.planner.logical.AggregateBuilder;
import io.nyala.planner.logical.NyalaAggregate;
import io.nyala.planner.rule.BottomUpRewriter;
import io.nyala.planner.rule.RelNodes;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.calcite.plan.RelOptCostImpl;
import org.apache.calcite.plan.RelOptRule;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.plan.hep.HepPlanner;
import org.apache.calcite.plan.hep.HepProgram;
import org.apache.calcite.rel.RelHomogeneousShuttle;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Aggregate;
import org.apache.calcite.rel.core.AggregateCall;
import org.apache.calcite.rel.core.Correlate;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rel.rules.CoreRules;
import org.apache.calcite.rel.rules.SubQueryRemoveRule;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexOver;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.rex.RexSubQuery;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql2rel.RelDecorrelator;
import org.apache.calcite.sql2rel.TopDownGeneralDecorrelator;
import org.apache.calcite.tools.RelBuilder;
import org.apache.calcite.tools.RelBuilderFactory;

/**
 * Removes subqueries with Calcite's general algorithm. EXISTS, IN and quantified comparisons become
 * mark joins. A mark join appends a boolean column that shows whether a row has a match. Other
 * subqueries become left joins. Correlation is removed top-down (Neumann and Kemper, "Improving
 * Unnesting of Complex Queries"). If the result is still correlated and the query has no window
 * function, Calcite's older {@link RelDecorrelator} is tried instead.
 */
public final class SubqueryRemoval {
  private static final RelBuilderFactory REL_BUILDER_FACTORY = RelNodes.BUILDER_FACTORY;

  private static final Set<SqlKind> COMPARISON_KINDS =
      EnumSet.of(
          SqlKind.EQUALS,
          SqlKind.NOT_EQUALS,
          SqlKind.LESS_THAN,
          SqlKind.LESS_THAN_OR_EQUAL,
          SqlKind.GREATER_THAN,
          SqlKind.GREATER_THAN_OR_EQUAL);

  private SubqueryRemoval() {}

  public static RelNode apply(RelNode rel) {
    if (!SubquerySearch.in(rel).hasSubqueryOrCorrelation()) {
      return rel;
    }
    RelNode filtered =
        BottomUpRewriter.rewrite(
            rel, node -> withResultsOfEmptyInput(StableDecorrelation.filterBeforeSubqueries(node)));
    RelNode prepared =
        CorrelatedEqualities.apply(CorrelatedOperands.apply(withoutNullComparisons(filtered)));
    RelNode withMarkJoins = decorrelateTopDown(applyRules(prepared, subqueryToMarkJoinRules()));
    boolean isComplete = !SubquerySearch.in(withMarkJoins).hasSubqueryOrCorrelation();
    if (isComplete || containsWindowFunction(rel)) {
      return toSupportedConditions(withMarkJoins);
    }
    RelBuilder builder = REL_BUILDER_FACTORY.create(rel.getCluster(), null);
    return toSupportedConditions(
        StableDecorrelation.apply(
            applyRules(prepared, subqueryToPlainJoinRules()),
            tree -> RelDecorrelator.decorrelateQuery(tree, builder)));
  }

  /**
   * Protects the results that a correlated aggregate without GROUP BY has for an empty input. If an
   * outer row has no match, Calcite's decorrelation yields NULL for every function except COUNT.
   * The NULL is therefore replaced by the result of the same call over no rows.
   */
  private static RelNode withResultsOfEmptyInput(RelNode rel) {
    if (!(rel instanceof Aggregate aggregate)
        || aggregate.getGroupCount() > 0
        || aggregate.getAggCallList().stream().noneMatch(NyalaAggregate::isNonNullOnEmptyInput)
        || RelOptUtil.getVariablesUsed(rel).isEmpty()) {
      return rel;
    }
    List<AggregateCall> calls = aggregate.getAggCallList();
    RelNode ofNoRows =
        rel.copy(rel.getTraitSet(), List.of(RelNodes.emptyValuesLike(aggregate.getInput())));
    // Calcite keeps the row of an empty input only if the aggregate has a COUNT.
    List<AggregateCall> withCount = new ArrayList<>(calls);
    withCount.add(
        AggregateBuilder.createCall(
            aggregate.getInput(), 0, SqlStdOperatorTable.COUNT, false, List.of(), null));
    RelNode counted =
        aggregate.copy(
            rel.getTraitSet(), aggregate.getInput(), aggregate.getGroupSet(), null, withCount);
    RelNode joined = RelNodes.join(counted, ofNoRows, List.of(), JoinRelType.INNER);
    RexBuilder builder = rel.getCluster().getRexBuilder();
    List<RexNode> results = new ArrayList<>();
    for (int i = 0; i < calls.size(); i++) {
      RexNode result = RelNodes.fieldReference(joined, i);
      results.add(
          NyalaAggregate.isNonNullOnEmptyInput(calls.get(i))
              ? builder.makeCall(
                  SqlStdOperatorTable.COALESCE,
                  result,
                  RelNodes.fieldReference(joined, withCount.size() + i))
              : result);
    }
    return RelNodes.project(joined, results, rel.getRowType().getFieldNames());
  }

  /**
   * Replaces comparisons with the literal NULL by a boolean NULL, because such a comparison always
   * returns NULL. Without the replacement, Calcite's rules would fail, because Calcite throws an
   * exception when it derives metadata for a comparison with NULL.
   */
  private static RelNode withoutNullComparisons(RelNode rel) {
    RexBuilder builder = rel.getCluster().getRexBuilder();
    RexShuttle replaceNullComparisons =
        new RexShuttle() {
          @Override
          public RexNode visitCall(RexCall original) {
            RexNode visited = super.visitCall(original);
            return visited instanceof RexCall call
                    && COMPARISON_KINDS.contains(call.getKind())
                    && call.getOperands().stream().anyMatch(o -> RexUtil.isNullLiteral(o, true))
                ? builder.makeNullLiteral(
                    builder.getTypeFactory().createTypeWithNullability(call.getType(), true))
                : visited;
          }
        };
    return BottomUpRewriter.rewrite(rel, node -> node.accept(replaceNullComparisons));
  }

  private static RelNode toSupportedConditions(RelNode rel) {
    return NullSafeEqualities.apply(expandSearchCalls(rel));
  }

  /**
   * Expands SEARCH, Calcite's operator for sets of value ranges, into comparisons. Calcite's rules
   * create SEARCH, but the later phases of Nyala's planner do not support it.
   */
  private static RelNode expandSearchCalls(RelNode rel) {
    RexShuttle expansion = RexUtil.searchShuttle(rel.getCluster().getRexBuilder(), null, -1);
    return rel.accept(
        new RelHomogeneousShuttle() {
          @Override
          public RelNode visit(RelNode other) {
            return super.visit(other).accept(expansion);
          }
        });
  }

  /**
   * Runs Calcite's top-down decorrelator once for each self-contained Correlate node, starting at
   * the leaves. A Correlate is a join whose right input refers to the current left row. A Correlate
   * is self-contained if it has no references to an enclosing query. Separate runs are needed
   * because a single run would mix up the correlation variables of sibling Correlate nodes.
   */
  private static RelNode decorrelateTopDown(RelNode rel) {
    if (!SubquerySearch.in(rel).hasCorrelateNode()) {
      return rel;
    }
    RelNode current = RelNodes.rewriteInputs(rel, input -> decorrelateTopDown(input));
    return current instanceof Correlate && RelOptUtil.getVariablesUsed(current).isEmpty()
        ? StableDecorrelation.apply(
            current,
            tree ->
                TopDownGeneralDecorrelator.decorrelateQuery(
                    tree, REL_BUILDER_FACTORY.create(rel.getCluster(), null)))
        : current;
  }

  private static RelNode applyRules(RelNode rel, List<RelOptRule> rules) {
    HepProgram program = HepProgram.builder().addRuleCollection(rules).build();
    HepPlanner planner = new HepPlanner(program, null, true, null, RelOptCostImpl.FACTORY);
    planner.setRoot(rel);
    return planner.findBestExp();
  }

  private static List<RelOptRule> subqueryToMarkJoinRules() {
    return withOwnBuilder(
        CoreRules.FILTER_SUB_QUERY_TO_MARK_CORRELATE,
        CoreRules.PROJECT_SUB_QUERY_TO_MARK_CORRELATE,
        CoreRules.JOIN_SUB_QUERY_TO_CORRELATE);
  }

  private static List<RelOptRule> subqueryToPlainJoinRules() {
    return withOwnBuilder(
        CoreRules.FILTER_SUB_QUERY_TO_CORRELATE,
        CoreRules.PROJECT_SUB_QUERY_TO_CORRELATE,
        CoreRules.JOIN_SUB_QUERY_TO_CORRELATE);
  }

  private static List<RelOptRule> withOwnBuilder(SubQueryRemoveRule... rules) {
    return Stream.of(rules)
        .map(rule -> rule.config.withRelBuilderFactory(REL_BUILDER_FACTORY).toRule())
        .toList();
  }

  private static boolean containsWindowFunction(RelNode rel) {
    boolean[] found = {false};
    rel.accept(
        new RexShuttle() {
          @Override
          public org.apache.calcite.rex.RexNode visitOver(RexOver over) {
            found[0] = true;
            return over;
          }

          @Override
          public org.apache.calcite.rex.RexNode visitSubQuery(RexSubQuery subQuery) {
            found[0] |= containsWindowFunction(subQuery.rel);
            return subQuery;
          }
        });
    return found[0] || rel.getInputs().stream().anyMatch(SubqueryRemoval::containsWindowFunction);
  }
}
