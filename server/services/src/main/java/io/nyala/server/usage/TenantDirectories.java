package io.nyala.server.usage;

import io.nyala.server.usage.UsageStore.Extra;
import io.nyala.server.usage.UsageStore.StoredExtra;
import io.nyala.spi.catalog.PartitionSnapshot;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.tenant.Tenant;
import io.nyala.storage.hdfs.TemporaryDirectories;
import io.nyala.storage.metastore.CachedTable;
import io.nyala.storage.metastore.MetastoreCatalog;
import io.nyala.storage.service.FileServices;
import io.nyala.storage.snapshot.Catalog;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the directories whose files count for a tenant. Thread-safe. */
final class TenantDirectories {
  private static final Logger LOG = LoggerFactory.getLogger(TenantDirectories.class);
  private static final int PARTITIONS_PER_CALL = 1_000;
  private static final int MAX_FORMER_DIRECTORIES = 100;
  private static final long EXTRA_LIFETIME_MILLIS = Duration.ofDays(1).toMillis();
  private static final List<String> WAREHOUSE_KEYS =
      List.of(
          "hive.metastore.warehouse.dir",
          "metastore.warehouse.dir",
          "hive.metastore.warehouse.external.dir");

  /** Its directory is the warehouse, which also holds the other databases. */
  private static final String DEFAULT_DATABASE = "default";

  private final FileServices files;
  private final MetastoreCatalog metastore;
  private final UsageStore store;
  private final InstantSource clock;
  private final List<String> warehouses;

  TenantDirectories(Catalog catalog, FileServices files, UsageStore store, InstantSource clock) {
    this.files = files;
    this.metastore = catalog.metastore();
    this.store = store;
    this.clock = clock;
    this.warehouses =
        WAREHOUSE_KEYS.stream()
            .map(key -> files.hdfs().configuration().getTrimmed(key, ""))
            .filter(directory -> !directory.isEmpty())
            .map(this::normalize)
            .toList();
  }

  /** Returns the one spelling of a location under which directories are compared. */
  String normalize(String location) {
    String normal;
    try {
      normal = files.locations().normalizeStoredLocation(location);
    } catch (NyalaException reservedOrUnknown) {
      normal = location;
    }
    return files.hdfs().fileSystems().followViewFsLink(new Path(normal)).toString();
  }

  /** Returns the directories of a tenant's databases, and its paths. Does not block. */
  DirectorySet declared(Tenant tenant, Map<String, String> databaseDirectories) {
    DirectorySet found = new DirectorySet();
    tenant.paths().forEach(path -> found.add(normalize(path)));
    databaseDirectories.keySet().forEach(found::add);
    for (String database : tenant.databases()) {
      if (!database.equals(DEFAULT_DATABASE)) {
        warehouses.forEach(root -> found.add(DirectorySet.prefixOf(root) + database + ".db"));
      }
    }
    return found;
  }

  /**
   * Returns the directories of a tenant's databases. A former directory stays while it exists, so
   * that moving a database or creating it again frees nothing.
   */
  Map<String, String> databaseDirectories(Tenant tenant, Map<String, String> former) {
    Map<String, String> found = new TreeMap<>();
    for (String database : tenant.databases()) {
      metastore.database(database).stream()
          .flatMap(info -> Stream.of(info.location(), info.managedLocation()))
          .filter(location -> !location.isEmpty())
          .map(this::normalize)
          .filter(directory -> !containsWarehouse(directory))
          .forEach(directory -> found.put(directory, database));
    }
    former.entrySet().stream()
        .filter(entry -> tenant.databases().contains(entry.getValue()))
        .filter(entry -> !found.containsKey(entry.getKey()) && mayExist(entry.getKey()))
        .limit(MAX_FORMER_DIRECTORIES)
        .toList()
        .forEach(entry -> found.put(entry.getKey(), entry.getValue()));
    return found;
  }

  private boolean containsWarehouse(String directory) {
    String prefix = DirectorySet.prefixOf(directory);
    return warehouses.stream().anyMatch(root -> DirectorySet.prefixOf(root).startsWith(prefix));
  }

