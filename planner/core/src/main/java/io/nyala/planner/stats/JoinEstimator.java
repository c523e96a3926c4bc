package io.nyala.planner.stats;

import java.util.ArrayList;
import java.util.List;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.sql.SqlKind;

/**
 * Estimates the size of a join. The row counts of both inputs are multiplied. The product is
 * divided by the number of distinct keys of the input that has more distinct keys. The formula
 * assumes that every key value of the side with fewer distinct keys also occurs on the other side.
 */
public final class JoinEstimator {
  /**
   * The upper limit for the estimated share of left rows that find a match in an outer join. The
   * estimate assumes that some rows are unmatched, because otherwise the query would not need an
   * outer join.
   */
  private static final double MAX_MATCH_SHARE = 0.98;

  private JoinEstimator() {}

  /**
   * Estimates the rows and columns of a join.
   *
   * @param conjuncts the join conditions; their field indexes refer to the left input's fields
   *     followed by the right input's fields
   */
  public static RelEstimate estimateJoin(
      RelEstimate left, RelEstimate right, List<RexNode> conjuncts, JoinRelType type) {
    List<ColumnEstimate> both = new ArrayList<>(left.columns());
    both.addAll(right.columns());
    double innerJoinRows =
        left.rows()
            * right.rows()
            * selectivity(conjuncts, both, left.columns().size(), left.rows(), right.rows());
    boolean isFromStatistics = left.isFromStatistics() && right.isFromStatistics();
    return switch (type) {
      case INNER -> new RelEstimate(innerJoinRows, both, isFromStatistics).withRows(innerJoinRows);
      case LEFT, RIGHT, FULL -> estimateOuterJoin(left, right, conjuncts, type, innerJoinRows);
      case SEMI -> left.withRows(left.rows() * shareOfLeftRowsWithMatch(left, right, conjuncts));
      case ANTI ->
          left.withRows(
              left.rows() * Math.max(0.1, 1 - shareOfLeftRowsWithMatch(left, right, conjuncts)));
      default -> {
        List<ColumnEstimate> marked = new ArrayList<>(left.columns());
        marked.add(ColumnEstimate.unknown(1).withDistinctCount(2));
        yield new RelEstimate(left.rows(), marked, isFromStatistics);
      }
    };
  }

  /**
   * Estimates an outer join by adding the unmatched, NULL-padded rows to the rows of the inner
   * join.
   */
  private static RelEstimate estimateOuterJoin(
      RelEstimate left,
      RelEstimate right,
      List<RexNode> conjuncts,
      JoinRelType type,
      double innerJoinRows) {
    double unmatchedLeftRows =
        type.generatesNullsOnRight()
            ? left.rows()
                * (1 - Math.min(MAX_MATCH_SHARE, shareOfLeftRowsWithMatch(left, right, conjuncts)))
            : 0;
    double unmatchedRightRows =
        type.generatesNullsOnLeft() ? Math.max(0, right.rows() - innerJoinRows) : 0;
    double minRows =
        switch (type) {
          case LEFT -> left.rows();
          case RIGHT -> right.rows();
          default -> Math.max(left.rows(), right.rows());
        };
    double rows =
        Math.max(Math.max(1, minRows), innerJoinRows + unmatchedLeftRows + unmatchedRightRows);
    List<ColumnEstimate> columns = new ArrayList<>();
    left.columns()
        .forEach(column -> columns.add(column.withAdditionalNulls(unmatchedRightRows / rows)));
    right
        .columns()
        .forEach(column -> columns.add(column.withAdditionalNulls(unmatchedLeftRows / rows)));
    return new RelEstimate(rows, columns, left.isFromStatistics() && right.isFromStatistics());
  }

  /**
   * Returns the share of the inputs' cross product that satisfies the conjuncts. If the join has
   * several keys, the distinct counts of an input's keys are multiplied. This product is capped at
   * the row count of that input.
   */
  public static double selectivity(
      List<RexNode> conjuncts,
      List<ColumnEstimate> columns,
      int leftColumnCount,
      double leftRows,
      double rightRows) {
    List<RexNode> others = new ArrayList<>();
    double leftCombinations = 1;
    double rightCombinations = 1;
    for (RexNode conjunct : conjuncts) {
      int[] key = equalityColumns(conjunct, leftColumnCount);
      if (key.length == 0) {
        others.add(conjunct);
      } else {
        // A key without statistics is assumed to be a foreign key to the smaller input, so it has
        // one distinct value per row of that input.
        double domain = Math.min(leftRows, rightRows);
        leftCombinations *= distinctCountOrDefault(columns.get(key[0]), domain);
        rightCombinations *= distinctCountOrDefault(columns.get(key[1]), domain);
      }
    }
    double combinations =
        Math.max(Math.min(leftCombinations, leftRows), Math.min(rightCombinations, rightRows));
    return Selectivity.of(others, columns) / Math.max(1, combinations);
  }

  private static double distinctCountOrDefault(ColumnEstimate column, double defaultValue) {
    return Math.max(1, column.hasDistinctCount() ? column.distinctValues() : defaultValue);
  }

  /**
   * Returns the left and the right column of an equality between the two sides, or an empty array
   * for other conditions.
   */
  private static int[] equalityColumns(RexNode conjunct, int leftColumnCount) {
    if (conjunct.getKind() != SqlKind.EQUALS
        && conjunct.getKind() != SqlKind.IS_NOT_DISTINCT_FROM) {
      return new int[0];
    }
    Integer a = Selectivity.columnIgnoringCasts(((RexCall) conjunct).getOperands().get(0));
    Integer b = Selectivity.columnIgnoringCasts(((RexCall) conjunct).getOperands().get(1));
    if (a == null || b == null || (a < leftColumnCount) == (b < leftColumnCount)) {
      return new int[0];
    }
    return new int[] {Math.min(a, b), Math.max(a, b)};
  }

  private static double shareOfLeftRowsWithMatch(
      RelEstimate left, RelEstimate right, List<RexNode> conjuncts) {
    double share = 1;
    int leftColumnCount = left.columns().size();
    for (RexNode conjunct : conjuncts) {
      int[] key = equalityColumns(conjunct, leftColumnCount);
      if (key.length == 0) {
        continue;
      }
      ColumnEstimate probe = left.columns().get(key[0]);
      ColumnEstimate build = right.columns().get(key[1] - leftColumnCount);
      if (probe.hasDistinctCount() && build.hasDistinctCount() && probe.distinctValues() > 0) {
        share = Math.min(share, build.distinctValues() / probe.distinctValues());
      } else {
        share = Math.min(share, 0.5);
      }
    }
    return Math.min(1, share);
  }
}
