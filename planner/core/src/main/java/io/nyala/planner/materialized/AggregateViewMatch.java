package io.nyala.planner.materialized;

import io.nyala.planner.logical.HiveRexBuilder;
import io.nyala.planner.logical.RelClusters;
import io.nyala.planner.logical.RelTypes;
import io.nyala.planner.rule.ExpressionTraits;
import io.nyala.planner.rule.RelNodes;
import io.nyala.planner.rule.aggregate.AverageRewrite;
import io.nyala.planner.rule.aggregate.PartialSums;
import io.nyala.spi.type.DataType;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.calcite.rel.RelCollations;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Aggregate;
import org.apache.calcite.rel.core.AggregateCall;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rel.logical.LogicalAggregate;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.sql.SqlAggFunction;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.apache.calcite.util.ImmutableBitSet;
import org.jspecify.annotations.Nullable;

/**
 * Replaces an aggregate over inner joins by a materialized view whose query is also an aggregate
 * over inner joins.
 *
 * <pre>
 *   query   group by a; sum(x), count(*)        over t ⋈ w where t.b = w.b
 *   view    group by a, b; sum(x) s, count(*) c over t
 *     →     group by a; sum(s), sum(c)          over view ⋈ w where view.b = w.b
 * </pre>
 *
 * <p>The query can have additional joins and conditions that the view lacks. If these joins and
 * conditions use a column of the view, that column must be a grouping key. Each row of the view
 * stands for a group of original rows. A condition on grouping keys holds either for all rows of a
 * group or for none. A join on grouping keys repeats all rows of a group equally often. Such
 * conditions and joins can therefore be applied to the view's row instead of the original rows.
 *
 * <p>A group can combine key values that are equal yet distinguishable, such as 0.0 and -0.0. The
 * view stores only one of these values. The view is therefore used only if the query's conditions
 * give the same result for all such values.
 *
 * <p>If the view has the same groups as the query, nothing is aggregated again, and the query can
 * use any aggregate function whose result the view stores.
 */
final class AggregateViewMatch {
  private final RelNode viewScan;
  private final Aggregate viewAggregate;
  private final JoinBlock viewJoinBlock;

  /**
   * Maps each output field of the view's aggregate to its position in {@link #viewScan}. The
   * position is -1 if the view does not store the field, or if the field's value can change when it
   * is written to the view's table.
   */
  private final int[] scanFieldByAggregateField;

  private AggregateViewMatch(
      RelNode viewScan, Aggregate viewAggregate, int[] scanFieldByAggregateField) {
    this.viewScan = viewScan;
    this.viewAggregate = viewAggregate;
    this.viewJoinBlock = JoinBlock.of(viewAggregate.getInput());
    this.scanFieldByAggregateField = scanFieldByAggregateField;
  }

  /**
   * @param scan the scan of the table that stores the view's rows
   * @param query the view's defining query, which has the same fields as {@code scan}
   * @param lossyFields fields of the scan that must not be read, because their values can change
   *     when they are written to the view's table; see {@link MaterializedViewCandidate}
   * @return empty unless the view's query is an aggregate without grouping sets, optionally with
   *     projections on top
   */
  static Optional<AggregateViewMatch> of(RelNode scan, RelNode query, Set<Integer> lossyFields) {
    RelNode current = query;
    List<RexNode> fields = RelNodes.fieldReferences(query);
    while (current instanceof Project project) {
      if (!fields.stream()
          .allMatch(field -> RelNodes.isSubstitutionSmall(field, project.getProjects()))) {
        return Optional.empty();
      }
      fields =
          fields.stream().map(field -> RelNodes.substitute(field, project.getProjects())).toList();
      current = project.getInput();
    }
    if (!(current instanceof Aggregate aggregate)
        || aggregate.getGroupType() != Aggregate.Group.SIMPLE) {
      return Optional.empty();
    }
    int[] scanFields = new int[aggregate.getRowType().getFieldCount()];
    java.util.Arrays.fill(scanFields, -1);
    for (int i = 0; i < fields.size(); i++) {
      if (fields.get(i) instanceof RexInputRef reference && !lossyFields.contains(i)) {
        scanFields[reference.getIndex()] = i;
      }
    }
    return Optional.of(new AggregateViewMatch(scan, aggregate, scanFields));
  }

