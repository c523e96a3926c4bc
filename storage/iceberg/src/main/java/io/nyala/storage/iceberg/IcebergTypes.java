package io.nyala.storage.iceberg;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.expression.ByteString;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.source.FieldId;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.StructType;
import io.nyala.spi.type.DataType.UnsupportedType;
import io.nyala.spi.type.TimestampValue;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.iceberg.Schema;
import org.apache.iceberg.mapping.MappedField;
import org.apache.iceberg.mapping.NameMapping;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.iceberg.util.ByteBuffers;
import org.jspecify.annotations.Nullable;

/** Translates Iceberg's types and values into SQL types and values. */
public final class IcebergTypes {
  private static final long MICROS_PER_SECOND = 1_000_000L;
  private static final long NANOS_PER_SECOND = 1_000_000_000L;

  private IcebergTypes() {}

  /**
   * Returns the columns of a schema, with names in lower case.
   *
   * @throws IllegalArgumentException if two names differ only in case
   */
  public static List<Column> columns(Schema schema) {
    List<Column> columns = new ArrayList<>();
    Set<String> names = new HashSet<>();
    for (NestedField field : schema.columns()) {
      if (!names.add(lowerCaseName(field))) {
        throw new IllegalArgumentException("it has two columns whose names differ only in case");
      }
      columns.add(
          new Column(
              lowerCaseName(field),
              toSqlType(field.type()),
              field.doc() == null ? "" : field.doc()));
    }
    return columns;
  }

  static String lowerCaseName(NestedField field) {
    return field.name().toLowerCase(Locale.ROOT);
  }

  /**
   * Returns the SQL type for an Iceberg type, or an {@link UnsupportedType} if the type or one of
   * its nested types has no SQL equivalent.
   */
  public static DataType toSqlType(Type type) {
    try {
      return switch (type.typeId()) {
        case BOOLEAN -> DataType.BOOLEAN;
        case INTEGER -> DataType.INT;
        case LONG -> DataType.BIGINT;
        case FLOAT -> DataType.FLOAT;
        case DOUBLE -> DataType.DOUBLE;
        case DATE -> DataType.DATE;
        case TIMESTAMP -> timestampType(((Types.TimestampType) type).shouldAdjustToUTC());
        case TIMESTAMP_NANO -> timestampType(((Types.TimestampNanoType) type).shouldAdjustToUTC());
        case STRING, UUID, TIME -> DataType.STRING;
        case FIXED, BINARY -> DataType.BINARY;
        case DECIMAL -> {
          Types.DecimalType decimal = (Types.DecimalType) type;
          yield new DataType.DecimalType(decimal.precision(), decimal.scale());
        }
        case LIST -> new DataType.ArrayType(toSqlType(type.asListType().elementType()));
        case MAP ->
            new DataType.MapType(
                toSqlType(type.asMapType().keyType()), toSqlType(type.asMapType().valueType()));
        case STRUCT ->
            new StructType(
                type.asStructType().fields().stream()
                    .map(
                        field ->
                            new StructType.Field(lowerCaseName(field), toSqlType(field.type())))
                    .toList());
        default -> new UnsupportedType(unsupportedTypeName(type));
      };
    } catch (IllegalArgumentException e) {
      return new UnsupportedType(unsupportedTypeName(type));
    }
  }

  private static DataType timestampType(boolean hasTimeZone) {
    return hasTimeZone ? DataType.TIMESTAMPLOCALTZ : DataType.TIMESTAMP;
  }

  /** Returns the display name of a type that has no SQL equivalent. */
  private static String unsupportedTypeName(Type type) {
    return switch (type.typeId()) {
      case LIST -> "array<" + toSqlType(type.asListType().elementType()).hiveName() + ">";
      case MAP ->
          "map<"
              + toSqlType(type.asMapType().keyType()).hiveName()
              + ","
              + toSqlType(type.asMapType().valueType()).hiveName()
              + ">";
      case STRUCT ->
          type.asStructType().fields().stream()
              .map(field -> lowerCaseName(field) + ":" + toSqlType(field.type()).hiveName())
              .collect(Collectors.joining(",", "struct<", ">"));
      default -> type.toString();
    };
  }

  /**
   * Returns the ids of a field and its nested fields, together with their names from the table's
   * name mapping. Readers use these ids and names to find the fields in data files.
   */
  static FieldId toFieldId(NestedField field, @Nullable NameMapping mapping) {
    MappedField mapped = mapping == null ? null : mapping.find(field.fieldId());
    return new FieldId(
        field.fieldId(),
        mapped == null ? List.of() : List.copyOf(mapped.names()),
        childFields(field).stream().map(part -> toFieldId(part, mapping)).toList(),
        textFormOf(field.type()));
  }

  /** Returns the form of a type that is read as STRING but cannot be written, or else NONE. */
  public static FieldId.TextForm textFormOf(Type type) {
    return switch (type.typeId()) {
      case UUID -> FieldId.TextForm.UUID;
      case TIME -> FieldId.TextForm.TIME;
      default -> FieldId.TextForm.NONE;
    };
  }

  /** Returns the fields of a struct, the element of a list, or the key and value of a map. */
  public static List<NestedField> childFields(NestedField field) {
    return field.type().isNestedType() ? field.type().asNestedType().fields() : List.of();
  }

  /**
   * Converts a partition value or a default value to an SQL literal.
   *
   * @param type a primitive type that has an SQL equivalent
   * @param value the value in the Java representation of Iceberg's library, for example a Long of
   *     microseconds for a timestamp
   */
  static Literal toSqlLiteral(Type type, @Nullable Object value) {
    if (value == null) {
      return new Literal(toSqlType(type), null);
    }
    Object converted =
        switch (type.typeId()) {
          case BOOLEAN -> (Boolean) value;
          case INTEGER, LONG, DATE -> Long.valueOf(((Number) value).longValue());
          case FLOAT, DOUBLE -> Double.valueOf(((Number) value).doubleValue());
          case TIMESTAMP -> toTimestamp((Long) value, MICROS_PER_SECOND);
          case TIMESTAMP_NANO -> toTimestamp((Long) value, NANOS_PER_SECOND);
          case STRING, UUID -> value.toString();
          case TIME -> LocalTime.ofNanoOfDay((Long) value * 1_000).toString();
          case DECIMAL -> (BigDecimal) value;
          default ->
              new ByteString(
                  value instanceof byte[] bytes
                      ? bytes
                      : ByteBuffers.toByteArray((ByteBuffer) value));
        };
    return new Literal(toSqlType(type), converted);
  }

  private static TimestampValue toTimestamp(long units, long unitsPerSecond) {
    return new TimestampValue(
        Math.floorDiv(units, unitsPerSecond),
        (int) (Math.floorMod(units, unitsPerSecond) * (NANOS_PER_SECOND / unitsPerSecond)));
  }
}
