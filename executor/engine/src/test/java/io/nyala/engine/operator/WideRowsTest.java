package io.nyala.engine.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.column.DecodedColumn;
import io.nyala.engine.column.RowStore;
import io.nyala.engine.operator.aggregate.AggregationOperator;
import io.nyala.engine.operator.sort.SortOperator;
import io.nyala.engine.operator.sort.TopNOperator;
import io.nyala.engine.testing.JoinRunner;
import io.nyala.engine.testing.OperatorAssert;
import io.nyala.engine.testing.RowLists;
import io.nyala.spi.plan.AggregateCall;
import io.nyala.spi.plan.JoinKind;
import io.nyala.spi.plan.PlanNode.AggregateStep;
import io.nyala.spi.plan.PlanNode.Join;
import io.nyala.spi.plan.PlanNode.Values;
import io.nyala.spi.plan.SortKey;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.BytesVector;
import io.nyala.spi.vector.DictionaryVector;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.VectorBatch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Long texts within a small limit: many rows that share one, and a few among many short ones, next
 * to each other.
 */
final class WideRowsTest {
  private static final List<DataType> TYPES = List.of(DataType.BIGINT, DataType.STRING);
  private static final int LONG = 1 << 20;
  private static final int ROWS = 1000;
  private static final long LIMIT = 24 << 20;

  /** Numbers, and one text for all rows, as a join gives them. */
  private static VectorBatch sharing(int rows) {
    byte[] text = new byte[LONG];
    Arrays.fill(text, (byte) 'x');
    return new VectorBatch(
        rows,
        new LongVector(rows, null, LongStream.range(0, rows).toArray()),
        new DictionaryVector(
            rows,
            new BytesVector(1, null, text, new int[] {0}, new int[] {text.length}),
            new int[rows]));
  }

  private static AggregationOperator aggregation(
      OperatorContext context, AggregateStep step, int key, AggregateCall call) {
    return new AggregationOperator(
        context, step, List.of(key), List.of(TYPES.get(key)), List.of(call), LIMIT / 3);
  }

  private static AggregateCall call(String function, List<Integer> arguments, DataType type) {
    return new AggregateCall(
        function,
        arguments,
        arguments.stream().map(TYPES::get).toList(),
        false,
        OptionalInt.empty(),
        type,
        "");
  }

  private static long rows(List<VectorBatch> batches) {
    return batches.stream().mapToLong(VectorBatch::size).sum();
  }

  @ParameterizedTest
  @EnumSource(
      value = AggregateStep.class,
      names = {"PARTIAL", "SINGLE"})
  void sharedKeysAreStoredOnce(AggregateStep step) {
    AggregateCall count = call("count", List.of(), DataType.BIGINT);
    List<VectorBatch> groups =
        OperatorAssert.runWithin(
            LIMIT, ROWS, List.of(sharing(ROWS)), context -> aggregation(context, step, 1, count));
    assertThat(rows(groups)).isEqualTo(1);
    assertThat(((LongVector) DecodedColumn.of(groups.get(0).column(1)).base()).values()[0])
        .isEqualTo(ROWS);
  }

  /** Each row has a group, and a value of its own. */
  @ParameterizedTest
  @EnumSource(
      value = AggregateStep.class,
      names = {"PARTIAL", "SINGLE"})
  void groupsOfLongValuesComeAndGoAFewAtATime(AggregateStep step) {
    AggregateCall max = call("max", List.of(1), DataType.STRING);
    int rows = 100;
    assertThat(
            rows(
                OperatorAssert.runWithin(
                    LIMIT,
                    rows,
                    List.of(sharing(rows)),
                    context -> aggregation(context, step, 0, max))))
        .isEqualTo(rows);
  }

  @ParameterizedTest
  @EnumSource(
      value = JoinKind.class,
      names = {"INNER", "FULL", "LEFT_SEMI"})
  @Tag("ci")
  void joinsTakeAFewAtATime(JoinKind kind) {
    Join join =
        new Join(
            1,
            kind,
            new Values(2, TYPES, List.of()),
            new Values(3, TYPES, List.of()),
            List.of(0),
            List.of(0),
            List.of(false),
            Optional.empty());
    int rows = 100;
    long[] spilled = new long[1];
    List<VectorBatch> batches =
        JoinRunner.spilling(
            join, List.of(sharing(rows)), List.of(sharing(rows)), rows, 3 * LIMIT, false, spilled);
    assertThat(rows(batches)).isEqualTo(rows);
    assertThat(spilled[0]).isPositive();
  }

