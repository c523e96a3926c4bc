package io.nyala.planner.analyzer;

import io.nyala.planner.authorization.AccessTracker;
import io.nyala.planner.authorization.AuthorizationMode;
import io.nyala.planner.authorization.GrantedAccess;
import io.nyala.planner.context.CallNotes;
import io.nyala.planner.logical.ColumnLineage;
import io.nyala.planner.logical.DistributeAndSort;
import io.nyala.planner.logical.RexWalk;
import io.nyala.planner.logical.SecureScan;
import io.nyala.planner.materialized.MaterializedViewCandidate;
import io.nyala.planner.parser.DeepStackExecutor;
import io.nyala.planner.parser.DefinitionStatement.StorageClause;
import io.nyala.planner.parser.Query;
import io.nyala.planner.rule.aggregate.CollectedOrder;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.source.SortProperty;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Sort;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexSubQuery;

/**
 * An analysed and authorized statement.
 *
 * @param root the relational tree. For a query, the tree returns the result. For an INSERT or a
 *     CREATE TABLE AS, the tree returns the rows to write. These rows hold the target's
 *     non-partition columns in order, then the dynamic partition columns. Each value is converted
 *     to its column's type
 * @param outputColumns labels and types of {@code root}'s columns, in order
 * @param destination the target of the rows; empty for a query
 * @param tables the tables and views that the statement reads directly, not through a view. Used
 *     for EXPLAIN DEPENDENCY and the query's log
 * @param tablesReadThroughViews the base tables that the statement reads through views, each listed
 *     with all columns that the views' definitions refer to
 * @param tablesReadByPolicies the base tables that row filters and masks read. Users must not see
 *     this list
 * @param grantedAccess the privileges that allowed the statement. These privileges are checked
 *     repeatedly until the client has fetched the result, because a privilege can be revoked in the
 *     meantime
 * @param candidateMaterializedViews materialized views that the optimizer may read instead of their
 *     source tables
 * @param writesInOrder whether the statement writes the rows of a query that ends with ORDER BY
 */
