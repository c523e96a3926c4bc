package io.nyala.storage.metastore;

import io.nyala.spi.catalog.InsertRules;
import io.nyala.spi.catalog.PartitionSnapshot;
import io.nyala.spi.catalog.TableCapability;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.TableStatistics;
import io.nyala.storage.metastore.client.RemoteDatabases;
import io.nyala.storage.metastore.model.MetastoreObjects;
import io.nyala.storage.metastore.model.ProcessorCapabilities;
import io.nyala.storage.metastore.statistics.StatisticsStore;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.hadoop.hive.metastore.api.Table;
import org.jspecify.annotations.Nullable;

/**
 * A cache entry with the metadata of one table, as it was loaded from the metastore at one moment.
 * Its partitions are loaded when they are first requested.
 */
public final class CachedTable {
  /** Maximum number of results of {@link #statistics} that are cached for each table. */
  private static final int MAX_CACHED_STATISTICS = 32;

  private static final int MAX_PARTITIONS_FOR_CACHED_STATISTICS = 100;

  private final MetastoreCatalog catalog;
  private final Table metastoreTable;
  private final TableSnapshot snapshot;
  private final long loadedNanos;
  private final boolean mayChangeWithoutEvent;
  private @Nullable List<PartitionSnapshot> partitions;
  private @Nullable InsertRules insertRules;
  private long insertRulesLoadedNanos;
  private volatile @Nullable VisibleWrites lastVisibleWrites;

  /**
   * For a transactional table, the serialized list of committed writes for which {@link
   * #includesPartitionsOfWrites} last returned true.
   */
  private String writeListAtLastPartitionCheck = "";

  /**
   * For a transactional table, the serialized list of the writes that were committed when the
   * cached security tags were last found to be unchanged.
   */
  private String writeListAtLastTagCheck = "";

  /**
   * Names of the loaded partitions, exactly as the metastore returned them. Set only for
   * transactional tables.
   */
  private List<String> partitionNames = List.of();

  /** When the loading of the partitions began. */
  private long partitionsLoadedNanos;

