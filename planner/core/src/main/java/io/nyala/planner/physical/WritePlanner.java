package io.nyala.planner.physical;

import io.nyala.planner.fragment.FragmentBuilder;
import io.nyala.planner.fragment.NodeDetail;
import io.nyala.planner.fragment.PhysicalRel;
import io.nyala.planner.logical.HiveRexBuilder;
import io.nyala.planner.logical.NyalaFunction;
import io.nyala.planner.logical.Projection;
import io.nyala.planner.logical.RelClusters;
import io.nyala.planner.logical.RelTypes;
import io.nyala.semantics.builtin.BuiltInFunctions;
import io.nyala.spi.catalog.BucketSpec;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.DefaultPartition;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.plan.PlanNode;
import io.nyala.spi.plan.SortKey;
import io.nyala.spi.source.AcidWrite;
import io.nyala.spi.source.WriteDetails.PartitionFunction;
import io.nyala.spi.source.WriteDetails.Routing;
import io.nyala.spi.source.WriteSpec;
import io.nyala.spi.type.DataType;
import java.util.ArrayList;
import java.util.List;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;

/**
 * Plans the distribution of rows over the tasks that write a table ("writers"):
 *
 * <ul>
 *   <li>Each bucket has a single writer.
 *   <li>The rows of a dynamic partition go to a single writer, because otherwise every task would
 *       write its own file for that partition. If the query has DISTRIBUTE BY or SORT BY, those
 *       clauses determine where the rows go instead.
 *   <li>For UPDATE, DELETE and MERGE, the rows of one partition and bucket go to a single writer,
 *       sorted by their row ids.
 *   <li>If the statement only computes statistics and writes no files, rows stay in their tasks.
 *   <li>In all other cases, each task writes its own rows.
 * </ul>
 *
 * <p>A writer keeps only a limited number of files open. If a writer can receive rows of more
 * partitions than this limit, the rows are sorted by partition. Without the sort, the writer would
 * close a file and start another one every few rows.
 *
 * <p>Rows of a full ACID table (one that supports UPDATE and DELETE) are always sorted by
 * partition. A write to such a table may create only one file for each bucket of a partition, so
 * the writer cannot close a file and start another one.
 */
final class WritePlanner {
  /**
   * The maximum number of partitions for which a writer is assumed to keep files open. This is the
   * default value of the setting {@code nyala.storage.sink.open.files.max}.
   */
  private static final int MAX_OPEN_PARTITIONS = 100;

  private final FragmentBuilder fragments;

  WritePlanner(FragmentBuilder fragments) {
    this.fragments = fragments;
  }

  /**
   * Plans the operator that writes the input rows, preceded by an exchange and a sort where needed.
   *
   * @param hasExplicitDistribution whether the query ends with DISTRIBUTE BY or SORT BY
   */
  PhysicalRel plan(PhysicalRel input, boolean hasExplicitDistribution, WriteSpec write) {
    List<Column> columns = new ArrayList<>(write.columns());
    columns.addAll(write.dynamicPartitionColumns());
    columns.addAll(write.details().changeColumns());
    List<String> columnNames = columns.stream().map(Column::name).toList();
    checkInputTypes(input, write, columns);
    PhysicalRel routed =
        write.details().routing() == Routing.BY_ROW_ID
            ? routeChangedRows(input, write, columnNames)
            : routeToWriters(input, hasExplicitDistribution, write, columnNames);
    PlanNode node = new PlanNode.TableWrite(fragments.allocateNodeId(), routed.node(), write);
    fragments.recordDetail(
        node, new NodeDetail(List.of("file"), input.estimate().rows(), List.of()));
    return routed.withNode(node, input.estimate());
  }

  /**
   * Prepares the partition values by which rows are routed to writers. For an Iceberg table, adds
   * the results of the partition transforms as columns. For a full ACID table, replaces the values
   * that mean Hive's default partition by NULL.
   */
  static RelNode withPartitionValues(RelNode rows, WriteSpec write) {
    return write.details().derivesColumns()
        ? withDerivedColumns(rows, write)
        : withNullForDefaultPartition(rows, write);
  }

