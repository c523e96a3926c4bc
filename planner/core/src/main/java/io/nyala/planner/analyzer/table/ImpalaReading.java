package io.nyala.planner.analyzer.table;

import io.nyala.planner.analyzer.expression.CallBuilder;
import io.nyala.planner.analyzer.scope.AnalysisContext;
import io.nyala.planner.authorization.AuthorizationMode;
import io.nyala.planner.authorization.TableUse;
import io.nyala.planner.logical.Projection;
import io.nyala.planner.parser.Location;
import io.nyala.spi.catalog.CatalogSnapshot;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.DefaultPartition;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.SystemDatabase;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.session.SqlDialect;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.type.DataType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rex.RexNode;

/**
 * Reads a table as Impala does: the key of the default partition is NULL, and text files may have
 * spaces around values and timestamps without a time.
 *
 * <p>A session chooses its dialect, so the dialect must not reach what decides about hidden data.
 * Only tables that the user's own statement names are read in this way, and only without a row
 * filter or mask. Parquet columns are never matched by position, because a granted column could
 * then show a denied one.
 */
public final class ImpalaReading {
  private final AnalysisContext context;
  private final TableSnapshot table;
  private final Set<String> columns;
  private final boolean isWanted;
  private final boolean applies;

  /**
   * Decides how one reference to a table is read.
   *
   * @param columns the columns that the user is known to be allowed to read from this reference
   */
  ImpalaReading(
      AnalysisContext context, TableSnapshot table, Set<String> columns, boolean hasPolicy) {
    this.context = context;
    this.table = table;
    this.columns = columns;
    this.isWanted =
        context.dialect() == SqlDialect.IMPALA
            && context.authorizationMode() != AuthorizationMode.POLICY
            && !columns.isEmpty()
            && isSharedWithImpala(table);
    this.applies =
        isWanted
            && !hasPolicy
            && context.authorizationMode() == AuthorizationMode.USER
            && !context.isViewDefinition();
  }

  private static boolean isSharedWithImpala(TableSnapshot table) {
    return table.isReadByHiveRules()
        && !table.isMaterializedView()
        && !SystemDatabase.isSystemDatabase(table.name().database());
  }

  /** Returns whether a table has files whose values depend on the dialect. */
  public static boolean hasTextFiles(CatalogSnapshot catalog, TableSnapshot table) {
    return isSharedWithImpala(table)
        && catalog.partitions(table).stream().anyMatch(one -> isDelimited(one.storage()));
  }

  private static boolean isDelimited(StorageFormat format) {
    return format.serdeLibrary().endsWith(".LazySimpleSerDe");
  }

  /** Returns the table for the scan. A stored parameter cannot take the place of the dialect. */
  TableSnapshot forScan() {
    if (!applies && !table.parameters().containsKey(ScanSpec.IMPALA_PARAMETER)) {
      return table;
    }
    Map<String, String> parameters = new HashMap<>(table.parameters());
    parameters.put(ScanSpec.IMPALA_PARAMETER, Boolean.toString(applies));
    return table.withProperties(table.storage(), parameters);
  }

  /** Returns the rows of the scan with NULL in place of the default partition's name. */
  RelNode withNullKeys(RelNode scan) {
    if (!applies) {
      return scan;
    }
    CallBuilder calls = new CallBuilder(context);
    List<RexNode> values = new ArrayList<>(Projection.allFields(scan));
    for (int i = 0; i < table.partitionColumns().size(); i++) {
      Column key = table.partitionColumns().get(i);
      if (isTextKey(key) && hasDefaultPartition(i)) {
        int field = scan.getRowType().getFieldNames().indexOf(key.name());
        List<RexNode> arguments =
            List.of(values.get(field), calls.literal(DefaultPartition.NAME, key.type()));
        values.set(
            field, calls.convert(calls.call("nullif", arguments, Location.NONE), key.type()));
      }
    }
    return values.equals(Projection.allFields(scan)) ? scan : Projection.of(scan, values);
  }

  private boolean isTextKey(Column key) {
    return columns.contains(key.name()) && DefaultPartition.readsAsName(key.type());
  }

  private boolean hasDefaultPartition(int key) {
    return context.plannerContext().catalog().partitionIds(table).stream()
        .anyMatch(partition -> DefaultPartition.NAME.equals(partition.values().get(key).value()));
  }

  /** Warns where Impala may answer differently. The warnings tell nothing about hidden data. */
  void warn(TableUse use) {
    Set<String> warnings = context.accessTracker().callNotes().warnings();
    if (applies
        && table.matchesParquetByDefault()
        && table.allColumns().stream()
            .allMatch(column -> context.accessTracker().isColumnVisible(use, column.name()))
        && context.plannerContext().catalog().hasMovedColumns(table)) {
      warnings.add(
          "The Parquet columns of "
              + table.name()
              + " are matched by name, but Impala's default is by position, and a file has other names there. Set the table property parquet.column.index.access to true for positions, or to false for names");
    } else if (isWanted && !applies && dependsOnDialect()) {
      boolean isOfView = context.authorizationMode() != AuthorizationMode.USER;
      warnings.add(
          (isOfView || context.isViewDefinition()
                  ? "A view reads its tables"
                  : "Under a row filter or mask, " + table.name() + " is read")
              + " as in Hive. Unlike in Impala, the default partition's key is not NULL, and text values with spaces and timestamps without a time can be NULL");
    }
  }

  private boolean dependsOnDialect() {
    return table.partitionColumns().stream().anyMatch(this::isTextKey)
        || (isDelimited(table.storage())
            && table.columns().stream()
                .filter(column -> columns.contains(column.name()))
                .map(Column::type)
                .anyMatch(
                    type ->
                        !type.isCharacter() && !type.isNested() && !type.equals(DataType.BINARY)));
  }
}
