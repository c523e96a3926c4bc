package io.nyala.planner.logical;

import java.util.List;
import org.apache.calcite.plan.Convention;
import org.apache.calcite.plan.RelOptCluster;
import org.apache.calcite.plan.RelTraitSet;
import org.apache.calcite.rel.RelCollation;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.RelWriter;
import org.apache.calcite.rel.SingleRel;
import org.apache.calcite.rel.core.Project;

/**
 * Represents DISTRIBUTE BY and SORT BY. Rows with equal keys are in the same task, and each task's
 * rows are sorted. The output has the same fields as the input.
 */
public final class DistributeAndSort extends SingleRel {
  private final List<Integer> distributionKeys;
  private final RelCollation collation;

  private DistributeAndSort(
      RelOptCluster cluster,
      RelTraitSet traits,
      RelNode input,
      List<Integer> distributionKeys,
      RelCollation collation) {
    super(cluster, traits, input);
    this.distributionKeys = List.copyOf(distributionKeys);
    this.collation = collation;
  }

  /**
   * @param keys the fields of DISTRIBUTE BY; if empty, rows stay in their tasks
   * @param collation the order of SORT BY; may be empty
   */
  public static DistributeAndSort create(
      RelNode input, List<Integer> keys, RelCollation collation) {
    RelOptCluster cluster = input.getCluster();
    return new DistributeAndSort(
        cluster, cluster.traitSetOf(Convention.NONE), input, keys, collation);
  }

  /**
   * Returns whether the root of a tree is a DistributeAndSort. Projections without window functions
   * at the top of the tree are skipped.
   */
  public static boolean isRootOf(RelNode rel) {
    RelNode current = rel;
    while (current instanceof Project project && !project.containsOver()) {
      current = project.getInput();
    }
    return current instanceof DistributeAndSort;
  }

  public List<Integer> distributionKeys() {
    return distributionKeys;
  }

  public RelCollation collation() {
    return collation;
  }

  @Override
  public RelNode copy(RelTraitSet traits, List<RelNode> inputs) {
    return new DistributeAndSort(getCluster(), traits, sole(inputs), distributionKeys, collation);
  }

  @Override
  public RelWriter explainTerms(RelWriter writer) {
    return super.explainTerms(writer).item("keys", distributionKeys).item("collation", collation);
  }
}
