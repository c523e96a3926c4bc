package io.nyala.engine.task;

import io.nyala.engine.operator.OperatorContext;
import io.nyala.engine.operator.scan.ScanOrder;
import io.nyala.engine.operator.sort.TopNBound;
import io.nyala.engine.operator.sort.TopNBoundOperator;
import io.nyala.semantics.builtin.BuiltInFunctions;
import io.nyala.semantics.function.FunctionProperties;
import io.nyala.semantics.pruning.PartitionPruner;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.ColumnReference;
import io.nyala.spi.plan.JoinKind;
import io.nyala.spi.plan.PlanNode;
import io.nyala.spi.plan.PlanNode.Filter;
import io.nyala.spi.plan.PlanNode.Join;
import io.nyala.spi.plan.PlanNode.Project;
import io.nyala.spi.plan.PlanNode.TableScan;
import io.nyala.spi.plan.PlanNode.TopN;
import io.nyala.spi.plan.SortKey;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.VectorBatch;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A scan whose rows reach a top-N through filters, projections and the probe sides of joins, so
 * that a {@link TopNBoundOperator} can remove rows directly after the scan.
 *
 * <p>Which rows the bound removes depends on where batches begin, and thus on the rows that a
 * policy of a table or view hides. Errors must not show that. Under a policy, the bound therefore
 * never saves the evaluation of an expression that may fail.
 *
 * @param leadingKeyColumns the scan's columns that are the first sort keys
 * @param keyStages compute all sort keys from the scan's rows; empty if the top-N itself tightens
 *     the bound
 */
record BoundedScan(
    TableScan scan,
    TopNBound bound,
    int limit,
    List<Integer> leadingKeyColumns,
    List<Stage> keyStages,
    boolean hasPolicy) {
  private static final Set<JoinKind> RETURNS_ROWS_FOR_PROBE_ROWS_ONLY =
      Set.of(
          JoinKind.INNER,
          JoinKind.LEFT,
          JoinKind.LEFT_SEMI,
          JoinKind.LEFT_ANTI,
          JoinKind.LEFT_MARK);

  /** Filters, in the order of their evaluation, and the projections of the remaining rows. */
  record Stage(List<Expression> filters, List<Expression> projections) {}

  /** Returns the scan to which the bound of a top-N applies; empty if there is none. */
  static Optional<BoundedScan> below(TopN topN, TopNBound bound, boolean hidesSizes) {
    List<PlanNode> path = new ArrayList<>();
    PlanNode node = topN.input();
    while (node instanceof Filter
        || node instanceof Project
        || (node instanceof Join join && RETURNS_ROWS_FOR_PROBE_ROWS_ONLY.contains(join.kind()))) {
      path.add(node);
      node = node.inputs().get(0);
    }
    List<Expression> expressions = path.stream().flatMap(n -> expressionsOf(n).stream()).toList();
    if (!(node instanceof TableScan scan)
        || scan.writes()
        || topN.count() == 0
        || !expressions.stream().allMatch(PartitionPruner::isDeterministic)) {
      return Optional.empty();
    }
    boolean hasPolicy = hidesSizes || !scan.decision().filterDigest().isEmpty();
    List<Integer> columns =
        hasPolicy && expressions.stream().anyMatch(BoundedScan::mayFail)
            ? List.of()
            : traceLeadingKeys(topN.keys(), path);
    List<Stage> stages =
        topN.count() > TopNBoundOperator.MAX_LIMIT_FOR_OWN_KEYS
                || path.stream().anyMatch(Join.class::isInstance)
            ? List.of()
            : planKeyStages(topN, path, hasPolicy);
    return columns.isEmpty() && stages.isEmpty()
        ? Optional.empty()
        : Optional.of(new BoundedScan(scan, bound, (int) topN.count(), columns, stages, hasPolicy));
  }

  private static List<Expression> expressionsOf(PlanNode node) {
    if (node instanceof Join join) {
      return join.residual().stream().toList();
    }
    return node instanceof Filter filter
        ? List.of(filter.predicate())
        : ((Project) node).expressions();
  }

  private static boolean mayFail(Expression expression) {
    return !BuiltInFunctions.calledIn(expression).allMatch(FunctionProperties::leakproof);
  }

  /** Follows the keys down to the scan, up to the first key that is computed or masked. */
  private static List<Integer> traceLeadingKeys(List<SortKey> keys, List<PlanNode> path) {
    List<Integer> columns = new ArrayList<>();
    for (SortKey key : keys) {
      int column = key.column();
      for (PlanNode node : path) {
        if (node instanceof Project project) {
          if (!(project.expressions().get(column) instanceof ColumnReference reference)) {
            return columns;
          }
          column = reference.index();
        } else if (column >= node.inputs().get(0).outputTypes().size()) {
          return columns;
        }
      }
      columns.add(column);
    }
    return columns;
  }

  /**
   * Copies the operators between scan and top-N, without the projections that the keys do not need.
   * Filters and projections are grouped as in these operators, so each expression sees the same
   * rows as there.
   */
  private static List<Stage> planKeyStages(TopN topN, List<PlanNode> path, boolean keepsErrors) {
    List<DataType> types = topN.outputTypes();
    List<Expression> keys = new ArrayList<>();
    topN.keys().forEach(k -> keys.add(new ColumnReference(k.column(), types.get(k.column()))));
    keys.add(new ColumnReference(types.size(), DataType.BIGINT));
    List<Stage> stages = new ArrayList<>(List.of(new Stage(List.of(), keys)));
    for (int i = 0; i < path.size(); ) {
      BitSet needed = new BitSet();
      stages
          .get(0)
          .filters()
          .forEach(filter -> PartitionPruner.columnsOf(filter).forEach(needed::set));
      stages
          .get(0)
          .projections()
          .forEach(projection -> PartitionPruner.columnsOf(projection).forEach(needed::set));
      PlanNode top = path.get(i);
      List<Expression> projections =
          top instanceof Project
              ? new ArrayList<>(expressionsOf(path.get(i++)))
              : ColumnReference.listOf(top.outputTypes(), 0);
      for (int column = 0; column < projections.size(); column++) {
        if (!needed.get(column) && !(keepsErrors && mayFail(projections.get(column)))) {
          projections.set(column, new Expression.Literal(DataType.BIGINT, 0L));
        }
      }
      projections.add(
          new ColumnReference(top.inputs().get(0).outputTypes().size(), DataType.BIGINT));
      List<Expression> filters = new ArrayList<>();
      for (; i < path.size() && path.get(i) instanceof Filter filter; i++) {
        filters.add(0, filter.predicate());
      }
      stages.add(0, new Stage(filters, projections));
    }
    return stages;
  }

  /** Returns null unless the first sort key is a column of the scan. */
  @Nullable ScanOrder order() {
    return leadingKeyColumns.isEmpty()
        ? null
        : new ScanOrder(bound, leadingKeyColumns.get(0), hasPolicy);
  }

  TopNBoundOperator createOperator(OperatorContext context, TaskScope scope) {
    List<UnaryOperator<VectorBatch>> processors = new ArrayList<>();
    for (Stage stage : keyStages) {
      processors.add(
          scope
                  .services()
                  .expressions()
                  .createProcessor(
                      FragmentPlanner.combineWithAnd(stage.filters()),
                      stage.projections(),
                      scope.constants(),
                      scope.cancellation())
              ::process);
    }
    return new TopNBoundOperator(context, bound, limit, leadingKeyColumns, processors);
  }
}
