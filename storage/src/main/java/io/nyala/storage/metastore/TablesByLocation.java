package io.nyala.storage.metastore;

import io.nyala.spi.catalog.PartitionSnapshot;
import io.nyala.spi.catalog.TableKind;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.metastore.client.MetastoreClient;
import io.nyala.storage.metastore.model.ProcessorCapabilities;
import io.nyala.storage.metastore.model.TableSummary;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hive.metastore.api.ClientCapabilities;
import org.apache.hadoop.hive.metastore.api.ClientCapability;
import org.apache.hadoop.hive.metastore.api.GetTablesRequest;
import org.apache.hadoop.hive.metastore.api.Table;

/**
 * Finds tables by their location. The authorization of statements that specify a directory uses
 * this class, because a table's access policies must also protect its files.
 *
 * <p>With ViewFS mounts, a directory can have several paths (aliases), and all aliases are
 * compared. The scheme and authority of a location are ignored, because one file system may have
 * several names. In object stores, however, the bucket is compared: paths in different buckets
 * never overlap. Partitions outside of their table's directory are not included.
 *
 * <p>The first request loads the location of every table; later requests load only the tables that
 * changed since. Thread-safe; blocks on the metastore.
 */
public final class TablesByLocation {
  private static final int TABLES_PER_CALL = 1_000;

  private final MetastoreClient client;
  private final MetastoreCatalog catalog;
  private final BooleanSupplier seesChangesOfOtherProcesses;
  private final Function<String, Set<String>> directoryAliases;
  private final AtomicLong invalidationCount = new AtomicLong();
  private final Object lock = new Object();

  // guarded by lock
  private final Map<TableName, TableLocation> cachedLocations = new HashMap<>();

  /**
   * The directory of a table.
   *
   * @param fileSystem scheme and authority; empty for the cluster's default file system
   * @param bucket the bucket or container in an object store; empty in other file systems
   */
  private record TableLocation(String fileSystem, String bucket, String path) {
    static TableLocation of(String location) {
      URI uri = new Path(location).toUri();
      String fileSystem =
          uri.getScheme() == null
              ? ""
              : uri.getScheme() + "://" + Objects.requireNonNullElse(uri.getAuthority(), "");
      // The strings are interned to save memory, because many tables share a few file systems.
      return new TableLocation(fileSystem.intern(), bucket(uri).intern(), uri.getPath());
    }

    /**
     * Returns the object store bucket of a URI, or an empty string. Also recognizes the URI schemes
     * of object stores that Nyala cannot read, because another engine may have created the table.
     */
    private static String bucket(URI uri) {
      String authority =
          Objects.requireNonNullElse(uri.getAuthority(), "").toLowerCase(Locale.ROOT);
      return switch (String.valueOf(uri.getScheme()).toLowerCase(Locale.ROOT)) {
        case "s3", "s3a", "s3n", "gs" -> authority.substring(authority.lastIndexOf('@') + 1);
        case "abfs", "abfss", "wasb", "wasbs" -> authority.split("\\.", 2)[0];
        default -> "";
      };
    }

    boolean overlaps(TableLocation other) {
      return bucket.equals(other.bucket) && (isAtOrBelow(other.path) || other.isAtOrBelow(path));
    }

    boolean isAtOrBelow(String directory) {
      return directoryContains(directory, path);
    }
  }

  /**
   * Creates the index, which is filled at the first request.
   *
   * @param seesChangesOfOtherProcesses whether {@link #invalidate} is also called for changes that
   *     other processes make
   * @param directoryAliases returns all paths of a directory and of the mount points below it
   */
  TablesByLocation(
      MetastoreClient client,
      MetastoreCatalog catalog,
      BooleanSupplier seesChangesOfOtherProcesses,
      Function<String, Set<String>> directoryAliases) {
    this.directoryAliases = directoryAliases;
    this.client = client;
    this.catalog = catalog;
    this.seesChangesOfOtherProcesses = seesChangesOfOtherProcesses;
  }

  void invalidate(TableName name) {
    invalidationCount.incrementAndGet();
    synchronized (lock) {
      cachedLocations.remove(name);
    }
  }

  void invalidateAll() {
    invalidationCount.incrementAndGet();
    synchronized (lock) {
      cachedLocations.clear();
    }
  }

  /**
   * Returns the tables whose directory is the given one, or an ancestor or descendant of it.
   *
   * @throws NyalaException see {@link #requireOutsideExternalCatalogs}
   */
  public List<TableName> tablesOverlapping(String location) {
    requireOutsideExternalCatalogs(location);
    return metastoreTablesOverlapping(location);
  }

  /**
   * Refuses a location that overlaps the directories of an external catalog, that is, an Iceberg
   * REST catalog. This class cannot find out which table of an external catalog owns the files
   * there, so that table's policies could not be checked.
   *
   * @throws NyalaException ACCESS_DENIED
   */
  public void requireOutsideExternalCatalogs(String location) {
    if (overlapsExternalCatalog(location)) {
      throw unusableLocationError(location, "a directory of an Iceberg REST catalog");
    }
  }

  /**
   * Refuses a table of the metastore if the directory of the table or of any partition overlaps the
   * directories of an external catalog. Such a table may have been created before the catalog was
   * configured.
   *
   * @throws NyalaException ACCESS_DENIED
   */
  public void requireOutsideExternalCatalogs(TableSnapshot table) {
    if (client.externalCatalogs().tableRootDirectories().isEmpty()) {
      return;
    }
    if (overlapsExternalCatalog(table.location())) {
      throw overlappingTableError(table.name());
    }
    catalog
        .cachedTable(table.name())
        .ifPresent(found -> requireOutsideExternalCatalogs(table, found.partitions()));
  }

