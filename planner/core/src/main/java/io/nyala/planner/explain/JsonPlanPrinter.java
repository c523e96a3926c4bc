package io.nyala.planner.explain;

import io.nyala.planner.fragment.FragmentBuilder.ProtectedScanDescription;
import io.nyala.planner.fragment.NodeDetail;
import io.nyala.planner.plan.PlannedQuery;
import io.nyala.semantics.json.JsonWriter;
import io.nyala.spi.plan.PlanFragment;
import io.nyala.spi.plan.PlanNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Prints a plan as one machine-readable JSON object: {@code {"logical": […], "fragments":
 * [{"fragment": 0, "runs": "source", "output": "hash(a)", "plan": {"operator": …, "columns": […],
 * "rows": …, "notes": […], "inputs": […]}}]}}. The fragment that produces the result comes first.
 * The object contains the same information as the text of {@link PlanPrinter}.
 */
public final class JsonPlanPrinter {
  private final PlannedQuery query;
  private final NodeDescriber nodeDescriber;
  private final Map<Integer, NodeMetrics> runtimeMetrics;

  private JsonPlanPrinter(PlannedQuery query, Map<Integer, NodeMetrics> runtimeMetrics) {
    this.query = query;
    this.runtimeMetrics = Map.copyOf(runtimeMetrics);
    this.nodeDescriber = new NodeDescriber(query);
  }

  public static String print(PlannedQuery query) {
    return print(query, Map.of());
  }

  /**
   * Prints a plan with the run-time metrics. Each operator with metrics has a member {@code
   * "actual": {"rows": …, "cpuNanos": …}}.
   *
   * @param metricsByNodeId metrics by node id; a node that is not in the map is printed without
   *     metrics
   */
  public static String print(PlannedQuery query, Map<Integer, NodeMetrics> metricsByNodeId) {
    return print(query, metricsByNodeId, Map.of());
  }

  /**
   * Prints a plan with the run-time metrics, and adds the entries of {@code furtherMembers} to the
   * top-level JSON object.
   */
  public static String print(
      PlannedQuery query,
      Map<Integer, NodeMetrics> metricsByNodeId,
      Map<String, ?> furtherMembers) {
    Map<String, Object> document = new JsonPlanPrinter(query, metricsByNodeId).planToJson();
    document.putAll(furtherMembers);
    return JsonWriter.write(document);
  }

  private Map<String, Object> planToJson() {
    List<Object> fragments = new ArrayList<>();
    List<PlanFragment> all = query.plan().fragments();
    for (int i = all.size() - 1; i >= 0; i--) {
      Integer number = nodeDescriber.displayNumber(all.get(i));
      if (number != null) {
        fragments.add(fragmentToJson(all.get(i), number));
      }
    }
    Map<String, Object> document = new LinkedHashMap<>();
    document.put("logical", query.logicalPlanText().lines().toList());
    document.put("fragments", fragments);
    return document;
  }

  private Map<String, Object> fragmentToJson(PlanFragment fragment, int number) {
    Map<String, Object> members = new LinkedHashMap<>();
    members.put("fragment", number);
    members.put("runs", fragment.distribution().name().toLowerCase(Locale.ROOT));
    members.put("output", nodeDescriber.describeRouting(fragment));
    members.put("plan", nodeToJson(fragment.root()));
    return members;
  }

  private Map<String, Object> nodeToJson(PlanNode node) {
    Map<String, Object> members = new LinkedHashMap<>();
    ProtectedScanDescription protectedScan = query.protectedScans().get(node.id());
    if (protectedScan != null) {
      members.put("operator", NodeDescriber.describeProtectedScan(protectedScan));
      return members;
    }
    members.put("operator", nodeDescriber.describe(node));
    members.put("columns", nodeDescriber.columnNames(node));
    NodeDetail detail = query.details().get(node.id());
    if (detail != null) {
      members.put("rows", Math.round(detail.estimatedRows()));
      members.put("notes", detail.notes());
    }
    NodeMetrics actual = runtimeMetrics.get(node.id());
    if (actual != null) {
      members.put("actual", actual.toJsonMembers());
    }
    members.put("inputs", node.inputs().stream().map(this::nodeToJson).toList());
    return members;
  }
}
