package io.nyala.server.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nyala.engine.cluster.StoreUnavailableException;
import io.nyala.engine.cluster.VersionedRecords;
import io.nyala.engine.cluster.VersionedRecords.StoredRecord;
import io.nyala.spi.catalog.TableName;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Keeps the {@link NameRecord}s in the coordinators' shared store, and a copy in memory for
 * outages. Without a shared store there is only the copy. Thread-safe. Methods that ask the store
 * throw {@link StoreUnavailableException}.
 */
final class NameStore {
  private static final String ROOT = "tables";

  /** Keeps each listing small, although 100,000 tables can have records. */
  private static final int DIRECTORIES = 256;

  /** ZooKeeper closes the connection of a client that sends 1 MB. */
  private static final int MAX_BYTES = 500_000;

  /** Keeps the tagged tables of one database from filling ZooKeeper's memory. */
  private static final long MAX_DATABASE_BYTES = 50_000_000;

  private static final Pattern NODE = Pattern.compile("(\\w+):(\\d{1,18}):([^:]*):([^:]*)");
  private static final JsonMapper JSON =
      JsonMapper.builder()
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
          .build();

  /**
   * Names a record.
   *
   * @param origin is equal for all names of a table; other tables can share it
   * @param id the table's id; 0 if it has none
   */
  record RecordKey(String origin, long id, TableName name) {
    private String directory() {
      return ROOT + "/" + Math.floorMod(origin.hashCode(), DIRECTORIES);
    }

    private String path() {
      return directory()
          + "/"
          + String.join(
              ":",
              origin,
              Long.toString(id),
              URLEncoder.encode(name.database(), UTF_8),
              URLEncoder.encode(name.table(), UTF_8));
    }

    /** A record from before the metastore's upgrade to Hive 4 has no id. */
    boolean mayBeSameTable(RecordKey other) {
      return origin.equals(other.origin) && (id == other.id || id == 0 || other.id == 0);
    }
  }

  /** A record with its version and size in the store. */
  record Copy(RecordKey key, NameRecord content, int version, int bytes) {}

  private final Map<String, Map<RecordKey, Copy>> copies = new ConcurrentHashMap<>();
  private final Map<String, Long> databaseBytes = new ConcurrentHashMap<>();
  private volatile Optional<VersionedRecords> shared = Optional.empty();

  private volatile boolean isLoaded;

  void share(VersionedRecords records) {
    isLoaded = false;
    shared = Optional.of(records);
  }

  /** Copies the records that other coordinators have added. */
  void loadNewRecords() {
    shared.ifPresent(
        records ->
            records
                .list(ROOT)
                .forEach(
                    name -> {
                      String directory = ROOT + "/" + name;
                      load(records, directory, key -> !copiesIn(directory).containsKey(key));
                    }));
    isLoaded = true;
  }

  /** Returns whether the copy in memory has once held all records. */
  boolean isLoaded() {
    return isLoaded;
  }

  /** Brings the result of {@link #copiesOf} up to date. */
  void refresh(RecordKey table) {
    shared.ifPresent(records -> load(records, table.directory(), table::mayBeSameTable));
  }

  private void load(VersionedRecords records, String directory, Predicate<RecordKey> isWanted) {
    Map<RecordKey, Copy> gone = new HashMap<>(copiesIn(directory));
    for (String node : records.list(directory)) {
      Matcher parts = NODE.matcher(node);
      if (parts.matches()) {
        RecordKey key =
            new RecordKey(
                parts.group(1),
                Long.parseLong(parts.group(2)),
                new TableName(
                    URLDecoder.decode(parts.group(3), UTF_8),
                    URLDecoder.decode(parts.group(4), UTF_8)));
        gone.remove(key);
        if (isWanted.test(key)) {
          records.read(key.path()).ifPresent(stored -> remember(decode(key, stored)));
        }
      }
    }
    gone.values().forEach(this::forget);
  }

  private void remember(Copy copy) {
    Copy old = copiesIn(copy.key().directory()).put(copy.key(), copy);
    count(copy.key(), copy.bytes() - (old == null ? 0 : old.bytes()));
  }

  private void forget(Copy copy) {
    if (copiesIn(copy.key().directory()).remove(copy.key(), copy)) {
      count(copy.key(), -copy.bytes());
    }
  }

  private void count(RecordKey key, long bytes) {
    databaseBytes.merge(key.name().database(), bytes, Long::sum);
  }

  private static Copy decode(RecordKey key, StoredRecord stored) {
    try {
      ObjectNode fields = JSON.readValue(stored.content(), ObjectNode.class);
      fields.putIfAbsent("ids", JSON.valueToTree(NamesById.NONE)); // Older records lack them.
      return new Copy(
          key,
          JSON.treeToValue(fields, NameRecord.class),
          stored.version(),
          stored.content().length);
    } catch (IOException e) {
      throw new StoreUnavailableException("The record " + key.path() + " is damaged. Delete it", e);
    }
  }

  private Map<RecordKey, Copy> copiesIn(String directory) {
    return copies.computeIfAbsent(directory, absent -> new ConcurrentHashMap<>());
  }

  /** Returns the records that can belong to a table under any name. Does not ask the store. */
  List<Copy> copiesOf(RecordKey table) {
    return copiesIn(table.directory()).values().stream()
        .filter(entry -> table.mayBeSameTable(entry.key()))
        .toList();
  }

  List<Copy> allCopies() {
    return copies.values().stream().flatMap(directory -> directory.values().stream()).toList();
  }

  /** Creates or replaces a record. Returns false if another writer came first. */
  boolean put(RecordKey key, Optional<Copy> replaced, NameRecord content) {
    byte[] bytes;
    try {
      bytes = JSON.writeValueAsBytes(content);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    if (bytes.length > MAX_BYTES) {
      throw new StoreUnavailableException("The record " + key.path() + " is too large", null);
    }
    String database = key.name().database();
    int growth = bytes.length - replaced.map(Copy::bytes).orElse(0);
    if (growth > 0 && databaseBytes.getOrDefault(database, 0L) + growth > MAX_DATABASE_BYTES) {
      throw new StoreUnavailableException(
          "The records of the database "
              + database
              + " are too large. Drop protected tables, or move them to another database",
          null);
    }
    RecordKey target = replaced.map(Copy::key).orElse(key);
    int version = replaced.map(Copy::version).orElse(-1);
    boolean isStored =
        shared
            .map(
                records ->
                    version < 0
                        ? records.create(target.path(), bytes)
                        : records.replace(target.path(), version, bytes))
            .orElse(true);
    if (isStored) {
      remember(new Copy(target, content, version + 1, bytes.length));
    }
    return isStored;
  }

  void delete(RecordKey key) {
    if (shared
        .map(records -> records.delete(key.path(), VersionedRecords.ANY_VERSION))
        .orElse(true)) {
      Optional.ofNullable(copiesIn(key.directory()).get(key)).ifPresent(this::forget);
    }
  }

  void requireReachable() {
    shared.ifPresent(records -> records.list(ROOT));
  }
}
