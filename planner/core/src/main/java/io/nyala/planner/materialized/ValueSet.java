package io.nyala.planner.materialized;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.nyala.planner.logical.HiveOperators;
import io.nyala.planner.logical.RelTypes;
import io.nyala.planner.materialized.ValueSet.ComparableConstant;
import io.nyala.planner.translate.LiteralTranslator;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TimestampValue;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUtil;

/**
 * The set of values that a condition allows for one expression. NULL is never in the set. A set can
 * be derived from comparisons with constants, from IN, and from AND and OR of such conditions over
 * the same expression. The supported types are integers, DECIMAL, DATE, TIMESTAMP, STRING and
 * VARCHAR.
 */
record ValueSet(RexNode expression, RangeSet<ComparableConstant> values) {

  /**
   * A comparable constant. Numbers, dates and timestamps use {@code number}. Strings use {@code
   * text}. That text has one character per UTF-8 byte of the string, so that strings compare in
   * byte order.
   */
  record ComparableConstant(BigDecimal number, String text)
      implements Comparable<ComparableConstant> {
    @Override
    public int compareTo(ComparableConstant other) {
      int numbers = number.compareTo(other.number);
      return numbers != 0 ? numbers : text.compareTo(other.text);
    }

    ComparableConstant plusOne() {
      return new ComparableConstant(number.add(BigDecimal.ONE), text);
    }

    ComparableConstant minusOne() {
      return new ComparableConstant(number.subtract(BigDecimal.ONE), text);
    }
  }

  /**
   * Returns the values that the condition allows; empty if the condition has an unsupported form.
   */
  static Optional<ValueSet> of(RexNode condition) {
    if (!(condition instanceof RexCall call)) {
      return Optional.empty();
    }
    return switch (call.getKind()) {
      case AND, OR -> ofAndOr(call);
      case EQUALS, NOT_EQUALS, LESS_THAN, LESS_THAN_OR_EQUAL, GREATER_THAN, GREATER_THAN_OR_EQUAL ->
          ofComparison(call);
      default -> HiveOperators.IN.equals(call.getOperator()) ? ofInList(call) : Optional.empty();
    };
  }

  private static Optional<ValueSet> ofAndOr(RexCall call) {
    ValueSet combined = null;
    boolean isAnd = call.getKind() == org.apache.calcite.sql.SqlKind.AND;
    for (RexNode operand :
        isAnd ? RexUtil.flattenAnd(call.getOperands()) : RexUtil.flattenOr(call.getOperands())) {
      Optional<ValueSet> one = of(operand);
      if (one.isEmpty()
          || (combined != null && !combined.expression.equals(one.get().expression))) {
        return Optional.empty();
      }
      if (combined == null) {
        combined = one.get();
      } else if (isAnd) {
        combined = combined.intersect(one.get());
      } else {
        combined.values.addAll(one.get().values);
      }
    }
    return Optional.ofNullable(combined);
  }

  /** Returns the intersection with another set for the same expression. */
  ValueSet intersect(ValueSet other) {
    RangeSet<ComparableConstant> intersection = TreeRangeSet.create(values);
    intersection.removeAll(other.values.complement());
    return new ValueSet(expression, intersection);
  }

  boolean isSubsetOf(ValueSet other) {
    return other.values.enclosesAll(values);
  }

  private static Optional<ValueSet> ofComparison(RexCall call) {
    RexNode expression = call.getOperands().get(0);
    Optional<ComparableConstant> constant = constantValue(call.getOperands().get(1), expression);
    if (constant.isEmpty() || expression instanceof RexLiteral) {
      return Optional.empty();
    }
    ComparableConstant value = constant.get();
    boolean isDiscreteType = isDiscrete(RelTypes.toDataType(expression.getType()));
    Range<ComparableConstant> below =
        isDiscreteType ? Range.atMost(value.minusOne()) : Range.lessThan(value);
    Range<ComparableConstant> above =
        isDiscreteType ? Range.atLeast(value.plusOne()) : Range.greaterThan(value);
    RangeSet<ComparableConstant> values = TreeRangeSet.create();
    switch (call.getKind()) {
      case EQUALS -> values.add(Range.singleton(value));
      case LESS_THAN -> values.add(below);
      case LESS_THAN_OR_EQUAL -> values.add(Range.atMost(value));
      case GREATER_THAN -> values.add(above);
      case GREATER_THAN_OR_EQUAL -> values.add(Range.atLeast(value));
      default -> {
        values.add(below);
        values.add(above);
      }
    }
    return Optional.of(new ValueSet(expression, values));
  }

  private static Optional<ValueSet> ofInList(RexCall in) {
    RexNode expression = in.getOperands().get(0);
    RangeSet<ComparableConstant> values = TreeRangeSet.create();
    for (RexNode element : in.getOperands().subList(1, in.getOperands().size())) {
      boolean isNull = element instanceof RexLiteral literal && literal.isNull();
      Optional<ComparableConstant> value =
          isNull ? Optional.empty() : constantValue(element, expression);
      if (value.isEmpty() && !isNull) {
        return Optional.empty();
      }
      value.ifPresent(one -> values.add(Range.singleton(one)));
    }
    return Optional.of(new ValueSet(expression, values));
  }

  /**
   * Returns whether adjacent values of a type differ by 1, so that {@code x < 5} means {@code x <=
   * 4}.
   */
  private static boolean isDiscrete(DataType type) {
    return switch (type.kind()) {
      case TINYINT, SMALLINT, INT, BIGINT, DATE -> true;
      default -> false;
    };
  }

  /**
   * Returns the value of a non-NULL constant that has exactly the type of the expression; otherwise
   * empty.
   */
  private static Optional<ComparableConstant> constantValue(RexNode constant, RexNode expression) {
    if (!(constant instanceof RexLiteral literal)
        || literal.isNull()
        || !RelTypes.toDataType(literal.getType())
            .equals(RelTypes.toDataType(expression.getType()))) {
      return Optional.empty();
    }
    Literal value = LiteralTranslator.toLiteral(literal);
    return switch (value.type().kind()) {
      case TINYINT, SMALLINT, INT, BIGINT, DATE ->
          Optional.of(new ComparableConstant(BigDecimal.valueOf((Long) value.value()), ""));
      case DECIMAL -> Optional.of(new ComparableConstant((BigDecimal) value.value(), ""));
      case TIMESTAMP -> {
        TimestampValue time = (TimestampValue) value.value();
        yield Optional.of(
            new ComparableConstant(
                BigDecimal.valueOf(time.seconds()).add(BigDecimal.valueOf(time.nanos(), 9)), ""));
      }
      case STRING, VARCHAR ->
          Optional.of(
              new ComparableConstant(
                  BigDecimal.ZERO,
                  new String(
                      ((String) value.value()).getBytes(StandardCharsets.UTF_8),
                      StandardCharsets.ISO_8859_1)));
      default -> Optional.empty();
    };
  }

  /**
   * Returns one set for each expression that the conjuncts restrict. The set has the values that
   * satisfy all supported conjuncts on that expression.
   */
  static List<ValueSet> ofConjuncts(List<RexNode> conjuncts) {
    List<ValueSet> sets = new java.util.ArrayList<>();
    for (RexNode conjunct : conjuncts) {
      of(conjunct)
          .ifPresent(
              set -> {
                for (int i = 0; i < sets.size(); i++) {
                  if (sets.get(i).expression().equals(set.expression())) {
                    sets.set(i, sets.get(i).intersect(set));
                    return;
                  }
                }
                sets.add(set);
              });
    }
    return sets;
  }
}
