package io.nyala.server.query;

import io.nyala.planner.authorization.GrantedAccess;
import io.nyala.planner.plan.PlannedQuery;
import io.nyala.planner.plan.PlannedScan;
import io.nyala.server.query.QueryPlans.ReadPlan;
import io.nyala.server.statement.ExecutionListener;
import io.nyala.spi.catalog.TableCapability;
import io.nyala.spi.plan.PlanFragment;
import io.nyala.spi.plan.PlanNode;
import io.nyala.storage.split.SplitPlanner;
import java.util.HashSet;
import java.util.Set;

/**
 * Writes a line to the client's operation log for each table scan. The line shows how many
 * partitions, files and bytes the scan reads, and how much was pruned. Omits the scans that access
 * policies hide from the user.
 */
final class ReadSummary {
  private ReadSummary() {}

  /**
   * Logs one line for each scan that the user may see.
   *
   * @param hiddenNodeIds ids of the plan nodes that access policies hide from the user
   */
  static void logScans(
      PlannedQuery planned,
      Set<Integer> hiddenNodeIds,
      ReadPlan readPlan,
      ExecutionListener listener) {
    for (PlannedScan scan : planned.scans()) {
      SplitPlanner.PlannedSplits plan = readPlan.scans().get(scan.nodeId());
      if (hiddenNodeIds.contains(scan.nodeId())) {
        continue;
      }
      if (!scan.table().has(TableCapability.FILES)) {
        listener.log("Scan of " + scan.table().name() + ": " + plan.splits().size() + " splits");
      } else {
        listener.log(
            "Scan of "
                + scan.table().name()
                + ": partitions "
                + plan.partitionCount()
                + "/"
                + scan.totalPartitionCount()
                + scan.buckets()
                    .map(
                        buckets ->
                            ", buckets "
                                + buckets.size()
                                + "/"
                                + scan.table().buckets().map(spec -> spec.count()).orElse(0))
                    .orElse("")
                + ", files "
                + plan.scannedFileCount()
                + " ("
                + plan.bucketPrunedFileCount()
                + " of pruned buckets left out), "
                + plan.bytes()
                + " bytes, "
                + plan.splits().size()
                + " splits");
      }
    }
  }

  /**
   * Returns the ids of the plan nodes that the user must not see. The result includes the nodes
   * from {@link #hiddenPlanNodeIds(PlannedQuery)}. The result also includes the scans of each table
   * on which the user has a row filter or mask, or lacks SELECT on a column. The file sizes of such
   * a table would reveal something about the hidden data.
   */
  static Set<Integer> hiddenPlanNodeIds(PlannedQuery planned, GrantedAccess access) {
    Set<Integer> hiddenNodeIds = hiddenPlanNodeIds(planned);
    planned.scans().stream()
        .filter(scan -> access.hasRestrictionsOn(scan.table().name()))
        .forEach(scan -> hiddenNodeIds.add(scan.nodeId()));
    return hiddenNodeIds;
  }

  /**
   * Returns the ids of the plan nodes that apply row filters and masks, which the user must not
   * see. The result contains each row filter or mask node and all nodes below it. It also contains
   * all nodes of the fragments that only evaluate a policy, such as a subquery in a row filter.
   */
  static Set<Integer> hiddenPlanNodeIds(PlannedQuery planned) {
    Set<Integer> hiddenNodeIds = new HashSet<>();
    for (PlanFragment fragment : planned.plan().fragments()) {
      if (planned.hiddenFragmentIds().contains(fragment.id())) {
        fragment.root().subtree().map(PlanNode::id).forEach(hiddenNodeIds::add);
      } else {
        collectPolicyNodes(fragment.root(), planned, hiddenNodeIds);
      }
    }
    return hiddenNodeIds;
  }

  private static void collectPolicyNodes(
      PlanNode node, PlannedQuery planned, Set<Integer> nodeIds) {
    if (planned.protectedScans().containsKey(node.id())) {
      node.subtree().map(PlanNode::id).forEach(nodeIds::add);
    } else {
      node.inputs().forEach(input -> collectPolicyNodes(input, planned, nodeIds));
    }
  }
}
