package io.nyala.storage.metastore.client;

import io.nyala.storage.metastore.model.MetastoreVersion;
import io.nyala.storage.metastore.model.MetastoreVersion.Feature;
import io.nyala.storage.metastore.model.ProcessorCapabilities;
import io.nyala.storage.metastore.store.Batches;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.hadoop.hive.metastore.api.AllTableConstraintsRequest;
import org.apache.hadoop.hive.metastore.api.AllTableConstraintsResponse;
import org.apache.hadoop.hive.metastore.api.AlterPartitionsRequest;
import org.apache.hadoop.hive.metastore.api.AlterPartitionsResponse;
import org.apache.hadoop.hive.metastore.api.AlterTableRequest;
import org.apache.hadoop.hive.metastore.api.AlterTableResponse;
import org.apache.hadoop.hive.metastore.api.CheckConstraintsRequest;
import org.apache.hadoop.hive.metastore.api.CreateTableRequest;
import org.apache.hadoop.hive.metastore.api.Database;
import org.apache.hadoop.hive.metastore.api.DefaultConstraintsRequest;
import org.apache.hadoop.hive.metastore.api.DeleteColumnStatisticsRequest;
import org.apache.hadoop.hive.metastore.api.EnvironmentContext;
import org.apache.hadoop.hive.metastore.api.FireEventRequest;
import org.apache.hadoop.hive.metastore.api.FireEventRequestData;
import org.apache.hadoop.hive.metastore.api.FireEventResponse;
import org.apache.hadoop.hive.metastore.api.ForeignKeysRequest;
import org.apache.hadoop.hive.metastore.api.GetDatabaseRequest;
import org.apache.hadoop.hive.metastore.api.GetOpenTxnsRequest;
import org.apache.hadoop.hive.metastore.api.GetOpenTxnsResponse;
import org.apache.hadoop.hive.metastore.api.GetPartitionsByNamesRequest;
import org.apache.hadoop.hive.metastore.api.GetPartitionsByNamesResult;
import org.apache.hadoop.hive.metastore.api.GetTablesRequest;
import org.apache.hadoop.hive.metastore.api.InsertEventRequestData;
import org.apache.hadoop.hive.metastore.api.MetaException;
import org.apache.hadoop.hive.metastore.api.NoSuchObjectException;
import org.apache.hadoop.hive.metastore.api.NotNullConstraintsRequest;
import org.apache.hadoop.hive.metastore.api.PrimaryKeysRequest;
import org.apache.hadoop.hive.metastore.api.SQLAllTableConstraints;
import org.apache.hadoop.hive.metastore.api.Table;
import org.apache.hadoop.hive.metastore.api.TableMeta;
import org.apache.hadoop.hive.metastore.api.UniqueConstraintsRequest;
import org.apache.hadoop.hive.metastore.api.WriteNotificationLogBatchRequest;
import org.apache.hadoop.hive.metastore.api.WriteNotificationLogBatchResponse;
import org.apache.hadoop.hive.metastore.api.WriteNotificationLogRequest;
import org.apache.hadoop.hive.metastore.api.WriteNotificationLogResponse;
import org.apache.thrift.TException;
import org.apache.thrift.protocol.TProtocol;

/**
 * A Thrift client that offers the calls of Hive 4 on every metastore. This class adapts the calls
 * that differ in Hive 3.1, and its superclasses those that differ in earlier versions. Used by one
 * thread at a time, like the connection.
 */
final class Hive3CompatibleClient extends Hive2CompatibleClient {
  private static final String GET_DATABASE_METHOD = "get_database_req";

  /** Finds the value of {@code metastore.limit.partition.request} in Hive's refusal. */
  private static final Pattern PARTITION_LIMIT =
      Pattern.compile("exceeds limit \\(=([1-9]\\d{0,8})\\)");

  Hive3CompatibleClient(TProtocol protocol, ServerProfile profile) {
    super(protocol, profile);
  }

