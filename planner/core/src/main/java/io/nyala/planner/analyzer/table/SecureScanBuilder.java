package io.nyala.planner.analyzer.table;

import com.google.common.collect.Sets;
import io.nyala.planner.analyzer.expression.PolicyTimeZone;
import io.nyala.planner.analyzer.scope.AnalysisContext;
import io.nyala.planner.analyzer.scope.AnalyzedQuery;
import io.nyala.planner.analyzer.scope.Field;
import io.nyala.planner.analyzer.scope.SemanticErrors;
import io.nyala.planner.authorization.AuthorizationMode;
import io.nyala.planner.authorization.ColumnUse;
import io.nyala.planner.authorization.TableUse;
import io.nyala.planner.logical.IndexedList;
import io.nyala.planner.logical.RawTableScan;
import io.nyala.planner.logical.SecureScan;
import io.nyala.planner.parser.Location;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.RemoteTableKind;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.VirtualColumn;
import io.nyala.spi.security.AccessDecision;
import io.nyala.spi.security.TablePolicy;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TypeKind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.logical.LogicalProject;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;

/**
 * Builds the {@link SecureScan} of a stored table: a scan with the user's row filter and column
 * masks on top. The scan carries an access decision: a signed token that tells executors which
 * columns the query may read.
 *
 * <p>A statement is analysed twice. The first pass plans a scan of all columns of supported types,
 * and records which columns the statement refers to. The second pass plans a scan of only these
 * columns and the columns that the row filter and masks read. The second pass also signs the access
 * decision.
 */
public final class SecureScanBuilder {
  private static final TablePolicy NO_POLICY = new TablePolicy(Optional.empty(), Map.of(), 0);

  private final AnalysisContext analysisContext;

  public SecureScanBuilder(AnalysisContext analysisContext) {
    this.analysisContext = analysisContext;
  }

  public AnalyzedQuery build(TableSnapshot table, TableUse use, String tableReferenceKey) {
    boolean readsForPolicy = analysisContext.authorizationMode() == AuthorizationMode.POLICY;
    TablePolicy policy = readsForPolicy ? NO_POLICY : policyOf(table);
    Optional<TableUse> firstPassUse =
        analysisContext.accessTracker().firstPassUse(tableReferenceKey);
    List<Column> scannable = table.scannableColumns();
    Set<String> output = outputColumnNames(table, scannable, firstPassUse);
    if (firstPassUse.isPresent()) {
      requireVirtualColumnsReadable(table, output);
    }
    // The scan also reads the columns that the row filter and masks need. The first analysis pass
    // does not know them yet, but it scans all columns of supported types.
    Set<String> readByPolicy = firstPassUse.map(TableUse::columnsReadByPolicy).orElse(Set.of());
    Set<String> scannedNames = Sets.union(output, readByPolicy);
    List<Integer> positions = columnPositions(scannable, scannedNames);
    boolean hasPolicy = policy.rowFilter().isPresent() || !policy.masks().isEmpty();
    ImpalaReading impala =
        new ImpalaReading(
            analysisContext, table, firstPassUse.map(TableUse::referencedColumns).orElse(Set.of()));
    impala.check();
    SparkTextLengths lengths =
        new SparkTextLengths(analysisContext, table, policy.rowFilter().isPresent());
    TableSnapshot scanned =
        lengths.forScan(
            PolicyTimeZone.forScan(analysisContext, impala.forScan(readByPolicy), readByPolicy));
    RawTableScan scan = RawTableScan.create(analysisContext.cluster(), scanned, positions);
    TableUse policyReads = TableUse.forPolicyReads(table.name());
    List<Field> stored =
        hasPolicy ? unmaskedFields(table, scannable, positions, policyReads) : List.of();
    PolicyExpressions expressions =
        new PolicyExpressions(analysisContext, table, tableReferenceKey, policy, policyReads);
    RelNode filtered = expressions.applyRowFilter(scan, stored);
    Set<String> maskedColumns = expressions.maskedColumns(output);
    Map<String, RexNode> masks =
        expressions.analyzeMasks(filtered, stored, columnTypesByName(scannable, maskedColumns));
    use.columnsReadByPolicy().addAll(policyReads.referencedColumns());
    RelNode inner = applyMasks(filtered, scannable, output, positions, masks);
    List<String> readColumns = positions.stream().map(i -> scannable.get(i).name()).toList();
    AccessDecision unsignedDecision =
        AccessDecisions.ofScan(analysisContext, table.name(), readColumns, policy, maskedColumns);
    AccessDecision decision =
        firstPassUse.isPresent()
            ? analysisContext.plannerContext().accessControl().signDecision(unsignedDecision)
            : unsignedDecision;
    SecureScan secureScan =
        SecureScan.create(
            analysisContext.cluster(),
            inner,
            table,
            decision,
            policy.rowFilter().isPresent(),
            maskedColumns);
    RelNode checked =
        impala.refusingDoubtfulNulls(
            impala.withNullKeys(secureScan), Sets.difference(readByPolicy, maskedColumns));
    return new AnalyzedQuery(
        lengths.refusingLongTexts(checked), outputFields(table, scannable, output));
  }

