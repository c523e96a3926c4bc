package io.nyala.planner.analyzer.dialect;

import static io.nyala.spi.type.DataType.DOUBLE;
import static io.nyala.spi.type.DataType.INT;
import static io.nyala.spi.type.DataType.STRING;
import static io.nyala.spi.type.DataType.TINYINT;

import io.nyala.planner.logical.RelTypes;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TypeKind;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;

/**
 * A call whose arguments are analysed, with the means to express it through other calls. A CAST is
 * a call of {@link #CAST} with the value and a NULL of the target type.
 *
 * @param isImpala whether the call is written in the dialect impala
 */
public record Invocation(
    String name,
    List<RexNode> arguments,
    boolean isDistinct,
    boolean isImpala,
    ExpressionFactory factory) {
  public static final String CAST = "CAST";

  public Invocation {
    arguments = List.copyOf(arguments);
  }

  int count() {
    return arguments.size();
  }

  RexNode at(int position) {
    return arguments.get(position);
  }

  /** Returns the type of an argument; UNSUPPORTED if the call has no such argument. */
  TypeKind kind(int position) {
    return position < count() ? type(position).kind() : TypeKind.UNSUPPORTED;
  }

  DataType type(int position) {
    return typeOf(at(position));
  }

  static DataType typeOf(RexNode node) {
    return RelTypes.toDataType(node.getType());
  }

  boolean is(int position, Predicate<DataType> test) {
    return position < count() && test.test(type(position));
  }

  boolean isText(int position) {
    return is(position, DataType::isCharacter);
  }

  boolean isFloating(int position) {
    return kind(position) == TypeKind.DOUBLE || kind(position) == TypeKind.FLOAT;
  }

  boolean isInterval(int position) {
    return kind(position) == TypeKind.INTERVAL_DAY_TIME
        || kind(position) == TypeKind.INTERVAL_YEAR_MONTH;
  }

  /** Returns the value of an argument that is a literal of an integer or decimal type. */
  Optional<BigDecimal> number(int position) {
    return is(position, type -> type.isInteger() || type.kind() == TypeKind.DECIMAL)
            && at(position) instanceof RexLiteral literal
        ? Optional.ofNullable(literal.getValueAs(BigDecimal.class))
        : Optional.empty();
  }

  Optional<String> text(int position) {
    return isText(position) && at(position) instanceof RexLiteral literal
        ? Optional.ofNullable(literal.getValueAs(String.class))
        : Optional.empty();
  }

  /** Calls a function. An operand is an expression, or a String, Integer or Double constant. */
  RexNode call(String function, Object... operands) {
    List<RexNode> nodes = new ArrayList<>();
    for (Object operand : operands) {
      nodes.add(toNode(operand));
    }
    return factory.call(function, nodes);
  }

  private RexNode toNode(Object operand) {
    if (operand instanceof RexNode node) {
      return node;
    }
    return operand instanceof Integer number
        ? factory.literal(number.longValue(), INT)
        : factory.literal(operand, operand instanceof Double ? DOUBLE : STRING);
  }

  /** Calls another function with the same arguments. */
  RexNode as(String function) {
    return factory.call(function, arguments);
  }

  /** Returns this call under another name and with other arguments. */
  Invocation with(String function, RexNode... newArguments) {
    return new Invocation(function, List.of(newArguments), isDistinct, isImpala, factory);
  }

  RexNode cast(RexNode value, DataType type) {
    return factory.cast(value, type);
  }

  RexNode cast(int position, DataType type) {
    return cast(at(position), type);
  }

  RexNode nullOf(DataType type) {
    return factory.literal(null, type);
  }

  RexNode zeroLike(RexNode value) {
    return cast(toNode(0), typeOf(value).isNumeric() ? typeOf(value) : TINYINT);
  }

  /** Returns whether string functions count bytes instead of characters. */
  boolean countsBytes() {
    return isImpala && !factory.isOn("utf8_mode", false);
  }
}
