package io.nyala.server.ddl.table;

import io.nyala.server.ddl.task.DdlErrors;
import io.nyala.server.statement.StatementContext;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.AccessAction;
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
   * @throws NyalaException DDL_FAILED if the schema has no columns; NOT_SUPPORTED if the properties
   *     give only the schema's URL and the statement lists no columns
   */
  static List<Column> newTableColumns(
      TableName table,
      StorageFormat storage,
      Map<String, String> parameters,
      List<Column> declaredColumns,
      List<Column> partitionColumns) {
    if (storage.kind() != StorageFormat.Kind.AVRO) {
      return declaredColumns;
    }
    Optional<String> schemaText =
        AvroTableSchema.findSchemaLiteral(parameters, storage.serdeProperties());
    if (schemaText.isPresent()) {
      Set<String> partitionColumnNames =
          partitionColumns.stream().map(Column::name).collect(Collectors.toSet());
      return parseColumns(table, schemaText.get()).stream()
          .filter(column -> !partitionColumnNames.contains(column.name()))
          .toList();
    }
    if (declaredColumns.isEmpty()
        && AvroTableSchema.hasSchemaUrlButNoLiteral(parameters, storage.serdeProperties())) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "Table "
              + table
              + " needs a list of columns: CREATE TABLE does not read avro.schema.url. List the"
              + " columns, or set "
              + AvroTableSchema.SCHEMA_LITERAL_KEY
              + " to the text of the schema");
    }
    return declaredColumns;
  }

  /**
   * If a statement sets the property avro.schema.url, checks that the user may read that URL. This
   * check is needed because the metastore reads the schema with its own permissions, and shows the
   * schema to everybody who sees the table.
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
    return newTableColumns(
        table.name(),
        table.storage(),
        table.parameters(),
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
