package io.nyala.server.ddl.alter;

import io.nyala.server.ddl.table.TableClauses;
import io.nyala.server.statement.StatementContext;
import io.nyala.spi.catalog.CatalogSnapshot;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.OwnSerdeProperties;
import io.nyala.spi.catalog.PartitionSnapshot;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.SqlDialect;
import io.nyala.storage.metastore.model.StorageFormats;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Refuses a rename after which a column is NULL, because the files are matched by name. */
final class RenamedColumns {
  private RenamedColumns() {}

  static void requireValuesKept(
      StatementContext context, TableSnapshot table, List<Column> columns, boolean cascade) {
    CatalogSnapshot snapshot = context.snapshot();
    for (int i = 0; i < Math.min(columns.size(), table.columns().size()); i++) {
      String name = columns.get(i).name();
      String old = table.columns().get(i).name();
      if (TableClauses.findColumn(table.columns(), name).isPresent()) {
        continue;
      }
      boolean isRename = TableClauses.findColumn(columns, old).isEmpty();
      if (table.matchesParquetByDefault()) {
        // In Hive's dialect, a rename may correct a name that the files do not have. Impala matches
        // by position, so its scripts never mean that.
        if (context.session().settings().dialect() == SqlDialect.IMPALA
            || (isRename && hasFiles(snapshot, table) && !snapshot.hasMovedColumns(table))) {
          throw nullColumnError(
              table,
              name,
              "Parquet columns are matched by name. First set the table property parquet.column.index.access to true to match by position, or to false to accept that");
        }
      } else if (isRename && readsOnlyNewName(table, name, cascade) && hasFiles(snapshot, table)) {
        throw nullColumnError(
            table,
            name,
            "their fields are matched by name. To keep the values, copy the rows with CREATE TABLE AS. If the files have the new name, add that column, and then run DROP COLUMN "
                + old);
      } else if (isRename && table.isPartitioned()) {
        // A partition knows only its own name and the table's, and its files can have both.
        requireFormerNamesKept(
            snapshot, table, snapshot.partitions(table), List.of(table.columns().get(i)));
      }
    }
  }

  /** Returns the names under which JSON partitions with files know the table's renamed columns. */
  static Set<String> formerNamesInFiles(
      CatalogSnapshot snapshot, TableSnapshot table, List<PartitionSnapshot> partitions) {
    return formerNamesInFiles(snapshot, table, partitions, table.columns());
  }

  private static Set<String> formerNamesInFiles(
      CatalogSnapshot snapshot,
      TableSnapshot table,
      List<PartitionSnapshot> partitions,
      List<Column> columns) {
    Set<String> names = new HashSet<>();
    for (PartitionSnapshot partition : partitions) {
      if (OwnSerdeProperties.hasMarks(partition.storage())) {
        Map<String, String> marks = partition.storage().serdeProperties();
        List<String> own =
            columns.stream()
                .flatMap(column -> OwnSerdeProperties.ownName(marks, column.name()).stream())
                .toList();
        if (!names.containsAll(own) && snapshot.hasFiles(table, List.of(partition))) {
          names.addAll(own);
        }
      }
    }
    return names;
  }

  /** Refuses to give partitions a list of columns that would hide the values of former names. */
  static void requireFormerNamesKept(
      CatalogSnapshot snapshot,
      TableSnapshot table,
      List<PartitionSnapshot> partitions,
      List<Column> columns) {
    if (!formerNamesInFiles(snapshot, table, partitions, columns).isEmpty()) {
      throw formerNameError(table);
    }
  }

  static NyalaException formerNameError(TableSnapshot table) {
    return new NyalaException(
        ErrorCode.NOT_SUPPORTED,
        "A renamed column would be NULL in the existing files of %s, because a JSON partition has it under its former name. Keep the column's name, and leave out CASCADE and PARTITION. Or copy the partition's rows to another table, drop it, and insert them again"
            .formatted(table.name()));
  }

  /**
   * A JSON partition keeps its own names without CASCADE, and a SerDe property can map a column to
   * another member.
   */
  private static boolean readsOnlyNewName(TableSnapshot table, String name, boolean cascade) {
    StorageFormat storage = table.storage().withTableParameters(table.parameters());
    if (!table.isReadByHiveRules() || !DroppedColumns.matchesByName(storage, table)) {
      return false;
    }
    return switch (StorageFormats.kindOfFiles(storage)) {
      case AVRO -> true;
      case JSON ->
          (cascade || !table.isPartitioned())
              && !storage.serdeProperties().containsKey("mapping." + name)
              && !storage.serdeProperties().getOrDefault(name, "").startsWith("$");
      default -> false;
    };
  }

  private static boolean hasFiles(CatalogSnapshot snapshot, TableSnapshot table) {
    return snapshot.hasFiles(table, snapshot.partitions(table));
  }

  private static NyalaException nullColumnError(TableSnapshot table, String name, String reason) {
    return new NyalaException(
        ErrorCode.NOT_SUPPORTED,
        "The column %s would be NULL in the existing files of %s, because %s"
            .formatted(name, table.name(), reason));
  }
}
