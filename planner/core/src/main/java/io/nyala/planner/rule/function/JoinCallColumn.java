package io.nyala.planner.rule.function;

import io.nyala.planner.logical.NyalaFunction;
import io.nyala.planner.logical.ReferencedFields;
import io.nyala.planner.logical.RelClusters;
import io.nyala.planner.logical.RelTypes;
import io.nyala.planner.logical.RexWalk;
import io.nyala.planner.logical.SharedRows;
import io.nyala.planner.rule.ExpressionTraits;
import io.nyala.planner.rule.Leakproof;
import io.nyala.planner.rule.RelNodes;
import io.nyala.planner.rule.UnstableRows;
import io.nyala.semantics.builtin.BuiltInFunctions;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.type.DataType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.SqlKind;

/**
 * Moves a nondeterministic call from a join condition into a column of the input that provides the
 * call's arguments. A call that reads no column is computed on the right input of a RIGHT join, and
 * on the left input of other joins. For a built-in function, the other input gets a random column
 * too, and the condition mixes the two columns into one value for each pair of rows.
 *
 * <p>If the arguments of a built-in function can fail and its guard reads the other input, a mark
 * join finds the rows that need the call:
 *
 * <pre>
 *   LeftJoin(l.k = r.k AND rand(f(l.a)) BETWEEN …)     LeftJoin(l.k = r.k AND mix(c, d) BETWEEN …)
 *     l                                             →    Project(l.*, c = if(mark, rand(f(l.a))))
 *     r                                                    MarkJoin(l.k = r.k, l, r)
 *                                                        Project(r.*, d = rand(1))
 * </pre>
 */
final class JoinCallColumn {
  private final Join join;
  private final int leftCount;
  private final int rightCount;
  private final CallGuards guards;

  JoinCallColumn(Join join) {
    this.join = join;
    this.leftCount = join.getLeft().getRowType().getFieldCount();
    this.rightCount = join.getRight().getRowType().getFieldCount();
    this.guards = new CallGuards(join.getCluster().getRexBuilder());
    List<RexNode> conjuncts = new ArrayList<>(RelOptUtil.conjunctions(join.getCondition()));
    conjuncts.sort(Comparator.comparing(conjunct -> !canBeTestedFirst(conjunct)));
    guards.collectConjuncts(conjuncts);
  }

  /**
   * Returns whether a conjunct is a join key or cannot fail, so that its position is irrelevant.
   */
  private boolean canBeTestedFirst(RexNode conjunct) {
    boolean isKey =
        conjunct.isA(SqlKind.EQUALS)
            && !readsOneInput((RexCall) conjunct, join)
            && ((RexCall) conjunct)
                .getOperands().stream()
                    .allMatch(each -> readsOnly(each, true) || readsOnly(each, false));
    return ExpressionTraits.isMovable(conjunct) && (isKey || Leakproof.isLeakproof(conjunct));
  }

  static boolean readsOneInput(RexCall call, Join join) {
    ReferencedFields fields = ReferencedFields.of(call);
    int leftCount = join.getLeft().getRowType().getFieldCount();
    return fields.areAllBelow(leftCount) || fields.areAllAtLeast(leftCount);
  }

  /**
   * Extracts the call, or else the first call that its guard needs as a column.
   *
   * @param extractRemaining extracts the remaining calls from a new join or projection
   * @return a tree with the fields of the original join
   */
  RelNode extract(RexCall selected, UnaryOperator<RelNode> extractRemaining) {
    RexCall call =
        guards.prerequisites(selected).stream()
            .filter(each ->
                needsExactGuard(selected)
                    && NondeterministicCalls.isNondeterministicScalarCall(each)
                    && readsOneInput(each, join))
            .findFirst()
            .orElse(selected);
    ReferencedFields fields = ReferencedFields.of(call);
    boolean isOnLeft =
        fields.isEmpty() ? join.getJoinType() != JoinRelType.RIGHT : fields.areAllBelow(leftCount);
    boolean isPerPair = call.getOperator() instanceof NyalaFunction;
    int column = isOnLeft || isPerPair ? leftCount : leftCount + rightCount;
    RexNode value = isPerPair ? valueOfPair(call) : new RexInputRef(column, call.getType());
    RexNode condition =
        RexUtil.shift(join.getCondition(), column, 1)
            .accept(
                RexWalk.replacing(
                    RexCall.class,
                    other -> NondeterministicCalls.isCopy(other, call) ? value : null));
    Inputs inputs = appendCall(call, isOnLeft);
    RelNode withCall = extractRemaining.apply(inputs.withCall());
    RelNode other = isPerPair ? withRandomColumn(inputs.other(), call) : inputs.other();
    Join widened =
        join.copy(
            join.getTraitSet(),
            condition,
            isOnLeft ? withCall : other,
            isOnLeft ? other : withCall,
            join.getJoinType(),
            join.isSemiJoinDone());
    return RelNodes.projectFields(
        extractRemaining.apply(widened),
        IntStream.range(0, join.getRowType().getFieldCount())
            .mapToObj(i -> i < column ? i : i + 1)
            .toList());
  }

