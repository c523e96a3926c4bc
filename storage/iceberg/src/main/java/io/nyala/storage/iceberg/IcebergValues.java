package io.nyala.storage.iceberg;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.expression.ByteString;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.type.TimestampValue;
import io.nyala.storage.format.IcebergField;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import org.apache.iceberg.expressions.Expression;
import org.apache.iceberg.expressions.Expressions;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.util.NaNUtil;
import org.jspecify.annotations.Nullable;

/**
 * Converts SQL values to the Java objects that Iceberg's library uses, for example a Long of
 * microseconds for a timestamp.
 */
public final class IcebergValues {
  private IcebergValues() {}

  /**
   * Converts a value of a primitive type.
   *
   * @param value the value in the Java representation of {@link Literal#value}
   */
  public static @Nullable Object toIcebergValue(Type type, @Nullable Object value) {
    if (value == null) {
      return null;
    }
    return switch (type.typeId()) {
      case INTEGER, DATE -> Integer.valueOf(((Long) value).intValue());
      case FLOAT -> Float.valueOf(((Double) value).floatValue());
      case TIMESTAMP, TIMESTAMP_NANO -> {
        TimestampValue time = (TimestampValue) value;
        yield Long.valueOf(
            IcebergField.toEpochMicrosOrNanos(
                time.seconds(), time.nanos(), type.typeId() == Type.TypeID.TIMESTAMP_NANO));
      }
      case BINARY, FIXED -> ByteBuffer.wrap(((ByteString) value).toByteArray());
      case UUID, TIME ->
          throw new NyalaException(
              ErrorCode.NOT_SUPPORTED,
              "Partitions of the Iceberg type "
                  + type
                  + " can only be read. Change them with another engine");
      default -> value;
    };
  }

  /**
   * Converts a value that identifies a partition. Unlike {@link #toIcebergValue}, this method never
   * rounds the value.
   *
   * @throws NyalaException NOT_SUPPORTED for a timestamp that is more precise than the type allows
   */
  static @Nullable Object toPartitionValue(Type type, Literal literal) {
    if (type.typeId() == Type.TypeID.TIMESTAMP
        && literal.value() instanceof TimestampValue time
        && time.nanos() % 1_000 != 0) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "A timestamp with more than six digits of fractional seconds cannot be a partition"
              + " value of an Iceberg table");
    }
    if (type instanceof Types.DecimalType decimal && literal.value() instanceof BigDecimal number) {
      return number.setScale(decimal.scale());
    }
    return toIcebergValue(type, literal.value());
  }

  /**
   * Returns the condition that a column equals the given value. NULL equals NULL, and NaN equals
   * NaN.
   *
   * @param value a value that has been converted by {@link #toIcebergValue}
   */
  public static Expression nullSafeEquals(Types.NestedField column, @Nullable Object value) {
    if (value == null) {
      return Expressions.isNull(column.name());
    }
    return NaNUtil.isNaN(value)
        ? Expressions.isNaN(column.name())
        : compare(column, Expression.Operation.EQ, value);
  }

  /**
   * Returns a condition that compares a column with a value. The value must have been converted by
   * {@link #toIcebergValue}.
   */
  static Expression compare(
      Types.NestedField column, Expression.Operation operation, Object value) {
    return column.type().typeId() == Type.TypeID.TIMESTAMP_NANO
        ? Expressions.predicate(operation, column.name(), Expressions.nanos((Long) value))
        : Expressions.predicate(operation, column.name(), value);
  }
}
