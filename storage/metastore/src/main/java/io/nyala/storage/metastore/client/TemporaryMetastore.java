package io.nyala.storage.metastore.client;

import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.hdfs.DirectoryOwner;
import io.nyala.storage.hdfs.SessionMarkers;
import io.nyala.storage.hdfs.TemporaryDirectories;
import io.nyala.storage.hdfs.TemporaryLocations;
import io.nyala.storage.hdfs.TemporaryLocations.UsedLocation;
import io.nyala.storage.metastore.model.Constraint;
import io.nyala.storage.partition.PartitionNames;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.hadoop.hive.metastore.api.AddPartitionsRequest;
import org.apache.hadoop.hive.metastore.api.AddPartitionsResult;
import org.apache.hadoop.hive.metastore.api.AggrStats;
import org.apache.hadoop.hive.metastore.api.AlreadyExistsException;
import org.apache.hadoop.hive.metastore.api.ColumnStatistics;
import org.apache.hadoop.hive.metastore.api.ColumnStatisticsObj;
import org.apache.hadoop.hive.metastore.api.DropPartitionsRequest;
import org.apache.hadoop.hive.metastore.api.DropPartitionsResult;
import org.apache.hadoop.hive.metastore.api.FieldSchema;
import org.apache.hadoop.hive.metastore.api.GetPartitionsByNamesRequest;
import org.apache.hadoop.hive.metastore.api.GetPartitionsByNamesResult;
import org.apache.hadoop.hive.metastore.api.GetTableRequest;
import org.apache.hadoop.hive.metastore.api.GetTableResult;
import org.apache.hadoop.hive.metastore.api.NoSuchObjectException;
import org.apache.hadoop.hive.metastore.api.Partition;
import org.apache.hadoop.hive.metastore.api.PartitionsStatsResult;
import org.apache.hadoop.hive.metastore.api.Table;
import org.apache.hadoop.hive.metastore.api.TableStatsRequest;
import org.apache.hadoop.hive.metastore.api.TableStatsResult;
import org.apache.hadoop.hive.metastore.api.ThriftHiveMetastore;
import org.apache.thrift.TException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the metadata of temporary tables in the memory of this process. This class emulates the
 * metastore's Thrift interface for these tables, so callers handle temporary and permanent tables
 * alike. Each table has an internal name whose database part is random. No session can guess that
 * name, and no real database can have it. Each session translates the table names in its statements
 * into internal names. Thread-safe.
 */
public final class TemporaryMetastore implements CatalogSource {
  private static final Logger LOG = LoggerFactory.getLogger(TemporaryMetastore.class);
  private static final String INTERNAL_DATABASE_PREFIX = "/temporary-";

  // Changes are guarded by this; keyed by the database part of the internal name.
  private final Map<String, TemporaryTable> tablesByInternalDatabase = new ConcurrentHashMap<>();
  private final SecureRandom random = new SecureRandom();
  private final InstantSource clock;
  private final TemporaryDirectories directories;
  private final ThriftHiveMetastore.Iface metastoreProxy;

  /**
   * Creates an empty store.
   *
   * @param directories provides the directories of tables that are created without LOCATION
   */
  public TemporaryMetastore(InstantSource clock, TemporaryDirectories directories) {
    this.clock = clock;
    this.directories = directories;
    InvocationHandler handler =
        (proxy, method, arguments) ->
            handleCall(method.getName(), arguments == null ? noArguments() : arguments);
    this.metastoreProxy =
        (ThriftHiveMetastore.Iface)
            Proxy.newProxyInstance(
                TemporaryMetastore.class.getClassLoader(),
                new Class<?>[] {ThriftHiveMetastore.Iface.class},
                handler);
  }

  private static Object[] noArguments() {
    return new Object[0];
  }

  /**
   * Generates an internal name for a new table. Its database part is random, and its table part is
   * {@code table}, the name that users see.
   */
  public TableName newInternalName(String table) {
    byte[] token = new byte[16];
    random.nextBytes(token);
    return new TableName(INTERNAL_DATABASE_PREFIX + HexFormat.of().formatHex(token), table);
  }

