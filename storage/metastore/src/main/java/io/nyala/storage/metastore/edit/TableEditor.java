package io.nyala.storage.metastore.edit;

import static io.nyala.spi.catalog.TableCapability.METASTORE_TRANSACTIONS;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.ColumnHistory;
import io.nyala.spi.catalog.Materialization;
import io.nyala.spi.catalog.PartitionSnapshot;
import io.nyala.spi.catalog.RemoteTableKind;
import io.nyala.spi.catalog.TableKind;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.TableTags;
import io.nyala.spi.catalog.TransactionalType;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.ChangeGate;
import io.nyala.spi.session.ChangeStep;
import io.nyala.spi.source.SortProperty;
import io.nyala.storage.metastore.cache.MetastoreCatalog;
import io.nyala.storage.metastore.model.MetastoreObjects;
import io.nyala.storage.metastore.model.SharingMark;
import io.nyala.storage.metastore.model.SparkDefinitions;
import io.nyala.storage.metastore.source.CatalogOverlay;
import io.nyala.storage.metastore.statistics.AccurateStatistics;
import io.nyala.storage.metastore.store.AlterOptions;
import io.nyala.storage.metastore.store.AlterOptions.Flag;
import io.nyala.storage.metastore.store.CatalogChangeTracer;
import io.nyala.storage.partition.BucketFileNames;
import io.nyala.storage.partition.BucketVerification;
import io.nyala.storage.partition.PartitionNames;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.hadoop.hive.metastore.api.FieldSchema;
import org.apache.hadoop.hive.metastore.api.InvalidObjectException;
import org.apache.hadoop.hive.metastore.api.InvalidOperationException;
import org.apache.hadoop.hive.metastore.api.MetaException;
import org.apache.hadoop.hive.metastore.api.Partition;
import org.apache.hadoop.hive.metastore.api.StorageDescriptor;
import org.apache.hadoop.hive.metastore.api.Table;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Alters tables and partitions in the metastore. Callers must have authorized the change. Each
 * change stores the user and the time of the change in the parameters of the table or partition, as
 * Hive does, and removes the table from the catalog's cache. Thread-safe; blocks on the metastore.
 *
 * <p>All methods throw {@link NyalaException} ALTER_FAILED, in Hive's wording, if the metastore
 * rejects a change, such as a new column type that is incompatible with the old one.
 */
public final class TableEditor {
  private static final Logger LOG = LoggerFactory.getLogger(TableEditor.class);

  private final MetastoreCatalog catalog;
  private final EntryEditor entries;
  private final InstantSource clock;
  private final @Nullable TableSnapshot snapshotAtAuthorization;
  private final boolean skipsTypeComparison;

  public TableEditor(MetastoreCatalog catalog, InstantSource clock) {
    this(catalog, clock, null, false);
  }

  private TableEditor(
      MetastoreCatalog catalog,
      InstantSource clock,
      @Nullable TableSnapshot snapshotAtAuthorization,
      boolean skipsTypeComparison) {
    this.skipsTypeComparison = skipsTypeComparison;
    this.snapshotAtAuthorization = snapshotAtAuthorization;

    this.catalog = catalog;
    this.entries = new EntryEditor(catalog);
    this.clock = clock;
  }

  /**
   * Returns an editor for changing a table's owner or properties. {@code table} is the snapshot
   * against which the change was authorized. The editor throws STALE_SNAPSHOT if the stored table
   * has another kind or way to drop, or is remote (Kafka or JDBC) and differs from that snapshot.
   *
   * <p>The properties of a remote table contain URLs, and Nyala accesses these URLs with the
   * privileges of the table's owner. Suppose that one statement changes the owner while another
   * statement changes a URL. Each change may be permitted alone. Without this check, the two
   * together could give a user access to a URL that only the owner may use.
   */
  public TableEditor withAuthorizedSnapshot(TableSnapshot table) {
    return new TableEditor(catalog, clock, table, skipsTypeComparison);
  }

