package io.nyala.planner.analyzer.dialect;

import io.nyala.planner.logical.NyalaFunction;
import io.nyala.semantics.type.DecimalTypes;
import io.nyala.semantics.type.TypeCoercion;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.DecimalType;
import io.nyala.spi.type.TypeKind;
import java.util.Map;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;

/** Gives arithmetic operators Impala's types, with the decimal rules of its option DECIMAL_V2. */
final class ImpalaArithmetic {
  private static final Map<String, String> CHECKED_OPERATORS =
      Map.of(
          "+",
          "add",
          "-",
          "subtract",
          "*",
          "multiply",
          "/",
          "divide",
          "%",
          "remainder",
          "mod",
          "remainder");

  private ImpalaArithmetic() {}

  private static boolean hasTwoNumbers(Invocation call) {
    return call.count() == 2 && call.type(0).isNumeric() && call.type(1).isNumeric();
  }

  static boolean hasDecimalOperand(Invocation call) {
    return hasTwoNumbers(call)
        && (call.kind(0) == TypeKind.DECIMAL || call.kind(1) == TypeKind.DECIMAL);
  }

  /** Returns whether the operands are numbers for whose common type a wider one exists. */
  static boolean widens(Invocation call) {
    if (!hasTwoNumbers(call)) {
      return false;
    }
    DataType common = TypeCoercion.commonNumericType(call.type(0), call.type(1));
    return !nextWider(common).equals(common);
  }

  static DataType nextWider(DataType type) {
    return switch (type.kind()) {
      case TINYINT -> DataType.SMALLINT;
      case SMALLINT -> DataType.INT;
      case INT -> DataType.BIGINT;
      case FLOAT -> DataType.DOUBLE;
      default -> type;
    };
  }

  static RexNode widened(Invocation call) {
    DataType type = nextWider(TypeCoercion.commonNumericType(call.type(0), call.type(1)));
    return call.call(call.name(), call.cast(0, type), call.cast(1, type));
  }

  /** Uses Hive's operator where no value can make it fail, as only that one is leakproof. */
  static RexNode decimal(Invocation call) {
    if (call.name().equals("*") && (call.isFloating(0) || call.isFloating(1))) {
      return call.call("*", call.cast(0, DataType.DOUBLE), call.cast(1, DataType.DOUBLE));
    }
    RexNode a = toDecimal(call, 0);
    RexNode b = toDecimal(call, 1);
    RexNode unchecked = call.call(call.name(), a, b);
    String operator = CHECKED_OPERATORS.get(call.name());
    boolean canDivideByZero =
        (operator.equals("divide") || operator.equals("remainder"))
            && call.number(1).filter(n -> n.signum() != 0).isEmpty();
    boolean canOverflow =
        DecimalTypes.of(Invocation.typeOf(unchecked)).precision() == DataType.MAX_DECIMAL_PRECISION;
    return canDivideByZero || canOverflow
        ? call.call("impala_decimal_" + operator, a, b)
        : unchecked;
  }

  /**
   * Returns the operand of a comparison whose NaN would change the answer, or -1. NaN sorts last,
   * so only the greater side matters.
   */
  static int sideThatCanBeNan(Invocation call) {
    int side = call.name().startsWith("<") ? 1 : 0;
    boolean isEquality = call.name().equals("=") || call.name().equals("<>");
    return call.count() == 2 && canBeNan(call, side) && (!isEquality || canBeNan(call, 1 - side))
        ? side
        : -1;
  }

  private static boolean canBeNan(Invocation call, int position) {
    boolean isRand =
        call.at(position) instanceof RexCall inner
            && inner.getOperator() instanceof NyalaFunction function
            && !function.isDeterministic();
    return call.isFloating(position) && !(call.at(position) instanceof RexLiteral) && !isRand;
  }

  static RexNode compare(Invocation call) {
    RexNode isNan = call.call("is_nan", call.at(sideThatCanBeNan(call)));
    return call.name().equals("<>")
        ? call.call("or", call.as("<>"), isNan)
        : call.call("and", call.as(call.name()), call.call("not", isNan));
  }

  private static RexNode toDecimal(Invocation call, int position) {
    if (!call.isFloating(position)) {
      return call.cast(position, DecimalTypes.of(call.type(position)));
    }
    int scale = call.kind(position) == TypeKind.FLOAT ? 9 : 17;
    return ImpalaCasts.checkedDecimal(
        call, call.at(position), new DecimalType(DataType.MAX_DECIMAL_PRECISION, scale));
  }
}
