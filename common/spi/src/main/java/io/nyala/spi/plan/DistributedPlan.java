package io.nyala.spi.plan;

import io.nyala.spi.session.QueryConstants;
import java.util.List;
import java.util.stream.Stream;

/**
 * The complete physical plan of a query, divided into fragments for the executors. In the list, a
 * fragment that consumes rows comes after the fragments that produce these rows. The last fragment
 * is the root; the coordinator collects its output.
 */
public record DistributedPlan(QueryConstants constants, List<PlanFragment> fragments) {
  public DistributedPlan {
    fragments = List.copyOf(fragments);
    if (fragments.isEmpty()) {
      throw new IllegalArgumentException("A plan must have at least one fragment");
    }
  }

  public PlanFragment root() {
    return fragments.get(fragments.size() - 1);
  }

  /** Returns the operators of all fragments. */
  public Stream<PlanNode> nodes() {
    return fragments.stream().flatMap(fragment -> fragment.root().subtree());
  }
}
