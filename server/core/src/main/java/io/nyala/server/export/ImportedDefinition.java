package io.nyala.server.export;

import io.nyala.planner.parser.AlterStatement.SetSkew;
import io.nyala.planner.parser.DefinitionStatement.BucketDefinition;
import io.nyala.planner.parser.DefinitionStatement.ColumnDefinition;
import io.nyala.planner.parser.DefinitionStatement.CreateTable;
import io.nyala.planner.parser.DefinitionStatement.SortColumn;
import io.nyala.planner.parser.DefinitionStatement.StorageClause;
import io.nyala.planner.parser.DefinitionStatement.TransactionalKeyword;
import io.nyala.planner.parser.Identifier;
import io.nyala.planner.parser.Location;
import io.nyala.planner.parser.QualifiedName;
import io.nyala.spi.catalog.BucketSpec;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.storage.export.ExportedTable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Translates the metadata of an export into a CREATE TABLE statement. The new table thus goes
 * through the same checks as a table that the user defines by hand.
 */
final class ImportedDefinition {
  private ImportedDefinition() {}

  /**
   * Returns the CREATE TABLE statement for an exported table. As in Hive, an external table is
   * never transactional.
   */
  static CreateTable toStatement(
      ExportedTable export, QualifiedName name, boolean external, Optional<String> location) {
    TableSnapshot table = export.table();
    Map<String, String> properties = new HashMap<>(table.parameters());
    if (!external) {
      properties.putAll(export.transactionalParameters());
    }
    return new CreateTable(
        name,
        false,
        external,
        false,
        toColumnDefinitions(table.columns()),
        toColumnDefinitions(table.partitionColumns()),
        table.buckets().map(ImportedDefinition::toBucketDefinition),
        Optional.of(export.skew())
            .filter(skew -> !skew.columns().isEmpty())
            .map(skew -> new SetSkew(identifiers(skew.columns()), skew.values(), false)),
        new StorageClause(
            Optional.empty(),
            Optional.of(table.storage().inputFormat()),
            Optional.empty(),
            Optional.of(table.storage().serdeLibrary()),
            table.storage().serdeProperties()),
        Optional.empty(),
        location,
        properties,
        List.of(),
        TransactionalKeyword.NONE,
        Optional.empty(),
        Optional.empty());
  }

  private static List<ColumnDefinition> toColumnDefinitions(List<Column> columns) {
    return columns.stream()
        .map(
            column ->
                new ColumnDefinition(
                    identifier(column.name()), column.type(), Optional.of(column.comment())))
        .toList();
  }

  private static BucketDefinition toBucketDefinition(BucketSpec buckets) {
    return new BucketDefinition(
        identifiers(buckets.columns()),
        buckets.sortColumns().stream()
            .map(column -> new SortColumn(identifier(column.name()), column.descending()))
            .toList(),
        buckets.count());
  }

  private static List<Identifier> identifiers(List<String> names) {
    return names.stream().map(ImportedDefinition::identifier).toList();
  }

  private static Identifier identifier(String name) {
    return new Identifier(Location.NONE, name);
  }
}
