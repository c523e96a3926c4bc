package io.nyala.planner.rule.join;

import io.nyala.spi.session.CancellationToken;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Searches for the cheapest binary tree over the inputs of a join graph. If the number of inputs is
 * within a limit, the search uses dynamic programming over all subsets. Above the limit, the search
 * repeatedly joins the pair of subtrees with the smallest result (greedy search). Inputs that no
 * join condition connects are cross-joined. The exhaustive search also considers cross joins that
 * could be avoided, because such joins can make the whole tree cheaper. In a star schema, for
 * example, a small cross join of two dimension tables can save a pass over the fact table.
 */
final class JoinOrderSearch {
  /**
   * The cost of inserting a build row into a hash table, relative to the cost of probing the table
   * with one row.
   */
  private static final double BUILD_COST_PER_ROW = 2.5;

  /** The number of bytes whose transfer costs as much as probing a hash table with one row. */
  private static final double NETWORK_BYTES_PER_COST_UNIT = 40;

  private static final double SMALL_CROSS_JOIN_PENALTY_FACTOR = 10;

  /**
   * A cross join counts as small if it returns at most this many rows. Such a result fits into a
   * processor's cache and is cheap to copy.
   */
  private static final double MAX_SMALL_CROSS_JOIN_ROWS = 50_000;

  private static final double LARGE_CROSS_JOIN_PENALTY_FACTOR = 1_000;

  private final JoinGraph graph;
  private final int executorCount;

  JoinOrderSearch(JoinGraph graph, int executorCount) {
    this.graph = graph;
    this.executorCount = executorCount;
  }

  /**
   * A join tree over a set of inputs.
   *
   * @param inputSet a bit mask in which bit i stands for input i
   * @param left the probe side; null for a leaf
   * @param right the build side; null for a leaf
   */
  record Tree(long inputSet, double cost, @Nullable Tree left, @Nullable Tree right) {
    int leafIndex() {
      return Long.numberOfTrailingZeros(inputSet);
    }
  }

  Tree search(int maxInputsForExhaustiveSearch) {
    return graph.inputCount() <= maxInputsForExhaustiveSearch
        ? searchExhaustively()
        : searchGreedily();
  }

  private Tree searchExhaustively() {
    int count = graph.inputCount();
    Tree[] best = new Tree[1 << count];
    for (int leaf = 0; leaf < count; leaf++) {
      best[1 << leaf] = new Tree(1L << leaf, 0, null, null);
    }
    for (int set = 1; set < best.length; set++) {
      CancellationToken.checkThreadInterrupt();
      if (best[set] == null) {
        best[set] = cheapestJoinOfTwoSubsets(best, set, false);
        if (best[set] == null) {
          best[set] = cheapestJoinOfTwoSubsets(best, set, true);
        }
      }
    }
    Tree result = best[best.length - 1];
    if (result == null) {
      throw new IllegalStateException(
          "Cannot order the joins: the exhaustive search found no tree that joins all inputs");
    }
    return result;
  }

  private @Nullable Tree cheapestJoinOfTwoSubsets(Tree[] best, int set, boolean isCrossJoin) {
    Tree cheapest = null;
    int lowest = Integer.lowestOneBit(set);
    // Enumerates the proper subsets of the set as bit masks. A subset and its complement describe
    // the same split. To try each split only once, the loop skips subsets that lack the lowest bit
    // of the set.
    for (int part = (set - 1) & set; part > 0; part = (part - 1) & set) {
      if ((part & lowest) == 0) {
        continue;
      }
      Tree left = best[part];
      Tree right = best[set ^ part];
      if (left == null || right == null) {
        continue;
      }
      if (!isCrossJoin && !graph.areConnected(part, set ^ part)) {
        continue;
      }
      Tree joined =
          createJoinTree(left, right, isCrossJoin && !graph.areConnected(part, set ^ part));
      if (cheapest == null || joined.cost() < cheapest.cost()) {
        cheapest = joined;
      }
    }
    return cheapest;
  }

  private Tree searchGreedily() {
    List<Tree> forest = new ArrayList<>();
    for (int leaf = 0; leaf < graph.inputCount(); leaf++) {
      forest.add(new Tree(1L << leaf, 0, null, null));
    }
    while (forest.size() > 1) {
      CancellationToken.checkThreadInterrupt();
      int bestA = -1;
      int bestB = -1;
      double bestRows = Double.MAX_VALUE;
      boolean bestConnected = false;
      for (int a = 0; a < forest.size(); a++) {
        for (int b = a + 1; b < forest.size(); b++) {
          boolean connected =
              graph.areConnected(forest.get(a).inputSet(), forest.get(b).inputSet());
          double rows = graph.estimatedRows(forest.get(a).inputSet() | forest.get(b).inputSet());
          // The first pair is accepted without a comparison. Otherwise no pair would be chosen if
          // all row estimates are infinite, which can happen for large cross joins.
          if (bestA < 0
              || (connected && !bestConnected)
              || (connected == bestConnected && rows < bestRows)) {
            bestA = a;
            bestB = b;
            bestRows = rows;
            bestConnected = connected;
          }
        }
      }
      Tree right = forest.remove(bestB);
      Tree left = forest.remove(bestA);
      forest.add(createJoinTree(left, right, !bestConnected));
    }
    return forest.get(0);
  }

  private Tree createJoinTree(Tree left, Tree right, boolean isCrossJoin) {
    long set = left.inputSet() | right.inputSet();
    double leftBytes = graph.estimatedBytes(left.inputSet());
    double rightBytes = graph.estimatedBytes(right.inputSet());
    boolean buildLeft = leftBytes < rightBytes;
    Tree build = buildLeft ? left : right;
    Tree probe = buildLeft ? right : left;
    double buildBytes = Math.min(leftBytes, rightBytes);
    double network = Math.min(buildBytes * executorCount, leftBytes + rightBytes);
    double joinCost =
        graph.estimatedRows(build.inputSet()) * BUILD_COST_PER_ROW
            + graph.estimatedRows(probe.inputSet())
            + graph.estimatedRows(set)
            + network / NETWORK_BYTES_PER_COST_UNIT;
    double cost = left.cost() + right.cost() + joinCost * crossJoinPenalty(isCrossJoin, set);
    return new Tree(set, cost, probe, build);
  }

  private double crossJoinPenalty(boolean isCrossJoin, long set) {
    if (!isCrossJoin) {
      return 1;
    }
    return graph.estimatedRows(set) <= MAX_SMALL_CROSS_JOIN_ROWS
        ? SMALL_CROSS_JOIN_PENALTY_FACTOR
        : LARGE_CROSS_JOIN_PENALTY_FACTOR;
  }
}