  /**
   * Returns all alternative trees that compute the query's aggregate from the view. Each tree has
   * the same fields as the aggregate.
   */
  List<RelNode> findReplacements(Aggregate query) {
    // If the input is empty, a view without grouping keys still has one row. A query with grouping
    // keys must then return no rows, so it cannot use that view.
    boolean differsOnEmptyInput = viewAggregate.getGroupCount() == 0 && query.getGroupCount() > 0;
    if (query.getGroupType() != Aggregate.Group.SIMPLE || differsOnEmptyInput) {
      return List.of();
    }
    List<@Nullable RexNode> columns = new ArrayList<>();
    for (int i = 0; i < viewScan.getRowType().getFieldCount(); i++) {
      columns.add(null);
    }
    List<Integer> keys = viewAggregate.getGroupSet().toList();
    for (int i = 0; i < keys.size(); i++) {
      if (scanFieldByAggregateField[i] >= 0) {
        columns.set(scanFieldByAggregateField[i], viewJoinBlock.outputs().get(keys.get(i)));
      }
    }
    List<RelNode> found = new ArrayList<>();
    JoinBlock input = JoinBlock.of(query.getInput());
    for (JoinBlockMatch match : JoinBlockMatch.find(viewJoinBlock, input, viewScan, columns)) {
      new ReplacementBuilder(query, input, match).build().ifPresent(found::add);
    }
    return found;
  }

  /**
   * Builds one tree that computes the query's aggregate from the view, for one way of matching the
   * view's tables with the query's tables.
   */
  private final class ReplacementBuilder {
    private final Aggregate queryAggregate;
    private final JoinBlock queryJoinBlock;
    private final JoinBlockMatch joinMatch;
    private final ColumnEqualities queryEqualities;
    private final HiveRexBuilder builder;

    /**
     * The input columns of the aggregate that regroups the view's rows: its grouping keys, then the
     * arguments of its calls.
     */
    private final List<RexNode> aggregateInputColumns = new ArrayList<>();

    private final List<AggregateCall> calls = new ArrayList<>();

    ReplacementBuilder(
        Aggregate queryAggregate, JoinBlock queryJoinBlock, JoinBlockMatch joinMatch) {
      this.queryAggregate = queryAggregate;
      this.queryJoinBlock = queryJoinBlock;
      this.joinMatch = joinMatch;
      this.queryEqualities = joinMatch.queryColumnEqualities();
      this.builder = RelClusters.rexBuilder(queryAggregate.getCluster());
    }

    Optional<RelNode> build() {
      Optional<RelNode> rows = joinMatch.buildRows(ExpressionTraits::hasEqualResultsForEqualInputs);
      if (rows.isEmpty()) {
        return Optional.empty();
      }
      for (int key : queryAggregate.getGroupSet()) {
        Optional<RexNode> expressed = expressOverView(key);
        if (expressed.isEmpty()) {
          return Optional.empty();
        }
        aggregateInputColumns.add(expressed.get());
      }
      return hasSameGroupsAsView() ? readWithoutRegrouping(rows.get()) : regroup(rows.get());
    }

    /**
     * Rewrites an input field of the query's aggregate to use the view's grouping keys instead of
     * the view's tables. Returns empty if that is not possible.
     */
    private Optional<RexNode> expressOverView(int field) {
      return joinMatch
          .expressOverView(queryJoinBlock.outputs().get(field))
          .filter(ExpressionTraits::hasEqualResultsForEqualInputs);
    }

    /** Returns whether each row of the view is exactly one group of the query. */
    private boolean hasSameGroupsAsView() {
      if (!joinMatch.coversAllTables()) {
        return false;
      }
      if (queryAggregate.getGroupCount() == 0) {
        return viewAggregate.getGroupCount() == 0 && joinMatch.viewHasExactlyQueryRows();
      }
      List<RexNode> queryKeys = new ArrayList<>();
      for (int key : queryAggregate.getGroupSet()) {
        queryKeys.add(queryEqualities.canonicalize(queryJoinBlock.outputs().get(key)));
      }
      return canonicalViewKeys().stream().allMatch(queryKeys::contains);
    }

    private List<RexNode> canonicalViewKeys() {
      List<RexNode> keys = new ArrayList<>();
      for (int key : viewAggregate.getGroupSet()) {
        keys.add(
            queryEqualities.canonicalize(
                joinMatch.toQueryExpression(viewJoinBlock.outputs().get(key))));
      }
      return keys;
    }

    private Optional<RelNode> readWithoutRegrouping(RelNode rows) {
      List<RexNode> outputs = new ArrayList<>(aggregateInputColumns);
      for (AggregateCall call : queryAggregate.getAggCallList()) {
        Optional<RexNode> value =
            findViewColumnForAggregate(call, call.getAggregation())
                .or(() -> computeAverage(call, false));
        if (value.isEmpty()) {
          return Optional.empty();
        }
        outputs.add(value.get());
      }
      return Optional.of(JoinBlockMatch.projectToReplacedFields(rows, outputs, queryAggregate));
    }

