package io.nyala.planner.logical;

import io.nyala.spi.catalog.TableName;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Aggregate;
import org.apache.calcite.rel.core.AggregateCall;
import org.apache.calcite.rel.core.Filter;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rel.core.SetOp;
import org.apache.calcite.rel.core.Sort;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexOver;
import org.apache.calcite.rex.RexSubQuery;
import org.apache.calcite.rex.RexVisitorImpl;

/**
 * Determines the origins of each output column of a logical plan. The origins are the table columns
 * that contribute to the output column's values. A column that is only used to filter, sort or join
 * rows is not an origin. For a kind of node that this class does not know, every output column is
 * assumed to derive from all input columns. The result can thus have too many origins, but never
 * too few.
 */
public final class ColumnLineage {
  private ColumnLineage() {}

  /** A column of a table or view. */
  public record SourceColumn(TableName table, String column) {}

  /** Returns the origins of each output column, in order. */
  public static List<Set<SourceColumn>> of(RelNode rel) {
    if (rel instanceof SecureScan scan) {
      return scan.isViewBarrier() ? of(scan.innerTree()) : scanOrigins(scan, of(scan.innerTree()));
    }
    if (rel instanceof RawTableScan scan) {
      return scanOrigins(scan);
    }
    if (rel instanceof Project project) {
      List<Set<SourceColumn>> input = of(project.getInput());
      return project.getProjects().stream().map(each -> expressionOrigins(each, input)).toList();
    }
    if (rel instanceof Filter || rel instanceof Sort) {
      return of(rel.getInput(0));
    }
    if (rel instanceof Join join) {
      List<Set<SourceColumn>> both = new ArrayList<>(of(join.getLeft()));
      if (join.getJoinType().projectsRight()) {
        both.addAll(of(join.getRight()));
      }
      return both;
    }
    if (rel instanceof Aggregate aggregate) {
      return aggregateOrigins(aggregate);
    }
    return rel instanceof SetOp ? setOperationOrigins(rel) : conservativeOrigins(rel);
  }

  /**
   * Returns the origins of the columns of a {@link SecureScan}, which wraps a table or view
   * together with its row filter and masks.
   *
   * @param innerOrigins the origins of the columns of the subplan that the scan wraps. For a view,
   *     these origins are columns of the view's tables.
   */
  private static List<Set<SourceColumn>> scanOrigins(
      SecureScan scan, List<Set<SourceColumn>> innerOrigins) {
    List<Set<SourceColumn>> columns = new ArrayList<>();
    for (String name : scan.getRowType().getFieldNames()) {
      Set<SourceColumn> origins =
          new LinkedHashSet<>(Set.of(new SourceColumn(scan.table().name(), name)));
      origins.addAll(innerOrigins.get(columns.size()));
      columns.add(origins);
    }
    return columns;
  }

  /**
   * Returns the origins of the columns of a plain table scan. A virtual column, such as the file
   * path, is treated as derived from every column of the table, because it can reveal their values.
   * For example, a file path contains partition values.
   */
  private static List<Set<SourceColumn>> scanOrigins(RawTableScan scan) {
    TableName table = scan.table().name();
    Set<SourceColumn> all = new LinkedHashSet<>();
    scan.table().allColumns().forEach(column -> all.add(new SourceColumn(table, column.name())));
    List<Set<SourceColumn>> columns = new ArrayList<>();
    for (String name : scan.getRowType().getFieldNames()) {
      SourceColumn origin = new SourceColumn(table, name);
      columns.add(all.contains(origin) ? Set.of(origin) : all);
    }
    return columns;
  }

  private static List<Set<SourceColumn>> aggregateOrigins(Aggregate aggregate) {
    List<Set<SourceColumn>> input = of(aggregate.getInput());
    List<Set<SourceColumn>> columns = new ArrayList<>();
    aggregate.getGroupSet().forEach(key -> columns.add(input.get(key)));
    for (AggregateCall call : aggregate.getAggCallList()) {
      Set<SourceColumn> origins = new LinkedHashSet<>();
      call.getArgList().forEach(argument -> origins.addAll(input.get(argument)));
      columns.add(origins);
    }
    return columns;
  }

  private static List<Set<SourceColumn>> setOperationOrigins(RelNode rel) {
    List<Set<SourceColumn>> columns = emptyOriginSets(rel);
    for (RelNode input : rel.getInputs()) {
      List<Set<SourceColumn>> origins = of(input);
      for (int i = 0; i < columns.size(); i++) {
        columns.get(i).addAll(origins.get(i));
      }
    }
    return columns;
  }

  /** Assigns the origins of all input columns to every output column. */
  private static List<Set<SourceColumn>> conservativeOrigins(RelNode rel) {
    List<Set<SourceColumn>> columns = emptyOriginSets(rel);
    rel.getInputs().stream()
        .flatMap(input -> of(input).stream())
        .forEach(origins -> columns.forEach(column -> column.addAll(origins)));
    return columns;
  }

  private static List<Set<SourceColumn>> emptyOriginSets(RelNode rel) {
    List<Set<SourceColumn>> columns = new ArrayList<>();
    rel.getRowType().getFieldList().forEach(field -> columns.add(new LinkedHashSet<>()));
    return columns;
  }

  private static Set<SourceColumn> expressionOrigins(
      RexNode expression, List<Set<SourceColumn>> input) {
    Set<SourceColumn> origins = new LinkedHashSet<>();
    expression.accept(
        new RexVisitorImpl<Void>(true) {
          @Override
          public Void visitInputRef(RexInputRef reference) {
            origins.addAll(input.get(reference.getIndex()));
            return null;
          }

          @Override
          public Void visitOver(RexOver over) {
            over.getOperands().forEach(operand -> operand.accept(this));
            return null;
          }

          /**
           * Adds the origins of a subquery's result. For a correlated subquery, these origins
           * include all input columns of the enclosing query.
           */
          @Override
          public Void visitSubQuery(RexSubQuery query) {
            of(query.rel).forEach(origins::addAll);
            query.getOperands().forEach(operand -> operand.accept(this));
            if (!RelOptUtil.getVariablesUsed(query.rel).isEmpty()) {
              input.forEach(origins::addAll);
            }
            return null;
          }
        });
    return origins;
  }
}
