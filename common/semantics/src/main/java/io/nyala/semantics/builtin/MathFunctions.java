package io.nyala.semantics.builtin;

import static io.nyala.spi.type.DataType.BIGINT;
import static io.nyala.spi.type.DataType.DOUBLE;
import static io.nyala.spi.type.DataType.INT;

import io.nyala.semantics.function.Arguments;
import io.nyala.semantics.function.FunctionProperties;
import io.nyala.semantics.function.FunctionTable;
import io.nyala.semantics.function.Kernel;
import io.nyala.semantics.function.KernelRule;
import io.nyala.semantics.function.Signature;
import io.nyala.semantics.function.SignatureRuleWithConstants;
import io.nyala.semantics.kernel.MathKernels;
import io.nyala.semantics.type.DecimalTypes;
import io.nyala.semantics.type.TypeCoercion;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.DecimalType;
import io.nyala.spi.type.TypeKind;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Declares the mathematical functions. */
final class MathFunctions {
  private MathFunctions() {}

  static void addTo(FunctionTable table) {
    table
        .scalar("abs", "abs(x) - the absolute value")
        .leakproof()
        .signatureRule(MathFunctions::absSignature)
        .kernelRule(MathFunctions::absKernel);
    table
        .scalar("sign", "sign(x) - 1 if x is positive, -1 if it is negative, else 0")
        .leakproof()
        .signatureRule(MathFunctions::signSignature)
        .kernelRule((parameters, result) ->
            Kernel.find(
                MathKernels.class,
                parameters.get(0).kind() == TypeKind.DECIMAL ? "signDecimal" : "sign",
                parameters,
                result));
    table
        .scalar(
            "round",
            "round(x[, digits]) - x rounded to the given number of decimal places; ties are"
                + " rounded away from zero")
        .example("round(12.3456, 1)", "12.3")
        .leakproof()
        .signatureRuleWithConstants(roundingSignatureRule(DecimalTypes::round))
        .kernelRule(roundingKernelRule("round"));
    table
        .scalar(
            "bround",
            "bround(x[, digits]) - x rounded to the given number of decimal places; ties"
                + " are rounded to the even digit")
        .example("bround(2.5)", "2")
        .leakproof()
        .signatureRuleWithConstants(roundingSignatureRule(DecimalTypes::round))
        .kernelRule(roundingKernelRule("bround"));
    table
        .scalar("floor", "floor(x) - the greatest whole number that is not greater than x")
        .leakproof()
        .signatureRule(MathFunctions::floorOrCeilSignature)
        .kernelRule(floorOrCeilKernelRule("floor"));
    table
        .scalar("ceil", "ceil(x) - the least whole number that is not less than x")
        .alias("ceiling")
        .leakproof()
        .signatureRule(MathFunctions::floorOrCeilSignature)
        .kernelRule(floorOrCeilKernelRule("ceil"));
    declareDoubleFunction(table, "sqrt", "sqrt(x) - the square root; NULL for a negative x");
    declareDoubleFunction(table, "cbrt", "cbrt(x) - the cube root");
    declareDoubleFunction(table, "exp", "exp(x) - e to the power of x");
    declareDoubleFunction(table, "ln", "ln(x) - the natural logarithm; NULL unless x > 0");
    declareDoubleFunction(
        table, "log10", "log10(x) - the logarithm with base 10; NULL unless x > 0");
    declareDoubleFunction(table, "log2", "log2(x) - the logarithm with base 2; NULL unless x > 0");
    table
        .scalar(
            "log",
            "log([base,] x) - the logarithm (the default base is e); NULL unless x > 0 and base >"
                + " 1")
        .leakproof()
        .overload(DOUBLE, DOUBLE)
        .overload(DOUBLE, DOUBLE, DOUBLE)
        .kernel(MathKernels.class, "log");
    table
        .scalar("power", "power(x, y) - x to the power of y")
        .alias("pow")
        .leakproof()
        .overload(DOUBLE, DOUBLE, DOUBLE)
        .kernel(MathKernels.class, "power");
    declareDoubleFunction(table, "sin", "sin(x) - the sine of an angle in radians");
    declareDoubleFunction(table, "cos", "cos(x) - the cosine of an angle in radians");
    declareDoubleFunction(table, "tan", "tan(x) - the tangent of an angle in radians");
    declareDoubleFunction(table, "asin", "asin(x) - the arc sine; NULL outside -1 to 1");
    declareDoubleFunction(table, "acos", "acos(x) - the arc cosine; NULL outside -1 to 1");
    declareDoubleFunction(table, "atan", "atan(x) - the arc tangent");
    declareDoubleFunction(table, "sinh", "sinh(x) - the hyperbolic sine");
    declareDoubleFunction(table, "cosh", "cosh(x) - the hyperbolic cosine");
    declareDoubleFunction(table, "tanh", "tanh(x) - the hyperbolic tangent");
    declareDoubleFunction(table, "degrees", "degrees(x) - x converted from radians to degrees");
    declareDoubleFunction(table, "radians", "radians(x) - x converted from degrees to radians");
    table
        .scalar("pi", "pi() - the ratio of a circle's circumference to its diameter")
        .leakproof()
        .overload(DOUBLE)
        .kernel(MathKernels.class, "pi");
    table
        .scalar("e", "e() - the base of natural logarithms")
        .leakproof()
        .overload(DOUBLE)
        .kernel(MathKernels.class, "e");
    table
        .scalar("factorial", "factorial(n) - 1 · 2 · … · n; NULL outside 0 to 20")
        .leakproof()
        .overload(BIGINT, INT)
        .kernel(MathKernels.class, "factorial");
    table
        .scalar(
            "width_bucket",
            "width_bucket(x, low, high, n) - the number of the bucket that contains x, when the"
                + " range from low to high is divided into n buckets of equal width")
        .signatureRule(MathFunctions::widthBucketSignature)
        .kernel(MathKernels.class, "widthBucket");
    table
        .scalar("rand", "rand([seed]) - a random number from 0 (inclusive) to 1 (exclusive)")
        .alias("random")
        .properties(FunctionProperties.VOLATILE)
        .overload(DOUBLE)
        .overload(DOUBLE, BIGINT)
        .kernel(MathKernels.class, "rand");
    table
        .scalar("$$pair_rand", "$$pair_rand(a, b) - a random number that two random numbers decide")
        .leakproof()
        .overload(DOUBLE, DOUBLE, DOUBLE)
        .kernel(MathKernels.class, "pairRand");
  }