  /**
   * Returns an editor for dropping a column whose values no other column will show. The metastore
   * compares old and new types by position, and would refuse most such changes.
   */
  public TableEditor withoutTypeComparison() {
    return new TableEditor(catalog, clock, snapshotAtAuthorization, true);
  }

  private void requireUnchangedSinceAuthorization(Table stored) {
    TableSnapshot seen = snapshotAtAuthorization;
    if (seen == null || !stored.isSetParameters()) {
      return;
    }
    TableSnapshot current = MetastoreObjects.table(stored, seen.snapshotId());
    if (current.kind() != seen.kind()
        || CatalogEditor.isManagedOrPurged(current) != CatalogEditor.isManagedOrPurged(seen)
        || (RemoteTableKind.ofParameters(stored.getParameters()).isPresent()
            && (!current.owner().equals(seen.owner())
                || !current.parameters().equals(seen.parameters())
                || !current
                    .storage()
                    .serdeProperties()
                    .equals(seen.storage().serdeProperties())))) {
      throw new NyalaException(
          ErrorCode.STALE_SNAPSHOT,
          "Another statement has changed table " + current.name() + "; run this statement again");
    }
  }

  /**
   * Sets table parameters, and removes those whose value is null.
   *
   * @param user the user who makes the change
   */
  public void alterParameters(
      TableName name, String user, Map<String, ? extends @Nullable String> changes) {
    alterTable(
        name, user, table -> table.setParameters(withChanges(table.getParameters(), changes)));
  }

  /** Sets parameters that are harmless if the change that needs them then fails. */
  public void prepareParameters(TableName name, String user, Map<String, String> parameters) {
    if (!parameters.isEmpty()) {
      prepare(
          name, user, table -> table.setParameters(withChanges(table.getParameters(), parameters)));
    }
  }

  /** Sets parameters of partitions, and removes those whose value is null. */
  public void alterPartitionParameters(
      TableName name,
      String user,
      List<String> partitions,
      Map<String, ? extends @Nullable String> changes) {
    alterPartitions(
        name,
        user,
        partitions,
        stored -> stored.setParameters(withChanges(stored.getParameters(), changes)));
  }

  /**
   * Adds security tags, the labels of columns that access policies refer to, to the table's current
   * parameters. Tags that other statements added concurrently are kept.
   *
   * @param tags the tags to add, by column name; if the map is empty, the table is not altered
   */
  public void addColumnTags(TableName name, String user, Map<String, Set<String>> tags) {
    if (tags.isEmpty()) {
      return;
    }
    prepare(
        name,
        user,
        table ->
            table.setParameters(
                new TableTags(withChanges(table.getParameters(), Map.of()))
                    .parametersWithAddedTags(tags)));
  }

  /** Marks a table that is about to get the files of other tables, or removes its mark. */
  public void setSharingMark(TableName name, SharingMark mark) {
    prepare(name, mark.user(), table -> putMark(table, mark));
  }

  private static void putMark(Table table, SharingMark mark) {
    String text = mark.isPresent() ? mark.encode() : null;
    table.setParameters(
        withChanges(table.getParameters(), Collections.singletonMap(SharingMark.PARAMETER, text)));
  }

  /**
   * Makes an idempotent change before a statement's main change. A coordinator that runs the
   * statement again after a failure may repeat it.
   */
  void prepare(TableName name, String user, Consumer<Table> change) {
    alterTable(name, user, false, change, AlterOptions.REPEATABLE);
  }

  /**
   * Returns a copy of {@code parameters} with the changes applied. A null value removes a
   * parameter.
   */
  private static Map<String, String> withChanges(
      @Nullable Map<String, String> parameters, Map<String, ? extends @Nullable String> changes) {
    Map<String, String> all = parameters == null ? new HashMap<>() : new HashMap<>(parameters);
    changes.forEach((key, value) -> {
      if (value == null) {
        all.remove(key);
      } else {
        all.put(key, value);
      }
    });
    return all;
  }

