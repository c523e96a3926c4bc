package io.nyala.server.usage;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.nyala.engine.cluster.VersionedRecords;
import io.nyala.engine.cluster.VersionedRecords.StoredRecord;
import io.nyala.spi.security.Sha256;
import io.nyala.spi.tenant.Tenant;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Stores three things for each tenant, as JSON in the records that all coordinators share: {@code
 * NAME/counter}, {@code NAME/history} and {@code NAME/extra/…}. Readers ignore unknown fields.
 * Thread-safe. Methods block, and throw the exceptions of {@link VersionedRecords}.
 */
final class UsageStore {
  private static final String DIRECTORY = "tenants";
  private static final JsonMapper JSON =
      JsonMapper.builder()
          .visibility(PropertyAccessor.FIELD, Visibility.ANY)
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .build();

  /**
   * Files of a tenant that cannot be found from its databases at a low price.
   *
   * @param database with {@code table}, a table that has partitions outside of its directory
   * @param directory the directory of a temporary table; empty if {@code table} is set
   * @param at when the entry was last needed, in epoch milliseconds
   */
  record Extra(String database, String table, String directory, long at) {}

  record StoredExtra(Extra extra, String name, int version) {}

  private final VersionedRecords records;
  private final Map<String, UsageRecord> latest = new ConcurrentHashMap<>();

  /** Makes the threads of this process take turns, so that only coordinators compete. */
  private final Map<String, Object> updateLocks = new ConcurrentHashMap<>();

  UsageStore(VersionedRecords records) {
    this.records = records;
  }

  /** Returns the counter as this process last saw it. Does not block. */
  UsageRecord cached(Tenant tenant) {
    return ofThisTenant(tenant, Optional.ofNullable(latest.get(tenant.name())));
  }

  UsageRecord read(Tenant tenant) {
    return update(tenant, record -> false);
  }

  /** Ignores the counter of a removed tenant that had the same name. */
  private static UsageRecord ofThisTenant(Tenant tenant, Optional<UsageRecord> found) {
    long createdAt = tenant.createdAt().toEpochMilli();
    UsageRecord record =
        found.filter(each -> each.tenantCreatedAt == createdAt).orElseGet(UsageRecord::new);
    record.tenantCreatedAt = createdAt;
    return record;
  }

  /**
   * Changes a counter atomically, and returns it.
   *
   * @param change returns whether it has changed the counter; may be called several times
   */
  UsageRecord update(Tenant tenant, Predicate<UsageRecord> change) {
    String name = pathOf(tenant.name()) + "/counter";
    synchronized (updateLocks.computeIfAbsent(tenant.name(), unused -> new Object())) {
      while (true) {
        Optional<StoredRecord> stored = records.read(name);
        UsageRecord record =
            ofThisTenant(tenant, stored.map(found -> decode(found, UsageRecord.class)));
        record.writeId = UUID.randomUUID().toString();
        if (!change.test(record) || write(name, stored, record)) {
          latest.put(tenant.name(), record);
          return record;
        }
      }
    }
  }

  UsageHistory history(String tenant) {
    return historyIn(records.read(pathOf(tenant) + "/history"));
  }

  private static UsageHistory historyIn(Optional<StoredRecord> stored) {
    return stored.map(found -> decode(found, UsageHistory.class)).orElse(UsageHistory.EMPTY);
  }

  /** Does nothing if another coordinator changes the history at the same time. */
  void changeHistory(String tenant, UnaryOperator<UsageHistory> change) {
    Optional<StoredRecord> stored = records.read(pathOf(tenant) + "/history");
    UsageHistory before = historyIn(stored);
    UsageHistory after = change.apply(before);
    if (!after.equals(before)) {
      boolean unused = write(pathOf(tenant) + "/history", stored, after);
    }
  }

  void putExtra(Tenant tenant, Extra extra) {
    String name =
        pathOf(tenant.name())
            + "/extra/"
            + Sha256.hex(extra.database() + "." + extra.table() + "." + extra.directory());
    while (!write(name, records.read(name), extra)) {
      // Another coordinator has changed the entry.
    }
  }

  List<StoredExtra> extras(String tenant) {
    List<StoredExtra> extras = new ArrayList<>();
    for (String child : records.list(pathOf(tenant) + "/extra")) {
      String name = pathOf(tenant) + "/extra/" + child;
      records
          .read(name)
          .ifPresent(
              stored ->
                  extras.add(new StoredExtra(decode(stored, Extra.class), name, stored.version())));
    }
    return extras;
  }

  /** Removes an entry, unless it has been renewed since it was read. */
  void remove(StoredExtra extra) {
    boolean unused = records.delete(extra.name(), extra.version());
  }

  /** Returns the names of all tenants that have records, including removed tenants. */
  List<String> tenantNames() {
    return records.list(DIRECTORY);
  }

  void removeAll(String tenant) {
    extras(tenant).forEach(this::remove);
    for (String suffix : List.of("/extra", "/counter", "/history", "")) {
      boolean unused = records.delete(pathOf(tenant) + suffix, VersionedRecords.ANY_VERSION);
    }
    latest.remove(tenant);
  }

  private static String pathOf(String tenant) {
    return DIRECTORY + "/" + tenant;
  }

  private boolean write(String name, Optional<StoredRecord> before, Object value) {
    try {
      byte[] content = JSON.writeValueAsBytes(value);
      return before.isEmpty()
          ? records.create(name, content)
          : records.replace(name, before.get().version(), content);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static <T> T decode(StoredRecord stored, Class<T> type) {
    try {
      return JSON.readValue(stored.content(), type);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
