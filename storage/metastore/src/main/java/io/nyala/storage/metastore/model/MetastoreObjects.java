package io.nyala.storage.metastore.model;

import static java.util.Objects.requireNonNullElse;

import io.nyala.spi.catalog.BucketSpec;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.DefaultPartition;
import io.nyala.spi.catalog.ForeignObjects;
import io.nyala.spi.catalog.Materialization;
import io.nyala.spi.catalog.OwnSerdeProperties;
import io.nyala.spi.catalog.PartitionSnapshot;
import io.nyala.spi.catalog.SparkProperties;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.TableKind;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.TableTraits;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TypeNameParser;
import io.nyala.storage.format.SerdeClasses;
import io.nyala.storage.partition.BucketFileNames;
import io.nyala.storage.partition.BucketVerification;
import io.nyala.storage.partition.PartitionNames;
import io.nyala.storage.partition.PartitionValues;
import io.nyala.storage.rcfile.RcFileTypeChanges;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.apache.commons.lang3.math.NumberUtils;
import org.apache.hadoop.hive.metastore.api.CreationMetadata;
import org.apache.hadoop.hive.metastore.api.Database;
import org.apache.hadoop.hive.metastore.api.DatabaseType;
import org.apache.hadoop.hive.metastore.api.FieldSchema;
import org.apache.hadoop.hive.metastore.api.Order;
import org.apache.hadoop.hive.metastore.api.Partition;
import org.apache.hadoop.hive.metastore.api.PrincipalType;
import org.apache.hadoop.hive.metastore.api.StorageDescriptor;
import org.apache.hadoop.hive.metastore.api.Table;
import org.jspecify.annotations.Nullable;

/**
 * Translates the metastore's tables and partitions into the types of {@code io.nyala.spi.catalog},
 * and new tables into the metastore's objects.
 */
public final class MetastoreObjects {
  /** The text of the view that holds a dropped table's name for a moment. It is no valid query. */
  public static final String PLACEHOLDER_TEXT = "Nyala has dropped this table";

  private MetastoreObjects() {}

  public static boolean isPlaceholder(Table table) {
    return PLACEHOLDER_TEXT.equals(table.getViewOriginalText());
  }

  /** Converts the metastore's database object into a {@link DatabaseInfo}. */
  public static DatabaseInfo toDatabaseInfo(Database database) {
    boolean isRemote = database.getType() == DatabaseType.REMOTE;
    return new DatabaseInfo(
        database.getName(),
        requireNonNullElse(database.getDescription(), ""),
        requireNonNullElse(database.getLocationUri(), ""),
        requireNonNullElse(database.getManagedLocationUri(), ""),
        requireNonNullElse(database.getOwnerName(), ""),
        database.getOwnerType() == null ? "USER" : database.getOwnerType().name(),
        StorageFormats.withoutNullEntries(database.getParameters()),
        isRemote
            ? requireNonNullElse(database.getConnector_name(), "").toLowerCase(Locale.ROOT)
            : "",
        isRemote ? requireNonNullElse(database.getRemote_dbname(), database.getName()) : "");
  }

  /**
   * Converts a table of the metastore into a snapshot with the given id. Only Hive's rules classify
   * it, so the table of any other format is foreign.
   */
  public static TableSnapshot table(Table table, long snapshotId) {
    StorageDescriptor descriptor = table.getSd();
    Map<String, String> parameters = StorageFormats.storedProperties(table.getParameters());
    StorageFormat storage = StorageFormats.of(descriptor, parameters);
    TableKind kind = parseTableKind(table.getTableType());
    TableSnapshot stored =
        ForeignObjects.classify(
            new TableSnapshot(
                nameOf(table),
                kind,
                table.getOwner() == null ? "" : table.getOwner(),
                descriptor.getLocation() == null ? "" : descriptor.getLocation(),
                storage,
                toColumns(
                    descriptor.getCols(),
                    SerdeClasses.rowKindOf(storage) == StorageFormat.Kind.CSV),
                toColumns(table.getPartitionKeys(), false),
                toBucketSpec(descriptor, parameters),
                parameters,
                Optional.ofNullable(table.getViewExpandedText()).filter(text -> !text.isEmpty()),
                materializationOf(table),
                snapshotId,
                TableTraits.ofHive(kind, parameters)));
    return SparkDefinitions.complete(stored, table);
  }

