package io.nyala.storage.orc;

import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.Call;
import io.nyala.spi.expression.Expression.ColumnReference;
import io.nyala.spi.expression.Expression.Form;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.expression.Expression.Special;
import io.nyala.spi.source.ScanColumn;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.type.DataType;
import java.math.BigDecimal;
import java.sql.Date;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import org.apache.hadoop.hive.common.type.HiveDecimal;
import org.apache.hadoop.hive.ql.io.sarg.PredicateLeaf;
import org.apache.hadoop.hive.ql.io.sarg.SearchArgument;
import org.apache.hadoop.hive.ql.io.sarg.SearchArgumentFactory;
import org.apache.hadoop.hive.serde2.io.HiveDecimalWritable;
import org.jspecify.annotations.Nullable;

/**
 * Translates the pushed-down conditions of a scan into a search argument, the predicate with which
 * the ORC library skips stripes and row groups. The search argument selects a superset of the
 * matching rows. Conditions that cannot be translated are left out.
 *
 * <p>The following conditions are left out on purpose:
 *
 * <ul>
 *   <li>conditions on CHAR columns, because statistics contain padded values
 *   <li>conditions on TIMESTAMP columns
 *   <li>dates before 15 October 1582, because a file may store them in the Julian calendar (see
 *       {@link #toPredicateDate})
 *   <li>comparisons that NaN could satisfy
 *   <li>comparisons with a floating-point zero, because ORC orders -0.0 before 0.0
 *   <li>strings with characters from U+D800 on, because ORC compares strings by UTF-16 code unit,
 *       whereas Hive compares their UTF-8 bytes
 * </ul>
 */
final class OrcSearchArguments {
  private static final char FIRST_SURROGATE = '\ud800';
  private static final LocalDate FIRST_GREGORIAN_DAY = LocalDate.of(1582, 10, 15);

  private final List<ScanColumn> scanColumns;
  private final ToIntFunction<ScanColumn> maxPushableLiteralLength;

  private OrcSearchArguments(
      List<ScanColumn> scanColumns, ToIntFunction<ScanColumn> maxPushableLiteralLength) {
    this.scanColumns = scanColumns;
    this.maxPushableLiteralLength = maxPushableLiteralLength;
  }

  /**
   * Returns the search argument, or null if no condition can be translated.
   *
   * @param maxPushableLiteralLength returns the length of the longest string literal that is safe
   *     to push down for a column; -1 if none is safe
   */
  static @Nullable SearchArgument of(
      ScanSpec scan, ToIntFunction<ScanColumn> maxPushableLiteralLength) {
    List<Consumer<SearchArgument.Builder>> parts =
        translateConjuncts(scan, maxPushableLiteralLength);
    if (parts.isEmpty()) {
      return null;
    }
    SearchArgument.Builder builder = SearchArgumentFactory.newBuilder();
    builder.startAnd();
    parts.forEach(part -> part.accept(builder));
    return builder.end().build();
  }

  /**
   * Returns the negation (NOT) of the search argument that {@link #of} returns. At least one
   * condition of the scan must be translatable.
   */
  static SearchArgument negationOf(
      ScanSpec scan, ToIntFunction<ScanColumn> maxPushableLiteralLength) {
    SearchArgument.Builder builder = SearchArgumentFactory.newBuilder();
    builder.startNot().startAnd();
    translateConjuncts(scan, maxPushableLiteralLength).forEach(part -> part.accept(builder));
    return builder.end().end().build();
  }

  private static List<Consumer<SearchArgument.Builder>> translateConjuncts(
      ScanSpec scan, ToIntFunction<ScanColumn> maxPushableLiteralLength) {
    OrcSearchArguments arguments =
        new OrcSearchArguments(scan.outputColumns(), maxPushableLiteralLength);
    List<Consumer<SearchArgument.Builder>> parts = new ArrayList<>();
    for (Expression conjunct : scan.pushedConditions()) {
      Consumer<SearchArgument.Builder> part = arguments.translate(conjunct);
      if (part != null) {
        parts.add(part);
      }
    }
    return parts;
  }

