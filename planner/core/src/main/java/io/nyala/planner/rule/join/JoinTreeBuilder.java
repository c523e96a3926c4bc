package io.nyala.planner.rule.join;

import io.nyala.planner.rule.RelNodes;
import io.nyala.planner.stats.Estimator;
import java.util.ArrayList;
import java.util.List;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.util.ImmutableBitSet;

/**
 * Builds a tree of inner joins in the order that {@link JoinOrderSearch} chooses. Each conjunct is
 * evaluated at the lowest join that has all the columns that the conjunct reads.
 */
final class JoinTreeBuilder {
  private final List<RelNode> leaves;
  private final JoinGraph graph;
  private final JoinOrderSearch.Tree root;
  private final int[] firstFieldOfLeaf;

  /**
   * For each entry of {@link JoinGraph#otherConjuncts()}, whether a join or filter of the new tree
   * already evaluates it.
   */
  private final boolean[] isConjunctPlaced;

  JoinTreeBuilder(
      List<RelNode> leaves,
      List<RexNode> conjuncts,
      Estimator estimator,
      int maxInputsForExhaustiveSearch,
      int executorCount) {
    this.leaves = leaves;
    this.graph = new JoinGraph(leaves, conjuncts, estimator);
    this.root = new JoinOrderSearch(graph, executorCount).search(maxInputsForExhaustiveSearch);
    this.firstFieldOfLeaf = new int[leaves.size()];
    int next = 0;
    for (int leaf = 0; leaf < leaves.size(); leaf++) {
      firstFieldOfLeaf[leaf] = next;
      next += leaves.get(leaf).getRowType().getFieldCount();
    }
    this.isConjunctPlaced = new boolean[graph.otherConjuncts().size()];
  }

  /**
   * A subtree of the reordered join tree.
   *
   * @param fields for each output column of {@code rel}, its index in the concatenated fields of
   *     all inputs
   */
  private record Subtree(RelNode rel, List<Integer> fields) {
    RexNode remapFieldReferences(RexNode rex) {
      return RelNodes.remapFields(rex, fields::indexOf);
    }
  }

  RelNode build(List<RexNode> outputs, List<String> names) {
    Subtree built = build(root);
    List<RexNode> unplacedConjuncts = new ArrayList<>();
    for (int i = 0; i < isConjunctPlaced.length; i++) {
      if (!isConjunctPlaced[i]) {
        unplacedConjuncts.add(built.remapFieldReferences(graph.otherConjuncts().get(i)));
      }
    }
    RelNode filtered = RelNodes.filter(built.rel(), unplacedConjuncts);
    return RelNodes.project(
        filtered, outputs.stream().map(built::remapFieldReferences).toList(), names);
  }

  private Subtree build(JoinOrderSearch.Tree tree) {
    if (tree.left() == null || tree.right() == null) {
      return buildLeaf(tree.leafIndex());
    }
    Subtree left = build(tree.left());
    Subtree right = build(tree.right());
    List<Integer> fields = new ArrayList<>(left.fields());
    fields.addAll(right.fields());
    List<RexNode> condition = new ArrayList<>();
    for (List<Integer> members : graph.equivalenceClasses()) {
      int a = firstEquivalentFieldIn(members, left.fields());
      int b = firstEquivalentFieldIn(members, right.fields());
      if (a >= 0 && b >= 0) {
        condition.add(
            makeEquality(
                RelNodes.fieldReference(left.rel(), left.fields().indexOf(a)),
                shiftedReference(right, b, left.fields().size())));
      }
    }
    for (int i = 0; i < isConjunctPlaced.length; i++) {
      long mask = graph.inputsOfOtherConjunct(i);
      if (!isConjunctPlaced[i] && mask != 0 && (mask & ~tree.inputSet()) == 0) {
        isConjunctPlaced[i] = true;
        condition.add(RelNodes.remapFields(graph.otherConjuncts().get(i), fields::indexOf));
      }
    }
    return new Subtree(
        RelNodes.join(left.rel(), right.rel(), condition, JoinRelType.INNER), fields);
  }

  /**
   * Builds the subtree for one input of the join (a leaf), filtered by the conjuncts that read only
   * this input.
   */
  private Subtree buildLeaf(int leaf) {
    RelNode rel = leaves.get(leaf);
    List<Integer> fields =
        ImmutableBitSet.range(
                firstFieldOfLeaf[leaf], firstFieldOfLeaf[leaf] + rel.getRowType().getFieldCount())
            .toList();
    Subtree unfiltered = new Subtree(rel, fields);
    List<RexNode> leafConjuncts = new ArrayList<>();
    for (List<Integer> members : graph.equivalenceClasses()) {
      List<Integer> leafMembers = members.stream().filter(fields::contains).toList();
      for (int i = 1; i < leafMembers.size(); i++) {
        leafConjuncts.add(
            makeEquality(
                RelNodes.fieldReference(rel, fields.indexOf(leafMembers.get(0))),
                RelNodes.fieldReference(rel, fields.indexOf(leafMembers.get(i)))));
      }
    }
    for (int i = 0; i < isConjunctPlaced.length; i++) {
      if (graph.inputsOfOtherConjunct(i) == 1L << leaf) {
        isConjunctPlaced[i] = true;
        leafConjuncts.add(unfiltered.remapFieldReferences(graph.otherConjuncts().get(i)));
      }
    }
    return new Subtree(RelNodes.filter(rel, leafConjuncts), fields);
  }

  private static int firstEquivalentFieldIn(List<Integer> members, List<Integer> fields) {
    for (int member : members) {
      if (fields.contains(member)) {
        return member;
      }
    }
    return -1;
  }

  private static RexNode shiftedReference(Subtree right, int field, int offset) {
    int position = right.fields().indexOf(field);
    return new RexInputRef(
        offset + position, right.rel().getRowType().getFieldList().get(position).getType());
  }

  private RexNode makeEquality(RexNode a, RexNode b) {
    return leaves.get(0).getCluster().getRexBuilder().makeCall(SqlStdOperatorTable.EQUALS, a, b);
  }

  static boolean haveSameType(RexNode a, RexNode b) {
    return a.getType().getSqlTypeName() == b.getType().getSqlTypeName()
        && a.getType().getPrecision() == b.getType().getPrecision()
        && a.getType().getScale() == b.getType().getScale();
  }
}