  /** Returns the properties that only a materialized view has; empty for any other table. */
  public static Optional<Materialization> materializationOf(Table table) {
    if (parseTableKind(table.getTableType()) != TableKind.MATERIALIZED_VIEW) {
      return Optional.empty();
    }
    CreationMetadata metadata = table.getCreationMetadata();
    List<TableName> sources = new ArrayList<>();
    if (metadata != null && metadata.getTablesUsed() != null) {
      for (String qualifiedName : metadata.getTablesUsed()) {
        int dot = qualifiedName.lastIndexOf('.');
        int database = qualifiedName.lastIndexOf('.', dot - 1) + 1;
        sources.add(
            new TableName(
                qualifiedName.substring(database, dot), qualifiedName.substring(dot + 1)));
      }
    }
    sources.sort(Comparator.comparing(TableName::toString));
    Optional<Materialization.Build> build =
        Optional.ofNullable(table.getParameters())
            .map(all -> all.get(Materialization.BUILD_PARAMETER))
            .flatMap(Materialization.Build::decode);
    return Optional.of(
        new Materialization(
            table.getViewOriginalText() == null ? "" : table.getViewOriginalText(),
            table.isRewriteEnabled(),
            build.map(found -> found.sources().tables()).orElse(sources),
            build));
  }

  public static TableName nameOf(Table table) {
    return new TableName(table.getDbName(), table.getTableName());
  }

  /** Returns the kind for one of the metastore's table types. An unknown type counts as managed. */
  public static TableKind parseTableKind(@Nullable String type) {
    return switch (String.valueOf(type)) {
      case "EXTERNAL_TABLE", "VIRTUAL_VIEW", "MATERIALIZED_VIEW" -> TableKind.valueOf(type);
      default -> TableKind.MANAGED_TABLE;
    };
  }

  /**
   * Converts the metastore's columns. If {@code allStrings} is true, every column gets the type
   * STRING, whatever its declared type is.
   */
  static List<Column> toColumns(List<FieldSchema> fields, boolean allStrings) {
    List<Column> columns = new ArrayList<>();
    for (FieldSchema field : requireNonNullElse(fields, List.<FieldSchema>of())) {
      DataType type = allStrings ? DataType.STRING : TypeNameParser.parse(field.getType());
      String comment = requireNonNullElse(field.getComment(), "");
      columns.add(new Column(field.getName().toLowerCase(Locale.ROOT), type, comment));
    }
    return columns;
  }

  private static Optional<BucketSpec> toBucketSpec(
      StorageDescriptor descriptor, Map<String, String> parameters) {
    if (descriptor.getNumBuckets() <= 0 || descriptor.getBucketColsSize() == 0) {
      return Optional.empty();
    }
    List<BucketSpec.SortColumn> sortColumns = new ArrayList<>();
    if (descriptor.getSortCols() != null) {
      for (Order order : descriptor.getSortCols()) {
        sortColumns.add(
            new BucketSpec.SortColumn(
                order.getCol().toLowerCase(Locale.ROOT), order.getOrder() == 0));
      }
    }
    List<String> bucketColumns =
        descriptor.getBucketCols().stream().map(column -> column.toLowerCase(Locale.ROOT)).toList();
    int version = NumberUtils.toInt(parameters.getOrDefault("bucketing_version", "1"), 0);
    return Optional.of(
        new BucketSpec(bucketColumns, sortColumns, descriptor.getNumBuckets(), version));
  }

