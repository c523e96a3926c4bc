package io.nyala.planner.lineage;

import io.nyala.planner.lineage.StatementLineage.Dataset;
import io.nyala.planner.lineage.StatementLineage.Origin;
import io.nyala.planner.lineage.StatementLineage.Use;
import io.nyala.planner.logical.DistributeAndSort;
import io.nyala.planner.logical.RowsByGroup;
import io.nyala.planner.logical.SecureScan;
import io.nyala.planner.logical.Unnest;
import io.nyala.spi.catalog.TableSnapshot;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Aggregate;
import org.apache.calcite.rel.core.AggregateCall;
import org.apache.calcite.rel.core.CorrelationId;
import org.apache.calcite.rel.core.Filter;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rel.core.Minus;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rel.core.SetOp;
import org.apache.calcite.rel.core.Sort;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexCorrelVariable;
import org.apache.calcite.rex.RexFieldAccess;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexOver;
import org.apache.calcite.rex.RexSubQuery;
import org.apache.calcite.sql.SqlKind;

/**
 * Computes column lineage: finds the table columns (origins) from which each output column of an
 * analysed statement gets its values. Also collects the datasets (tables, views and paths) that the
 * statement reads. One instance traces one statement.
 *
 * <p>A {@link SecureScan} is a table scan together with its row filters and column masks. The
 * tracer does not look inside such a scan. The lineage therefore does not reveal which tables and
 * columns the filters and masks read.
 */
final class OriginTracer {
  /**
   * The source columns of each output column of a plan node, and the datasets that the node's
   * subtree reads.
   */
  record TracedNode(List<Set<Origin>> columns, Set<Dataset> datasets) {}

  private final Function<TableSnapshot, Optional<Dataset>> datasetOfTable;

  /** The table columns that filter, join, group or sort rows. */
  private final Set<Origin> originsUsedInConditions = new LinkedHashSet<>();

  /**
   * Caches the result for each node, so that a common table expression, which is one node with
   * several parents, is traced once.
   */
  private final IdentityHashMap<RelNode, TracedNode> tracedNodes = new IdentityHashMap<>();

  /** The column origins of enclosing queries, to which correlated subqueries refer. */
  private final Map<CorrelationId, List<Set<Origin>>> originsOfOuterRows = new HashMap<>();

  OriginTracer(Function<TableSnapshot, Optional<Dataset>> datasetOfTable) {
    this.datasetOfTable = datasetOfTable;
  }

  /** Returns the columns that filter, join, group or sort rows in the traced nodes. */
  Set<Origin> conditionOrigins() {
    return originsUsedInConditions;
  }

  TracedNode trace(RelNode node) {
    TracedNode traced = tracedNodes.get(node);
    if (traced == null) {
      traced = node instanceof SecureScan scan ? traceScan(scan) : traceOperator(node);
      tracedNodes.put(node, traced);
    }
    return traced;
  }

  private TracedNode traceScan(SecureScan scan) {
    if (scan.isViewBarrier()) {
      return traceOperator(scan.innerTree());
    }
    Optional<Dataset> dataset = datasetOfTable.apply(scan.table());
    List<Set<Origin>> columns = new ArrayList<>();
    for (String name : scan.getRowType().getFieldNames()) {
      boolean isMasked = scan.maskedColumns().contains(name);
      Use use = isMasked ? Use.TRANSFORMATION : Use.IDENTITY;
      columns.add(
          dataset.map(found -> Set.of(new Origin(found, name, use, isMasked))).orElse(Set.of()));
    }
    return new TracedNode(columns, dataset.map(Set::of).orElse(Set.of()));
  }

  private TracedNode traceOperator(RelNode node) {
    // The variable row receives the columns of all inputs, one input after the other, as in the row
    // of a join.
    TracedNode row = new TracedNode(new ArrayList<>(), new LinkedHashSet<>());
    for (RelNode input : node.getInputs()) {
      row.columns().addAll(trace(input).columns());
      row.datasets().addAll(trace(input).datasets());
    }
    node.getVariablesSet().forEach(variable -> originsOfOuterRows.put(variable, row.columns()));
    return new TracedNode(outputColumnOrigins(node, row), row.datasets());
  }

