package io.nyala.server.ledger;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nyala.server.cost.LedgerAmount;
import io.nyala.server.cost.LedgerKey;
import io.nyala.server.cost.LedgerKey.Category;
import io.nyala.spi.cost.Cost;
import io.nyala.spi.cost.CostAccount;
import java.io.IOException;
import java.time.LocalDate;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Converts one day's rows of the cost ledger (the record of the cluster's resource usage) to a JSON
 * document and back. A reader ignores unknown fields and categories, so a later release can add
 * fields and categories without changing the format version.
 */
final class LedgerFormat {
  private static final int VERSION = 1;
  private static final JsonMapper JSON = new JsonMapper();

  private LedgerFormat() {}

  static byte[] write(Map<LedgerKey, LedgerAmount> rows) throws IOException {
    ObjectNode document = JSON.createObjectNode().put("version", VERSION);
    ArrayNode array = document.putArray("rows");
    rows.forEach(
        (key, amount) ->
            array
                .addObject()
                .put("category", key.category().label())
                .put("pool", key.account().pool())
                .put("user", key.account().user())
                .put("protected", key.account().isProtected())
                .put("tenantId", key.account().tenantId())
                .put("statements", amount.statements())
                .put("cpuNanos", amount.cost().cpuNanos())
                .put("memoryByteSeconds", amount.cost().memoryByteSeconds())
                .put("readBytes", amount.cost().readBytes())
                .put("writtenBytes", amount.cost().writtenBytes())
                .put("nameNodeCalls", amount.cost().nameNodeCalls())
                .put("metastoreCalls", amount.cost().metastoreCalls())
                .put("budgetWaitNanos", amount.cost().budgetWaitNanos()));
    return JSON.writeValueAsBytes(document);
  }

  /**
   * Returns the rows of a document, or empty if the document is incomplete.
   *
   * @throws IOException if the document has an unknown version
   */
  static Optional<Map<LedgerKey, LedgerAmount>> read(LocalDate day, byte[] bytes)
      throws IOException {
    JsonNode document;
    try {
      document = JSON.readTree(bytes);
    } catch (JsonProcessingException incomplete) {
      return Optional.empty();
    }
    if (document.isMissingNode()) {
      return Optional.empty();
    }
    if (document.path("version").asInt() != VERSION) {
      throw new IOException(
          "a file of %s has format version %s, but this coordinator reads only version %d; upgrade this coordinator"
              .formatted(day, document.path("version").asText(), VERSION));
    }
    Map<LedgerKey, LedgerAmount> rows = new HashMap<>();
    for (JsonNode row : document.path("rows")) {
      for (Category category : Category.values()) {
        if (category.label().equals(row.path("category").asText())) {
          rows.merge(
              new LedgerKey(day, category, readAccount(row)), readAmount(row), LedgerAmount::plus);
        }
      }
    }
    return Optional.of(rows);
  }

  private static CostAccount readAccount(JsonNode row) {
    return new CostAccount(
        row.path("pool").asText(),
        row.path("user").asText(),
        row.path("protected").asBoolean(true),
        row.path("tenantId").asText());
  }

  private static LedgerAmount readAmount(JsonNode row) {
    return new LedgerAmount(
        row.path("statements").asLong(),
        new Cost(
            row.path("cpuNanos").asLong(),
            row.path("memoryByteSeconds").asDouble(),
            row.path("readBytes").asLong(),
            row.path("writtenBytes").asLong(),
            row.path("nameNodeCalls").asLong(),
            row.path("metastoreCalls").asLong(),
            row.path("budgetWaitNanos").asLong()));
  }
}
