package io.nyala.server.profile;

import static io.nyala.server.profile.AdviceNumberFormat.count;
import static io.nyala.server.profile.AdviceNumberFormat.percent;
import static io.nyala.spi.catalog.Identifiers.quoteName;
import static io.nyala.spi.memory.ByteCounts.formatBytes;

import io.nyala.engine.operator.join.JoinProperties;
import io.nyala.server.profile.ProfileDocument.Advice;
import io.nyala.server.profile.ProfileDocument.Node;
import io.nyala.server.profile.ProfileDocument.Skew;
import io.nyala.spi.plan.PlanNode;
import java.util.List;
import java.util.Optional;

/**
 * Finds problems of plan operators in a query profile, and suggests remedies. The problems are
 * joins that multiply rows, data skew, and spilling to disk.
 */
final class OperatorAdvice {
  /** A join is reported for multiplying rows only if it returns at least this many rows. */
  private static final long MIN_JOIN_ROWS = 1_000_000;

  /** A join is reported if its output is this many times as large as its larger input. */
  private static final long MIN_JOIN_GROWTH = 10;

  /** A join without keys is reported if it compares at least this many pairs of rows. */
  private static final double MIN_COMPARED_PAIRS = 100e6;

  private static final long MIN_SKEWED_ROWS = 100_000;

  /** Skew is reported only if the most frequent key has at least this fraction of the rows. */
  private static final double MIN_KEY_SHARE = 0.2;

  /** Skew is reported if the busiest task has this many times its fair share of the rows. */
  private static final double MIN_TASK_OVERLOAD = 1.5;

  private static final long MIN_SPILLED_BYTES = 1 << 20;

  private static final String FREQUENT_VALUES_QUERY_INTRODUCTION =
      " The query below lists the most frequent values.";

  private OperatorAdvice() {}

  /** Reports a join that returns, or compares, far more rows than it receives. */
  static Optional<Advice> checkJoinSize(MeasuredPlan plan, Node node) {
    if (!(plan.outlineOf(node).node() instanceof PlanNode.Join join) || node.rows() == null) {
      return Optional.empty();
    }
    long left = inputRows(plan, node, 0);
    long right = inputRows(plan, node, 1);
    long rows = node.rows();
    if (left <= 0 || right <= 0) {
      return Optional.empty();
    }
    String inputs = count(left) + " and " + count(right) + " rows";
    boolean multiplies = rows >= MIN_JOIN_ROWS && rows >= MIN_JOIN_GROWTH * Math.max(left, right);
    if (!join.leftKeys().isEmpty()) {
      return multiplies
          ? Optional.of(adviceOnDuplicateJoinKeys(plan, node, join, inputs))
          : Optional.empty();
    }
    if (join.residual().isEmpty() && multiplies) {
      return Optional.of(
          new Advice(
              "CROSS_JOIN",
              "A join without a condition turned " + inputs + " into " + count(rows) + " rows.",
              "Each row of one input is combined with every row of the other input. If that is not"
                  + " intended, add the missing join condition.",
              "",
              node.id()));
    }
    boolean comparesAllPairs =
        join.residual().isPresent()
            && !JoinProperties.of(join).isRangeJoin()
            && Math.min(left, right) >= MIN_JOIN_GROWTH
            && (double) left * right >= MIN_COMPARED_PAIRS;
    if (join.residual().isPresent() && (multiplies || comparesAllPairs)) {
      return Optional.of(
          new Advice(
              "JOIN_WITHOUT_KEY",
              "A join without an equality condition had to compare all pairs of " + inputs + ".",
              "Without an equality between its two inputs, a join cannot use a hash table and has"
                  + " to test very many pairs of rows. Add a condition of the form a.x = b.y. Write"
                  + " an OR of two equalities as a UNION of two joins.",
              "",
              node.id()));
    }
    return Optional.empty();
  }

  private static Advice adviceOnDuplicateJoinKeys(
      MeasuredPlan plan, Node node, PlanNode.Join join, String inputs) {
    Node left = plan.nodes().get(node.inputs().get(0));
    Node right = plan.nodes().get(node.inputs().get(1));
    Optional<String> query = frequentValuesQuery(plan, left, join.leftKeys());
    return new Advice(
        "EXPLODING_JOIN",
        "A join multiplied its rows: %s became %s rows.".formatted(inputs, count(node.rows())),
        "The join keys (%s) and (%s) both have many duplicates, so each row matches many rows."
                .formatted(
                    columnNamesOf(plan, left, join.leftKeys()),
                    columnNamesOf(plan, right, join.rightKeys()))
            + " Check whether the join condition lacks a column. Otherwise aggregate one input, or"
            + " remove its duplicates, before the join."
            + (query.isPresent() ? FREQUENT_VALUES_QUERY_INTRODUCTION : ""),
        query.orElse(""),
        node.id());
  }