    /**
     * Returns the view's column that stores the result of {@code function} for the arguments of
     * {@code queryCall}. Returns empty if the view has no such column.
     */
    private Optional<RexNode> findViewColumnForAggregate(
        AggregateCall queryCall, SqlAggFunction function) {
      List<RexNode> values = canonicalArguments(queryCall);
      for (int i = 0; i < viewAggregate.getAggCallList().size(); i++) {
        AggregateCall call = viewAggregate.getAggCallList().get(i);
        int field = scanFieldByAggregateField[viewAggregate.getGroupCount() + i];
        if (field >= 0
            && call.getAggregation().equals(function)
            && call.isDistinct() == queryCall.isDistinct()
            && hasNoModifiers(call)
            && hasNoModifiers(queryCall)
            && values.equals(
                call.getArgList().stream()
                    .map(viewJoinBlock.outputs()::get)
                    .map(joinMatch::toQueryExpression)
                    .map(queryEqualities::canonicalize)
                    .toList())) {
          return Optional.of(RelNodes.fieldReference(viewScan, field));
        }
      }
      return Optional.empty();
    }

    private List<RexNode> canonicalArguments(AggregateCall call) {
      return call.getArgList().stream()
          .map(queryJoinBlock.outputs()::get)
          .map(queryEqualities::canonicalize)
          .toList();
    }

    /** Aggregates the view's rows again, by the grouping keys of the query. */
    private Optional<RelNode> regroup(RelNode rows) {
      List<RexNode> results = new ArrayList<>();
      int keys = queryAggregate.getGroupCount();
      for (AggregateCall call : queryAggregate.getAggCallList()) {
        Optional<RexNode> result = rollUpCall(call);
        if (result.isEmpty()) {
          return Optional.empty();
        }
        results.add(result.get());
      }
      List<String> names = new ArrayList<>();
      for (int i = 0; i < aggregateInputColumns.size(); i++) {
        names.add("$f" + i);
      }
      if (aggregateInputColumns.isEmpty()) {
        // The following projection would have no columns, which plans cannot represent.
        return Optional.empty();
      }
      RelNode projected = RelNodes.project(rows, aggregateInputColumns, names);
      ImmutableBitSet groups = ImmutableBitSet.range(keys);
      RelNode grouped =
          LogicalAggregate.create(projected, List.of(), groups, List.of(groups), calls);
      List<RexNode> outputs = new ArrayList<>(RelNodes.fieldReferences(grouped).subList(0, keys));
      outputs.addAll(results);
      return Optional.of(JoinBlockMatch.projectToReplacedFields(grouped, outputs, queryAggregate));
    }

    /**
     * Computes an aggregate call of the query by merging several groups of the view. Returns an
     * expression over the output of the new aggregate that merges these groups; empty if the call
     * cannot be computed from the view.
     */
    private Optional<RexNode> rollUpCall(AggregateCall call) {
      if (!hasNoModifiers(call)) {
        return Optional.empty();
      }
      SqlKind kind = call.getAggregation().getKind();
      boolean ignoresDuplicates = call.isDistinct() || kind == SqlKind.MIN || kind == SqlKind.MAX;
      if (ignoresDuplicates) {
        Optional<RexNode> overKeys = computeFromViewGroupingKeys(call);
        if (overKeys.isPresent()) {
          return overKeys;
        }
      }
      if (call.isDistinct()) {
        return Optional.empty();
      }
      return switch (kind) {
        case SUM -> rollUpSum(call);
        case MIN, MAX ->
            findViewColumnForAggregate(call, call.getAggregation())
                .map(value -> addRegroupingCall(call.getAggregation(), value, call.getType()));
        case COUNT ->
            findViewColumnForAggregate(call, call.getAggregation()).map(this::rollUpCount);
        default -> computeAverage(call, true);
      };
    }

    /**
     * Adds up the sums of the view's groups. A stored decimal sum is NULL in two cases: the sum
     * overflowed, or its group had no values. If an overflow is possible, the view must therefore
     * also store a count, to tell the two cases apart; see {@link PartialSums}.
     */
    private Optional<RexNode> rollUpSum(AggregateCall call) {
      Optional<RexNode> parts = findViewColumnForAggregate(call, SqlStdOperatorTable.SUM);
      if (!PartialSums.mayOverflow(queryJoinBlock.outputs().get(call.getArgList().get(0)))) {
        return parts.map(part -> addRegroupingCall(SqlStdOperatorTable.SUM, part, part.getType()));
      }
      Optional<RexNode> counts = findViewColumnForAggregate(call, SqlStdOperatorTable.COUNT);
      if (parts.isEmpty() || counts.isEmpty()) {
        return Optional.empty();
      }
      RexNode overflowedCount = PartialSums.countIfOverflowed(builder, parts.get(), counts.get());
      return Optional.of(
          PartialSums.buildTotalSum(
              builder,
              addRegroupingCall(SqlStdOperatorTable.SUM, parts.get(), parts.get().getType()),
              addRegroupingCall(
                  SqlStdOperatorTable.MAX, overflowedCount, overflowedCount.getType())));
    }

