package io.nyala.engine.operator;

import static io.nyala.engine.testing.OperatorAssert.assertOperator;
import static io.nyala.engine.testing.RowLists.row;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.engine.operator.aggregate.AggregationOperator;
import io.nyala.engine.testing.Encodings;
import io.nyala.engine.testing.RowLists;
import io.nyala.semantics.builtin.BuiltInFunctions;
import io.nyala.semantics.function.ResolvedFunction;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.plan.AggregateCall;
import io.nyala.spi.plan.PlanNode.AggregateStep;
import io.nyala.spi.type.DataType;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Covariance, regression, percentiles and approximate counts, in one step and in two. The expected
 * values of the small table were observed on HiveServer2 4.0.1.
 */
final class StatisticalAggregatesTest {
  private static final List<DataType> TYPES =
      List.of(
          DataType.INT,
          DataType.DOUBLE,
          DataType.DOUBLE,
          DataType.BIGINT,
          DataType.DOUBLE,
          DataType.INT);

  private static List<@Nullable Object> pair(long key, @Nullable Long x, @Nullable Double y) {
    Double real = x == null ? null : Double.valueOf(x);
    return row(key, real, y, x, 0.3, 100L);
  }

  private static final List<List<@Nullable Object>> ROWS =
      List.of(
          pair(1, 1L, 1.5),
          pair(4, 10L, 10.0),
          pair(1, 2L, 2.5),
          pair(2, 5L, 1.0),
          pair(4, 20L, 20.0),
          pair(1, 3L, -1.0),
          pair(2, null, 2.0),
          pair(3, null, null),
          pair(4, 30L, 25.0),
          pair(1, 3L, 4.0),
          pair(4, 30L, 30.0));

  private static AggregateCall call(String function, Integer... arguments) {
    List<DataType> types = List.of(arguments).stream().map(TYPES::get).toList();
    ResolvedFunction resolved = BuiltInFunctions.registry().resolve(function, types);
    assertThat(resolved.parameterTypes()).isEqualTo(types);
    return new AggregateCall(
        function, List.of(arguments), types, false, OptionalInt.empty(), resolved.returnType(), "");
  }

  private static AggregationOperator operator(
      OperatorContext context, AggregateStep step, AggregateCall call) {
    return new AggregationOperator(
        context, step, List.of(0), List.of(DataType.BIGINT), List.of(call), 1 << 20);
  }

  /** Rows of (key, result) in the order of the keys; partial results of a few rows are merged. */
  private static List<List<@Nullable Object>> inTwoSteps(
      AggregateCall call, List<List<@Nullable Object>> rows) {
    List<DataType> state = new ArrayList<>(List.of(DataType.INT));
    List<Integer> stateColumns = new ArrayList<>();
    for (DataType type :
        BuiltInFunctions.registry()
            .resolve(call.function(), call.argumentTypes())
            .intermediateTypes()) {
      stateColumns.add(state.size());
      state.add(type);
    }
    List<List<@Nullable Object>> partial = new ArrayList<>();
    int step = Math.max(3, rows.size() / 20);
    for (int from = 0; from < rows.size(); from += step) {
      partial.addAll(
          RowLists.of(
              state,
              assertOperator(
                      context -> operator(context, AggregateStep.PARTIAL, call),
                      TYPES,
                      rows.subList(from, Math.min(rows.size(), from + step)))
                  .run(2, Encodings.FLAT)));
    }
    AggregateCall merged =
        new AggregateCall(
            call.function(),
            stateColumns,
            call.argumentTypes(),
            false,
            OptionalInt.empty(),
            call.type(),
            "");
    return RowLists.of(
        List.of(DataType.INT, call.type()),
        assertOperator(context -> operator(context, AggregateStep.FINAL, merged), state, partial)
            .run(2, Encodings.FLAT));
  }

  private static List<List<@Nullable Object>> rounded(List<List<@Nullable Object>> rows) {
    List<List<@Nullable Object>> result = new ArrayList<>();
    for (List<@Nullable Object> values : rows) {
      Object value = values.get(1);
      result.add(
          row(
              values.get(0),
              value instanceof Double real
                  ? (Object) new BigDecimal(real).round(new MathContext(12)).doubleValue()
                  : value));
    }
    return result;
  }

  /** Results for keys 1 to 4. */
  private static void check(AggregateCall call, @Nullable Object... expected) {
    List<List<@Nullable Object>> wanted = new ArrayList<>();
    for (int key = 1; key <= 4; key++) {
      wanted.add(row((long) key, expected[key - 1]));
    }
    List<DataType> types = List.of(DataType.INT, call.type());
    var single =
        assertOperator(context -> operator(context, AggregateStep.SINGLE, call), TYPES, ROWS);
    for (int batchRows : new int[] {1, 3, 4096}) {
      for (Encodings encoding : Encodings.values()) {
        assertThat(rounded(RowLists.of(types, single.run(batchRows, encoding))))
            .describedAs("%s, batches of %s, %s", call.function(), batchRows, encoding)
            .containsExactlyInAnyOrderElementsOf(rounded(wanted));
      }
    }
    assertThat(rounded(inTwoSteps(call, ROWS)))
        .describedAs("%s in two steps", call.function())
        .containsExactlyInAnyOrderElementsOf(rounded(wanted));
  }

