package io.nyala.server.testing;

import io.nyala.storage.avro.schema.AvroTableSchema;
import io.nyala.storage.partition.PartitionNames;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.apache.hadoop.hive.metastore.api.AddCheckConstraintRequest;
import org.apache.hadoop.hive.metastore.api.AddPartitionsRequest;
import org.apache.hadoop.hive.metastore.api.AddPartitionsResult;
import org.apache.hadoop.hive.metastore.api.AddPrimaryKeyRequest;
import org.apache.hadoop.hive.metastore.api.AllTableConstraintsRequest;
import org.apache.hadoop.hive.metastore.api.AllTableConstraintsResponse;
import org.apache.hadoop.hive.metastore.api.AlreadyExistsException;
import org.apache.hadoop.hive.metastore.api.AlterDataConnectorRequest;
import org.apache.hadoop.hive.metastore.api.CheckLockRequest;
import org.apache.hadoop.hive.metastore.api.ColumnStatistics;
import org.apache.hadoop.hive.metastore.api.ColumnStatisticsObj;
import org.apache.hadoop.hive.metastore.api.CommitTxnKeyValue;
import org.apache.hadoop.hive.metastore.api.CommitTxnRequest;
import org.apache.hadoop.hive.metastore.api.CompactionInfoStruct;
import org.apache.hadoop.hive.metastore.api.CompactionRequest;
import org.apache.hadoop.hive.metastore.api.CreateDataConnectorRequest;
import org.apache.hadoop.hive.metastore.api.CreationMetadata;
import org.apache.hadoop.hive.metastore.api.DataConnector;
import org.apache.hadoop.hive.metastore.api.Database;
import org.apache.hadoop.hive.metastore.api.DropConstraintRequest;
import org.apache.hadoop.hive.metastore.api.DropDataConnectorRequest;
import org.apache.hadoop.hive.metastore.api.DropPartitionsRequest;
import org.apache.hadoop.hive.metastore.api.DropPartitionsResult;
import org.apache.hadoop.hive.metastore.api.EnvironmentContext;
import org.apache.hadoop.hive.metastore.api.FieldSchema;
import org.apache.hadoop.hive.metastore.api.FindNextCompactRequest;
import org.apache.hadoop.hive.metastore.api.FireEventRequest;
import org.apache.hadoop.hive.metastore.api.FireEventRequestData;
import org.apache.hadoop.hive.metastore.api.FireEventResponse;
import org.apache.hadoop.hive.metastore.api.ForeignKeysResponse;
import org.apache.hadoop.hive.metastore.api.Function;
import org.apache.hadoop.hive.metastore.api.GetAllFunctionsResponse;
import org.apache.hadoop.hive.metastore.api.GetDataConnectorRequest;
import org.apache.hadoop.hive.metastore.api.GetDatabaseRequest;
import org.apache.hadoop.hive.metastore.api.GetPartitionsByNamesRequest;
import org.apache.hadoop.hive.metastore.api.GetPartitionsByNamesResult;
import org.apache.hadoop.hive.metastore.api.GetTableRequest;
import org.apache.hadoop.hive.metastore.api.GetTableResult;
import org.apache.hadoop.hive.metastore.api.GetTablesRequest;
import org.apache.hadoop.hive.metastore.api.GetTablesResult;
import org.apache.hadoop.hive.metastore.api.InsertEventRequestData;
import org.apache.hadoop.hive.metastore.api.InvalidOperationException;
import org.apache.hadoop.hive.metastore.api.LockRequest;
import org.apache.hadoop.hive.metastore.api.MetaException;
import org.apache.hadoop.hive.metastore.api.NoSuchObjectException;
import org.apache.hadoop.hive.metastore.api.Partition;
import org.apache.hadoop.hive.metastore.api.PartitionsStatsRequest;
import org.apache.hadoop.hive.metastore.api.PartitionsStatsResult;
import org.apache.hadoop.hive.metastore.api.SQLAllTableConstraints;
import org.apache.hadoop.hive.metastore.api.SQLCheckConstraint;
import org.apache.hadoop.hive.metastore.api.SQLPrimaryKey;
import org.apache.hadoop.hive.metastore.api.SetPartitionsStatsRequest;
import org.apache.hadoop.hive.metastore.api.Table;
import org.apache.hadoop.hive.metastore.api.TableMeta;
import org.apache.hadoop.hive.metastore.api.TableStatsRequest;
import org.apache.hadoop.hive.metastore.api.TableStatsResult;
import org.apache.hadoop.hive.metastore.api.ThriftHiveMetastore;
import org.apache.hadoop.hive.metastore.api.UnlockRequest;
import org.apache.hadoop.hive.metastore.api.WriteNotificationLogBatchRequest;
import org.apache.hadoop.hive.metastore.api.WriteNotificationLogBatchResponse;
import org.apache.thrift.TApplicationException;
import org.apache.thrift.TException;
import org.apache.thrift.server.TThreadPoolServer;
import org.apache.thrift.transport.TServerSocket;

