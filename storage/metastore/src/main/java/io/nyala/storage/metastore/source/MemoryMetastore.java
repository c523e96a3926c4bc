package io.nyala.storage.metastore.source;

import static io.nyala.storage.metastore.model.MetastoreObjects.nameOf;

import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.metastore.model.Constraint;
import io.nyala.storage.metastore.store.AlterOptions;
import io.nyala.storage.metastore.store.CatalogChangeTracer;
import io.nyala.storage.metastore.store.MetastoreErrors;
import io.nyala.storage.metastore.store.TableStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.hadoop.hive.metastore.api.AggrStats;
import org.apache.hadoop.hive.metastore.api.AlreadyExistsException;
import org.apache.hadoop.hive.metastore.api.ColumnStatistics;
import org.apache.hadoop.hive.metastore.api.ColumnStatisticsObj;
import org.apache.hadoop.hive.metastore.api.FieldSchema;
import org.apache.hadoop.hive.metastore.api.NoSuchObjectException;
import org.apache.hadoop.hive.metastore.api.Partition;
import org.apache.hadoop.hive.metastore.api.Table;
import org.apache.thrift.TException;

/**
 * Keeps tables with their partitions, constraints and table-level statistics in memory. A subclass
 * decides which tables exist, and what a change means for their files. Thread-safe: all state is
 * guarded by this object.
 */
public abstract class MemoryMetastore implements TableStore {
  abstract Optional<MemoryTable> find(TableName name);

  /** Adds a table whose name is free. */
  abstract void add(TableName name, Table table);

  /** Gives a table another definition, and possibly another name. */
  abstract void replace(TableName name, MemoryTable table, Table definition, AlterOptions options);

  /**
   * Precedes the change of a part of a table, and may refuse it.
   *
   * @param part the name of a partition, or of another part
   */
  abstract void beforeStoring(MemoryTable table, String part, Object value);

  /** Follows the change or drop of partitions. */
  void afterPartitionChange(MemoryTable table, List<Partition> losingFiles) {}

  /** Returns the error for something that needs the real metastore. */
  abstract NyalaException unsupported(String operation);

  /** Returns a table that the caller is about to change. */
  MemoryTable toChange(TableName name) {
    return require(name).markChanged();
  }

  final MemoryTable require(TableName name) {
    return find(name)
        .orElseThrow(() -> error(new NoSuchObjectException(shown(name) + " table not found")));
  }

  private static String shown(TableName name) {
    return TemporaryMetastore.isTemporary(name) ? name.table() : name.toString();
  }

  /** Returns the error of a metastore that answers with an exception. */
  static NyalaException error(TException answer) {
    return MetastoreErrors.translate("change a table in memory", answer);
  }

  static boolean ownsFiles(Table table) {
    return !"EXTERNAL_TABLE".equals(table.getTableType())
        || "true".equalsIgnoreCase(table.getParameters().get("external.table.purge"));
  }

  @Override
  public synchronized Optional<Table> table(TableName name) {
    return find(name)
        .map(found -> found.definition.deepCopy())
        .filter(found -> nameOf(found).equals(name));
  }

  @Override
  public synchronized void createTable(Table table) {
    TableName name = nameOf(table);
    if (find(name).isPresent()) {
      throw error(new AlreadyExistsException("Table hive." + shown(name) + " already exists"));
    }
    // The stamp also shows that Spark has not created the table.
    var _ = CatalogChangeTracer.stampNewTable(table);
    Table created = table.deepCopy();
    created.setTemporary(TemporaryMetastore.isTemporary(name));
    add(name, created);
  }

  /** Runs the edit without this store's lock, because the edit may read the catalog. */
  @Override
  public Optional<Table> alterTable(TableName name, AlterOptions options, Predicate<Table> edit) {
    Table before = table(name).orElseThrow(() -> HiveErrors.tableNotFound(name));
    Table edited = before.deepCopy();
    if (!edit.test(edited)) {
      return Optional.empty();
    }
    var _ = options.describe().apply(before, edited);
    synchronized (this) {
      MemoryTable table = toChange(name);
      replace(name, table, edited.deepCopy(), options);
      List<FieldSchema> columns = edited.getSd().getCols();
      if (options.flags().contains(AlterOptions.Flag.CASCADE)
          && !columns.equals(before.getSd().getCols())) {
        List<Partition> partitions = table.partitions(List.copyOf(table.partitions.keySet()));
        partitions.forEach(partition -> partition.getSd().setCols(columns));
        put(table, partitions);
      }
    }
    return Optional.of(edited);
  }

  @Override
  public List<FieldSchema> serdeColumns(TableName table) {
    throw unsupported("the columns of a serde");
  }

  @Override
  public synchronized List<String> partitionNames(TableName table) {
    return require(table).partitionNames();
  }

  @Override
  public synchronized List<Partition> partitions(TableName table, List<String> names) {
    return require(table).partitions(names);
  }

