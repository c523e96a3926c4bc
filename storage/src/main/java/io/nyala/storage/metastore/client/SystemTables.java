package io.nyala.storage.metastore.client;

import static java.util.Objects.requireNonNull;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.SystemDatabase;
import io.nyala.spi.catalog.TableKind;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.UserIdentity;
import io.nyala.storage.format.FileFormat;
import io.nyala.storage.metastore.model.DatabaseInfo;
import io.nyala.storage.metastore.model.MetastoreObjects;
import io.nyala.storage.metastore.model.NewTable;
import io.nyala.storage.metastore.model.TableSummary;
import io.nyala.storage.partition.PartitionNames;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.hadoop.hive.metastore.api.AggrStats;
import org.apache.hadoop.hive.metastore.api.GetPartitionsByNamesRequest;
import org.apache.hadoop.hive.metastore.api.GetPartitionsByNamesResult;
import org.apache.hadoop.hive.metastore.api.GetTableRequest;
import org.apache.hadoop.hive.metastore.api.GetTableResult;
import org.apache.hadoop.hive.metastore.api.Partition;
import org.apache.hadoop.hive.metastore.api.PartitionsStatsResult;
import org.apache.hadoop.hive.metastore.api.Table;
import org.apache.hadoop.hive.metastore.api.TableStatsResult;
import org.apache.hadoop.hive.metastore.api.ThriftHiveMetastore;
import org.apache.thrift.TException;
import org.jspecify.annotations.Nullable;

/**
 * The tables of the system database ({@link SystemDatabase}), which Nyala provides without the
 * metastore. This class emulates the metastore's Thrift interface for these tables. Callers can
 * therefore list, describe and read system tables like any other table. The metastore may have a
 * database of the same name with other tables, because Hive creates such a database for its own
 * system tables. Thread-safe.
 */
public final class SystemTables {
  private static final String OWNER = "nyala";

  private final Map<String, RegisteredTable> tables = new ConcurrentSkipListMap<>();
  private final Map<String, RowVisibilityRule> rowRules = new ConcurrentSkipListMap<>();
  private final ThriftHiveMetastore.Iface metastoreProxy =
      (ThriftHiveMetastore.Iface)
          Proxy.newProxyInstance(
              SystemTables.class.getClassLoader(),
              new Class<?>[] {ThriftHiveMetastore.Iface.class},
              (proxy, method, arguments) -> handleCall(method.getName(), arguments));

  /**
   * Describes where the rows of a system table are stored. Each row is a JSON object with one
   * member per column.
   */
  public sealed interface RowStorage {
    /**
     * Rows in the memory of this process.
     *
     * @param jsonLines called by every query; returns one JSON object for each row
     */
    record InMemory(Supplier<List<String>> jsonLines) implements RowStorage {}

    /**
     * Rows that are computed for the user who runs the query.
     *
     * @param jsonLines called by every scan with the user and the names of the columns that the
     *     scan reads; returns one JSON object for each row
     */
    record PerUser(BiFunction<UserIdentity, Set<String>, List<String>> jsonLines)
        implements RowStorage {}

    /** Rows in partitions whose files are only ever appended to. */
    sealed interface Partitioned extends RowStorage {
      /** Returns the directory of the table. */
      String location();

      Column partitionColumn();

      /**
       * Returns a supplier that lists the values of the partition column, one for each partition.
       * Every query calls the supplier.
       */
      Supplier<List<String>> partitionValues();
    }

    /**
     * Rows in files of JSON lines. The files of a partition are in the directory {@code
     * <column>=<value>}.
     */
    record InFiles(String location, Column partitionColumn, Supplier<List<String>> partitionValues)
        implements Partitioned {}

    /**
     * Rows that are partly in files of JSON lines, and partly still in memory.
     *
     * @param contents called by every scan with the values of the partitions that the scan reads;
     *     returns the content of each of these partitions, in the same order
     */
    record InFilesAndMemory(
        String location,
        Column partitionColumn,
        Supplier<List<String>> partitionValues,
        Function<List<String>, List<PartitionContent>> contents)
        implements Partitioned {}
  }

  /**
   * The rows of a partition at one moment.
   *
   * @param fileLengths the number of bytes to read from each file, by path
   * @param jsonLines the rows that are still in memory, one JSON object each
   */
  public record PartitionContent(Map<String, Long> fileLengths, List<String> jsonLines) {}

  /**
   * A rule that says which rows of a system table belong to a user. If a table has such a rule,
   * every user may query the table. Users see their own rows, and administrators see all rows.
   *
   * @param ownRowCondition a SQL condition that selects the user's own rows; empty if every user
   *     sees all rows
   * @param privateColumns columns that administrators see as NULL in the rows of other users
   */
  public record RowVisibilityRule(String ownRowCondition, Set<String> privateColumns) {}

  private record RegisteredTable(Table table, RowStorage rows) {}

  /** Registers a table of the system database. */
  public void register(String name, String comment, List<Column> columns, RowStorage rows) {
    register(new TableName(SystemDatabase.NAME, name), comment, columns, rows);
  }