  /**
   * Returns whether a name is the internal name of a temporary table, which this class stores
   * instead of the metastore.
   */
  public static boolean isTemporary(TableName name) {
    return name.database().startsWith(INTERNAL_DATABASE_PREFIX);
  }

  /** Returns whether a location is in the directory that was created for a temporary table. */
  public static boolean isInOwnDirectory(TableName name, String location) {
    return isTemporary(name)
        && location.contains(name.database().substring(INTERNAL_DATABASE_PREFIX.length()));
  }

  @Override
  public <T> T call(TableName table, String description, MetastoreCall<T> call) {
    try {
      return call.run(metastoreProxy);
    } catch (TException e) {
      throw MetastoreErrors.translate(description, e);
    }
  }

  /** Emulates the metastore calls that non-transactional tables need. */
  private synchronized @Nullable Object handleCall(String method, Object[] arguments)
      throws TException {
    return switch (method) {
      case "create_table" -> createTable((Table) arguments[0]);
      case "get_table_req" ->
          new GetTableResult(
              requireTable(((GetTableRequest) arguments[0]).getDbName()).table.deepCopy());
      case "alter_table_with_environment_context" ->
          alterTable(requireTableAndMarkChanged((String) arguments[0]), (Table) arguments[2]);
      case "drop_table_with_environment_context" ->
          drop((String) arguments[0], (Boolean) arguments[2]);
      case "get_partition_names" ->
          List.copyOf(requireTable((String) arguments[0]).partitions.keySet());
      case "get_partitions_by_names_req" -> partitions((GetPartitionsByNamesRequest) arguments[0]);
      case "add_partitions_req" -> addPartitions((AddPartitionsRequest) arguments[0]);
      case "drop_partitions_req" -> drop((DropPartitionsRequest) arguments[0]);
      case "alter_partitions_with_environment_context" ->
          alterPartitions(
              requireTableAndMarkChanged((String) arguments[0]), (List<?>) arguments[2]);
      case "get_table_statistics_req" -> storedColumnStatistics((TableStatsRequest) arguments[0]);
      case "update_table_column_statistics" -> storeStatistics((ColumnStatistics) arguments[0]);
      // column statistics of partitions are not kept for temporary tables; the planner works
      // without them
      case "get_aggr_stats_for" -> new AggrStats(List.of(), 0);
      case "get_partitions_statistics_req" -> new PartitionsStatsResult(new HashMap<>());
      case "update_partition_column_statistics",
          "set_aggr_stats_for",
          "delete_partition_column_statistics" ->
          true;
      case "delete_table_column_statistics" ->
          requireTableAndMarkChanged((String) arguments[0])
              .statisticsByColumn
              .keySet()
              .removeIf(column -> true);
      default ->
          throw new NyalaException(
              ErrorCode.NOT_SUPPORTED,
              "Temporary tables do not support this operation ("
                  + method
                  + "); use a permanent table");
    };
  }

  private boolean alterTable(TemporaryTable temporaryTable, Table altered) {
    boolean moves =
        !altered.getSd().getLocation().equals(temporaryTable.table.getSd().getLocation());
    if (moves) {
      directories.chosenLocations().add(idOf(altered.getDbName()), altered.getSd().getLocation());
    }
    temporaryTable.table = altered.deepCopy();
    if (moves) {
      updateLocations(Set.of(altered.getDbName()));
    }
    return true;
  }

  private static String idOf(String database) {
    return database.substring(INTERNAL_DATABASE_PREFIX.length());
  }

  private void recordIfRelocated(TemporaryTable table, Partition partition) {
    if (isRelocated(table, partition)) {
      directories
          .chosenLocations()
          .add(idOf(table.table.getDbName()), partition.getSd().getLocation());
    }
  }

  private static boolean isRelocated(TemporaryTable table, Partition partition) {
    String location = partition.getSd().getLocation();
    return location != null
        && !location.equals(
            table.table.getSd().getLocation() + "/" + partitionName(table, partition));
  }

