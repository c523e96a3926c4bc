package io.nyala.server.ddl.alter;

import io.nyala.planner.parser.AlterStatement.SetBucketCount;
import io.nyala.planner.parser.AlterStatement.SetBuckets;
import io.nyala.planner.parser.AlterStatement.SetFileFormat;
import io.nyala.planner.parser.AlterStatement.SetSerde;
import io.nyala.planner.parser.AlterStatement.SetSerdeProperties;
import io.nyala.planner.parser.AlterStatement.SetSkew;
import io.nyala.planner.parser.AlterStatement.SetSkewedLocations;
import io.nyala.planner.parser.AlterStatement.UnsetSerdeProperties;
import io.nyala.planner.parser.DefinitionStatement.StorageClause;
import io.nyala.planner.parser.Statement.PartitionKey;
import io.nyala.server.ddl.partition.PartitionSpecs;
import io.nyala.server.ddl.table.AvroSchemaColumns;
import io.nyala.server.ddl.table.TableClauses;
import io.nyala.server.ddl.task.TableChangeCompiler;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.StatementContext;
import io.nyala.server.statement.StatementHandler.TableChangeHandler;
import io.nyala.spi.catalog.BucketSpec;
import io.nyala.spi.catalog.PartitionSnapshot;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.CoordinatorStorage;
import io.nyala.storage.format.FileFormat;
import io.nyala.storage.format.SerdeClasses;
import io.nyala.storage.metastore.edit.TableEditor;
import io.nyala.storage.metastore.model.HiveProperty;
import io.nyala.storage.metastore.model.NewTable;
import io.nyala.storage.metastore.model.StorageDescriptorEditor;
import io.nyala.storage.metastore.model.StorageFormats;
import io.nyala.storage.partition.BucketFileNames;
import io.nyala.storage.snapshot.QuerySnapshot;
import io.nyala.storage.snapshot.TemporaryNames;
import io.nyala.storage.text.TextFiles;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Compiles SET FILEFORMAT, SET SERDE, SERDEPROPERTIES, CLUSTERED BY and SKEWED BY. These statements
 * change only the metadata that tells later statements how to write and read files. Existing files
 * are not rewritten. When a table's format changes, its existing partitions keep their own format.
 */
final class StorageChanges {
  private final CoordinatorStorage coordinatorStorage;
  private final TableEditor editor;
  private final TableChangeCompiler changeCompiler;
  private final PartitionSpecs partitionSpecs;

  StorageChanges(
      CoordinatorStorage coordinatorStorage,
      TableChangeCompiler changeCompiler,
      PartitionSpecs partitionSpecs) {
    this.coordinatorStorage = coordinatorStorage;
    this.editor = coordinatorStorage.tableEditor();
    this.changeCompiler = changeCompiler;
    this.partitionSpecs = partitionSpecs;
  }

  CompiledStatement setBuckets(
      StatementContext context, TableSnapshot table, List<PartitionKey> partition, SetBuckets set) {
    return compileBucketChange(
        context,
        table,
        set.buckets().map(definition -> TableClauses.toBucketSpec(definition, table.columns())));
  }

  CompiledStatement setBucketCount(
      StatementContext context,
      TableSnapshot table,
      List<PartitionKey> partition,
      SetBucketCount set) {
    if (!partition.isEmpty()) {
      return compileStorageEdit(
          context,
          table,
          partition,
          current -> {
            throw new NyalaException(
                ErrorCode.NOT_SUPPORTED,
                "ALTER TABLE … PARTITION … INTO n BUCKETS is not supported. To change the bucket"
                    + " count of the table, remove the PARTITION clause");
          });
    }
    BucketSpec current =
        table
            .buckets()
            .orElseThrow(
                () ->
                    HiveErrors.ddlTaskError(
                        ErrorCode.SEMANTIC_ERROR,
                        "Table "
                            + table.name()
                            + " has no buckets; use CLUSTERED BY (…) INTO n BUCKETS"));
    return compileBucketChange(context, table, Optional.of(current.withCount(set.count())));
  }