/**
 * Tables, partitions and their statistics in memory, behind the metastore's real Thrift service on
 * a loopback port: what reading, writing and describing tables needs. It keeps no times, so that
 * two of them answer alike.
 */
public final class LocalMetastore implements AutoCloseable {
  private final Map<String, Table> tables = new TreeMap<>();
  private final Map<String, Map<String, Partition>> partitions = new HashMap<>();

  /** By table, partition (empty for a whole table) and column. */
  private final Map<String, Map<String, Map<String, ColumnStatisticsObj>>> statistics =
      new HashMap<>();

  private final Map<String, Database> databases = new TreeMap<>();
  private final Map<String, DataConnector> connectors = new TreeMap<>();
  private final List<Function> functions = new ArrayList<>();
  private final List<InsertEventRequestData> writeEvents = new ArrayList<>();
  private final LocalCompactions compactions = new LocalCompactions();
  private final LocalSchedules schedules = new LocalSchedules();
  private final Map<String, Integer> callCounts = new TreeMap<>();
  private final LocalLocks locks = new LocalLocks();
  private final LocalTransactions transactions = new LocalTransactions(locks);
  private final Map<String, Runnable> actionsBeforeCalls = new ConcurrentHashMap<>();
  private final Set<String> damagedTables = ConcurrentHashMap.newKeySet();
  private volatile boolean ignoresConditions;
  private final String warehouse;
  private final TServerSocket socket;
  private final TThreadPoolServer server;
  private final List<SQLPrimaryKey> primaryKeys = new ArrayList<>();
  private final List<SQLCheckConstraint> checks = new ArrayList<>();
  private long lastTableId;
  private final LocalEventLog log = new LocalEventLog();
  private boolean deletesFiles = true;
  private volatile int partitionLimit = Integer.MAX_VALUE;

