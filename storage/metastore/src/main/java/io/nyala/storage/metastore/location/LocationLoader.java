package io.nyala.storage.metastore.location;

import io.nyala.spi.catalog.SparkProperties;
import io.nyala.spi.catalog.TableKind;
import io.nyala.spi.catalog.TableName;
import io.nyala.storage.metastore.client.CatalogWalk;
import io.nyala.storage.metastore.client.MetastoreClient;
import io.nyala.storage.metastore.model.ProcessorCapabilities;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.hadoop.hive.metastore.api.ClientCapabilities;
import org.apache.hadoop.hive.metastore.api.ClientCapability;
import org.apache.hadoop.hive.metastore.api.GetProjectionsSpec;
import org.apache.hadoop.hive.metastore.api.GetTablesRequest;
import org.apache.hadoop.hive.metastore.api.InvalidOperationException;
import org.apache.hadoop.hive.metastore.api.MetaException;
import org.apache.hadoop.hive.metastore.api.Table;
import org.apache.hadoop.hive.metastore.api.TableMeta;
import org.apache.hadoop.hive.metastore.api.ThriftHiveMetastore;
import org.apache.hadoop.hive.metastore.api.UnknownDBException;
import org.apache.thrift.TException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Loads the directories of all tables from the metastore. Thread-safe; blocks. */
public final class LocationLoader {
  private static final Logger LOG = LoggerFactory.getLogger(LocationLoader.class);
  private static final String DESCRIPTION = "get the locations of tables";
  private static final int TABLES_PER_CALL = 1_000;

  /** The owner is included for the metastore's filter hook, which may decide by it. */
  private static final List<String> FIELDS =
      List.of("dbName", "tableName", "tableType", "owner", "ownerType", "sd.location");

  private final MetastoreClient client;

  public LocationLoader(MetastoreClient client) {
    this.client = client;
  }

  /** Returns a new, modifiable map. An error names no database and no table. */
  public Map<TableName, TableLocation> loadAll() {
    Map<TableName, TableLocation> locations = new HashMap<>();
    addTables(client.callIdempotent(DESCRIPTION, LocationLoader::loadWithOneCall), locations);
    if (locations.isEmpty()) {
      client
          .callIdempotent(DESCRIPTION, c -> CatalogWalk.listTables(c, "*", "*", List.of()))
          .stream()
          .filter(table -> !TableKind.VIRTUAL_VIEW.name().equals(table.getTableType()))
          .collect(
              Collectors.groupingBy(
                  TableMeta::getDbName,
                  Collectors.mapping(TableMeta::getTableName, Collectors.toList())))
          .forEach((database, names) -> loadByName(database, names, locations));
    } else {
      // The projection lacks the SerDe properties, in which Spark keeps the real directory.
      locations.entrySet().stream()
          .filter(entry -> SparkProperties.isPlaceholderLocation(entry.getValue().path()))
          .map(Map.Entry::getKey)
          .collect(
              Collectors.groupingBy(
                  TableName::database, Collectors.mapping(TableName::table, Collectors.toList())))
          .forEach((database, names) -> loadByName(database, names, locations));
    }
    return locations;
  }

  /**
   * Hive 4 treats the name of the database as a pattern, and answers a projection with one SQL
   * query (ObjectStore.getTableObjectsByName). Returns an empty list if the metastore refuses the
   * request, as Hive 3.1 does.
   */
  private static List<Table> loadWithOneCall(ThriftHiveMetastore.Iface metastore)
      throws TException {
    GetTablesRequest request = newRequest("*");
    request.setTablesPattern("*");
    request.setProjectionSpec(new GetProjectionsSpec());
    request.getProjectionSpec().setFieldList(FIELDS);
    try {
      return metastore.get_table_objects_by_name_req(request).getTables();
    } catch (InvalidOperationException | UnknownDBException | MetaException e) {
      LOG.debug("The locations of tables are loaded for each database: {}", e.toString());
      return List.of();
    }
  }

  private void loadByName(String database, List<String> names, Map<TableName, TableLocation> into) {
    for (int from = 0; from < names.size(); from += TABLES_PER_CALL) {
      addTables(
          loadTables(database, names.subList(from, Math.min(names.size(), from + TABLES_PER_CALL))),
          into);
    }
  }

  /** Loads whole tables with one call. Leaves out the tables that do not exist. */
  public List<Table> loadTables(String database, List<String> names) {
    GetTablesRequest request = newRequest(database);
    request.setTblNames(names);
    return client.callIdempotent("get several tables", c -> CatalogWalk.loadTables(c, request));
  }

  private static GetTablesRequest newRequest(String database) {
    GetTablesRequest request = new GetTablesRequest(database);
    request.setCapabilities(new ClientCapabilities(List.of(ClientCapability.INSERT_ONLY_TABLES)));
    request.setProcessorCapabilities(ProcessorCapabilities.DECLARED_CAPABILITIES);
    request.setProcessorIdentifier(ProcessorCapabilities.PROCESSOR_NAME);
    return request;
  }

  private static void addTables(List<Table> tables, Map<TableName, TableLocation> into) {
    for (Table table : tables) {
      TableName name = new TableName(table.getDbName().intern(), table.getTableName());
      TableLocation.ofTable(table).ifPresent(location -> into.put(name, location));
    }
  }
}
