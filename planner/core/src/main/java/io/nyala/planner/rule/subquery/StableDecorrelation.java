package io.nyala.planner.rule.subquery;

import io.nyala.planner.logical.RexWalk;
import io.nyala.planner.logical.SharedRows;
import io.nyala.planner.rule.BottomUpRewriter;
import io.nyala.planner.rule.ExpressionTraits;
import io.nyala.planner.rule.Leakproof;
import io.nyala.planner.rule.RelNodes;
import io.nyala.planner.rule.UnstableRows;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Correlate;
import org.apache.calcite.rel.core.Filter;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rel.logical.LogicalUnion;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexOver;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.SqlOperator;

/**
 * Runs one of Calcite's decorrelators so that {@linkplain UnstableRows unstable nodes} are computed
 * once. A decorrelator copies the outer query to collect the values of the correlated columns. If
 * the copy returned other rows, some outer rows would find no result of their subquery.
 *
 * <pre>
 *   Correlate            Join
 *     sample        →      SharedRows(sample)
 *     subquery             Join(subquery, Distinct(SharedRows(sample)))
 * </pre>
 *
 * Each unstable node gets a {@link SharedRows} node above it, which is removed again unless it was
 * copied. That node also stops Calcite from pushing a filter through a projection, which would copy
 * the projection's nondeterministic calls.
 *
 * <p>Each uncorrelated node that reads only remote tables is marked too. The marks below a copied
 * mark do not count as copied, so only the highest one stays, and its input can be pushed down.
 *
 * <p>A correlated node cannot be marked in advance, because the decorrelator must rewrite it. Its
 * copies are found afterwards.
 */
final class StableDecorrelation {
  private final Set<Integer> addedResultIds = new HashSet<>();

  private StableDecorrelation() {}

  /**
   * Returns the decorrelated tree.
   *
   * @throws NyalaException NOT_SUPPORTED if copies of a nondeterministic call cannot be shared
   */
  static RelNode apply(RelNode rel, UnaryOperator<RelNode> decorrelator) {
    return UnstableRows.containsUnstableNode(rel)
        ? new StableDecorrelation().run(rel, decorrelator)
        : decorrelator.apply(rel);
  }

  /**
   * Moves the plain conjuncts of a filter with a subquery into a filter of their own below it. Both
   * copies of an unstable outer query then have these conjuncts, so that they can still prune
   * partitions. A conjunct that can fail moves only if all earlier conjuncts move too.
   */
  static RelNode filterBeforeSubqueries(RelNode rel) {
    if (!(rel instanceof Filter filter)
        || RexUtil.SubQueryFinder.find(filter.getCondition()) == null
        || !UnstableRows.containsUnstableNode(filter.getInput())) {
      return rel;
    }
    List<RexNode> early = new ArrayList<>();
    List<RexNode> late = new ArrayList<>();
    for (RexNode conjunct : RelOptUtil.conjunctions(filter.getCondition())) {
      boolean canMove =
          ExpressionTraits.isMovable(conjunct)
              && !RexUtil.containsCorrelation(conjunct)
              && (late.isEmpty() || Leakproof.isLeakproof(conjunct));
      (canMove ? early : late).add(conjunct);
    }
    return early.isEmpty()
        ? rel
        : RelNodes.filter(
            RelNodes.filter(filter.getInput(), early), late, filter.getVariablesSet());
  }

  private RelNode run(RelNode rel, UnaryOperator<RelNode> decorrelator) {
    RelNode marked = BottomUpRewriter.rewrite(rel, this::markIfUnstable);
    boolean hasUnmarkedOuterRows =
        computedNodes(marked).stream()
            .anyMatch(node ->
                node instanceof Correlate correlate && containsUnmarkedNode(correlate.getLeft()));
    if (!hasUnmarkedOuterRows) {
      return removeUncopiedMarks(decorrelator.apply(marked));
    }
    IdentityHashMap<SqlOperator, Integer> writtenCalls = countNodesByCall(marked);
    RelNode isolated = isolateProjections(marked, false);
    RelNode result = markCopies(decorrelator.apply(isolated), new IdentityHashMap<>());
    countNodesByCall(result)
        .forEach((operator, count) -> {
          if (count > writtenCalls.getOrDefault(operator, count)) {
            throw new NyalaException(
                ErrorCode.NOT_SUPPORTED,
                "A correlated subquery over rows that depend on both another correlated query and"
                    + " the nondeterministic function "
                    + operator.getName()
                    + " is not supported in this form. Store the function's results in a"
                    + " temporary table first");
          }
        });
    return removeUncopiedMarks(result);
  }