    /**
     * Adds up the counts of the view's groups. If there are no groups to add up, the result is 0
     * instead of NULL.
     */
    private RexNode rollUpCount(RexNode counts) {
      RexNode sum = addRegroupingCall(SqlStdOperatorTable.SUM, counts, counts.getType());
      return queryAggregate.getGroupCount() > 0
          ? sum
          : builder.makeCall(
              SqlStdOperatorTable.COALESCE,
              sum,
              builder.makeExactLiteral(BigDecimal.ZERO, asNotNullType(sum.getType())));
    }

    private RelDataType asNotNullType(RelDataType type) {
      return builder.getTypeFactory().createTypeWithNullability(type, false);
    }

    /**
     * Computes an aggregate call whose arguments depend only on grouping keys of the view. This
     * works only for calls that ignore duplicate values: MIN, MAX and calls with DISTINCT.
     */
    private Optional<RexNode> computeFromViewGroupingKeys(AggregateCall call) {
      List<Integer> positions = new ArrayList<>();
      for (int argument : call.getArgList()) {
        Optional<RexNode> expressed = expressOverView(argument);
        if (expressed.isEmpty()) {
          return Optional.empty();
        }
        positions.add(aggregateInputColumns.size());
        aggregateInputColumns.add(expressed.get());
      }
      if (positions.isEmpty()) {
        return Optional.empty();
      }
      calls.add(call.withArgList(positions));
      return Optional.of(referenceToLastAddedCall(call.getType()));
    }

    /**
     * Adds a call to the aggregate that regroups the view's rows, and returns a reference to the
     * call's result.
     */
    private RexNode addRegroupingCall(SqlAggFunction function, RexNode value, RelDataType type) {
      aggregateInputColumns.add(value);
      RelDataType result =
          function.getKind() == SqlKind.SUM
              ? queryAggregate
                  .getCluster()
                  .getTypeFactory()
                  .getTypeSystem()
                  .deriveSumType(builder.getTypeFactory(), value.getType())
              : builder.getTypeFactory().createTypeWithNullability(type, true);
      calls.add(
          AggregateCall.create(
              SqlParserPos.ZERO,
              function,
              false,
              false,
              false,
              List.of(),
              List.of(aggregateInputColumns.size() - 1),
              -1,
              null,
              RelCollations.EMPTY,
              result,
              null));
      return referenceToLastAddedCall(result);
    }

    private RexNode referenceToLastAddedCall(RelDataType type) {
      return new RexInputRef(queryAggregate.getGroupCount() + calls.size() - 1, type);
    }

    /**
     * Computes AVG as the quotient of SUM and COUNT. Returns empty unless the view stores both the
     * sum and the count. Also returns empty for decimals of high precision, because their quotient
     * would have too few decimal places to equal the result of AVG.
     *
     * @param needsRollUp whether the sums and counts of several groups of the view have to be added
     *     up
     */
    private Optional<RexNode> computeAverage(AggregateCall call, boolean needsRollUp) {
      if (!AverageRewrite.isAverage(call)) {
        return Optional.empty();
      }
      Optional<RexNode> sums = findViewColumnForAggregate(call, SqlStdOperatorTable.SUM);
      Optional<RexNode> counts = findViewColumnForAggregate(call, SqlStdOperatorTable.COUNT);
      if (sums.isEmpty() || counts.isEmpty()) {
        return Optional.empty();
      }
      DataType type = RelTypes.toDataType(call.getType());
      RexNode sum = sums.get();
      RexNode count = counts.get();
      if (needsRollUp) {
        DataType sumType = RelTypes.toDataType(sum.getType());
        sum = builder.cast(addRegroupingCall(SqlStdOperatorTable.SUM, sum, sum.getType()), sumType);
        count = addRegroupingCall(SqlStdOperatorTable.SUM, count, count.getType());
      }
      return AverageRewrite.buildQuotient(builder, sum, count, type);
    }
  }

  /**
   * Returns whether a call is not approximate and has no FILTER, IGNORE NULLS or WITHIN GROUP
   * clause.
   */
  private static boolean hasNoModifiers(AggregateCall call) {
    return call.filterArg < 0
        && !call.isApproximate()
        && !call.ignoreNulls()
        && call.getCollation().getFieldCollations().isEmpty();
  }
}
