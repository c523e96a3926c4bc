package io.nyala.storage.kafka;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.error.RedactedFailure;
import io.nyala.storage.config.KafkaClusterConfig;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.hadoop.security.UserGroupInformation;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the Kafka consumers, producers and admin clients for tables. Settings come from four
 * sources, listed from lowest to highest precedence: defaults, the administrator's client settings
 * file, the table's properties, and fixed settings that Nyala needs for correctness. Thread-safe.
 */
final class KafkaClients implements AutoCloseable {
  /** The size of a producer's buffer. */
  static final int PRODUCER_BUFFER_BYTES = 32 << 20;

  private static final Logger LOG = LoggerFactory.getLogger(KafkaClients.class);
  private static final String REGISTRY_LOGIN_KEY = "basic.auth.user.info";

  private final List<KafkaClusterConfig> clusters;

  /**
   * Idle consumers that keep the Kerberos login of each cluster alive, so that statements need not
   * contact the KDC. Kafka's clients share one login, which ends when the last client is closed. A
   * consumer without a group opens no connection until it is used.
   */
  private final Map<KafkaClusterConfig, KafkaConsumer<?, ?>> loginKeepAliveConsumers =
      new ConcurrentHashMap<>();

  KafkaClients(List<KafkaClusterConfig> clusters) {
    this.clusters = List.copyOf(clusters);
  }

  Admin createAdminClient(KafkaTable table) {
    Map<String, Object> settings = settings(table, Map.of());
    settings.put("default.api.timeout.ms", table.metadataTimeoutMillis());
    settings.put("request.timeout.ms", table.metadataTimeoutMillis());
    return create(table, () -> Admin.create(settings));
  }

  /**
   * Creates a consumer without a group, which therefore commits no offsets.
   *
   * @param isolationLevel {@code read_committed} or {@code read_uncommitted}
   */
  KafkaConsumer<byte[], byte[]> createConsumer(
      KafkaTable table, String isolationLevel, int maxRecords) {
    // fetch.max.wait.ms is short, because a scan reads only records that already exist. A fetch
    // that waits for new records would only delay closing the consumer.
    Map<String, Object> settings =
        settings(table, Map.of("fetch.max.wait.ms", 10, "receive.buffer.bytes", -1));
    settings.putAll(
        TableClientSettings.allowedSettings(table, TableClientSettings.CONSUMER_PREFIX));

    settings.put("isolation.level", isolationLevel);
    settings.put("enable.auto.commit", false);
    settings.put("auto.offset.reset", "none");
    settings.put("allow.auto.create.topics", false);
    settings.put("max.poll.records", maxRecords);
    settings.put("default.api.timeout.ms", table.metadataTimeoutMillis());
    return newConsumer(table, settings);
  }

