package io.nyala.semantics.compile;

import io.nyala.semantics.builtin.BuiltInFunctions;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.Form;
import io.nyala.spi.expression.Expression.Special;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;

/**
 * Finds subexpressions that occur several times in expressions over the same input, so that they
 * can be computed once. Ignores non-deterministic subexpressions. Also ignores very cheap
 * subexpressions: column references, literals, NOT, IS NULL and IS NOT NULL.
 */
final class CommonSubexpressions {
  /**
   * Maximum total number of expression nodes that are searched for repetitions. For larger
   * expressions, the search would take more time than reusing the repeated subexpressions could
   * save.
   */
  private static final int MAX_NODES_TO_SEARCH = 1_000;

  /**
   * Maximum number of nodes in a group of expressions that are computed together. A group becomes
   * one generated method, which must stay small enough for the JIT compiler.
   */
  private static final int MAX_NODES_PER_GROUP = 80;

  /** An expression is compared with only this many of the latest groups of each subexpression. */
  private static final int MAX_CANDIDATES = 8;

  private CommonSubexpressions() {}

  /** Returns the subexpressions that occur more than once. */
  static Set<Expression> findRepeated(List<Expression> expressions) {
    Set<Expression> seen = new HashSet<>();
    Set<Expression> repeated = new HashSet<>();
    if (expressions.stream().mapToInt(SourceGenerator::countNodes).sum() <= MAX_NODES_TO_SEARCH) {
      expressions.forEach(expression -> collectSubexpressions(expression, seen, repeated));
    }
    return repeated;
  }

  /**
   * Walks the tree of {@code node} and adds each subexpression that is worth sharing to {@code
   * seen}. If the subexpression is already in {@code seen}, adds it to {@code repeated}. Returns
   * true if the node and all its descendants are deterministic.
   */
  private static boolean collectSubexpressions(
      Expression node, Set<Expression> seen, Set<Expression> repeated) {
    boolean deterministic =
        !(node instanceof Expression.Call call)
            || BuiltInFunctions.registry().get(call.name()).properties().deterministic();
    for (Expression child : node.children()) {
      deterministic &= collectSubexpressions(child, seen, repeated);
    }
    if (deterministic && isWorthSharing(node) && !seen.add(node)) {
      repeated.add(node);
    }
    return deterministic;
  }

  private static boolean isWorthSharing(Expression node) {
    if (node instanceof Special special) {
      return special.form() != Form.NOT
          && special.form() != Form.IS_NULL
          && special.form() != Form.IS_NOT_NULL;
    }
    return !node.children().isEmpty();
  }

  /** Returns those children that are always evaluated when the node is evaluated. */
  static List<Expression> alwaysEvaluatedChildren(Expression node) {
    boolean shortCircuits =
        node instanceof Special special
            && switch (special.form()) {
              case AND, OR, CASE, COALESCE -> true;
              case NOT, IS_NULL, IS_NOT_NULL, IN -> false;
            };
    return shortCircuits ? node.children().subList(0, 1) : node.children();
  }

  /**
   * Returns groups of expressions that should be computed together, as lists of positions in {@code
   * expressions}. Two expressions are grouped if they share a subexpression and at least one of the
   * two computes that subexpression for every row.
   *
   * <p>An expression that reads a single column is grouped only with expressions that read that
   * column and no other. If that column is dictionary-encoded, the group can then be computed once
   * per dictionary entry.
   */
  static List<List<Integer>> groupBySharedWork(List<Expression> expressions) {
    if (expressions.size() == 1) {
      // Skip the analysis: a single expression has nothing to be grouped with. This case is common
      // in small queries, which must start quickly.
      return List.of(List.of(0));
    }
    List<Group> groups = new ArrayList<>();
    Map<Expression, List<Group>> groupsBySubexpression = new HashMap<>();
    for (int i = 0; i < expressions.size(); i++) {
      Group single = new Group(i, expressions.get(i));
      Group target = findEarliestMatch(single, groupsBySubexpression);
      for (Expression subexpression : single.subexpressions) {
        if (target == single || !target.subexpressions.contains(subexpression)) {
          groupsBySubexpression.computeIfAbsent(subexpression, _ -> new ArrayList<>()).add(target);
        }
      }
      if (target == single) {
        groups.add(single);
      } else {
        target.add(single);
      }
    }
    return groups.stream().map(group -> group.expressionPositions).toList();
  }

  /** Returns the earliest group that can take {@code single}, or else {@code single} itself. */
  private static Group findEarliestMatch(
      Group single, Map<Expression, List<Group>> groupsBySubexpression) {
    Group match = single;
    for (Expression subexpression : single.subexpressions) {
      List<Group> candidates = groupsBySubexpression.getOrDefault(subexpression, List.of());
      for (int i = Math.max(0, candidates.size() - MAX_CANDIDATES); i < candidates.size(); i++) {
        Group candidate = candidates.get(i);
        if (candidate.expressionPositions.getFirst() < match.expressionPositions.getFirst()
            && candidate.canMergeWith(single)) {
          match = candidate;
        }
      }
    }
    return match;
  }

  /** A set of expressions that are computed together because they share subexpressions. */
  private static final class Group {
    /** The positions of the group's expressions in the list that is being grouped. */
    final List<Integer> expressionPositions = new ArrayList<>();

    private final Set<Expression> subexpressions = new HashSet<>();

    /** The subexpressions that are computed for every row. */
    private final Set<Expression> alwaysComputed = new HashSet<>();

    /** The indexes of the columns that the group's first expression reads. */
    private final SortedSet<Integer> inputColumns;

    /**
     * Whether the group's first expression is leakproof: it never fails and reveals nothing about
     * its arguments. A group that reads a single column has either only leakproof expressions or
     * none. A leakproof group can be computed once for the column's whole dictionary. A group that
     * is not leakproof must not be computed for the whole dictionary, because the dictionary can
     * hold values of rows that were filtered out.
     */
    private final boolean leakproof;

    private int nodeCount;

    Group(int memberPosition, Expression expression) {
      expressionPositions.add(memberPosition);
      nodeCount = SourceGenerator.countNodes(expression);
      inputColumns = ExpressionAnalysis.referencedColumns(expression);
      leakproof = ExpressionAnalysis.isLeakproof(expression);
      if (nodeCount <= MAX_NODES_PER_GROUP) {
        collectSubexpressions(expression, subexpressions, new HashSet<>());
        collectAlwaysComputed(expression);
      }
    }

    private void collectAlwaysComputed(Expression node) {
      if (subexpressions.contains(node)) {
        alwaysComputed.add(node);
      }
      alwaysEvaluatedChildren(node).forEach(this::collectAlwaysComputed);
    }

    boolean canMergeWith(Group other) {
      boolean hasCompatibleInputs =
          inputColumns.size() > 1
              ? other.inputColumns.size() > 1
              : inputColumns.equals(other.inputColumns) && leakproof == other.leakproof;
      return hasCompatibleInputs
          && nodeCount + other.nodeCount <= MAX_NODES_PER_GROUP
          && !(Collections.disjoint(alwaysComputed, other.subexpressions)
              && Collections.disjoint(subexpressions, other.alwaysComputed));
    }

    void add(Group other) {
      expressionPositions.addAll(other.expressionPositions);
      subexpressions.addAll(other.subexpressions);
      alwaysComputed.addAll(other.alwaysComputed);
      nodeCount += other.nodeCount;
    }
  }
}
