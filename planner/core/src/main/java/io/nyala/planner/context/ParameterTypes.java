package io.nyala.planner.context;

import io.nyala.planner.parser.SqlExpression;
import io.nyala.spi.type.DataType;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.calcite.rex.RexNode;

/**
 * Collects the types of a prepared statement's parameters while the statement is analysed. In the
 * analysed text, a {@link #marker} stands for each parameter. A marker is a NULL without a type.
 * The first type to which the analyzer converts a marker is the type of its parameter. Thread-safe.
 */
public final class ParameterTypes {
  private static final String MARKER_FUNCTION = "nyala_parameter";

  private final IdentityHashMap<RexNode, String> markersByValue = new IdentityHashMap<>();
  private final Map<String, DataType> typesByMarker = new HashMap<>();

  /** Returns the SQL text that stands for the parameter with a given number. */
  public static String marker(int number) {
    return MARKER_FUNCTION + "(" + number + ")";
  }

  /** Returns the type of a parameter; empty if the statement does not determine the type. */
  public synchronized Optional<DataType> typeOf(int number) {
    return Optional.ofNullable(typesByMarker.get(Integer.toString(number)));
  }

  /** Returns whether an expression is a {@link #marker}. */
  public boolean isMarker(SqlExpression expression) {
    return numberOf(expression).isPresent();
  }

  /** Records that {@code value}, a new object, is the translation of a marker. */
  public synchronized void recordValue(SqlExpression marker, RexNode value) {
    numberOf(marker).ifPresent(number -> markersByValue.put(value, number));
  }

  /** Records the type to which a value is converted. Ignores a value that is not a marker. */
  public synchronized void recordConversion(RexNode value, DataType type) {
    String number = markersByValue.get(value);
    if (number != null) {
      typesByMarker.putIfAbsent(number, type);
    }
  }

  /** Records the type of the column that stores an expression, if the expression is a marker. */
  public synchronized void recordColumnType(SqlExpression expression, DataType type) {
    numberOf(expression).ifPresent(number -> typesByMarker.putIfAbsent(number, type));
  }

  private static Optional<String> numberOf(SqlExpression expression) {
    return expression instanceof SqlExpression.Call call
            && call.name().equals(MARKER_FUNCTION)
            && call.arguments().size() == 1
            && call.arguments().get(0) instanceof SqlExpression.NumberLiteral number
        ? Optional.of(number.text())
        : Optional.empty();
  }
}