  /** Mixes the last columns of the two widened inputs. */
  private RexNode valueOfPair(RexCall call) {
    if (!RelTypes.toDataType(call.getType()).equals(DataType.DOUBLE)) {
      throw notPerPairError(call);
    }
    return builtIn(
        "$$pair_rand",
        List.of(
            new RexInputRef(leftCount, call.getType()),
            new RexInputRef(leftCount + 1 + rightCount, call.getType())));
  }

  /** The column has a seed if the call has one, so that the call stays repeatable. */
  private RelNode withRandomColumn(RelNode input, RexCall call) {
    List<RexNode> seed =
        call.getOperands().isEmpty()
            ? List.of()
            : List.of(RelClusters.rexBuilder(join.getCluster()).literal(1L, DataType.BIGINT));
    return NondeterministicColumns.appendFields(input, List.of(builtIn("rand", seed)), Set.of());
  }

  private RexNode builtIn(String name, List<RexNode> arguments) {
    List<DataType> types =
        arguments.stream().map(argument -> RelTypes.toDataType(argument.getType())).toList();
    return join.getCluster()
        .getRexBuilder()
        .makeCall(
            new NyalaFunction(BuiltInFunctions.registry().get(name).resolve(types)), arguments);
  }

  static NyalaException notPerPairError(RexCall call) {
    return new NyalaException(
        ErrorCode.NOT_SUPPORTED,
        "The condition of an outer or semi join uses one result of "
            + call.getOperator().getName()
            + " several times, as BETWEEN and IN do, and cannot compute it once for each pair of rows. Compute the call as a column of one input, in a subquery");
  }

  /** Excludes user-defined functions, which run before the join even if they are not copied. */
  private static boolean needsExactGuard(RexCall call) {
    return call.getOperator() instanceof NyalaFunction && CallGuards.canFail(call);
  }

  private record Inputs(RelNode withCall, RelNode other) {}

  private Inputs appendCall(RexCall call, boolean isOnLeft) {
    RelNode input = isOnLeft ? join.getLeft() : join.getRight();
    RelNode other = isOnLeft ? join.getRight() : join.getLeft();
    boolean canReadOther = needsExactGuard(call) && RelOptUtil.getVariablesUsed(join).isEmpty();
    RexNode condition = guards.condition(call, each -> canReadOther || readsOnly(each, isOnLeft));
    if (readsOnly(condition, isOnLeft)) {
      RexNode guarded = withInputFirst(guards.guard(condition, call), isOnLeft);
      return new Inputs(
          NondeterministicColumns.appendFields(input, List.of(guarded), Set.of()), other);
    }
    RelNode stableOther = UnstableRows.containsUnstableNode(other) ? new SharedRows(other) : other;
    RelNode marked =
        RelNodes.join(
            input,
            stableOther,
            toJoinConjuncts(withInputFirst(condition, isOnLeft)),
            JoinRelType.LEFT_MARK);
    List<RexNode> fields = new ArrayList<>(RelNodes.fieldReferences(input));
    fields.add(
        guards.guard(
            RelNodes.fieldReference(marked, fields.size()), withInputFirst(call, isOnLeft)));
    return new Inputs(
        RelNodes.project(marked, fields, marked.getRowType().getFieldNames()), stableOther);
  }

  /**
   * Splits a guard into conjuncts, and removes IS TRUE from equalities so that they can be keys.
   */
  private static List<RexNode> toJoinConjuncts(RexNode condition) {
    List<RexNode> conjuncts = new ArrayList<>();
    for (RexNode conjunct : RelOptUtil.conjunctions(condition)) {
      RexNode tested =
          conjunct.isA(SqlKind.IS_TRUE) ? ((RexCall) conjunct).getOperands().get(0) : conjunct;
      conjuncts.add(tested.isA(SqlKind.EQUALS) ? tested : conjunct);
    }
    return conjuncts;
  }

  private boolean readsOnly(RexNode expression, boolean isOnLeft) {
    ReferencedFields fields = ReferencedFields.of(expression);
    return isOnLeft ? fields.areAllBelow(leftCount) : fields.areAllAtLeast(leftCount);
  }

  /** Renumbers the fields of the join so that the input with the call comes first. */
  private RexNode withInputFirst(RexNode expression, boolean isOnLeft) {
    return isOnLeft
        ? expression
        : RelNodes.remapFields(expression, i -> i < leftCount ? i + rightCount : i - leftCount);
  }
}
