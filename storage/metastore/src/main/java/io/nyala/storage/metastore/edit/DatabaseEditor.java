package io.nyala.storage.metastore.edit;

import static io.nyala.spi.catalog.TableCapability.FILE_MANIFESTS;

import io.nyala.spi.catalog.TableKind;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.ChangeStep;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.metastore.MetastoreCatalog;
import io.nyala.storage.metastore.client.CatalogOverlay;
import io.nyala.storage.metastore.client.MetastoreCall;
import io.nyala.storage.metastore.client.MetastoreClient;
import io.nyala.storage.metastore.model.DatabaseInfo;
import io.nyala.storage.metastore.model.TableSummary;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hive.metastore.api.Database;
import org.apache.hadoop.hive.metastore.api.DatabaseType;
import org.apache.hadoop.hive.metastore.api.PrincipalType;

/**
 * Creates, alters and drops databases in the metastore. Callers must have authorized the change.
 * Thread-safe; blocks on the metastore.
 */
public final class DatabaseEditor {
  private final MetastoreClient client;
  private final MetastoreCatalog catalog;
  private final CatalogEditor catalogEditor;
  private final Consumer<String> onLocationDropped;
  private final TableDirectories tableDirectories;

  /**
   * Creates an editor that acts as Nyala's service user.
   *
   * @param onLocationDropped is called with each location of a dropped database, because the files
   *     there may have been removed
   */
  public DatabaseEditor(
      MetastoreClient client,
      MetastoreCatalog catalog,
      HdfsAccess hdfs,
      CatalogEditor catalogEditor,
      Consumer<String> onLocationDropped) {
    this(client, catalog, catalogEditor, onLocationDropped, new TableDirectories(hdfs));
  }

  private DatabaseEditor(
      MetastoreClient client,
      MetastoreCatalog catalog,
      CatalogEditor catalogEditor,
      Consumer<String> onLocationDropped,
      TableDirectories tableDirectories) {
    this.client = client;
    this.catalog = catalog;
    this.catalogEditor = catalogEditor;
    this.onLocationDropped = onLocationDropped;
    this.tableDirectories = tableDirectories;
  }

  /**
   * Returns an editor for the statements of one user. With impersonation, directories are created
   * and removed as this user.
   *
   * @param hdfsUser the user to impersonate; empty for Nyala's service user (see {@link
   *     HdfsAccess#asUser})
   */
  public DatabaseEditor asUser(String hdfsUser) {
    return hdfsUser.isEmpty()
        ? this
        : new DatabaseEditor(
            client,
            catalog,
            catalogEditor.asUser(hdfsUser),
            onLocationDropped,
            tableDirectories.asUser(hdfsUser));
  }

  /**
   * Creates a database. If no location is given, the metastore chooses one. The default directory
   * for the database's managed tables is created by the metastore, even with impersonation.
   *
   * @throws NyalaException ACCESS_DENIED if HDFS does not let the user create the directory
   */
  public void create(DatabaseInfo info) {
    catalog.router().remoteDatabases().invalidate(info.name());
    if (catalog.externalCatalogs().containsDatabase(info.name()) && !CatalogOverlay.isActive()) {
      catalog.externalCatalogs().createDatabase(info);
      return;
    }
    if (tableDirectories.areDirectoriesManagedByMetastore()) {
      boolean unused = createInMetastore(info, info.location());
      return;
    }
    String location =
        info.location().isEmpty() ? tableDirectories.defaultLocation(info.name()) : info.location();
    boolean unused =
        tableDirectories.createDirectoriesAndRun(
            Stream.of(location, info.managedLocation())
                .filter(directory -> !directory.isEmpty())
                .toList(),
            () -> createInMetastore(info, location));
  }

  private boolean createInMetastore(DatabaseInfo info, String location) {
    Database database = new Database();
    database.setName(info.name());
    database.setDescription(info.comment());
    if (!location.isEmpty()) {
      database.setLocationUri(location);
    }
    if (!info.managedLocation().isEmpty()) {
      database.setManagedLocationUri(info.managedLocation());
    }
    database.setOwnerName(info.owner());
    database.setOwnerType(PrincipalType.valueOf(info.ownerType()));
    database.setParameters(new HashMap<>(info.parameters()));
    database.setCatalogName("hive");
    if (info.isRemote()) {
      database.setType(DatabaseType.REMOTE);
      database.setConnector_name(info.connector());
      database.setRemote_dbname(info.remoteName());
    }
    catalog
        .router()
        .changeExactlyOnce(
            "create database " + info.name(),
            ChangeStep.of(
                ChangeStep.Kind.DATABASE_CREATED, new TableName(info.name(), ""), info.owner()),
            MetastoreCall.of(c -> c.create_database(database)));
    return true;
  }