  /**
   * Returns the user's row filter and masks. Under a row filter, the offsets of a Kafka table are
   * masked with NULL, because their gaps would count the hidden records.
   */
  private TablePolicy policyOf(TableSnapshot table) {
    TablePolicy policy = analysisContext.accessTracker().rowFilterAndMasksOf(table);
    if (policy.rowFilter().isEmpty() || table.remoteKind().orElse(null) != RemoteTableKind.KAFKA) {
      return policy;
    }
    Map<String, String> masks = new HashMap<>(policy.masks());
    masks.put("__offset", "NULL");
    return new TablePolicy(
        policy.rowFilter(),
        masks,
        policy.policyVersion(),
        policy.editors(),
        policy.delegatedParts());
  }

  /**
   * Checks that the user may read the virtual columns in the output, such as INPUT__FILE__NAME. If
   * a row filter or mask applies to the user, reading virtual columns is denied, because these
   * columns could reveal hidden data. File names reveal partition and bucket values, and row
   * offsets (BLOCK__OFFSET__INSIDE__FILE) reveal the lengths of rows.
   *
   * <p>If the output includes row offsets, also checks that the file format provides them.
   */
  private void requireVirtualColumnsReadable(TableSnapshot table, Set<String> output) {
    Set<String> stored = table.allColumns().stream().map(Column::name).collect(Collectors.toSet());
    for (String name : output) {
      if (stored.contains(name)) {
        continue;
      }
      if (analysisContext.authorizationMode() != AuthorizationMode.POLICY) {
        analysisContext
            .accessTracker()
            .requireNoRowFilterOrMask(
                table, "read " + name.toUpperCase(Locale.ROOT) + " of [" + table.name() + "]");
      }
      if (name.equals(VirtualColumn.BLOCK__OFFSET__INSIDE__FILE.column().name())
          && !VirtualColumn.hasLineOffsets(table.storage().kind())) {
        throw SemanticErrors.notSupported(
            Location.NONE,
            VirtualColumn.BLOCK__OFFSET__INSIDE__FILE
                + " of "
                + table.name()
                + ". This virtual column exists only for text, CSV and JSON files");
      }
    }
  }

  /**
   * Returns the names of the columns that the scan produces, in the table's column order. There is
   * at least one column, because plans cannot represent rows without columns.
   */
  private static Set<String> outputColumnNames(
      TableSnapshot table, List<Column> scannable, Optional<TableUse> firstPassUse) {
    Set<String> output = new LinkedHashSet<>();
    for (Column column : scannable) {
      boolean isNeeded =
          firstPassUse.isEmpty() || firstPassUse.get().referencedColumns().contains(column.name());
      if (isNeeded && column.type().kind() != TypeKind.UNSUPPORTED) {
        output.add(column.name());
      }
    }
    if (output.isEmpty()) {
      output.add(cheapestColumnToRead(table).name());
    }
    return output;
  }

