package io.nyala.server.flight.sql;

import io.nyala.server.flight.arrow.ArrowParameters;
import io.nyala.server.flight.arrow.ArrowSchemas;
import io.nyala.server.flight.arrow.ParameterSql;
import io.nyala.server.flight.arrow.TimestampUnit;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.DecimalType;
import java.math.BigDecimal;
import java.math.MathContext;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.arrow.flight.FlightStream;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.TimeUnit;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.Schema;

/**
 * Announces the types of parameters, and reads their values.
 *
 * <p>The JDBC driver writes a value into a vector of the announced type, and converts almost
 * nothing. The announced types are chosen for that driver. Other clients may send any type; a value
 * then has the type in which it arrives.
 */
final class ParameterBinding {
  /** A double keeps this many decimal digits. */
  private static final MathContext DOUBLE_DIGITS = new MathContext(15);

  /** The type of a parameter that takes integers and fractions. */
  static final DataType ANY_NUMBER = new DecimalType(DOUBLE_DIGITS.getPrecision(), 0);

  private ParameterBinding() {}

  static Schema schemaOf(List<DataType> types) {
    List<Field> fields = new ArrayList<>();
    for (DataType type : types) {
      fields.add(fieldOf("p" + (fields.size() + 1), type));
    }
    return new Schema(fields);
  }

  private static Field fieldOf(String name, DataType type) {
    if (travelsAsDouble(type)) {
      return fieldOf(name, DataType.DOUBLE);
    }
    return switch (type.kind()) {
      // The driver would cut off the upper bits of a number that is too large for a narrow type.
      case TINYINT, SMALLINT, INT -> fieldOf(name, DataType.BIGINT);
      // The driver writes local time in milliseconds, whatever the unit and the zone are.
      case TIMESTAMP, TIMESTAMPLOCALTZ ->
          Field.nullable(name, new ArrowType.Timestamp(TimeUnit.MILLISECOND, null));
      case DECIMAL ->
          Field.nullable(
              name,
              new ArrowType.Decimal(
                  DataType.MAX_DECIMAL_PRECISION, ((DecimalType) type).scale(), 128));
      case BOOLEAN, BIGINT, FLOAT, DOUBLE, DATE, BINARY, STRING ->
          ArrowSchemas.field(name, type, ZoneOffset.UTC, TimestampUnit.MICROS);
      default -> fieldOf(name, DataType.STRING);
    };
  }

  /**
   * For a decimal vector, the driver refuses all but a BigDecimal of exactly the vector's scale.
   */
  private static boolean travelsAsDouble(DataType type) {
    return type instanceof DecimalType decimal
        && decimal.precision() <= DOUBLE_DIGITS.getPrecision();
  }

  /** Reads the rows of a DoPut as SQL literals. Returns empty if the client sends no values. */
  static Optional<List<List<String>>> read(FlightStream stream, List<DataType> types) {
    List<List<String>> rows = new ArrayList<>();
    boolean hasValues = false;
    long size = 0;
    while (stream.next()) {
      if (!stream.hasRoot() || stream.getRoot().getFieldVectors().isEmpty()) {
        continue;
      }
      VectorSchemaRoot batch = stream.getRoot();
      requireCount(types.size(), batch.getFieldVectors().size());
      hasValues = true;
      for (int row = 0; row < batch.getRowCount(); row++) {
        List<Literal> values = ArrowParameters.read(batch, row);
        List<String> literals =
            IntStream.range(0, types.size())
                .mapToObj(i -> ParameterSql.of(restoreNumber(values.get(i), types.get(i))))
                .toList();
        size += PreparedStatements.sizeOfRow(literals);
        if (size > PreparedStatements.MAX_CHARACTERS) {
          throw new NyalaException(
              ErrorCode.STATEMENT_TOO_LARGE,
              "The parameters are too large, and nothing has run. Send at most "
                  + rows.size()
                  + " of these rows at a time, or use nyala import.");
        }
        rows.add(literals);
      }
    }
    return hasValues ? Optional.of(rows) : Optional.empty();
  }

  static void requireCount(int parameterCount, int valueCount) {
    if (parameterCount != valueCount) {
      throw new NyalaException(
          ErrorCode.SEMANTIC_ERROR,
          "The prepared statement has %s parameters, but %s values are bound. Bind one value for each ? in the statement."
              .formatted(parameterCount, valueCount));
    }
  }

  /** Returns the exact number that a client has sent as a double, and any other value as it is. */
  private static Literal restoreNumber(Literal value, DataType parameterType) {
    if (!travelsAsDouble(parameterType)
        || !(value.value() instanceof Double number)
        || !Double.isFinite(number)) {
      return value;
    }
    if (number == Math.rint(number) && Math.abs(number) <= 0x1p63) {
      if (Math.abs(number) >= 0x1p53) {
        throw new NyalaException(
            ErrorCode.ARGUMENT_TYPE,
            "A parameter was sent as a double, and is too large to be exact. Write CAST(? AS BIGINT) or CAST(? AS DOUBLE) in the statement.");
      }
      return new Literal(DataType.BIGINT, number.longValue());
    }
    BigDecimal decimal = new BigDecimal(number, DOUBLE_DIGITS).stripTrailingZeros();
    BigDecimal scaled = decimal.setScale(Math.max(0, decimal.scale()));
    int precision = Math.max(scaled.precision(), scaled.scale());
    return decimal.doubleValue() == number && precision <= DataType.MAX_DECIMAL_PRECISION
        ? new Literal(new DecimalType(precision, scaled.scale()), scaled)
        : value;
  }
}