  /**
   * Sets the table's location. The stored statistics are no longer marked as accurate, because they
   * describe the rows at the old location.
   */
  public void setLocation(TableName name, String user, String location) {
    alterTable(
        name,
        user,
        table -> {
          relocate(table, location);
          table.setParameters(withoutAccuracyMark(table.getParameters()));
        });
  }

  static void relocate(Table table, String location) {
    table.getSd().setLocation(location);
    SparkDefinitions.updatePath(table);
  }

  /**
   * Returns the edit that gives a table a new location, if any. The edit throws if it runs again
   * after somebody has set another location, because the caller has checked only the first one.
   */
  static Consumer<Table> relocation(Optional<String> location) {
    AtomicReference<String> first = new AtomicReference<>();
    return table -> {
      String current = Objects.toString(table.getSd().getLocation(), "");
      if (!first.compareAndSet(null, current) && !current.equals(first.get())) {
        throw new NyalaException(
            ErrorCode.STALE_SNAPSHOT,
            "Another statement has moved table "
                + table.getTableName()
                + "; run this statement again");
      }
      location.ifPresent(moved -> relocate(table, moved));
    };
  }

  private static Map<String, String> withoutAccuracyMark(@Nullable Map<String, String> parameters) {
    return withChanges(
        parameters, Collections.singletonMap(AccurateStatistics.PARAMETER_NAME, null));
  }

  /** Changes the owner, and replaces the mark of a guest. */
  public void setOwner(
      TableName name, String user, String ownerType, String owner, SharingMark mark) {
    alterTable(
        name,
        user,
        table -> {
          table.setOwner(owner);
          putMark(table, mark);
          table.setOwnerType(org.apache.hadoop.hive.metastore.api.PrincipalType.valueOf(ownerType));
        });
  }

  /**
   * Replaces the table's columns, except for the partition columns. If a bucket column gets another
   * type or position, the hashes of its stored values change, so bucket pruning is switched off.
   *
   * @param cascade whether all partitions get the new columns too; otherwise each partition keeps
   *     its own column list
   * @param records whether the same change confirms the columns in {@link ColumnHistory#PROPERTY}
   * @param check gets the stored columns first, and may throw
   */
  public void setColumns(
      TableName name,
      String user,
      List<Column> columns,
      boolean cascade,
      boolean records,
      Consumer<List<Column>> check) {
    alterTable(
        name,
        user,
        cascade,
        table -> {
          check.accept(MetastoreObjects.table(table, 0).columns());
          if (records) {
            table.putToParameters(ColumnHistory.PROPERTY, ColumnHistory.listOf(columns));
          }
          List<String> before = bucketColumnLayout(table.getSd());
          if (table.isSetParameters() && table.getParameters().containsKey(SortProperty.COLUMNS)) {
            table.putToParameters(
                SortProperty.COLUMNS,
                SortProperty.afterColumnChange(
                    table.getParameters(),
                    table.getSd().getCols().stream().map(FieldSchema::getName).toList(),
                    columns.stream().map(Column::name).toList()));
          }
          SparkDefinitions.updateSchema(table, columns);
          List<FieldSchema> stored = table.getSd().getCols();
          List<FieldSchema> fields = MetastoreObjects.toFieldSchemas(columns);
          // The metastore drops the constraints of each column that is not stored exactly as
          // before (ObjectStore.copyMSD), and other engines store a missing comment as empty text.
          for (FieldSchema field : fields) {
            if (!field.isSetComment()
                && stored.contains(new FieldSchema(field.getName(), field.getType(), ""))) {
              field.setComment("");
            }
          }
          table.getSd().setCols(fields);
          if (!before.equals(bucketColumnLayout(table.getSd()))) {
            table.putToParameters(BucketFileNames.BUCKETS_ALTERED_PARAMETER, "true");
          }
        },
        CatalogChangeTracer::stampAlteredTable);
  }

  /** Returns the position, name and type of each bucket column. */
  private static List<String> bucketColumnLayout(StorageDescriptor descriptor) {
    List<String> keys = descriptor.isSetBucketCols() ? descriptor.getBucketCols() : List.of();
    List<String> layout = new ArrayList<>();
    for (int i = 0; i < descriptor.getColsSize(); i++) {
      FieldSchema column = descriptor.getCols().get(i);
      if (keys.stream().anyMatch(column.getName()::equalsIgnoreCase)) {
        layout.add(i + " " + column.getName() + " " + column.getType());
      }
    }
    return layout;
  }

