package io.nyala.server.workload.pool;

import io.nyala.spi.workload.ExecutorLabels;
import io.nyala.spi.workload.PoolShare;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The pool definitions as a JSON document. The pool file, the REST interface and the copy in
 * ZooKeeper all use this format. {@link PoolDocumentReader} parses the document.
 *
 * @param revision counts the changes of the cluster's definitions; 0 if the document has no
 *     revision
 * @param changedBy the administrator or the file that made the change; empty if unknown
 * @param changedAtMillis the time of the change, in milliseconds since the epoch; 0 if unknown
 */
public record PoolDocument(
    PoolDefinitions definitions, long revision, String changedBy, long changedAtMillis) {
  /** The version of the format. */
  static final int FORMAT_VERSION = 1;

  /** The document of a cluster in which no pools were ever defined. */
  public static final PoolDocument NONE = new PoolDocument(PoolDefinitions.EMPTY, 0, "", 0);

  /** Returns the document as maps and lists, ready to be written as JSON. */
  public Map<String, Object> toJson() {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("version", FORMAT_VERSION);
    json.put("revision", revision);
    json.put("changedBy", changedBy);
    json.put("changedAt", changedAtMillis);
    json.put("pools", definitions.pools().stream().map(PoolDocument::poolToJson).toList());
    json.put("rules", definitions.rules().stream().map(PoolDocument::ruleToJson).toList());
    return json;
  }

  /** Returns the definition of one pool as maps, ready to be written as JSON. */
  public static Map<String, Object> poolToJson(ResourcePool pool) {
    PoolShare share = pool.share();
    Map<String, Object> limits = new LinkedHashMap<>();
    pool.limits()
        .forEach(
            (limit, thresholds) ->
                limits.put(limit.jsonName(), thresholdsToJson(limit.unit(), thresholds)));
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("name", share.name());
    json.put("weight", share.weight());
    json.put("maxCpuPercent", share.maxCpuPercent());
    json.put("nameNodeCallsPerSecond", share.nameNodeCallsPerSecond());
    json.put("limits", limits);
    if (pool.countsHiddenData()) {
      json.put("countHiddenData", true);
    }
    // Coordinators of a version without labels refuse the field.
    if (!share.executorLabels().equals(List.of(ExecutorLabels.DEFAULT))) {
      json.put("executorLabels", share.executorLabels());
    }
    return json;
  }

  private static Map<String, Object> thresholdsToJson(
      LimitUnit unit, Map<LimitAction, Long> thresholds) {
    Map<String, Object> json = new LinkedHashMap<>();
    thresholds.forEach(
        (action, amount) ->
            json.put(action.jsonName(), unit == LimitUnit.COUNT ? amount : unit.format(amount)));
    return json;
  }

  private static Map<String, Object> ruleToJson(PoolRule rule) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("pool", rule.pool());
    json.put("users", rule.users());
    json.put("groups", rule.groups());
    json.put("roles", rule.roles());
    json.put("applications", rule.applications());
    json.put("statements", rule.statements().stream().map(StatementKind::jsonName).toList());
    json.values().removeIf(List.of()::equals);
    if (rule.onRequest()) {
      json.put("onRequest", true);
    }
    return json;
  }
}
