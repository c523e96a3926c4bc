package io.nyala.server.flight.sql;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nyala.server.operation.Operation;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * What a client learns about a statement beside its rows. Flight SQL has no fields for these facts,
 * so they travel as JSON in the application metadata.
 *
 * @param modifiedRows -1 if the statement has no such count
 */
record StatementReport(String queryId, long modifiedRows, List<String> warnings) {
  private static final ObjectMapper JSON = new ObjectMapper();

  static StatementReport of(Operation operation) {
    return new StatementReport(operation.queryId(), operation.modifiedRows(), operation.warnings());
  }

  byte[] toJson() {
    ObjectNode report =
        JSON.createObjectNode().put("queryId", queryId).put("modifiedRows", modifiedRows);
    warnings.forEach(report.putArray("warnings")::add);
    return report.toString().getBytes(StandardCharsets.UTF_8);
  }
}