  /**
   * Drops a database and its directory. With impersonation, the directory is removed only if it is
   * empty. The directory is also kept if it contains files of an Iceberg table from another
   * database.
   *
   * @throws NyalaException DDL_FAILED if the database has tables and {@code cascade} is false;
   *     ACCESS_DENIED if HDFS does not let the user delete the files of a table, or if files of an
   *     Iceberg REST catalog would be deleted
   */
  public void drop(String name, boolean cascade) {
    if (CatalogOverlay.isActive()) {
      catalog
          .router()
          .changeExactlyOnce(
              "drop database " + name,
              ChangeStep.UNTRACEABLE,
              MetastoreCall.of(c -> c.drop_database(name, false, cascade)));
      return;
    }
    if (catalog.externalCatalogs().containsDatabase(name)) {
      catalog.externalCatalogs().dropDatabase(name);
      return;
    }
    catalog.invalidateDatabase(name);
    Optional<DatabaseInfo> database = catalog.database(name);
    boolean nyalaHandlesFiles =
        !tableDirectories.areDirectoriesManagedByMetastore()
            // The metastore creates a directory for a remote database too, but never removes it.
            || database.filter(DatabaseInfo::isRemote).isPresent()
            || database.filter(this::containsListedFilesOfOtherDatabase).isPresent();
    if (!nyalaHandlesFiles && !catalog.externalCatalogs().tableRootDirectories().isEmpty()) {
      // The metastore deletes the directory for managed tables even if the database has no
      // MANAGEDLOCATION.
      database
          .map(info -> tableDirectories.managedDirectory(info).toString())
          .ifPresent(catalog.tablesByLocation()::requireOutsideExternalCatalogs);
    }
    List<TableSummary> tables = cascade ? catalog.tableSummaries(name) : List.of();
    tables.forEach(table -> catalogEditor.requireDropKeepsExternalCatalogs(table.name()));
    if (nyalaHandlesFiles && cascade) {
      dropAllTables(tables);
    } else if (cascade) {
      dropManagedTables(tables);
    }
    catalog
        .router()
        .changeExactlyOnce(
            "drop database " + name,
            ChangeStep.of(ChangeStep.Kind.DATABASE_DROPPED, new TableName(name, "")),
            MetastoreCall.of(c -> c.drop_database(name, !nyalaHandlesFiles, cascade)));
    tables.forEach(table -> catalog.invalidate(table.name()));
    catalog.invalidateDatabase(name);
    if (nyalaHandlesFiles) {
      boolean unused =
          database.filter(info -> !info.location().isEmpty()).isPresent()
              && tableDirectories.removeIfEmpty(new Path(database.get().location()));
    }
    database.ifPresent(
        info -> {
          onLocationDropped.accept(info.location());
          onLocationDropped.accept(info.managedLocation());
        });
  }

  /**
   * Drops the managed tables of a database one by one, to ensure that their files are deleted.
   * Materialized views are dropped first, because they may read these tables.
   *
   * <p>For DROP TABLE, the metastore deletes the directory as Nyala's service user. For DROP
   * DATABASE, the metastore deletes the directory of the managed tables as the metastore's own user
   * (HMSHandler.drop_database_core). That user may lack the permission to delete it. The metastore
   * would only log the failure, and the data would remain.
   */
  private void dropManagedTables(List<TableSummary> tables) {
    if (tables.stream().anyMatch(table -> table.kind() == TableKind.MANAGED_TABLE)) {
      for (TableKind kind : List.of(TableKind.MATERIALIZED_VIEW, TableKind.MANAGED_TABLE)) {
        tables.stream()
            .filter(table -> table.kind() == kind)
            .forEach(table -> catalogEditor.dropTable(table.name(), false));
      }
    }
  }

  /**
   * Drops all tables of a database. With impersonation, first checks for every table that HDFS lets
   * the user delete the table's files. If one check fails, no table is dropped. Materialized views
   * are dropped before the tables that they read.
   */
  private void dropAllTables(List<TableSummary> tables) {
    List<TableSummary> dropped = new ArrayList<>(tables);
    dropped.sort(Comparator.comparing(table -> table.kind() != TableKind.MATERIALIZED_VIEW));
    if (!tableDirectories.areDirectoriesManagedByMetastore()) {
      dropped.forEach(table -> catalogEditor.requireRemovable(table.name()));
    }
    dropped.forEach(table -> catalogEditor.dropTable(table.name(), false));
  }

  /**
   * With impersonation, checks that HDFS lets the user create files in the directory where a
   * database's new tables will be placed.
   *
   * @throws NyalaException ACCESS_DENIED
   */
  public void requireWritableLocation(String location) {
    if (!tableDirectories.areDirectoriesManagedByMetastore()) {
      tableDirectories.requireCanCreateFiles(location);
    }
  }

  /** Replaces the comment, owner, parameters and locations of a database. */
  public void alter(DatabaseInfo info) {
    catalog.externalCatalogs().requireInMetastore(info.name(), "ALTER DATABASE");
    try {
      catalog
          .router()
          .changeExactlyOnce(
              "alter database " + info.name(),
              ChangeStep.REPEATABLE,
              c -> {
                Database database = c.get_database(info.name());
                database.setDescription(info.comment());
                database.setLocationUri(info.location());
                if (!info.managedLocation().isEmpty()) {
                  database.setManagedLocationUri(info.managedLocation());
                }
                database.setOwnerName(info.owner());
                database.setOwnerType(PrincipalType.valueOf(info.ownerType()));
                database.setParameters(new HashMap<>(info.parameters()));
                c.alter_database(info.name(), database);
                return true;
              });
    } finally {
      catalog.invalidateDatabase(info.name());
    }
  }

  /**
   * Returns whether the directory of a database contains files that the manifests of a table in
   * another database list. That happens when such a table is renamed into another database, because
   * RENAME cannot move its files.
   */
  private boolean containsListedFilesOfOtherDatabase(DatabaseInfo database) {
    return !database.location().isEmpty()
        && catalog.tablesByLocation().tablesOverlapping(database.location()).stream()
            .filter(table -> !table.database().equals(database.name()))
            .anyMatch(
                table -> {
                  catalog.invalidate(table);
                  return catalog
                      .table(table)
                      .filter(found -> found.has(FILE_MANIFESTS))
                      .isPresent();
                });
  }
}