  /**
   * @param warehouse location of the databases' directories
   */
  public LocalMetastore(String warehouse, List<String> databases) throws TException {
    this.warehouse = warehouse;
    for (String name : databases) {
      this.databases.put(name, new Database(name, "", warehouse + "/" + name + ".db", Map.of()));
    }
    socket = new TServerSocket(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    ThriftHiveMetastore.Iface service =
        (ThriftHiveMetastore.Iface)
            Proxy.newProxyInstance(
                LocalMetastore.class.getClassLoader(),
                new Class<?>[] {ThriftHiveMetastore.Iface.class},
                (proxy, method, arguments) -> {
                  Runnable action = actionsBeforeCalls.remove(method.getName());
                  if (action != null) {
                    action.run();
                  }
                  synchronized (this) {
                    callCounts.merge(method.getName(), 1, Integer::sum);
                    return log.answer(method.getName(), arguments, this::answer);
                  }
                });
    server =
        new TThreadPoolServer(
            new TThreadPoolServer.Args(socket)
                .processor(new ThriftHiveMetastore.Processor<>(service))
                .minWorkerThreads(1));
    Thread thread = new Thread(server::serve, "local-metastore");
    thread.setDaemon(true);
    thread.start();
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(120);
    while (!server.isServing()) {
      if (System.nanoTime() > deadline) {
        throw new IllegalStateException("the metastore does not start");
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
    }
  }

  public String uri() {
    return "thrift://localhost:" + socket.getServerSocket().getLocalPort();
  }

  /** Returns how often each method was called since the last call of this method. */
  public synchronized Map<String, Integer> takeCallCounts() {
    Map<String, Integer> counts = new TreeMap<>(callCounts);
    callCounts.clear();
    return counts;
  }

  /** Returns the files that writers have reported so far, one entry for each partition. */
  public synchronized List<InsertEventRequestData> writeEvents() {
    return List.copyOf(writeEvents);
  }

  /** Lets all later drops succeed without deleting files, as when HDFS refuses the metastore. */
  public synchronized void stopDeletingFiles() {
    deletesFiles = false;
  }

  /** Fails each call that loads a table, alone or in a batch, as if its SerDe were missing. */
  public void damage(String database, String table) {
    damagedTables.add(database + "." + table);
  }

  private void requireUndamaged(String database, List<String> names) throws MetaException {
    if (names.stream().anyMatch(name -> damagedTables.contains(database + "." + name))) {
      throw new MetaException("Invalid SerDeInfo");
    }
  }

  public LocalEventLog eventLog() {
    return log;
  }

  public LocalSchedules schedules() {
    return schedules;
  }

  /** Deletes the values of a table's partitions, as the metastore does first to drop them. */
  public synchronized void deletePartitionValues(String database, String table) throws TException {
    partitions(database, table).values().forEach(partition -> partition.setValues(List.of()));
  }

  /** Sets the writes of a transactional table that readers see, in the text form of Hive's list. */
  public synchronized void setWrites(String table, String visible) {
    transactions.setWrites(table, visible);
  }

  /** Stores conditional changes without a check, as Hive 3.1 does, or checks them again. */
  public void ignoreConditions(boolean enabled) {
    ignoresConditions = enabled;
  }

  /** Releases the locks outside of transactions, as a time limit does. */
  public synchronized void expireLocks() {
    locks.removeAll(0);
  }

  /** Aborts the transactions of all writers, as an administrator or a time limit does. */
  public synchronized void abortWriters() {
    transactions.abortWriters();
  }

  /**
   * Runs the action once, before the next Thrift call of this name is answered. The metastore
   * continues to answer other calls while the action runs.
   */
  public void beforeCall(String call, Runnable action) {
    actionsBeforeCalls.put(call, action);
  }

  /** Answers commits and aborts of ended transactions as a metastore does after its cleanup. */
  public synchronized void forgetEndedTransactions() {
    transactions.forgetEnded();
  }

  /** Returns the number of open transactions that have a write id. */
  public synchronized long openWriters() {
    return transactions.openWriters();
  }

  /** Stores a connector without any check, as Hive does, and returns it. */
  public synchronized DataConnector addConnector(DataConnector connector) {
    connectors.put(connector.getName(), connector);
    return connector;
  }

  @Override
  public void close() {
    server.stop();
  }

  /** By the name of the call; any other answers as an older server does. */
  private Object answer(String call, Object... arguments) throws TException {
    return switch (call) {
      case "compact2" -> compactions.add((CompactionRequest) arguments[0]);
      case "get_scheduled_query",
          "scheduled_query_maintenance",
          "scheduled_query_poll",
          "scheduled_query_progress" ->
          schedules.answer(call, arguments[0]);
      case "show_compact" -> compactions.list();
      case "find_next_compact2" -> compactions.takeNext((FindNextCompactRequest) arguments[0]);
      case "update_compactor_state" -> null;
      case "mark_compacted", "mark_failed", "mark_refused" ->
          compactions.end(call, (CompactionInfoStruct) arguments[0]);
      case "get_all_databases" -> List.copyOf(databases.keySet());
      case "get_database" -> database((String) arguments[0]);
      case "get_database_req" -> database(((GetDatabaseRequest) arguments[0]).getName());
      case "get_dataconnectors" -> List.copyOf(connectors.keySet());
      case "get_dataconnector_req" ->
          Optional.ofNullable(
                  connectors.get(((GetDataConnectorRequest) arguments[0]).getConnectorName()))
              .orElseThrow(NoSuchObjectException::new);
      case "create_dataconnector_req" ->
          addConnector(((CreateDataConnectorRequest) arguments[0]).getConnector());
      case "alter_dataconnector_req" ->
          addConnector(((AlterDataConnectorRequest) arguments[0]).getNewConnector());
      case "drop_dataconnector_req" ->
          connectors.remove(((DropDataConnectorRequest) arguments[0]).getConnectorName());
      case "get_functions" ->
          functions.stream()
              .filter(function -> function.getDbName().equals(arguments[0]))
              .map(Function::getFunctionName)
              .toList();
      case "get_all_functions" -> {
        GetAllFunctionsResponse all = new GetAllFunctionsResponse();
        all.setFunctions(List.copyOf(functions));
        yield all;
      }
      case "get_all_materialized_view_objects_for_rewriting" ->
          tables.values().stream()
              .filter(table -> table.getTableType().equals("MATERIALIZED_VIEW"))
              .toList();
      case "get_function" ->
          functions.stream()
              .filter(function ->
                  function.getDbName().equals(arguments[0])
                      && function.getFunctionName().equals(arguments[1]))
              .findFirst()
              .orElseThrow(() -> new NoSuchObjectException("no function " + arguments[1]));
      case "add_check_constraint" ->
          checks.addAll(((AddCheckConstraintRequest) arguments[0]).getCheckConstraintCols());
      case "get_all_table_constraints" -> {
        AllTableConstraintsRequest asked = (AllTableConstraintsRequest) arguments[0];
        SQLAllTableConstraints all = new SQLAllTableConstraints();
        primaryKeys.stream()
            .filter(key ->
                key.getTable_db().equals(asked.getDbName())
                    && key.getTable_name().equals(asked.getTblName()))
            .forEach(all::addToPrimaryKeys);
        checks.stream()
            .filter(check ->
                check.getTable_db().equals(asked.getDbName())
                    && check.getTable_name().equals(asked.getTblName()))
            .forEach(all::addToCheckConstraints);
        yield new AllTableConstraintsResponse(all);
      }
      case "get_foreign_keys" -> new ForeignKeysResponse(List.of());
      case "getMetaConf" -> arguments[0];
      case "get_all_tables" -> of((String) arguments[0]).stream().map(Table::getTableName).toList();
      case "get_table_names_by_filter" -> {
        if (!arguments[1].toString().contains("__metadata_location")) {
          throw new MetaException("Unknown filter");
        }
        yield of((String) arguments[0]).stream()
            .filter(t -> t.isSetParameters() && t.getParameters().containsKey("metadata_location"))
            .map(Table::getTableName)
            .toList();
      }
      case "get_table_meta" ->
          of((String) arguments[0]).stream().map(LocalMetastore::meta).toList();
      case "get_table_req" -> {
        GetTableRequest asked = (GetTableRequest) arguments[0];
        requireUndamaged(asked.getDbName(), List.of(asked.getTblName()));
        yield new GetTableResult(table(asked.getDbName(), asked.getTblName()).deepCopy());
      }
      case "get_fields" -> fields(table((String) arguments[0], (String) arguments[1]));
      case "get_table_objects_by_name_req" -> {
        GetTablesRequest asked = (GetTablesRequest) arguments[0];
        requireUndamaged(
            asked.getDbName(), asked.isSetTblNames() ? asked.getTblNames() : List.of());
        yield new GetTablesResult(
            of(asked.getDbName()).stream()
                .filter(
                    t -> !asked.isSetTblNames() || asked.getTblNames().contains(t.getTableName()))
                .toList());
      }
      case "open_txns",
          "get_open_txns_req",
          "get_valid_write_ids",
          "heartbeat",
          "abort_txn",
          "allocate_table_write_ids",
          "get_latest_txnid_in_conflict",
          "add_dynamic_partitions" ->
          transactions.answer(call, arguments[0]);
      case "commit_txn" -> commit((CommitTxnRequest) arguments[0]);
      case "add_write_ids_to_min_history" -> null;
      case "fire_listener_event" -> {
        FireEventRequestData data = ((FireEventRequest) arguments[0]).getData();
        writeEvents.addAll(
            data.isSetInsertData() ? List.of(data.getInsertData()) : data.getInsertDatas());
        yield new FireEventResponse();
      }
      case "add_write_notification_log_in_batch" -> {
        ((WriteNotificationLogBatchRequest) arguments[0])
            .getRequestList()
            .forEach(entry -> writeEvents.add(entry.getFileInfo()));
        yield new WriteNotificationLogBatchResponse();
      }
      case "get_open_txns_info" -> transactions.listOpen();
      case "lock" -> transactions.lock((LockRequest) arguments[0]);
      case "check_lock" -> locks.check(((CheckLockRequest) arguments[0]).getLockid());
      case "show_locks" -> locks.show();
      case "unlock" -> locks.remove(((UnlockRequest) arguments[0]).getLockid());
      default ->
          call.contains("partition") && !call.startsWith("delete_")
              ? ofPartitions(call, arguments)
              : change(call, arguments);
    };
  }

  /** Commits a transaction, and sets the table parameter that the request names. */
  private Object commit(CommitTxnRequest request) throws TException {
    Object answer = transactions.answer("commit_txn", request);
    if (request.isSetKeyValue()) {
      CommitTxnKeyValue parameter = request.getKeyValue();
      tables.values().stream()
          .filter(table -> table.getId() == parameter.getTableId())
          .forEach(
              table -> table.getParameters().replace(parameter.getKey(), parameter.getValue()));
    }
    return answer;
  }

  /** Of the schema at the table's address, as Hive's own metastore reads it. */
  private static List<FieldSchema> fields(Table table) throws MetaException {
    try {
      Path schema = Path.of(URI.create(table.getParameters().get(AvroTableSchema.SCHEMA_URL_KEY)));
      return AvroTableSchema.columns(Files.readString(schema)).stream()
          .map(column -> new FieldSchema(column.name(), column.type().hiveName(), ""))
          .toList();
    } catch (IOException e) {
      throw new MetaException(e.toString());
    }
  }

  private static TableMeta meta(Table table) {
    TableMeta meta = new TableMeta(table.getDbName(), table.getTableName(), table.getTableType());
    meta.setOwnerName(table.getOwner());
    meta.setOwnerType(table.getOwnerType());
    return meta;
  }

  private Object change(String call, Object... arguments) throws TException {
    switch (call) {
      case "create_function" -> functions.add((Function) arguments[0]);
      case "add_primary_key" ->
          primaryKeys.addAll(((AddPrimaryKeyRequest) arguments[0]).getPrimaryKeyCols());
      case "drop_constraint" -> {
        String name = ((DropConstraintRequest) arguments[0]).getConstraintname();
        primaryKeys.removeIf(key -> name.equals(key.getPk_name()));
        checks.removeIf(check -> name.equals(check.getDc_name()));
      }
      case "create_table" -> create((Table) arguments[0]);
      case "drop_table_with_environment_context" ->
          drop(table((String) arguments[0], (String) arguments[1]), (Boolean) arguments[2]);
      case "create_database" -> {
        Database created = (Database) arguments[0];
        if (!created.isSetLocationUri()) {
          created.setLocationUri(warehouse + "/" + created.getName() + ".db");
        }
        databases.put(created.getName(), created);
      }
      case "drop_database" ->
          drop(database((String) arguments[0]), (Boolean) arguments[1], (Boolean) arguments[2]);
      case "alter_database" -> databases.put((String) arguments[0], (Database) arguments[1]);
      case "alter_table" -> alter(arguments[0] + "." + arguments[1], (Table) arguments[2]);
      case "alter_table_with_environment_context" -> {
        Table before = table((String) arguments[0], (String) arguments[1]);
        EnvironmentContext environment = (EnvironmentContext) arguments[3];
        if (!ignoresConditions) {
          requireExpectedParameter(before, environment);
        } else if (before.getPartitionKeysSize() != ((Table) arguments[2]).getPartitionKeysSize()) {
          throw new InvalidOperationException("partition keys can not be changed.");
        }
        List<FieldSchema> columns = ((Table) arguments[2]).getSd().getCols();
        if (environment.isSetProperties()
            && "true".equals(environment.getProperties().get("CASCADE"))
            && !columns.equals(before.getSd().getCols())) {
          partitions(before.getDbName(), before.getTableName())
              .values()
              .forEach(partition -> partition.getSd().setCols(new ArrayList<>(columns)));
        }
        alter(arguments[0] + "." + arguments[1], (Table) arguments[2]);
      }
      case "update_creation_metadata" ->
          table((String) arguments[1], (String) arguments[2])
              .setCreationMetadata((CreationMetadata) arguments[3]);
      case "get_table_statistics_req" -> {
        TableStatsRequest asked = (TableStatsRequest) arguments[0];
        return new TableStatsResult(
            statistics(
                asked.getDbName(),
                asked.getTblName(),
                tableKey(asked.getEngine()),
                asked.getColNames()));
      }
      case "set_aggr_stats_for" -> {
        for (ColumnStatistics each : ((SetPartitionsStatsRequest) arguments[0]).getColStats()) {
          boolean unused = store(each);
        }
        return true;
      }
      case "delete_table_column_statistics", "delete_partition_column_statistics" -> {
        return statistics
                .getOrDefault(arguments[0] + "." + arguments[1], new HashMap<>())
                .remove(call.contains("partition") ? arguments[2] : tableKey((String) arguments[3]))
            != null;
      }
      case "update_table_column_statistics" -> {
        return store((ColumnStatistics) arguments[0]);
      }
      default -> throw new TApplicationException(TApplicationException.UNKNOWN_METHOD, call);
    }
    return null;
  }

  private Object ofPartitions(String call, Object... arguments) throws TException {
    switch (call) {
      case "get_partition_names" -> {
        return new ArrayList<>(partitions((String) arguments[0], (String) arguments[1]).keySet());
      }
      case "get_partitions_by_names_req" -> {
        GetPartitionsByNamesRequest asked = (GetPartitionsByNamesRequest) arguments[0];
        if (asked.getNamesSize() > partitionLimit) {
          throw new MetaException("Number of partitions exceeds limit (=" + partitionLimit + ").");
        }
        Map<String, Partition> known = partitions(asked.getDb_name(), asked.getTbl_name());
        return new GetPartitionsByNamesResult(
            asked.getNames().stream()
                .filter(known::containsKey)
                .map(name -> known.get(name).deepCopy())
                .toList());
      }
      case "add_partitions_req" -> {
        AddPartitionsRequest added = (AddPartitionsRequest) arguments[0];
        AddPartitionsResult result = new AddPartitionsResult();
        for (Partition partition : added.getParts()) {
          if (partitions(added.getDbName(), added.getTblName())
                      .putIfAbsent(name(partition), partition)
                  == null
              && added.isNeedResult()) {
            result.addToPartitions(partition.deepCopy());
          }
        }
        return result;
      }
      case "drop_partitions_req" -> {
        DropPartitionsRequest dropped = (DropPartitionsRequest) arguments[0];
        for (String name : dropped.getParts().getNames()) {
          Partition partition = partitions(dropped.getDbName(), dropped.getTblName()).remove(name);
          if (partition != null && dropped.isDeleteData() && deletesFiles) {
            LocalWarehouse.deleteData(
                table(dropped.getDbName(), dropped.getTblName()), partition.getSd());
          }
        }
        return new DropPartitionsResult();
      }
      case "alter_partitions_with_environment_context" -> {
        for (Object partition : (List<?>) arguments[2]) {
          partitions((String) arguments[0], (String) arguments[1])
              .put(name((Partition) partition), (Partition) partition);
        }
        return null;
      }
      case "rename_partition" -> {
        Partition renamed = (Partition) arguments[3];
        Table table = table((String) arguments[0], (String) arguments[1]);
        if (LocalWarehouse.movesRenamedPartitions(table)) {
          String location = table.getSd().getLocation() + "/" + name(renamed);
          for (Partition old : partitions(table.getDbName(), table.getTableName()).values()) {
            if (old.getValues().equals(arguments[2])
                && !location.equals(old.getSd().getLocation())) {
              LocalWarehouse.moveWithParents(old.getSd().getLocation(), location);
            }
          }
          renamed.getSd().setLocation(location);
        }
        Map<String, Partition> known = partitions((String) arguments[0], (String) arguments[1]);
        known.values().removeIf(partition -> partition.getValues().equals(arguments[2]));
        known.put(name(renamed), renamed);
        return null;
      }
      case "exchange_partitions" -> {
        Table target = table((String) arguments[3], (String) arguments[4]);
        Map<?, ?> values = (Map<?, ?>) arguments[0];
        String directory =
            target.getPartitionKeys().stream()
                .map(FieldSchema::getName)
                .filter(values::containsKey)
                .map(key -> "/" + key + "=" + PartitionNames.escape((String) values.get(key)))
                .collect(Collectors.joining());
        LocalWarehouse.moveWithParents(
            table((String) arguments[1], (String) arguments[2]).getSd().getLocation() + directory,
            target.getSd().getLocation() + directory);
        List<Partition> moved = new ArrayList<>();
        Map<String, Partition> known = partitions((String) arguments[1], (String) arguments[2]);
        for (String name : List.copyOf(known.keySet())) {
          if (("/" + name + "/").startsWith(directory + "/")) {
            Partition partition = known.remove(name);
            partition.getSd().setLocation(target.getSd().getLocation() + "/" + name);
            partition.setDbName(target.getDbName());
            partition.setTableName(target.getTableName());
            partitions(target.getDbName(), target.getTableName()).put(name, partition);
            moved.add(partition);
          }
        }
        return moved;
      }
      case "get_partitions_statistics_req" -> {
        PartitionsStatsRequest asked = (PartitionsStatsRequest) arguments[0];
        Map<String, List<ColumnStatisticsObj>> found = new HashMap<>();
        for (String name : asked.getPartNames()) {
          found.put(
              name, statistics(asked.getDbName(), asked.getTblName(), name, asked.getColNames()));
        }
        return new PartitionsStatsResult(found);
      }
      case "update_partition_column_statistics" -> {
        return store((ColumnStatistics) arguments[0]);
      }
      default -> throw new TApplicationException(TApplicationException.UNKNOWN_METHOD, call);
    }
  }

  /** As {@code metastore.limit.partition.request}. */
  public void limitPartitionsPerCall(int limit) {
    partitionLimit = limit;
  }

  private void drop(Table table, boolean deleteData) {
    String name = table.getDbName() + "." + table.getTableName();
    if (deleteData && deletesFiles) {
      partitions.get(name).values().forEach(each -> LocalWarehouse.deleteData(table, each.getSd()));
      LocalWarehouse.deleteData(table, table.getSd());
    }
    tables.remove(name);
    partitions.remove(name);
    statistics.remove(name);
    if (deleteData) {
      transactions.dropTable(name);
    }
  }

  private void drop(Database database, boolean deleteData, boolean cascade)
      throws InvalidOperationException {
    if (!cascade && !of(database.getName()).isEmpty()) {
      throw new InvalidOperationException(
          "Database " + database.getName() + " is not empty. One or more tables exist.");
    }
    of(database.getName()).forEach(table -> drop(table, deleteData));
    transactions.dropDatabase(database.getName());
    databases.remove(database.getName());
    if (deleteData && deletesFiles) {
      LocalWarehouse.delete(database.getLocationUri());
      LocalWarehouse.delete(new LocalWarehouse(warehouse).managedDirectory(database));
    }
  }

  private Database database(String name) throws NoSuchObjectException {
    Database database = databases.get(name);
    if (database == null) {
      throw new NoSuchObjectException("database hive." + name);
    }
    return database;
  }

  private List<Table> of(String database) {
    return tables.values().stream()
        .filter(table -> database.equals("*") || table.getDbName().equals(database))
        .toList();
  }

  public Table table(String database, String name) throws NoSuchObjectException {
    Table table = tables.get(database + "." + name);
    if (table == null) {
      throw new NoSuchObjectException("hive." + database + "." + name + " table not found");
    }
    return table;
  }

  /** As the call {@code create_table}. */
  public synchronized void create(Table table)
      throws AlreadyExistsException, NoSuchObjectException {
    String name = table.getDbName() + "." + table.getTableName();
    if (tables.containsKey(name)) {
      throw new AlreadyExistsException("Table hive." + name + " already exists");
    }
    if (!table.getSd().isSetLocation() && !table.getTableType().equals("VIRTUAL_VIEW")) {
      table
          .getSd()
          .setLocation(database(table.getDbName()).getLocationUri() + "/" + table.getTableName());
    }
    table.setId(++lastTableId);
    tables.put(name, table);
    partitions.put(name, new TreeMap<>());
  }

  /** Refuses a conditional change whose condition does not hold, as HiveAlterHandler does. */
  private static void requireExpectedParameter(Table table, EnvironmentContext context)
      throws MetaException {
    String key =
        context.isSetProperties() ? context.getProperties().get("expected_parameter_key") : null;
    if (key != null
        && !context
            .getProperties()
            .get("expected_parameter_value")
            .equals(table.getParameters().get(key))) {
      throw new MetaException("The table has been modified. The parameter value for key " + key);
    }
  }

  private void alter(String name, Table changed) throws InvalidOperationException {
    String renamed = changed.getDbName() + "." + changed.getTableName();
    Table before = tables.get(name);
    if (before != null && before.getPartitionKeysSize() == 0) {
      // As in Hive, a column that changes loses its part of the primary key.
      primaryKeys.removeIf(key ->
          name.equals(key.getTable_db() + "." + key.getTable_name())
              && before.getSd().getCols().stream()
                  .anyMatch(old ->
                      old.getName().equals(key.getColumn_name())
                          && !changed.getSd().getCols().contains(old)));
    }
    if (!renamed.equals(name)) {
      if (tables.containsKey(renamed)) {
        throw new InvalidOperationException("new table " + renamed + " already exists");
      }
      String from = before.getSd().getLocation();
      // In these cases Hive 4.0.1 leaves the statistics of partitions under the old name.
      String mark = "TRANSLATED_TO_EXTERNAL";
      boolean leavesStatistics =
          "EXTERNAL_TABLE".equals(before.getTableType())
              ? before.getParameters().containsKey(mark)
                  && !changed.getParameters().containsKey(mark)
              : !Objects.equals(from, changed.getSd().getLocation());
      if (before.getPartitionKeysSize() > 0 && !leavesStatistics && statistics.containsKey(name)) {
        statistics.put(renamed, statistics.remove(name));
      }
      Optional<String> to =
          new LocalWarehouse(warehouse)
              .renamedLocation(
                  before,
                  databases.get(before.getDbName()),
                  changed,
                  databases.get(changed.getDbName()));
      if (to.isPresent() && LocalWarehouse.move(from, to.get())) {
        for (Partition partition : partitions.get(name).values()) {
          partition.getSd().setLocation(partition.getSd().getLocation().replace(from, to.get()));
        }
      }
      to.ifPresent(changed.getSd()::setLocation);
      transactions.renameTable(name, renamed);
    }
    if ("FALSE".equals(changed.getParameters().get("EXTERNAL"))) {
      changed.setTableType("MANAGED_TABLE");
    } else if ("TRUE".equals(changed.getParameters().get("EXTERNAL"))
        && "MANAGED_TABLE".equals(changed.getTableType())) {
      changed.setTableType("EXTERNAL_TABLE");
    }
    tables.remove(name);
    tables.put(renamed, changed);
    partitions.put(renamed, partitions.remove(name));
    for (Partition partition : partitions.get(renamed).values()) {
      partition.setDbName(changed.getDbName());
      partition.setTableName(changed.getTableName());
    }
  }

  public synchronized Map<String, Partition> partitions(String database, String table)
      throws NoSuchObjectException {
    table(database, table);
    return partitions.get(database + "." + table);
  }

  private String name(Partition partition) throws NoSuchObjectException {
    List<FieldSchema> keys =
        table(partition.getDbName(), partition.getTableName()).getPartitionKeys();
    StringBuilder name = new StringBuilder();
    for (int i = 0; i < keys.size(); i++) {
      name.append(i == 0 ? "" : "/").append(keys.get(i).getName()).append('=');
      name.append(PartitionNames.escape(partition.getValues().get(i)));
    }
    return name.toString();
  }

  /** Returns the key of a table's own statistics. Each engine has its own. */
  private static String tableKey(String engine) {
    return "impala".equals(engine) ? engine : "";
  }

  private boolean store(ColumnStatistics stored) {
    var of = stored.getStatsDesc();
    Map<String, ColumnStatisticsObj> columns =
        statistics
            .computeIfAbsent(of.getDbName() + "." + of.getTableName(), key -> new HashMap<>())
            .computeIfAbsent(
                of.isIsTblLevel() ? tableKey(stored.getEngine()) : of.getPartName(),
                key -> new HashMap<>());
    stored.getStatsObj().forEach(column -> columns.put(column.getColName(), column));
    return true;
  }

  private List<ColumnStatisticsObj> statistics(
      String database, String table, String partition, List<String> columns) {
    Map<String, ColumnStatisticsObj> known =
        statistics.getOrDefault(database + "." + table, Map.of()).getOrDefault(partition, Map.of());
    return columns.stream().filter(known::containsKey).map(known::get).toList();
  }
}
