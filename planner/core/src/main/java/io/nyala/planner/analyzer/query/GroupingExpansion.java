package io.nyala.planner.analyzer.query;

import com.google.common.collect.ImmutableList;
import io.nyala.planner.analyzer.expression.CallBuilder;
import io.nyala.planner.analyzer.scope.SemanticErrors;
import io.nyala.planner.logical.HiveRexBuilder;
import io.nyala.planner.logical.NyalaAggregate;
import io.nyala.planner.logical.Projection;
import io.nyala.planner.logical.RelClusters;
import io.nyala.planner.logical.RelTypes;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.type.DataType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Aggregate;
import org.apache.calcite.rel.core.AggregateCall;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rel.logical.LogicalAggregate;
import org.apache.calcite.rel.logical.LogicalJoin;
import org.apache.calcite.rel.logical.LogicalValues;
import org.apache.calcite.rel.type.RelDataTypeFactory;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.util.ImmutableBitSet;

/**
 * Plans a GROUP BY with several grouping sets as one ordinary aggregation. The input is read once.
 * Each row is copied for every set, with NULL for the keys that are not in the set. The id of the
 * set becomes an additional key.
 *
 * <pre>
 *   FullJoin(on id)                         adds the grand total row if the input is empty
 *     Aggregate(keys, id)
 *       Project(CASE in0 THEN key0 …, id, columns)
 *         Join(true)
 *           columns
 *           Values(id, in0, in1, …)         one row per set; in0 is true if key0 is in the set
 *     Values(id of the empty set)
 * </pre>
 *
 * The full join is needed only if the empty set {@code ()} is one of the sets. The id is Hive's
 * GROUPING__ID. The id has one bit per key, with the first key in the highest bit. A bit is 1 if
 * the key is not in the set.
 */
final class GroupingExpansion {
  /** Maximum number of GROUP BY keys. The id of a grouping set is a BIGINT with one bit per key. */
  private static final int MAX_KEYS = 62;

  private final int keyCount;
  private final List<List<Integer>> groupingSets;

  /**
   * Creates the expansion. Duplicate grouping sets are removed, as in Hive.
   *
   * @param groupingSets for each grouping set, the positions of its keys among all GROUP BY keys
   */
  GroupingExpansion(int keyCount, List<List<Integer>> groupingSets) {
    if (keyCount > MAX_KEYS) {
      throw SemanticErrors.withoutLocation(
          ErrorCode.NOT_SUPPORTED,
          "Not supported: grouping sets with more than " + MAX_KEYS + " GROUP BY keys");
    }
    this.keyCount = keyCount;
    Set<Long> ids = new HashSet<>();
    this.groupingSets = groupingSets.stream().filter(set -> ids.add(groupingId(set))).toList();
  }

  private long groupingId(List<Integer> set) {
    long id = 0;
    for (int key = 0; key < keyCount; key++) {
      id = id << 1 | (set.contains(key) ? 0 : 1);
    }
    return id;
  }

  /**
   * Copies the rows of the input for each grouping set.
   *
   * @param input a relation whose first fields are the GROUP BY keys
   * @return a relation with these fields: the keys (NULL if not in the set), the id of the set,
   *     then all fields of the input
   */
  RelNode copyRowsPerGroupingSet(RelNode input) {
    HiveRexBuilder builder = RelClusters.rexBuilder(input.getCluster());
    RelNode values = buildGroupingSetValues(input);
    RelNode joined =
        LogicalJoin.create(
            input, values, List.of(), builder.makeLiteral(true), Set.of(), JoinRelType.INNER);
    int fieldCount = input.getRowType().getFieldCount();
    List<RexNode> columns = new ArrayList<>();
    for (int key = 0; key < keyCount; key++) {
      RexNode value = RexInputRef.of(key, joined.getRowType());
      DataType type = CallBuilder.typeOf(value);
      columns.add(
          builder.makeCall(
              RelTypes.nullable(builder.getTypeFactory(), type),
              SqlStdOperatorTable.CASE,
              List.of(
                  RexInputRef.of(fieldCount + 1 + key, joined.getRowType()),
                  value,
                  builder.makeNullLiteral(RelTypes.nullable(builder.getTypeFactory(), type)))));
    }
    columns.add(RexInputRef.of(fieldCount, joined.getRowType()));
    columns.addAll(Projection.firstFields(joined, fieldCount));
    return Projection.of(joined, columns);
  }

  private RelNode buildGroupingSetValues(RelNode input) {
    HiveRexBuilder builder = RelClusters.rexBuilder(input.getCluster());
    RelDataTypeFactory.Builder type = builder.getTypeFactory().builder();
    type.add("id", RelTypes.notNull(builder.getTypeFactory(), DataType.BIGINT));
    for (int key = 0; key < keyCount; key++) {
      type.add("in" + key, RelTypes.notNull(builder.getTypeFactory(), DataType.BOOLEAN));
    }
    ImmutableList.Builder<ImmutableList<RexLiteral>> rows = ImmutableList.builder();
    for (List<Integer> set : groupingSets) {
      ImmutableList.Builder<RexLiteral> row = ImmutableList.builder();
      row.add((RexLiteral) builder.literal(groupingId(set), DataType.BIGINT));
      for (int key = 0; key < keyCount; key++) {
        row.add((RexLiteral) builder.literal(set.contains(key), DataType.BOOLEAN));
      }
      rows.add(row.build());
    }
    return LogicalValues.create(input.getCluster(), type.build(), rows.build());
  }

