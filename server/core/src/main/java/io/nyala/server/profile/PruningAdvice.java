package io.nyala.server.profile;

import static io.nyala.server.profile.AdviceNumberFormat.count;

import io.nyala.planner.plan.PlannedScan;
import io.nyala.semantics.pruning.PartitionPruner;
import io.nyala.server.profile.ProfileDocument.Advice;
import io.nyala.server.profile.ProfileDocument.Node;
import io.nyala.server.profile.ProfileDocument.Scan;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.Form;
import io.nyala.spi.expression.Expression.Special;
import io.nyala.spi.plan.PlanNode;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Explains why a filter on a partition column has not pruned partitions. Partition values alone
 * cannot decide a condition such as {@code dt = shipped} or {@code dt = 'a' OR x > 1}.
 */
final class PruningAdvice {
  private static final int MIN_SCANNED_PARTITIONS_FOR_ADVICE = 20;

  private PruningAdvice() {}

  static Optional<Advice> checkUnprunedScan(MeasuredPlan plan, Node node) {
    Scan scan = node.scan();
    PlannedScan planned = plan.plannedScanOf(node).orElse(null);
    if (scan == null || planned == null || scan.partitions() < MIN_SCANNED_PARTITIONS_FOR_ADVICE) {
      return Optional.empty();
    }
    List<String> columns = plan.outlineOf(node).columnNames();
    List<String> partitionColumns =
        planned.table().partitionColumns().stream().map(Column::name).toList();
    for (Expression condition : selectiveConditionsAbove(plan, node)) {
      Set<String> readColumns = new LinkedHashSet<>();
      PartitionPruner.columnsOf(condition).forEach(index -> readColumns.add(columns.get(index)));
      for (String column : readColumns) {
        if (partitionColumns.contains(column) && !planned.pruningColumns().contains(column)) {
          Optional<String> otherColumn =
              readColumns.stream().filter(name -> !partitionColumns.contains(name)).findFirst();
          if (otherColumn.isPresent()) {
            return Optional.of(createAdvice(node, scan, column, otherColumn.get()));
          }
        }
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the conditions of the filters directly above a scan. Returns an empty list if the
   * filters keep more than half of the rows, because pruning would then save little.
   */
  private static List<Expression> selectiveConditionsAbove(MeasuredPlan plan, Node scan) {
    List<Expression> conditions = new ArrayList<>();
    Long keptRows = null;
    for (Node above : plan.ancestorsOf(scan)) {
      if (!(plan.outlineOf(above).node() instanceof PlanNode.Filter filter)) {
        break;
      }
      keptRows = above.rows() == null ? keptRows : above.rows();
      conditions.addAll(
          filter.predicate() instanceof Special and && and.form() == Form.AND
              ? and.arguments()
              : List.of(filter.predicate()));
    }
    boolean isSelective = keptRows != null && scan.rows() != null && keptRows * 2 < scan.rows();
    return isSelective ? conditions : List.of();
  }

  private static Advice createAdvice(Node node, Scan scan, String column, String otherColumn) {
    return new Advice(
        "NO_PRUNING",
        "The filter on the partition column %s cannot skip partitions, because the same condition also reads %s."
            .formatted(column, otherColumn),
        "The scan of %s therefore reads %s of %s partitions, and the filter then discards most rows. Add a separate condition with AND that reads only %s."
            .formatted(
                scan.table(), count(scan.partitions()), count(scan.totalPartitions()), column),
        "",
        node.id());
  }
}