  @Test
  void varianceKeepsTheDigitsOfSmallNegativeDecimals() {
    DataType wide = new DataType.DecimalType(30, 0);
    AggregateCall call =
        new AggregateCall(
            "var_pop", List.of(1), List.of(wide), false, OptionalInt.empty(), DataType.DOUBLE, "");
    var variance =
        assertOperator(
            context -> operator(context, AggregateStep.SINGLE, call),
            List.of(DataType.INT, wide),
            List.of(row(1L, BigDecimal.valueOf(-5)), row(1L, BigDecimal.valueOf(-7))));
    assertThat(RowLists.of(List.of(DataType.INT, DataType.DOUBLE), variance.run(2, Encodings.FLAT)))
        .containsExactly(row(1L, 1.0));
  }

  @Test
  void pairs() {
    check(call("corr", 1, 2), -0.04141576832812911, null, null, 0.9683296637314883);
    check(call("covar_pop", 1, 2), -0.0625, 0.0, null, 59.375);
    check(call("covar_samp", 1, 2), -0.08333333333333333, null, null, 79.16666666666667);
    check(call("regr_count", 2, 1), 4L, 1L, 0L, 4L);
    check(call("regr_avgx", 2, 1), 2.25, 5.0, null, 22.5);
    check(call("regr_avgy", 2, 1), 1.75, 1.0, null, 21.25);
    check(call("regr_sxx", 2, 1), 2.75, 0.0, null, 275.0);
    check(call("regr_syy", 2, 1), 13.25, 0.0, null, 218.75);
    check(call("regr_sxy", 2, 1), -0.25, 0.0, null, 237.5);
    check(call("regr_slope", 2, 1), -0.09090909090909091, null, null, 0.8636363636363636);
    check(call("regr_intercept", 2, 1), 1.9545454545454546, null, null, 1.8181818181818166);
    check(call("regr_r2", 2, 1), 0.0017152658662092624, null, null, 0.9376623376623376);
  }

  @Test
  void percentiles() {
    check(call("percentile", 3, 4), 1.9, 5.0, null, 19.0);
    check(call("percentile_cont", 2, 4), 1.25, 1.3, null, 19.0);
    check(call("percentile_disc", 1, 4), 2.0, 5.0, null, 20.0);
    check(call("percentile_approx", 2, 4), -0.5, 1.0, null, 12.0);
    check(call("percentile_approx", 2, 4, 5), -0.5, 1.0, null, 12.0);
  }

  @Test
  void countsAndSumsOfNothing() {
    check(call("approx_distinct", 1), 3L, 1L, 0L, 3L);
    check(call("ndv", 2), 4L, 2L, 0L, 4L);
    check(call("$sum0", 3), 9L, 5L, 0L, 90L);
    check(call("$sum0", 2), 7.0, 3.0, 0.0, 85.0);
  }

  @Test
  void aFractionOutsideOfItsRangeIsAnError() {
    List<List<@Nullable Object>> rows = List.of(row(1L, 1.0, 1.0, 1L, 1.5, 1L));
    assertThatThrownBy(
            () ->
                assertOperator(
                        context ->
                            operator(context, AggregateStep.SINGLE, call("percentile", 3, 4)),
                        TYPES,
                        rows)
                    .run(1, Encodings.FLAT))
        .isInstanceOf(NyalaException.class)
        .hasMessageContaining("1.5");
  }

  @Test
  void manyValuesInManySteps() {
    Random random = new Random(20);
    List<List<@Nullable Object>> rows = new ArrayList<>();
    double[] values = new double[30_000];
    for (int i = 0; i < values.length; i++) {
      values[i] = random.nextGaussian();
      rows.add(row(1L, values[i], values[i], random.nextLong(5_000), 0.3, 100L));
    }
    java.util.Arrays.sort(values);
    assertThat((Double) inTwoSteps(call("percentile_cont", 2, 4), rows).get(0).get(1))
        .isBetween(values[8_999], values[9_000]);
    assertThat((Double) inTwoSteps(call("percentile_approx", 2, 4, 5), rows).get(0).get(1))
        .isBetween(values[8_400], values[9_600]);
    assertThat((Long) inTwoSteps(call("approx_distinct", 3), rows).get(0).get(1))
        .isBetween(4_700L, 5_300L);
  }
}