  private RelNode markIfUnstable(RelNode rel) {
    boolean needsMark =
        UnstableRows.isUnstable(rel)
            ? !SubquerySearch.in(rel).hasCorrelation()
            : UnstableRows.readsOnlyRemoteTables(rel)
                && !SubquerySearch.in(rel).hasSubqueryOrCorrelation();
    if (!needsMark) {
      return rel;
    }
    SharedRows shared = new SharedRows(rel);
    addedResultIds.add(shared.resultId());
    return shared;
  }

  /**
   * Puts a UNION ALL with no further rows above each unmarked, unstable projection of an outer
   * query. Calcite can decorrelate a union but merges nothing through it, so the copies of the
   * projection stay equal. The phase {@code empty-propagation} removes the union.
   */
  private static RelNode isolateProjections(RelNode rel, boolean isInOuterQuery) {
    if (!containsUnmarkedNode(rel)) {
      return rel;
    }
    List<RelNode> inputs = new ArrayList<>();
    for (RelNode input : rel.getInputs()) {
      inputs.add(
          isolateProjections(
              input, isInOuterQuery || (rel instanceof Correlate && inputs.isEmpty())));
    }
    RelNode copy = rel.copy(rel.getTraitSet(), inputs);
    return isInOuterQuery && copy instanceof Project && UnstableRows.isUnstable(copy)
        ? LogicalUnion.create(List.of(copy, RelNodes.emptyValuesLike(copy)), true)
        : copy;
  }

  /**
   * Marks the unstable nodes of a decorrelated tree. Calcite represents equal subtrees by one
   * object, so their marks get the same id.
   */
  private RelNode markCopies(RelNode rel, IdentityHashMap<RelNode, RelNode> markedByNode) {
    RelNode marked = rel instanceof SharedRows ? rel : markedByNode.get(rel);
    if (marked == null) {
      List<RelNode> inputs =
          rel.getInputs().stream().map(input -> markCopies(input, markedByNode)).toList();
      marked =
          markIfUnstable(
              inputs.equals(rel.getInputs()) ? rel : rel.copy(rel.getTraitSet(), inputs));
      markedByNode.put(rel, marked);
    }
    return marked;
  }

  private RelNode removeUncopiedMarks(RelNode rel) {
    Set<Integer> seenIds = new HashSet<>();
    Set<Integer> uncopiedIds = new HashSet<>(addedResultIds);
    for (RelNode node : computedNodes(rel)) {
      if (node instanceof SharedRows shared && !seenIds.add(shared.resultId())) {
        uncopiedIds.remove(shared.resultId());
      }
    }
    return BottomUpRewriter.rewrite(
        rel,
        node ->
            node instanceof SharedRows shared && uncopiedIds.contains(shared.resultId())
                ? shared.getInput()
                : node);
  }

  private static boolean containsUnmarkedNode(RelNode rel) {
    return !(rel instanceof SharedRows)
        && (UnstableRows.isUnstable(rel)
            || rel.getInputs().stream().anyMatch(StableDecorrelation::containsUnmarkedNode));
  }

  /** Counts the nodes that evaluate each written call of a nondeterministic function. */
  private static IdentityHashMap<SqlOperator, Integer> countNodesByCall(RelNode rel) {
    IdentityHashMap<SqlOperator, Integer> counts = new IdentityHashMap<>();
    for (RelNode node : computedNodes(rel)) {
      Set<SqlOperator> seen = Collections.newSetFromMap(new IdentityHashMap<>());
      for (RexCall call : RexWalk.callsOf(node)) {
        if (!(call instanceof RexOver)
            && !call.getOperator().isDeterministic()
            && seen.add(call.getOperator())) {
          counts.merge(call.getOperator(), 1, Integer::sum);
        }
      }
    }
    return counts;
  }

  /** Lists the nodes of a tree. The nodes below the copies of a mark are listed once. */
  private static List<RelNode> computedNodes(RelNode root) {
    List<RelNode> nodes = new ArrayList<>(List.of(root));
    Set<Integer> seenIds = new HashSet<>();
    for (int i = 0; i < nodes.size(); i++) {
      RelNode node = nodes.get(i);
      if (!(node instanceof SharedRows shared) || seenIds.add(shared.resultId())) {
        nodes.addAll(node.getInputs());
      }
    }
    return nodes;
  }
}