  /**
   * Returns the stored entry of a database. The plain call of Hive 4 returns a {@linkplain
   * #getTranslatedDatabase translated} one.
   */
  @Override
  public Database get_database(String name) throws TException {
    return readDatabase(
        name,
        () ->
            callWithFallback(
                GET_DATABASE_METHOD,
                () -> {
                  Database stored = get_database_req(storedDatabaseRequest(name));
                  profile.version = MetastoreVersion.HIVE_4;
                  return stored;
                },
                () -> super.get_database(name)));
  }

  /**
   * Returns a database with the location in which the metastore places new external tables. If the
   * stored location lies in the managed warehouse, Hive 4 replaces it with the default location
   * ({@code MetastoreDefaultTransformer.transformDatabase}).
   */
  Database getTranslatedDatabase(String name) throws TException {
    return readDatabase(name, () -> super.get_database(name));
  }

  /** Returns the halves of {@link #get_database}, which must have run before they are used. */
  EntryRead<Database> databaseRead(String name) {
    return new EntryRead<>(
        c -> {
          if (profile.unknownCalls.contains(GET_DATABASE_METHOD)) {
            c.send_get_database(name);
          } else {
            c.send_get_database_req(storedDatabaseRequest(name));
          }
        },
        c ->
            profile.unknownCalls.contains(GET_DATABASE_METHOD)
                ? c.recv_get_database()
                : c.recv_get_database_req());
  }

  private static GetDatabaseRequest storedDatabaseRequest(String name) {
    GetDatabaseRequest request = new GetDatabaseRequest();
    request.setName(name);
    request.setCatalogName("hive"); // Hive 4.0.1 has no default for the catalog in this call
    request.setProcessorCapabilities(List.of("MANAGE_RAW_METADATA"));
    request.setProcessorIdentifier(ProcessorCapabilities.PROCESSOR_NAME);
    return request;
  }

  /**
   * Reports a failure of the metastore's own database as a failure. Hive 3 and 4 answer that the
   * database does not exist, and append the cause after a colon ({@code ObjectStore.getDatabase}).
   * The list of databases then decides, because other servers may use a colon for other reasons.
   */
  private Database readDatabase(String name, Call<Database> read) throws TException {
    try {
      return read.call();
    } catch (NoSuchObjectException e) {
      if (String.valueOf(e.getMessage()).contains(": ")
          && get_all_databases().stream().anyMatch(name::equalsIgnoreCase)) {
        throw new MetaException("The metastore could not read " + e.getMessage());
      }
      throw e;
    }
  }

  @Override
  public GetPartitionsByNamesResult get_partitions_by_names_req(GetPartitionsByNamesRequest request)
      throws TException {
    GetPartitionsByNamesResult result = new GetPartitionsByNamesResult(new ArrayList<>());
    try {
      result =
          callWithFallback(
              "get_partitions_by_names_req",
              () -> super.get_partitions_by_names_req(request),
              () ->
                  new GetPartitionsByNamesResult(
                      get_partitions_by_names(
                          request.getDb_name(), request.getTbl_name(), request.getNames())));
    } catch (MetaException e) {
      Matcher limit = PARTITION_LIMIT.matcher(String.valueOf(e.getMessage()));
      if (!limit.find() || Integer.parseInt(limit.group(1)) >= request.getNamesSize()) {
        throw e;
      }
      for (List<String> names : Batches.of(request.getNames(), Integer.parseInt(limit.group(1)))) {
        GetPartitionsByNamesRequest part = request.deepCopy();
        part.setNames(names);
        result.getPartitions().addAll(get_partitions_by_names_req(part).getPartitions());
      }
    }
    return result;
  }

  @Override
  public List<Table> get_all_materialized_view_objects_for_rewriting() throws TException {
    return callWithFallback(
        "get_all_materialized_view_objects_for_rewriting",
        super::get_all_materialized_view_objects_for_rewriting,
        this::fetchMaterializedViews);
  }

