package io.nyala.planner.rule.function;

import io.nyala.planner.logical.RexWalk;
import io.nyala.planner.logical.UserSqlFunction;
import io.nyala.planner.rule.BottomUpRewriter;
import io.nyala.planner.rule.ExpressionTraits;
import io.nyala.planner.rule.RelNodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.CorrelationId;
import org.apache.calcite.rel.core.Filter;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexOver;
import org.apache.calcite.rex.RexSubQuery;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;

/**
 * Gives a nondeterministic call in the SQL text one value per row. BETWEEN, simple CASE, macros,
 * aliases and other constructs copy their operands, and each copy would have a different value.
 * This rule computes such a call as a column, which all copies read. Later rules keep the column,
 * because its expression is not {@linkplain ExpressionTraits#isMovable movable}.
 *
 * <pre>
 * Filter(a = 1 AND rand() BETWEEN b AND c)       Project(fields of the input)
 *   input                                    →     Filter($3 &gt;= b AND $3 &lt;= c)
 *                                                    Project(fields, rand())
 *                                                      Filter(a = 1)
 *                                                        input
 * </pre>
 */
public final class NondeterministicCallExtraction {
  private NondeterministicCallExtraction() {}

  public static RelNode apply(RelNode rel) {
    if (!containsCall(rel)) {
      return rel;
    }
    RelNode withAliasColumns =
        BottomUpRewriter.rewrite(rel, NondeterministicCallExtraction::extractAliasedCalls);
    return BottomUpRewriter.rewrite(withAliasColumns, NondeterministicCallExtraction::rewriteNode);
  }

  private static boolean containsCall(RelNode rel) {
    for (RexCall call : RexWalk.callsOf(rel)) {
      if (call instanceof RexSubQuery subQuery
          ? containsCall(subQuery.rel)
          : !(call instanceof RexOver)
              && NondeterministicCalls.isNondeterministicScalarCall(call)) {
        return true;
      }
    }
    return rel.getInputs().stream().anyMatch(NondeterministicCallExtraction::containsCall);
  }

  /** Extracts the calls that HAVING or QUALIFY shares with the SELECT list through an alias. */
  private static RelNode extractAliasedCalls(RelNode rel) {
    if (!(rel instanceof Project project && project.getInput() instanceof Filter filter)) {
      return rel;
    }
    NondeterministicCalls inSelectList = findCalls(rel, project.getProjects());
    NondeterministicCalls inCondition = findCalls(rel, List.of(filter.getCondition()));
    if (inCondition.findFirst(inSelectList::contains).isEmpty()) {
      return rel;
    }
    List<RexNode> expressions = new ArrayList<>(List.of(filter.getCondition()));
    expressions.addAll(project.getProjects());
    NondeterministicColumns columns =
        new NondeterministicColumns(filter.getInput(), filter.getVariablesSet());
    List<RexNode> replaced =
        columns.appendFilterCallResults(
            expressions, call -> inCondition.contains(call) && inSelectList.contains(call));
    return project.copy(
        project.getTraitSet(),
        filter.copy(filter.getTraitSet(), columns.rel(), replaced.get(0)),
        replaced.subList(1, replaced.size()),
        project.getRowType());
  }

  private static RelNode rewriteNode(RelNode rel) {
    if (rel instanceof Project project) {
      return rewriteProject(project);
    }
    if (rel instanceof Filter filter) {
      return rewriteFilter(filter);
    }
    return rel instanceof Join join ? rewriteJoin(join) : rel;
  }

  private static RelNode rewriteProject(Project project) {
    NondeterministicCalls calls = findCalls(project, project.getProjects());
    if (calls.findFirst(calls::needsColumn).isEmpty()) {
      return project;
    }
    NondeterministicColumns columns =
        new NondeterministicColumns(project.getInput(), project.getVariablesSet());
    List<RexNode> replaced = columns.appendCallResults(project.getProjects(), calls::needsColumn);
    return project.copy(project.getTraitSet(), columns.rel(), replaced, project.getRowType());
  }

