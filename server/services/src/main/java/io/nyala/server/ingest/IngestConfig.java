package io.nyala.server.ingest;

import io.nyala.spi.config.ConfigKey;
import io.nyala.spi.config.SiteConfiguration;
import java.time.Duration;
import java.util.List;

/**
 * Settings of the HTTP endpoint to which clients post rows. The rows of one request are called a
 * batch.
 */
public record IngestConfig(
    long maxBytes, int maxBatches, int maxBatchesPerUser, Duration readTimeout, int keysPerUser) {
  public static final ConfigKey<Boolean> ENABLED =
      ConfigKey.bool(
          "nyala.ingest.enabled",
          false,
          "Whether clients may post rows to /ingest/<database>/<table> on nyala.thrift.http.port.");
  public static final ConfigKey<Long> MAX_BYTES =
      ConfigKey.longInteger(
          "nyala.ingest.max.bytes",
          256L << 20,
          1,
          1L << 40,
          "bytes",
          "Maximum size of a posted batch, before and after decompression.");
  static final ConfigKey<Integer> MAX_BATCHES =
      ConfigKey.integer(
          "nyala.ingest.limit",
          16,
          1,
          1_000,
          "batches",
          "Maximum number of posted batches that one coordinator works on at a time.");
  static final ConfigKey<Integer> MAX_BATCHES_PER_USER =
      ConfigKey.integer(
          "nyala.ingest.limit.per.user",
          8,
          1,
          1_000,
          "batches",
          "Maximum number of posted batches that one coordinator works on for one user at a time.");
  static final ConfigKey<Long> READ_TIMEOUT =
      ConfigKey.longInteger(
          "nyala.ingest.read.timeout",
          300_000,
          1,
          86_400_000,
          "ms",
          "Time in which a client must have sent the whole body of a batch.");
  static final ConfigKey<Integer> KEYS_PER_USER =
      ConfigKey.integer(
          "nyala.ingest.keys.per.user",
          1_000,
          1,
          IdempotencyKeys.MAX_KEYS_PER_TABLE,
          "keys",
          "Number of a user's latest idempotency keys that each table remembers.");

  public static final List<ConfigKey<?>> KEYS =
      List.of(ENABLED, MAX_BYTES, MAX_BATCHES, MAX_BATCHES_PER_USER, READ_TIMEOUT, KEYS_PER_USER);

  public static IngestConfig from(SiteConfiguration site) {
    return new IngestConfig(
        site.get(MAX_BYTES),
        site.get(MAX_BATCHES),
        site.get(MAX_BATCHES_PER_USER),
        Duration.ofMillis(site.get(READ_TIMEOUT)),
        site.get(KEYS_PER_USER));
  }
}
