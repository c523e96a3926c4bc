package io.nyala.storage.kafka;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Lists the Kafka client settings that a table may set through the properties {@code
 * kafka.consumer.X} and {@code kafka.producer.X}. Other settings could load classes, read the
 * server's files or change how the server logs in, so only the administrator can set them.
 */
final class TableClientSettings {
  static final String CONSUMER_PREFIX = "kafka.consumer.";
  static final String PRODUCER_PREFIX = "kafka.producer.";

  private static final int MAX_FETCH_BYTES = 64 << 20;
  private static final int MAX_REQUEST_BYTES = 16 << 20;
  private static final int MAX_MILLIS = 900_000;

  /** The largest value of each numeric setting. */
  private static final Map<String, Integer> MAX_VALUE_BY_SETTING =
      Map.of(
          CONSUMER_PREFIX + "fetch.max.bytes", MAX_FETCH_BYTES,
          CONSUMER_PREFIX + "max.partition.fetch.bytes", MAX_FETCH_BYTES,
          CONSUMER_PREFIX + "receive.buffer.bytes", MAX_REQUEST_BYTES,
          CONSUMER_PREFIX + "request.timeout.ms", MAX_MILLIS,
          PRODUCER_PREFIX + "batch.size", MAX_REQUEST_BYTES,
          PRODUCER_PREFIX + "max.request.size", MAX_REQUEST_BYTES,
          PRODUCER_PREFIX + "linger.ms", 10_000,
          PRODUCER_PREFIX + "request.timeout.ms", MAX_MILLIS,
          PRODUCER_PREFIX + "delivery.timeout.ms", MAX_MILLIS,
          PRODUCER_PREFIX + "transaction.timeout.ms", MAX_MILLIS);

  private static final Map<String, List<String>> ALLOWED_VALUES_BY_SETTING =
      Map.of(
          CONSUMER_PREFIX + "isolation.level", List.of("READ_COMMITTED", "READ_UNCOMMITTED"),
          PRODUCER_PREFIX + "compression.type", List.of("NONE", "GZIP", "SNAPPY", "LZ4", "ZSTD"));

  private TableClientSettings() {}

  /**
   * Returns the allowed settings whose table property starts with {@code prefix}. The keys of the
   * result omit the prefix. Ignores the other settings, so that a table which Hive created with its
   * own security settings is read with the administrator's settings instead.
   */
  static Map<String, Object> allowedSettings(KafkaTable table, String prefix) {
    Map<String, Object> settings = new HashMap<>();
    for (String key : table.definition().properties().keySet()) {
      if (key.startsWith(prefix) && MAX_VALUE_BY_SETTING.containsKey(key)) {
        settings.put(
            key.substring(prefix.length()),
            table.intProperty(key, 0, MAX_VALUE_BY_SETTING.get(key)));
      } else if (key.startsWith(prefix) && ALLOWED_VALUES_BY_SETTING.containsKey(key)) {
        String word =
            table.choiceProperty(key, ALLOWED_VALUES_BY_SETTING.get(key).toArray(String[]::new));
        settings.put(key.substring(prefix.length()), word.toLowerCase(Locale.ROOT));
      }
    }
    return settings;
  }

  /** Refuses the settings that {@link #allowedSettings} would ignore, and invalid values. */
  static void requireAllowed(KafkaTable table) {
    Set<String> allowed = new TreeSet<>(MAX_VALUE_BY_SETTING.keySet());
    allowed.addAll(ALLOWED_VALUES_BY_SETTING.keySet());
    table
        .definition()
        .properties()
        .forEach(
            (key, value) -> {
              boolean isClientSetting =
                  Stream.of(CONSUMER_PREFIX, PRODUCER_PREFIX, "hive.kafka.ssl.")
                      .anyMatch(key.toLowerCase(Locale.ROOT)::startsWith);
              if (isClientSetting && !value.isEmpty() && !allowed.contains(key)) {
                throw table
                    .definition()
                    .invalidPropertyError(
                        key,
                        "is not allowed. An administrator can set it in the "
                            + "file nyala.kafka.NAME.client.file."
                            + " A table may set "
                            + String.join(", ", allowed));
              }
            });
    var unusedConsumer = allowedSettings(table, CONSUMER_PREFIX);
    var unusedProducer = allowedSettings(table, PRODUCER_PREFIX);
  }
}