  private List<Set<Origin>> outputColumnOrigins(RelNode node, TracedNode row) {
    int width = node.getRowType().getFieldCount();
    if (node instanceof Project project) {
      return project.getProjects().stream()
          .map(expression -> expressionOrigins(expression, row))
          .toList();
    }
    if (node instanceof Aggregate aggregate) {
      return aggregateOrigins(aggregate, row);
    }
    if (node instanceof SetOp) {
      return setOperationOrigins(node, row, width);
    }
    if (node instanceof Filter filter) {
      addConditionOrigins(expressionOrigins(filter.getCondition(), row), Use.FILTER);
    } else if (node instanceof Join join) {
      addConditionOrigins(expressionOrigins(join.getCondition(), row), Use.JOIN);
    } else if (node instanceof Sort sort) {
      sort.getCollation()
          .getKeys()
          .forEach(key -> addConditionOrigins(row.columns().get(key), Use.SORT));
    } else if (node instanceof RowsByGroup groups) {
      groups.keys().forEach(key -> addConditionOrigins(row.columns().get(key), Use.GROUP_BY));
      return padToWidth(row.columns(), width, Set.of());
    } else if (node instanceof Unnest unnest) {
      return padToWidth(
          row.columns(), width, asDerivedOrigins(row.columns().get(unnest.collectionFieldIndex())));
    } else if (!(node instanceof DistributeAndSort)) {
      // For any other node, each column may depend on each input column.
      Set<Origin> all = new LinkedHashSet<>();
      row.columns().forEach(all::addAll);
      return padToWidth(List.of(), width, asDerivedOrigins(all));
    }
    return row.columns().subList(0, width);
  }

  private static List<Set<Origin>> padToWidth(
      List<Set<Origin>> columns, int width, Set<Origin> originsOfAddedColumns) {
    List<Set<Origin>> all = new ArrayList<>(columns);
    while (all.size() < width) {
      all.add(originsOfAddedColumns);
    }
    return all;
  }

  private List<Set<Origin>> aggregateOrigins(Aggregate aggregate, TracedNode row) {
    List<Set<Origin>> columns = new ArrayList<>();
    for (int key : aggregate.getGroupSet()) {
      columns.add(row.columns().get(key));
      addConditionOrigins(row.columns().get(key), Use.GROUP_BY);
    }
    for (AggregateCall call : aggregate.getAggCallList()) {
      Set<Origin> origins = new LinkedHashSet<>();
      for (int argument : call.getArgList()) {
        row.columns().get(argument).forEach(origin -> origins.add(origin.withUse(Use.AGGREGATION)));
      }
      if (call.getArgList().isEmpty()) {
        row.datasets().forEach(each -> origins.add(new Origin(each, "", Use.AGGREGATION, false)));
      }
      if (call.hasFilter()) {
        addConditionOrigins(row.columns().get(call.filterArg), Use.FILTER);
      }
      columns.add(origins);
    }
    return columns;
  }

  private List<Set<Origin>> setOperationOrigins(RelNode node, TracedNode row, int width) {
    List<Set<Origin>> columns = new ArrayList<>();
    for (int i = 0; i < row.columns().size(); i++) {
      Set<Origin> origins = row.columns().get(i);
      if (i < width) {
        columns.add(new LinkedHashSet<>(origins));
      } else if (node instanceof Minus) {
        addConditionOrigins(origins, Use.FILTER);
      } else {
        columns.get(i % width).addAll(origins);
      }
    }
    return columns;
  }

  /**
   * Returns the table columns from which an expression is computed. Also adds the datasets that its
   * subqueries read to {@code row.datasets()}.
   */
  private Set<Origin> expressionOrigins(RexNode expression, TracedNode row) {
    if (expression instanceof RexInputRef reference) {
      return row.columns().get(reference.getIndex());
    }
    if (expression instanceof RexFieldAccess access) {
      if (access.getReferenceExpr() instanceof RexCorrelVariable variable) {
        List<Set<Origin>> outer = originsOfOuterRows.getOrDefault(variable.id, List.of());
        int index = access.getField().getIndex();
        return index < outer.size() ? outer.get(index) : Set.of();
      }
      return asDerivedOrigins(expressionOrigins(access.getReferenceExpr(), row));
    }
    if (!(expression instanceof RexCall call)) {
      return Set.of();
    }
    Set<Origin> origins = new LinkedHashSet<>();
    call.getOperands().forEach(operand -> origins.addAll(expressionOrigins(operand, row)));
    if (call instanceof RexSubQuery subquery) {
      TracedNode inner = trace(subquery.rel);
      row.datasets().addAll(inner.datasets());
      if (call.getKind() != SqlKind.EXISTS) {
        inner.columns().forEach(origins::addAll);
      }
    } else if (call instanceof RexOver over) {
      over.getWindow()
          .partitionKeys
          .forEach(key -> addConditionOrigins(expressionOrigins(key, row), Use.WINDOW));
      over.getWindow()
          .orderKeys
          .forEach(key -> addConditionOrigins(expressionOrigins(key.left, row), Use.WINDOW));
    }
    return asDerivedOrigins(origins);
  }

  /** Returns the origins of a value that is computed from values with the given origins. */
  private static Set<Origin> asDerivedOrigins(Collection<Origin> origins) {
    Set<Origin> derived = new LinkedHashSet<>();
    origins.forEach(
        origin ->
            derived.add(
                origin.use() == Use.IDENTITY ? origin.withUse(Use.TRANSFORMATION) : origin));
    return derived;
  }

  private void addConditionOrigins(Set<Origin> origins, Use use) {
    origins.forEach(origin -> originsUsedInConditions.add(origin.withUse(use)));
  }
}