  /** A failure is only logged, because the periodic cleanup makes up for it. */
  private void updateLocations(Set<String> databases) {
    try {
      directories
          .chosenLocations()
          .update(
              databases.stream()
                  .collect(
                      Collectors.toMap(
                          TemporaryMetastore::idOf,
                          database -> chosenLocations(new TableName(database, "")))),
              clock.millis());
    } catch (NyalaException e) {
      LOG.warn("Cannot update the locations of temporary tables: {}", e.getMessage());
    }
  }

  /** Lets a table that is about to write keep its locations when other tables there are dropped. */
  public void recordWrite(TableName name) {
    if (isTemporary(name) && !chosenLocations(name).isEmpty()) {
      directories.chosenLocations().add(idOf(name.database()), TemporaryLocations.WRITTEN);
    }
  }

  /**
   * Returns the locations that users have chosen for temporary tables, on any coordinator, split by
   * whether the table has written rows.
   */
  public Map<Boolean, List<DirectoryOwner>> ownersByWritten() {
    Set<UsedLocation> all = Set.copyOf(directories.chosenLocations().all());
    return all.stream()
        .filter(used -> !used.location().equals(TemporaryLocations.WRITTEN))
        .collect(
            Collectors.partitioningBy(
                used -> all.contains(new UsedLocation(used.tableId(), TemporaryLocations.WRITTEN)),
                Collectors.mapping(
                    used -> ownerOf(INTERNAL_DATABASE_PREFIX + used.tableId(), used.location()),
                    Collectors.toList())));
  }

  private DirectoryOwner ownerOf(String database, String location) {
    TemporaryTable local = tablesByInternalDatabase.get(database);
    String table = local == null ? "temporary" : local.table.getTableName();
    return new DirectoryOwner(DirectoryOwner.Kind.TABLE, location, database, table, List.of());
  }

  /** Returns the directories of a table and of its partitions that are not generated. */
  public synchronized List<String> chosenLocations(TableName name) {
    return Stream.ofNullable(tablesByInternalDatabase.get(name.database()))
        .flatMap(TemporaryMetastore::chosenLocations)
        .toList();
  }

  private static Stream<String> chosenLocations(TemporaryTable table) {
    String root = table.table.getSd().getLocation();
    return Stream.concat(
        Stream.of(root)
            .filter(
                location -> TemporaryDirectories.findGeneratedDirectoryName(location).isEmpty()),
        table.partitions.values().stream()
            .filter(partition -> isRelocated(table, partition))
            .map(partition -> partition.getSd().getLocation()));
  }

  private boolean alterPartitions(TemporaryTable temporaryTable, List<?> partitions) {
    partitions.forEach(one -> recordIfRelocated(temporaryTable, (Partition) one));
    for (Object partition : partitions) {
      temporaryTable.partitions.put(
          partitionName(temporaryTable, (Partition) partition), ((Partition) partition).deepCopy());
    }
    updateLocations(Set.of(temporaryTable.table.getDbName()));
    return true;
  }

  private boolean storeStatistics(ColumnStatistics computed) throws TException {
    TemporaryTable temporaryTable = requireTableAndMarkChanged(computed.getStatsDesc().getDbName());
    computed
        .getStatsObj()
        .forEach(one -> temporaryTable.statisticsByColumn.put(one.getColName(), one));
    return true;
  }

  private TemporaryTable requireTable(String database) throws NoSuchObjectException {
    TemporaryTable temporaryTable = tablesByInternalDatabase.get(database);
    if (temporaryTable == null) {
      throw new NoSuchObjectException("The temporary table does not exist, because it was dropped");
    }
    return temporaryTable;
  }

  private TemporaryTable requireTableAndMarkChanged(String database) throws NoSuchObjectException {
    return requireTable(database).markChanged();
  }

