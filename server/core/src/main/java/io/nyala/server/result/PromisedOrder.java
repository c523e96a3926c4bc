package io.nyala.server.result;

import io.nyala.spi.expression.Expression;
import io.nyala.spi.plan.DistributedPlan;
import io.nyala.spi.plan.PlanFragment;
import io.nyala.spi.plan.PlanNode;
import io.nyala.spi.plan.SortKey;
import java.util.ArrayList;
import java.util.List;

/**
 * The row order that a statement guarantees. If a query runs again after a failure, this guarantee
 * determines which rows may come in another order in the second run.
 *
 * @param keyColumns the result columns that hold the sort keys; empty unless the kind is SORTED
 */
public record PromisedOrder(Kind kind, List<Integer> keyColumns) {
  public static final PromisedOrder ANY = new PromisedOrder(Kind.ANY, List.of());
  public static final PromisedOrder FIXED = new PromisedOrder(Kind.FIXED, List.of());

  /** Says which rows may appear in a different order in two valid results of the same query. */
  public enum Kind {
    /** The rows may come in any order. */
    ANY,
    /** Only rows with equal sort keys may change places. All keys are columns of the result. */
    SORTED,
    /**
     * The result is sorted, but at least one sort key is not a result column. Ties cannot be
     * recognized, so no rows may change places.
     */
    FIXED
  }

  public PromisedOrder {
    keyColumns = List.copyOf(keyColumns);
  }

  /**
   * Returns the order that a plan guarantees for its result. The order is ANY unless the plan sorts
   * its rows and keeps that order up to the root.
   */
  public static PromisedOrder of(DistributedPlan plan) {
    return of(plan.root().root(), plan);
  }

  private static PromisedOrder of(PlanNode node, DistributedPlan plan) {
    if (node instanceof PlanNode.Sort sort) {
      return sortedBy(sort.keys());
    }
    if (node instanceof PlanNode.TopN top) {
      return sortedBy(top.keys());
    }
    if (node instanceof PlanNode.ExchangeSource exchange) {
      return exchange.mergeKeys().isEmpty()
          ? orderOfUnmergedExchange(exchange, plan)
          : sortedBy(exchange.mergeKeys());
    }
    if (node instanceof PlanNode.Project project) {
      return of(project.input(), plan).afterProjection(project.expressions());
    }
    // These nodes keep the order of their input, and keep its columns at their positions.
    boolean keepsOrder =
        node instanceof PlanNode.Limit
            || node instanceof PlanNode.Filter
            || node instanceof PlanNode.UserFunctions
            || node instanceof PlanNode.Unnest;
    return keepsOrder ? of(node.inputs().get(0), plan) : ANY;
  }

  /**
   * Returns the order of an exchange that has no merge keys. Such an exchange keeps the order of
   * its source if that source runs as a single task.
   */
  private static PromisedOrder orderOfUnmergedExchange(
      PlanNode.ExchangeSource exchange, DistributedPlan plan) {
    for (PlanFragment fragment : plan.fragments()) {
      if (exchange.sourceFragmentIds().equals(List.of(fragment.id()))) {
        return of(fragment.root(), plan);
      }
    }
    return ANY;
  }

  private static PromisedOrder sortedBy(List<SortKey> keys) {
    return new PromisedOrder(Kind.SORTED, keys.stream().map(SortKey::column).toList());
  }

  private PromisedOrder afterProjection(List<Expression> expressions) {
    List<Integer> projectedKeys = new ArrayList<>();
    for (int key : keyColumns) {
      int position = positionOf(key, expressions);
      if (position < 0) {
        return FIXED;
      }
      projectedKeys.add(position);
    }
    return new PromisedOrder(kind, projectedKeys);
  }

  private static int positionOf(int inputColumn, List<Expression> expressions) {
    for (int i = 0; i < expressions.size(); i++) {
      if (expressions.get(i) instanceof Expression.ColumnReference column
          && column.index() == inputColumn) {
        return i;
      }
    }
    return -1;
  }
}