  /** Changes the types of partition columns. Their names and order do not change. */
  public void setPartitionColumns(TableName name, String user, List<Column> columns) {
    alterTable(
        name, user, table -> table.setPartitionKeys(MetastoreObjects.toFieldSchemas(columns)));
  }

  /**
   * Changes how the files of the table, or of some partitions, are read and written.
   *
   * @param partitions the names of the partitions to change. If empty, the table's own storage
   *     descriptor is changed; partitions that are added later inherit that descriptor
   */
  public void alterStorage(
      TableName name, String user, List<String> partitions, Consumer<StorageDescriptor> change) {
    if (partitions.isEmpty()) {
      alterTable(name, user, table -> change.accept(table.getSd()));
    } else {
      alterPartitions(name, user, partitions, partition -> change.accept(partition.getSd()));
    }
  }

  /**
   * Renames a table or view, within or across databases. The metastore moves the directory of a
   * table that has its default location.
   */
  public void rename(TableName from, TableName to, String user) {
    AtomicBoolean hasSparkPath = new AtomicBoolean();
    Consumer<Table> requireSameLocation = relocation(Optional.empty());
    try {
      alterTable(
          from,
          user,
          table -> {
            requireSameLocation.accept(table);
            hasSparkPath.set(SparkDefinitions.isReadAtLocation(table));
            catalog.tablesByLocation().setName(table, to);
          });
    } finally {
      catalog.invalidate(to);
    }
    if (hasSparkPath.get()) {
      // The new location is known only after the metastore has chosen it.
      alterTable(to, user, SparkDefinitions::updatePath);
    }
  }

  /**
   * Renames a table without letting the metastore move its directory. The metastore moves the
   * directory of an external table that has the property {@link
   * CatalogEditor#TRANSLATED_TO_EXTERNAL}. The rename call therefore removes the property, and a
   * second call restores it. If the second call fails, the table stays renamed.
   *
   * @param location the table's new location, if it has changed
   */
  public void renameWithoutMovingDirectory(
      TableName from, TableName to, String user, Optional<String> location) {
    AtomicBoolean hadTranslatedProperty = new AtomicBoolean();
    Consumer<Table> relocation = relocation(location);
    try {
      alterTable(
          from,
          user,
          table -> {
            hadTranslatedProperty.set(
                "true"
                    .equalsIgnoreCase(
                        table.getParameters().get(CatalogEditor.TRANSLATED_TO_EXTERNAL)));
            catalog.tablesByLocation().setName(table, to);
            relocation.accept(table);
            table.setParameters(
                withChanges(
                    table.getParameters(),
                    Collections.singletonMap(CatalogEditor.TRANSLATED_TO_EXTERNAL, null)));
          });
    } finally {
      catalog.invalidate(to);
    }
    if (hadTranslatedProperty.get()) {
      enableDirectoryRename(to, user);
    }
  }

  /**
   * Marks an external table so that the metastore renames the directory together with the table. A
   * managed table needs no such mark. A failure is logged and not thrown.
   */
  public void enableDirectoryRename(TableName name, String user) {
    try {
      alterTable(
          name,
          user,
          table -> {
            if (!TableKind.MANAGED_TABLE.name().equals(table.getTableType())) {
              table.putToParameters(CatalogEditor.TRANSLATED_TO_EXTERNAL, "TRUE");
            }
          });
    } catch (NyalaException e) {
      LOG.warn(
          "Cannot set property {} of table {}; its directory will not be renamed with the table:"
              + " {}",
          CatalogEditor.TRANSLATED_TO_EXTERNAL,
          name,
          e.getMessage());
    }
  }

  void alterTable(TableName name, String user, Consumer<Table> change) {
    alterTable(name, user, false, change, CatalogChangeTracer::stampAlteredTable);
  }

