package io.nyala.server.ddl.table;

import io.nyala.server.ddl.task.DdlErrors;
import io.nyala.server.statement.StatementContext;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.AccessAction;
import io.nyala.storage.avro.schema.AvroSchemaFiles;
import io.nyala.storage.avro.schema.AvroTableSchema;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Derives and checks the columns of Avro tables whose schema is given by a table property,
 * avro.schema.literal or avro.schema.url.
 */
public final class AvroSchemaColumns {
  private AvroSchemaColumns() {}

  /**
   * Returns the columns of a new table. If the properties contain an Avro schema, the schema's
   * columns replace the columns that the statement declares.
   *
   * @throws NyalaException DDL_FAILED if the schema has no columns, or if its file is missing and
   *     the statement lists no columns
   */
  static List<Column> newTableColumns(
      StatementContext context,
      TableName table,
      StorageFormat storage,
      Map<String, String> parameters,
      List<Column> declaredColumns,
      List<Column> partitionColumns) {
    Optional<String> url = AvroTableSchema.effectiveSchemaUrl(storage, parameters);
    if (url.isEmpty()) {
      return columnsOfSchema(
          table, findLiteral(storage, parameters), declaredColumns, partitionColumns);
    }
    Optional<String> schemaText = context.snapshot().readAvroSchema(table, url.get());
    if (schemaText.isEmpty() && declaredColumns.isEmpty()) {
      throw AvroSchemaFiles.missingFileError(url.get());
    }
    return columnsOfSchema(table, schemaText, declaredColumns, partitionColumns);
  }

  private static Optional<String> findLiteral(
      StorageFormat storage, Map<String, String> parameters) {
    return AvroTableSchema.findSchemaLiteral(parameters, storage.serdeProperties())
        .filter(text -> storage.kind() == StorageFormat.Kind.AVRO);
  }

  private static List<Column> columnsOfSchema(
      TableName table,
      Optional<String> schemaText,
      List<Column> declaredColumns,
      List<Column> partitionColumns) {
    if (schemaText.isPresent()) {
      Set<String> partitionColumnNames =
          partitionColumns.stream().map(Column::name).collect(Collectors.toSet());
      return parseColumns(table, schemaText.get()).stream()
          .filter(column -> !partitionColumnNames.contains(column.name()))
          .toList();
    }
    return declaredColumns;
  }

  /**
   * If a statement sets the property avro.schema.url, checks that the user may read that URL. This
   * check is needed because the server and the metastore read the schema with their own
   * permissions, and show the schema to everybody who sees the table.
   *
   * @return the properties with the URL normalized; callers must store the returned properties
   *     instead of the original ones, because only the normalized URL was authorized
   * @throws NyalaException ACCESS_DENIED, or DDL_FAILED for a URL that is not a valid table
   *     location
   */
  public static Map<String, String> authorizeSchemaUrl(
      StatementContext context, Map<String, String> properties) {
    Optional<String> schemaUrl = AvroTableSchema.schemaUrl(properties);
    if (schemaUrl.isEmpty()) {
      return properties;
    }
    String schemaLocation = context.locations().normalize(schemaUrl.get());
    context.requireLocationAccess(AccessAction.READ, schemaLocation);
    Map<String, String> authorized = new HashMap<>(properties);
    authorized.put(AvroTableSchema.SCHEMA_URL_KEY, schemaLocation);
    return authorized;
  }

  /** Like {@link #authorizeSchemaUrl}, and refuses a file that exists but holds no schema. */
  public static Map<String, String> authorizeAndCheckSchemaUrl(
      StatementContext context, TableName table, Map<String, String> properties) {
    Map<String, String> authorized = authorizeSchemaUrl(context, properties);
    var unused =
        AvroTableSchema.schemaUrl(authorized)
            .flatMap(url -> context.snapshot().readAvroSchema(table, url));
    return authorized;
  }

  /**
   * Returns a copy of the storage format without the SerDe property avro.schema.url. CREATE TABLE
   * LIKE uses this copy, so that the new table does not inherit the schema URL of the source table.
   */
  static StorageFormat withoutSchemaUrl(StorageFormat storage) {
    Map<String, String> properties = new HashMap<>(storage.serdeProperties());
    properties.remove(AvroTableSchema.SCHEMA_URL_KEY);
    return storage.withSerdeProperties(properties);
  }

  private static List<Column> parseColumns(TableName table, String schemaText) {
    try {
      return AvroTableSchema.columns(schemaText);
    } catch (IllegalArgumentException e) {
      throw DdlErrors.failed(
          "The " + AvroTableSchema.SCHEMA_LITERAL_KEY + " of " + table + " " + e.getMessage());
    }
  }

  /**
   * Returns the columns that the table's Avro schema defines. ALTER TABLE … UPDATE COLUMNS stores
   * these columns in the metastore. Returns the table's current columns if the properties contain
   * no schema text.
   *
   * @throws NyalaException DDL_FAILED if the table's schema has no columns
   */
  public static List<Column> columnsFromSchema(TableSnapshot table) {
    return columnsOfSchema(
        table.name(),
        findLiteral(table.storage(), table.parameters()),
        table.columns(),
        table.partitionColumns());
  }

  /**
   * Rejects a change of columns if the table has an Avro schema in its properties. That schema
   * takes precedence, so the change would have no effect. Hive also rejects such a change.
   *
   * @throws NyalaException DDL_FAILED if the table has such a schema
   */
  public static void requireNoSchemaProperty(TableSnapshot table) {
    Map<String, String> serdeProperties = table.storage().serdeProperties();
    if (table.storage().kind() == StorageFormat.Kind.AVRO
        && (AvroTableSchema.findSchemaLiteral(table.parameters(), serdeProperties).isPresent()
            || AvroTableSchema.hasSchemaUrlButNoLiteral(table.parameters(), serdeProperties))) {
      throw DdlErrors.failed(
          "Not allowed to alter schema of Avro stored table having external schema. Consider"
              + " removing avro.schema.literal or avro.schema.url from table properties.");
    }
  }
}