  // guarded by this; ordered from the least to the most recently used
  private final Map<StatisticsKey, LoadedStatistics> statistics =
      new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<StatisticsKey, LoadedStatistics> eldest) {
          return size() > MAX_CACHED_STATISTICS;
        }
      };

  private record StatisticsKey(List<String> partitions, List<String> columns) {}

  private record LoadedStatistics(TableStatistics values, long loadedNanos) {}

  CachedTable(MetastoreCatalog catalog, Table table, TableSnapshot snapshot, long loadedNanos) {
    this.catalog = catalog;
    this.metastoreTable = table;
    this.snapshot = snapshot;
    this.loadedNanos = loadedNanos;
    // A table with this flag expires by age, even while the metastore's notification events keep
    // the rest of the cache current. A table that lists its files itself, as in Iceberg, gets the
    // flag because its metadata file may have been temporarily unreadable. A table of a remote
    // database gets the flag because the table is defined in another server.
    this.mayChangeWithoutEvent =
        AvroTableColumns.mayChangeWithoutEvent(table)
            || (snapshot.has(TableCapability.FILES)
                && !snapshot.has(TableCapability.HIVE_PARTITIONS))
            || snapshot.parameters().containsKey(RemoteDatabases.CONNECTOR_PARAMETER);
  }

  Table metastoreTable() {
    return metastoreTable;
  }

  /** Returns when the loading began, as a value of {@link System#nanoTime}. */
  long loadedNanos() {
    return loadedNanos;
  }

  boolean mayChangeWithoutEvent() {
    return mayChangeWithoutEvent;
  }

  public TableSnapshot snapshot() {
    return snapshot;
  }

  /**
   * Returns the user who owns the table; empty if it has no owner, or if a role or a group owns it.
   */
  String owner() {
    return OwnerLookup.owningUser(metastoreTable.getOwner(), metastoreTable.getOwnerType());
  }

  /**
   * Checks that the metastore lets Nyala read this table. See {@link
   * ProcessorCapabilities#requireReadable}.
   */
  public void requireReadable() {
    ProcessorCapabilities.requireReadable(metastoreTable);
  }

  /**
   * Checks that the metastore lets Nyala write this table. See {@link
   * ProcessorCapabilities#requireWritable}.
   */
  public void requireWritable() {
    ProcessorCapabilities.requireWritable(metastoreTable);
  }

  public TableDescription description() {
    return new TableDescription(metastoreTable);
  }

  /**
   * Returns statistics over the given partitions, see {@link StatisticsStore#read}. Results are
   * cached together with the table, because statements that differ only in a literal need the same
   * statistics. The cached results expire by age, because not every metastore event listener logs
   * changes of column statistics.
   */
  public TableStatistics statistics(
      StatisticsStore store,
      Collection<PartitionSnapshot> selectedPartitions,
      List<String> columns) {
    StatisticsKey key =
        new StatisticsKey(
            selectedPartitions.stream().map(PartitionSnapshot::name).toList(),
            List.copyOf(columns));
    synchronized (this) {
      LoadedStatistics cached = statistics.get(key);
      if (cached != null && catalog.freshness().isWithinMaxAge(cached.loadedNanos())) {
        return cached.values();
      }
    }
    long startNanos = System.nanoTime();
    TableStatistics read = store.read(snapshot, selectedPartitions, columns);
    if (selectedPartitions.size() <= MAX_PARTITIONS_FOR_CACHED_STATISTICS) {
      synchronized (this) {
        statistics.put(key, new LoadedStatistics(read, startNanos));
      }
    }
    return read;
  }

  /**
   * Returns the NOT NULL columns, default values and CHECK conditions that apply to inserted rows.
   * The cached rules expire by age, because the metastore's notification log may lack events for
   * some kinds of constraint.
   */
  public synchronized InsertRules insertRules() {
    InsertRules cached = insertRules;
    if (cached == null || !catalog.freshness().isWithinMaxAge(insertRulesLoadedNanos)) {
      long startNanos = System.nanoTime();
      cached = new ConstraintStore(catalog.router()).insertRules(snapshot.name());
      insertRulesLoadedNanos = startNanos;
      insertRules = cached;
    }
    return cached;
  }

  /**
   * Returns all partitions ordered by name. A table without partition columns has exactly one, with
   * an empty name.
   */
  public synchronized List<PartitionSnapshot> partitions() {
    List<PartitionSnapshot> cached = partitions;
    if (cached == null) {
      cached =
          snapshot.isPartitioned()
              ? catalog
                  .router()
                  .sourceByName(snapshot.name())
                  .definedPartitions(snapshot)
                  .orElseGet(this::loadPartitions)
              : List.of(MetastoreObjects.asSinglePartition(snapshot));
      partitions = cached;
    }
    return cached;
  }

  private List<PartitionSnapshot> loadPartitions() {
    partitionsLoadedNanos = System.nanoTime();
    List<String> names = catalog.partitionNames(snapshot.name());
    partitionNames = snapshot.has(TableCapability.METASTORE_TRANSACTIONS) ? names : List.of();
    return catalog.loadPartitions(snapshot, names);
  }

  public synchronized boolean hasLoadedPartitions() {
    return partitions != null;
  }

  /**
   * Returns whether the loaded partitions of a transactional table include every partition that the
   * given committed writes added. A write adds its partitions before it commits.
   *
   * @param writes the serialized list of committed writes
   * @param committedNanos a time by which all of these writes had been committed, as a value of
   *     {@link System#nanoTime}
   */
  public synchronized boolean includesPartitionsOfWrites(String writes, long committedNanos) {
    List<PartitionSnapshot> unused = partitions();
    boolean complete =
        writeListAtLastPartitionCheck.equals(writes)
            || partitionsLoadedNanos - committedNanos >= 0
            || new HashSet<>(partitionNames).containsAll(catalog.partitionNames(snapshot.name()));
    if (complete) {
      writeListAtLastPartitionCheck = writes;
    }
    return complete;
  }

  /**
   * Returns whether the table's cached security tags, which access policies refer to, have been
   * checked since the given writes were committed, see {@link #confirmTagsFor}.
   */
  public synchronized boolean areTagsConfirmedFor(String writes) {
    return writeListAtLastTagCheck.equals(writes);
  }

  /**
   * Records that the table's security tags were unchanged after these writes had been committed.
   */
  public synchronized void confirmTagsFor(String writes) {
    writeListAtLastTagCheck = writes;
  }

  /**
   * Returns the writes of this transactional table that the metastore most recently reported as
   * visible to a query; null if no query has asked yet.
   */
  @Nullable VisibleWrites lastVisibleWrites() {
    return lastVisibleWrites;
  }

  void setLastVisibleWrites(VisibleWrites writes) {
    lastVisibleWrites = writes;
  }

  /**
   * Returns whether both objects describe the same table. Returns false if the table was dropped
   * and re-created between the two loads.
   */
  public boolean isSameTableAs(CachedTable other) {
    return metastoreTable.getId() == other.metastoreTable.getId()
        && metastoreTable.getCreateTime() == other.metastoreTable.getCreateTime();
  }
}