  /**
   * Refuses partitions whose directories overlap the directories of an external catalog. Does not
   * block.
   *
   * @throws NyalaException ACCESS_DENIED
   */
  public void requireOutsideExternalCatalogs(
      TableSnapshot table, Collection<PartitionSnapshot> partitions) {
    if (!client.externalCatalogs().tableRootDirectories().isEmpty()
        && partitions.stream()
            .map(PartitionSnapshot::location)
            .anyMatch(this::overlapsExternalCatalog)) {
      throw overlappingTableError(table.name());
    }
  }

  private boolean overlapsExternalCatalog(String location) {
    if (location.isEmpty()) {
      return false;
    }
    List<TableLocation> targets = aliasesOf(location);
    return client.externalCatalogs().tableRootDirectories().stream()
        .map(TableLocation::of)
        .anyMatch(directory -> targets.stream().anyMatch(directory::overlaps));
  }

  /**
   * Returns the error for a table that overlaps an external catalog. The message has no path,
   * because a path can contain values of masked partition columns.
   */
  private static NyalaException overlappingTableError(TableName table) {
    return new NyalaException(
        ErrorCode.ACCESS_DENIED,
        "The files of "
            + table
            + " cannot be used, because the directory of the table or of a partition overlaps a"
            + " directory of an Iceberg REST catalog. Move the files and change the location with"
            + " ALTER TABLE … SET LOCATION");
  }

  private static NyalaException unusableLocationError(String location, String overlapped) {
    return new NyalaException(
        ErrorCode.ACCESS_DENIED,
        "The location "
            + location
            + " cannot be used, because it overlaps "
            + overlapped
            + ". Choose another location");
  }

  /**
   * Like {@link #tablesOverlapping}, but does not refuse a location that overlaps the directories
   * of an external catalog.
   */
  public List<TableName> metastoreTablesOverlapping(String location) {
    List<TableLocation> targets = aliasesOf(location);
    List<TableName> found = new ArrayList<>();
    currentLocations()
        .forEach(
            (name, other) -> {
              if (targets.stream().anyMatch(other::overlaps)) {
                found.add(name);
              }
            });
    if (found.stream()
        .anyMatch(name -> client.externalCatalogs().containsDatabase(name.database()))) {
      // An overlapping table is hidden, because an external catalog has a database with the same
      // name as the table's database. Callers that look the table up to check its policies would
      // find a different table, or none.
      throw unusableLocationError(
          location,
          "a metastore table whose database name is also used by an Iceberg REST " + "catalog");
    }
    return found;
  }

  /** Returns the table directories that lie outside all of the given directories. */
  public Set<String> tableLocationsOutside(Collection<String> directories) {
    List<TableLocation> covered = directories.stream().map(TableLocation::of).toList();
    Set<String> outside = new TreeSet<>();
    for (TableLocation target : currentLocations().values()) {
      if (covered.stream()
          .noneMatch(
              directory ->
                  directory.bucket().equals(target.bucket())
                      && target.isAtOrBelow(directory.path()))) {
        outside.add(target.fileSystem() + target.path());
      }
    }
    return outside;
  }

  private List<TableLocation> aliasesOf(String location) {
    return directoryAliases.apply(location).stream().map(TableLocation::of).toList();
  }

  private static boolean directoryContains(String directory, String path) {
    return path.equals(directory)
        || path.startsWith(directory.endsWith("/") ? directory : directory + "/");
  }

  private Map<TableName, TableLocation> currentLocations() {
    if (!seesChangesOfOtherProcesses.getAsBoolean()) {
      invalidateAll();
    }
    long invalidationCountBefore = invalidationCount.get();
    Map<TableName, TableLocation> locations;
    synchronized (lock) {
      locations = new HashMap<>(cachedLocations);
    }
    Map<String, List<String>> missing = new HashMap<>();
    List<TableName> present = new ArrayList<>();
    for (TableSummary table : catalog.tableSummaries("*")) {
      if (table.kind() == TableKind.VIRTUAL_VIEW
          || client.systemTables().isSystemTable(table.name())) {
        continue;
      }
      present.add(table.name());
      if (!locations.containsKey(table.name())) {
        missing
            .computeIfAbsent(table.name().database(), database -> new ArrayList<>())
            .add(table.name().table());
      }
    }
    locations.keySet().retainAll(present);
    missing.forEach((database, tables) -> loadLocations(database, tables, locations));
    synchronized (lock) {
      if (invalidationCount.get() == invalidationCountBefore) {
        cachedLocations.clear();
        cachedLocations.putAll(locations);
      }
    }
    return locations;
  }

  private void loadLocations(
      String database, List<String> tables, Map<TableName, TableLocation> into) {
    for (int from = 0; from < tables.size(); from += TABLES_PER_CALL) {
      GetTablesRequest request = new GetTablesRequest(database);
      request.setTblNames(tables.subList(from, Math.min(tables.size(), from + TABLES_PER_CALL)));
      request.setCapabilities(new ClientCapabilities(List.of(ClientCapability.INSERT_ONLY_TABLES)));
      request.setProcessorCapabilities(ProcessorCapabilities.DECLARED_CAPABILITIES);
      request.setProcessorIdentifier(ProcessorCapabilities.PROCESSOR_NAME);
      List<Table> found =
          client.callIdempotent(
              "get the locations of the tables in " + database,
              c -> c.get_table_objects_by_name_req(request).getTables());
      for (Table table : found) {
        String location = table.getSd() == null ? null : table.getSd().getLocation();
        if (location != null && !location.isEmpty()) {
          into.put(new TableName(database, table.getTableName()), TableLocation.of(location));
        }
      }
    }
  }
}
