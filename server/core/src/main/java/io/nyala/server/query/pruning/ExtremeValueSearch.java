package io.nyala.server.query.pruning;

import io.nyala.semantics.EvaluationContext;
import io.nyala.semantics.vector.Literals;
import io.nyala.server.query.pruning.PlanParts.Subtree;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.Call;
import io.nyala.spi.expression.Expression.ColumnReference;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.plan.DistributedPlan;
import io.nyala.spi.plan.PlanNode;
import io.nyala.spi.source.Split;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TimestampValue;
import io.nyala.storage.snapshot.PrunableScan;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Finds the partitions that decide {@code max} or {@code min} of an expression of partition
 * columns. The partition with the greatest value may be empty, and its rows may be deleted, hidden
 * or rejected by a filter. The search therefore runs the input of the aggregation with LIMIT 1 for
 * the partitions with the greatest values, in growing groups, until a row arrives.
 *
 * <p>The search ends at a single value, so its outcome does not depend on the number of partitions
 * without visible rows. An instance is used once.
 */
final class ExtremeValueSearch {
  /** The rank of a partition for which the expression fails. Such a partition is always read. */
  private static final int UNKNOWN_RANK = -1;

  /** The rank of a partition for which the expression is NULL. Such a partition is never read. */
  private static final int NULL_RANK = -2;

  private enum Outcome {
    NO_ROW,
    ROW,
    FAILURE
  }

  /**
   * The argument of one call of {@code max} or {@code min}.
   *
   * @param input the input of the aggregation
   * @param sources the argument as an expression of the partition columns, for each scan
   */
  record Argument(
      Subtree input,
      ColumnReference column,
      boolean isMaximum,
      Map<PrunableScan, Expression> sources) {}

  private final PlanParts plan;
  private final PreliminaryQueries queries;
  private final Argument argument;
  private final Map<PrunableScan, Map<Map<Integer, Literal>, Optional<Literal>>> valuesByScan =
      new HashMap<>();

  /** The distinct values of the argument, beginning with the most extreme one. */
  private final List<Literal> candidates;

  private final Map<Literal, Integer> ranks = new HashMap<>();

  /** The range of ranks that the aggregation must read; empty until a row is found. */
  private int firstNeededRank;

  private int endOfNeededRanks;

  ExtremeValueSearch(
      PlanParts plan, PreliminaryQueries queries, Argument argument, EvaluationContext context) {
    this.plan = plan;
    this.queries = queries;
    this.argument = argument;
    argument
        .sources()
        .forEach((scan, expression) -> valuesByScan.put(scan, evaluate(scan, expression, context)));
    Comparator<Literal> ascending = ExtremeValueSearch::compare;
    this.candidates =
        valuesByScan.values().stream()
            .flatMap(values -> values.values().stream())
            .flatMap(Optional::stream)
            .filter(value -> value.value() != null)
            .distinct()
            .sorted(argument.isMaximum() ? ascending.reversed() : ascending)
            .toList();
    candidates.forEach(value -> ranks.put(value, ranks.size()));
  }

  private Map<Map<Integer, Literal>, Optional<Literal>> evaluate(
      PrunableScan scan, Expression expression, EvaluationContext context) {
    Map<Map<Integer, Literal>, Optional<Literal>> results = new HashMap<>();
    for (Map<Integer, Literal> partition : scan.partitionValues()) {
      results.computeIfAbsent(
          partition, values -> PartitionExpressions.evaluate(expression, values, context));
    }
    return results;
  }

  /** Returns whether this class orders the values of a type as {@code max} and {@code min} do. */
  static boolean canOrder(DataType type) {
    return switch (type.kind()) {
      case TINYINT, SMALLINT, INT, BIGINT, DECIMAL, DATE, TIMESTAMP, STRING, VARCHAR, CHAR -> true;
      default -> false;
    };
  }

  private static int compare(Literal first, Literal second) {
    Object other = second.value();
    if (first.value() instanceof Long number) {
      return number.compareTo((Long) other);
    }
    if (first.value() instanceof BigDecimal number) {
      return number.compareTo((BigDecimal) other);
    }
    if (first.value() instanceof TimestampValue time) {
      return time.compareTo((TimestampValue) other);
    }
    return Arrays.compareUnsigned(Literals.toBytes(first.value()), Literals.toBytes(other));
  }

  /** Runs the search. Blocks on HDFS and on the executors. */
  void run() {
    int from = 0;
    while (from < candidates.size()) {
      int to = Math.min(Math.max(1, 2 * from), candidates.size());
      if (search(from, to)) {
        return;
      }
      from = to;
    }
  }

  /** Looks for the first rank in a range that has a row, and returns whether the search ends. */
  private boolean search(int from, int to) {
    Outcome outcome = probe(from, to);
    if (outcome == Outcome.NO_ROW) {
      return false;
    }
    if (to - from > 1) {
      int middle = (from + to) >>> 1;
      return search(from, middle) || search(middle, to);
    }
    firstNeededRank = from;
    endOfNeededRanks = outcome == Outcome.ROW ? to : candidates.size();
    return true;
  }

  private Outcome probe(int from, int to) {
    Map<Integer, List<Split>> splits = new HashMap<>();
    boolean hasFiles = false;
    for (PrunableScan scan : plan.scansOf(argument.input().root())) {
      boolean isSource = valuesByScan.containsKey(scan);
      List<Split> ofScan =
          (isSource
                  ? scan.planSplits(values -> isInRange(rankOf(scan, values), from, to))
                  : scan.planSplits())
              .splits();
      hasFiles |= isSource && !ofScan.isEmpty();
      splits.put(scan.request().nodeId(), ofScan);
    }
    if (!hasFiles) {
      return Outcome.NO_ROW;
    }
    return queries
        .run(probePlan(candidates.get(to - 1)), splits)
        .map(rows -> rows.isEmpty() ? Outcome.NO_ROW : Outcome.ROW)
        .orElse(Outcome.FAILURE);
  }

  /** The filter rejects less extreme rows, which another input of a UNION ALL may return. */
  private DistributedPlan probePlan(Literal bound) {
    Expression reachesBound =
        new Call(
            argument.isMaximum() ? ">=" : "<=",
            DataType.BOOLEAN,
            List.of(argument.column(), bound));
    return plan.extract(
        argument.input(),
        rows -> {
          PlanNode filter = new PlanNode.Filter(plan.newNodeId(), rows, reachesBound);
          PlanNode project =
              new PlanNode.Project(
                  plan.newNodeId(), filter, List.of(new Literal(DataType.BOOLEAN, true)));
          return new PlanNode.Limit(plan.newNodeId(), project, 0, 1);
        });
  }

  private int rankOf(PrunableScan scan, Map<Integer, Literal> partition) {
    return valuesByScan
        .get(scan)
        .getOrDefault(partition, Optional.empty())
        .map(value -> ranks.getOrDefault(value, NULL_RANK))
        .orElse(UNKNOWN_RANK);
  }

  private static boolean isInRange(int rank, int from, int to) {
    return rank >= from && rank < to;
  }

  /** Returns the test for the partitions that the call needs from one of its source scans. */
  Predicate<Map<Integer, Literal>> neededPartitions(PrunableScan scan) {
    return values -> {
      int rank = rankOf(scan, values);
      return rank == UNKNOWN_RANK || isInRange(rank, firstNeededRank, endOfNeededRanks);
    };
  }
}
