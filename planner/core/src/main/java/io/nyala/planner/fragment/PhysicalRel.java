package io.nyala.planner.fragment;

import io.nyala.planner.stats.RelEstimate;
import io.nyala.spi.plan.PlanNode;
import io.nyala.spi.type.DataType;
import java.util.List;
import java.util.Optional;

/**
 * A plan node on top of an unfinished fragment. Its columns are the fields of the relational node
 * that it computes, in the same order.
 *
 * @param types the types of the node's columns. They are kept here because the node builds this
 *     list anew at each call
 */
public record PhysicalRel(
    PlanNode node, Placement placement, RelEstimate estimate, List<DataType> types) {
  public PhysicalRel(PlanNode node, Placement placement, RelEstimate estimate) {
    this(node, placement, estimate, node.outputTypes());
  }

  public boolean isSingle() {
    return placement instanceof Placement.Single;
  }

  /** Returns a copy with another top node and estimate. The placement stays the same. */
  public PhysicalRel with(PlanNode newNode, RelEstimate newEstimate) {
    return new PhysicalRel(newNode, placement, newEstimate);
  }

  /**
   * Returns the same rows in a placement that puts rows with equal values in the columns into the
   * same task. The result is empty if that placement would require an exchange. No exchange is
   * needed if the rows are already placed like that or if the scans below can be read by bucket.
   */
  public Optional<PhysicalRel> colocatedWithoutExchange(List<Integer> columns) {
    if (placement.colocates(columns)) {
      return Optional.of(this);
    }
    return placement instanceof Placement.Source source && source.bucketed().colocates(columns)
        ? Optional.of(withPlacement(source.bucketed()))
        : Optional.empty();
  }

  public PhysicalRel withPlacement(Placement newPlacement) {
    return new PhysicalRel(node, newPlacement, estimate, types);
  }
}