  private void alterTable(
      TableName name,
      String user,
      boolean cascade,
      Consumer<Table> change,
      BiFunction<Table, Table, ChangeStep> describe) {
    Set<Flag> flags = new HashSet<>(cascade ? Set.of(Flag.CASCADE) : Set.of());
    if (skipsTypeComparison) {
      flags.add(Flag.ANY_COLUMN_TYPES);
    }
    AtomicReference<Table> before = new AtomicReference<>();
    Predicate<Table> edit =
        table -> {
          requireUnchangedSinceAuthorization(table);
          before.set(table.deepCopy());
          change.accept(table);
          completeChange(name, user, before.get(), table);
          return true;
        };
    runAlterCall(
        name,
        "table. ",
        () ->
            entries
                .alterTable(name, new AlterOptions(describe, flags), edit)
                .ifPresent(table -> catalog.watch().report(before.get(), table)));
  }

  /** Checks a changed table, and updates the parameters that depend on its definition. */
  private void completeChange(TableName name, String user, Table before, Table table) {
    SparkDefinitions.requireNoNewPath(before, table);
    table.setParameters(
        withModifyingUserAndTime(
            table.getParameters(), SparkDefinitions.staysUnmarked(before, table) ? "" : user));
    if (!table.getDbName().equals(before.getDbName())) {
      // The signed record would be valid again if somebody moved the view back.
      table.getParameters().remove(Materialization.VIEW_AUTHOR_PARAMETER);
    }
    if (table.isSetSd() && table.getSd().getNumBuckets() > 0) {
      BucketVerification.afterChange(
              MetastoreObjects.table(before, 0), MetastoreObjects.table(table, 0))
          .ifPresent(definition -> table.putToParameters(BucketVerification.PARAMETER, definition));
    }
    if (AccurateStatistics.changesRowCount(before, table)
        || (TransactionalType.of(table.getParameters()) != TransactionalType.NONE
            && causesStatisticsRewrite(before, table))) {
      table.setParameters(withoutAccuracyMark(table.getParameters()));
      if (table.getPartitionKeysSize() > 0) {
        removePartitionAccuracyMarks(name);
      }
    }
  }

  /**
   * Returns whether the change renames the table or changes existing columns. The metastore then
   * rewrites the stored column statistics.
   */
  private static boolean causesStatisticsRewrite(Table before, Table after) {
    List<FieldSchema> old = before.getSd().getCols();
    return !before.getDbName().equals(after.getDbName())
        || !before.getTableName().equals(after.getTableName())
        || !old.equals(after.getSd().getCols().stream().limit(old.size()).toList());
  }

  /**
   * Removes the accuracy mark (the parameter COLUMN_STATS_ACCURATE) from all partitions. While a
   * partition of a transactional table has the mark, the metastore accepts changes to the
   * partition's statistics only from a transaction with a write id
   * (ObjectStore.verifyStatsChangeCtx).
   */
  private void removePartitionAccuracyMarks(TableName name) {
    if (CatalogOverlay.isActive()) {
      return; // the overlay would have to copy all partitions
    }
    translateErrors(
        "partition. ",
        () ->
            entries.alterPartitions(
                name,
                catalog.partitionNames(name),
                Optional.empty(),
                (partition, stored) ->
                    stored.isSetParameters()
                        && stored.getParameters().remove(AccurateStatistics.PARAMETER_NAME)
                            != null));
  }

  /**
   * Converts a non-transactional table into a full ACID table. The metastore validates the names of
   * the table's files and reserves the first ten million write ids for the existing files.
   *
   * @param changes further parameters to set, or to remove if their value is null
   */
  public void makeTransactional(
      TableName name, String user, Map<String, ? extends @Nullable String> changes) {
    // The conversion takes two dependent metastore changes. The first does no harm by itself.
    if (!CatalogOverlay.isActive()) {
      ChangeGate.current().recordAndAuthorize(ChangeStep.UNTRACEABLE);
    }
    removePartitionAccuracyMarks(name);
    alterTable(
        name,
        user,
        table -> {
          Map<String, String> parameters =
              withoutAccuracyMark(withChanges(table.getParameters(), changes));
          parameters
              .keySet()
              .removeAll(
                  List.of(
                      "EXTERNAL", CatalogEditor.TRANSLATED_TO_EXTERNAL, "external.table.purge"));
          parameters.put("transactional", "true");
          parameters.put("transactional_properties", "default");
          table.setParameters(parameters);
          table.setTableType(TableKind.MANAGED_TABLE.name());
        });
  }

