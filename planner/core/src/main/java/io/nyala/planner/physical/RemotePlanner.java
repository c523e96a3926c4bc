package io.nyala.planner.physical;

import io.nyala.planner.fragment.FragmentBuilder;
import io.nyala.planner.fragment.NodeDetail;
import io.nyala.planner.fragment.PhysicalRel;
import io.nyala.planner.fragment.Placement;
import io.nyala.planner.logical.RawTableScan;
import io.nyala.planner.logical.RelTypes;
import io.nyala.planner.logical.SecureScan;
import io.nyala.planner.plan.PlannedScan;
import io.nyala.planner.stats.Estimator;
import io.nyala.planner.stats.RelEstimate;
import io.nyala.planner.translate.RexTranslator;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.plan.JoinKind;
import io.nyala.spi.plan.PlanNode;
import io.nyala.spi.plan.PushedQuery;
import io.nyala.spi.plan.PushedQueryTranslator;
import io.nyala.spi.plan.PushedQueryTranslator.RemoteSelect;
import io.nyala.spi.plan.SortKey;
import io.nyala.spi.source.AuthorizedRead;
import io.nyala.spi.source.ScanColumn;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.type.DataType;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Aggregate;
import org.apache.calcite.rel.core.Filter;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;

/**
 * Pushes parts of a plan down to the databases of JDBC tables. Each maximal subtree that one
 * database can compute becomes a single scan.
 *
 * <pre>
 *   Aggregate
 *     Join                   →    TableScan orders  remote: SELECT … JOIN … GROUP BY …
 *       Filter(orders)
 *       customers
 * </pre>
 *
 * <p>No operator is pushed down for a protected table, so that the database never sees a security
 * policy's conditions. The database gets only the list of columns to read. The following tables
 * count as protected:
 *
 * <ul>
 *   <li>tables with a row filter or column mask
 *   <li>tables inside a view that has a row filter or column mask, because the optimizer moves the
 *       policy's conditions into the view
 *   <li>tables in a subquery of a policy
 * </ul>
 */
final class RemotePlanner {
  /** Listing this name in {@link OptimizerSettings#disabledPhases} disables the push-down. */
  static final String OPTIMIZATION_NAME = "remote-push-down";

  /**
   * The maximum depth of a subtree that is pushed down. The limit bounds planning time: if a
   * subtree cannot be translated to SQL, the planner tries again with each of its inputs.
   */
  private static final int MAX_SUBTREE_DEPTH = 40;

  private final PushedQueryTranslator translator;
  private final FragmentBuilder fragments;
  private final RexTranslator rexTranslator;
  private final Estimator estimator;
  private final ScanPlanner scanPlanner;
  private final IdentityHashMap<RelNode, Optional<PushableSubtree>> pushableSubtreeCache =
      new IdentityHashMap<>();
  private boolean dependsOnRemoteMetadata;

  /** A subtree whose leaves are all unprotected tables of relational databases. */
  private record PushableSubtree(PushedQuery query, List<SecureScan> scans, int depth) {
    PushableSubtree withQuery(PushedQuery parent) {
      return new PushableSubtree(parent, scans, depth + 1);
    }
  }

  RemotePlanner(
      PushedQueryTranslator translator,
      FragmentBuilder fragments,
      RexTranslator rexTranslator,
      Estimator estimator,
      ScanPlanner scanPlanner) {
    this.translator = translator;
    this.fragments = fragments;
    this.rexTranslator = rexTranslator;
    this.estimator = estimator;
    this.scanPlanner = scanPlanner;
  }

  /**
   * Returns whether planning has consulted a remote database. The plan then depends on column types
   * that the database may change at any time.
   */
  boolean dependsOnRemoteMetadata() {
    return dependsOnRemoteMetadata;
  }

