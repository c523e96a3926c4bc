package io.nyala.storage.iceberg;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.PartitionTransform;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.type.DataType;
import java.util.ArrayList;
import java.util.List;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;
import org.apache.iceberg.exceptions.ValidationException;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;

/**
 * Translates SQL columns and partition transforms into Iceberg's schemas and partition specs. Types
 * are mapped as in Hive (HiveSchemaConverter, with automatic conversion): TINYINT and SMALLINT
 * become int, CHAR and VARCHAR become string. All fields are optional, that is, nullable.
 */
final class IcebergSchemas {
  private int lastFieldId;

  private IcebergSchemas() {}

  /**
   * Returns a schema with provisional field ids. Iceberg assigns the final ids when it creates the
   * table.
   *
   * @throws NyalaException NOT_SUPPORTED for a type that Iceberg does not have
   */
  static Schema toIcebergSchema(List<Column> columns) {
    IcebergSchemas converter = new IcebergSchemas();
    List<NestedField> fields = new ArrayList<>();
    for (Column column : columns) {
      fields.add(
          NestedField.optional(
              ++converter.lastFieldId,
              column.name(),
              converter.convert(column.name(), column.type()),
              column.comment().isEmpty() ? null : column.comment()));
    }
    return new Schema(fields);
  }

  /** Converts the type of one column by the same rules as {@link #toIcebergSchema}. */
  static Type toIcebergType(Column column) {
    return new IcebergSchemas().convert(column.name(), column.type());
  }

  private Type convert(String column, DataType type) {
    if (type instanceof DataType.DecimalType decimal) {
      return Types.DecimalType.of(decimal.precision(), decimal.scale());
    }
    if (type instanceof DataType.StructType struct) {
      List<NestedField> fields = new ArrayList<>();
      for (DataType.StructType.Field field : struct.fields()) {
        fields.add(
            NestedField.optional(++lastFieldId, field.name(), convert(column, field.type())));
      }
      return Types.StructType.of(fields);
    }
    List<DataType> parts = type.children();
    return switch (type.kind()) {
      case BOOLEAN -> Types.BooleanType.get();
      case TINYINT, SMALLINT, INT -> Types.IntegerType.get();
      case BIGINT -> Types.LongType.get();
      case FLOAT -> Types.FloatType.get();
      case DOUBLE -> Types.DoubleType.get();
      case STRING, CHAR, VARCHAR -> Types.StringType.get();
      case BINARY -> Types.BinaryType.get();
      case DATE -> Types.DateType.get();
      case TIMESTAMP -> Types.TimestampType.withoutZone();
      case TIMESTAMPLOCALTZ -> Types.TimestampType.withZone();
      case ARRAY -> Types.ListType.ofOptional(++lastFieldId, convert(column, parts.get(0)));
      case MAP -> {
        int keyId = ++lastFieldId;
        int valueId = ++lastFieldId;
        yield Types.MapType.ofOptional(
            keyId, valueId, convert(column, parts.get(0)), convert(column, parts.get(1)));
      }
      default ->
          throw new NyalaException(
              ErrorCode.NOT_SUPPORTED,
              "Iceberg has no type for "
                  + type.hiveName()
                  + ", which is used in column "
                  + column
                  + "; choose another type");
    };
  }

  /**
   * Returns the partition spec for a schema.
   *
   * @throws NyalaException SEMANTIC_ERROR if a column is missing or a transform does not fit it
   */
  static PartitionSpec toPartitionSpec(Schema schema, List<PartitionTransform> transforms) {
    PartitionSpec.Builder builder = PartitionSpec.builderFor(schema).caseSensitive(false);
    PartitionSpec spec = PartitionSpec.unpartitioned();
    for (PartitionTransform transform : transforms) {
      try {
        spec = addPartitionField(builder, transform).build();
      } catch (IllegalArgumentException | ValidationException e) {
        throw new NyalaException(
            ErrorCode.SEMANTIC_ERROR,
            "An Iceberg table cannot be partitioned by "
                + transform.toSql(transform.column())
                + ": "
                + e.getMessage());
      }
    }
    return spec;
  }

  private static PartitionSpec.Builder addPartitionField(
      PartitionSpec.Builder builder, PartitionTransform transform) {
    String column = transform.column();
    return switch (transform.kind()) {
      case IDENTITY -> builder.identity(column);
      case YEAR -> builder.year(column);
      case MONTH -> builder.month(column);
      case DAY -> builder.day(column);
      case HOUR -> builder.hour(column);
      case BUCKET -> builder.bucket(column, transform.size());
      case TRUNCATE -> builder.truncate(column, transform.size());
    };
  }
}
