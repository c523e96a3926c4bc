package io.nyala.planner.logical;

import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.security.AccessDecision;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.calcite.plan.Convention;
import org.apache.calcite.plan.RelOptCluster;
import org.apache.calcite.plan.RelTraitSet;
import org.apache.calcite.rel.AbstractRelNode;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.RelWriter;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexNode;

/**
 * A scan that returns only the rows and values of a table that the user is allowed to see. The node
 * holds a subplan, called the inner tree, that scans the table and applies the user's row filter
 * and column masks. To the optimizer this node is a leaf: no rule sees or changes the inner tree,
 * which is optimised separately. Hidden rows and unmasked values never leave the inner tree.
 *
 * <pre>
 *   SecureScan(flights)          inner: Project(masks)
 *                                         Filter(row filter)      absent without a filter
 *                                           RawTableScan(flights)
 * </pre>
 *
 * A view with a row filter or a mask for the user is protected in the same way. In that case the
 * inner tree contains the view's query, which has SecureScan nodes of its own.
 *
 * <p>The row type is that of the inner tree. A row filter or mask can contain a subquery. The
 * tables of such a subquery are also read through SecureScan nodes. For these nodes, {@link
 * AccessDecision#isPolicySubqueryScan} is true.
 */
public final class SecureScan extends AbstractRelNode {
  private final RelNode innerTree;
  private final TableSnapshot table;
  private final AccessDecision accessDecision;
  private final boolean isRowFiltered;
  private final Set<String> maskedColumns;
  private final List<RexNode> pushedConjuncts;
  private final ScanMeasurement measurement;
  private final List<JoinHint> hints;

  private SecureScan(
      RelOptCluster cluster,
      RelTraitSet traits,
      RelNode innerTree,
      TableSnapshot table,
      AccessDecision accessDecision,
      boolean isRowFiltered,
      Set<String> maskedColumns,
      List<RexNode> pushedConjuncts,
      List<JoinHint> hints,
      ScanMeasurement measurement) {
    super(cluster, traits);
    this.hints = List.copyOf(hints);
    this.innerTree = innerTree;
    this.table = table;
    this.accessDecision = accessDecision;
    this.isRowFiltered = isRowFiltered;
    this.maskedColumns = Set.copyOf(maskedColumns);
    this.pushedConjuncts = List.copyOf(pushedConjuncts);
    this.measurement = measurement;
    this.rowType = innerTree.getRowType();
  }

  /**
   * @param inner the subplan that scans the table and applies the row filter and the masks; its
   *     output fields have the names of the table's columns
   * @param decision the signed token that permits executors to read the columns of the inner {@link
   *     RawTableScan}
   * @param isRowFiltered whether a row filter applies to the user
   * @param maskedColumns the names of the columns that are masked for the user
   */
  public static SecureScan create(
      RelOptCluster cluster,
      RelNode inner,
      TableSnapshot table,
      AccessDecision decision,
      boolean isRowFiltered,
      Set<String> maskedColumns) {
    return new SecureScan(
        cluster,
        cluster.traitSetOf(Convention.NONE),
        inner,
        table,
        decision,
        isRowFiltered,
        maskedColumns,
        List.of(),
        List.of(),
        ScanMeasurement.NONE);
  }

  /**
   * Returns the inner tree. Only two steps of planning may inspect it: the phase that optimises
   * inner trees, and the translation to a physical plan.
   */
  public RelNode innerTree() {
    return innerTree;
  }

  public TableSnapshot table() {
    return table;
  }

  public AccessDecision accessDecision() {
    return accessDecision;
  }

  /**
   * Returns whether this is a view without a policy, whose own conditions hide rows from the user.
   */
  public boolean isViewBarrier() {
    return table.isView() && !isRowFiltered && maskedColumns.isEmpty();
  }

  public boolean hasRowFilter() {
    return isRowFiltered;
  }

  public Set<String> maskedColumns() {
    return maskedColumns;
  }

  /**
   * Returns the conditions of the user's query that were pushed into the scan. These conditions
   * read only unmasked output fields. The conditions are also leakproof: they cannot reveal a
   * hidden row through an error or a side effect.
   *
   * <p>File readers use the conditions to skip stripes and rows. The conditions are evaluated again
   * above this node, so pushing them never changes the result. Partitions and buckets are also
   * pruned by {@link ScanConditions}.
   */
  public List<RexNode> pushedConjuncts() {
    return pushedConjuncts;
  }

  /** Returns whether a column mask applies to an output field. */
  public boolean isMasked(int field) {
    return maskedColumns.contains(getRowType().getFieldNames().get(field));
  }

  public SecureScan withInner(RelNode newInner) {
    return new SecureScan(
        getCluster(),
        getTraitSet(),
        newInner,
        table,
        accessDecision,
        isRowFiltered,
        maskedColumns,
        pushedConjuncts,
        hints,
        measurement);
  }

  public SecureScan withPushedConjuncts(List<RexNode> newConjuncts) {
    return new SecureScan(
        getCluster(),
        getTraitSet(),
        innerTree,
        table,
        accessDecision,
        isRowFiltered,
        maskedColumns,
        newConjuncts,
        hints,
        measurement);
  }

  /**
   * Returns what was measured about the rows that the user can see. It is no part of the digest.
   */
  public ScanMeasurement measurement() {
    return measurement;
  }

  public SecureScan withMeasurement(ScanMeasurement newMeasurement) {
    return new SecureScan(
        getCluster(),
        getTraitSet(),
        innerTree,
        table,
        accessDecision,
        isRowFiltered,
        maskedColumns,
        pushedConjuncts,
        hints,
        newMeasurement);
  }

  /**
   * Returns the join hints of the relations that contain this scan. They are no part of the digest.
   */
  public List<JoinHint> hints() {
    return hints;
  }

  SecureScan withAddedHints(List<JoinHint> added) {
    return new SecureScan(
        getCluster(),
        getTraitSet(),
        innerTree,
        table,
        accessDecision,
        isRowFiltered,
        maskedColumns,
        pushedConjuncts,
        Stream.concat(hints.stream(), added.stream()).toList(),
        measurement);
  }

  @Override
  protected RelDataType deriveRowType() {
    return innerTree.getRowType();
  }

  @Override
  public RelNode copy(RelTraitSet traits, List<RelNode> inputs) {
    return this;
  }

  /**
   * Writes the node's digest, the text that Calcite uses to compare nodes. Two scans are equal if
   * they read the same data under the same row filter and masks. The digest has only hashes of the
   * row filter and masks, never their SQL text.
   */
  @Override
  public RelWriter explainTerms(RelWriter writer) {
    return super.explainTerms(writer)
        .item("table", table.name())
        .itemIf("version", table.snapshotId(), table.isTimeTravelOrMetadataTable())
        .item("columns", getRowType().getFieldNames())
        .itemIf("rowFilter", "yes", isRowFiltered)
        .itemIf("masked", new TreeSet<>(maskedColumns), !maskedColumns.isEmpty())
        .itemIf("pushed", pushedConjuncts, !pushedConjuncts.isEmpty())
        .itemIf("policyScan", "yes", accessDecision.isPolicySubqueryScan())
        .itemIf(
            "filterDigest", accessDecision.filterDigest(), !accessDecision.filterDigest().isEmpty())
        .itemIf("maskDigest", accessDecision.maskDigest(), !accessDecision.maskDigest().isEmpty());
  }
}