  private boolean mayExist(String directory) {
    try {
      return files.hdfs().statusOrNull(new Path(directory)) != null;
    } catch (NyalaException e) {
      return true;
    }
  }

  /** Returns all directories of a tenant, and forgets the extras that have ended. Blocks. */
  DirectorySet all(Tenant tenant, Map<String, String> databaseDirectories) {
    DirectorySet found = declared(tenant, databaseDirectories);
    tableDirectories(tenant).values().forEach(location -> found.add(normalize(location)));
    for (StoredExtra stored : store.extras(tenant.name())) {
      Extra extra = stored.extra();
      boolean isOld = clock.millis() - extra.at() > EXTRA_LIFETIME_MILLIS;
      if (extra.directory().isEmpty()) {
        List<String> outside = outsidePartitions(tenant, extra);
        outside.forEach(location -> found.add(normalize(location)));
        if (outside.isEmpty() && isOld) {
          store.remove(stored);
        }
      } else if (!mayExist(extra.directory())
          || (isOld
              && TemporaryDirectories.findGeneratedDirectoryName(extra.directory()).isEmpty())) {
        store.remove(stored); // A LOCATION can outlive its temporary table.
      } else {
        found.add(extra.directory());
      }
    }
    return found;
  }

  private Map<TableName, String> tableDirectories(Tenant tenant) {
    Map<TableName, String> found =
        metastore.tablesByLocation().tableLocationsIn(Set.copyOf(tenant.databases()));
    for (String database : tenant.databases()) {
      if (metastore.externalCatalogs().containsDatabase(database)
          && metastore.database(database).isPresent()) {
        for (String table : metastore.tableNames(database)) {
          metastore
              .table(new TableName(database, table))
              .ifPresent(each -> found.put(each.name(), each.location()));
        }
      }
    }
    found.values().removeIf(String::isEmpty);
    return found;
  }

  private List<String> outsidePartitions(Tenant tenant, Extra extra) {
    List<String> outside = new ArrayList<>();
    if (tenant.databases().contains(extra.database())) {
      metastore
          .cachedTable(new TableName(extra.database(), extra.table()))
          .filter(table -> table.snapshot().isPartitioned())
          .ifPresent(table -> outside.addAll(outsidePartitions(table)));
    }
    return outside;
  }

  private static List<String> outsidePartitions(CachedTable table) {
    return table.partitions().stream()
        .map(PartitionSnapshot::location)
        .filter(location -> isOutside(location, table.snapshot().location()))
        .toList();
  }

  private static boolean isOutside(String location, String tableDirectory) {
    return !location.isEmpty() && !location.startsWith(DirectorySet.prefixOf(tableDirectory));
  }

  /** Makes measurements look at the partitions of a table. */
  void addTable(Tenant tenant, TableName table) {
    store.putExtra(tenant, new Extra(table.database(), table.table(), "", clock.millis()));
  }

  void addTemporaryTable(Tenant tenant, TableSnapshot table) {
    store.putExtra(tenant, new Extra("", "", normalize(table.location()), clock.millis()));
  }

  /**
   * Finds the tables to which other engines have added partitions outside of the tenant's
   * directories. Reads all partitions of the tenant from the metastore, past the cache.
   */
  void searchPartitions(Tenant tenant) {
    tableDirectories(tenant)
        .forEach(
            (table, directory) -> {
              try {
                if (metastore.router().isInMetastore(table)
                    && hasOutsidePartition(table, directory)) {
                  addTable(tenant, table);
                }
              } catch (NyalaException e) {
                LOG.info("Cannot search the partitions of {}: {}", table, e.getMessage());
              }
            });
  }

  private boolean hasOutsidePartition(TableName table, String directory) {
    List<String> names = metastore.partitionNames(table);
    for (int from = 0; from < names.size(); from += PARTITIONS_PER_CALL) {
      List<String> some = names.subList(from, Math.min(names.size(), from + PARTITIONS_PER_CALL));
      if (metastore.partitionsByNames(table, some).stream()
          .filter(partition -> partition.isSetSd() && partition.getSd().isSetLocation())
          .anyMatch(partition -> isOutside(partition.getSd().getLocation(), directory))) {
        return true;
      }
    }
    return false;
  }
}