  /**
   * Plans a whole subtree as one scan. Returns empty if the subtree cannot be pushed down. Also
   * returns empty if the root of the subtree is a projection that computes values, because such
   * projections are left to Nyala's executors.
   */
  Optional<PhysicalRel> plan(RelNode rel) {
    boolean computes =
        rel instanceof Project project
            && !project.getProjects().stream().allMatch(RexInputRef.class::isInstance);
    return computes ? Optional.empty() : plan(rel, query -> query, () -> estimator.estimate(rel));
  }

  /**
   * Plans the input of a filter as one scan. The database may receive only a part of the filter's
   * condition. The database then returns all matching rows and possibly others, so the caller must
   * still apply the whole filter.
   */
  Optional<PhysicalRel> planFilterInput(Filter filter) {
    return plan(
        filter.getInput(),
        query -> new PushedQuery.Where(query, rexTranslator.translate(filter.getCondition()), true),
        () -> estimator.estimate(filter));
  }

  /**
   * Pushes a subtree with ORDER BY and LIMIT down to the database. The scan returns the first
   * {@code count} rows, but in no particular order.
   */
  Optional<PhysicalRel> planFirstRows(RelNode rel, List<SortKey> keys, long count) {

    return plan(
        rel,
        query -> new PushedQuery.Limit(query, keys, count),
        () -> {
          RelEstimate all = estimator.estimate(rel);
          return all.withRows(Math.min(all.rows(), (double) count));
        });
  }

  private Optional<PhysicalRel> plan(
      RelNode rel, UnaryOperator<PushedQuery> addTopOperator, Supplier<RelEstimate> estimate) {
    Optional<PushableSubtree> subtree =
        scanPlanner.isInsideSecureScan() ? Optional.empty() : findPushableSubtree(rel);
    if (subtree.isEmpty()) {
      return Optional.empty();
    }
    dependsOnRemoteMetadata = true;
    return translator
        .translate(addTopOperator.apply(subtree.get().query()))
        .map(select -> planRemoteScan(rel, subtree.get(), select, estimate.get()));
  }

  private PhysicalRel planRemoteScan(
      RelNode rel, PushableSubtree subtree, RemoteSelect select, RelEstimate estimate) {
    List<String> names = rel.getRowType().getFieldNames();
    List<DataType> types = subtree.query().outputTypes();
    List<Column> columns = new ArrayList<>();
    List<ScanColumn> output = new ArrayList<>();
    for (int i = 0; i < names.size(); i++) {
      columns.add(new Column(names.get(i), types.get(i), ""));
      output.add(new ScanColumn(names.get(i), types.get(i), false, i));
    }
    int id = fragments.allocateNodeId();
    List<AuthorizedRead> reads = new ArrayList<>();
    for (SecureScan scan : subtree.scans()) {
      List<String> read = rawTableScanBelow(scan.innerTree()).getRowType().getFieldNames();
      reads.add(new AuthorizedRead(scan.table().name().toString(), read, scan.accessDecision()));
      scanPlanner.plannedScans().add(PlannedScan.ofRemoteSelect(id, scan.table(), select));
    }
    ScanSpec spec = new ScanSpec(columns, output, List.of(), Map.of(), Optional.empty(), reads);
    PlanNode node = new PlanNode.TableScan(id, reads.get(0).table(), spec, reads.get(0).decision());
    fragments.recordDetail(
        node, new NodeDetail(names, estimate.rows(), List.of("remote: " + select.explainText())));
    return new PhysicalRel(node, Placement.SOURCE, estimate);
  }

  private static RelNode rawTableScanBelow(RelNode inner) {
    return inner instanceof RawTableScan ? inner : rawTableScanBelow(inner.getInput(0));
  }

  private Optional<PushableSubtree> findPushableSubtree(RelNode rel) {
    Optional<PushableSubtree> known = pushableSubtreeCache.get(rel);
    if (known == null) {
      known = toPushableSubtree(rel).filter(subtree -> subtree.depth() <= MAX_SUBTREE_DEPTH);
      pushableSubtreeCache.put(rel, known);
    }
    return known;
  }