  private boolean createTable(Table table) throws AlreadyExistsException {
    Table created = table.deepCopy();
    created.setTemporary(true);
    created.setCreateTime((int) clock.instant().getEpochSecond());
    if (tablesByInternalDatabase.containsKey(table.getDbName())) {
      throw new AlreadyExistsException("The temporary table already exists");
    }
    if (created.getSd().getLocation() == null) {
      created.getSd().setLocation(directories.create(idOf(table.getDbName()), table.getOwner()));
    } else {
      directories.chosenLocations().add(idOf(table.getDbName()), created.getSd().getLocation());
    }
    tablesByInternalDatabase.put(
        table.getDbName(), new TemporaryTable(created.getOwner(), created));
    return true;
  }

  private boolean drop(String database, boolean deleteData) {
    TemporaryTable dropped = tablesByInternalDatabase.remove(database);
    updateLocations(Set.of(database));
    if (dropped != null && deleteData && isDataDeletedOnDrop(dropped)) {
      Predicate<DirectoryOwner> isOwn = owner -> owner.isInDatabase(database);
      dropped
          .partitions
          .values()
          .forEach(one -> directories.delete(one.getSd().getLocation(), dropped.creator, isOwn));
      directories.delete(dropped.table.getSd().getLocation(), dropped.creator, isOwn);
    }
    return dropped != null;
  }

  private static boolean isDataDeletedOnDrop(TemporaryTable table) {
    return !"EXTERNAL_TABLE".equals(table.table.getTableType())
        || "true".equalsIgnoreCase(table.table.getParameters().get("external.table.purge"));
  }

  private static String partitionName(TemporaryTable table, Partition partition) {
    return PartitionNames.buildName(
        table.table.getPartitionKeys().stream().map(FieldSchema::getName).toList(),
        partition.getValues());
  }

  private GetPartitionsByNamesResult partitions(GetPartitionsByNamesRequest request)
      throws TException {
    TemporaryTable temporaryTable = requireTable(request.getDb_name());
    List<Partition> found = new ArrayList<>();
    for (String name : request.getNames()) {
      Partition partition = temporaryTable.partitions.get(name);
      if (partition != null) {
        found.add(partition.deepCopy());
      }
    }
    return new GetPartitionsByNamesResult(found);
  }

  private AddPartitionsResult addPartitions(AddPartitionsRequest request) throws TException {
    TemporaryTable temporaryTable = requireTableAndMarkChanged(request.getDbName());
    for (Partition partition : request.getParts()) {
      if (!request.isIfNotExists()
          && temporaryTable.partitions.containsKey(partitionName(temporaryTable, partition))) {
        throw new AlreadyExistsException(
            "Partition already exists: " + partitionName(temporaryTable, partition));
      }
      recordIfRelocated(temporaryTable, partition);
    }
    request
        .getParts()
        .forEach(
            one ->
                temporaryTable.partitions.putIfAbsent(
                    partitionName(temporaryTable, one), one.deepCopy()));
    return new AddPartitionsResult();
  }

  private DropPartitionsResult drop(DropPartitionsRequest request) throws TException {
    TemporaryTable temporaryTable = requireTableAndMarkChanged(request.getDbName());
    for (String name : request.getParts().getNames()) {
      Partition dropped = temporaryTable.partitions.remove(name);
      if (dropped != null && request.isDeleteData() && isDataDeletedOnDrop(temporaryTable)) {
        directories.delete(
            dropped.getSd().getLocation(),
            temporaryTable.creator,
            owner -> owner.isInDatabase(request.getDbName()));
      }
    }
    updateLocations(Set.of(request.getDbName()));
    return new DropPartitionsResult();
  }

  private TableStatsResult storedColumnStatistics(TableStatsRequest request) throws TException {
    TemporaryTable temporaryTable = requireTable(request.getDbName());
    List<ColumnStatisticsObj> found = new ArrayList<>();
    for (String column : request.getColNames()) {
      ColumnStatisticsObj columnStatistics = temporaryTable.statisticsByColumn.get(column);
      if (columnStatistics != null) {
        found.add(columnStatistics);
      }
    }
    return new TableStatsResult(found);
  }

  /** Gives a new, empty table the directory that {@link TemporaryDirectories#placeFor} chooses. */
  public synchronized void placeFor(String destination, TableName table) {
    TemporaryTable created = tablesByInternalDatabase.get(table.database());
    if (created != null) {
      var storage = created.markChanged().table.getSd();
      storage.setLocation(
          directories.placeFor(destination, storage.getLocation(), created.creator));
    }
  }

