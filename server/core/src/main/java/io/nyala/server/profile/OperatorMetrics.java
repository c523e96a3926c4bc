package io.nyala.server.profile;

import io.nyala.engine.profile.Counter;
import io.nyala.engine.profile.OperatorProfile;
import io.nyala.engine.profile.QueryProfile;
import io.nyala.planner.explain.NodeMetrics;
import io.nyala.planner.explain.NodeMetrics.Metric;
import io.nyala.server.profile.ProfileDocument.Usage;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/** Converts the counters of the engine's operators to the values that are shown for plan nodes. */
public final class OperatorMetrics {
  private static final Map<Metric, Counter> COUNTERS_BY_METRIC =
      new EnumMap<>(
          Map.ofEntries(
              Map.entry(Metric.ROWS, Counter.OUTPUT_ROWS),
              Map.entry(Metric.BATCHES, Counter.BATCHES),
              Map.entry(Metric.CPU, Counter.CPU_NANOS),
              Map.entry(Metric.WALL, Counter.WALL_NANOS),
              Map.entry(Metric.BLOCKED, Counter.BLOCKED_NANOS),
              Map.entry(Metric.MEMORY, Counter.PEAK_MEMORY_BYTES),
              Map.entry(Metric.SPILLED, Counter.SPILLED_BYTES),
              Map.entry(Metric.SPLITS_PRUNED, Counter.SPLITS_PRUNED),
              Map.entry(Metric.SPLITS_TAKEN_OVER, Counter.SPLITS_TAKEN_OVER),
              Map.entry(Metric.SPREAD_ROWS, Counter.SPREAD_ROWS),
              Map.entry(Metric.UNGROUPED_ROWS, Counter.UNGROUPED_ROWS),
              Map.entry(Metric.ROW_GROUPS, Counter.ROW_GROUPS),
              Map.entry(Metric.ROW_GROUPS_SKIPPED, Counter.ROW_GROUPS_SKIPPED),
              Map.entry(Metric.NODE_LOCAL, Counter.NODE_LOCAL_BYTES),
              Map.entry(Metric.RACK_LOCAL, Counter.RACK_LOCAL_BYTES),
              Map.entry(Metric.OFF_SWITCH, Counter.OFF_SWITCH_BYTES),
              Map.entry(Metric.CACHED, Counter.CACHED_BYTES)));

  private OperatorMetrics() {}

  /**
   * Returns the runtime statistics of each plan node, by node id. A node may run as several
   * operators, and the node's row count is taken from the last of these operators. The row count
   * ignores two groups of operators: those that only forward rows between pipelines or tasks, and
   * those that build a data structure for another operator, such as the hash table of a join.
   */
  public static Map<Integer, NodeMetrics> metricsByPlanNode(QueryProfile profile) {
    Map<Integer, NodeMetrics> metricsByNode = new HashMap<>();
    for (List<OperatorProfile> operators : profile.operatorsByFragment().values()) {
      for (OperatorProfile operator : operators) {
        metricsByNode.merge(operator.planNodeId(), nodeMetrics(operator), OperatorMetrics::combine);
      }
    }
    return metricsByNode;
  }

  private static NodeMetrics nodeMetrics(OperatorProfile operator) {
    Map<Metric, Long> metrics = new EnumMap<>(Metric.class);
    COUNTERS_BY_METRIC.forEach(
        (metric, counter) -> {
          boolean isRowMetric = metric == Metric.ROWS || metric == Metric.BATCHES;
          if (!isRowMetric || producesNodeOutput(operator)) {
            metrics.put(metric, operator.get(counter));
          }
        });
    return new NodeMetrics(metrics);
  }

  private static NodeMetrics combine(NodeMetrics earlier, NodeMetrics later) {
    Map<Metric, Long> metrics = new EnumMap<>(Metric.class);
    for (Metric metric : Metric.values()) {
      boolean isRowMetric = metric == Metric.ROWS || metric == Metric.BATCHES;
      boolean replacesEarlierValue = isRowMetric && later.metrics().containsKey(metric);
      metrics.put(metric, later.get(metric) + (replacesEarlierValue ? 0 : earlier.get(metric)));
    }
    return new NodeMetrics(metrics);
  }

  private static boolean producesNodeOutput(OperatorProfile operator) {
    return !operator.existsOnlyForParallelism()
        && !operator.name().startsWith("Output ")
        && !operator.name().endsWith(" build");
  }

  /**
   * Builds the summary of CPU time, memory and I/O from a function that returns each counter's
   * value.
   */
  static Usage usageFromCounters(ToLongFunction<Counter> counters) {
    return new Usage(
        counters.applyAsLong(Counter.CPU_NANOS),
        counters.applyAsLong(Counter.WALL_NANOS),
        counters.applyAsLong(Counter.BLOCKED_NANOS),
        counters.applyAsLong(Counter.READ_NANOS),
        counters.applyAsLong(Counter.PEAK_MEMORY_BYTES),
        counters.applyAsLong(Counter.SPILLED_BYTES),
        counters.applyAsLong(Counter.PHYSICAL_BYTES),
        counters.applyAsLong(Counter.NODE_LOCAL_BYTES),
        counters.applyAsLong(Counter.RACK_LOCAL_BYTES),
        counters.applyAsLong(Counter.OFF_SWITCH_BYTES),
        counters.applyAsLong(Counter.CACHED_BYTES));
  }
}