  /** Sets the location of one partition. */
  public void setPartitionLocation(TableName name, String user, String partition, String location) {
    alterPartitions(
        name,
        user,
        List.of(partition),
        stored -> {
          stored.getSd().setLocation(location);
          stored.setParameters(withoutAccuracyMark(stored.getParameters()));
        });
  }

  /**
   * Sets the locations of partitions whose directories were moved with all their files.
   *
   * @param locations new location by partition name
   */
  public void relocatePartitions(TableSnapshot table, Map<String, String> locations) {
    List<String> keys = table.partitionColumns().stream().map(Column::name).toList();
    alterPartitions(
        table.name(),
        "",
        List.copyOf(locations.keySet()),
        stored ->
            stored
                .getSd()
                .setLocation(locations.get(PartitionNames.buildName(keys, stored.getValues()))));
  }

  private void alterPartitions(
      TableName name, String user, List<String> partitions, Consumer<Partition> change) {
    if (!partitions.isEmpty()) {
      runAlterCall(
          name,
          "partition. ",
          () ->
              entries.alterPartitions(
                  name,
                  partitions,
                  Optional.empty(),
                  (partition, stored) -> {
                    change.accept(stored);
                    stored.setParameters(withModifyingUserAndTime(stored.getParameters(), user));
                    return true;
                  },
                  stored -> catalog.watch().reportPartitions(name, List.of(), stored)));
    }
  }

  /**
   * Renames a partition, by changing the values of its partition columns.
   *
   * @param values the unescaped value of each partition column; null stands for Hive's default
   *     partition
   * @param location the new location of the partition's files
   */
  public void renamePartition(
      TableSnapshot table,
      PartitionSnapshot partition,
      List<@Nullable String> values,
      String location) {
    TableName name = table.name();
    List<String> after = new ArrayList<>();
    values.forEach(value -> after.add(value == null ? PartitionNames.DEFAULT_PARTITION : value));
    List<String> keys = table.partitionColumns().stream().map(Column::name).toList();
    String renamed = PartitionNames.buildName(keys, values);
    if (sendPartitionRename(table, partition.name(), renamed, after)
        || location.equals(partition.location())) {
      return;
    }
    try {
      // The metastore has set the location already if it moves the partitions of this table.
      translateErrors(
          "partition. ",
          () ->
              entries.alterPartitions(
                  name,
                  List.of(renamed),
                  Optional.empty(),
                  (same, stored) -> {
                    boolean isElsewhere = !location.equals(stored.getSd().getLocation());
                    stored.getSd().setLocation(location);
                    return isElsewhere;
                  },
                  stored -> catalog.watch().reportPartitions(name, List.of(), stored)));
    } catch (NyalaException e) {
      if (e.code() != ErrorCode.OUTCOME_UNKNOWN) {
        List<String> before = PartitionNames.parseValues(partition.name());
        DdlRollback.undo(
            name, e, () -> sendPartitionRename(table, renamed, partition.name(), before));
      }
      throw e;
    }
  }

