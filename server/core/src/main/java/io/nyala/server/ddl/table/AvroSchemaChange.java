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
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.avro.schema.AvroTableSchema;
import io.nyala.storage.metastore.model.StorageFormats;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Tells which columns an Avro table has after an ALTER TABLE that changes its schema. */
final class AvroSchemaChange {
  private AvroSchemaChange() {}

  /**
   * Returns the columns after a statement, each of which shows the stored field of its own name.
   * These are the table's columns unless the statement changes an Avro schema. Call this method
   * after the statement's URL was authorized.
   *
   * @return empty if the new schema has aliases, or is not known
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
          .filter(schema -> !schema.contains("\"aliases\""))
          .map(AvroTableSchema::columns);
    } catch (IllegalArgumentException | NyalaException e) {
      return Optional.empty();
    }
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
