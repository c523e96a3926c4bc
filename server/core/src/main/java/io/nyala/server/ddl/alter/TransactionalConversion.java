package io.nyala.server.ddl.alter;

import static io.nyala.spi.catalog.TableCapability.METASTORE_TRANSACTIONS;

import io.nyala.server.ddl.table.TransactionalTypeChooser;
import io.nyala.server.ddl.task.DdlErrors;
import io.nyala.server.ddl.task.TableChangeCompiler;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.StatementContext;
import io.nyala.spi.catalog.PartitionSnapshot;
import io.nyala.spi.catalog.TableKind;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.TransactionalType;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.AccessAction;
import io.nyala.storage.commit.DirectoryMoves;
import io.nyala.storage.config.WriteConfig;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.metastore.edit.TableEditor;
import io.nyala.storage.metastore.source.TemporaryMetastore;
import io.nyala.storage.partition.BucketFileNames;
import io.nyala.storage.partition.DataFile;
import io.nyala.storage.snapshot.Catalog;
import io.nyala.storage.snapshot.QuerySnapshot;
import io.nyala.storage.snapshot.TemporaryNames;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.hadoop.fs.Path;
import org.jspecify.annotations.Nullable;

/**
 * Converts a non-transactional ORC table into a full ACID table, for SET TBLPROPERTIES
 * ('transactional'='true'). No row is copied. The existing files stay in their directories, and
 * Hive calls them "original" files. Original files store no ACID row ids, so readers derive the ids
 * from the order of the file names.
 *
 * <p>The metastore converts a table only if all file names follow Hive's naming scheme (such as
 * {@code 000000_0}), so files with other names are renamed first. After each rename, the table is
 * still a valid non-transactional table, so the renames need not be undone after a failure.
 */