  private Optional<PushableSubtree> toPushableSubtree(RelNode rel) {
    if (rel instanceof SecureScan scan) {
      return convertScan(scan);
    }
    if (rel instanceof Filter filter) {
      return findPushableSubtree(filter.getInput())
          .map(
              input ->
                  input.withQuery(
                      new PushedQuery.Where(
                          input.query(), rexTranslator.translate(filter.getCondition()), false)));
    }
    if (rel instanceof Project project && !project.containsOver()) {
      return findPushableSubtree(project.getInput())
          .map(input -> input.withQuery(convertProjection(project, input.query())));
    }
    if (rel instanceof Aggregate aggregate && aggregate.getGroupType() == Aggregate.Group.SIMPLE) {
      return findPushableSubtree(aggregate.getInput())
          .map(
              input ->
                  input.withQuery(
                      new PushedQuery.Group(
                          input.query(),
                          aggregate.getGroupSet().toList(),
                          AggregatePlanner.translateCalls(
                              aggregate, input.query().outputTypes()))));
    }
    return rel instanceof Join join ? convertJoin(join) : Optional.empty();
  }

  private Optional<PushableSubtree> convertScan(SecureScan scan) {
    if (scan.hasRowFilter()
        || !scan.maskedColumns().isEmpty()
        || scan.accessDecision().isPolicySubqueryScan()
        || !translator.supportsTable(scan.table())) {
      return Optional.empty();
    }
    return convertContentsOfSecureScan(scan.innerTree())
        .map(query -> new PushableSubtree(query, List.of(scan), 1));
  }

  /**
   * Converts the subtree inside a {@link SecureScan}. Without row filters and masks, that subtree
   * only selects columns.
   */
  private Optional<PushedQuery> convertContentsOfSecureScan(RelNode inner) {
    if (inner instanceof RawTableScan scan) {
      return Optional.of(new PushedQuery.Read(scan.table(), scan.columnPositions()));
    }
    return inner instanceof Project project
            && project.getProjects().stream().allMatch(RexInputRef.class::isInstance)
        ? convertContentsOfSecureScan(project.getInput())
            .map(input -> convertProjection(project, input))
        : Optional.empty();
  }

  private PushedQuery convertProjection(Project project, PushedQuery input) {
    List<Expression> expressions = new ArrayList<>();
    for (RexNode rex : project.getProjects()) {
      Expression expression = rexTranslator.translate(rex);
      DataType type =
          RelTypes.toDataType(
              project.getRowType().getFieldList().get(expressions.size()).getType());
      expressions.add(
          expression.type().equals(type) ? expression : new Expression.Cast(expression, type));
    }
    return new PushedQuery.Compute(input, expressions);
  }

  /**
   * Converts a join. A join without an equality condition is not pushed down, because it usually
   * has more rows than its inputs.
   */
  private Optional<PushableSubtree> convertJoin(Join join) {
    JoinKind kind =
        switch (join.getJoinType()) {
          case INNER -> JoinKind.INNER;
          case LEFT -> JoinKind.LEFT;
          case RIGHT -> JoinKind.RIGHT;
          case FULL -> JoinKind.FULL;
          case SEMI -> JoinKind.LEFT_SEMI;
          case ANTI -> JoinKind.LEFT_ANTI;
          default -> null;
        };
    Optional<PushableSubtree> left =
        kind == null ? Optional.empty() : findPushableSubtree(join.getLeft());
    Optional<PushableSubtree> right = left.flatMap(present -> findPushableSubtree(join.getRight()));
    if (kind == null || right.isEmpty() || !JoinKeys.of(join).nullSafe().contains(false)) {
      return Optional.empty();
    }
    List<SecureScan> scans = new ArrayList<>(left.get().scans());
    scans.addAll(right.get().scans());
    PushedQuery query =
        new PushedQuery.Join(
            kind,
            left.get().query(),
            right.get().query(),
            rexTranslator.translate(join.getCondition()));
    return Optional.of(new PushableSubtree(query, scans, left.get().depth() + right.get().depth()));
  }
}
