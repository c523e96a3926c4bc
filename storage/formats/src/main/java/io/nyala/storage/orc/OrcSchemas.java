package io.nyala.storage.orc;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TypeKind;
import io.nyala.storage.format.IcebergField;
import java.util.List;
import org.apache.orc.TypeDescription;

/**
 * Creates the ORC schemas of tables as Hive does: one struct with all columns except the partition
 * columns.
 */
final class OrcSchemas {
  private OrcSchemas() {}

  static TypeDescription tableSchema(List<Column> columns) {
    TypeDescription struct = TypeDescription.createStruct();
    for (Column column : columns) {
      struct.addField(column.name(), toOrcType(column.type()));
    }
    return struct;
  }

  static TypeDescription toOrcType(DataType type) {
    return switch (type.kind()) {
      case BOOLEAN -> TypeDescription.createBoolean();
      case TINYINT -> TypeDescription.createByte();
      case SMALLINT -> TypeDescription.createShort();
      case INT -> TypeDescription.createInt();
      case BIGINT -> TypeDescription.createLong();
      case FLOAT -> TypeDescription.createFloat();
      case DOUBLE -> TypeDescription.createDouble();
      case STRING -> TypeDescription.createString();
      case BINARY -> TypeDescription.createBinary();
      case DATE -> TypeDescription.createDate();
      case TIMESTAMP -> TypeDescription.createTimestamp();
      case TIMESTAMPLOCALTZ -> TypeDescription.createTimestampInstant();
      case VARCHAR ->
          TypeDescription.createVarchar().withMaxLength(((DataType.VarcharType) type).length());
      case CHAR -> TypeDescription.createChar().withMaxLength(((DataType.CharType) type).length());
      case DECIMAL -> {
        DataType.DecimalType decimal = (DataType.DecimalType) type;
        // Set the scale to 0 first, because orc-core rejects a precision below its default scale.
        yield TypeDescription.createDecimal()
            .withScale(0)
            .withPrecision(decimal.precision())
            .withScale(decimal.scale());
      }
      case ARRAY -> TypeDescription.createList(toOrcType(type.children().get(0)));
      case MAP ->
          TypeDescription.createMap(
              toOrcType(type.children().get(0)), toOrcType(type.children().get(1)));
      case STRUCT -> {
        TypeDescription struct = TypeDescription.createStruct();
        for (DataType.StructType.Field field : ((DataType.StructType) type).fields()) {
          struct.addField(field.name(), toOrcType(field.type()));
        }
        yield struct;
      }
      case UNION -> {
        TypeDescription union = TypeDescription.createUnion();
        ((DataType.UnionType) type)
            .members()
            .forEach(member -> union.addUnionChild(toOrcType(member)));
        yield union;
      }
      case UNSUPPORTED -> placeholderSchema(type.hiveName());
      case VOID, INTERVAL_YEAR_MONTH, INTERVAL_DAY_TIME -> TypeDescription.createString();
    };
  }

  /**
   * Returns a placeholder schema for a column of an unsupported type. The column is never read, but
   * later columns must keep their positions.
   */
  private static TypeDescription placeholderSchema(String hiveName) {
    try {
      return TypeDescription.fromString(hiveName);
    } catch (IllegalArgumentException e) {
      return TypeDescription.createString();
    }
  }

  /** Returns whether values of the type can be written. */
  static boolean isWritable(DataType type) {
    return type.kind() != TypeKind.UNSUPPORTED
        && type.kind() != TypeKind.VOID
        && type.kind() != TypeKind.INTERVAL_DAY_TIME
        && type.kind() != TypeKind.INTERVAL_YEAR_MONTH
        && type.children().stream().allMatch(OrcSchemas::isWritable);
  }

  /**
   * Returns the ORC schema of an Iceberg data file, as defined in appendix A of Iceberg's table
   * specification.
   */
  static TypeDescription icebergSchema(List<IcebergField> fields) {
    TypeDescription struct = TypeDescription.createStruct();
    fields.forEach(field -> struct.addField(field.name(), icebergType(field)));
    return struct;
  }

  private static TypeDescription icebergType(IcebergField field) {
    List<IcebergField> children = field.children();
    TypeDescription type =
        switch (field.type().kind()) {
          case STRUCT -> icebergSchema(children);
          case ARRAY -> TypeDescription.createList(icebergType(children.get(0)));
          case MAP ->
              TypeDescription.createMap(icebergType(children.get(0)), icebergType(children.get(1)));
          case BIGINT -> toOrcType(field.type()).setAttribute("iceberg.long-type", "LONG");
          case TIMESTAMP, TIMESTAMPLOCALTZ ->
              toOrcType(field.type())
                  .setAttribute(
                      "iceberg.timestamp-unit", field.hasNanoseconds() ? "NANOS" : "MICROS");
          case BINARY ->
              field.fixedLength() == 0
                  ? toOrcType(field.type()).setAttribute("iceberg.binary-type", "BINARY")
                  : toOrcType(field.type())
                      .setAttribute("iceberg.binary-type", "FIXED")
                      .setAttribute("iceberg.length", Integer.toString(field.fixedLength()));
          default -> toOrcType(field.type());
        };
    return type.setAttribute("iceberg.id", Integer.toString(field.id()))
        .setAttribute("iceberg.required", Boolean.toString(field.isRequired()));
  }
}