  private List<Table> fetchMaterializedViews() throws TException {
    if (!version().has(Feature.MATERIALIZED_VIEWS)) {
      return List.of();
    }
    Map<String, List<String>> names = new TreeMap<>();
    for (TableMeta view : CatalogWalk.listTables(this, "*", "*", List.of("MATERIALIZED_VIEW"))) {
      names.computeIfAbsent(view.getDbName(), key -> new ArrayList<>()).add(view.getTableName());
    }
    List<Table> views = new ArrayList<>();
    for (Map.Entry<String, List<String>> ofDatabase : names.entrySet()) {
      GetTablesRequest request = new GetTablesRequest(ofDatabase.getKey());
      request.setTblNames(ofDatabase.getValue());
      CatalogWalk.loadTables(this, request).stream()
          .filter(Table::isRewriteEnabled)
          .forEach(views::add);
    }
    return views;
  }

  @Override
  public AllTableConstraintsResponse get_all_table_constraints(AllTableConstraintsRequest request)
      throws TException {
    return callWithFallback(
        "get_all_table_constraints",
        () -> super.get_all_table_constraints(request),
        () -> new AllTableConstraintsResponse(fetchConstraintsByKind(request)));
  }

  /**
   * Alters a table. With Hive 3.1, the column statistics of all partitions are removed before a
   * table is renamed. Otherwise Hive 3.1 would keep the statistics under the old name, and dropping
   * the table would later fail (HIVE-27539). Users can recompute the statistics with ANALYZE.
   */
  @Override
  public void alter_table_with_environment_context(
      String database, String name, Table table, EnvironmentContext context) throws TException {
    boolean renamed =
        !name.equalsIgnoreCase(table.getTableName())
            || !database.equalsIgnoreCase(table.getDbName());
    if (renamed
        && table.getPartitionKeysSize() > 0
        && version().isBefore(MetastoreVersion.HIVE_4)) {
      for (String partition : get_partition_names(database, name, (short) -1)) {
        removeColumnStatistics(database, name, partition);
      }
    }
    super.alter_table_with_environment_context(database, name, table, context);
  }

  /** Deletes the statistics of all columns. For Hive 4.2, the older calls need a column's name. */
  @Override
  public boolean delete_column_statistics_req(DeleteColumnStatisticsRequest all) throws TException {
    String database = all.getDb_name();
    String table = all.getTbl_name();
    return callWithFallback(
        "delete_column_statistics_req",
        () -> super.delete_column_statistics_req(all),
        () ->
            all.isTableLevel()
                ? delete_table_column_statistics(database, table, null, all.getEngine())
                : delete_partition_column_statistics(
                    database, table, all.getPart_names().getFirst(), null, all.getEngine()));
  }

  private void removeColumnStatistics(String database, String table, String partition)
      throws TException {
    try {
      boolean unused = delete_partition_column_statistics(database, table, partition, null, "hive");
    } catch (NoSuchObjectException e) {
      return; // the partition has no such statistics
    }
  }

  /**
   * Creates a table. With Hive 3.1, the processor capabilities (the table features that the client
   * supports) are omitted, because that version does not accept them.
   */
  @Override
  public void create_table_req(CreateTableRequest request) throws TException {
    boolean unused =
        callWithFallback(
            "create_table_req",
            () -> {
              super.create_table_req(request);
              return true;
            },
            () -> {
              create_table(request.getTable());
              return true;
            });
  }

  /**
   * Alters a table. With Hive 3.1 the write id is omitted, because that version does not record
   * which transactional write produced the statistics.
   */
  @Override
  public AlterTableResponse alter_table_req(AlterTableRequest request) throws TException {
    return callWithFallback(
        "alter_table_req",
        () -> super.alter_table_req(request),
        () -> {
          alter_table_with_environment_context(
              request.getDbName(),
              request.getTableName(),
              request.getTable(),
              request.getEnvironmentContext());
          return new AlterTableResponse();
        });
  }