  /** Creates a producer that waits for all replicas, and whose retries write no duplicates. */
  KafkaProducer<byte[], byte[]> createProducer(
      KafkaTable table, Optional<String> transactionalId, long transactionMillis) {
    Map<String, Object> settings =
        settings(
            table,
            Map.of("batch.size", 128 << 10, "transaction.timeout.ms", (int) transactionMillis));
    settings.putAll(
        TableClientSettings.allowedSettings(table, TableClientSettings.PRODUCER_PREFIX));
    settings.remove("transactional.id");
    transactionalId.ifPresent(id -> settings.put("transactional.id", id));
    settings.put("acks", "all");
    settings.put("enable.idempotence", true);
    settings.put("buffer.memory", PRODUCER_BUFFER_BYTES);
    settings.put("max.block.ms", table.metadataTimeoutMillis());
    return create(
        table,
        () -> new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer()));
  }

  /**
   * Returns {@code user:password} if the cluster's client settings file has a login for the schema
   * registry with exactly this URL.
   */
  Optional<String> registryLogin(KafkaTable table, String registryUrl) {
    return findCluster(table)
        .map(KafkaClients::readClientSettingsFile)
        .filter(
            file ->
                registryUrl.equals(
                    file.getProperty(SchemaRegistry.URL_KEY, "").strip().replaceAll("/$", "")))
        .map(file -> file.getProperty(REGISTRY_LOGIN_KEY));
  }

  private static <T> T create(KafkaTable table, Supplier<T> constructor) {
    try {
      return constructor.get();
    } catch (KafkaException | IllegalArgumentException e) {
      LOG.warn(
          "Cannot create a Kafka client for {}", table.definition().name(), RedactedFailure.of(e));
      NyalaException failure = table.toUserError("connect to", e);
      // Drop the cause: errors about a malformed JAAS entry quote parts of the entry, which may
      // hold a password.
      throw new NyalaException(failure.code(), String.valueOf(failure.getMessage()));
    }
  }

  private Map<String, Object> settings(KafkaTable table, Map<String, Object> defaults) {
    Map<String, Object> settings = new HashMap<>(defaults);
    settings.put("metric.reporters", "");
    settings.put("enable.metrics.push", false);
    findCluster(table)
        .ifPresent(
            cluster -> {
              Properties file = readClientSettingsFile(cluster);
              file.stringPropertyNames().forEach(key -> settings.put(key, file.getProperty(key)));
              if (file.getProperty("security.protocol", "").startsWith("SASL")
                  && file.getProperty("sasl.mechanism", "GSSAPI").strip().equals("GSSAPI")
                  && !file.containsKey("sasl.jaas.config")) {
                settings.put("sasl.jaas.config", jaasConfigFromClusterKeytab(cluster));
                settings.putIfAbsent("sasl.kerberos.service.name", "kafka");
              }
            });
    settings.remove(REGISTRY_LOGIN_KEY);
    settings.remove("group.id");
    settings.remove("client.id"); // Clients that exist at the same time need different ids.
    settings.put("bootstrap.servers", String.join(",", table.servers()));
    if (String.valueOf(settings.get("sasl.jaas.config")).contains("Krb5LoginModule")) {
      loginKeepAliveConsumers.computeIfAbsent(
          findCluster(table).orElseThrow(), unused -> newConsumer(table, settings));
    }
    return settings;
  }

  private static KafkaConsumer<byte[], byte[]> newConsumer(
      KafkaTable table, Map<String, Object> settings) {
    return create(
        table,
        () ->
            new KafkaConsumer<>(
                settings, new ByteArrayDeserializer(), new ByteArrayDeserializer()));
  }

  @Override
  public void close() {
    loginKeepAliveConsumers.values().forEach(KafkaConsumer::close);
    loginKeepAliveConsumers.clear();
  }

  /**
   * Finds the configured cluster that has all servers of the table. Refuses a mix of clusters,
   * because one cluster's login must never be sent to the servers of another cluster.
   */
  private Optional<KafkaClusterConfig> findCluster(KafkaTable table) {
    for (KafkaClusterConfig cluster : clusters) {
      if (cluster.servers().containsAll(table.servers())) {
        return Optional.of(cluster);
      }
      if (table.servers().stream().anyMatch(cluster.servers()::contains)) {
        throw table
            .definition()
            .invalidPropertyError(
                KafkaTable.SERVERS_KEY,
                "names servers of different clusters. List only the servers of one cluster");
      }
    }
    return Optional.empty();
  }

  private static Properties readClientSettingsFile(KafkaClusterConfig cluster) {
    Properties file = new Properties();
    try (InputStream in = Files.newInputStream(Path.of(cluster.clientFile()))) {
      file.load(in);
    } catch (IOException | IllegalArgumentException e) {
      throw new NyalaException(
          ErrorCode.INVALID_CONFIGURATION,
          "Cannot read the settings of a Kafka cluster. Ask an administrator to check the"
              + " file in nyala.kafka.NAME.client.file",
          e);
    }
    return file;
  }

  private static String jaasConfigFromClusterKeytab(KafkaClusterConfig cluster) {
    try {
      return "com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true"
          + " doNotPrompt=true keyTab="
          + quote(cluster.keytab())
          + " principal="
          + quote(UserGroupInformation.getLoginUser().getUserName())
          + ";";
    } catch (IOException e) {
      throw new NyalaException(
          ErrorCode.INVALID_CONFIGURATION,
          "Cannot log in to Kafka: this process has no Kerberos login",
          e);
    }
  }

  private static String quote(String text) {
    return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }
}
