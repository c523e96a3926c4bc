package io.nyala.storage.iceberg.files;

import io.nyala.spi.type.DataType.DecimalType;
import io.nyala.spi.type.TypeKind;
import io.nyala.storage.format.IcebergField;
import java.util.List;
import org.apache.iceberg.types.TypeUtil;
import org.apache.parquet.schema.ColumnOrder;
import org.apache.parquet.schema.GroupType;
import org.apache.parquet.schema.LogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.TimeUnit;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.PrimitiveType;
import org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName;
import org.apache.parquet.schema.Type;
import org.apache.parquet.schema.Types;

/**
 * Creates the schemas of Iceberg's Parquet files, as appendix A of the Iceberg table specification
 * defines them.
 */
final class IcebergParquetSchemas {
  private static final int MAX_INT32_DECIMAL_PRECISION = 9;
  private static final int MAX_INT64_DECIMAL_PRECISION = 18;

  private IcebergParquetSchemas() {}

  static MessageType toMessageType(List<IcebergField> columns) {
    return new MessageType("table", toParquetTypes(columns));
  }

  private static List<Type> toParquetTypes(List<IcebergField> fields) {
    return fields.stream().map(IcebergParquetSchemas::toParquetType).toList();
  }

  private static Type toParquetType(IcebergField field) {
    Type.Repetition repetition =
        field.isRequired() ? Type.Repetition.REQUIRED : Type.Repetition.OPTIONAL;
    if (!field.type().isNested()) {
      return toPrimitiveType(field, repetition).withId(field.id());
    }
    Type[] children = toParquetTypes(field.children()).toArray(new Type[0]);
    Types.GroupBuilder<GroupType> group = Types.buildGroup(repetition).id(field.id());
    switch (field.type().kind()) {
      case ARRAY ->
          group
              .as(LogicalTypeAnnotation.listType())
              .addField(Types.repeatedGroup().addFields(children).named("list"));
      case MAP ->
          group
              .as(LogicalTypeAnnotation.mapType())
              .addField(Types.repeatedGroup().addFields(children).named("key_value"));
      default -> group.addFields(children);
    }
    return group.named(field.name());
  }

  private static PrimitiveType toPrimitiveType(IcebergField field, Type.Repetition repetition) {
    Types.PrimitiveBuilder<PrimitiveType> column = Types.primitive(physicalType(field), repetition);
    switch (field.type().kind()) {
      case DATE -> column.as(LogicalTypeAnnotation.dateType());
      case STRING -> column.as(LogicalTypeAnnotation.stringType());
      case BINARY -> column.length(field.fixedLength());
      // Set the column order, which defines how min/max statistics compare values. The Parquet
      // library's default order for FLOAT and DOUBLE is not supported by readers older than Parquet
      // 1.18.
      case FLOAT, DOUBLE -> column.columnOrder(ColumnOrder.typeDefined());
      case TIMESTAMP, TIMESTAMPLOCALTZ ->
          column.as(
              LogicalTypeAnnotation.timestampType(
                  field.type().kind() == TypeKind.TIMESTAMPLOCALTZ,
                  field.hasNanoseconds() ? TimeUnit.NANOS : TimeUnit.MICROS));
      case DECIMAL -> {
        DecimalType decimal = (DecimalType) field.type();
        column.as(LogicalTypeAnnotation.decimalType(decimal.scale(), decimal.precision()));
        if (decimal.precision() > MAX_INT64_DECIMAL_PRECISION) {
          column.length(TypeUtil.decimalRequiredBytes(decimal.precision()));
        }
      }
      default -> {
        // the other types need no logical type annotation
      }
    }
    return column.named(field.name());
  }

  private static PrimitiveTypeName physicalType(IcebergField field) {
    if (field.type() instanceof DecimalType decimal) {
      if (decimal.precision() <= MAX_INT32_DECIMAL_PRECISION) {
        return PrimitiveTypeName.INT32;
      }
      return decimal.precision() <= MAX_INT64_DECIMAL_PRECISION
          ? PrimitiveTypeName.INT64
          : PrimitiveTypeName.FIXED_LEN_BYTE_ARRAY;
    }
    return switch (field.type().kind()) {
      case BOOLEAN -> PrimitiveTypeName.BOOLEAN;
      case INT, DATE -> PrimitiveTypeName.INT32;
      case BIGINT, TIMESTAMP, TIMESTAMPLOCALTZ -> PrimitiveTypeName.INT64;
      case FLOAT -> PrimitiveTypeName.FLOAT;
      case DOUBLE -> PrimitiveTypeName.DOUBLE;
      default ->
          field.fixedLength() > 0
              ? PrimitiveTypeName.FIXED_LEN_BYTE_ARRAY
              : PrimitiveTypeName.BINARY;
    };
  }
}