public record Analysis(
    RelNode root,
    List<OutputColumn> outputColumns,
    Optional<WriteDestination> destination,
    List<ReadTable> tables,
    List<ReadTable> tablesReadThroughViews,
    List<ReadTable> tablesReadByPolicies,
    GrantedAccess grantedAccess,
    List<MaterializedViewCandidate> candidateMaterializedViews,
    boolean writesInOrder,
    CallNotes callNotes) {
  public Analysis {
    outputColumns = List.copyOf(outputColumns);
    tables = List.copyOf(tables);
    tablesReadThroughViews = List.copyOf(tablesReadThroughViews);
    tablesReadByPolicies = List.copyOf(tablesReadByPolicies);
    candidateMaterializedViews = List.copyOf(candidateMaterializedViews);
  }

  Analysis(
      RelNode root,
      List<OutputColumn> outputColumns,
      Optional<WriteDestination> destination,
      AccessTracker accesses) {
    this(
        root,
        outputColumns,
        destination,
        tables(accesses, AuthorizationMode.USER),
        tables(accesses, AuthorizationMode.VIEW),
        tables(accesses, AuthorizationMode.POLICY),
        accesses.grantedAccess(),
        List.of(),
        false,
        accesses.callNotes());
  }

  private static List<ReadTable> tables(AccessTracker accesses, AuthorizationMode mode) {
    return accesses.tableUses().stream()
        .filter(use ->
            use.authorizationMode() == mode && (mode == AuthorizationMode.USER || !use.isView()))
        .map(use ->
            new ReadTable(
                use.table(),
                use.isView(),
                (mode == AuthorizationMode.USER
                        ? use.resultAffectingColumns()
                        : use.referencedColumns())
                    .stream().sorted().toList(),
                accesses.columnsExposedByMetadataTables(use.table())))
        .distinct()
        .toList();
  }

  /** Returns whether a write or a function gets the rows of a sorted subquery in another order. */
  public boolean losesOrderOfSubquery() {
    return CollectedOrder.hidesOrderFromFunction(root)
        || (destination.isPresent()
            && !writesInOrder
            && !DistributeAndSort.isRootOf(root)
            && CollectedOrder.isSortedWithoutLimit(root));
  }

  /** Returns whether the input of a LIMIT or OFFSET reads a table, also in a subquery. */
  public boolean limitsRowsOf(TableName table) {
    List<RelNode> limits =
        nodesBelow(List.of(root)).stream()
            .filter(
                node -> node instanceof Sort sort && (sort.fetch != null || sort.offset != null))
            .toList();
    return nodesBelow(limits).stream()
        .anyMatch(node -> node instanceof SecureScan scan && scan.table().name().equals(table));
  }

  /** Returns the roots, their inputs and their subqueries at any depth. */
  private static List<RelNode> nodesBelow(List<RelNode> roots) {
    List<RelNode> nodes = new ArrayList<>(roots);
    Set<Integer> expandedIds = new HashSet<>();
    for (int i = 0; i < nodes.size(); i++) {
      RelNode node = nodes.get(i);
      if (expandedIds.add(node.getId())) {
        nodes.addAll(node.getInputs());
        for (RexCall call : RexWalk.callsOf(node)) {
          if (call instanceof RexSubQuery subquery) {
            nodes.add(subquery.rel);
          }
        }
      }
    }
    return nodes;
  }

  Analysis withRoot(RelNode rows) {
    return with(rows, candidateMaterializedViews, writesInOrder);
  }

  /** Returns a copy for a statement that writes the rows of the given query. */
  Analysis withOrderOf(Query source) {
    return with(root, candidateMaterializedViews, !source.orderBy().isEmpty());
  }

  /**
   * Returns a copy without candidate materialized views, so that the plan reads the source tables.
   */
  public Analysis withoutCandidateViews() {
    return withCandidateViews(List.of());
  }

  Analysis withCandidateViews(List<MaterializedViewCandidate> candidates) {
    return with(root, candidates, writesInOrder);
  }

  private Analysis with(RelNode rows, List<MaterializedViewCandidate> candidates, boolean inOrder) {
    return new Analysis(
        rows,
        outputColumns,
        destination,
        tables,
        tablesReadThroughViews,
        tablesReadByPolicies,
        grantedAccess,
        candidates,
        inOrder,
        callNotes);
  }

  /**
   * Returns the column lineage: for each output column, the base table columns that supply its
   * values.
   */
  public List<Set<ColumnLineage.SourceColumn>> lineage() {
    if (destination.orElse(null) instanceof ChangeRows change) {
      return change.lineage();
    }
    return DeepStackExecutor.call("nyala-lineage", () -> ColumnLineage.of(root));
  }

  /**
   * A table or view that the statement reads.
   *
   * @param columns the names of the columns that the statement uses, sorted
   * @param columnsExposedByMetadataTable the columns whose values the statement can see through an
   *     Iceberg metadata table. If the statement reads a metadata table of this table, the list
   *     contains all current and former columns of the table. Otherwise the list is empty
   */
  public record ReadTable(
      TableName name,
      boolean isView,
      List<String> columns,
      List<Column> columnsExposedByMetadataTable) {
    public ReadTable {
      columns = List.copyOf(columns);
      columnsExposedByMetadataTable = List.copyOf(columnsExposedByMetadataTable);
    }
  }

  /** The target of the rows that a statement writes. */
  public sealed interface WriteDestination {}

  /**
   * The destination of an INSERT into a table.
   *
   * @param staticPartition values of the leading partition columns, converted to the columns' types
   * @param dynamicPartitionColumns the remaining partition columns
   * @param ifNotExists whether INSERT OVERWRITE does nothing if the static partition exists
   */
  public record InsertInto(
      TableSnapshot table,
      boolean overwrite,
      boolean ifNotExists,
      List<Literal> staticPartition,
      List<Column> dynamicPartitionColumns)
      implements WriteDestination {
    public InsertInto {
      staticPartition = List.copyOf(staticPartition);
      dynamicPartitionColumns = List.copyOf(dynamicPartitionColumns);
    }
  }

  /**
   * The destination of an UPDATE, DELETE or MERGE. Each row to write holds the new values of all
   * columns of the table, followed by {@link io.nyala.spi.source.AcidWrite#CHANGE_COLUMNS}: the
   * kind of change, and the id of the changed row.
   *
   * @param canInsert whether the statement can add rows
   * @param lineage for each column of the target table, the base table columns that supply its new
   *     values
   */
  public record ChangeRows(
      TableSnapshot table, boolean canInsert, List<Set<ColumnLineage.SourceColumn>> lineage)
      implements WriteDestination {
    public ChangeRows {
      lineage = List.copyOf(lineage);
    }
  }

  /**
   * The destination of an INSERT OVERWRITE DIRECTORY.
   *
   * @param location the normalized path
   * @param columns names and types of the columns in the files
   */
  public record InsertDirectory(String location, StorageClause storage, List<Column> columns)
      implements WriteDestination {
    public InsertDirectory {
      columns = List.copyOf(columns);
    }
  }

  /**
   * The destination of a CREATE TABLE AS. The rows hold the values of {@code columns}, followed by
   * the values of {@code partitionColumns}.
   *
   * @param columns names and types of the new table's non-partition columns; a column of type VOID
   *     becomes STRING
   */
  public record CreateTable(
      TableName name,
      List<Column> columns,
      List<Column> partitionColumns,
      Map<String, String> properties)
      implements WriteDestination {
    public CreateTable {
      columns = List.copyOf(columns);
      partitionColumns = List.copyOf(partitionColumns);
    }
  }

  /** Returns the columns by which the table that receives new rows wants its files sorted. */
  public List<String> sortColumnsOfDestination() {
    WriteDestination target = destination.orElse(null);
    return SortProperty.columnsOf(
        target instanceof InsertInto insert
            ? insert.table().parameters()
            : target instanceof CreateTable create ? create.properties() : Map.of());
  }
}
