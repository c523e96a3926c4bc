package io.nyala.storage.pushdown;

import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.Call;
import io.nyala.spi.expression.Expression.ColumnReference;
import io.nyala.spi.expression.Expression.Form;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.expression.Expression.Special;
import io.nyala.spi.source.ScanColumn;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.type.DataType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Translates the pushed-down conditions of a scan into the condition type of a file format. The
 * result selects a superset of the matching rows. If the format cannot express an operand of AND,
 * only that operand is left out. If the format cannot express an operand of OR or NOT, the whole OR
 * or NOT is left out, because leaving out only the operand would lose rows.
 *
 * @param <P> the format's condition type
 */
public abstract class PushedConditionTranslator<P> {
  private final List<ScanColumn> scanColumns;

  protected PushedConditionTranslator(List<ScanColumn> scanColumns) {
    this.scanColumns = scanColumns;
  }

  /** The operator of a comparison between a column and a literal. */
  public enum Comparison {
    EQUAL,
    LESS,
    LESS_OR_EQUAL,
    GREATER,
    GREATER_OR_EQUAL;

    private static @Nullable Comparison of(String operator) {
      return switch (operator) {
        case "=", "==" -> EQUAL;
        case "<" -> LESS;
        case "<=" -> LESS_OR_EQUAL;
        case ">" -> GREATER;
        case ">=" -> GREATER_OR_EQUAL;
        default -> null;
      };
    }

    private Comparison withOperandsSwapped() {
      return switch (this) {
        case EQUAL -> EQUAL;
        case LESS -> GREATER;
        case LESS_OR_EQUAL -> GREATER_OR_EQUAL;
        case GREATER -> LESS;
        case GREATER_OR_EQUAL -> LESS_OR_EQUAL;
      };
    }
  }

  protected abstract P and(P left, P right);

  protected abstract P or(P left, P right);

  /**
   * Returns the condition IS NULL or IS NOT NULL, or null if the format cannot express it.
   *
   * @param column position of the column in the scan's output
   * @param negated true for IS NOT NULL
   */
  protected abstract @Nullable P nullCondition(int column, boolean negated);

  /**
   * Returns the condition that compares a column with a literal, or null if the format cannot
   * express it.
   */
  protected abstract @Nullable P comparisonCondition(
      Comparison comparison, int column, Object literal);

  /**
   * Returns the condition IN or NOT IN, or null if the format cannot express it.
   *
   * @param negated true for NOT IN
   */
  protected abstract @Nullable P inCondition(int column, List<Object> literals, boolean negated);

  /**
   * Translates the scan's conditions and combines them with AND. Returns null if no condition can
   * be translated.
   */
  public final @Nullable P translate(ScanSpec scan) {
    return translateAnd(scan.pushedConditions());
  }

  private @Nullable P translate(Expression expression) {
    if (expression instanceof Special special) {
      List<Expression> arguments = special.arguments();
      return switch (special.form()) {
        case AND -> translateAnd(arguments);
        case OR -> translateOr(arguments);
        case NOT -> translateNot(arguments.get(0));
        case IS_NULL -> translateNullTest(arguments.get(0), false);
        case IS_NOT_NULL -> translateNullTest(arguments.get(0), true);
        case IN -> translateIn(arguments, false);
        default -> null;
      };
    }
    return expression instanceof Call call ? translateComparison(call) : null;
  }

  private @Nullable P translateAnd(List<Expression> arguments) {
    P combined = null;
    for (Expression argument : arguments) {
      P part = translate(argument);
      if (part != null) {
        combined = combined == null ? part : and(combined, part);
      }
    }
    return combined;
  }

  private @Nullable P translateOr(List<Expression> arguments) {
    P combined = null;
    for (Expression argument : arguments) {
      P part = translate(argument);
      if (part == null) {
        return null;
      }
      combined = combined == null ? part : or(combined, part);
    }
    return combined;
  }

  private @Nullable P translateNot(Expression argument) {
    if (argument instanceof Special special && special.form() == Form.IS_NULL) {
      return translateNullTest(special.arguments().get(0), true);
    }
    if (argument instanceof Special special && special.form() == Form.IN) {
      return translateIn(special.arguments(), true);
    }
    return null;
  }

  private @Nullable P translateNullTest(Expression argument, boolean negated) {
    int column = storedColumnIndex(argument);
    return column < 0 ? null : nullCondition(column, negated);
  }

  private @Nullable P translateIn(List<Expression> arguments, boolean negated) {
    int column = storedColumnIndex(arguments.get(0));
    if (column < 0) {
      return null;
    }
    List<Object> values = new ArrayList<>();
    for (Expression argument : arguments.subList(1, arguments.size())) {
      Object value = argument instanceof Literal literal ? literal.value() : null;
      if (value == null) {
        return null;
      }
      values.add(value);
    }
    return inCondition(column, values, negated);
  }

  private @Nullable P translateComparison(Call call) {
    List<Expression> arguments = call.arguments();
    if (call.name().equals("between") && arguments.size() == 3) {
      return translateAnd(
          List.of(
              new Call(">=", DataType.BOOLEAN, List.of(arguments.get(0), arguments.get(1))),
              new Call("<=", DataType.BOOLEAN, List.of(arguments.get(0), arguments.get(2)))));
    }
    Comparison comparison = Comparison.of(call.name());
    if (comparison == null || arguments.size() != 2) {
      return null;
    }
    Expression left = arguments.get(0);
    Expression right = arguments.get(1);
    boolean isLiteralOnLeft = left instanceof Literal;
    int column = storedColumnIndex(isLiteralOnLeft ? right : left);
    Object value =
        (isLiteralOnLeft ? left : right) instanceof Literal literal ? literal.value() : null;
    return column < 0 || value == null
        ? null
        : comparisonCondition(
            isLiteralOnLeft ? comparison.withOperandsSwapped() : comparison, column, value);
  }

  /**
   * Returns the position in the scan's output of the column that the expression refers to. Returns
   * -1 for partition columns, virtual columns, and expressions that are not a column reference.
   */
  private int storedColumnIndex(Expression expression) {
    return expression instanceof ColumnReference reference
            && scanColumns.get(reference.index()).isStored()
        ? reference.index()
        : -1;
  }
}
