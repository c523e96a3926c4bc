package io.nyala.server.workload.pool;

import static io.nyala.server.workload.pool.JsonFields.invalidDefinitionError;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nyala.spi.workload.ExecutorLabels;
import io.nyala.spi.workload.PoolShare;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Parses and validates the JSON text of a {@link PoolDocument}. */
public final class PoolDocumentReader {
  /** The maximum size of a document. ZooKeeper stores at most one megabyte in a node. */
  public static final int MAX_BYTES = 256 << 10;

  private static final int MAX_POOLS = 200;
  private static final int MAX_RULES = 1_000;
  private static final Pattern POOL_NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_.-]{0,63}");

  private static final List<String> DOCUMENT_FIELDS =
      List.of("version", "pools", "rules", "revision", "changedBy", "changedAt");
  private static final List<String> POOL_FIELDS =
      List.of(
          "name",
          "weight",
          "maxCpuPercent",
          "nameNodeCallsPerSecond",
          "limits",
          "countHiddenData",
          "executorLabels");
  private static final List<String> RULE_FIELDS =
      List.of("pool", "users", "groups", "roles", "applications", "statements", "onRequest");
  private static final List<String> LIMIT_FIELDS =
      Arrays.stream(PoolLimit.values()).map(PoolLimit::jsonName).toList();

  private static final JsonMapper MAPPER =
      JsonMapper.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .build();

  private PoolDocumentReader() {}

  /**
   * Reads a document that an administrator has written.
   *
   * @throws io.nyala.spi.error.NyalaException INVALID_CONFIGURATION if the document is invalid; the
   *     message says where and why
   */
  public static PoolDocument read(String text) {
    if (text.getBytes(StandardCharsets.UTF_8).length > MAX_BYTES) {
      throw invalidDefinitionError(
          "the document is larger than " + LimitUnit.BYTES.format(MAX_BYTES));
    }
    return readStored(text);
  }

  /**
   * Reads a document that a coordinator has stored. Such a document spells out all defaults, so it
   * may be larger than {@link #MAX_BYTES}.
   */
  public static PoolDocument readStored(String text) {
    JsonFields document = new JsonFields(parse(text), "", DOCUMENT_FIELDS);
    if (!document.text("version").equals(String.valueOf(PoolDocument.FORMAT_VERSION))) {
      throw document.wrongValueError("version", String.valueOf(PoolDocument.FORMAT_VERSION));
    }
    List<ResourcePool> pools = new ArrayList<>();
    for (JsonFields fields : document.objects("pools", MAX_POOLS, POOL_FIELDS)) {
      ResourcePool pool = readPool(fields);
      if (pools.stream().map(ResourcePool::name).anyMatch(pool.name()::equalsIgnoreCase)) {
        throw fields.wrongValueError("name", "different from the names of all other pools");
      }
      pools.add(pool);
    }
    List<PoolRule> rules =
        document.objects("rules", MAX_RULES, RULE_FIELDS).stream()
            .map(fields -> readRule(fields, pools))
            .toList();
    return new PoolDocument(
        new PoolDefinitions(pools, rules),
        numberOrZero(document, "revision"),
        document.text("changedBy"),
        numberOrZero(document, "changedAt"));
  }

  /**
   * Reads the field {@code pool} of a tenant's declaration. The pool gets the tenant's name.
   *
   * @throws io.nyala.spi.error.NyalaException INVALID_CONFIGURATION; the message names the field
   */
  public static ResourcePool readTenantPool(String tenant, String text) {
    JsonNode pool = parse(text);
    if (pool instanceof ObjectNode object) {
      object.put("name", tenant);
    }
    return readPool(new JsonFields(pool, "pool", POOL_FIELDS));
  }

  private static long numberOrZero(JsonFields fields, String field) {
    return fields.has(field) ? fields.wholeNumber(field, 0, Long.MAX_VALUE) : 0;
  }

  private static JsonNode parse(String text) {
    try {
      return MAPPER.readTree(text);
    } catch (JsonProcessingException e) {
      JsonLocation location = e.getLocation();
      String place =
          location == null
              ? ""
              : " at line " + location.getLineNr() + ", column " + location.getColumnNr();
      // Keep only the start of Jackson's message. The rest names internal classes and parser
      // options.
      String cause = e.getOriginalMessage().split(":| \\(", 2)[0];
      throw invalidDefinitionError("the JSON is malformed" + place + " (" + cause + ")");
    }
  }

  private static ResourcePool readPool(JsonFields fields) {
    String name = fields.text("name");
    if (!POOL_NAME.matcher(name).matches()) {
      throw fields.wrongValueError(
          "name",
          "1 to 64 letters, digits, dots, hyphens or underscores, beginning with a letter or"
              + " digit");
    }
    if (name.startsWith(PoolRequest.ROOT_PREFIX)) {
      throw fields.wrongValueError("name", "written without the prefix \"root.\"");
    }
    Map<PoolLimit, Map<LimitAction, Long>> limits = new EnumMap<>(PoolLimit.class);
    if (fields.has("limits")) {
      JsonFields limitFields = fields.object("limits", LIMIT_FIELDS);
      for (PoolLimit limit : PoolLimit.values()) {
        if (limitFields.has(limit.jsonName())) {
          limits.put(limit, readThresholds(limitFields, limit));
        }
      }
    }
    PoolShare share =
        new PoolShare(
            name,
            fields.intOrDefault("weight", 1, PoolShare.MAX_WEIGHT, 1),
            fields.intOrDefault("maxCpuPercent", 1, PoolShare.NO_CPU_CAP, PoolShare.NO_CPU_CAP),
            fields.intOrDefault("nameNodeCallsPerSecond", 0, Integer.MAX_VALUE, 0),
            readExecutorLabels(fields));
    ResourcePool pool = new ResourcePool(share, limits, fields.booleanOrFalse("countHiddenData"));
    requireConsistentLimits(pool);
    return pool;
  }

  private static List<String> readExecutorLabels(JsonFields fields) {
    List<String> labels = fields.names("executorLabels");
    if (!labels.stream().allMatch(ExecutorLabels::isValid)) {
      throw fields.wrongValueError(
          "executorLabels", "a list of labels, each of " + ExecutorLabels.SYNTAX);
    }
    return labels.isEmpty() ? List.of(ExecutorLabels.DEFAULT) : labels.stream().distinct().toList();
  }

  private static Map<LimitAction, Long> readThresholds(JsonFields limits, PoolLimit limit) {
    List<String> actionNames = limit.actions().stream().map(LimitAction::jsonName).toList();
    JsonFields fields = limits.object(limit.jsonName(), actionNames);
    Map<LimitAction, Long> thresholds = new EnumMap<>(LimitAction.class);
    for (LimitAction action : limit.actions()) {
      String field = action.jsonName();
      if (fields.has(field)) {
        LimitUnit unit = limit.unit();
        long amount =
            unit.parse(fields.text(field))
                .orElseThrow(() -> fields.wrongValueError(field, unit.syntaxDescription()));
        if (amount < limit.minimumThreshold()) {
          throw fields.wrongValueError(field, "at least " + unit.format(limit.minimumThreshold()));
        }
        thresholds.put(action, amount);
      }
    }
    boolean waitsAndRefuses = thresholds.containsKey(LimitAction.WAIT) && thresholds.size() > 1;
    if (thresholds.isEmpty() || waitsAndRefuses) {
      throw limits.wrongValueError(
          limit.jsonName(),
          "an object with a threshold for one of the actions " + String.join(", ", actionNames));
    }
    return thresholds;
  }

  /** Refuses limits that could never apply, because they usually indicate a mistake. */
  private static void requireConsistentLimits(ResourcePool pool) {
    boolean hasQueue =
        pool.limits().values().stream().anyMatch(actions -> actions.containsKey(LimitAction.WAIT));
    for (PoolLimit limit : List.of(PoolLimit.QUEUED_QUERIES, PoolLimit.QUEUE_TIME)) {
      if (pool.hasLimit(limit) && !hasQueue) {
        throw invalidDefinitionError(
            ("pool %s has the limit %s, but its queries never wait;"
                    + " add the limit runningQueries or memory with the action wait")
                .formatted(pool.name(), limit.jsonName()));
      }
    }
    if (pool.hasLimit(PoolLimit.QUERY_MEMORY)
        && pool.lowestThreshold(PoolLimit.QUERY_MEMORY) > pool.lowestThreshold(PoolLimit.MEMORY)) {
      throw invalidDefinitionError(
          "the limit queryMemory of pool " + pool.name() + " is greater than its limit memory");
    }
  }

  private static PoolRule readRule(JsonFields fields, List<ResourcePool> pools) {
    String pool = fields.text("pool");
    if (pools.stream().noneMatch(each -> each.name().equals(pool))) {
      throw fields.wrongValueError("pool", "the name of a pool in the list pools");
    }
    List<StatementKind> kinds = new ArrayList<>();
    for (String name : fields.names("statements")) {
      kinds.add(
          Arrays.stream(StatementKind.values())
              .filter(kind -> kind.jsonName().equals(name))
              .findFirst()
              .orElseThrow(
                  () ->
                      fields.wrongValueError(
                          "statements", "a list of \"query\", \"write\" or \"other\"")));
    }
    return new PoolRule(
        pool,
        fields.names("users"),
        fields.names("groups"),
        fields.names("roles"),
        fields.names("applications"),
        kinds,
        fields.booleanOrFalse("onRequest"));
  }
}