  private @Nullable Consumer<SearchArgument.Builder> translate(Expression expression) {
    if (expression instanceof Special special) {
      return switch (special.form()) {
        case AND -> translateAnd(special.arguments());
        case OR -> translateOr(special.arguments());
        case NOT -> translateNot(special.arguments().get(0));
        case IS_NULL -> translateIsNull(special.arguments().get(0));
        case IS_NOT_NULL -> negated(translateIsNull(special.arguments().get(0)));
        case IN -> translateInList(special.arguments());
        case CASE, COALESCE -> null;
      };
    }
    return expression instanceof Call call ? translateComparison(call) : null;
  }

  private @Nullable Consumer<SearchArgument.Builder> translateAnd(List<Expression> arguments) {
    List<Consumer<SearchArgument.Builder>> parts = new ArrayList<>();
    for (Expression argument : arguments) {
      Consumer<SearchArgument.Builder> part = translate(argument);
      if (part != null) {
        parts.add(part);
      }
    }
    if (parts.isEmpty()) {
      return null;
    }
    return builder -> {
      builder.startAnd();
      parts.forEach(part -> part.accept(builder));
      builder.end();
    };
  }

  private @Nullable Consumer<SearchArgument.Builder> translateOr(List<Expression> arguments) {
    List<Consumer<SearchArgument.Builder>> parts = new ArrayList<>();
    for (Expression argument : arguments) {
      Consumer<SearchArgument.Builder> part = translate(argument);
      if (part == null) {
        return null;
      }
      parts.add(part);
    }
    return builder -> {
      builder.startOr();
      parts.forEach(part -> part.accept(builder));
      builder.end();
    };
  }

  /**
   * Translates NOT, but only if its operand is IS NULL or IN. The translation of a compound
   * condition may omit parts, and then selects more rows than the condition does. Negating that
   * translation would lose matching rows.
   */
  private @Nullable Consumer<SearchArgument.Builder> translateNot(Expression argument) {
    if (argument instanceof Special special
        && (special.form() == Form.IS_NULL || special.form() == Form.IN)
        && !isFloatingPoint(special.arguments().get(0))) {
      return negated(translate(argument));
    }
    return null;
  }

  private static boolean isFloatingPoint(Expression expression) {
    return switch (expression.type().kind()) {
      case FLOAT, DOUBLE -> true;
      default -> false;
    };
  }

  private static @Nullable Consumer<SearchArgument.Builder> negated(
      @Nullable Consumer<SearchArgument.Builder> part) {
    if (part == null) {
      return null;
    }
    return builder -> {
      builder.startNot();
      part.accept(builder);
      builder.end();
    };
  }

  private @Nullable Consumer<SearchArgument.Builder> translateIsNull(Expression argument) {
    ScanColumn column = asStoredColumn(argument);
    PredicateLeaf.Type type = column == null ? null : predicateType(column.type());
    if (column == null || type == null) {
      return null;
    }
    return builder -> builder.isNull(column.name(), type);
  }

  private @Nullable Consumer<SearchArgument.Builder> translateInList(List<Expression> arguments) {
    ScanColumn column = asStoredColumn(arguments.get(0));
    PredicateLeaf.Type type = column == null ? null : predicateType(column.type());
    if (column == null || type == null) {
      return null;
    }
    List<Object> values = new ArrayList<>();
    for (Expression argument : arguments.subList(1, arguments.size())) {
      Object value = argument instanceof Literal literal ? toPredicateValue(column, literal) : null;
      if (value == null) {
        return null;
      }
      values.add(value);
    }
    return builder -> builder.in(column.name(), type, values.toArray());
  }

  private @Nullable Consumer<SearchArgument.Builder> translateComparison(Call call) {
    if (call.name().equals("between") && call.arguments().size() == 3) {
      List<Expression> operands = call.arguments();
      return translateAnd(
          List.of(
              new Call(">=", DataType.BOOLEAN, List.of(operands.get(0), operands.get(1))),
              new Call("<=", DataType.BOOLEAN, List.of(operands.get(0), operands.get(2)))));
    }
    if (call.arguments().size() != 2) {
      return null;
    }
    Expression left = call.arguments().get(0);
    Expression right = call.arguments().get(1);
    if (left instanceof ColumnReference && right instanceof Literal literal) {
      return translateColumnComparison(call.name(), left, literal);
    }
    if (left instanceof Literal literal && right instanceof ColumnReference) {
      return translateColumnComparison(operatorForSwappedOperands(call.name()), right, literal);
    }
    return null;
  }

