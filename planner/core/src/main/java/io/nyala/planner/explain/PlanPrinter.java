package io.nyala.planner.explain;

import io.nyala.planner.fragment.FragmentBuilder.ProtectedScanDescription;
import io.nyala.planner.fragment.NodeDetail;
import io.nyala.planner.plan.PlannedQuery;
import io.nyala.spi.plan.PlanFragment;
import io.nyala.spi.plan.PlanNode;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Prints a plan as the text of EXPLAIN. A scan with a row filter or column masks is printed as a
 * single line, which does not show the expressions of the filter and the masks. Fragments that only
 * evaluate a row filter or mask are left out, and the remaining fragments are numbered without
 * gaps.
 */
public final class PlanPrinter {
  /** The kind of text to print. */
  public enum Format {
    /** The optimised relational tree. */
    LOGICAL,
    /**
     * All operators in one tree. The children of an exchange are the fragments that send rows to
     * it.
     */
    PHYSICAL,
    /**
     * One tree per fragment. A heading states where the fragment runs and where it sends its rows.
     */
    FRAGMENTS
  }

  private final PlannedQuery query;
  private final NodeDescriber nodeDescriber;
  private final Map<Integer, NodeMetrics> runtimeMetrics;

  /** The ids of the fragments that were already printed below an exchange. */
  private final Set<Integer> printedFragments = new HashSet<>();

  private final StringBuilder text = new StringBuilder();

  private PlanPrinter(PlannedQuery query, Map<Integer, NodeMetrics> runtimeMetrics) {
    this.query = query;
    this.nodeDescriber = new NodeDescriber(query);
    this.runtimeMetrics = Map.copyOf(runtimeMetrics);
  }

  /** Returns the text of the plan in the given format. Lines end with {@code \n}. */
  public static String print(PlannedQuery query, Format outputFormat) {
    return print(query, outputFormat, Map.of());
  }

  /**
   * Returns the text of the plan with run-time metrics.
   *
   * @param metricsByNodeId metrics by node id; a node that is not in the map is printed without
   *     metrics
   */
  public static String print(
      PlannedQuery query, Format outputFormat, Map<Integer, NodeMetrics> metricsByNodeId) {
    PlanPrinter printer = new PlanPrinter(query, metricsByNodeId);
    switch (outputFormat) {
      case LOGICAL -> printer.text.append(query.logicalPlanText());
      case PHYSICAL -> printer.printNode(query.plan().root().root(), 0, true);
      case FRAGMENTS -> printer.printFragments();
    }
    return printer.text.toString();
  }

  private void printFragments() {
    List<PlanFragment> fragments = query.plan().fragments();
    for (int i = fragments.size() - 1; i >= 0; i--) {
      PlanFragment fragment = fragments.get(i);
      if (nodeDescriber.displayNumber(fragment) == null) {
        continue;
      }
      text.append("Fragment ")
          .append(nodeDescriber.displayNumber(fragment))
          .append(" [")
          .append(fragment.distribution().name().toLowerCase(Locale.ROOT))
          .append("] → ")
          .append(nodeDescriber.describeRouting(fragment))
          .append('\n');
      printNode(fragment.root(), 1, false);
    }
  }

  private void printNode(PlanNode node, int depth, boolean printsProducerFragments) {
    ProtectedScanDescription protectedScan = query.protectedScans().get(node.id());
    text.append("  ".repeat(depth));
    if (protectedScan != null) {
      text.append(NodeDescriber.describeProtectedScan(protectedScan)).append('\n');
      return;
    }
    text.append(nodeDescriber.describe(node));
    NodeDetail detail = query.details().get(node.id());
    if (detail != null) {
      detail.notes().forEach(note -> text.append("  ").append(note));
      text.append("  rows≈").append(RowCountText.format(detail.estimatedRows()));
    }
    NodeMetrics actual = runtimeMetrics.get(node.id());
    if (actual != null) {
      text.append("  ").append(actual.format());
    }
    text.append('\n');
    if (node instanceof PlanNode.ExchangeSource exchange && printsProducerFragments) {
      exchange.sourceFragmentIds().forEach(fragment -> printProducer(fragment, depth + 1));
    }
    node.inputs().forEach(input -> printNode(input, depth + 1, printsProducerFragments));
  }

  /**
   * Prints the fragment that feeds an exchange. A fragment that several exchanges read is printed
   * only below the first of these exchanges.
   */
  private void printProducer(int fragment, int depth) {
    PlanFragment producer = query.plan().fragments().get(fragment);
    if (printedFragments.add(fragment)) {
      printNode(producer.root(), depth, true);
    } else {
      text.append("  ".repeat(depth)).append("as above\n");
    }
  }
}