  CompiledStatement setSerdeProperties(
      StatementContext context,
      TableSnapshot table,
      List<PartitionKey> partition,
      SetSerdeProperties set) {
    return compileStorageEdit(
        context,
        table,
        partition,
        current -> {
          Map<String, String> properties =
              AvroSchemaColumns.authorizeSchemaUrl(context, set.properties());
          requireSupportedProperties(table, current, properties);
          return edits -> edits.addSerdeProperties(properties);
        });
  }

  CompiledStatement unsetSerdeProperties(
      StatementContext context,
      TableSnapshot table,
      List<PartitionKey> partition,
      UnsetSerdeProperties unset) {
    return compileStorageEdit(
        context, table, partition, current -> edits -> edits.removeSerdeProperties(unset.keys()));
  }

  CompiledStatement setSerde(
      StatementContext context, TableSnapshot table, List<PartitionKey> partition, SetSerde set) {
    return compileStorageEdit(
        context,
        table,
        partition,
        current -> {
          requireNotOrc(
              current,
              "Changing SerDe (from OrcSerde) is not supported for table "
                  + table.name()
                  + ". File format may be incompatible"
                  + ". To use another SerDe, copy the rows into a new table");
          StorageFormat format = formatWithSerde(current, set);
          Map<String, String> properties =
              AvroSchemaColumns.authorizeSchemaUrl(context, set.properties());
          requireSupportedProperties(table, format, properties);
          return edits -> edits.setSerde(format.serdeLibrary(), properties);
        });
  }

  CompiledStatement setFileFormat(
      StatementContext context,
      TableSnapshot table,
      List<PartitionKey> partition,
      SetFileFormat set) {
    return compileStorageEdit(
        context,
        table,
        partition,
        current -> {
          StorageFormat requestedFormat = requestedFormat(set.storage());
          StorageFormat format =
              requestedFormat.withTableParameters(
                  AvroSchemaColumns.authorizeSchemaUrl(context, requestedFormat.serdeProperties()));
          if (format.kind() != StorageFormat.Kind.ORC) {
            requireNotOrc(
                current,
                "Changing file format (from ORC) is not supported for table "
                    + table.name()
                    + ". To use another format, copy the rows into a new table");
          }
          return edits -> edits.setFormat(format);
        });
  }

  CompiledStatement setSkew(
      StatementContext context, TableSnapshot table, List<PartitionKey> partition, SetSkew set) {
    return compileStorageEdit(
        context,
        table,
        partition,
        current -> {
          NewTable.Skew skew = TableClauses.toSkew(set, table.columns());
          return edits -> edits.setSkew(skew.columns(), skew.values(), false);
        });
  }

  CompiledStatement setSkewedLocations(
      StatementContext context,
      TableSnapshot table,
      List<PartitionKey> partition,
      SetSkewedLocations set) {
    return compileStorageEdit(
        context,
        table,
        partition,
        current -> {
          Map<List<String>, String> locations = authorizeSkewedLocations(context, set);
          return edits -> edits.addSkewedLocations(locations);
        });
  }

  /**
   * Returns a handler that changes how a table or a partition is stored. Use this method only for
   * edits that need no validation.
   */
  <C> TableChangeHandler<C> handlerFor(Consumer<StorageDescriptorEditor> edit) {
    return (context, table, partition, change) ->
        compileStorageEdit(context, table, partition, current -> edit);
  }

  /**
   * Compiles a change of the storage descriptor of a table or partition.
   *
   * @param change receives the current storage format, validates the statement against that format,
   *     and returns the edit to apply
   */
  private CompiledStatement compileStorageEdit(
      StatementContext context,
      TableSnapshot table,
      List<PartitionKey> keys,
      Function<StorageFormat, Consumer<StorageDescriptorEditor>> change) {
    Optional<PartitionSnapshot> partition =
        keys.isEmpty()
            ? Optional.empty()
            : Optional.of(partitionSpecs.requirePartition(context, table, keys));
    Consumer<StorageDescriptorEditor> edit =
        change.apply(partition.map(PartitionSnapshot::storage).orElse(table.storage()));
    List<String> names = partition.map(PartitionSnapshot::name).map(List::of).orElse(List.of());
    return changeCompiler.withExclusiveLock(
        context,
        table,
        () ->
            editor
                .withAuthorizedSnapshot(table)
                .alterStorage(
                    table.name(),
                    context.user(),
                    names,
                    descriptor -> edit.accept(new StorageDescriptorEditor(descriptor))));
  }

