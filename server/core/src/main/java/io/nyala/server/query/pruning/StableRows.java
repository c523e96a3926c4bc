package io.nyala.server.query.pruning;

import io.nyala.semantics.pruning.PartitionPruner;
import io.nyala.spi.plan.AggregateCall;
import io.nyala.spi.plan.PlanNode;
import io.nyala.spi.plan.PlanNode.ExchangeSource;
import io.nyala.spi.plan.SortKey;
import java.util.Set;

/** Knows the operators whose rows depend neither on chance nor on the order of their input. */
public final class StableRows {
  /** The aggregate functions whose result does not depend on the order of the rows. */
  private static final Set<String> REPEATABLE_AGGREGATES =
      Set.of("min", "max", "count", "sum", "single_value", "$$count_low_bits");

  private StableRows() {}

  /** Returns whether equal inputs give equal rows. The caller judges the table of a scan. */
  public static boolean isStable(PlanNode node) {
    if (node instanceof PlanNode.Filter filter) {
      return PartitionPruner.isDeterministic(filter.predicate());
    }
    if (node instanceof PlanNode.Project project) {
      return project.expressions().stream().allMatch(PartitionPruner::isDeterministic);
    }
    if (node instanceof PlanNode.Join join) {
      return join.residual().map(PartitionPruner::isDeterministic).orElse(true);
    }
    if (node instanceof PlanNode.Aggregate aggregate) {
      return hasOneFormPerRow(node)
          && aggregate.calls().stream()
              .map(AggregateCall::function)
              .allMatch(REPEATABLE_AGGREGATES::contains);
    }
    if (node instanceof PlanNode.TopN topN) {
      // Rows that tie are equal if all columns are sort keys.
      return hasOneFormPerRow(node)
          && topN.keys().stream().map(SortKey::column).distinct().count()
              == node.outputTypes().size();
    }
    if (node instanceof PlanNode.Limit limit) {
      return limit.input() instanceof PlanNode.TopN
          || (limit.input() instanceof ExchangeSource source
              && source.mergeKeys().stream().map(SortKey::column).distinct().count()
                  == node.outputTypes().size()
              && hasOneFormPerRow(node));
    }
    return node instanceof PlanNode.TableScan
        || node instanceof PlanNode.Values
        || node instanceof ExchangeSource
        || node instanceof PlanNode.Sort
        || node instanceof PlanNode.Unnest
        || node instanceof PlanNode.UnionAll;
  }

  private static boolean hasOneFormPerRow(PlanNode node) {
    return node.outputTypes().stream().allMatch(ColumnTracer::hasOneFormPerValue);
  }
}
