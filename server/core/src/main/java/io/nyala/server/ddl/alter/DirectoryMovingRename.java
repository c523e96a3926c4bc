package io.nyala.server.ddl.alter;

import io.nyala.server.ddl.task.DdlErrors;
import io.nyala.server.ddl.task.TableChangeCompiler;
import io.nyala.server.statement.ImpersonationErrors;
import io.nyala.server.statement.StatementContext;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.TableCapability;
import io.nyala.spi.catalog.TableKind;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.ChangeGate;
import io.nyala.spi.session.ChangeStep;
import io.nyala.storage.commit.DirectoryMoves;
import io.nyala.storage.commit.log.DirectoryMove;
import io.nyala.storage.hdfs.DirectoryOwner;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.metastore.cache.MetastoreCatalog;
import io.nyala.storage.metastore.edit.CatalogEditor;
import io.nyala.storage.metastore.edit.DdlRollback;
import io.nyala.storage.metastore.edit.TableEditor;
import io.nyala.storage.metastore.edit.TwoStepRename;
import io.nyala.storage.metastore.model.MetastoreVersion;
import io.nyala.storage.service.CatalogEditors;
import io.nyala.storage.snapshot.UnfilledTable;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.hadoop.fs.Path;

/**
 * Runs ALTER TABLE … RENAME TO, and keeps the table's directory and location together. Normally the
 * metastore moves the directory, because it changes the locations of all partitions atomically.
 * Nyala moves the directory itself, and passes the new location, in these cases:
 *
 * <ul>
 *   <li>With impersonation, the metastore would not act with the user's permissions.
 *   <li>Hive 3 does not move external tables. A new table with the old name would share the files.
 *   <li>Spark's tables have their location in a property too, which must change in the same call.
 *   <li>The metastore would damage the location of a partition.
 *   <li>An object store moves file by file, and the metastore does not undo an interrupted move.
 * </ul>
 */
final class DirectoryMovingRename {

  private final HdfsAccess hdfs;
  private final MetastoreCatalog catalog;
  private final CatalogEditor catalogEditor;
  private final TableEditor tableEditor;
  private final DirectoryMoves directoryMoves;

  DirectoryMovingRename(MetastoreCatalog metastore, CatalogEditors editors, HdfsAccess hdfs) {
    this.hdfs = hdfs;
    this.catalog = metastore;
    this.catalogEditor = editors.catalogEditor();
    this.tableEditor = editors.tableEditor();
    this.directoryMoves = editors.directoryMoves();
  }

  /**
   * Checks that a table can be renamed under impersonation.
   *
   * @throws io.nyala.spi.error.NyalaException NOT_SUPPORTED for a managed table that moves to
   *     another database, because only Hive 4's metastore knows the table's new location
   */
  void requireRenameable(TableSnapshot table, TableName target) {
    if (table.kind() == TableKind.MANAGED_TABLE
        && !table.name().database().equals(target.database())
        && !catalog.version().isBefore(MetastoreVersion.HIVE_4)) {
      throw ImpersonationErrors.metastoreWouldMoveFiles("RENAME TO another database", table.name());
    }
  }

