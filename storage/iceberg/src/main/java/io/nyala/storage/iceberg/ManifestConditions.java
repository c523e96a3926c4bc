package io.nyala.storage.iceberg;

import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.type.TimestampValue;
import io.nyala.storage.pushdown.PushedConditionTranslator;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import org.apache.iceberg.Schema;
import org.apache.iceberg.expressions.Expression;
import org.apache.iceberg.expressions.Expressions;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;
import org.jspecify.annotations.Nullable;

/**
 * Translates the pushed-down conditions of a scan into an Iceberg expression. The Iceberg library
 * uses the expression to skip manifests and files. The following conditions are deliberately not
 * translated:
 *
 * <ul>
 *   <li>comparisons of FLOAT and DOUBLE, because Iceberg orders NaN and zeros in its own way
 *   <li>conditions with literals that the column's type cannot hold exactly
 *   <li>conditions on nested columns
 * </ul>
 */
final class ManifestConditions extends PushedConditionTranslator<Expression> {
  private static final int NANOS_PER_MICRO = 1_000;
  private static final long MICROS_PER_SECOND = 1_000_000L;

  /**
   * Maximum distance of date and timestamp literals from 1970, in days. Larger values could
   * overflow Iceberg's partition transforms, which use 32-bit integers.
   */
  private static final long MAX_DAYS_FROM_EPOCH = 3_000_000;

  private final ScanSpec scan;
  private final Schema schema;

  private ManifestConditions(ScanSpec scan, Schema schema) {
    super(scan.outputColumns());
    this.scan = scan;
    this.schema = schema;
  }

  /**
   * Returns the Iceberg expression for a scan. If no condition can be translated, returns the
   * constant TRUE.
   *
   * @param schema the Iceberg schema that corresponds to the scan's {@code fileColumns}
   */
  static Expression of(ScanSpec scan, Schema schema) {
    Expression all = new ManifestConditions(scan, schema).translate(scan);
    return all == null ? Expressions.alwaysTrue() : all;
  }

  private NestedField schemaFieldOfColumn(int column) {
    return schema.columns().get(scan.outputColumns().get(column).ordinal());
  }

  @Override
  protected Expression and(Expression left, Expression right) {
    return Expressions.and(left, right);
  }

  @Override
  protected Expression or(Expression left, Expression right) {
    return Expressions.or(left, right);
  }

  @Override
  protected @Nullable Expression nullCondition(int column, boolean negated) {
    NestedField field = schemaFieldOfColumn(column);
    if (!field.type().isPrimitiveType()) {
      return null;
    }
    return negated ? Expressions.notNull(field.name()) : Expressions.isNull(field.name());
  }

  @Override
  protected @Nullable Expression comparisonCondition(
      Comparison comparison, int column, Object literal) {
    String name = schemaFieldOfColumn(column).name();
    Object value = toIcebergValue(schemaFieldOfColumn(column).type(), literal);
    if (value == null) {
      return null;
    }
    return switch (comparison) {
      case EQUAL -> Expressions.equal(name, value);
      case LESS -> orLeastInteger(column, Expressions.lessThan(name, value));
      case LESS_OR_EQUAL -> orLeastInteger(column, Expressions.lessThanOrEqual(name, value));
      case GREATER -> Expressions.greaterThan(name, value);
      case GREATER_OR_EQUAL -> Expressions.greaterThanOrEqual(name, value);
    };
  }

  /**
   * Extends an upper limit on an integer column by a test for the type's least value. The transform
   * truncate wraps around for the least values, so their partition has a value near the maximum,
   * and only an equality finds it.
   */
  private Expression orLeastInteger(int column, Expression upperLimit) {
    NestedField field = schemaFieldOfColumn(column);
    return switch (field.type().typeId()) {
      case INTEGER -> or(upperLimit, Expressions.equal(field.name(), Integer.MIN_VALUE));
      case LONG -> or(upperLimit, Expressions.equal(field.name(), Long.MIN_VALUE));
      default -> upperLimit;
    };
  }

  @Override
  protected @Nullable Expression inCondition(int column, List<Object> literals, boolean negated) {
    List<Object> values = new ArrayList<>();
    for (Object literal : literals) {
      Object value = toIcebergValue(schemaFieldOfColumn(column).type(), literal);
      if (value == null) {
        return null;
      }
      values.add(value);
    }
    String name = schemaFieldOfColumn(column).name();
    return negated ? Expressions.notIn(name, values) : Expressions.in(name, values);
  }

  /**
   * Converts a literal to Iceberg's representation. Returns null if a comparison with this literal
   * cannot safely be used to skip files.
   */
  static @Nullable Object toIcebergValue(Type type, Object literal) {
    return switch (type.typeId()) {
      case BOOLEAN -> literal instanceof Boolean ? literal : null;
      case INTEGER -> isIntegerWithinLimit(literal, Integer.MAX_VALUE / 2) ? literal : null;
      case LONG ->
          isIntegerWithinLimit(literal, Long.MAX_VALUE - Integer.MAX_VALUE) ? literal : null;
      case DATE -> isIntegerWithinLimit(literal, MAX_DAYS_FROM_EPOCH) ? literal : null;
      case STRING ->
          literal instanceof String text && hasOnlyCharactersBelowSurrogates(text) ? text : null;
      case DECIMAL ->
          literal instanceof BigDecimal number
                  && number.scale() == ((Types.DecimalType) type).scale()
              ? number
              : null;
      case TIMESTAMP -> literal instanceof TimestampValue time ? toEpochMicros(time) : null;
      default -> null;
    };
  }

  /**
   * Returns whether a literal is an integer strictly between {@code -limit} and {@code limit}. When
   * Iceberg derives a condition on partition values from a condition on a column, it may add 1 to
   * the literal or truncate the literal. Either operation could overflow near the limits of the
   * literal's type.
   */
  private static boolean isIntegerWithinLimit(Object literal, long limit) {
    return literal instanceof Long number && number > -limit && number < limit;
  }

  /**
   * Returns whether all characters of a string are below U+D800. Only such a string can safely be
   * used to skip files. A higher character may be an unpaired surrogate, or U+FFFD, which replaces
   * invalid UTF-8. Neither of these corresponds to the bytes that the files store.
   */
  private static boolean hasOnlyCharactersBelowSurrogates(String text) {
    return text.chars().allMatch(unit -> unit < Character.MIN_SURROGATE);
  }

  /**
   * Returns the microseconds since 1970; null if the timestamp is more precise than microseconds,
   * is too far from 1970, or is within a second of its start. ORC's library stores the last second
   * of 1969 one second too late, outside of the bounds that the writer records.
   */
  private static @Nullable Long toEpochMicros(TimestampValue time) {
    if (time.nanos() % NANOS_PER_MICRO != 0
        || time.seconds() == -1
        || time.seconds() == 0
        || !isIntegerWithinLimit(time.seconds(), MAX_DAYS_FROM_EPOCH * 86_400)) {
      return null;
    }
    return time.seconds() * MICROS_PER_SECOND + time.nanos() / NANOS_PER_MICRO;
  }
}
