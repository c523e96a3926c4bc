package io.nyala.engine.operator;

import static io.nyala.engine.testing.OperatorAssert.assertOperator;
import static io.nyala.engine.testing.RowLists.row;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.engine.operator.aggregate.AggregationOperator;
import io.nyala.engine.testing.Encodings;
import io.nyala.engine.testing.OperatorAssert;
import io.nyala.engine.testing.RowLists;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.plan.AggregateCall;
import io.nyala.spi.plan.PlanNode.AggregateStep;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.VectorBatch;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalInt;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Aggregations whose groups go to disk against the same in memory. */
final class AggregationSpillTest {
  private static final List<DataType> TYPES =
      List.of(DataType.BIGINT, DataType.STRING, DataType.DOUBLE);
  private static final long LIMIT = 3 << 18;

  private static AggregateCall call(
      String function, List<Integer> arguments, boolean distinct, DataType result) {
    return new AggregateCall(
        function,
        arguments,
        arguments.stream().map(TYPES::get).toList(),
        distinct,
        OptionalInt.empty(),
        result,
        "");
  }

  private static List<List<@Nullable Object>> random(int count, int keys, int values) {
    Random random = new Random(count + keys);
    List<List<@Nullable Object>> rows = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      rows.add(
          row(
              random.nextInt(20) == 0 ? null : random.nextLong(keys),
              random.nextInt(20) == 0 ? null : "value " + random.nextInt(values),
              (double) random.nextInt(100)));
    }
    return rows;
  }

  private static OperatorAssert aggregation(
      List<List<@Nullable Object>> rows, List<Integer> keys, AggregateCall... calls) {
    return assertOperator(
        context ->
            new AggregationOperator(
                context,
                AggregateStep.SINGLE,
                keys,
                keys.stream().map(TYPES::get).toList(),
                List.of(calls),
                1 << 20),
        TYPES,
        rows);
  }

  private static void check(OperatorAssert operator, DataType... types) {
    List<String> expected = sorted(operator.run(500, Encodings.FLAT), types);
    assertThat(sorted(operator.runWithin(LIMIT, 500), types)).isEqualTo(expected);
  }

  private static List<String> sorted(List<VectorBatch> batches, DataType... types) {
    return RowLists.of(List.of(types), batches).stream()
        .map(String::valueOf)
        .sorted(Comparator.naturalOrder())
        .toList();
  }

  @Test
  void partitionsAreDividedUntilTheyFit() {
    check(
        aggregation(
            random(40_000, 30_000, 10),
            List.of(0),
            call("count", List.of(1), false, DataType.BIGINT),
            call("max", List.of(1), false, DataType.STRING),
            call("sum", List.of(2), false, DataType.DOUBLE)),
        DataType.BIGINT,
        DataType.BIGINT,
        DataType.STRING,
        DataType.DOUBLE);
  }

  @Test
  void valuesOfDistinctCallsAreSeenOnce() {
    check(
        aggregation(
            random(30_000, 3000, 3000),
            List.of(0),
            call("count", List.of(1), true, DataType.BIGINT),
            call("sum", List.of(2), false, DataType.DOUBLE),
            call("sum", List.of(2), true, DataType.DOUBLE)),
        DataType.BIGINT,
        DataType.BIGINT,
        DataType.DOUBLE,
        DataType.DOUBLE);
  }

  /** One group has more values than memory holds. */
  @Test
  void manyValuesOfOneGroupAreSeenPartByPart() {
    check(
        aggregation(
            random(30_000, 1, 100_000),
            List.of(0),
            call("count", List.of(1), true, DataType.BIGINT),
            call("min", List.of(1), false, DataType.STRING)),
        DataType.BIGINT,
        DataType.BIGINT,
        DataType.STRING);
  }

  @Test
  void manyValuesWithoutKeysAreSeenPartByPart() {
    check(
        aggregation(
            random(30_000, 1, 100_000),
            List.of(),
            call("count", List.of(1), true, DataType.BIGINT),
            call("count", List.of(0), true, DataType.BIGINT)),
        DataType.BIGINT,
        DataType.BIGINT);
    check(
        aggregation(
            random(30_000, 1, 100_000),
            List.of(),
            call("count", List.of(1), true, DataType.BIGINT),
            call("count", List.of(1), false, DataType.BIGINT)),
        DataType.BIGINT,
        DataType.BIGINT);
  }

  /** A state that cannot be divided and does not fit. */
  @Test
  void oneLargeStateIsAnErrorThatTellsWhatToDo() {
    List<List<@Nullable Object>> rows = new ArrayList<>();
    for (int i = 0; i < 100_000; i++) {
      rows.add(row(1L, "x", (double) i));
    }
    AggregateCall median =
        new AggregateCall(
            "percentile_cont",
            List.of(2, 2),
            List.of(DataType.DOUBLE, DataType.DOUBLE),
            false,
            OptionalInt.empty(),
            DataType.DOUBLE,
            "");
    rows.forEach(row -> row.set(2, (Double) row.get(2) / 1e6));
    assertThatThrownBy(() -> aggregation(rows, List.of(0), median).runWithin(LIMIT, 500))
        .isInstanceOfSatisfying(
            NyalaException.class,
            e -> {
              assertThat(e.code()).isEqualTo(ErrorCode.MEMORY_LIMIT);
              assertThat(e.getMessage())
                  .contains("operator under test")
                  .contains(String.valueOf(LIMIT))
                  .contains("raise the limit");
            });
  }
}
