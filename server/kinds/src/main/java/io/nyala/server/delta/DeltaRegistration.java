package io.nyala.server.delta;

import io.nyala.planner.parser.DefinitionStatement.CreateTable;
import io.nyala.planner.parser.DefinitionStatement.CreateTableLike;
import io.nyala.planner.parser.DefinitionStatement.TransactionalKeyword;
import io.nyala.server.ddl.table.TableClauses;
import io.nyala.server.ddl.table.TableCreation;
import io.nyala.server.ddl.table.TableStatements;
import io.nyala.server.ddl.task.DdlErrors;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.StatementContext;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.SparkProperties;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.TableTags;
import io.nyala.spi.catalog.TableVersion;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.type.DataType;
import io.nyala.storage.metastore.model.NewTable;
import io.nyala.storage.table.TableFormats;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/**
 * Compiles CREATE TABLE … STORED BY DELTA, which gives an existing Delta Lake directory a name in
 * the metastore. The entry is the one that Spark stores for CREATE TABLE … USING DELTA LOCATION, so
 * the table is always external.
 */
record DeltaRegistration(TableFormats formats, TableStatements tables) implements TableCreation {
  private static final List<Column> PLACEHOLDER_COLUMNS =
      List.of(new Column("col", new DataType.ArrayType(DataType.STRING), "from deserializer"));

  private static final Map<String, String> SPARK_PARAMETERS =
      Map.of(
          "spark.sql.sources.provider",
          DeltaStatements.FORMAT,
          SparkProperties.SCHEMA,
          "{\"type\":\"struct\",\"fields\":[]}",
          "spark.sql.partitionProvider",
          "catalog");

  @Override
  public boolean creates(CreateTable statement) {
    return statement.iceberg().isEmpty()
        && statement
            .storage()
            .fileFormat()
            .filter(DeltaStatements.FORMAT::equalsIgnoreCase)
            .isPresent();
  }

  @Override
  public Optional<NewTable> prepare(
      StatementContext context,
      CreateTable statement,
      List<Column> queryColumns,
      List<Column> queryPartitionColumns) {
    context.require(AccessAction.CREATE, context.qualify(statement.name()));
    if (!queryColumns.isEmpty() || statement.location().isEmpty()) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "Nyala cannot write Delta Lake tables. Write the table in Spark, and register it with CREATE EXTERNAL TABLE … STORED BY DELTA LOCATION");
    }
    requireSupportedClauses(statement);
    String location = context.authorizeLocation(statement.location().get());
    return tables
        .chooseNameInCatalog(context, statement.name(), false, statement.ifNotExists())
        .map(name -> define(context, statement, name, location));
  }

  private static void requireSupportedClauses(CreateTable statement) {
    if (statement.temporary() || statement.transactionalKeyword() != TransactionalKeyword.NONE) {
      throw unsupportedClauseError("the keywords TEMPORARY, MANAGED and TRANSACTIONAL");
    }
    if (!statement.partitionColumns().isEmpty()
        || statement.buckets().isPresent()
        || statement.skew().isPresent()
        || !statement.constraints().isEmpty()) {
      throw unsupportedClauseError("PARTITIONED BY, CLUSTERED BY, SKEWED BY and constraints");
    }
    if (statement.storage().serde().isPresent()
        || !statement.storage().serdeProperties().isEmpty()) {
      throw unsupportedClauseError("ROW FORMAT and SERDEPROPERTIES");
    }
    if (!statement.properties().keySet().stream().allMatch(TableTags::isTagParameter)) {
      throw unsupportedClauseError("TBLPROPERTIES other than tags");
    }
  }

  private static NyalaException unsupportedClauseError(String clauses) {
    return new NyalaException(
        ErrorCode.NOT_SUPPORTED,
        "The log defines a Delta Lake table, so STORED BY DELTA does not permit "
            + clauses
            + ". Leave them out");
  }

  private NewTable define(
      StatementContext context, CreateTable statement, TableName name, String location) {
    Map<String, String> parameters = new HashMap<>(statement.properties());

    statement.comment().ifPresent(comment -> parameters.put("comment", comment));
    StorageFormat storage =
        new StorageFormat(
            StorageFormat.Kind.SEQUENCE,
            "org.apache.hadoop.mapred.SequenceFileInputFormat",
            "org.apache.hadoop.hive.ql.io.HiveSequenceFileOutputFormat",
            "org.apache.hadoop.hive.serde2.lazy.LazySimpleSerDe",
            Map.of("path", location, "serialization.format", "1"));
    TableSnapshot entry =
        formats.classify(
            TableSnapshot.ofFiles(name, location, storage, PLACEHOLDER_COLUMNS, SPARK_PARAMETERS));
    List<Column> columns =
        context.snapshot().tableAtVersion(entry, TableVersion.CURRENT).table().columns();
    requireSameColumns(TableClauses.toColumns(statement.columns()), columns);
    BiFunction<List<Column>, Map<String, String>, NewTable> toTable =
        (stored, properties) ->
            new NewTable(
                name,
                true,
                context.user(),
                Optional.of(location),
                storage,
                stored,
                List.of(),
                Optional.empty(),
                Optional.empty(),
                properties);
    // The real columns inherit the tags of other tables in the same directory.
    parameters.putAll(
        tables
            .checkLocationAndInheritTags(context, toTable.apply(columns, parameters))
            .parameters());
    parameters.putAll(SPARK_PARAMETERS);
    return toTable.apply(PLACEHOLDER_COLUMNS, parameters);
  }

  /**
   * Delta Lake's storage handler for Hive needs the columns, and has only one type for timestamps.
   */
  private static void requireSameColumns(List<Column> declared, List<Column> logged) {
    if (!declared.isEmpty() && !signatureOf(declared).equals(signatureOf(logged))) {
      throw DdlErrors.failed(
          "The declared columns differ from those in the Delta Lake log, which are "
              + signatureOf(logged)
              + ". Leave the columns out");
    }
  }

  private static String signatureOf(List<Column> columns) {
    return columns.stream()
        .map(column -> column.name() + " " + column.type().hiveName().toLowerCase(Locale.ROOT))
        .collect(Collectors.joining(", "))
        .replace(DataType.TIMESTAMPLOCALTZ.hiveName(), DataType.TIMESTAMP.hiveName());
  }

  @Override
  public CompiledStatement compile(
      StatementContext context, CreateTable statement, NewTable table) {
    return tables.compileInMetastore(context, statement, table);
  }

  /** The placeholder format of a Delta Lake table's entry must not be copied. */
  @Override
  public Optional<CompiledStatement> compileLike(
      StatementContext context,
      CreateTableLike statement,
      TableSnapshot source,
      TableName name,
      Optional<String> location) {
    if (source.traits().format().equals(DeltaStatements.FORMAT)
        && statement.fileFormat().isEmpty()) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "Nyala cannot create a Delta Lake table like "
              + source.name()
              + ". Add STORED AS PARQUET or STORED BY ICEBERG");
    }
    return Optional.empty();
  }
}