  private static String operatorForSwappedOperands(String operator) {
    return switch (operator) {
      case "<" -> ">";
      case "<=" -> ">=";
      case ">" -> "<";
      case ">=" -> "<=";
      default -> operator;
    };
  }

  private @Nullable Consumer<SearchArgument.Builder> translateColumnComparison(
      String operator, Expression reference, Literal literal) {
    ScanColumn column = asStoredColumn(reference);
    PredicateLeaf.Type type = column == null ? null : predicateType(column.type());
    Object value = column == null ? null : toPredicateValue(column, literal);
    if (column == null || type == null || value == null) {
      return null;
    }
    String name = column.name();
    boolean nanMaySatisfy = isFloatingPoint(reference);
    return switch (operator) {
      case "=", "==" -> builder -> builder.equals(name, type, value);
      case "<" -> builder -> builder.lessThan(name, type, value);
      case "<=" -> builder -> builder.lessThanEquals(name, type, value);
      case ">" ->
          nanMaySatisfy
              ? null
              : builder -> builder.startNot().lessThanEquals(name, type, value).end();
      case ">=" ->
          nanMaySatisfy ? null : builder -> builder.startNot().lessThan(name, type, value).end();
      default -> null;
    };
  }

  private @Nullable ScanColumn asStoredColumn(Expression expression) {
    if (!(expression instanceof ColumnReference reference)) {
      return null;
    }
    ScanColumn column = scanColumns.get(reference.index());
    return column.isStored() ? column : null;
  }

  private static PredicateLeaf.@Nullable Type predicateType(DataType type) {
    return switch (type.kind()) {
      case TINYINT, SMALLINT, INT, BIGINT -> PredicateLeaf.Type.LONG;
      case FLOAT, DOUBLE -> PredicateLeaf.Type.FLOAT;
      case STRING, VARCHAR -> PredicateLeaf.Type.STRING;
      case DECIMAL -> PredicateLeaf.Type.DECIMAL;
      case DATE -> PredicateLeaf.Type.DATE;
      default -> null;
    };
  }

  private @Nullable Object toPredicateValue(ScanColumn column, Literal literal) {
    Object value = toPredicateValue(column.type(), literal);
    return value instanceof String text
            && text.length() > maxPushableLiteralLength.applyAsInt(column)
        ? null
        : value;
  }

  private static @Nullable Object toPredicateValue(DataType columnType, Literal literal) {
    Object value = literal.value();
    if (value == null) {
      return null;
    }
    return switch (columnType.kind()) {
      case TINYINT, SMALLINT, INT, BIGINT -> value instanceof Long ? value : null;
      case FLOAT, DOUBLE ->
          value instanceof Double number && !number.isNaN() && number != 0.0 ? value : null;
      case STRING, VARCHAR ->
          value instanceof String text && text.chars().allMatch(c -> c < FIRST_SURROGATE)
              ? text
              : null;
      case DECIMAL ->
          value instanceof BigDecimal number
              ? new HiveDecimalWritable(HiveDecimal.create(number))
              : null;
      case DATE -> value instanceof Long days ? toPredicateDate(LocalDate.ofEpochDay(days)) : null;
      default -> null;
    };
  }

  /**
   * Converts a date literal for a search argument. Returns null in the following two cases, because
   * the ORC library could then skip matching rows:
   *
   * <ul>
   *   <li>The date is before 15 October 1582. A file may store such dates in the Julian calendar.
   *       The library converts the minimum and maximum to the Gregorian calendar, but it cannot
   *       convert Bloom filters, so a lookup would miss the date.
   *   <li>{@link Date} cannot represent the date. This applies to years before 1, to 5 to 14
   *       October 1582, and to calendar days that do not exist in the JVM's default time zone.
   * </ul>
   */
  private static @Nullable Date toPredicateDate(LocalDate day) {
    Date date = Date.valueOf(day);
    return day.isBefore(FIRST_GREGORIAN_DAY) || !date.toLocalDate().equals(day) ? null : date;
  }
}