  /**
   * Renames a table. The caller must hold the table's metastore lock, unless locking is disabled.
   * Reloads the table's definition, because the definition may have changed since the statement was
   * compiled.
   *
   * @param lockId id of the metastore lock on the table; 0 if locking is disabled
   */
  void rename(StatementContext context, TableName name, TableName target, long lockId) {
    TableSnapshot table = TableChangeCompiler.reloadTable(catalog, name);
    UnfilledTable.requireFilled(table); // Its statement finds it by name.
    requireOwnStoredDirectory(table);
    if (!table.has(TableCapability.FILES) || !mayMetastoreMove(table, table.location())) {
      tableEditor.rename(name, target, context.user());
      return;
    }
    HdfsAccess userHdfs = hdfs.asUser(context.hdfsUser(name));
    boolean isImpersonated = !userHdfs.user().isEmpty();
    if (isImpersonated) {
      requireRenameable(table, target);
    }
    catalog.invalidate(target);
    if (catalog.table(target).isPresent()) {
      throw HiveErrors.ddlTaskError(
          ErrorCode.ALTER_FAILED, "Unable to alter table. new table " + target + " already exists");
    }
    Path from = userHdfs.qualify(table.location());
    boolean isExternal = table.kind() == TableKind.EXTERNAL_TABLE;
    boolean isBeforeHive4 = catalog.version().isBefore(MetastoreVersion.HIVE_4);
    boolean hasDefaultLocation = from.equals(defaultDirectory(table, name));
    boolean avoidsMetastore =
        isImpersonated
            || (isExternal && isBeforeHive4)
            || ((isExternal || hasDefaultLocation || movesEveryManagedTable())
                && (hdfs.isObjectStore(from) || wouldMetastoreLoseLocation(table, from)));
    // Only the locations of the table and of its partitions follow the directory.
    Predicate<DirectoryOwner> follows =
        owner ->
            owner.belongsTo(name)
                && (owner.kind() == DirectoryOwner.Kind.TABLE
                    || owner.kind() == DirectoryOwner.Kind.PARTITION);
    if (isExternal
        && !hasDefaultLocation
        && (avoidsMetastore || !userHdfs.userFiles().isExclusive(List.of(from), follows))) {
      renameEntry(context, table, target, Optional.empty());
      return;
    }
    Path to =
        isImpersonated && !isExternal && !isBeforeHive4
            ? new Path(from.getParent(), target.table())
            : defaultDirectory(table, target);
    userHdfs.userFiles().requireExclusive(List.of(from, to), follows, "rename " + name);
    DirectoryMove move =
        new DirectoryMove(
            context.access().queryId(),
            lockId,
            userHdfs.user(),
            name,
            target,
            from.toString(),
            to.toString());
    if (avoidsMetastore) {
      moveAndRename(context, table, move);
    } else {
      renameByMetastore(context, table, move);
    }
  }

  /**
   * The metastore moves the stored location even if the rows are elsewhere, as in another server or
   * at the path of Spark's properties.
   */
  private void requireOwnStoredDirectory(TableSnapshot table) {
    Optional.ofNullable(catalog.loadTable(table.name()))
        .map(stored -> stored.getSd().getLocation())
        .filter(location ->
            !(table.has(TableCapability.FILES) && location.equals(table.location()))
                && mayMetastoreMove(table, location))
        .ifPresent(location ->
            hdfs.userFiles()
                .requireExclusive(
                    List.of(new Path(location)),
                    owner -> owner.belongsTo(table.name()),
                    "rename " + table.name()));
  }

  /**
   * Returns whether a move by the metastore leaves a wrong location behind. The metastore replaces
   * the table's path wherever it occurs in a partition's path: a rename of {@code t} to {@code u}
   * turns {@code /db/t_old/p=1} into {@code /db/u_old/p=1}.
   */
  private boolean wouldMetastoreLoseLocation(TableSnapshot table, Path directory) {
    String path = directory.toUri().getPath();
    String prefix = directory + "/";
    return table.storage().serdeProperties().keySet().stream().anyMatch(StorageFormat::isPathKey)
        || (table.isPartitioned()
            && catalog.cachedTable(table.name()).stream()
                .flatMap(cached -> cached.partitions().stream())
                .map(partition -> new Path(partition.location()) + "/")
                .anyMatch(location ->
                    location.indexOf(path, location.startsWith(prefix) ? prefix.length() - 1 : 0)
                        >= 0));
  }

  private void renameEntry(
      StatementContext context, TableSnapshot table, TableName target, Optional<String> location) {
    new TwoStepRename(catalog, tableEditor).rename(table, target, context.user(), location);
  }