  /** Inserts the results of the table's partition transforms after the table's own columns. */
  private static RelNode withDerivedColumns(RelNode rows, WriteSpec write) {
    HiveRexBuilder builder = RelClusters.rexBuilder(rows.getCluster());
    List<RexNode> row = new ArrayList<>(builder.identityProjects(rows.getRowType()));
    for (int i = 0; i < write.columns().size(); i++) {
      // CREATE TABLE AS widens some column types for Iceberg, for example VARCHAR to STRING.
      DataType type = write.columns().get(i).type();
      if (!RelTypes.toDataType(row.get(i).getType()).equals(type)) {
        row.set(i, builder.cast(row.get(i), type));
      }
    }
    int position = write.columns().size();
    for (PartitionFunction function : write.details().partitionFunctions()) {
      row.add(
          position++,
          function.column() < 0
              ? builder.literal(null, DataType.INT)
              : applyPartitionTransform(function, row.get(function.column()), builder));
    }
    return Projection.of(rows, row);
  }

  private static RexNode applyPartitionTransform(
      PartitionFunction function, RexNode column, HiveRexBuilder builder) {
    if (function.name().isEmpty()) {
      return column;
    }
    List<RexNode> arguments =
        function.size() == 0
            ? List.of(column)
            : List.of(column, builder.literal((long) function.size(), DataType.INT));
    List<DataType> types =
        arguments.stream().map(argument -> RelTypes.toDataType(argument.getType())).toList();
    return builder.makeCall(
        new NyalaFunction(
            BuiltInFunctions.registry().find(function.name()).orElseThrow().resolve(types)),
        arguments);
  }

  /**
   * If a writer creates one file per bucket, replaces the empty string and {@code
   * __HIVE_DEFAULT_PARTITION__} in partition columns by NULL. Hive stores rows with either of these
   * values, or with NULL, in its default partition. Without the replacement, the rows of that
   * partition could be routed to different writers.
   */
  private static RelNode withNullForDefaultPartition(RelNode rows, WriteSpec write) {
    if (!write.details().writesOneFilePerBucket() || write.dynamicPartitionColumns().isEmpty()) {
      return rows;
    }
    HiveRexBuilder builder = RelClusters.rexBuilder(rows.getCluster());
    List<RexNode> row = new ArrayList<>(builder.identityProjects(rows.getRowType()));
    int position = write.columns().size();
    for (Column column : write.dynamicPartitionColumns()) {
      RexNode value = row.get(position);
      if (column.type().isCharacter()) {
        List<RexNode> operands = new ArrayList<>();
        for (String name : defaultPartitionValues(column.type())) {
          operands.add(
              builder.makeCall(
                  SqlStdOperatorTable.EQUALS, value, builder.literal(name, column.type())));
          operands.add(builder.literal(null, column.type()));
        }
        operands.add(value);
        row.set(
            position,
            builder.makeCall(operands.get(1).getType(), SqlStdOperatorTable.CASE, operands));
      }
      position++;
    }
    return Projection.of(rows, row);
  }

  /**
   * Returns the strings that mean Hive's default partition when used as a partition value. A string
   * that is too long for the column type is left out.
   */
  private static List<String> defaultPartitionValues(DataType type) {
    return DefaultPartition.readsAsName(type) ? List.of("", DefaultPartition.NAME) : List.of("");
  }

  private static void checkInputTypes(PhysicalRel input, WriteSpec write, List<Column> columns) {
    List<DataType> expected = columns.stream().map(Column::type).toList();
    if (!expected.equals(input.types())) {
      throw new NyalaException(
          ErrorCode.INTERNAL_ERROR,
          "The rows to write to "
              + write.table()
              + " with the columns "
              + columns.stream().map(Column::name).toList()
              + " have the types "
              + input.types()
              + " instead of "
              + expected);
    }
  }

