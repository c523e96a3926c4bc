package io.nyala.storage.metastore.client;

import io.nyala.storage.hdfs.HdfsAccess;
import java.util.ArrayList;
import java.util.List;
import org.apache.hadoop.hive.metastore.api.GetTablesRequest;
import org.apache.hadoop.hive.metastore.api.MetaException;
import org.apache.hadoop.hive.metastore.api.Table;
import org.apache.hadoop.hive.metastore.api.TableMeta;
import org.apache.hadoop.hive.metastore.api.ThriftHiveMetastore;
import org.apache.hadoop.hive.metastore.api.UnknownDBException;
import org.apache.thrift.TException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads tables of databases that other users may drop at the same moment. The metastore fails a
 * whole call if one object disappears during the call, and names that object in the error. Here a
 * dropped database counts as empty, and errors name no object.
 */
public final class CatalogWalk {
  private static final Logger LOG = LoggerFactory.getLogger(CatalogWalk.class);
  private static final int MAX_ATTEMPTS = 4;

  private CatalogWalk() {}

  /**
   * Lists the tables whose names match a pattern.
   *
   * @param database one database, or {@code *} for all databases
   * @param types the metastore's table types; empty for all types
   */
  public static List<TableMeta> listTables(
      ThriftHiveMetastore.Iface metastore, String database, String pattern, List<String> types)
      throws TException {
    if (!database.equals("*")) {
      return readWithRetries(metastore, c -> c.get_table_meta(database, pattern, types));
    }
    try {
      return metastore.get_table_meta(database, pattern, types);
    } catch (MetaException e) {
      // HMSHandler.filterReadableTables looks up each database after the listing. The same call
      // could fail again and again on a busy metastore.
      List<TableMeta> tables = new ArrayList<>();
      for (String name : metastore.get_all_databases()) {
        tables.addAll(readWithRetries(metastore, c -> c.get_table_meta(name, pattern, types)));
      }
      return tables;
    }
  }

  /** Loads those of the requested tables that still exist. */
  public static List<Table> loadTables(
      ThriftHiveMetastore.Iface metastore, GetTablesRequest request) throws TException {
    return readWithRetries(metastore, c -> c.get_table_objects_by_name_req(request).getTables());
  }

  /** Runs a call that lists objects of several users, and repeats it if it fails. */
  public static <T> List<T> readWithRetries(
      ThriftHiveMetastore.Iface metastore, MetastoreCall<List<T>> call) throws TException {
    for (int attempt = 1; attempt <= MAX_ATTEMPTS; attempt++) {
      try {
        return call.run(metastore);
      } catch (UnknownDBException e) {
        return List.of();
      } catch (MetaException e) {
        LOG.info(
            "Attempt {} to read the catalog failed: {}", attempt, HdfsAccess.firstLineOfMessage(e));
      }
    }
    throw new MetaException(
        "The metastore cannot list its objects. Try again, or ask an administrator to look up the reason in the coordinator's log");
  }
}