  /**
   * Converts a partition of the metastore into a snapshot. If the partition has the same storage
   * format as the table, both snapshots share one {@link StorageFormat} object.
   *
   * @throws NyalaException STALE_SNAPSHOT if partition values are missing. That happens while the
   *     partition is being dropped, because the metastore deletes the values first
   */
  public static PartitionSnapshot toPartitionSnapshot(TableSnapshot table, Partition partition) {
    if (partition.getValuesSize() < table.partitionColumns().size()) {
      throw new NyalaException(
          ErrorCode.STALE_SNAPSHOT,
          "Partitions of " + table.name() + " are being dropped; try again");
    }
    List<Literal> literals = new ArrayList<>();
    List<String> keys = new ArrayList<>();
    for (int i = 0; i < table.partitionColumns().size(); i++) {
      Column key = table.partitionColumns().get(i);
      keys.add(key.name());
      literals.add(partitionValue(table, key, partition.getValues().get(i)));
    }
    // The partition of a view has no files, and Hive stores it without a storage descriptor.
    return new PartitionSnapshot(
        PartitionNames.buildName(keys, partition.getValues()),
        literals,
        table.isView() ? "" : partition.getSd().getLocation(),
        table.isView() ? table.storage() : formatOf(partition, table),
        partitionParameters(table, partition));
  }

  private static StorageFormat formatOf(Partition partition, TableSnapshot table) {
    StorageFormat storage =
        SparkProperties.hasOwnLayout(table)
            ? table.storage()
            : StorageFormats.of(partition.getSd(), table.parameters());
    if (RcFileTypeChanges.isBinaryColumnar(storage)) {
      List<Column> partitionColumns = toColumns(partition.getSd().getCols(), false);
      storage = RcFileTypeChanges.markChangedColumns(storage, partitionColumns, table.columns());
    } else if (SerdeClasses.rowKindOf(storage) == StorageFormat.Kind.JSON
        && partition.getSd().isSetCols()
        && table.isReadByHiveRules()) {
      storage =
          storage.withTableParameters(
              OwnSerdeProperties.marksOfRenames(
                  partition.getSd().getCols().stream()
                      .map(column -> column.getName().toLowerCase(Locale.ROOT))
                      .toList(),
                  table.columns().stream().map(Column::name).toList()));
    }
    storage = withMarksOfPadding(storage, partition.getSd(), table);
    return storage.equals(table.storage()) ? table.storage() : storage;
  }

  /** The files of these formats do not record that a text is a padded CHAR. */
  private static StorageFormat withMarksOfPadding(
      StorageFormat format, StorageDescriptor own, TableSnapshot table) {
    boolean isPadded =
        switch (SerdeClasses.rowKindOf(format)) {
          case TEXT, JSON, SEQUENCE, RCFILE -> table.isReadByHiveRules();
          default -> false;
        };
    StorageFormat marked = format;
    for (int i = 0; isPadded && i < Math.min(own.getColsSize(), table.columns().size()); i++) {
      String type = own.getCols().get(i).getType();
      if (type.startsWith("char(") && TypeNameParser.parse(type) instanceof DataType.CharType old) {
        marked =
            marked.withTableParameters(
                OwnSerdeProperties.markOfPadding(i, old.length(), table.columns().get(i).type()));
      }
    }
    return marked;
  }

  /**
   * Returns the partition's parameters, plus the marker {@code BUCKETS_ALTERED} if its bucketing
   * differs from the table's current bucketing, or the parameter of {@link BucketVerification}.
   */
  private static Map<String, String> partitionParameters(TableSnapshot table, Partition partition) {
    Map<String, String> parameters = StorageFormats.withoutNullEntries(partition.getParameters());
    if (partition.isSetSd()
        && partition.getSd().isSetSkewedInfo()
        && partition.getSd().getSkewedInfo().getSkewedColValueLocationMapsSize() > 0) {
      parameters.put(PartitionSnapshot.SKEWED_PARAMETER, "true");
    }
    if (table.buckets().isPresent()) {
      if (!hasSameBucketing(table.buckets().get(), partition.getSd())) {
        parameters.put(BucketFileNames.BUCKETS_ALTERED_PARAMETER, "true");
      }
      BucketVerification.ofPartition(table, partition.getCreateTime())
          .ifPresent(definition -> parameters.put(BucketVerification.PARAMETER, definition));
    }
    return parameters;
  }

