package io.nyala.engine.operator;

import static io.nyala.engine.testing.OperatorAssert.assertOperator;
import static io.nyala.engine.testing.RowLists.row;
import static org.assertj.core.api.Assertions.assertThat;

import io.nyala.engine.operator.aggregate.AggregationOperator;
import io.nyala.engine.profile.Counter;
import io.nyala.engine.profile.OperatorStatistics;
import io.nyala.engine.testing.Encodings;
import io.nyala.engine.testing.OperatorAssert;
import io.nyala.engine.testing.RowLists;
import io.nyala.semantics.builtin.BuiltInFunctions;
import io.nyala.semantics.function.ResolvedFunction;
import io.nyala.spi.plan.AggregateCall;
import io.nyala.spi.plan.PlanNode.AggregateStep;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.DecimalType;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The first phase of an aggregation over rows that nearly all have keys of their own. */
final class PartialAggregationTest {
  private static final List<DataType> TYPES =
      List.of(
          DataType.BIGINT,
          DataType.INT,
          DataType.DOUBLE,
          new DecimalType(10, 2),
          new DecimalType(30, 2),
          DataType.STRING,
          DataType.BOOLEAN,
          DataType.DOUBLE,
          DataType.INT);

  private static final int ROWS = 3000;
  private static final int BATCH = 50;

  /** Every tenth row has key 0. */
  private static final int FREQUENT = 10;

  private static AggregateCall call(String function, Integer... arguments) {
    List<DataType> types = List.of(arguments).stream().map(TYPES::get).toList();
    ResolvedFunction resolved = BuiltInFunctions.registry().resolve(function, types);
    return new AggregateCall(
        function, List.of(arguments), types, false, OptionalInt.empty(), resolved.returnType(), "");
  }

  private static AggregateCall filtered(AggregateCall call) {
    return new AggregateCall(
        call.function(),
        call.arguments(),
        call.argumentTypes(),
        false,
        OptionalInt.of(6),
        call.type(),
        "");
  }

  private static final List<AggregateCall> CALLS =
      List.of(
          call("count"),
          call("count", 1),
          call("count", 1, 5),
          call("sum", 1),
          call("sum", 2),
          call("sum", 3),
          call("sum", 4),
          call("$sum0", 1),
          call("avg", 1),
          call("avg", 2),
          call("avg", 3),
          call("avg", 4),
          call("min", 1),
          call("max", 2),
          call("min", 4),
          call("max", 5),
          call("stddev_pop", 2),
          call("corr", 2, 7),
          call("percentile", 1, 7),
          call("percentile_approx", 2, 7),
          call("approx_distinct", 5),
          call("histogram_numeric", 2, 8),
          call("collect_list", 5),
          call("collect_set", 1),
          filtered(call("count")),
          filtered(call("sum", 3)),
          filtered(call("max", 5)));

  /** Values depend on the key alone: the order in which states are merged does not matter. */
  private static List<List<@Nullable Object>> rows(int frequent) {
    List<List<@Nullable Object>> rows = new ArrayList<>();
    for (int i = 1; i <= ROWS; i++) {
      long key = i % frequent == 0 ? 0 : i;
      boolean missing = key % 7 == 3;
      rows.add(
          row(
              key == 5 ? null : key,
              missing ? null : key % 100 - 50,
              missing ? null : key / 4.0,
              missing ? null : BigDecimal.valueOf(-key, 2),
              missing ? null : BigDecimal.valueOf(-key, 2),
              missing ? null : "value " + key,
              key % 3 == 0 ? null : key % 3 == 1,
              0.5,
              5L));
    }
    return rows;
  }

  private static OperatorAssert partial(
      List<List<@Nullable Object>> rows, List<OperatorStatistics> statistics) {
    return assertOperator(
        context -> {
          statistics.add(context.statistics());
          return operator(context, AggregateStep.PARTIAL, CALLS);
        },
        TYPES,
        rows);
  }

  /** A PARTIAL step passes its groups on after each batch. */
  private static AggregationOperator operator(
      OperatorContext context, AggregateStep step, List<AggregateCall> calls) {
    return new AggregationOperator(context, step, List.of(0), List.of(DataType.BIGINT), calls, 1);
  }

  private static List<String> text(List<List<@Nullable Object>> rows) {
    return rows.stream().map(row -> String.format(Locale.ROOT, "%s", row)).sorted().toList();
  }

