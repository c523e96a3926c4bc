package io.nyala.planner.logical;

import java.util.List;
import org.apache.calcite.rel.RelCollations;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.AggregateCall;
import org.apache.calcite.rel.logical.LogicalAggregate;
import org.apache.calcite.sql.SqlAggFunction;
import org.apache.calcite.util.ImmutableBitSet;
import org.jspecify.annotations.Nullable;

/**
 * Creates aggregate nodes. Calcite's {@code RelBuilder} is not used, because it queries Calcite's
 * metadata to check whether the aggregate is redundant. That check takes longer than all other
 * planning of a small query. The check also throws an exception if the input has a condition such
 * as {@code x = NULL}.
 */
public final class AggregateBuilder {
  private AggregateBuilder() {}

  /**
   * Creates an aggregate that groups by the first columns of the input.
   *
   * @param keyCount the number of grouping columns
   */
  public static RelNode of(RelNode input, int keyCount, List<AggregateCall> calls) {
    return LogicalAggregate.create(input, List.of(), ImmutableBitSet.range(keyCount), null, calls);
  }

  /**
   * Creates an aggregate call for {@link #of}.
   *
   * @param keyCount the number of grouping columns of the aggregate
   * @param arguments positions of the arguments in the input
   */
  public static AggregateCall createCall(
      RelNode input,
      int keyCount,
      SqlAggFunction function,
      boolean distinct,
      List<Integer> arguments,
      @Nullable String name) {
    return AggregateCall.create(
        function,
        distinct,
        false,
        false,
        List.of(),
        arguments,
        -1,
        null,
        RelCollations.EMPTY,
        keyCount == 0,
        input,
        null,
        name);
  }

  /** Creates a call without DISTINCT whose result type assumes that no group is empty. */
  public static AggregateCall createGroupedCall(
      SqlAggFunction function, List<Integer> arguments, RelNode input, String name) {
    return createCall(input, 1, function, false, arguments, name);
  }
}