  /** Gives a partition new values. Returns whether somebody has just set another location. */
  private boolean sendPartitionRename(
      TableSnapshot table, String oldName, String newName, List<String> values) {
    TableName name = table.name();
    Set<String> locations = new HashSet<>();
    runAlterCall(
        name,
        "partition. ",
        () ->
            entries.alterPartitions(
                name,
                List.of(oldName),
                Optional.empty(),
                (same, stored) -> {
                  locations.add(stored.getSd().getLocation());
                  stored.setValues(values);
                  // With the accuracy mark, the metastore would accept this change only from a
                  // transaction with a write id.
                  if (table.has(METASTORE_TRANSACTIONS)) {
                    stored.setParameters(withoutAccuracyMark(stored.getParameters()));
                  }
                  return true;
                },
                stored -> stored.forEach(each -> locations.add(each.getSd().getLocation()))));
    if (locations.isEmpty()) {
      throw new NyalaException(
          ErrorCode.STALE_SNAPSHOT,
          "Another statement has dropped the partition of " + name + " that was to be renamed");
    }
    catalog
        .watch()
        .reportPartitions(
            name,
            List.of(PartitionNames.parseValues(oldName)),
            catalog.partitionsByNames(name, List.of(newName)));
    return locations.size() > 1;
  }

  /**
   * Implements EXCHANGE PARTITION: moves partitions with their directories to another table that
   * has the same columns.
   *
   * @param values selects the partitions to move: the unescaped values of one or more leading
   *     partition columns, by column name
   * @param partition the name of one of these partitions, which is looked up after a lost reply
   */
  public void exchangePartitions(
      TableName from, TableName to, Map<String, String> values, String partition) {
    try {
      runAlterCall(
          from,
          "table. ",
          () ->
              catalog
                  .router()
                  .storeToChange(from, "alter " + from)
                  .exchangePartitions(from, to, values, partition));
    } finally {
      catalog.invalidate(to);
    }
  }

  /** Runs an ALTER call that causes an event, and removes the table from the cache. */
  private void runAlterCall(TableName name, String messagePrefix, Runnable call) {
    try {
      var _ =
          catalog.runExpectingEvent(
              name,
              () -> {
                translateErrors(messagePrefix, call);
                return true;
              });
    } finally {
      catalog.invalidate(name);
    }
  }

  /** {@code messagePrefix} names the kind of object after Hive's words "Unable to alter". */
  private static void translateErrors(String messagePrefix, Runnable call) {
    try {
      call.run();
    } catch (NyalaException e) {
      Throwable cause = e.getCause();
      if (cause instanceof InvalidOperationException
          || cause instanceof InvalidObjectException
          || cause instanceof MetaException) {
        throw HiveErrors.ddlTaskError(
            ErrorCode.ALTER_FAILED, "Unable to alter " + messagePrefix + explain(cause), e);
      }
      throw e;
    }
  }

  /** Explains the write ids that Hive 4 keeps after a drop that has deleted no data. */
  private static String explain(Throwable refusal) {
    String message = String.valueOf(refusal.getMessage());
    return message.contains("_WRITE_ID") && message.matches("(?is).*(duplicate|unique).*")
        ? "The metastore still has the write ids of a dropped table of that name. Use another name, or copy the rows with CREATE TRANSACTIONAL TABLE AS"
        : message;
  }

  /**
   * Returns a copy of {@code parameters} that records the user and the time of the change. If
   * {@code user} is empty, only {@code transient_lastDdlTime} is set.
   */
  private Map<String, String> withModifyingUserAndTime(
      @Nullable Map<String, String> parameters, String user) {
    Map<String, String> stamped = parameters == null ? new HashMap<>() : new HashMap<>(parameters);
    String seconds = Long.toString(clock.instant().getEpochSecond());
    if (!user.isEmpty()) {
      stamped.put("last_modified_by", user);
      stamped.put("last_modified_time", seconds);
    }
    // The metastore recognizes an outdated call by this time, so it must differ after each change.
    stamped.merge(
        "transient_lastDdlTime",
        seconds,
        (old, now) -> isJustAfter(old, now) ? Long.toString(Long.parseLong(old) + 1) : now);
    return stamped;
  }

  /** Returns whether a stored time is at most a minute ahead. A wrong clock must not last. */
  private static boolean isJustAfter(String stored, String now) {
    long ahead = stored.matches("\\d{1,18}") ? Long.parseLong(stored) - Long.parseLong(now) : -1;
    return ahead >= 0 && ahead < 60;
  }
}