  private static List<DataType> results() {
    List<DataType> types = new ArrayList<>(List.of(DataType.BIGINT));
    CALLS.forEach(call -> types.add(call.type()));
    return types;
  }

  private static List<DataType> states() {
    List<DataType> types = new ArrayList<>(List.of(DataType.BIGINT));
    for (AggregateCall call : CALLS) {
      types.addAll(stateOf(call));
    }
    return types;
  }

  private static List<DataType> stateOf(AggregateCall call) {
    return BuiltInFunctions.registry()
        .resolve(call.function(), call.argumentTypes())
        .intermediateTypes();
  }

  private static List<AggregateCall> merging() {
    List<AggregateCall> merged = new ArrayList<>();
    int next = 1;
    for (AggregateCall call : CALLS) {
      List<Integer> state = new ArrayList<>();
      for (int i = 0; i < stateOf(call).size(); i++) {
        state.add(next++);
      }
      merged.add(
          new AggregateCall(
              call.function(),
              state,
              call.argumentTypes(),
              false,
              OptionalInt.empty(),
              call.type(),
              ""));
    }
    return merged;
  }

  private static List<String> finished(List<List<@Nullable Object>> states) {
    return text(
        RowLists.of(
            results(),
            assertOperator(
                    context -> operator(context, AggregateStep.FINAL, merging()), states(), states)
                .run(BATCH, Encodings.FLAT)));
  }

  @Test
  void rowsArePassedOnAsTheyAreButForFrequentKeys() {
    List<List<@Nullable Object>> rows = rows(FREQUENT);
    List<String> expected =
        text(
            RowLists.of(
                results(),
                assertOperator(
                        context -> operator(context, AggregateStep.SINGLE, CALLS), TYPES, rows)
                    .run(BATCH, Encodings.FLAT)));
    for (Encodings encoding : Encodings.values()) {
      List<OperatorStatistics> statistics = new ArrayList<>();
      List<List<@Nullable Object>> states =
          RowLists.of(states(), partial(rows, statistics).run(BATCH, encoding));
      assertThat(statistics.get(0).get(Counter.UNGROUPED_ROWS))
          .as("%s", encoding)
          .isGreaterThan(ROWS * 8 / 10);
      assertThat(states.stream().filter(state -> Long.valueOf(0).equals(state.get(0))).count())
          .as("states of the frequent key")
          .isLessThanOrEqualTo(ROWS / BATCH);
      assertThat(finished(states)).as("%s", encoding).isEqualTo(expected);
    }
    assertThat(
            finished(
                RowLists.of(
                    states(), partial(rows, new ArrayList<>()).runSpilling(BATCH, Encodings.FLAT))))
        .isEqualTo(expected);
  }

  @Test
  void groupsAreMadeWhereKeysAreEqual() {
    List<OperatorStatistics> statistics = new ArrayList<>();
    List<List<@Nullable Object>> states =
        RowLists.of(states(), partial(rows(2), statistics).run(BATCH, Encodings.FLAT));
    assertThat(statistics.get(0).get(Counter.UNGROUPED_ROWS)).isZero();
    assertThat(states).hasSizeLessThan(ROWS / 2 + ROWS / BATCH + 1);
  }

  /** Whatever is added to it by other tasks. */
  @Test
  void aSumOfTooManyDigitsStaysNull() {
    DataType wide = new DecimalType(38, 0);
    List<DataType> types = List.of(DataType.BIGINT, wide);
    List<AggregateCall> sum =
        List.of(
            new AggregateCall(
                "sum", List.of(1), List.of(wide), false, OptionalInt.empty(), wide, ""));
    BigDecimal largest = BigDecimal.TEN.pow(38).subtract(BigDecimal.ONE);
    List<List<@Nullable Object>> rows =
        List.of(row(1L, largest), row(1L, largest), row(1L, BigDecimal.ONE), row(2L, largest));
    List<List<@Nullable Object>> states =
        RowLists.of(
            types,
            assertOperator(context -> operator(context, AggregateStep.PARTIAL, sum), types, rows)
                .run(2, Encodings.FLAT));
    assertThat(states).hasSize(3);
    assertOperator(context -> operator(context, AggregateStep.FINAL, sum), types, states)
        .returns(types, row(1L, null), row(2L, largest));
  }
}
