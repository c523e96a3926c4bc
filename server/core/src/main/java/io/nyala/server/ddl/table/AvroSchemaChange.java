package io.nyala.server.ddl.table;

import io.nyala.planner.parser.AlterStatement.AlterTable;
import io.nyala.planner.parser.AlterStatement.SetFileFormat;
import io.nyala.planner.parser.AlterStatement.SetProperties;
import io.nyala.planner.parser.AlterStatement.SetSerde;
import io.nyala.planner.parser.AlterStatement.SetSerdeProperties;
import io.nyala.planner.parser.AlterStatement.TableChange;
import io.nyala.planner.parser.AlterStatement.UnsetProperties;
import io.nyala.planner.parser.AlterStatement.UnsetSerdeProperties;
import io.nyala.server.statement.StatementContext;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.avro.schema.AvroTableSchema;
import io.nyala.storage.metastore.model.StorageFormats;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Tells which columns an Avro table has after an ALTER TABLE that changes its schema. */
final class AvroSchemaChange {
  private AvroSchemaChange() {}

  /**
   * Returns the columns after a statement, each of which shows the stored field of its own name.
   * These are the table's columns unless the statement changes an Avro schema. Call this method
   * after the statement's URL was authorized.
   *
   * @return empty if the new schema is not known
   */
  static Optional<List<Column>> columnsByName(
      StatementContext context, TableSnapshot table, AlterTable statement) {
    StorageFormat storage = StorageFormats.withRealFileKind(table.storage());
    if (storage.kind() != StorageFormat.Kind.AVRO || !statement.partition().isEmpty()) {
      return Optional.of(table.columns());
    }
    Map<String, String> parameters = new HashMap<>(table.parameters());
    Map<String, String> serde = new HashMap<>(storage.serdeProperties());
    apply(statement.change(), parameters, serde);
    Optional<String> literal = AvroTableSchema.findSchemaLiteral(parameters, serde);
    Optional<String> url =
        AvroTableSchema.effectiveSchemaUrl(storage.withSerdeProperties(serde), parameters);
    if (literal.equals(
            AvroTableSchema.findSchemaLiteral(table.parameters(), storage.serdeProperties()))
        && url.equals(AvroTableSchema.effectiveSchemaUrl(storage, table.parameters()))) {
      return Optional.of(table.columns());
    }
    try {
      return literal
          .or(() -> url.flatMap(file -> context.snapshot().readAvroSchema(table.name(), file)))
          .map(AvroTableSchema::columns);
    } catch (IllegalArgumentException | NyalaException e) {
      return Optional.empty();
    }
  }

  /**
   * Returns the aliases that a statement can put into effect or out of effect. The table's format
   * does not matter, because partitions and Kafka records can be Avro too.
   *
   * @return empty if a schema cannot be read at present
   */
  static Optional<Set<String>> affectedAliases(
      StatementContext context, TableSnapshot table, AlterTable statement) {
    TableChange change = statement.change();
    Map<String, String> parameters = new HashMap<>(table.parameters());
    Map<String, String> serde = new HashMap<>(table.storage().serdeProperties());
    List<Map.Entry<String, String>> before = schemaProperties(parameters, serde);
    apply(change, parameters, serde);
    List<Map.Entry<String, String>> after = schemaProperties(parameters, serde);
    Set<String> aliases = new TreeSet<>();
    if (before.equals(after) && !(change instanceof SetSerde || change instanceof SetFileFormat)) {
      return Optional.of(aliases);
    }
    for (Map.Entry<String, String> property :
        Stream.concat(before.stream(), after.stream()).distinct().toList()) {
      try {
        (property.getKey().equals(AvroTableSchema.SCHEMA_LITERAL_KEY)
                ? Optional.of(property.getValue())
                : context.snapshot().readAvroSchema(table.name(), property.getValue()))
            .ifPresent(schema -> aliases.addAll(AvroTableSchema.aliases(schema)));
      } catch (NyalaException e) {
        // After DDL_FAILED, no query can use the URL either.
        if (e.code() != ErrorCode.DDL_FAILED) {
          return Optional.empty();
        }
      }
    }
    return Optional.of(aliases);
  }

  private static List<Map.Entry<String, String>> schemaProperties(
      Map<String, String> parameters, Map<String, String> serde) {
    return Stream.of(parameters, serde)
        .flatMap(
            properties ->
                Stream.of(AvroTableSchema.SCHEMA_LITERAL_KEY, AvroTableSchema.SCHEMA_URL_KEY)
                    .filter(key -> !properties.getOrDefault(key, "none").equals("none"))
                    .map(key -> Map.entry(key, properties.get(key))))
        .toList();
  }

  private static void apply(
      TableChange change, Map<String, String> parameters, Map<String, String> serde) {
    if (change instanceof SetProperties set) {
      parameters.putAll(set.properties());
    } else if (change instanceof UnsetProperties unset) {
      unset.keys().forEach(parameters::remove);
    } else if (change instanceof SetSerdeProperties set) {
      serde.putAll(set.properties());
    } else if (change instanceof UnsetSerdeProperties unset) {
      unset.keys().forEach(serde::remove);
    } else if (change instanceof SetSerde set) {
      serde.putAll(set.properties());
    } else if (change instanceof SetFileFormat set) {
      serde.putAll(set.storage().serdeProperties());
    }
  }
}
