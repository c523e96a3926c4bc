package io.nyala.server.export;

import static io.nyala.spi.catalog.Identifiers.quoteName;

import io.nyala.planner.parser.Location;
import io.nyala.planner.parser.QualifiedName;
import io.nyala.planner.parser.TableExportStatement.ImportTable;
import io.nyala.server.ddl.table.TableStatements;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.StatementContext;
import io.nyala.server.statement.StatementScope;
import io.nyala.server.write.WriteRunner;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.InsertRules;
import io.nyala.spi.catalog.RemoteTableKind;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.TableCapability;
import io.nyala.spi.catalog.TableKind;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.TableTags;
import io.nyala.spi.catalog.TransactionalType;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.security.AccessRequest;
import io.nyala.spi.security.SecurableObject.TableObject;
import io.nyala.storage.commit.TableCreationRollback;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.load.SourceFiles;
import io.nyala.storage.metastore.edit.CatalogEditor;
import io.nyala.storage.metastore.lock.MetastoreLocks;
import io.nyala.storage.metastore.model.NewTable;
import io.nyala.storage.metastore.model.StorageFormats;
import io.nyala.storage.snapshot.Catalog;
import io.nyala.storage.snapshot.UnfilledTable;
import io.nyala.storage.text.SerdeLineCounts;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Authorizes one IMPORT and decides how its rows get into the table. The files are copied unchanged
 * if the table can use them. Otherwise a query reads the files and writes their rows.
 */
final class ImportCompiler {
  private static final String BUCKETING_VERSION = "bucketing_version";

  private final Catalog catalog;
  private final HdfsAccess hdfs;
  private final SourceFiles sourceFiles;
  private final CatalogEditor catalogEditor;
  private final MetastoreLocks locks;
  private final TableCreationRollback.Factory rollbacks;
  private final TableStatements tableStatements;
  private final WriteRunner runner;
  private final RowRewriter rewriter;
  private final StatementScope scope;
  private final StatementContext context;
  private final ImportTable statement;

  ImportCompiler(
      Catalog catalog,
      CatalogEditor catalogEditor,
      MetastoreLocks locks,
      TableCreationRollback.Factory rollbacks,
      HdfsAccess hdfs,
      SourceFiles sourceFiles,
      TableStatements tableStatements,
      WriteRunner runner,
      RowRewriter rewriter,
      StatementScope scope,
      ImportTable statement) {
    this.catalog = catalog;
    this.hdfs = hdfs;
    this.sourceFiles = sourceFiles;
    this.catalogEditor = catalogEditor;
    this.locks = locks;
    this.rollbacks = rollbacks;
    this.tableStatements = tableStatements;
    this.runner = runner;
    this.rewriter = rewriter;
    this.scope = scope;
    this.context = scope.context();
    this.statement = statement;
  }

  CompiledStatement compile() {
    String location = context.locations().normalizeForUser(statement.path(), context.user());
    statement.table().ifPresent(this::requireCreateOrUpdate);
    ImportSource source = new ImportSource(catalog, hdfs, sourceFiles, scope, statement, location);
    QualifiedName name = statement.table().orElseGet(() -> authorizeExportedTableName(source));
    return context.snapshot().table(context.resolve(name)).isPresent()
        ? compileImportIntoExistingTable(source, name)
        : compileImportIntoNewTable(source, name);
  }

  /**
   * Requires the CREATE or the UPDATE privilege on the target table. The check does not look the
   * table up, so a denial does not reveal whether the table exists.
   */
  private void requireCreateOrUpdate(QualifiedName writtenName) {
    TableName name = context.resolve(writtenName);
    TableObject table = new TableObject(name.database(), name.table());
    if (!context
        .accessControl()
        .isAllowed(context.access(), new AccessRequest(AccessAction.UPDATE, table))) {
      context.require(AccessAction.CREATE, table);
    }
  }

  private QualifiedName authorizeExportedTableName(ImportSource source) {
    String table = source.export().table().name().table();
    if (!table.matches("\\w{1,128}")) {
      throw HiveErrors.semanticError(
          ErrorCode.INVALID_EXPORT,
          "Cannot import "
              + source.location()
              + ": the name of the exported table is not a plain identifier. Choose a name with"
              + " IMPORT"
              + " TABLE");
    }
    QualifiedName name = new QualifiedName(Location.NONE, Optional.empty(), table);
    requireCreateOrUpdate(name);
    return name;
  }

