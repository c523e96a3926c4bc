package io.nyala.planner.rule;

import io.nyala.planner.logical.RawTableScan;
import io.nyala.planner.logical.RexWalk;
import io.nyala.planner.logical.SecureScan;
import io.nyala.planner.logical.SingleValueAggregate;
import io.nyala.spi.catalog.TableCapability;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Aggregate;
import org.apache.calcite.rel.core.AggregateCall;
import org.apache.calcite.rel.core.Sort;
import org.apache.calcite.rex.RexOver;
import org.apache.calcite.rex.RexSubQuery;
import org.apache.calcite.sql.type.SqlTypeUtil;

/**
 * Finds nodes whose rows can differ between two evaluations within one query. Such a node reads a
 * remote or system table, calls a nondeterministic function, or depends on the order in which its
 * input rows arrive. The order can affect LIMIT, window functions, and aggregates such as {@code
 * collect_list} or a sum of DOUBLE values. {@link RepeatableRows} compares evaluations in different
 * queries instead.
 */
public final class UnstableRows {
  private UnstableRows() {}

  /** Returns whether any node of the tree is unstable. */
  public static boolean containsUnstableNode(RelNode rel) {
    return isUnstable(rel) || rel.getInputs().stream().anyMatch(UnstableRows::containsUnstableNode);
  }

  /** Returns whether the node can return different rows for the same set of input rows. */
  public static boolean isUnstable(RelNode rel) {
    if (rel instanceof SecureScan scan) {
      return containsUnstableNode(scan.innerTree());
    }
    if (rel instanceof RawTableScan scan) {
      return !scan.table().has(TableCapability.FILES);
    }
    if (rel instanceof Sort sort) {
      return sort.fetch != null || sort.offset != null;
    }
    if (rel instanceof Aggregate aggregate) {
      return aggregate.getAggCallList().stream().anyMatch(UnstableRows::canDependOnOrder);
    }
    return RexWalk.callsOf(rel).stream()
        .anyMatch(call ->
            call instanceof RexSubQuery subQuery
                ? containsUnstableNode(subQuery.rel)
                : call instanceof RexOver || !call.getOperator().isDeterministic());
  }

  /** Returns whether all leaves of the tree are scans of remote or system tables. */
  public static boolean readsOnlyRemoteTables(RelNode rel) {
    if (rel instanceof SecureScan scan) {
      return readsOnlyRemoteTables(scan.innerTree());
    }
    return rel.getInputs().isEmpty()
        ? rel instanceof RawTableScan && isUnstable(rel)
        : rel.getInputs().stream().allMatch(UnstableRows::readsOnlyRemoteTables);
  }

  private static boolean canDependOnOrder(AggregateCall call) {
    if (call.getAggregation() instanceof SingleValueAggregate) {
      return false;
    }
    return switch (call.getAggregation().getName()) {
      case "COUNT", "$$COUNT_LOW_BITS", "MIN", "MAX", "GROUPING", "SINGLE_VALUE", "LITERAL_AGG" ->
          false;
      case "SUM", "AVG" -> !SqlTypeUtil.isExactNumeric(call.getType());
      default -> true;
    };
  }
}
