package io.nyala.engine.operator.aggregate;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.plan.AggregateCall;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.DecimalType;
import io.nyala.spi.type.PhysicalKind;
import io.nyala.spi.type.TypeKind;
import java.util.Locale;

/** Creates the accumulator for a function and its argument type. */
public final class Accumulators {
  private Accumulators() {}

  /**
   * Creates an empty accumulator for the call.
   *
   * @throws NyalaException NOT_SUPPORTED for a function that the engine does not implement
   */
  public static Accumulator create(AggregateCall call) {
    if (call.function().equals("count")) {
      return new CountAccumulator();
    }
    if (call.argumentTypes().isEmpty()) {
      throw unsupportedFunctionError(call);
    }
    DataType argument = call.argumentTypes().get(0);
    return switch (call.function()) {
      case "sum" -> createSum(call, argument);
      case "avg" ->
          argument instanceof DecimalType
              ? DecimalSumAccumulator.forAverage(argument, call.type())
              : requireNumericArgument(call, argument, new DoubleSumAccumulator(true));
      case "min" -> createMinOrMax(argument, false);
      case "max" -> createMinOrMax(argument, true);
      case "collect_list" -> new CollectAccumulator(argument, false);
      case "collect_set" -> new CollectAccumulator(argument, true);
      case "histogram_numeric" -> new HistogramAccumulator();
      case "single_value" ->
          new StoredValueAccumulator(argument, StoredValueAccumulator.KeptValue.ONLY);
      case "variance", "var_pop" ->
          requireNumericArgument(call, argument, new VarianceAccumulator(false, false, argument));
      case "var_samp" ->
          requireNumericArgument(call, argument, new VarianceAccumulator(true, false, argument));
      case "std", "stddev", "stddev_pop" ->
          requireNumericArgument(call, argument, new VarianceAccumulator(false, true, argument));
      case "stddev_samp" ->
          requireNumericArgument(call, argument, new VarianceAccumulator(true, true, argument));
      case "$sum0" -> new SumOrZeroAccumulator(createSum(call, argument));
      case "$$count_low_bits" -> new LowBitsAccumulator();
      case "approx_distinct", "approx_count_distinct", "ndv" ->
          new ApproximateDistinctAccumulator();
      case "percentile", "percentile_cont" ->
          new PercentileAccumulator(PercentileAccumulator.QuantileMethod.INTERPOLATED, call);
      case "percentile_disc" ->
          new PercentileAccumulator(PercentileAccumulator.QuantileMethod.DISCRETE, call);
      case "approx_value_at" ->
          new PercentileAccumulator(PercentileAccumulator.QuantileMethod.BIN, call);
      case "percentile_approx" ->
          new PercentileAccumulator(PercentileAccumulator.QuantileMethod.APPROXIMATE, call);
      default -> createCovariance(call);
    };
  }

  private static Accumulator createCovariance(AggregateCall call) {
    for (CovarianceAccumulator.Statistic result : CovarianceAccumulator.Statistic.values()) {
      if (result.name().toLowerCase(Locale.ROOT).equals(call.function())) {
        return new CovarianceAccumulator(result);
      }
    }
    throw unsupportedFunctionError(call);
  }

  private static Accumulator createSum(AggregateCall call, DataType argument) {
    if (argument instanceof DecimalType) {
      return DecimalSumAccumulator.sum(call.type());
    }
    return argument.isInteger()
        ? new LongSumAccumulator()
        : requireNumericArgument(call, argument, new DoubleSumAccumulator(false));
  }

  private static Accumulator createMinOrMax(DataType argument, boolean max) {
    return argument.physical() == PhysicalKind.LONG
        ? new LongMinMaxAccumulator(max)
        : new StoredValueAccumulator(
            argument,
            max
                ? StoredValueAccumulator.KeptValue.LARGEST
                : StoredValueAccumulator.KeptValue.SMALLEST);
  }

  /**
   * Returns {@code result} if the argument type is numeric or VOID; otherwise throws NOT_SUPPORTED.
   */
  private static Accumulator requireNumericArgument(
      AggregateCall call, DataType argument, Accumulator result) {
    if (!argument.isNumeric() && argument.kind() != TypeKind.VOID) {
      throw unsupportedFunctionError(call);
    }
    return result;
  }

  private static NyalaException unsupportedFunctionError(AggregateCall call) {
    return new NyalaException(
        ErrorCode.NOT_SUPPORTED,
        "This version of the executor does not support the aggregate function "
            + call.function()
            + " with the argument types "
            + call.argumentTypes()
            + ".");
  }
}