  @Override
  public AlterPartitionsResponse alter_partitions_req(AlterPartitionsRequest request)
      throws TException {
    return callWithFallback(
        "alter_partitions_req",
        () -> super.alter_partitions_req(request),
        () -> {
          alter_partitions_with_environment_context(
              request.getDbName(),
              request.getTableName(),
              request.getPartitions(),
              request.getEnvironmentContext());
          return new AlterPartitionsResponse();
        });
  }

  /**
   * Returns the open transactions. Hive 3.1 has no transaction types, so its result also includes
   * read-only transactions.
   */
  @Override
  public GetOpenTxnsResponse get_open_txns_req(GetOpenTxnsRequest request) throws TException {
    return callWithFallback(
        "get_open_txns_req", () -> super.get_open_txns_req(request), () -> get_open_txns());
  }

  /** Sends events. Hive 3.1 takes the insert event of only one partition in each call. */
  @Override
  public FireEventResponse fire_listener_event(FireEventRequest request) throws TException {
    if (!request.getData().isSetInsertDatas() || !version().isBefore(MetastoreVersion.HIVE_4)) {
      return super.fire_listener_event(request);
    }
    for (InsertEventRequestData insert : request.getData().getInsertDatas()) {
      FireEventRequest single = new FireEventRequest(true, FireEventRequestData.insertData(insert));
      single.setDbName(request.getDbName());
      single.setTableName(request.getTableName());
      single.setPartitionVals(insert.getPartitionVal());
      FireEventResponse unused = super.fire_listener_event(single);
    }
    return new FireEventResponse();
  }

  /**
   * Records the files of a transaction. Some distributions take only one partition in each call.
   * Apache Hive 3.1 keeps no such log, so nothing is recorded there.
   */
  @Override
  public WriteNotificationLogBatchResponse add_write_notification_log_in_batch(
      WriteNotificationLogBatchRequest request) throws TException {
    return callWithFallback(
        "add_write_notification_log_in_batch",
        () -> super.add_write_notification_log_in_batch(request),
        () -> {
          for (WriteNotificationLogRequest entry : request.getRequestList()) {
            WriteNotificationLogResponse unused =
                callWithFallback(
                    "add_write_notification_log",
                    () -> add_write_notification_log(entry),
                    WriteNotificationLogResponse::new);
          }
          return new WriteNotificationLogBatchResponse();
        });
  }

  private SQLAllTableConstraints fetchConstraintsByKind(AllTableConstraintsRequest request)
      throws TException {
    String catalog = request.getCatName();
    String database = request.getDbName();
    String table = request.getTblName();
    PrimaryKeysRequest primary = new PrimaryKeysRequest(database, table);
    primary.setCatName(catalog);
    ForeignKeysRequest foreign = new ForeignKeysRequest(null, null, database, table);
    foreign.setCatName(catalog);
    SQLAllTableConstraints all = new SQLAllTableConstraints();
    all.setPrimaryKeys(get_primary_keys(primary).getPrimaryKeys());
    all.setForeignKeys(get_foreign_keys(foreign).getForeignKeys());
    if (!version().has(Feature.OTHER_CONSTRAINTS)) {
      return all;
    }
    all.setUniqueConstraints(
        get_unique_constraints(new UniqueConstraintsRequest(catalog, database, table))
            .getUniqueConstraints());
    all.setNotNullConstraints(
        get_not_null_constraints(new NotNullConstraintsRequest(catalog, database, table))
            .getNotNullConstraints());
    all.setDefaultConstraints(
        get_default_constraints(new DefaultConstraintsRequest(catalog, database, table))
            .getDefaultConstraints());
    all.setCheckConstraints(
        get_check_constraints(new CheckConstraintsRequest(catalog, database, table))
            .getCheckConstraints());
    return all;
  }
}
