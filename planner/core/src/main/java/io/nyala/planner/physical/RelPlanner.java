package io.nyala.planner.physical;

import io.nyala.planner.fragment.FragmentBuilder;
import io.nyala.planner.fragment.NodeDetail;
import io.nyala.planner.fragment.PhysicalRel;
import io.nyala.planner.fragment.Placement;
import io.nyala.planner.logical.DistributeAndSort;
import io.nyala.planner.logical.Projection;
import io.nyala.planner.logical.RawTableScan;
import io.nyala.planner.logical.RelTypes;
import io.nyala.planner.logical.RowsByGroup;
import io.nyala.planner.logical.SecureScan;
import io.nyala.planner.logical.SharedRows;
import io.nyala.planner.logical.Unnest;
import io.nyala.planner.logical.UserFunctionCalls;
import io.nyala.planner.plan.JoinSides;
import io.nyala.planner.stats.Estimator;
import io.nyala.planner.stats.RelEstimate;
import io.nyala.planner.translate.LiteralTranslator;
import io.nyala.planner.translate.RexTranslator;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.ColumnReference;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.function.UserFunctionCall;
import io.nyala.spi.plan.PlanNode;
import io.nyala.spi.plan.PushedQueryTranslator;
import io.nyala.spi.type.DataType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Aggregate;
import org.apache.calcite.rel.core.Filter;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rel.core.Sort;
import org.apache.calcite.rel.core.Union;
import org.apache.calcite.rel.core.Values;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;

/**
 * Plans relational nodes from the leaves upwards. For each node, this class chooses the physical
 * operator and the placement, which is the distribution of the node's rows over tasks. Scans,
 * joins, aggregations, sorts and windows are delegated to separate planner classes. Each query has
 * its own instance, used by one thread.
 */
final class RelPlanner {
  private final FragmentBuilder fragments;
  private final Estimator estimator;
  private final RexTranslator rexTranslator;
  private final JoinStrategies joinStrategies;
  private final JoinPlanner joinPlanner;
  private final AggregatePlanner aggregatePlanner;
  private final SortPlanner sortPlanner;
  private final ScanPlanner scanPlanner;
  private final RemotePlanner remotePlanner;
  private final WindowPlanner windowPlanner;
  private final ExpressionStages expressionStages;
  private final SharedSubtrees sharedSubtrees;
  private final boolean isRankPrefilterEnabled;

  /** The plans of the subtrees that are computed once and read several times, by subtree id. */
  private final Map<Integer, FragmentBuilder.SharedRel> sharedPlansBySubtreeId = new HashMap<>();

  private final Map<Integer, RelNode> relsByNodeId = new HashMap<>();
  private final Map<RelNode, PhysicalRel> plannedAhead = new HashMap<>();
  private boolean callsUserFunctions;

  RelPlanner(
      FragmentBuilder fragments,
      Estimator estimator,
      RexTranslator rexTranslator,
      ScanPlanner scanPlanner,
      SharedSubtrees sharedSubtrees,
      OptimizerContext context) {
    OptimizerSettings settings = context.settings();
    this.sharedSubtrees = sharedSubtrees;
    this.isRankPrefilterEnabled = !settings.isDisabled(RankLimit.OPTIMIZATION_NAME);
    this.fragments = fragments;
    this.estimator = estimator;
    this.rexTranslator = rexTranslator;
    this.scanPlanner = scanPlanner;
    this.remotePlanner =
        new RemotePlanner(
            settings.isDisabled(RemotePlanner.OPTIMIZATION_NAME)
                ? PushedQueryTranslator.NONE
                : context.remoteQueryTranslator(),
            fragments,
            rexTranslator,
            estimator,
            scanPlanner);
    this.joinStrategies = new JoinStrategies(estimator, fragments, settings);
    this.joinPlanner = new JoinPlanner(this, fragments, rexTranslator, settings, joinStrategies);
    this.aggregatePlanner = new AggregatePlanner(this, fragments);
    this.sortPlanner = new SortPlanner(this, fragments);
    this.windowPlanner = new WindowPlanner(this, fragments, rexTranslator);
    this.expressionStages = new ExpressionStages(fragments);
  }

  /**
   * Plans a node and its inputs.
   *
   * @param needsOrder whether the consumer of the rows depends on their order. If false, a sort
   *     without a limit at the top of {@code rel} is left out.
   */
  PhysicalRel plan(RelNode rel, boolean needsOrder) {
    if (plannedAhead.containsKey(rel)) {
      return plannedAhead.remove(rel);
    }
    PhysicalRel planned =
        rel instanceof SharedRows || (!needsOrder && sharedSubtrees.isShared(rel))
            ? readShared(rel)
            : planUnshared(rel, needsOrder);
    relsByNodeId.put(planned.node().id(), rel);
    return planned;
  }