  private void moveAndRename(StatementContext context, TableSnapshot table, DirectoryMove move) {
    HdfsAccess userHdfs = hdfs.asUser(move.hdfsUser());
    TableName name = table.name();
    TableName target = move.newTableName();
    Path to = new Path(move.newLocation());
    if (userHdfs.statusOrNull(to) != null) {
      throw DdlErrors.failed(
          "Unable to alter table. New location for this table " + target + " already exists");
    }
    userHdfs.createDirectory(to.getParent());
    if (table.isPartitioned()) {
      // The new name is no proof of success, because the partitions get their locations afterwards.
      ChangeGate.current().recordAndAuthorize(ChangeStep.UNTRACEABLE);
    }
    if (!directoryMoves.move(
        move, () -> renameEntry(context, table, target, Optional.of(to.toString())))) {
      throw DdlErrors.failed(
          "Unable to alter table. The directory of "
              + name
              + " does not exist, or cannot be moved");
    }
  }

  /**
   * Lets the metastore rename a table and move its directory. The metastore stores the new location
   * even if HDFS has not moved the directory, for example because the new parent is missing.
   */
  private void renameByMetastore(
      StatementContext context, TableSnapshot table, DirectoryMove move) {
    TableName target = move.newTableName();
    if (hdfs.statusOrNull(new Path(table.location())) == null) {
      tableEditor.rename(table.name(), target, context.user());
      return;
    }
    hdfs.createDirectory(defaultDirectory(table, target).getParent());
    tableEditor.rename(table.name(), target, context.user());
    Optional<Path> missing =
        directoryMoves.checkMetastoreMove(move, () -> findMissingDirectory(table, target));
    if (missing.isPresent()) {
      NyalaException failure =
          DdlErrors.failed(
              "Unable to alter table. The metastore could not move the files of "
                  + table.name()
                  + " to "
                  + missing.get()
                  + ". Check that the parent directory exists");
      DdlRollback.undo(
          table.name(),
          failure,
          () ->
              new TwoStepRename(catalog, tableEditor)
                  .renameBack(target, table.name(), context.user(), table.location()));
      throw failure;
    }
  }

  /** Returns the new location of a renamed table, if its files have stayed at the old location. */
  private Optional<Path> findMissingDirectory(TableSnapshot before, TableName target) {
    return hdfs.statusOrNull(new Path(before.location())) == null
        ? Optional.empty()
        : catalog
            .table(target)
            .map(renamed -> new Path(renamed.location()))
            .filter(directory -> hdfs.statusOrNull(directory) == null);
  }

  /** Returns whether a metastore of some version moves the directory of this table in a rename. */
  private boolean mayMetastoreMove(TableSnapshot table, String location) {
    return !table.isView()
        && !location.isEmpty()
        && (table.kind() == TableKind.EXTERNAL_TABLE
            ? CatalogEditor.isTranslatedToExternal(table)
            : movesEveryManagedTable() || mayBeDefaultDirectory(table.name(), new Path(location)));
  }

  /** Hive 4 has several directories for a database, and earlier versions have one. */
  private boolean mayBeDefaultDirectory(TableName name, Path directory) {
    return directory.getName().equalsIgnoreCase(name.table())
        && (!catalog.version().isBefore(MetastoreVersion.HIVE_4)
            || catalog.database(name.database()).stream()
                .map(database -> new Path(database.location(), directory.getName()))
                .allMatch(path -> path.toUri().getPath().equals(directory.toUri().getPath())));
  }

  /** Later versions move only the tables in their default directories. */
  private boolean movesEveryManagedTable() {
    return catalog.version().isBefore(MetastoreVersion.HIVE_2_3);
  }

  /** Returns the directory that the metastore chooses for this kind of table under a name. */
  private Path defaultDirectory(TableSnapshot table, TableName name) {
    return new Path(
        table.kind() == TableKind.EXTERNAL_TABLE
                || catalog.version().isBefore(MetastoreVersion.HIVE_4)
            ? catalogEditor.defaultLocation(name)
            : catalogEditor.managedLocation(name));
  }
}
