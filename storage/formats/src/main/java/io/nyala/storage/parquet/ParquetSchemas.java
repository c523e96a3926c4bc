package io.nyala.storage.parquet;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.DecimalType;
import io.nyala.spi.type.TypeKind;
import java.math.BigInteger;
import java.util.List;
import org.apache.parquet.schema.ColumnOrder;
import org.apache.parquet.schema.ConversionPatterns;
import org.apache.parquet.schema.GroupType;
import org.apache.parquet.schema.LogicalTypeAnnotation;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.PrimitiveType;
import org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName;
import org.apache.parquet.schema.Type;
import org.apache.parquet.schema.Types;
import org.jspecify.annotations.Nullable;

/** Creates the Parquet schemas of new files, with the same type mapping as Hive. */
final class ParquetSchemas {
  private ParquetSchemas() {}

  static MessageType tableSchema(List<Column> columns) {
    Types.MessageTypeBuilder message = Types.buildMessage();
    for (Column column : columns) {
      Type field = fieldSchema(column.name(), column.type());
      if (field != null) {
        message.addField(field);
      }
    }
    return message.named("hive_schema");
  }

  /** Returns the schema of a column, or null if the column's type cannot be written to Parquet. */
  static @Nullable Type fieldSchema(String name, DataType type) {
    if (type.isNested()) {
      return nestedSchema(name, type);
    }
    return switch (type.kind()) {
      case BOOLEAN -> Types.optional(PrimitiveTypeName.BOOLEAN).named(name);
      case TINYINT ->
          Types.optional(PrimitiveTypeName.INT32)
              .as(LogicalTypeAnnotation.intType(8, true))
              .named(name);
      case SMALLINT ->
          Types.optional(PrimitiveTypeName.INT32)
              .as(LogicalTypeAnnotation.intType(16, true))
              .named(name);
      case INT -> Types.optional(PrimitiveTypeName.INT32).named(name);
      case BIGINT -> Types.optional(PrimitiveTypeName.INT64).named(name);
      case FLOAT -> floatingPointSchema(PrimitiveTypeName.FLOAT, name);
      case DOUBLE -> floatingPointSchema(PrimitiveTypeName.DOUBLE, name);
      case DATE ->
          Types.optional(PrimitiveTypeName.INT32).as(LogicalTypeAnnotation.dateType()).named(name);
      case TIMESTAMP -> Types.optional(PrimitiveTypeName.INT96).named(name);
      case BINARY -> Types.optional(PrimitiveTypeName.BINARY).named(name);
      case STRING, VARCHAR, CHAR ->
          Types.optional(PrimitiveTypeName.BINARY)
              .as(LogicalTypeAnnotation.stringType())
              .named(name);
      case DECIMAL -> {
        DecimalType decimal = (DecimalType) type;
        yield Types.optional(PrimitiveTypeName.FIXED_LEN_BYTE_ARRAY)
            .length(decimalBytes(decimal.precision()))
            .as(LogicalTypeAnnotation.decimalType(decimal.scale(), decimal.precision()))
            .named(name);
      }
      default -> null;
    };
  }

  /**
   * Returns the schema of a floating-point column. The schema declares the sort order TYPE_ORDER
   * for the column's minimum and maximum. By default, the Parquet library would declare IEEE 754
   * total order, which readers before Parquet 1.18 do not support. Hive 4.0.1 fails on a column
   * with total order.
   */
  private static Type floatingPointSchema(PrimitiveTypeName type, String name) {
    return Types.optional(type).named(name).withColumnOrder(ColumnOrder.typeDefined());
  }

  /**
   * Returns the schema of a nested column. Lists and maps get the three-level structure of the
   * Parquet specification: an outer group, a repeated group, and the element (or the key and
   * value).
   */
  private static @Nullable Type nestedSchema(String name, DataType type) {
    if (type instanceof DataType.StructType struct) {
      Types.GroupBuilder<GroupType> group = Types.optionalGroup();
      for (DataType.StructType.Field field : struct.fields()) {
        Type part = fieldSchema(field.name(), field.type());
        if (part == null) {
          return null;
        }
        group.addField(part);
      }
      return group.named(name);
    }
    boolean map = type.kind() == TypeKind.MAP;
    Type elementOrValue =
        fieldSchema(map ? "value" : "element", type.children().get(type.children().size() - 1));
    if (elementOrValue == null) {
      return null;
    }
    if (!map) {
      return ConversionPatterns.listOfElements(Type.Repetition.OPTIONAL, name, elementOrValue);
    }
    Type key = fieldSchema("key", type.children().get(0));
    return key == null
        ? null
        : ConversionPatterns.mapType(
            Type.Repetition.OPTIONAL,
            name,
            "key_value",
            asRequired(key.asPrimitiveType()),
            elementOrValue);
  }

  private static Type asRequired(PrimitiveType key) {
    return new PrimitiveType(
            Type.Repetition.REQUIRED,
            key.getPrimitiveTypeName(),
            key.getTypeLength(),
            key.getName())
        .withLogicalTypeAnnotation(key.getLogicalTypeAnnotation());
  }

  /** Returns the smallest number of bytes that can hold every decimal of the given precision. */
  static int decimalBytes(int precision) {
    return BigInteger.TEN.pow(precision).subtract(BigInteger.ONE).bitLength() / Byte.SIZE + 1;
  }
}