  @Override
  public synchronized void addPartitions(
      TableName table, List<Partition> partitions, String firstName) {
    for (String existing : existingNames(require(table), partitions)) {
      throw error(new AlreadyExistsException("Partition already exists: " + existing));
    }
    put(toChange(table), partitions);
  }

  @Override
  public synchronized List<Partition> addMissingPartitions(
      TableName name, List<Partition> partitions, boolean wantsResult) {
    MemoryTable table = toChange(name);
    Set<String> taken = existingNames(table, partitions);
    List<Partition> missing = partitions.stream().filter(p -> taken.add(table.nameOf(p))).toList();
    put(table, missing);
    return missing;
  }

  private static Set<String> existingNames(MemoryTable table, List<Partition> partitions) {
    return table.partitions(partitions.stream().map(table::nameOf).toList()).stream()
        .map(table::nameOf)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private void put(MemoryTable table, List<Partition> partitions) {
    partitions.forEach(each -> beforeStoring(table, table.nameOf(each), each));
    partitions.forEach(each -> table.partitions.put(table.nameOf(each), each.deepCopy()));
  }

  @Override
  public synchronized List<Partition> alterPartitions(
      TableName name,
      List<String> names,
      Optional<AlterOptions.TransactionalWrite> write,
      Predicate<Partition> edit) {
    List<Partition> edited = new ArrayList<>();
    for (Partition partition : partitions(name, names)) {
      String oldName = require(name).nameOf(partition);
      if (edit.test(partition)) {
        edited.add(partition);
        if (!oldName.equals(require(name).nameOf(partition))) {
          removeRenamedPartition(name, oldName);
        }
      }
    }
    if (!edited.isEmpty()) {
      MemoryTable table = toChange(name);
      put(table, edited);
      afterPartitionChange(table, List.of());
    }
    return edited;
  }

  void removeRenamedPartition(TableName table, String oldName) {
    dropPartitions(table, List.of(oldName), false);
  }

  @Override
  public synchronized void dropPartitions(TableName name, List<String> names, boolean deleteData) {
    MemoryTable table = toChange(name);
    List<Partition> dropped = new ArrayList<>();
    for (String partition : names) {
      beforeStoring(table, partition, "");
      table.removePartition(partition).ifPresent(dropped::add);
    }
    afterPartitionChange(table, deleteData && ownsFiles(table.definition) ? dropped : List.of());
  }

  @Override
  public void exchangePartitions(
      TableName from, TableName to, Map<String, String> values, String firstName) {
    throw unsupported("EXCHANGE PARTITION");
  }

  @Override
  public synchronized List<ColumnStatisticsObj> tableStatistics(
      TableName table, List<String> columns) {
    return columns.stream().map(require(table).statistics::get).filter(Objects::nonNull).toList();
  }

  @Override
  public Map<String, List<ColumnStatisticsObj>> partitionStatistics(
      TableName table, List<String> partitions, List<String> columns) {
    return Map.of();
  }

  @Override
  public AggrStats mergedStatistics(
      TableName table, List<String> partitions, List<String> columns) {
    return new AggrStats(List.of(), 0);
  }

  @Override
  public synchronized void storeStatistics(TableName name, ColumnStatistics statistics) {
    if (statistics.getStatsDesc().isIsTblLevel()) {
      MemoryTable table = toChange(name);
      beforeStoring(table, "statistics", statistics);
      statistics.getStatsObj().forEach(each -> table.statistics.put(each.getColName(), each));
    }
  }

  @Override
  public boolean tryStoreStatistics(TableName table, List<ColumnStatistics> statistics) {
    statistics.forEach(each -> storeStatistics(table, each));
    return true;
  }

  @Override
  public synchronized void deleteStatistics(TableName table, String partition) {
    if (partition.isEmpty() && find(table).isPresent()) {
      toChange(table).statistics.clear();
    }
  }

  @Override
  public synchronized List<Constraint> constraints(TableName table) {
    return find(table).map(MemoryTable::constraints).orElse(List.of());
  }

  @Override
  public synchronized void addConstraint(TableName table, Constraint constraint) {
    List<Constraint> all = new ArrayList<>(constraints(table));
    List<String> names = all.stream().map(Constraint::name).toList();
    int number = names.size();
    while (names.contains(constraint.kind() + "_" + number)) {
      number++;
    }
    all.add(
        constraint.name().isEmpty()
            ? constraint.withName(constraint.kind() + "_" + number)
            : constraint);
    setConstraints(toChange(table), all);
  }

  @Override
  public synchronized void dropConstraint(TableName table, String name) {
    List<Constraint> all = new ArrayList<>(constraints(table));
    if (!all.removeIf(each -> each.name().equals(name))) {
      throw error(new NoSuchObjectException("The constraint: " + name + " does not exist"));
    }
    setConstraints(toChange(table), all);
  }

  private void setConstraints(MemoryTable table, List<Constraint> constraints) {
    beforeStoring(table, "constraints", constraints);
    table.constraints = List.copyOf(constraints);
  }
}
