package io.nyala.planner.rule.function;

import io.nyala.planner.logical.ReferencedFields;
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
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.rex.RexSubQuery;
import org.apache.calcite.rex.RexUtil;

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

  /** Returns whether a column of the projection contains a nondeterministic scalar call. */
  public static boolean computesCall(Project project) {
    return findCalls(project, project.getProjects()).findFirst(call -> true).isPresent();
  }

  private static boolean containsCall(RelNode rel) {
    boolean[] found = {false};
    rel.accept(
        new RexShuttle() {
          @Override
          public RexNode visitCall(RexCall call) {
            found[0] |= NondeterministicCalls.isNondeterministicScalarCall(call);
            return super.visitCall(call);
          }

          @Override
          public RexNode visitSubQuery(RexSubQuery subQuery) {
            found[0] |= containsCall(subQuery.rel);
            return super.visitSubQuery(subQuery);
          }
        });
    for (RelNode input : rel.getInputs()) {
      found[0] |= containsCall(input);
    }
    return found[0];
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
        columns.appendCallResults(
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
    NondeterministicColumns columns = new NondeterministicColumns(input, variables);
    List<RexNode> replaced = columns.appendCallResults(conjuncts, calls::needsColumn);
    return RelNodes.projectFields(
        RelNodes.filter(columns.rel(), replaced, variables),
        IntStream.range(0, fieldCount(input)).boxed().toList());
  }

  /**
   * Moves calls out of a join condition. An inner join computes a call above the join, for each
   * pair of rows. Other joins need the result to decide which rows match, so they compute the call
   * on one input. As in {@link UserFunctionExtraction}, all joins prefer an input for user-defined
   * functions.
   */
  private static RelNode rewriteJoin(Join join) {
    NondeterministicCalls calls = findCalls(join, List.of(join.getCondition()));
    boolean isInner = join.getJoinType() == JoinRelType.INNER;
    Optional<RexCall> callForInput =
        calls.findFirst(
            call ->
                calls.needsColumn(call)
                    && (!isInner || call.getOperator() instanceof UserSqlFunction)
                    && readsOneInput(call, join));
    if (callForInput.isPresent()) {
      return computeOnInput(join, callForInput.get());
    }
    if (!isInner || calls.findFirst(calls::needsColumn).isEmpty()) {
      return join;
    }
    Conjuncts conjuncts = Conjuncts.split(join.getCondition());
    RelNode pairs =
        RelNodes.join(join.getLeft(), join.getRight(), conjuncts.below(), JoinRelType.INNER);
    return filterWithColumns(pairs, conjuncts.above(), calls, join.getVariablesSet());
  }

  private static boolean readsOneInput(RexCall call, Join join) {
    ReferencedFields fields = ReferencedFields.of(call);
    int leftCount = fieldCount(join.getLeft());
    return fields.areAllBelow(leftCount) || fields.areAllAtLeast(leftCount);
  }

  /**
   * Computes a call on the join input that provides the call's arguments. A call that reads no
   * column is computed on the right input of a RIGHT join, and on the left input of other joins.
   */
  private static RelNode computeOnInput(Join join, RexCall call) {
    int leftCount = fieldCount(join.getLeft());
    ReferencedFields fields = ReferencedFields.of(call);
    boolean isOnLeft =
        fields.isEmpty() ? join.getJoinType() != JoinRelType.RIGHT : fields.areAllBelow(leftCount);
    int column = isOnLeft ? leftCount : leftCount + fieldCount(join.getRight());
    RexNode condition =
        RexUtil.shift(join.getCondition(), column, 1)
            .accept(
                new RexShuttle() {
                  @Override
                  @SuppressWarnings(
                      "ReferenceEquality") // the operator instance identifies a written call
                  public RexNode visitCall(RexCall other) {
                    return other.getOperator() == call.getOperator()
                        ? new RexInputRef(column, call.getType())
                        : super.visitCall(other);
                  }
                });
    RelNode left = isOnLeft ? appendCall(join.getLeft(), call) : join.getLeft();
    RelNode right =
        isOnLeft ? join.getRight() : appendCall(join.getRight(), RexUtil.shift(call, -leftCount));
    Join widened =
        join.copy(
            join.getTraitSet(), condition, left, right, join.getJoinType(), join.isSemiJoinDone());
    return RelNodes.projectFields(
        rewriteJoin(widened),
        IntStream.range(0, fieldCount(join)).mapToObj(i -> i < column ? i : i + 1).toList());
  }

  private static RelNode appendCall(RelNode input, RexNode call) {
    return rewriteNode(NondeterministicColumns.appendFields(input, List.of(call), Set.of()));
  }

  private static NondeterministicCalls findCalls(RelNode rel, List<RexNode> expressions) {
    return new NondeterministicCalls(rel.getCluster().getRexBuilder(), expressions);
  }

  private static int fieldCount(RelNode rel) {
    return rel.getRowType().getFieldCount();
  }
}
