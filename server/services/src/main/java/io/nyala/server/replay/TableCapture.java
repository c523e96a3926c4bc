package io.nyala.server.replay;

import io.nyala.server.ddl.inspect.ViewTextVisibility;
import io.nyala.server.ddl.inspect.VisibleTables;
import io.nyala.server.replay.BundledTable.Field;
import io.nyala.server.statement.StatementContext;
import io.nyala.spi.catalog.BucketSpec;
import io.nyala.spi.catalog.CatalogSnapshot;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.ColumnStatistics;
import io.nyala.spi.catalog.PartitionSnapshot;
import io.nyala.spi.catalog.TableCapability;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.TableStatistics;
import io.nyala.spi.catalog.TableVersion;
import io.nyala.spi.security.AccessAction;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Copies tables from the catalog into a replay bundle (a file for examining one query outside its
 * cluster), leaving out the parts that the user may not see. The rules are those of DESCRIBE:
 * hidden columns are left out, and statistics are only copied if the user may read all data of the
 * table. Row filters and masks are never copied. Not thread-safe.
 */
final class TableCapture {
  private final StatementContext context;
  private final Map<TableName, BundledTable> tables = new LinkedHashMap<>();
  private final List<String> notes = new ArrayList<>();

  TableCapture(StatementContext context) {
    this.context = context;
  }

  /** Returns the tables that were captured so far. */
  List<BundledTable> tables() {
    return List.copyOf(tables.values());
  }

  /** Returns sentences that say which parts of the captured tables were left out. */
  List<String> notes() {
    return List.copyOf(notes);
  }

  /**
   * Adds a table to the bundle, and returns it. Blocks on the metastore.
   *
   * @throws io.nyala.spi.error.NyalaException ACCESS_DENIED if the user may not see the table or,
   *     for a view, its text; TABLE_NOT_FOUND if the table does not exist
   */
  Optional<BundledTable> capture(TableName name) {
    if (!tables.containsKey(name)) {
      tables.put(name, toBundledTable(context.authorizedTable(AccessAction.ANY, name)));
    }
    return Optional.of(tables.get(name));
  }

  private BundledTable toBundledTable(TableSnapshot table) {
    if (table.isView()) {
      // The text of a view requires SELECT on the view, as it does in DESCRIBE FORMATTED.
      context.require(AccessAction.SELECT, table.name());
      ViewTextVisibility.requireVisible(context, table);
    }
    boolean showsFigures = !table.isView() && context.mayReadAllData(table);
    if (!table.isView() && !showsFigures) {
      notes.add(
          "The statistics of "
              + table.name()
              + " are left out, because the user may not read all of its data.");
    }
    List<PartitionSnapshot> partitions =
        showsFigures && table.has(TableCapability.HIVE_PARTITIONS)
            ? context.snapshot().partitions(table)
            : List.of();
    TableStatistics statistics =
        showsFigures ? statisticsOf(table, partitions) : TableStatistics.UNKNOWN;
    List<Field> fields = fieldsOf(table, statistics, partitions);
    return new BundledTable(
        table.name().database(),
        table.name().table(),
        table.isView() ? "view" : VisibleTables.formatOf(table).toLowerCase(Locale.ROOT),
        table.transactionalType().name().toLowerCase(Locale.ROOT),
        table.isView() ? table.viewText().orElse("") : null,
        fields,
        table.buckets().filter(buckets -> maySeeBucketColumns(table, buckets)).orElse(null),
        showsFigures && table.isPartitioned() ? Long.valueOf(partitions.size()) : null,
        orNull(statistics.rows()),
        orNull(statistics.bytes()));
  }

  private TableStatistics statisticsOf(TableSnapshot table, List<PartitionSnapshot> partitions) {
    CatalogSnapshot catalog = context.snapshot();
    TableSnapshot current =
        table.has(TableCapability.TIME_TRAVEL)
            ? catalog.tableAtVersion(table, TableVersion.CURRENT).table()
            : table;
    return catalog.statistics(
        current, partitions, table.columns().stream().map(Column::name).toList());
  }

  private List<Field> fieldsOf(
      TableSnapshot table, TableStatistics statistics, List<PartitionSnapshot> partitions) {
    List<Field> fields = new ArrayList<>();
    for (Column column : table.columns()) {
      ColumnStatistics figures =
          statistics.columns().getOrDefault(column.name(), ColumnStatistics.UNKNOWN);
      fields.add(
          new Field(
              column.name(),
              column.type().hiveName(),
              false,
              orNull(figures.distinctValues()),
              orNull(figures.nulls()),
              figures.averageLength().isPresent() ? figures.averageLength().getAsDouble() : null));
    }
    for (int i = 0; i < table.partitionColumns().size(); i++) {
      int index = i;
      Column column = table.partitionColumns().get(i);
      long distinct = partitions.stream().map(p -> p.values().get(index)).distinct().count();
      fields.add(
          new Field(
              column.name(),
              column.type().hiveName(),
              true,
              partitions.isEmpty() ? null : distinct,
              null,
              null));
    }
    fields.removeIf(field -> !context.mayDescribe(table, field.name()));
    return fields;
  }

  private boolean maySeeBucketColumns(TableSnapshot table, BucketSpec buckets) {
    return buckets.columns().stream().allMatch(column -> context.mayDescribe(table, column))
        && buckets.sortColumns().stream()
            .allMatch(column -> context.mayDescribe(table, column.name()));
  }

  private static @Nullable Long orNull(OptionalLong figure) {
    return figure.isPresent() ? figure.getAsLong() : null;
  }
}