  /**
   * Plans a node before its consumer is chosen. The next call of {@link #plan} for this node
   * returns the same plan.
   */
  PhysicalRel planAhead(RelNode rel) {
    PhysicalRel planned = plan(rel, false);
    plannedAhead.put(rel, planned);
    return planned;
  }

  /** Returns the joins of the finished plan. */
  List<JoinSides> joinSides() {
    return JoinSideFinder.find(fragments.fragments(), relsByNodeId, estimator);
  }

  /** Adds a reader to the result of a subtree. The subtree is planned for its first reader. */
  private PhysicalRel readShared(RelNode rel) {
    int subtreeId = sharedSubtrees.structureId(rel);
    FragmentBuilder.SharedRel shared = sharedPlansBySubtreeId.get(subtreeId);
    if (shared == null) {
      // The input of a mark can have further readers that are not marked.
      PhysicalRel rows =
          rel instanceof SharedRows mark ? plan(mark.getInput(), false) : planUnshared(rel, false);
      shared = fragments.finishSharedFragment(rows);
      sharedPlansBySubtreeId.put(subtreeId, shared);
    }
    return fragments.addReader(shared);
  }

  JoinStrategies joinStrategies() {
    return joinStrategies;
  }

  RemotePlanner remotePlanner() {
    return remotePlanner;
  }

  private PhysicalRel planUnshared(RelNode rel, boolean needsOrder) {
    Optional<PhysicalRel> remote = remotePlanner.plan(rel);
    return remote.isPresent() ? remote.get() : planWithoutRemotePushDown(rel, needsOrder);
  }

  private PhysicalRel planWithoutRemotePushDown(RelNode rel, boolean needsOrder) {
    if (rel instanceof SecureScan scan) {
      return scanPlanner.planSecureScan(scan, this);
    }
    if (rel instanceof RawTableScan scan) {
      return scanPlanner.planRawScan(scan, List.of(), this);
    }
    if (rel instanceof Filter filter) {
      return planFilter(filter, needsOrder);
    }
    if (rel instanceof Project project) {
      return planProjection(project, needsOrder);
    }
    if (rel instanceof Join join) {
      return joinPlanner.plan(join);
    }
    if (rel instanceof Aggregate aggregate) {
      return aggregatePlanner.plan(aggregate);
    }
    if (rel instanceof Sort sort) {
      return sortPlanner.plan(sort, needsOrder);
    }
    if (rel instanceof DistributeAndSort distributeAndSort) {
      return sortPlanner.planDistributeAndSort(distributeAndSort, needsOrder);
    }
    if (rel instanceof Unnest unnest) {
      PhysicalRel input = plan(unnest.getInput(), needsOrder);
      PlanNode node =
          new PlanNode.Unnest(
              fragments.allocateNodeId(),
              input.node(),
              unnest.collectionFieldIndex(),
              unnest.keepsEmptyCollections(),
              unnest.addsPosition());
      RelEstimate estimate = estimate(unnest);
      return input.withNode(
          recordExplainDetail(node, unnest.getRowType(), estimate.rows(), List.of()), estimate);
    }
    if (rel instanceof RowsByGroup rows) {
      return planRowsByGroup(rows);
    }
    if (rel instanceof UserFunctionCalls calls) {
      return planUserFunctions(calls, needsOrder);
    }
    if (rel instanceof Union union && union.all) {
      return planUnion(union);
    }
    if (rel instanceof Values values) {
      return planValues(values);
    }
    throw new NyalaException(
        ErrorCode.INTERNAL_ERROR,
        "Cannot plan the query: no physical operator implements the relational node "
            + rel.getRelTypeName());
  }

  /**
   * Plans a node whose consumer depends on the order of rows. If the node's last operation, apart
   * from projections, is DISTRIBUTE BY or SORT BY, the rows stay in the tasks and in the order that
   * these clauses specify.
   */
  PhysicalRel planKeepingTaskOrder(RelNode rel) {
    if (!DistributeAndSort.isRootOf(rel)) {
      return plan(rel, false);
    }
    if (rel instanceof Project project) {
      PhysicalRel input = planKeepingTaskOrder(project.getInput());
      return planProjection(input, project.getProjects(), project.getRowType(), estimate(project));
    }
    return sortPlanner.distributeAndSortPerTask((DistributeAndSort) rel, true);
  }

