package io.nyala.planner.logical;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.source.NestedColumnSelection;
import java.util.Collections;
import java.util.List;
import org.apache.calcite.plan.RelOptCluster;
import org.apache.calcite.plan.RelTraitSet;
import org.apache.calcite.rel.AbstractRelNode;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.RelWriter;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rel.type.RelDataTypeFactory;

/**
 * A plain table scan: it produces the stored values of a table, without a row filter or column
 * masks. This node occurs only inside a {@link SecureScan}, which applies the filter and the masks.
 */
public final class RawTableScan extends AbstractRelNode {
  private final TableSnapshot table;
  private final List<Integer> columnPositions;
  private final List<Column> scannableColumns;
  private final List<NestedColumnSelection> nestedPartsToRead;
  private final ScanConditions conditions;
  private final boolean isRuntimePrunable;
  private final boolean isLimited;

  private RawTableScan(
      RelOptCluster cluster,
      RelTraitSet traits,
      TableSnapshot table,
      List<Integer> columnPositions,
      List<NestedColumnSelection> nestedPartsToRead,
      ScanConditions conditions,
      boolean isRuntimePrunable,
      boolean isLimited) {
    super(cluster, traits);
    this.table = table;
    this.columnPositions = List.copyOf(columnPositions);
    this.scannableColumns = table.scannableColumns();
    this.nestedPartsToRead = List.copyOf(nestedPartsToRead);
    this.conditions = conditions;
    this.isRuntimePrunable = isRuntimePrunable;
    this.isLimited = isLimited;
  }

  /**
   * @param columnPositions positions in {@link TableSnapshot#scannableColumns()}, in the order of
   *     the output
   */
  public static RawTableScan create(
      RelOptCluster cluster, TableSnapshot table, List<Integer> columnPositions) {
    return new RawTableScan(
        cluster,
        cluster.traitSetOf(org.apache.calcite.plan.Convention.NONE),
        table,
        columnPositions,
        Collections.nCopies(columnPositions.size(), NestedColumnSelection.WHOLE),
        ScanConditions.NONE,
        false,
        false);
  }

  /**
   * Returns a copy of this scan that reads only the given parts of its nested columns, such as
   * single struct fields. The other parts are NULL in the output, so the query must not use them.
   */
  public RawTableScan withNestedPartsToRead(List<NestedColumnSelection> newParts) {
    return with(newParts, conditions, isRuntimePrunable, isLimited);
  }

  public RawTableScan withConditions(ScanConditions newConditions) {
    return with(nestedPartsToRead, newConditions, isRuntimePrunable, isLimited);
  }

  public RawTableScan asRuntimePrunable() {
    return isRuntimePrunable ? this : with(nestedPartsToRead, conditions, true, isLimited);
  }

  public RawTableScan asLimited() {
    return isLimited ? this : with(nestedPartsToRead, conditions, isRuntimePrunable, true);
  }

  private RawTableScan with(
      List<NestedColumnSelection> parts,
      ScanConditions pruning,
      boolean prunable,
      boolean limited) {
    return new RawTableScan(
        getCluster(), getTraitSet(), table, columnPositions, parts, pruning, prunable, limited);
  }

  /** Returns whether a LIMIT may need only the first partitions or files of this scan. */
  public boolean isLimited() {
    return isLimited;
  }

  /** Returns whether a join, {@code max} or {@code min} may prune partitions at run time. */
  public boolean isRuntimePrunable() {
    return isRuntimePrunable;
  }

  /** Returns the conditions by which partitions and buckets are pruned. */
  public ScanConditions conditions() {
    return conditions;
  }

  public TableSnapshot table() {
    return table;
  }

  /** Returns the position of each output column in {@link TableSnapshot#scannableColumns()}. */
  public List<Integer> columnPositions() {
    return columnPositions;
  }

  /**
   * Returns the parts to read of each output column: either the whole value or some nested fields.
   */
  public List<NestedColumnSelection> nestedPartsToRead() {
    return nestedPartsToRead;
  }

  /** Returns the catalog column of an output field. */
  public Column column(int field) {
    return scannableColumns.get(columnPositions.get(field));
  }

  /**
   * Returns whether the scan produces any virtual column, such as the file path. Virtual columns
   * are not part of the table's schema.
   */
  public boolean hasVirtualColumns() {
    int count = table.allColumns().size();
    return columnPositions.stream().anyMatch(position -> position >= count);
  }

  @Override
  protected RelDataType deriveRowType() {
    RelDataTypeFactory factory = getCluster().getTypeFactory();
    RelDataTypeFactory.Builder builder = factory.builder();
    for (int i = 0; i < columnPositions.size(); i++) {
      Column column = column(i);
      builder.add(column.name(), RelTypes.nullable(factory, column.type()));
    }
    return builder.build();
  }

  @Override
  public RelNode copy(RelTraitSet traits, List<RelNode> inputs) {
    return this;
  }

  @Override
  public RelWriter explainTerms(RelWriter writer) {
    return super.explainTerms(writer)
        .item("table", table.name())
        .itemIf("version", table.snapshotId(), table.isTimeTravelOrMetadataTable())
        .item("columns", columnPositions.stream().map(i -> scannableColumns.get(i).name()).toList())
        .itemIf(
            "parts",
            nestedPartsToRead,
            !nestedPartsToRead.stream().allMatch(NestedColumnSelection::whole));
  }
}
