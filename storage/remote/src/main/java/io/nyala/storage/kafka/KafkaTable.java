package io.nyala.storage.kafka;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.RemoteTable;
import io.nyala.spi.catalog.RemoteTableKind;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.metastore.model.KafkaColumns;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * The validated properties of a Kafka table. Names and defaults are those of {@code
 * KafkaTableProperties} in Hive's Kafka handler.
 *
 * @param servers the bootstrap servers as {@code host:port} in lower case
 */
record KafkaTable(RemoteTable definition, String topic, List<String> servers) {
  static final String TOPIC_KEY = "kafka.topic";
  static final String SERVERS_KEY = "kafka.bootstrap.servers";
  static final String WRITE_SEMANTIC_KEY = "kafka.write.semantic";
  static final String MALFORMED_RECORDS_KEY = "kafka.malformed.records";
  static final String POLL_TIMEOUT_KEY = "hive.kafka.poll.timeout.ms";
  static final String MAX_RETRIES_KEY = "hive.kafka.max.retries";
  static final String METADATA_TIMEOUT_KEY = "hive.kafka.metadata.poll.timeout.ms";

  /**
   * The default values of table properties. They are stored with each new table, because Hive
   * stores them too and expects to find them when it reads the table.
   */
  static final Map<String, String> DEFAULTS =
      Map.of(
          KafkaColumns.SERDE_KEY,
          "org.apache.hadoop.hive.serde2.JsonSerDe",
          WRITE_SEMANTIC_KEY,
          "AT_LEAST_ONCE",
          POLL_TIMEOUT_KEY,
          "5000",
          MAX_RETRIES_KEY,
          "6",
          METADATA_TIMEOUT_KEY,
          "30000",
          "hive.kafka.optimistic.commit",
          "false");

  private static final int MAX_TIMEOUT_MILLIS = 600_000;
  private static final Pattern TOPIC_NAME = Pattern.compile("(?!\\.\\.?$)[A-Za-z0-9._-]{1,249}");
  private static final Pattern SERVER_PATTERN =
      Pattern.compile("([a-z0-9._-]+|\\[[0-9a-f:.]+]):[1-9][0-9]{0,4}");

  static KafkaTable of(RemoteTable definition) {
    String topic = definition.requiredProperty(TOPIC_KEY);
    if (!TOPIC_NAME.matcher(topic).matches()) {
      throw definition.invalidPropertyError(
          TOPIC_KEY, "is not the name of one topic. Use letters, digits, '.', '_' and '-'");
    }
    List<String> servers =
        Stream.of(definition.requiredProperty(SERVERS_KEY).split(",", -1))
            .map(server -> server.strip().toLowerCase(Locale.ROOT))
            .distinct()
            .toList();
    if (!servers.stream().allMatch(server -> SERVER_PATTERN.matcher(server).matches())) {
      throw definition.invalidPropertyError(
          SERVERS_KEY, "must list servers as host:port, separated by commas");
    }
    return new KafkaTable(definition, topic, servers);
  }

  /** Returns the columns that are stored in the value of a record. */
  List<Column> valueColumns() {
    return RemoteTableKind.KAFKA.withoutMetadataColumns(definition.columns());
  }

  boolean writesExactlyOnce() {
    return choiceProperty(WRITE_SEMANTIC_KEY, "AT_LEAST_ONCE", "EXACTLY_ONCE")
        .equals("EXACTLY_ONCE");
  }

  /**
   * Returns whether a value that cannot be decoded is read as NULLs, instead of failing the query.
   */
  boolean readsMalformedAsNull() {
    return choiceProperty(MALFORMED_RECORDS_KEY, "FAIL", "NULL").equals("NULL");
  }

  /** Returns how long a reader waits for the next records. */
  Duration readTimeout() {
    long millis =
        (long) intProperty(POLL_TIMEOUT_KEY, 1, MAX_TIMEOUT_MILLIS)
            * Math.max(1, intProperty(MAX_RETRIES_KEY, 0, 1000));
    return Duration.ofMillis(Math.min(millis, MAX_TIMEOUT_MILLIS));
  }

  /** Returns how long a request for partitions or offsets may take. */
  int metadataTimeoutMillis() {
    return intProperty(METADATA_TIMEOUT_KEY, 1, MAX_TIMEOUT_MILLIS);
  }

  /**
   * Returns a property in upper case. The value must be one of {@code words}, and the first word is
   * the default.
   */
  String choiceProperty(String key, String... words) {
    String value = definition.property(key).orElse(words[0]).toUpperCase(Locale.ROOT);
    if (!List.of(words).contains(value)) {
      throw definition.invalidPropertyError(key, "must be one of " + String.join(", ", words));
    }
    return value;
  }

  int intProperty(String key, int min, int max) {
    String text = definition.property(key).orElse(DEFAULTS.getOrDefault(key, ""));
    if (!text.matches("[0-9]{1,9}")
        || Integer.parseInt(text) < min
        || Integer.parseInt(text) > max) {
      throw definition.invalidPropertyError(key, "must be a number from " + min + " to " + max);
    }
    return Integer.parseInt(text);
  }

  /**
   * Converts a failure of the Kafka client library to an error for the SQL client. {@code action}
   * is a verb, such as "read".
   */
  NyalaException toUserError(String action, Throwable thrown) {
    if (thrown instanceof NyalaException known) {
      return known;
    }
    Throwable cause = thrown;
    while (cause.getCause() != null && !(cause instanceof ApiException)) {
      cause = cause.getCause();
    }
    String prefix =
        "Cannot " + action + " the Kafka topic " + topic + " of table " + definition.name() + ": ";
    if (cause instanceof InterruptedException) {
      Thread.currentThread().interrupt();
      return new NyalaException(ErrorCode.CANCELED, prefix + "the statement was cancelled", thrown);
    }
    return new NyalaException(ErrorCode.REMOTE_SERVER_ERROR, prefix + describeCause(cause), thrown);
  }

  private String describeCause(Throwable cause) {
    if (cause instanceof UnknownTopicOrPartitionException) {
      return "the topic does not exist. Create it, or correct the property " + TOPIC_KEY;
    }
    if (cause instanceof TimeoutException) {
      return "no answer from "
          + String.join(", ", servers)
          + " in time. Check that the brokers run, that the topic exists, and that the cluster's"
          + " client.file has the right security.protocol";
    }
    if (cause instanceof AuthenticationException || cause instanceof AuthorizationException) {
      return "the login or the request was refused ("
          + cause.getClass().getSimpleName()
          + "). Ask an administrator to check the cluster's client.file and Kafka's ACLs";
    }
    if (cause instanceof ApiException) {
      return HdfsAccess.firstLineOfMessage(cause);
    }
    // Other messages can quote the administrator's settings, including passwords.
    return "Kafka's client failed with "
        + cause.getClass().getSimpleName()
        + ". Ask an administrator to check the cluster's client.file and the server's log";
  }
}
