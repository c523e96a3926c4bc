package io.nyala.semantics.builtin;

import static io.nyala.spi.type.DataType.BIGINT;
import static io.nyala.spi.type.DataType.DOUBLE;
import static io.nyala.spi.type.DataType.INT;
import static io.nyala.spi.type.DataType.STRING;

import io.nyala.semantics.function.Arguments;
import io.nyala.semantics.function.FunctionTable;
import io.nyala.semantics.function.Kernel;
import io.nyala.semantics.function.Signature;
import io.nyala.semantics.kernel.FormatKernels;
import io.nyala.semantics.type.TypeCoercion;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.CharType;
import io.nyala.spi.type.DataType.DecimalType;
import io.nyala.spi.type.TypeKind;
import java.util.ArrayList;
import java.util.List;

/** Declares functions that format values by a pattern. */
final class FormatFunctions {
  private FormatFunctions() {}

  static void addTo(FunctionTable table) {
    table
        .scalar(
            "format_number",
            "format_number(x, digits | pattern) - x as text with thousands separators and"
                + " the given number of decimal places, or x formatted with a pattern such as"
                + " '#,##0.00'")
        .note("A value exactly halfway between two results is rounded to the even digit.")
        .example("format_number(12332.123456, 4)", "'12,332.1235'")
        .example("format_number(12332.123456, '##################.###')", "'12332.123'")
        .signatureRule(FormatFunctions::formatNumberSignature)
        .kernelRule(
            (parameters, result) ->
                parameters.get(0) instanceof DecimalType decimal
                    ? Kernel.find(
                        FormatKernels.class, "formatNumber", parameters, result, decimal.scale())
                    : Kernel.find(FormatKernels.class, "formatNumber", parameters, result));
    table
        .scalar(
            "printf", "printf(format, a, b, …) - the values formatted as by printf in C or Java")
        .example("printf('%05d %s', 42, 'days')", "'00042 days'")
        .signatureRule(FormatFunctions::printfSignature)
        .rewrite(FormatFunctions::rewritePrintf)
        .kernel(FormatKernels.class, "printf");
  }

  private static Signature formatNumberSignature(String name, List<DataType> argumentTypes) {
    Arguments.checkArgumentCount(name, argumentTypes, 2, 2);
    DataType number = argumentTypes.get(0);
    DataType format = argumentTypes.get(1);
    boolean isNumber = number.isNumeric() || number.kind() == TypeKind.VOID;
    boolean isFormat =
        format.isCharacter()
            || format.kind() == TypeKind.VOID
            || format.isInteger() && format.kind() != TypeKind.BIGINT;
    if (!isNumber || !isFormat) {
      throw Arguments.wrongTypesError(
          name, argumentTypes, "format_number(number, int)  format_number(number, string)");
    }
    DataType parameter =
        number.isInteger() ? BIGINT : number.kind() == TypeKind.DECIMAL ? number : DOUBLE;
    return Signature.scalar(List.of(parameter, format.isCharacter() ? STRING : INT), STRING);
  }

  private static Signature printfSignature(String name, List<DataType> argumentTypes) {
    Arguments.checkArgumentCount(name, argumentTypes, 1, Integer.MAX_VALUE);
    for (DataType type : argumentTypes) {
      if (type.kind() != TypeKind.VOID && !TypeCoercion.isCastable(type, STRING)) {
        throw Arguments.wrongTypesError(name, argumentTypes, "printf(string, primitive, …)");
      }
    }
    if (!argumentTypes.get(0).isCharacter() && argumentTypes.get(0).kind() != TypeKind.VOID) {
      throw Arguments.wrongTypesError(name, argumentTypes, "printf(string, primitive, …)");
    }
    return Signature.scalar(argumentTypes, STRING);
  }

  /**
   * Rewrites a call of printf so that all its arguments are strings. The rewrite inserts a new
   * first argument: a string with one letter per value, which encodes the value's original type.
   * {@link FormatKernels} uses the letters to convert each string back to its type before
   * formatting.
   */
  private static Expression rewritePrintf(DataType type, List<Expression> arguments) {
    StringBuilder typeLetters = new StringBuilder();
    List<Expression> parts = new ArrayList<>();
    for (int i = 0; i < arguments.size(); i++) {
      Expression argument = arguments.get(i);
      if (i > 0) {
        typeLetters.append(typeLetter(argument.type().kind()));
      }
      parts.add(printfArgumentAsString(argument));
    }
    parts.add(0, new Expression.Literal(STRING, typeLetters.toString()));
    return new Expression.Call("printf", type, parts);
  }

  /**
   * Converts an argument of printf to text. As in Hive, a CHAR value keeps its trailing spaces, and
   * a decimal is first converted to DOUBLE.
   */
  private static Expression printfArgumentAsString(Expression argument) {
    if (argument.type() instanceof CharType) {
      return StringFunctions.padded(argument);
    }
    if (argument.type().kind() == TypeKind.DECIMAL) {
      return new Expression.Cast(new Expression.Cast(argument, DOUBLE), STRING);
    }
    return argument.type().equals(STRING) ? argument : new Expression.Cast(argument, STRING);
  }

  /** Returns the letter that represents a type in the first argument of a rewritten printf call. */
  private static char typeLetter(TypeKind kind) {
    return switch (kind) {
      case BOOLEAN -> 'B';
      case TINYINT -> 'b';
      case SMALLINT -> 's';
      case INT -> 'i';
      case BIGINT -> 'l';
      case FLOAT -> 'f';
      case DOUBLE, DECIMAL -> 'd';
      default -> 't';
    };
  }
}
