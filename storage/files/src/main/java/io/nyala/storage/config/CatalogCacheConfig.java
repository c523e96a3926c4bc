package io.nyala.storage.config;

import io.nyala.spi.config.ConfigKey;
import io.nyala.spi.config.SiteConfiguration;
import java.util.List;

/**
 * Settings that limit the age of cached table metadata and file listings.
 *
 * @param metadataMaxAgeMillis age up to which cached table metadata is used without asking the
 *     metastore
 * @param listingMaxAgeMillis age up to which a cached file listing is used without asking the
 *     NameNode
 * @param eventPollIntervalMillis pause between requests for the metastore's notification events; 0
 *     turns polling off
 */
public record CatalogCacheConfig(
    long metadataMaxAgeMillis, long listingMaxAgeMillis, long eventPollIntervalMillis) {
  private static final ConfigKey<Long> CATALOG_FRESHNESS =
      ConfigKey.longInteger(
          "nyala.catalog.freshness",
          1_000,
          0,
          86_400_000,
          "ms",
          "Age up to which cached table metadata is used without asking the metastore.");
  private static final ConfigKey<Long> LISTING_FRESHNESS =
      ConfigKey.longInteger(
          "nyala.catalog.listing.freshness",
          1_000,
          0,
          86_400_000,
          "ms",
          "Age up to which a cached file listing is used without asking HDFS.");
  private static final ConfigKey<Long> EVENT_POLL_INTERVAL =
      ConfigKey.longInteger(
          "nyala.catalog.events.poll.interval",
          500,
          0,
          3_600_000,
          "ms",
          "Pause between two requests for the metastore's notification events; 0 turns polling"
              + " off.");

  static final List<ConfigKey<?>> KEYS =
      List.of(CATALOG_FRESHNESS, LISTING_FRESHNESS, EVENT_POLL_INTERVAL);

  /**
   * Returns the longest tolerated delay in reading the metastore's notification events. These
   * events tell the cache which metadata has changed. If the delay is longer, the cache stops
   * relying on events, and metadata expires by age.
   */
  public long maxEventDelayMillis() {
    return Math.max(metadataMaxAgeMillis, 2 * eventPollIntervalMillis);
  }

  static CatalogCacheConfig from(SiteConfiguration site) {
    return new CatalogCacheConfig(
        site.get(CATALOG_FRESHNESS), site.get(LISTING_FRESHNESS), site.get(EVENT_POLL_INTERVAL));
  }
}