  private static void declareDoubleFunction(FunctionTable table, String name, String summary) {
    table
        .scalar(name, summary)
        .leakproof()
        .overload(DOUBLE, DOUBLE)
        .kernel(MathKernels.class, name);
  }

  /**
   * Returns the numeric type of the first argument. Returns DOUBLE for a string or an untyped NULL,
   * and rejects other non-numeric types.
   */
  private static DataType requireNumericArgumentType(String name, List<DataType> argumentTypes) {
    DataType type = argumentTypes.get(0);
    if (type.isCharacter() || type.kind() == TypeKind.VOID) {
      return DOUBLE;
    }
    if (!type.isNumeric()) {
      throw new io.nyala.spi.error.NyalaException(
          io.nyala.spi.error.ErrorCode.ARGUMENT_TYPE,
          "Wrong arguments '"
              + name
              + "': "
              + name.toUpperCase(java.util.Locale.ROOT)
              + " only takes SHORT/BYTE/INT/LONG/DOUBLE/FLOAT/STRING/DECIMAL types, got "
              + type.kind()
              + ". Cast the argument to a numeric type");
    }
    return type;
  }

  private static Signature absSignature(String name, List<DataType> argumentTypes) {
    Arguments.checkArgumentCount(name, argumentTypes, 1, 1);
    DataType type = requireNumericArgumentType(name, argumentTypes);
    DataType result =
        switch (type.kind()) {
          case TINYINT, SMALLINT -> INT;
          case FLOAT -> DOUBLE;
          default -> type;
        };
    return Signature.scalar(List.of(result), result);
  }

  private static Kernel absKernel(List<DataType> parameters, DataType result) {
    return switch (result.kind()) {
      case DECIMAL -> Kernel.find(MathKernels.class, "absDecimal", parameters, result);
      case DOUBLE -> Kernel.find(MathKernels.class, "abs", parameters, result);
      default ->
          Kernel.find(
              MathKernels.class,
              "abs",
              parameters,
              result,
              ArithmeticRules.integerBitWidth(result));
    };
  }

  private static Signature signSignature(String name, List<DataType> argumentTypes) {
    Arguments.checkArgumentCount(name, argumentTypes, 1, 1);
    DataType type = requireNumericArgumentType(name, argumentTypes);
    return type.kind() == TypeKind.DECIMAL
        ? Signature.scalar(List.of(type), INT)
        : Signature.scalar(List.of(DOUBLE), DOUBLE);
  }