  RelEstimate estimate(RelNode rel) {
    return estimator.estimate(rel);
  }

  /**
   * Records the column names, the estimated row count and the notes that EXPLAIN shows for a plan
   * node, and returns the node. The column names are taken from {@code rowType}.
   */
  <N extends PlanNode> N recordExplainDetail(
      N node, RelDataType rowType, double rows, List<String> notes) {
    fragments.recordDetail(node, new NodeDetail(rowType.getFieldNames(), rows, notes));
    return node;
  }

  private PhysicalRel planFilter(Filter filter, boolean needsOrder) {
    RelEstimate estimate = estimate(filter);
    PhysicalRel input =
        filter.getInput() instanceof RawTableScan scan
            ? scanPlanner.planRawScan(scan, RelOptUtil.conjunctions(filter.getCondition()), this)
            : remotePlanner
                .planFilterInput(filter)
                .orElseGet(() -> planFilterInput(filter, needsOrder));
    PlanNode node =
        expressionStages.createFilter(input.node(), rexTranslator.translate(filter.getCondition()));
    return input.withNode(
        recordExplainDetail(node, filter.getRowType(), estimate.rows(), List.of()), estimate);
  }

  private PhysicalRel planFilterInput(Filter filter, boolean needsOrder) {
    // Other readers of a shared subtree may need the rows that this filter rejects.
    if (isRankPrefilterEnabled
        && filter.getInput() instanceof Project project
        && project.containsOver()
        && !sharedSubtrees.isShared(project)) {
      return windowPlanner.plan(project, RankLimit.find(filter.getCondition(), project));
    }
    return plan(filter.getInput(), needsOrder);
  }

  private PhysicalRel planProjection(Project project, boolean needsOrder) {
    if (project.containsOver()) {
      return windowPlanner.plan(project, Optional.empty());
    }
    PhysicalRel input = plan(project.getInput(), needsOrder);
    return planProjection(input, project.getProjects(), project.getRowType(), estimate(project));
  }

  /**
   * Projects expressions over the fields of {@code input}. No node is added if the expressions only
   * repeat the input's columns in order.
   */
  PhysicalRel planProjection(
      PhysicalRel input, List<RexNode> expressions, RelDataType rowType, RelEstimate estimate) {
    List<Expression> translated = new ArrayList<>();
    boolean identity = expressions.size() == input.types().size();
    for (int i = 0; i < expressions.size(); i++) {
      DataType type = RelTypes.toDataType(rowType.getFieldList().get(i).getType());
      Expression expression = rexTranslator.translate(expressions.get(i));
      if (!expression.type().equals(type)) {
        expression =
            expression instanceof Literal literal && literal.value() == null
                ? new Literal(type, null)
                : new Expression.Cast(expression, type);
      }
      identity &= expression instanceof ColumnReference column && column.index() == i;
      translated.add(expression);
    }
    if (identity) {
      return new PhysicalRel(input.node(), input.placement(), estimate);
    }
    PlanNode node = expressionStages.createProject(input.node(), translated);
    recordExplainDetail(node, rowType, estimate.rows(), List.of());
    return new PhysicalRel(node, placementAfterProject(input.placement(), expressions), estimate);
  }

  /**
   * Returns the placement after a projection. The partitioning keys are kept only if the projection
   * outputs their columns unchanged.
   */
  private static Placement placementAfterProject(Placement placement, List<RexNode> expressions) {
    Map<Integer, Integer> positions = new HashMap<>();
    for (int i = 0; i < expressions.size(); i++) {
      if (expressions.get(i) instanceof RexInputRef reference) {
        positions.putIfAbsent(reference.getIndex(), i);
      }
    }
    return placement.remapColumns(column -> positions.getOrDefault(column, -1));
  }

  /**
   * Plans a node that makes the rows of each group adjacent. This requires all rows with equal
   * group keys to be in the same task.
   */
  private PhysicalRel planRowsByGroup(RowsByGroup rows) {
    PhysicalRel inputBeforeExchange = plan(rows.getInput(), false);
    PhysicalRel input =
        rows.keys().isEmpty()
            ? fragments.gather(inputBeforeExchange, List.of())
            : inputBeforeExchange
                .tryColocateWithoutExchange(rows.keys())
                .orElseGet(() -> fragments.partitionByHash(inputBeforeExchange, rows.keys()));
    RelEstimate estimate = estimate(rows);
    PlanNode node = new PlanNode.GroupedRows(fragments.allocateNodeId(), input.node(), rows.keys());
    return input.withNode(
        recordExplainDetail(node, rows.getRowType(), estimate.rows(), List.of()), estimate);
  }