  /** The longest texts lie next to each other in the order by their length. */
  private static List<VectorBatch> fewLong(int all, int few, int bytes) {
    List<List<@Nullable Object>> rows = new ArrayList<>();
    for (int i = 0; i < all; i++) {
      rows.add(RowLists.row((long) i, "x".repeat(i < all - few ? 1 : bytes)));
    }
    return RowLists.batches(TYPES, rows, 100);
  }

  private static void check(long limit, Function<OperatorContext, Operator> factory) {
    int all = 50_000;
    List<VectorBatch> batches =
        OperatorAssert.runWithin(limit, 4096, fewLong(all, 60, 200_000), factory);
    assertThat(rows(batches)).isEqualTo(all);
    assertThat(batches).allMatch(batch -> batch.retainedBytes() < 2 << 20);
  }

  @Test
  void longTextsThatLieTogetherAreSorted() {
    List<SortKey> keys = List.of(new SortKey(0, true, true));
    check(LIMIT, context -> new SortOperator(context, TYPES, keys));
    // holds all of them beside the batch that most of them come in
    check(2 * LIMIT, context -> new TopNOperator(context, TYPES, keys, 60_000));
  }

  @Test
  void longTextsThatLieTogetherAreGrouped() {
    AggregateCall max = call("max", List.of(1), DataType.STRING);
    check(LIMIT, context -> aggregation(context, AggregateStep.SINGLE, 0, max));
    AggregateCall count = call("count", List.of(), DataType.BIGINT);
    List<DataType> types = List.of(DataType.BIGINT, DataType.STRING);
    check(
        LIMIT,
        context ->
            new AggregationOperator(
                context, AggregateStep.SINGLE, List.of(0, 1), types, List.of(count), 1 << 20));
  }

  /** Each row has a larger text than all before it. */
  @Test
  void onlyTheLargestTextIsKept() {
    List<List<@Nullable Object>> rows = new ArrayList<>();
    for (int i = 1000; i < 3000; i++) {
      rows.add(RowLists.row((long) i, i + "x".repeat(20_000)));
    }
    AggregateCall max = call("max", List.of(1), DataType.STRING);
    assertThat(
            RowLists.of(
                List.of(DataType.STRING),
                OperatorAssert.runWithin(
                    8 << 20,
                    1,
                    RowLists.batches(TYPES, rows, 1),
                    context ->
                        new AggregationOperator(
                            context,
                            AggregateStep.SINGLE,
                            List.of(),
                            List.of(),
                            List.of(max),
                            1 << 20))))
        .containsExactly(RowLists.row("2999" + "x".repeat(20_000)));
  }

  /** What is charged before rows are stored is enough, and not much more than they take. */
  @Test
  @Tag("ci")
  void storedTextsTakeWhatWasForetold() {
    Random random = new Random(5);
    for (int longest : new int[] {10, 2_000, 17_000, 140_000, 300_000}) {
      RowStore store = new RowStore(TYPES);
      long content = 0;
      for (int batch = 0; batch < 50; batch++) {
        List<List<@Nullable Object>> rows = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
          String text = "x".repeat(random.nextInt(longest / 2, longest));
          content += text.length();
          rows.add(RowLists.row((long) i, text));
        }
        DecodedColumn[] columns =
            DecodedColumn.of(RowLists.batches(TYPES, rows, 20).get(0), new int[] {0, 1});
        long before = store.heapBytes();
        long growth = store.growthBytes(columns, 20);
        store.append(columns, null, 20);
        assertThat(store.heapBytes()).as("%s", longest).isLessThanOrEqualTo(before + growth);
      }
      assertThat(store.heapBytes()).as("%s", longest).isLessThan(content * 9 / 8 + (1 << 20));
    }
  }
}
