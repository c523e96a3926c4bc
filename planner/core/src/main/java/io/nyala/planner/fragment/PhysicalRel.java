package io.nyala.planner.fragment;

import io.nyala.planner.stats.RelEstimate;
import io.nyala.spi.plan.PlanNode;
import io.nyala.spi.type.DataType;
import java.util.List;
import java.util.Optional;

/**
 * The physical plan for one node of the logical plan. This physical plan belongs to a plan fragment
 * that is still being built.
 *
 * @param node the current top node of the fragment. It has the same columns as the logical node, in
 *     the same order.
 * @param placement how the node's rows are distributed over the fragment's tasks
 * @param types the types of the node's columns. The types are cached here because {@link
 *     PlanNode#outputTypes} builds a new list at each call.
 */
public record PhysicalRel(
    PlanNode node, Placement placement, RelEstimate estimate, List<DataType> types) {
  public PhysicalRel(PlanNode node, Placement placement, RelEstimate estimate) {
    this(node, placement, estimate, node.outputTypes());
  }

  public boolean isInSingleTask() {
    return placement instanceof Placement.Single;
  }

  /** Returns a copy with another top node and estimate. The placement stays the same. */
  public PhysicalRel withNode(PlanNode newNode, RelEstimate newEstimate) {
    return new PhysicalRel(newNode, placement, newEstimate);
  }

  /**
   * Tries to bring rows with equal values in {@code columns} into the same task without an
   * exchange. This succeeds if the rows are already distributed that way, or if they come from a
   * table that is bucketed by these columns. In the second case, the returned copy has the
   * placement {@link Placement.Bucketed}, so each task scans whole buckets. Returns empty if an
   * exchange is needed.
   */
  public Optional<PhysicalRel> tryColocateWithoutExchange(List<Integer> columns) {
    if (placement.isColocatedBy(columns)) {
      return Optional.of(this);
    }
    return placement instanceof Placement.Source source
            && source.toBucketedPlacement().isColocatedBy(columns)
        ? Optional.of(withPlacement(source.toBucketedPlacement()))
        : Optional.empty();
  }

  public PhysicalRel withPlacement(Placement newPlacement) {
    return new PhysicalRel(node, newPlacement, estimate, types);
  }
}