  /**
   * Registers a table. Its unqualified name must be unique among all system tables. Only the tables
   * of the system database appear in listings.
   */
  public void register(TableName name, String comment, List<Column> columns, RowStorage rows) {
    Optional<RowStorage.Partitioned> fileRows =
        rows instanceof RowStorage.Partitioned files ? Optional.of(files) : Optional.empty();
    Table table =
        MetastoreObjects.toMetastoreTable(
            new NewTable(
                name,
                true,
                OWNER,
                fileRows.map(RowStorage.Partitioned::location),
                FileFormat.JSONFILE.toStorageFormat(Map.of()),
                columns,
                fileRows.map(files -> List.of(files.partitionColumn())).orElse(List.of()),
                Optional.empty(),
                Optional.empty(),
                Map.of()),
            TableKind.EXTERNAL_TABLE,
            Map.of("comment", comment));
    tables.put(name.table(), new RegisteredTable(table, rows));
  }

  /**
   * Lets every user query a registered table of the system database. The rule decides which rows
   * each user sees.
   */
  public void openToAllUsers(String name, RowVisibilityRule rule) {
    rowRules.put(name, rule);
  }

  /** Returns the rule of a table that every user may read; empty for any other table. */
  public Optional<RowVisibilityRule> rowVisibilityRule(TableName name) {
    return Optional.ofNullable(isSystemTable(name) ? rowRules.get(name.table()) : null);
  }

  /** Returns where the rows of a system table are; empty for any other table. */
  public Optional<RowStorage> rowStorageOf(TableName name) {
    return isSystemTable(name) ? Optional.of(requireTable(name.table()).rows()) : Optional.empty();
  }

  public boolean isSystemTable(TableName name) {
    RegisteredTable registered = tables.get(name.table());
    return registered != null && registered.table().getDbName().equalsIgnoreCase(name.database());
  }

  /** Returns whether other processes may append to the table's files while they are read. */
  public boolean hasGrowingFiles(TableName name) {
    return isSystemTable(name)
        && requireTable(name.table()).rows() instanceof RowStorage.Partitioned;
  }

  /** Returns the system database if {@code name} is its name; otherwise empty. */
  public Optional<DatabaseInfo> database(String name) {
    return SystemDatabase.isSystemDatabase(name) && !summaries().isEmpty()
        ? Optional.of(
            new DatabaseInfo(
                SystemDatabase.NAME,
                "Tables of the server itself",
                "",
                "",
                OWNER,
                "USER",
                Map.of()))
        : Optional.empty();
  }

  public List<TableSummary> summaries() {
    List<TableSummary> summaries = new ArrayList<>();
    tables.forEach(
        (name, registered) ->
            summaries.add(
                new TableSummary(
                    new TableName(SystemDatabase.NAME, name),
                    TableKind.EXTERNAL_TABLE,
                    registered.table().getParameters().get("comment"),
                    "")));
    summaries.removeIf(summary -> !isSystemTable(summary.name()));
    return summaries;
  }

  /** Runs a metastore call for a system table. */
  <T> T run(String description, MetastoreCall<T> call) {
    try {
      return call.run(metastoreProxy);
    } catch (TException e) {
      throw MetastoreErrors.translate(description, e);
    }
  }

  private RegisteredTable requireTable(String table) {
    return requireNonNull(tables.get(table), table);
  }

  /** Answers the metastore calls that are needed to read a table. Any other call is refused. */
  private Object handleCall(String method, Object @Nullable [] arguments) {
    Object[] callArguments = requireNonNull(arguments, method);
    return switch (method) {
      case "get_table_req" ->
          new GetTableResult(
              requireTable(((GetTableRequest) callArguments[0]).getTblName()).table().deepCopy());
      case "get_partition_names" -> partitionNames(requireTable((String) callArguments[1]));
      case "get_partitions_by_names_req" ->
          partitions((GetPartitionsByNamesRequest) callArguments[0]);
      case "get_table_statistics_req" -> new TableStatsResult(List.of());
      case "get_aggr_stats_for" -> new AggrStats(List.of(), 0);
      case "get_partitions_statistics_req" -> new PartitionsStatsResult(new HashMap<>());
      default ->
          throw new NyalaException(
              ErrorCode.NOT_SUPPORTED,
              "Tables of the database "
                  + SystemDatabase.NAME
                  + " belong to the server and cannot be changed");
    };
  }

  private static List<String> partitionNames(RegisteredTable registered) {
    return registered.rows() instanceof RowStorage.Partitioned files
        ? files.partitionValues().get().stream()
            .map(value -> PartitionNames.buildName(partitionKeyNames(files), List.of(value)))
            .toList()
        : List.of();
  }

  private static List<String> partitionKeyNames(RowStorage.Partitioned files) {
    return List.of(files.partitionColumn().name());
  }

  private GetPartitionsByNamesResult partitions(GetPartitionsByNamesRequest request) {
    RegisteredTable registered = requireTable(request.getTbl_name());
    List<Partition> found = new ArrayList<>();
    for (String name : request.getNames()) {
      Partition partition = new Partition();
      partition.setDbName(SystemDatabase.NAME);
      partition.setTableName(request.getTbl_name());
      partition.setValues(List.of(name.substring(name.indexOf('=') + 1)));
      partition.setSd(registered.table().getSd().deepCopy());
      partition.getSd().setLocation(registered.table().getSd().getLocation() + "/" + name);
      partition.setParameters(new HashMap<>());
      found.add(partition);
    }
    return new GetPartitionsByNamesResult(found);
  }
}