  private PhysicalRel routeToWriters(
      PhysicalRel input,
      boolean hasExplicitDistribution,
      WriteSpec write,
      List<String> columnNames) {
    Routing routing = write.details().routing();
    if (write.statistics().writesNoFiles() || routing == Routing.NONE) {
      return input;
    }
    if (routing == Routing.TO_ONE_TASK && write.dynamicPartitionColumns().isEmpty()) {
      return input.isInSingleTask() ? input : fragments.gather(input, List.of());
    }
    if (write.buckets().isPresent()) {
      BucketSpec buckets = write.buckets().get();
      List<Integer> columns = buckets.columns().stream().map(columnNames::indexOf).toList();
      PhysicalRel routed =
          input.isInSingleTask()
              ? input
              : fragments.partitionByBucket(input, columns, buckets.count());
      List<SortKey> order = partitionSortKeys(input, write);
      for (BucketSpec.SortColumn column : buckets.sortColumns()) {
        order.add(
            new SortKey(
                columnNames.indexOf(column.name()), !column.descending(), !column.descending()));
      }
      return sortForWriter(routed, order, columnNames);
    }
    if (write.dynamicPartitionColumns().isEmpty()
        || (hasExplicitDistribution && !write.details().writesOneFilePerBucket())) {
      return input;
    }
    List<Integer> keys = new ArrayList<>();
    for (int i = write.columns().size(); i < endOfPartitionColumns(write); i++) {
      keys.add(i);
    }
    PhysicalRel routed =
        input.isInSingleTask() || hasExplicitDistribution
            ? input
            : fragments.partitionByHash(input, keys);
    return sortForWriter(routed, partitionSortKeys(input, write), columnNames);
  }

  /**
   * Routes the rows of UPDATE, DELETE or MERGE. Inserted rows have no bucket number yet, so all
   * inserted rows of a partition go to the same writer.
   */
  private PhysicalRel routeChangedRows(
      PhysicalRel input, WriteSpec write, List<String> columnNames) {
    int firstChangeColumn = write.columns().size() + write.dynamicPartitionColumns().size();
    List<Integer> keys = new ArrayList<>();
    List<SortKey> order = new ArrayList<>();
    for (int i = write.columns().size(); i < firstChangeColumn; i++) {
      keys.add(i);
      order.add(new SortKey(i, true, true));
    }
    keys.add(firstChangeColumn + AcidWrite.BUCKET_COLUMN);
    for (int i = firstChangeColumn + AcidWrite.FIRST_ROW_ID_COLUMN; i < columnNames.size(); i++) {
      order.add(new SortKey(i, true, true));
    }
    return sortForWriter(
        input.isInSingleTask() ? input : fragments.partitionByHash(input, keys),
        order,
        columnNames);
  }

  /**
   * Returns the dynamic partition columns as sort keys, or an empty list if the rows need not be
   * sorted by partition. The sort is needed for a full ACID table, and whenever a writer can
   * receive rows of more than {@link #MAX_OPEN_PARTITIONS} partitions.
   */
  private static List<SortKey> partitionSortKeys(PhysicalRel input, WriteSpec write) {
    List<SortKey> order = new ArrayList<>();
    double partitions = 1;
    for (int i = write.columns().size(); i < endOfPartitionColumns(write); i++) {
      partitions *= input.estimate().columns().get(i).distinctValues();
      order.add(new SortKey(i, true, true));
    }
    boolean hasFewPartitions =
        write.maxPartitionsPerTask() <= MAX_OPEN_PARTITIONS || partitions <= MAX_OPEN_PARTITIONS;
    return hasFewPartitions && !write.details().writesOneFilePerBucket()
        ? new ArrayList<>()
        : order;
  }

  /** Sorts the rows for a writer. The writer keeps this order within each file. */
  private PhysicalRel sortForWriter(
      PhysicalRel input, List<SortKey> keys, List<String> columnNames) {
    if (keys.isEmpty()) {
      return input;
    }
    PlanNode node = new PlanNode.Sort(fragments.allocateNodeId(), input.node(), keys);
    fragments.recordDetail(node, new NodeDetail(columnNames, input.estimate().rows(), List.of()));
    return input.withNode(node, input.estimate());
  }

  private static int endOfPartitionColumns(WriteSpec write) {
    return write.columns().size() + write.dynamicPartitionColumns().size();
  }
}