  /**
   * Ensures that the grand total row, which belongs to the empty grouping set, is returned even if
   * the input has no rows.
   */
  RelNode withGrandTotal(RelNode grouped) {
    if (groupingSets.stream().noneMatch(List::isEmpty)) {
      return grouped;
    }
    HiveRexBuilder builder = RelClusters.rexBuilder(grouped.getCluster());
    List<AggregateCall> calls =
        grouped instanceof Aggregate aggregate ? aggregate.getAggCallList() : List.of();
    List<AggregateCall> nonNullOnEmptyCalls =
        calls.stream().filter(call -> NyalaAggregate.isNonNullOnEmptyInput(call)).toList();
    RelNode grandTotal = grandTotalOfEmptyInput(grouped, nonNullOnEmptyCalls);
    int fieldCount = grouped.getRowType().getFieldCount();
    RexNode sameSet =
        builder.makeCall(
            SqlStdOperatorTable.EQUALS,
            RexInputRef.of(keyCount, grouped.getRowType()),
            new RexInputRef(fieldCount, grandTotal.getRowType().getFieldList().get(0).getType()));
    RelNode joined =
        LogicalJoin.create(grouped, grandTotal, List.of(), sameSet, Set.of(), JoinRelType.FULL);
    List<RexNode> columns = new ArrayList<>();
    for (int i = 0; i < fieldCount; i++) {
      RexNode column = RexInputRef.of(i, joined.getRowType());
      int totalIndex =
          i > keyCount && !calls.isEmpty()
              ? nonNullOnEmptyCalls.indexOf(calls.get(i - keyCount - 1))
              : -1;
      if (i == keyCount || totalIndex >= 0) {
        RexNode totalColumn = RexInputRef.of(fieldCount + 1 + totalIndex, joined.getRowType());
        columns.add(builder.makeCall(SqlStdOperatorTable.COALESCE, column, totalColumn));
      } else if (i > keyCount
          && !calls.isEmpty()
          && functionName(calls.get(i - keyCount - 1)).equals("count")) {
        RexNode zero = builder.literal(0L, DataType.BIGINT);
        columns.add(builder.makeCall(SqlStdOperatorTable.COALESCE, column, zero));
      } else {
        columns.add(column);
      }
    }
    return Projection.of(joined, columns);
  }

  /**
   * Returns a relation with one row: the id of the empty grouping set, then the result of each
   * aggregate call for an empty input.
   */
  private RelNode grandTotalOfEmptyInput(RelNode grouped, List<AggregateCall> calls) {
    HiveRexBuilder builder = RelClusters.rexBuilder(grouped.getCluster());
    RexLiteral emptySetId = (RexLiteral) builder.literal(groupingId(List.of()), DataType.BIGINT);
    if (calls.isEmpty()) {
      RelDataTypeFactory.Builder type = builder.getTypeFactory().builder();
      type.add("all", RelTypes.notNull(builder.getTypeFactory(), DataType.BIGINT));
      return LogicalValues.create(
          grouped.getCluster(), type.build(), ImmutableList.of(ImmutableList.of(emptySetId)));
    }
    RelNode emptyInput =
        LogicalValues.createEmpty(grouped.getCluster(), grouped.getInput(0).getRowType());
    RelNode row = LogicalAggregate.create(emptyInput, List.of(), ImmutableBitSet.of(), null, calls);
    List<RexNode> columns = new ArrayList<>();
    columns.add(emptySetId);
    columns.addAll(Projection.firstFields(row, calls.size()));
    return Projection.of(row, columns);
  }

  private static String functionName(AggregateCall call) {
    return call.getAggregation().getName().toLowerCase(Locale.ROOT);
  }

  /**
   * Builds the result of the SQL function GROUPING. The result has one bit for each key in {@code
   * positions}, with the first key in the highest bit. A bit is 1 if the key is not in the row's
   * grouping set.
   */
  RexNode buildGroupingFunctionResult(HiveRexBuilder builder, RexNode id, List<Integer> positions) {
    List<RexNode> operands = new ArrayList<>();
    for (List<Integer> set : groupingSets) {
      long bits = 0;
      for (int position : positions) {
        bits = bits << 1 | (set.contains(position) ? 0 : 1);
      }
      operands.add(
          builder.makeCall(
              SqlStdOperatorTable.EQUALS, id, builder.literal(groupingId(set), DataType.BIGINT)));
      operands.add(builder.literal(bits, DataType.BIGINT));
    }
    operands.add(
        builder.makeNullLiteral(RelTypes.nullable(builder.getTypeFactory(), DataType.BIGINT)));
    return builder.makeCall(
        RelTypes.nullable(builder.getTypeFactory(), DataType.BIGINT),
        SqlStdOperatorTable.CASE,
        operands);
  }
}