record TransactionalConversion(
    Catalog catalog,
    TableEditor tableEditor,
    DirectoryMoves directoryMoves,
    HdfsAccess serviceHdfs,
    TableChangeCompiler changeCompiler) {
  /** The file names that the metastore's TransactionalValidationListener accepts. */
  private static final Pattern HIVE_FILE_NAME =
      Pattern.compile("\\d{1,9}_\\d{1,6}(_copy_\\d{1,6})?");

  /** The maximum number of buckets. An ACID row id has 12 bits for the bucket number. */
  private static final int MAX_BUCKETS = 4_096;

  /**
   * Compiles a conversion. The user needs the UPDATE privilege on the table and the SELECT
   * privilege on all columns. UPDATE is needed because the conversion renames files. SELECT is
   * needed because error messages can contain partition names, which reveal column values.
   *
   * @param properties all properties that the statement changes
   */
  CompiledStatement compile(
      StatementContext context,
      TableSnapshot table,
      TransactionalType requestedType,
      Map<String, @Nullable String> properties) {
    if (TemporaryMetastore.isTemporary(table.name())) {
      throw TransactionalTypeChooser.transactionalTemporaryTableError(table.name());
    }
    if (table.isView() || table.isMaterializedView()) {
      throw TransactionalTypeChooser.transactionalViewError(table.name());
    }
    context.require(AccessAction.UPDATE, table.name());
    context.requireOnAllColumns(AccessAction.SELECT, table);
    context.snapshot().requireWritable(table);
    String externalProperty = properties.get("EXTERNAL");
    if (externalProperty == null
        ? table.kind() == TableKind.EXTERNAL_TABLE
        : !externalProperty.equalsIgnoreCase("false")) {
      throw TransactionalTypeChooser.transactionalExternalTableError(
          table.name(), "also set 'EXTERNAL'='FALSE'");
    }
    if (requestedType == TransactionalType.INSERT_ONLY) {
      throw notConvertibleError(
          table, "an existing table can become a full ACID table, but not an insert-only table");
    }
    return changeCompiler
        .withExclusiveLock(context, table, () -> convert(context, table, properties))
        .rehearsedAs(() -> {
          requireFullAcidFormat(table);
          tableEditor.makeTransactional(table.name(), context.user(), properties);
        });
  }

  private void convert(
      StatementContext context,
      TableSnapshot tableAtCompileTime,
      Map<String, @Nullable String> properties) {
    catalog.invalidate(tableAtCompileTime);
    TableSnapshot table =
        TableChangeCompiler.reloadTable(catalog.metastore(), tableAtCompileTime.name());
    if (table.has(METASTORE_TRANSACTIONS)) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "Table "
              + table.name()
              + " cannot be converted to a transactional table: another statement has just made"
              + " it transactional");
    }
    directoryMoves.requireNoPendingChange(table);
    directoryMoves.requireSettled(table.name());
    requireFullAcidFormat(table);
    String hdfsUser = context.hdfsUser(table.name());
    HdfsAccess hdfs = serviceHdfs.asUser(hdfsUser);
    QuerySnapshot snapshot = catalog.openSnapshot(TemporaryNames.INTERNAL, hdfsUser);
    List<PartitionSnapshot> partitions;
    List<List<DataFile>> files;
    try {
      partitions = snapshot.partitions(table);
      files = snapshot.files(table, partitions);
    } finally {
      snapshot.endReadTransaction();
    }
    String writerBuckets =
        properties.getOrDefault(
            WriteConfig.WRITER_BUCKETS_PROPERTY,
            table.parameters().get(WriteConfig.WRITER_BUCKETS_PROPERTY));
    boolean keepsNumbers =
        table.buckets().isPresent() || catalog.writeConfig().usesWriterBuckets(writerBuckets);
    Map<Path, Path> renames = new LinkedHashMap<>();
    for (int i = 0; i < partitions.size(); i++) {
      requireConvertible(table, partitions.get(i), files.get(i), hdfs);
      renames.putAll(planRenames(files.get(i), keepsNumbers));
    }
    // Another table would read the deltas as rows, and lose its files to the cleaner.
    hdfs.userFiles()
        .requireExclusive(
            partitions.stream().map(partition -> hdfs.qualify(partition.location())).toList(),
            owner -> owner.belongsTo(table.name()) || owner.table().isEmpty(),
            "convert " + table.name() + " to a transactional table");
    renames.forEach((from, to) -> {
      if (!hdfs.userFiles().move(from, to)) {
        throw DdlErrors.failed(
            "Cannot rename file " + from + " to " + to.getName() + "; run the statement again");
      }
    });
    tableEditor.makeTransactional(table.name(), context.user(), properties);
  }

  private static void requireConvertible(
      TableSnapshot table, PartitionSnapshot partition, List<DataFile> files, HdfsAccess hdfs) {
    if (partition.storage().kind() != table.storage().kind()) {
      throw notConvertibleError(table, "partition " + partition.name() + " is not stored as ORC");
    }
    Path directory = hdfs.qualify(partition.location());
    if (files.stream().anyMatch(file -> !hdfs.qualify(file.path()).getParent().equals(directory))) {
      throw notConvertibleError(
          table, "the directory " + directory + " has files in subdirectories");
    }
    if (table.buckets().isPresent()
        && !(table.buckets().get().count() <= MAX_BUCKETS
            && BucketFileNames.hasReliableBucketing(table)
            && BucketFileNames.hasReliableBucketNumbers(table, partition, files))) {
      throw notConvertibleError(
          table,
          "the names of the files in "
              + directory
              + " do not reliably identify their bucket numbers");
    }
  }

  /**
   * Plans the renames for one directory. Returns a map from old to new path for each file whose
   * name does not follow Hive's naming scheme.
   */
  private static Map<Path, Path> planRenames(List<DataFile> files, boolean keepsNumbers) {
    Set<String> usedNames = new HashSet<>();
    files.forEach(file -> usedNames.add(file.name()));
    Map<Path, Path> renames = new LinkedHashMap<>();
    int copyNumber = 0;
    for (DataFile file : files) {
      int bucketInName = BucketFileNames.bucketOf(file.name()).orElse(MAX_BUCKETS);
      // Trino assumes bucket 0 for every row of a table without buckets.
      int bucket = keepsNumbers && bucketInName < MAX_BUCKETS ? bucketInName : 0;
      if (bucket != bucketInName || !HIVE_FILE_NAME.matcher(file.name()).matches()) {
        String name;
        do {
          name = String.format(Locale.ROOT, "%06d_0_copy_%d", bucket, ++copyNumber);
        } while (!usedNames.add(name));
        Path from = new Path(file.path());
        renames.put(from, new Path(from.getParent(), name));
      }
    }
    return renames;
  }

  private static NyalaException notConvertibleError(TableSnapshot table, String reason) {
    return new NyalaException(
        ErrorCode.NOT_SUPPORTED,
        "Table "
            + table.name()
            + " cannot be converted to a transactional table: "
            + reason
            + ". Copy its rows with CREATE TRANSACTIONAL TABLE AS");
  }

  private static void requireFullAcidFormat(TableSnapshot table) {
    boolean isSorted = table.buckets().filter(spec -> !spec.sortColumns().isEmpty()).isPresent();
    TransactionalTypeChooser.whyNotFullAcid(table.name(), table.storage(), isSorted)
        .ifPresent(obstacle -> {
          throw DdlErrors.failed(obstacle);
        });
  }
}