  private static boolean hasSameBucketing(BucketSpec buckets, StorageDescriptor descriptor) {
    List<String> columns = descriptor.getBucketCols();
    return descriptor.getNumBuckets() == buckets.count()
        && columns != null
        && columns.stream()
            .map(column -> column.toLowerCase(Locale.ROOT))
            .toList()
            .equals(buckets.columns());
  }

  /** Represents a whole unpartitioned table as one partition with an empty name. */
  public static PartitionSnapshot asSinglePartition(TableSnapshot table) {
    return new PartitionSnapshot(
        "", List.of(), table.location(), table.storage(), table.parameters());
  }

  /**
   * Builds the metastore's object for a new table or materialized view. Do not use this method for
   * ordinary views, which store no rows.
   */
  public static Table toMetastoreTable(
      NewTable newTable, TableKind kind, Map<String, String> parameters) {
    StorageDescriptor storage = StorageFormats.toStorageDescriptor(newTable.storage());
    storage.setCols(toFieldSchemas(newTable.columns()));
    newTable.location().ifPresent(storage::setLocation);
    StorageDescriptorEditor editor = new StorageDescriptorEditor(storage);
    editor.setBuckets(newTable.buckets());
    newTable.skew().ifPresent(skew -> editor.setSkew(skew.columns(), skew.values(), false));
    return table(
        newTable.name(),
        newTable.owner(),
        kind,
        storage,
        toFieldSchemas(newTable.partitionColumns()),
        parameters);
  }

  /** Builds the object that DESCRIBE prints for a table that the metastore does not store. */
  public static Table forDisplay(TableSnapshot table) {
    StorageDescriptor storage = StorageFormats.toStorageDescriptor(table.storage());
    storage.setCols(toFieldSchemas(table.columns()));
    storage.setLocation(table.location().isEmpty() ? null : table.location());
    List<FieldSchema> keys = toFieldSchemas(table.partitionColumns());
    return table(table.name(), table.owner(), table.kind(), storage, keys, table.parameters());
  }

  /** Builds the object that DESCRIBE prints for a partition that the metastore does not store. */
  public static Partition forDisplay(TableSnapshot table, String name) {
    StorageDescriptor storage = forDisplay(table).getSd();
    storage.setLocation(table.location() + "/" + name);
    TableName tableName = table.name();
    return new Partition(
        PartitionNames.parseValues(name),
        tableName.database(),
        tableName.table(),
        0,
        0,
        storage,
        Map.of());
  }

  /** Builds the metastore's object for a table or view of any kind. */
  public static Table table(
      TableName name,
      String owner,
      TableKind kind,
      StorageDescriptor storage,
      List<FieldSchema> partitionColumns,
      Map<String, String> parameters) {
    Table table = new Table();
    table.setCatName("hive");
    table.setDbName(name.database());
    table.setTableName(name.table());
    table.setOwner(owner);
    table.setOwnerType(PrincipalType.USER);
    table.setTableType(kind.name());
    table.setSd(storage);
    table.setPartitionKeys(partitionColumns);
    table.setParameters(parameters);
    return table;
  }

  /** Translates columns into the metastore's form. */
  public static List<FieldSchema> toFieldSchemas(List<Column> columns) {
    List<FieldSchema> fields = new ArrayList<>();
    for (Column column : columns) {
      String comment = column.comment().isEmpty() ? null : column.comment();
      fields.add(new FieldSchema(column.name(), column.type().hiveName(), comment));
    }
    return fields;
  }

  /** Parses a partition's key. Spark reads the default partition's as NULL, even if it is text. */
  public static Literal partitionValue(TableSnapshot table, Column key, String text) {
    Literal value = PartitionValues.parse(key.type(), text);
    return SparkProperties.hasSparkFiles(table) ? DefaultPartition.withNullForName(value) : value;
  }
}
