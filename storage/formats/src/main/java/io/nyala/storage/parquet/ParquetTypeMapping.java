package io.nyala.storage.parquet;

import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.DecimalType;
import io.nyala.spi.type.TypeKind;
import io.nyala.storage.format.FileField;
import java.util.Locale;
import org.apache.parquet.schema.GroupType;
import org.apache.parquet.schema.LogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.DateLogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.DecimalLogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.Float16LogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.IntLogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.TimestampLogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.UUIDLogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.UnknownLogicalTypeAnnotation;
import org.apache.parquet.schema.PrimitiveType;
import org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName;
import org.apache.parquet.schema.Type;

/**
 * Maps the types of Parquet columns to the SQL types that hold their values without a conversion.
 */
final class ParquetTypeMapping {
  private static final int SHORT_BITS = 16;

  private ParquetTypeMapping() {}

  /**
   * Returns the SQL type of a column's values. Parquet types without an SQL counterpart, such as
   * times of day and intervals, are read as the raw numbers or bytes that the file stores.
   */
  static DataType sqlTypeOf(PrimitiveType column) {
    LogicalTypeAnnotation annotation = column.getLogicalTypeAnnotation();
    if (annotation instanceof DecimalLogicalTypeAnnotation decimal) {
      int precision = Math.min(decimal.getPrecision(), DataType.MAX_DECIMAL_PRECISION);
      return new DecimalType(precision, Math.min(decimal.getScale(), precision));
    }
    return switch (column.getPrimitiveTypeName()) {
      case BOOLEAN -> DataType.BOOLEAN;
      case FLOAT -> DataType.FLOAT;
      case DOUBLE -> DataType.DOUBLE;
      case INT96 -> DataType.TIMESTAMP;
      case INT32, INT64 -> typeOfIntegerColumn(column);
      case BINARY -> DataType.STRING;
      case FIXED_LEN_BYTE_ARRAY -> {
        if (annotation instanceof Float16LogicalTypeAnnotation) {
          yield DataType.FLOAT;
        }
        yield annotation instanceof UUIDLogicalTypeAnnotation ? DataType.STRING : DataType.BINARY;
      }
    };
  }

  /**
   * Returns the SQL type that a Parquet column has after decoding, before the conversion to the
   * table's type. The rules follow Hive's {@code VectorizedPrimitiveColumnReader}:
   *
   * <ul>
   *   <li>A timestamp is read as its raw BIGINT value unless the table's type is TIMESTAMP.
   *   <li>A date is read as its raw INT value (days since 1970) if the table's type is numeric.
   *   <li>An INT32 that is not a date, time or decimal is read as days since 1970 if the table's
   *       type is DATE.
   * </ul>
   */
  static DataType sqlTypeOf(PrimitiveType column, DataType tableType) {
    LogicalTypeAnnotation annotation = column.getLogicalTypeAnnotation();
    if (annotation instanceof TimestampLogicalTypeAnnotation
        && tableType.kind() != TypeKind.TIMESTAMP) {
      return DataType.BIGINT;
    }
    if (annotation instanceof DateLogicalTypeAnnotation && tableType.isNumeric()) {
      return DataType.INT;
    }
    if (tableType.kind() == TypeKind.DATE && isPlainInt32(column)) {
      return DataType.DATE;
    }
    return annotation instanceof UUIDLogicalTypeAnnotation && tableType.kind() == TypeKind.BINARY
        ? DataType.BINARY
        : sqlTypeOf(column);
  }

  /**
   * Returns whether a column is an INT32 that holds ordinary integers, and not dates, times or
   * decimals. Returns false for unsigned 32-bit integers, because they may not fit into INT.
   */
  private static boolean isPlainInt32(PrimitiveType column) {
    LogicalTypeAnnotation annotation = column.getLogicalTypeAnnotation();
    return column.getPrimitiveTypeName() == PrimitiveTypeName.INT32
        && (annotation == null || annotation instanceof IntLogicalTypeAnnotation)
        && typeOfIntegerColumn(column).kind() != TypeKind.BIGINT;
  }

  private static DataType typeOfIntegerColumn(PrimitiveType column) {
    LogicalTypeAnnotation annotation = column.getLogicalTypeAnnotation();
    if (annotation instanceof DateLogicalTypeAnnotation) {
      return DataType.DATE;
    }
    if (annotation instanceof TimestampLogicalTypeAnnotation) {
      return DataType.TIMESTAMP;
    }
    if (!(annotation instanceof IntLogicalTypeAnnotation integer)) {
      return column.getPrimitiveTypeName() == PrimitiveTypeName.INT64
          ? DataType.BIGINT
          : DataType.INT;
    }
    int bits = integer.isSigned() ? integer.getBitWidth() : 2 * integer.getBitWidth();
    if (bits > Integer.SIZE) {
      return DataType.BIGINT;
    }
    if (bits > SHORT_BITS) {
      return DataType.INT;
    }
    return bits > Byte.SIZE ? DataType.SMALLINT : DataType.TINYINT;
  }

  /** Returns the SQL type of a field, which may be nested. */
  static DataType sqlTypeOfField(Type field, DataType bytesType, int depth) {
    DataType value = typeOfValue(field, bytesType, depth);
    return field.isRepetition(Type.Repetition.REPEATED) ? new DataType.ArrayType(value) : value;
  }

  private static DataType typeOfValue(Type field, DataType bytesType, int depth) {
    if (depth > FileField.MAX_DEPTH) {
      throw new IllegalArgumentException("its types are nested too deep");
    }
    if (field.isPrimitive()) {
      DataType type = sqlTypeOf(field.asPrimitiveType());
      return type.equals(DataType.STRING) && field.getLogicalTypeAnnotation() == null
          ? bytesType
          : type;
    }
    GroupType group = field.asGroupType();
    if (group.getLogicalTypeAnnotation() == null
        || group.getFieldCount() != 1
        || !group.getType(0).isRepetition(Type.Repetition.REPEATED)) {
      return new DataType.StructType(
          group.getFields().stream()
              .map(
                  part ->
                      new DataType.StructType.Field(
                          part.getName().toLowerCase(Locale.ROOT),
                          sqlTypeOfField(part, bytesType, depth + 1)))
              .toList());
    }
    Type repeated = group.getType(0);
    if (group.getLogicalTypeAnnotation()
        instanceof LogicalTypeAnnotation.ListLogicalTypeAnnotation) {
      return new DataType.ArrayType(
          LeafColumnResolver.isRepeatedFieldTheElement(group, repeated)
              ? typeOfValue(repeated, bytesType, depth + 1)
              : sqlTypeOfField(repeated.asGroupType().getType(0), bytesType, depth + 1));
    }
    GroupType entry = repeated.asGroupType();
    return new DataType.MapType(
        sqlTypeOfField(entry.getType(0), bytesType, depth + 1),
        sqlTypeOfField(entry.getType(1), bytesType, depth + 1));
  }

  static boolean isUnsigned(PrimitiveType column) {
    return column.getLogicalTypeAnnotation() instanceof IntLogicalTypeAnnotation integer
        && !integer.isSigned();
  }

  /**
   * Returns whether a field has the type UNKNOWN. Such a field contains only NULLs and can be read
   * as any type.
   */
  static boolean isAlwaysNull(Type field) {
    return field.getLogicalTypeAnnotation() instanceof UnknownLogicalTypeAnnotation;
  }
}
