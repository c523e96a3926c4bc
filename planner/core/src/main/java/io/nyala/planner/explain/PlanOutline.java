package io.nyala.planner.explain;

import io.nyala.planner.fragment.FragmentBuilder.ProtectedScanDescription;
import io.nyala.planner.fragment.NodeDetail;
import io.nyala.planner.plan.PlannedQuery;
import io.nyala.spi.plan.PlanFragment;
import io.nyala.spi.plan.PlanNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Lists the plan nodes that EXPLAIN shows, as one graph across all fragments. As in EXPLAIN, a scan
 * with a row filter or column masks is a single node without inputs and without a row estimate.
 */
public final class PlanOutline {
  /**
   * One node as EXPLAIN shows it.
   *
   * @param fragmentId the id of the node's fragment
   * @param fragmentNumber the number that EXPLAIN prints for the fragment. Unlike the ids, these
   *     numbers have no gaps that would reveal hidden fragments
   * @param text the node's line in EXPLAIN, without the row estimate
   * @param inputs the plan node ids of the inputs. The inputs of an exchange are the roots of the
   *     fragments that send rows to it
   */
  public record OutlineNode(
      PlanNode node,
      int fragmentId,
      int fragmentNumber,
      String text,
      List<String> columnNames,
      OptionalLong estimatedRows,
      List<Integer> inputs) {}

  private final PlannedQuery query;
  private final NodeDescriber describer;
  private final Set<Integer> visitedNodeIds = new HashSet<>();
  private final List<OutlineNode> nodesInPostOrder = new ArrayList<>();

  private PlanOutline(PlannedQuery query) {
    this.query = query;
    this.describer = new NodeDescriber(query);
  }

  /** Returns the nodes of a plan. The root is first, and each node precedes all of its inputs. */
  public static List<OutlineNode> of(PlannedQuery query) {
    PlanOutline outline = new PlanOutline(query);
    PlanFragment root = query.plan().root();
    outline.visit(root.root(), root);
    Collections.reverse(outline.nodesInPostOrder);
    return outline.nodesInPostOrder;
  }

  /**
   * Adds the inputs of a node to {@code nodesInPostOrder}, and then the node itself. Returns false
   * if the node's fragment is hidden.
   */
  private boolean visit(PlanNode node, PlanFragment fragment) {
    Integer number = describer.displayNumber(fragment);
    if (number == null || !visitedNodeIds.add(node.id())) {
      return number != null;
    }
    ProtectedScanDescription protectedScan = query.protectedScans().get(node.id());
    NodeDetail detail = protectedScan == null ? query.details().get(node.id()) : null;
    List<Integer> inputs = protectedScan == null ? visitInputs(node, fragment) : List.of();
    StringBuilder text =
        new StringBuilder(
            protectedScan == null
                ? describer.describe(node)
                : NodeDescriber.describeProtectedScan(protectedScan));
    if (detail != null) {
      detail.notes().forEach(note -> text.append("  ").append(note));
    }
    nodesInPostOrder.add(
        new OutlineNode(
            node,
            fragment.id(),
            number,
            text.toString(),
            describer.columnNames(node),
            detail == null
                ? OptionalLong.empty()
                : OptionalLong.of(Math.round(detail.estimatedRows())),
            inputs));
    return true;
  }

  /**
   * Visits the inputs of a node, and returns the ids of the visible inputs. The inputs are visited
   * from last to first, because {@link #of} later reverses the list of visited nodes.
   */
  private List<Integer> visitInputs(PlanNode node, PlanFragment fragment) {
    List<Integer> inputs = new ArrayList<>();
    if (node instanceof PlanNode.ExchangeSource exchange) {
      for (int i = exchange.sourceFragmentIds().size() - 1; i >= 0; i--) {
        PlanFragment producer = query.plan().fragments().get(exchange.sourceFragmentIds().get(i));
        if (visit(producer.root(), producer)) {
          inputs.add(producer.root().id());
        }
      }
    }
    for (int i = node.inputs().size() - 1; i >= 0; i--) {
      if (visit(node.inputs().get(i), fragment)) {
        inputs.add(node.inputs().get(i).id());
      }
    }
    Collections.reverse(inputs);
    return inputs;
  }
}