  /**
   * Returns the row count of one input of a join; -1 if the count is unknown or hidden from the
   * user. If the input is an exchange, the rows that enter the exchange are counted. The exchange's
   * output count would be too high, because it includes a broadcast row once for each receiving
   * task.
   */
  private static long inputRows(MeasuredPlan plan, Node join, int side) {
    if (side >= join.inputs().size()) {
      return -1;
    }
    Node input = plan.nodes().get(join.inputs().get(side));
    if (plan.outlineOf(input).node() instanceof PlanNode.ExchangeSource
        && input.inputs().size() == 1) {
      input = plan.nodes().get(input.inputs().get(0));
    }
    return input.rows() == null ? -1 : input.rows();
  }

  /** Reports an exchange that has sent most rows to one task because one key is very frequent. */
  static Optional<Advice> checkSkew(MeasuredPlan plan, Node node) {
    Skew skew = node.skew();
    if (skew == null
        || node.rows() == null
        || node.rows() < MIN_SKEWED_ROWS
        || skew.largestKeyShare() < MIN_KEY_SHARE
        || skew.largestTaskShare() * skew.tasks() < MIN_TASK_OVERLOAD) {
      return Optional.empty();
    }
    List<Integer> keys = plan.routingColumnsOf(node);
    Optional<String> query = frequentValuesQuery(plan, node, keys);
    return Optional.of(
        new Advice(
            "SKEW",
            "One value of the key (%s) has about %s of the rows."
                .formatted(columnNamesOf(plan, node, keys), percent(skew.largestKeyShare())),
            ("All rows with the same key go to the same task. One of %d tasks therefore had to"
                        + " process %s of %s rows, and the query had to wait for that task. The"
                        + " frequent value is"
                        + " often NULL or a placeholder: filter it out, or add another column to"
                        + " the"
                        + " key.")
                    .formatted(skew.tasks(), percent(skew.largestTaskShare()), count(node.rows()))
                + (query.isPresent() ? FREQUENT_VALUES_QUERY_INTRODUCTION : ""),
            query.orElse(""),
            node.id()));
  }

  /**
   * Returns a query that lists the most frequent values of a key. Returns empty unless the key is a
   * single column of a table.
   */
  private static Optional<String> frequentValuesQuery(
      MeasuredPlan plan, Node node, List<Integer> keys) {
    return plan.sourceColumnOf(node, keys.get(0))
        .filter(column -> keys.size() == 1)
        .map(
            column ->
                "SELECT %1$s, count(*) AS n FROM %2$s GROUP BY %1$s ORDER BY n DESC LIMIT 10"
                    .formatted(quoteName(column.name()), quoteName(column.table())));
  }

  private static String columnNamesOf(MeasuredPlan plan, Node node, List<Integer> columns) {
    List<String> names = plan.outlineOf(node).columnNames();
    return String.join(", ", columns.stream().map(names::get).toList());
  }

  static Optional<Advice> checkSpill(MeasuredPlan plan, Node node) {
    if (node.usage() == null || node.usage().spilledBytes() < MIN_SPILLED_BYTES) {
      return Optional.empty();
    }
    PlanNode operator = plan.outlineOf(node).node();
    String remedy =
        operator instanceof PlanNode.Join
            ? "A join keeps its second input in memory. Filter that input, or select fewer of its"
                + " columns."
            : operator instanceof PlanNode.Aggregate
                ? "Group by fewer or shorter columns, or replace count(DISTINCT …) with"
                    + " approx_distinct."
                : "Select fewer columns or rows. An ORDER BY with LIMIT needs much less memory.";
    return Optional.of(
        new Advice(
            "SPILL",
            "The %s node did not fit in memory, and wrote %s to disk."
                .formatted(node.operator(), formatBytes(node.usage().spilledBytes())),
            remedy
                + " If the session has its own memory limit, the statement below removes that"
                + " limit.",
            StatementAdvice.REMOVE_MEMORY_LIMIT_SQL,
            node.id()));
  }
}