  private static RelNode rewriteFilter(Filter filter) {
    NondeterministicCalls calls = findCalls(filter, List.of(filter.getCondition()));
    if (calls.findFirst(calls::needsColumn).isEmpty()) {
      return filter;
    }
    Conjuncts conjuncts = Conjuncts.split(filter.getCondition());
    return filterWithColumns(
        RelNodes.filter(filter.getInput(), conjuncts.below()),
        conjuncts.above(),
        calls,
        filter.getVariablesSet());
  }

  /**
   * The conjuncts of a condition, by their place relative to the new columns. Conjuncts below the
   * columns can prune partitions or serve as join keys. Correlated conjuncts stay above the
   * columns, because a subquery becomes a simple join only if its topmost filter holds the
   * correlation.
   */
  private record Conjuncts(List<RexNode> below, List<RexNode> above) {
    static Conjuncts split(RexNode condition) {
      List<RexNode> below = new ArrayList<>();
      List<RexNode> above = new ArrayList<>();
      for (RexNode conjunct : RelOptUtil.conjunctions(condition)) {
        boolean isBelow =
            ExpressionTraits.isMovable(conjunct) && !RexUtil.containsCorrelation(conjunct);
        (isBelow ? below : above).add(conjunct);
      }
      return new Conjuncts(below, above);
    }
  }

  private static RelNode filterWithColumns(
      RelNode input,
      List<RexNode> conjuncts,
      NondeterministicCalls calls,
      Set<CorrelationId> variables) {
    // Leading conjuncts guard the calls as a filter, in which a subquery can become a semi join.
    List<RexNode> leading =
        conjuncts.stream()
            .takeWhile(each ->
                !RexUtil.containsCorrelation(each)
                    && findCalls(input, List.of(each)).findFirst(calls::needsColumn).isEmpty())
            .toList();
    List<RexNode> remaining = conjuncts.subList(leading.size(), conjuncts.size());
    NondeterministicColumns columns =
        new NondeterministicColumns(RelNodes.filter(input, leading, variables), variables);
    // Calcite's RexUtil.composeConjunction is not used, because it removes duplicate conditions.
    // Two written conditions such as rand() < 0.5 are independent, and must both stay.
    RexNode condition =
        remaining.size() == 1
            ? remaining.get(0)
            : input.getCluster().getRexBuilder().makeCall(SqlStdOperatorTable.AND, remaining);
    List<RexNode> replaced =
        columns.appendFilterCallResults(List.of(condition), calls::needsColumn);
    return RelNodes.projectFields(
        RelNodes.filter(columns.rel(), replaced, variables),
        IntStream.range(0, fieldCount(input)).boxed().toList());
  }

  /**
   * Moves calls out of a join condition. An inner join computes a call above the join, for each
   * pair of rows. Other joins need the result to decide which rows match, so they compute the call
   * on an input; see {@link JoinCallColumn}. As in {@link UserFunctionExtraction}, all joins prefer
   * an input for user-defined functions.
   */
  private static RelNode rewriteJoin(Join join) {
    NondeterministicCalls calls = findCalls(join, List.of(join.getCondition()));
    boolean isInner = join.getJoinType() == JoinRelType.INNER;
    Optional<RexCall> callForInput =
        calls.findFirst(call ->
            calls.needsColumn(call)
                && (!isInner || call.getOperator() instanceof UserSqlFunction)
                && JoinCallColumn.readsOneInput(call, join));
    if (callForInput.isPresent()) {
      return new JoinCallColumn(join)
          .extract(callForInput.get(), NondeterministicCallExtraction::rewriteNode);
    }
    Optional<RexCall> callForPairs = calls.findFirst(calls::needsColumn);
    if (callForPairs.isEmpty()) {
      return join;
    }
    if (!isInner) {
      throw JoinCallColumn.notPerPairError(callForPairs.get());
    }
    Conjuncts conjuncts = Conjuncts.split(join.getCondition());
    RelNode pairs =
        RelNodes.join(join.getLeft(), join.getRight(), conjuncts.below(), JoinRelType.INNER);
    return filterWithColumns(pairs, conjuncts.above(), calls, join.getVariablesSet());
  }

  private static NondeterministicCalls findCalls(RelNode rel, List<RexNode> expressions) {
    return new NondeterministicCalls(rel.getCluster().getRexBuilder(), expressions);
  }

  private static int fieldCount(RelNode rel) {
    return rel.getRowType().getFieldCount();
  }
}