  private static void requireSupportedProperties(
      TableSnapshot table, StorageFormat format, Map<String, String> properties) {
    HiveProperty.requireSupported(table.name(), properties);
    TextFiles.requireSupportedProperties(
        format.withTableParameters(properties).withTableParameters(table.parameters()));
  }

  /**
   * Authorizes and returns the locations of SET SKEWED LOCATION. Each location is the directory for
   * the rows that have one of the frequent values listed in SKEWED BY. Hive reads those rows from
   * there instead of the table's own directories. Nyala stores the locations for Hive but does not
   * read from them.
   */
  private static Map<List<String>, String> authorizeSkewedLocations(
      StatementContext context, SetSkewedLocations set) {
    Map<List<String>, String> locations = new HashMap<>();
    set.locations()
        .forEach(
            (values, location) -> {
              if (!location.contains(":")) {
                throw HiveErrors.semanticError(
                    location
                        + " is not absolute or has no scheme information. Please specify a"
                        + " complete absolute uri with scheme information.");
              }
              locations.put(values, context.authorizeLocation(location));
            });
    return locations;
  }

  private static void requireNotOrc(StorageFormat current, String message) {
    if (StorageFormats.kindOfFiles(current) == StorageFormat.Kind.ORC) {
      throw HiveErrors.ddlTaskError(ErrorCode.SEMANTIC_ERROR, message);
    }
  }

  /**
   * Returns the storage format that results from SET SERDE. SET SERDE keeps the input and output
   * formats, so the new SerDe must read the same kind of files as the old SerDe.
   */
  private static StorageFormat formatWithSerde(StorageFormat current, SetSerde set) {
    return switch (set.serde()) {
      case SerdeClasses.OPEN_CSV_SERDE -> StorageFormats.csv(set.properties());
      case SerdeClasses.LAZY_SIMPLE_SERDE -> StorageFormats.text(set.properties());
      default ->
          FileFormat.ofSerde(set.serde(), Optional.of(current.inputFormat()))
              .orElseThrow(
                  () ->
                      new NyalaException(
                          ErrorCode.NOT_SUPPORTED,
                          "SET SERDE '"
                              + set.serde()
                              + "' is not supported for the input format "
                              + current.inputFormat()
                              + "; use SET FILEFORMAT"))
              .toStorageFormat(current.serdeProperties());
    };
  }

  private static StorageFormat requestedFormat(StorageClause clause) {
    String name = clause.fileFormat().orElse("");
    if (clause.fileFormat().isPresent() && FileFormat.fromKeyword(name).isEmpty()) {
      throw HiveErrors.semanticError(
          "Unrecognized file format in STORED AS clause: '" + name + "'");
    }
    return TableClauses.toStorageFormat(clause);
  }

  /**
   * Changes the buckets of a table. Queries skip files by the bucket number in the file name
   * (bucket pruning). After the change, the numbers in existing file names still refer to the old
   * buckets. If the table has files, this method therefore sets a table parameter that disables
   * bucket pruning.
   */
  private CompiledStatement compileBucketChange(
      StatementContext context, TableSnapshot table, Optional<BucketSpec> buckets) {
    return changeCompiler.withExclusiveLock(
        context,
        table,
        () -> {
          if (!hasNoFiles(table, context.hdfsUser(table.name()))) {
            Map<String, @Nullable String> bucketsAlteredParameter = new HashMap<>();
            bucketsAlteredParameter.put(BucketFileNames.BUCKETS_ALTERED_PARAMETER, "true");
            editor.alterParameters(table.name(), context.user(), bucketsAlteredParameter);
          }
          editor.alterStorage(
              table.name(),
              context.user(),
              List.of(),
              descriptor -> new StorageDescriptorEditor(descriptor).setBuckets(buckets));
        });
  }

  private boolean hasNoFiles(TableSnapshot table, String hdfsUser) {
    coordinatorStorage.catalog().invalidate(table);
    QuerySnapshot snapshot =
        coordinatorStorage.catalog().openSnapshot(TemporaryNames.INTERNAL, hdfsUser);
    try {
      return snapshot.files(table, snapshot.partitions(table)).stream().allMatch(List::isEmpty);
    } finally {
      snapshot.endReadTransaction();
    }
  }
}