  private CompiledStatement compileImportIntoNewTable(ImportSource source, QualifiedName name) {
    boolean isInPlace = statement.external() && statement.location().isEmpty();
    Optional<String> location =
        isInPlace ? Optional.of(source.export().table().location()) : statement.location();
    NewTable table =
        tableStatements
            .prepareNewTable(
                context,
                ImportedDefinition.toStatement(
                    source.export(), name, statement.external(), location),
                List.of(),
                List.of())
            .orElseThrow();
    requireSameColumns(source, table.name(), table.columns(), table.partitionColumns());
    boolean keepsFilesUnchanged =
        TransactionalType.of(table.parameters()) == TransactionalType.NONE
            && source.hasFilesCompatibleWith(
                source
                    .export()
                    .table()
                    .storage()
                    .withTableParameters(source.export().table().parameters()));
    if (isInPlace && !keepsFilesUnchanged) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "Cannot use the files in "
              + source.location()
              + " in place, because the format or bucketing of some partitions differs from the"
              + " table's. Add a"
              + " LOCATION, so that the rows are copied to that directory");
    }
    TableSnapshot exported = source.export().table();
    if (isInPlace && SerdeLineCounts.skipsBySerde(exported.storage(), exported.fileParameters())) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "Cannot use the files in "
              + source.location()
              + " in place, because they may lack the lines that the table's SERDEPROPERTIES skip. Add a LOCATION, and then state the counts in TBLPROPERTIES");
    }
    TableTags tags = new TableTags(table.parameters());
    Map<String, String> parameters =
        tags.parametersWithAddedTags(source.missingTags(table.name(), tags));
    // Files that are used unchanged keep the bucketing hash function with which they were written.
    parameters.put(
        BUCKETING_VERSION,
        keepsFilesUnchanged && table.buckets().isPresent()
            ? parameters.getOrDefault(BUCKETING_VERSION, "1")
            : "2");
    TableImport tableImport =
        createImport(
            source,
            keepsFilesUnchanged ? Optional.empty() : analyzeRewriteQuery(source, table.name(), ""));
    return tableImport.compileIntoNewTable(table.withParameters(parameters), isInPlace);
  }

  private CompiledStatement compileImportIntoExistingTable(
      ImportSource source, QualifiedName name) {
    TableSnapshot found = context.snapshot().table(context.resolve(name)).orElseThrow();
    if (UnfilledTable.isMarked(found)) {
      context.require(AccessAction.UPDATE, found.name());
      return createImport(source, Optional.empty()).compileWaitForCreator(found);
    }
    TableSnapshot table = context.authorizedLoadTarget(found.name());
    if (!table.has(TableCapability.HIVE_PARTITIONS)
        || table.parameters().containsKey(RemoteTableKind.HANDLER_PARAMETER)
        || StorageFormats.kindOfFiles(table.storage()) == StorageFormat.Kind.UNSUPPORTED) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "Cannot import into "
              + name
              + ", which is an Iceberg table or has a storage handler or an unknown format. Import"
              + " into a new table, and copy the rows with INSERT");
    }
    if (statement.external() && table.kind() != TableKind.EXTERNAL_TABLE) {
      throw incompatibleError(source, table.name(), "it is not an external table");
    }
    if (statement.location().isPresent()
        && !context
            .locations()
            .normalize(statement.location().get())
            .equals(context.locations().normalizeStoredLocation(table.location()))) {
      throw incompatibleError(source, table.name(), "it has another location");
    }
    requireSameColumns(source, table.name(), table.columns(), table.partitionColumns());
    // Imported files may violate the table's bucketing or constraints. If the table has either, the
    // rows are therefore rewritten, as in LOAD DATA.
    boolean keepsFilesUnchanged =
        table.has(TableCapability.PLAIN_DIRECTORIES)
            && table.buckets().isEmpty()
            && context.snapshot().insertRules(table).equals(InsertRules.NONE)
            && source.hasFilesCompatibleWith(
                table.storage().withTableParameters(table.parameters()));
    String insert = "INSERT INTO " + quoteName(context.qualify(name)) + " ";
    return createImport(
            source,
            keepsFilesUnchanged
                ? Optional.empty()
                : analyzeRewriteQuery(source, context.qualify(name), insert))
        .compileIntoExistingTable(table);
  }

  /**
   * Analyzes the query that reads the rows from the exported files. The query is used if the files
   * cannot be copied unchanged.
   */
  private Optional<RowRewriter.AnalyzedRewriteQuery> analyzeRewriteQuery(
      ImportSource source, TableName target, String insertClause) {
    TableName name = new TableName(target.database(), target.table() + "__files_to_import__");
    return Optional.of(
        rewriter.analyze(
            scope,
            insertClause + "SELECT * FROM " + quoteName(name),
            Optional.of(source.asQueryTable(name))));
  }

  private static void requireSameColumns(
      ImportSource source, TableName target, List<Column> columns, List<Column> partitionColumns) {
    TableSnapshot exported = source.export().table();
    if (!withoutComments(columns).equals(withoutComments(exported.columns()))) {
      throw incompatibleError(source, target, "the names, types or order of its columns differ");
    }
    if (!withoutComments(partitionColumns).equals(withoutComments(exported.partitionColumns()))) {
      throw incompatibleError(source, target, "its partition columns differ");
    }
  }

  private static List<Column> withoutComments(List<Column> columns) {
    return columns.stream().map(column -> new Column(column.name(), column.type(), "")).toList();
  }

  private static NyalaException incompatibleError(
      ImportSource source, TableName target, String reason) {
    return HiveErrors.semanticError(
        ErrorCode.INCOMPATIBLE_IMPORT,
        "The table "
            + target
            + " is not compatible with the import from "
            + source.location()
            + ": "
            + reason
            + ". Import into a new table");
  }

  private TableImport createImport(
      ImportSource source, Optional<RowRewriter.AnalyzedRewriteQuery> rewrite) {
    return new TableImport(
        catalog, catalogEditor, locks, rollbacks, hdfs, runner, scope, source, rewrite);
  }
}
