package io.nyala.security.audit;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Writes an {@link AuditRecord} as a line of JSON. The line has the fields of Apache Ranger's audit
 * events ({@code AuthzAuditEvent}), so that tools for Ranger can read the line. Nyala adds a few
 * fields of its own. Times are in UTC. Strings that a user can make arbitrarily long are truncated.
 *
 * @param service name of the Ranger service whose policies are enforced
 * @param host name of the host on which the process runs
 * @param statementRecording how much of the text of statements is recorded
 */
record AuditEventFormat(String service, String host, StatementRecording statementRecording) {
  private static final DateTimeFormatter TIME_FORMAT =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss.SSS", Locale.ROOT);

  /** Id of Ranger's service definition for Hive. */
  private static final int HIVE_SERVICE_DEFINITION_ID = 3;

  private static final int MAX_TEXT_LENGTH = 16 << 10;

  /** Solr keeps 10,000 characters of a resource. */
  private static final int MAX_RESOURCE_LENGTH = 10_000;

  /** Divides the columns of a record among several records, so that no column is cut off. */
  static List<AuditRecord> split(AuditRecord entry) {
    List<String> columns = entry.access().columns();
    List<AuditRecord> parts = new ArrayList<>();
    int start = 0;
    int length = entry.access().resource().length();
    for (int i = 0; i < columns.size(); i++) {
      int added = 1 + columns.get(i).length();
      if (i > start && length + added > MAX_RESOURCE_LENGTH) {
        parts.add(entry.withColumns(columns.subList(start, i)));
        start = i;
        length = entry.access().resource().length();
      }
      length += added;
    }
    parts.add(start == 0 ? entry : entry.withColumns(columns.subList(start, columns.size())));
    return parts;
  }

  void write(JsonGenerator json, AuditRecord entry, String id, long sequenceNumber)
      throws IOException {
    json.writeStartObject();
    json.writeNumberField("repoType", HIVE_SERVICE_DEFINITION_ID);
    json.writeStringField("repo", service);
    writeTruncatedField(json, "reqUser", entry.requester().user());
    json.writeStringField("evtTime", formatTime(entry.timeMillis()));
    json.writeStringField("access", entry.access().action().toUpperCase(Locale.ROOT));
    writeTruncatedField(json, "resource", formatResource(entry));
    json.writeStringField("resType", entry.access().resourceType());
    json.writeStringField("action", entry.access().action());
    json.writeNumberField("result", entry.outcome().allowed() ? 1 : 0);
    json.writeStringField("agent", "nyala");
    json.writeNumberField("policy", entry.outcome().policyId());
    writeTruncatedField(json, "reason", entry.outcome().reason());
    json.writeStringField("enforcer", "ranger-acl");
    json.writeStringField("sess", entry.requester().sessionId());
    json.writeStringField("cliType", "HIVESERVER2");
    json.writeStringField("cliIP", entry.requester().clientAddress());
    String statement = statementRecording.textToRecord(entry.statement());
    if (!statement.isEmpty()) {
      writeTruncatedField(json, "reqData", statement);
    }
    json.writeStringField("agentHost", host);
    json.writeStringField("logType", "RangerAudit");
    json.writeStringField("id", id);
    json.writeNumberField("seq_num", sequenceNumber);
    json.writeNumberField("event_count", entry.eventCount());
    json.writeNumberField("event_dur_ms", 0);
    json.writeNumberField("policy_version", entry.outcome().policyVersion());
    writeExtraFields(json, entry);
    json.writeEndObject();
  }

  /** Writes the JSON fields that Ranger's events do not have. */
  private static void writeExtraFields(JsonGenerator json, AuditRecord entry) throws IOException {
    writeTruncatedField(json, "principal", entry.requester().principal());
    if (!entry.requester().realUser().isEmpty()) {
      writeTruncatedField(json, "realUser", entry.requester().realUser());
    }
    json.writeStringField("queryId", entry.requester().queryId());
    if (!entry.requester().statementTenant().isEmpty()) {
      json.writeStringField("tenant", entry.requester().statementTenant());
    }
    if (!entry.access().policyDatabases().isEmpty()) {
      writeTruncatedField(
          json, "policyDatabases", String.join(",", entry.access().policyDatabases()));
    }
    json.writeNumberField("roleVersion", entry.outcome().roleVersion());
    if (!entry.restrictions().rowFilterDigest().isEmpty()) {
      json.writeStringField("rowFilterSha256", entry.restrictions().rowFilterDigest());
    }
    if (!entry.restrictions().maskedColumns().isEmpty()) {
      json.writeArrayFieldStart("maskedColumns");
      for (String column : entry.restrictions().maskedColumns()) {
        json.writeString(column);
      }
      json.writeEndArray();
    }
  }

  private static String formatResource(AuditRecord entry) {
    return entry.access().columns().isEmpty()
        ? entry.access().resource()
        : entry.access().resource() + "/" + String.join(",", entry.access().columns());
  }

  private static void writeTruncatedField(JsonGenerator json, String name, String value)
      throws IOException {
    json.writeStringField(
        name,
        value.length() <= MAX_TEXT_LENGTH ? value : value.substring(0, MAX_TEXT_LENGTH) + "...");
  }

  private static String formatTime(long millis) {
    return TIME_FORMAT.format(Instant.ofEpochMilli(millis).atOffset(ZoneOffset.UTC));
  }

  /** Returns the time of an event, or the start of the epoch if the event has no time field. */
  static Instant timeOf(JsonNode event) {
    String time = event.path("evtTime").asText();
    return time.isEmpty()
        ? Instant.EPOCH
        : LocalDateTime.parse(time, TIME_FORMAT).toInstant(ZoneOffset.UTC);
  }

  /**
   * Converts a stored audit event to a search result. The policy admin (the server that stores
   * policies) returns such results when a client searches the audit log through the REST interface.
   * The stored event has Ranger's field names. The result has field names like those of {@link
   * AuditRecord}.
   */
  static ObjectNode toSearchResult(JsonNode event) {
    ObjectNode entry = JsonNodeFactory.instance.objectNode();
    entry.put("id", event.path("id").asText());
    entry.put("time", timeOf(event).toString());
    entry.put("service", event.path("repo").asText());
    entry.put("user", event.path("reqUser").asText());
    entry.put("principal", event.path("principal").asText());
    if (event.has("realUser")) {
      entry.put("realUser", event.path("realUser").asText());
    }
    entry.put("clientIp", event.path("cliIP").asText());
    entry.put("sessionId", event.path("sess").asText());
    entry.put("queryId", event.path("queryId").asText());
    entry.put("action", event.path("action").asText());
    String type = event.path("resType").asText();
    entry.put("resourceType", type);
    String resource = event.path("resource").asText();
    int end = resource.lastIndexOf('/');
    boolean hasColumns = type.equals("@column") && end > 0;
    entry.put("resource", hasColumns ? resource.substring(0, end) : resource);
    if (hasColumns) {
      ArrayNode names = entry.putArray("columns");
      List.of(resource.substring(end + 1).split(",", -1)).forEach(names::add);
    }
    entry.put("allowed", event.path("result").asInt() == 1);
    entry.put("policyId", event.path("policy").asLong());
    entry.put("policyVersion", event.path("policy_version").asLong());
    entry.put("roleVersion", event.path("roleVersion").asLong());
    entry.put("reason", event.path("reason").asText());
    if (event.has("reqData")) {
      entry.put("statement", event.path("reqData").asText());
    }
    for (String member : List.of("rowFilterSha256", "maskedColumns")) {
      if (event.has(member)) {
        entry.set(member, event.get(member));
      }
    }
    return entry;
  }
}
