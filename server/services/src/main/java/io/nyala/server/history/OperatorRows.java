package io.nyala.server.history;

import io.nyala.semantics.json.JsonWriter;
import io.nyala.server.profile.ProfileDocument;
import io.nyala.server.profile.ProfileDocument.Node;
import io.nyala.server.profile.ProfileDocument.Scan;
import io.nyala.server.profile.ProfileDocument.Usage;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Converts the plan nodes of a profile to rows of {@code sys.query_operators}. Each row is a line
 * of JSON whose members have the names of the columns. Values that the profile omits because of
 * access policies are left out, so the table shows them as NULL.
 */
final class OperatorRows {
  private static final double NANOS_PER_MILLI = 1e6;

  private OperatorRows() {}

  /** Returns one line for each plan node, without line feeds. */
  static List<String> linesOf(QueryRecord query, ProfileDocument profile) {
    return profile.nodes().stream().map(node -> JsonWriter.write(toRow(query, node))).toList();
  }

  private static Map<String, Object> toRow(QueryRecord query, Node node) {
    Map<String, Object> row = new LinkedHashMap<>();
    row.put("version", QueryRecordJson.VERSION);
    row.put("query_id", query.queryId());
    row.put("user_name", query.user());
    row.put("started_at", QueryRecordJson.formatTime(query.startedAtMillis()));
    row.put("node_id", node.id());
    row.put("fragment_id", node.fragment());
    row.put("input_node_ids", node.inputs());
    row.put("operator", node.operator());
    row.put("detail", node.detail());
    row.put("estimated_rows", node.estimatedRows());
    row.put("output_rows", node.rows());
    row.put("on_slowest_path", node.onSlowestPath());
    Usage usage = node.usage();
    if (usage != null) {
      row.put("cpu_ms", usage.cpuNanos() / NANOS_PER_MILLI);
      row.put("wall_ms", usage.wallNanos() / NANOS_PER_MILLI);
      row.put("blocked_ms", usage.blockedNanos() / NANOS_PER_MILLI);
      row.put("peak_memory_bytes", usage.memoryBytes());
      row.put("bytes_read", usage.readBytes());
      row.put("bytes_spilled", usage.spilledBytes());
    }
    Scan scan = node.scan();
    if (scan != null) {
      row.put("table_name", scan.table());
      row.put("partitions_read", scan.partitions());
      row.put("files_read", scan.files());
    }
    row.put("counters", new TreeMap<>(node.counters()));
    row.put("tenant", query.tenant().isEmpty() ? null : query.tenant());
    row.values().removeIf(Objects::isNull);
    return row;
  }
}