  private static Signature floorOrCeilSignature(String name, List<DataType> argumentTypes) {
    Arguments.checkArgumentCount(name, argumentTypes, 1, 1);
    DataType type = requireNumericArgumentType(name, argumentTypes);
    if (type instanceof DecimalType decimal) {
      return Signature.scalar(List.of(type), DecimalTypes.floorOrCeilType(decimal));
    }
    return Signature.scalar(List.of(type.isInteger() ? BIGINT : DOUBLE), BIGINT);
  }

  private static KernelRule floorOrCeilKernelRule(String method) {
    return (parameters, result) ->
        parameters.get(0) instanceof DecimalType decimal
            ? Kernel.find(
                MathKernels.class, method + "Decimal", parameters, result, decimal.scale())
            : Kernel.find(MathKernels.class, method, parameters, result);
  }

  /** Computes the type of a decimal after it is rounded to {@code digits} decimal places. */
  @FunctionalInterface
  interface RoundedTypeRule {
    DecimalType apply(DecimalType type, int digits);
  }

  /**
   * Returns the rule that derives the parameter types and the result type of a rounding function.
   * If the input is a decimal and the second argument (the number of decimal places) is not a
   * constant, the result has the scale of the input.
   */
  static SignatureRuleWithConstants roundingSignatureRule(RoundedTypeRule decimalResultType) {
    return (name, argumentTypes, constants) -> {
      Arguments.checkArgumentCount(name, argumentTypes, 1, 2);
      DataType type = requireNumericArgumentType(name, argumentTypes);
      boolean hasDigits = argumentTypes.size() == 2;
      if (hasDigits
          && !argumentTypes.get(1).isInteger()
          && argumentTypes.get(1).kind() != TypeKind.VOID) {
        throw new io.nyala.spi.error.NyalaException(
            io.nyala.spi.error.ErrorCode.ARGUMENT_TYPE,
            "Argument type mismatch: "
                + name.toUpperCase(java.util.Locale.ROOT)
                + " second argument only takes integer types, got "
                + argumentTypes.get(1).hiveName());
      }
      List<DataType> parameters = new ArrayList<>(List.of(type));
      if (hasDigits) {
        parameters.add(INT);
      }
      DataType result = type;
      if (type instanceof DecimalType decimal) {
        int digits = hasDigits ? constantDigitsOrDefault(constants.get(1), decimal.scale()) : 0;
        result = decimalResultType.apply(decimal, digits);
      }
      return Signature.scalar(parameters, result);
    };
  }

  /**
   * Returns the requested number of decimal places, limited to the range from -100 to 100. Returns
   * {@code defaultDigits} if that number is not a constant.
   */
  private static int constantDigitsOrDefault(@Nullable Object constant, int defaultDigits) {
    return constant instanceof Long digits
        ? (int) Math.max(-100, Math.min(digits, 100))
        : defaultDigits;
  }

  static KernelRule roundingKernelRule(String method) {
    return (parameters, result) ->
        switch (result.kind()) {
          case DECIMAL -> {
            DecimalType from = (DecimalType) parameters.get(0);
            DecimalType to = (DecimalType) result;
            yield Kernel.find(
                MathKernels.class,
                method + "Decimal",
                parameters,
                result,
                from.scale(),
                to.precision(),
                to.scale());
          }
          case FLOAT -> Kernel.find(MathKernels.class, method + "Single", parameters, result);
          case DOUBLE -> Kernel.find(MathKernels.class, method, parameters, result);
          default ->
              Kernel.find(
                  MathKernels.class,
                  method + "Integer",
                  parameters,
                  result,
                  ArithmeticRules.integerBitWidth(result));
        };
  }

  private static Signature widthBucketSignature(String name, List<DataType> types) {
    Arguments.checkArgumentCount(name, types, 4, 4);
    List<DataType> numbers = types.subList(0, 3);
    if (!numbers.stream().allMatch(type -> TypeCoercion.isImplicitlyConvertible(type, DOUBLE))
        || !TypeCoercion.isImplicitlyConvertible(types.get(3), INT)) {
      throw Arguments.wrongTypesError(name, types, name + "(number, number, number, int)");
    }
    DataType common =
        TypeCoercion.commonType(numbers).filter(DecimalType.class::isInstance).orElse(DOUBLE);
    return Signature.scalar(List.of(common, common, common, INT), INT);
  }
}