  /**
   * Returns whether the plan calls user-defined functions. Such a plan cannot be reused for later
   * runs, because it refers to the current versions of the functions' jars, and the jars can be
   * replaced later.
   */
  boolean callsUserFunctions() {
    return callsUserFunctions;
  }

  private PhysicalRel planUserFunctions(UserFunctionCalls calls, boolean needsOrder) {
    callsUserFunctions = true;
    RelEstimate estimate = estimate(calls);
    PhysicalRel input = plan(calls.getInput(), needsOrder);
    List<UserFunctionCall> translated = new ArrayList<>();
    for (UserFunctionCalls.Call call : calls.calls()) {
      translated.add(
          new UserFunctionCall(
              call.operator().function(),
              call.operator().functionKind(),
              call.arguments().stream().map(rexTranslator::translate).toList(),
              call.conditionField(),
              call.type(),
              call.operator().origin()));
    }
    PlanNode node =
        new PlanNode.UserFunctions(fragments.allocateNodeId(), input.node(), translated);
    return input.withNode(
        recordExplainDetail(node, calls.getRowType(), estimate.rows(), List.of()), estimate);
  }

  private PhysicalRel planValues(Values values) {
    List<DataType> types =
        values.getRowType().getFieldList().stream()
            .map(field -> RelTypes.toDataType(field.getType()))
            .toList();
    List<List<Literal>> rows = new ArrayList<>();
    for (List<RexLiteral> tuple : values.getTuples()) {
      List<Literal> row = new ArrayList<>();
      for (int i = 0; i < tuple.size(); i++) {
        RexLiteral literal = tuple.get(i);
        Object value = literal.isNull() ? null : LiteralTranslator.toLiteral(literal).value();
        row.add(new Literal(types.get(i), value));
      }
      rows.add(row);
    }
    PlanNode node = new PlanNode.Values(fragments.allocateNodeId(), types, rows);
    recordExplainDetail(node, values.getRowType(), rows.size(), List.of());
    return new PhysicalRel(node, Placement.SINGLE, estimate(values));
  }

  /**
   * Plans UNION ALL. The inputs are combined without an exchange if they have the same kind of
   * placement: all in scan tasks, all in a single task, all in the same number of buckets, or all
   * spread over the executors. Otherwise their rows are redistributed over the executors.
   */
  private PhysicalRel planUnion(Union union) {
    RelEstimate estimate = estimate(union);
    List<PhysicalRel> inputs = new ArrayList<>();
    for (RelNode input : union.getInputs()) {
      PhysicalRel planned = plan(input, false);
      List<RexNode> fields = Projection.allFields(input);
      inputs.add(planProjection(planned, fields, union.getRowType(), planned.estimate()));
    }
    if (inputs.size() == 1) {
      return inputs.get(0);
    }
    boolean needsNoExchange =
        inputs.stream().allMatch(PhysicalRel::isInSingleTask)
            || inputs.stream().allMatch(input -> input.placement() instanceof Placement.Source)
            || inputs.stream().allMatch(input -> hasSameBucketCount(input, inputs.get(0)))
            || inputs.stream().allMatch(input -> input.placement() instanceof Placement.Hashed);
    if (!needsNoExchange) {
      return fragments.distributeEvenly(inputs, estimate);
    }
    PlanNode node =
        new PlanNode.UnionAll(
            fragments.allocateNodeId(),
            inputs.stream().map(PhysicalRel::node).toList(),
            inputs.get(0).types());
    recordExplainDetail(node, union.getRowType(), estimate.rows(), List.of());
    return new PhysicalRel(node, placementOfUnion(inputs), estimate);
  }

  /**
   * Returns whether two inputs have the same number of buckets. Inputs with different bucket counts
   * are redistributed before the union. The alternative is to merge buckets until the counts are
   * equal, but that would leave only as many tasks as the greatest common divisor of the counts.
   */
  private static boolean hasSameBucketCount(PhysicalRel input, PhysicalRel first) {
    return input.placement() instanceof Placement.Bucketed buckets
        && first.placement() instanceof Placement.Bucketed firstBuckets
        && buckets.bucketCount() == firstBuckets.bucketCount();
  }

  /**
   * Returns the placement of the combined rows. The partitioning keys are known only if all inputs
   * have the same placement.
   */
  private static Placement placementOfUnion(List<PhysicalRel> inputs) {
    Placement first = inputs.get(0).placement();
    boolean haveSamePlacement = inputs.stream().allMatch(input -> input.placement().equals(first));
    return haveSamePlacement ? first : Placement.withoutKeys(first);
  }
}
