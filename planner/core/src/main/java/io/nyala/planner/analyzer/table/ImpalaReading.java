package io.nyala.planner.analyzer.table;

import io.nyala.planner.analyzer.expression.CallBuilder;
import io.nyala.planner.analyzer.scope.AnalysisContext;
import io.nyala.planner.authorization.AuthorizationMode;
import io.nyala.planner.logical.Projection;
import io.nyala.planner.logical.RawTableScan;
import io.nyala.planner.logical.SecureScan;
import io.nyala.planner.parser.Location;
import io.nyala.spi.catalog.CatalogSnapshot;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.DefaultPartition;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.SystemDatabase;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.SqlDialect;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.type.DataType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rex.RexNode;

/**
 * Reads a table as Impala does: the key of the default partition is NULL, and text files may have
 * spaces around values and timestamps without a time.
 *
 * <p>A session chooses its dialect, so the dialect must not reach what decides about hidden data. A
 * view reads by the dialect that it stores. The columns that a row filter or mask reads keep Hive's
 * values. Parquet columns are never matched by position, because a granted column could then show a
 * denied one.
 */
public final class ImpalaReading {
  private final AnalysisContext context;
  private final TableSnapshot table;
  private final Set<String> columns;
  private final boolean applies;

  /**
   * Decides how one reference to a table is read.
   *
   * @param columns the columns that the user is known to be allowed to read from this reference
   */
  ImpalaReading(AnalysisContext context, TableSnapshot table, Set<String> columns) {
    this.context = context;
    this.table = table;
    this.columns = columns;
    this.applies =
        context.dialect() == SqlDialect.IMPALA
            && context.authorizationMode() != AuthorizationMode.POLICY
            && !columns.isEmpty()
            && isSharedWithImpala(table);
  }

  private static boolean isSharedWithImpala(TableSnapshot table) {
    return table.isReadByHiveRules()
        && !table.isMaterializedView()
        && !SystemDatabase.isSystemDatabase(table.name().database());
  }

  /** Returns whether a scan reads files whose values depend on the dialect as Impala does. */
  public static boolean readsTextAsImpala(CatalogSnapshot catalog, SecureScan scan) {
    RelNode rel = scan.innerTree();
    while (!rel.getInputs().isEmpty()) {
      rel = rel.getInput(0);
    }
    return rel instanceof RawTableScan raw
        && raw.table().parameters().getOrDefault(ScanSpec.IMPALA_PARAMETER, "").startsWith("true")
        && catalog.partitions(scan.table()).stream().anyMatch(one -> isDelimited(one.storage()));
  }

  private static boolean isDelimited(StorageFormat format) {
    return format.serdeLibrary().endsWith(".LazySimpleSerDe");
  }

  /** Returns the table for the scan. A stored parameter cannot take the place of the dialect. */
  TableSnapshot forScan(Set<String> readByPolicy) {
    if (!applies && !table.parameters().containsKey(ScanSpec.IMPALA_PARAMETER)) {
      return table;
    }
    Map<String, String> parameters = new HashMap<>(table.parameters());
    StringBuilder value = new StringBuilder(Boolean.toString(applies));
    if (applies && expectsOtherMatching()) {
      value.append(',').append(ScanSpec.CHECKS_COLUMN_ORDER);
    }
    for (int i = 0; i < table.columns().size(); i++) {
      if (readByPolicy.contains(table.columns().get(i).name())) {
        value.append(',').append(i);
      }
    }
    parameters.put(ScanSpec.IMPALA_PARAMETER, value.toString());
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

  private String tableInMessages() {
    return context.authorizationMode() == AuthorizationMode.USER
        ? table.name().toString()
        : "a table of a view";
  }

  /**
   * Returns the rows with a check on the columns that have Hive's values because a policy reads
   * them. Where the dialects differ, Hive's value is NULL. The check is above the row filter, and
   * fails for every NULL, because a test of the stored text could fail for a hidden row.
   *
   * @param readByPolicy the unmasked columns that the row filter or a mask reads
   */
  RelNode refusingDoubtfulNulls(RelNode scan, Set<String> readByPolicy) {
    if (!applies || !isDelimited(table.storage())) {
      return scan;
    }
    CallBuilder calls = new CallBuilder(context);
    List<RexNode> values = new ArrayList<>(Projection.allFields(scan));
    for (Column column : table.columns()) {
      String name = column.name();
      if (columns.contains(name)
          && readByPolicy.contains(name)
          && dependsOnDialect(column.type())) {
        int field = scan.getRowType().getFieldNames().indexOf(name);
        RexNode value = values.get(field);
        String message =
            "Cannot read %s of %s in the dialect impala: a row filter or mask uses the column, so its text is read as in Hive, and a NULL may be a value with spaces or a timestamp without a time. Leave out the column, use the dialect hive, or store the table as Parquet"
                .formatted(
                    context.authorizationMode() == AuthorizationMode.USER
                        ? "the column " + name
                        : "a column",
                    tableInMessages());
        RexNode isKnown = calls.call("isnotnull", List.of(value), Location.NONE);
        RexNode check =
            calls.call(
                "$$require",
                List.of(isKnown, calls.literal(message, DataType.STRING)),
                Location.NONE);
        values.set(
            field,
            calls.call(
                "if", List.of(check, value, calls.literal(null, column.type())), Location.NONE));
      }
    }
    return values.equals(Projection.allFields(scan)) ? scan : Projection.of(scan, values);
  }

  /**
   * Returns whether the query option, or else Impala's default, matches Parquet columns in another
   * way than the table does. Without the option, the table's property confirms its way.
   */
  private boolean expectsOtherMatching() {
    String byPosition = table.fileParameters().get("parquet.column.index.access");
    String option =
        context
            .plannerContext()
            .setting("parquet_fallback_schema_resolution", "")
            .replaceAll("['\"\\s]", "");
    return option.isEmpty()
        ? byPosition == null
        : !option.matches(Boolean.parseBoolean(byPosition) ? "(?i)position|0" : "(?i)name|1");
  }

  /** Refuses a table that Impala would read differently. The readers check the other files. */
  void check() {
    if (context.isInViewOfDoubtfulDialect() && isSharedWithImpala(table)) {
      List<Column> keys = table.partitionColumns();
      if (hasMovedColumns()
          || IntStream.range(0, keys.size())
              .anyMatch(i -> isTextKey(keys.get(i)) && hasDefaultPartition(i))) {
        context.requireKnownDialect();
      }
    }
    if (applies && hasMovedColumns()) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "Cannot read "
              + tableInMessages()
              + " in the dialect impala: "
              + ScanSpec.OTHER_COLUMN_ORDER);
    }
  }

  private boolean hasMovedColumns() {
    return table.storage().kind() == StorageFormat.Kind.PARQUET
        && table.columns().stream().anyMatch(column -> columns.contains(column.name()))
        && expectsOtherMatching()
        && context.plannerContext().catalog().hasMovedColumns(table);
  }

  private static boolean dependsOnDialect(DataType type) {
    return !type.isCharacter() && !type.isNested() && !type.equals(DataType.BINARY);
  }
}
