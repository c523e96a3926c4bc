package io.nyala.server.lineage;

import io.nyala.spi.config.ConfigKey;
import java.util.List;

/**
 * Configuration keys for publishing lineage, that is, which tables and columns each statement reads
 * and writes.
 */
public final class LineageKeys {
  public static final ConfigKey<String> OPENLINEAGE_URL =
      ConfigKey.string(
          "nyala.lineage.openlineage.url",
          "",
          "URL to which OpenLineage events are posted, such as"
              + " https://marquez.example.com/api/v1/lineage. Only a loopback address may use"
              + " http. If empty, no events are posted.");

  public static final ConfigKey<String> OPENLINEAGE_TOKEN_FILE =
      ConfigKey.string(
          "nyala.lineage.openlineage.token.file",
          "",
          "File with the bearer token for nyala.lineage.openlineage.url. It is read for each"
              + " event, so the token can be replaced without a restart.");

  public static final ConfigKey<Boolean> OPENLINEAGE_LOG =
      ConfigKey.bool(
          "nyala.lineage.openlineage.log",
          false,
          "Whether OpenLineage events are sent to the logger nyala.lineage.openlineage.");

  public static final ConfigKey<Boolean> HIVE_LOG =
      ConfigKey.bool(
          "nyala.lineage.hive.log",
          false,
          "Whether lines in the format of Hive's LineageLogger are sent to the logger"
              + " nyala.lineage.hive.");

  public static final ConfigKey<String> STATEMENTS =
      ConfigKey.choice(
          "nyala.lineage.statements",
          "writes",
          List.of("writes", "all"),
          "Which statements have lineage: writes (those that write rows) or all (queries too).");

  public static final ConfigKey<String> JOB_NAMESPACE =
      ConfigKey.string(
          "nyala.lineage.job.namespace", "nyala", "OpenLineage's namespace of the jobs.");

  public static final ConfigKey<String> TABLE_NAMESPACE =
      ConfigKey.string(
          "nyala.lineage.table.namespace",
          "",
          "OpenLineage's namespace of the tables. If empty, it is hive://host:port with the first"
              + " address in hive.metastore.uris.");

  public static final List<ConfigKey<?>> KEYS =
      List.of(
          OPENLINEAGE_URL,
          OPENLINEAGE_TOKEN_FILE,
          OPENLINEAGE_LOG,
          HIVE_LOG,
          STATEMENTS,
          JOB_NAMESPACE,
          TABLE_NAMESPACE);

  private LineageKeys() {}
}