  /** Adds a constraint. A constraint without a name gets a generated one. */
  public synchronized void addConstraint(TableName table, Constraint constraint) {
    TemporaryTable temporaryTable = tablesByInternalDatabase.get(table.database());
    if (temporaryTable != null) {
      temporaryTable
          .markChanged()
          .constraints
          .add(
              constraint.name().isEmpty()
                  ? constraint.withName(
                      unusedConstraintName(constraint.kind(), temporaryTable.constraints))
                  : constraint);
    }
  }

  /** Generates a constraint name that none of the existing constraints has. */
  private static String unusedConstraintName(Constraint.Kind kind, List<Constraint> existing) {
    List<String> names = existing.stream().map(Constraint::name).toList();
    int number = names.size();
    while (names.contains(kind + "_" + number)) {
      number++;
    }
    return kind + "_" + number;
  }

  public synchronized void dropConstraint(TableName table, String name) {
    TemporaryTable temporaryTable = tablesByInternalDatabase.get(table.database());
    if (temporaryTable == null
        || !temporaryTable.markChanged().constraints.removeIf(one -> one.name().equals(name))) {
      throw MetastoreErrors.translate(
          "drop constraint",
          new NoSuchObjectException("The constraint: " + name + " does not exist"));
    }
  }

  public synchronized List<Constraint> constraints(TableName table) {
    TemporaryTable temporaryTable = tablesByInternalDatabase.get(table.database());
    return temporaryTable == null ? List.of() : List.copyOf(temporaryTable.constraints);
  }

  /**
   * Returns all metadata of a table, from which another coordinator can {@link #restoreMetadata}
   * it. The call is cheap if the table has not changed. Returns empty if the table was dropped.
   */
  public synchronized Optional<ByteBuffer> exportMetadata(TableName table) {
    TemporaryTable temporaryTable = tablesByInternalDatabase.get(table.database());
    try {
      return temporaryTable == null ? Optional.empty() : Optional.of(temporaryTable.encode());
    } catch (TException e) {
      throw MetastoreErrors.translate("encode a temporary table", e);
    }
  }

  /** Adds or replaces a table, using the metadata that {@link #exportMetadata} has returned. */
  public synchronized void restoreMetadata(TableName table, ByteBuffer exported) {
    try {
      tablesByInternalDatabase.put(table.database(), TemporaryTable.decode(exported));
    } catch (TException e) {
      throw MetastoreErrors.translate("decode a temporary table", e);
    }
  }

  /**
   * Removes a table from this process, but keeps its files. Used when the table's session has moved
   * to another coordinator.
   */
  public synchronized void removeKeepingFiles(TableName table) {
    tablesByInternalDatabase.remove(table.database());
  }

  /**
   * Returns the generated name of a table's directory; empty if the user has chosen the location. A
   * periodic cleanup deletes unused generated directories. A session protects the directory from
   * that cleanup with a {@link SessionMarkers#KEEPS_DIRECTORY_INFIX} marker that contains this
   * name.
   */
  public synchronized Optional<String> generatedDirectoryName(TableName table) {
    return Optional.ofNullable(tablesByInternalDatabase.get(table.database()))
        .flatMap(
            found ->
                TemporaryDirectories.findGeneratedDirectoryName(found.table.getSd().getLocation()));
  }

  /**
   * Returns the markers with which sessions protect their temporary directories from the periodic
   * cleanup.
   */
  public SessionMarkers sessionMarkers() {
    return directories.sessionMarkers();
  }

  /**
   * Removes the temporary directories that belong to no table. Such directories were left behind by
   * this coordinator, or by a coordinator that has died.
   */
  public synchronized void removeUnusedDirectories() {
    updateLocations(tablesByInternalDatabase.keySet());
    directories.cleanUp(
        tablesByInternalDatabase.values().stream()
            .map(temporaryTable -> temporaryTable.table.getSd().getLocation())
            .toList());
  }
}