  /**
   * Chooses the column to scan if only the number of rows matters, as for COUNT(*). Prefers a
   * partition column, because its value is not read from files. Otherwise chooses the narrowest
   * column.
   */
  private static Column cheapestColumnToRead(TableSnapshot table) {
    List<Column> partitionColumns =
        table.partitionColumns().stream()
            .filter(column -> column.type().kind() != TypeKind.UNSUPPORTED)
            .toList();
    if (!partitionColumns.isEmpty()) {
      return partitionColumns.get(0);
    }
    return table.columns().stream()
        .filter(column -> column.type().kind() != TypeKind.UNSUPPORTED)
        .min(Comparator.comparingInt(column -> widthInBytes(column.type())))
        .orElseThrow(() ->
            SemanticErrors.notSupported(
                Location.NONE,
                "reading table "
                    + table.name()
                    + ", because all its columns have unsupported types"));
  }

  private static int widthInBytes(DataType type) {
    return switch (type.kind()) {
      case BOOLEAN, TINYINT -> 1;
      case SMALLINT -> 2;
      case INT, DATE, FLOAT -> 4;
      case BIGINT, DOUBLE, DECIMAL -> 8;
      default -> 16;
    };
  }

  private static List<Integer> columnPositions(List<Column> scannable, Set<String> names) {
    List<Integer> positions = new ArrayList<>();
    for (int i = 0; i < scannable.size(); i++) {
      if (names.contains(scannable.get(i).name())) {
        positions.add(i);
      }
    }
    return positions;
  }

  private static Map<String, DataType> columnTypesByName(
      List<Column> scannable, Set<String> names) {
    Map<String, DataType> types = new LinkedHashMap<>();
    for (Column column : scannable) {
      if (names.contains(column.name())) {
        types.put(column.name(), column.type());
      }
    }
    return types;
  }

  /**
   * Returns the table's columns with their unmasked values, as the scope for the row filter and the
   * masks.
   */
  static List<Field> unmaskedFields(
      TableSnapshot table, List<Column> scannable, List<Integer> positions, TableUse reads) {
    List<Field> fields = new ArrayList<>();
    IndexedList<Integer> row = new IndexedList<>();
    positions.forEach(row::append);
    for (int i = 0; i < scannable.size(); i++) {
      Column column = scannable.get(i);
      fields.add(
          new Field(
              table.name().table(),
              Optional.of(table.name().database()),
              column.name(),
              column.type(),
              row.indexOf(i),
              new ColumnUse(reads, column.name()),
              Set.of()));
    }
    return fields;
  }

  private static RelNode applyMasks(
      RelNode filtered,
      List<Column> scannable,
      Set<String> output,
      List<Integer> positions,
      Map<String, RexNode> masks) {
    if (masks.isEmpty() && output.size() == positions.size()) {
      return filtered;
    }
    List<RexNode> columns = new ArrayList<>();
    List<String> names = new ArrayList<>();
    for (int i = 0; i < positions.size(); i++) {
      String name = scannable.get(positions.get(i)).name();
      if (output.contains(name)) {
        RexNode mask = masks.get(name);
        columns.add(mask != null ? mask : RexInputRef.of(i, filtered.getRowType()));
        names.add(name);
      }
    }
    return LogicalProject.create(filtered, List.of(), columns, names, Set.of());
  }

  /**
   * Returns a field for every column of the table, including virtual columns. A column that the
   * scan does not produce gets the position −1.
   */
  private static List<Field> outputFields(
      TableSnapshot table, List<Column> scannable, Set<String> output) {
    IndexedList<String> outputNames = new IndexedList<>();
    output.forEach(outputNames::append);
    int stored = table.allColumns().size();
    List<Field> fields = new ArrayList<>();
    for (Column column : scannable) {
      fields.add(
          new Field(
              "",
              Optional.empty(),
              column.name(),
              column.type(),
              outputNames.indexOf(column.name()),
              null,
              Set.of(),
              fields.size() < stored ? Field.Visibility.ORDINARY : Field.Visibility.BY_NAME_ONLY));
    }
    return fields;
  }
}
