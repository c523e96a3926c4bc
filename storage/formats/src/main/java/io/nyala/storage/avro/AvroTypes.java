package io.nyala.storage.avro;

import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.StructType;
import io.nyala.spi.type.DataType.UnionType;
import io.nyala.spi.type.TypeKind;
import java.util.List;
import java.util.function.Predicate;
import org.apache.avro.LogicalType;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;

/** Determines whether a type in an Avro file can be read as the SQL type of a table column. */
final class AvroTypes {
  private static final String DATE_LOGICAL_TYPE = "date";

  private AvroTypes() {}

  /** Returns whether every value of the Avro schema can be converted to the SQL type or to NULL. */
  static boolean isConvertible(Schema fileSchema, DataType sqlType, AvroSchemaDefaults table) {
    return isConvertible(fileSchema, sqlType, table, true);
  }

  /**
   * Returns whether the Avro schema can be read as the SQL type, at least for some values. For a
   * union, one convertible branch is enough, because Avro resolves unions value by value ("Schema
   * Resolution" in its specification).
   */
  static boolean isConvertibleInSomeBranches(
      Schema fileSchema, DataType sqlType, AvroSchemaDefaults table) {
    return isConvertible(fileSchema, sqlType, table, false);
  }

  private static boolean isConvertible(
      Schema fileSchema, DataType sqlType, AvroSchemaDefaults table, boolean requireAllBranches) {
    return switch (fileSchema.getType()) {
      case UNION -> {
        if (sqlType instanceof UnionType union) {
          yield isUnionConvertible(fileSchema, union, table, requireAllBranches);
        }
        Predicate<Schema> fits =
            branch -> isConvertible(branch, sqlType, table, requireAllBranches);
        yield requireAllBranches
            ? fileSchema.getTypes().stream().allMatch(fits)
            : fileSchema.getTypes().stream().anyMatch(fits);
      }
      case NULL -> true;
      case BOOLEAN -> sqlType.kind() == TypeKind.BOOLEAN || sqlType.isCharacter();
      case INT, LONG -> isNumberConvertible(fileSchema, sqlType);
      case FLOAT, DOUBLE ->
          sqlType.kind() == TypeKind.DOUBLE
              || sqlType.kind() == TypeKind.FLOAT && fileSchema.getType() == Schema.Type.FLOAT;
      case STRING -> sqlType.isCharacter() || sqlType.kind() == TypeKind.BINARY;
      case ENUM -> sqlType.isCharacter();
      case BYTES, FIXED ->
          sqlType.kind() == TypeKind.BINARY
              || (fileSchema.getLogicalType() instanceof LogicalTypes.Decimal
                  ? sqlType.kind() == TypeKind.DECIMAL
                  : sqlType.isCharacter());
      case ARRAY ->
          sqlType.kind() == TypeKind.ARRAY
              && isConvertible(
                  fileSchema.getElementType(),
                  sqlType.children().get(0),
                  table,
                  requireAllBranches);
      case MAP ->
          sqlType.kind() == TypeKind.MAP
              && sqlType.children().get(0).isCharacter()
              && isConvertible(
                  fileSchema.getValueType(), sqlType.children().get(1), table, requireAllBranches);
      case RECORD ->
          sqlType instanceof StructType struct
              && isRecordConvertible(fileSchema, struct, table, requireAllBranches);
    };
  }

  /**
   * Returns whether a schema can be read as a UNIONTYPE. The branches other than NULL must match
   * the members of the UNIONTYPE, in order.
   */
  private static boolean isUnionConvertible(
      Schema fileSchema, UnionType sqlType, AvroSchemaDefaults table, boolean requireAllBranches) {
    List<Schema> branches =
        fileSchema.getTypes().stream()
            .filter(branch -> branch.getType() != Schema.Type.NULL)
            .toList();
    boolean fits = branches.size() == sqlType.members().size();
    for (int i = 0; fits && i < branches.size(); i++) {
      fits = isConvertible(branches.get(i), sqlType.members().get(i), table, requireAllBranches);
    }
    return fits;
  }

  /**
   * Returns whether an Avro int or long can be read as the SQL type. As in Hive, a numeric column
   * ignores the logical type. A number without a logical type can also be read as a DATE (days) or
   * a TIMESTAMP (milliseconds). This is allowed because Debezium and Kafka Connect write dates and
   * timestamps as plain numbers.
   */
  private static boolean isNumberConvertible(Schema fileSchema, DataType sqlType) {
    String logical = fileSchema.getProp(LogicalType.LOGICAL_TYPE_PROP);
    boolean date = DATE_LOGICAL_TYPE.equals(logical);
    return switch (sqlType.kind()) {
      case DATE -> date || logical == null && fileSchema.getType() == Schema.Type.INT;
      case TIMESTAMP -> !date;
      case DECIMAL -> false;
      default -> sqlType.isNumeric();
    };
  }

  private static boolean isRecordConvertible(
      Schema fileSchema, StructType sqlType, AvroSchemaDefaults table, boolean requireAllBranches) {
    for (StructType.Field field : sqlType.fields()) {
      Schema.Field found = table.findFileField(fileSchema, sqlType, field.name());
      if (found != null
          && !isConvertible(found.schema(), field.type(), table, requireAllBranches)) {
        return false;
      }
    }
    return true;
  }

  /** Returns a record's field by name, regardless of case. */
  static Schema.@Nullable Field findField(Schema record, String name) {
    for (Schema.Field field : record.getFields()) {
      if (field.name().equalsIgnoreCase(name)) {
        return field;
      }
    }
    return null;
  }

  /**
   * Returns the resolution of an Avro timestamp in units per second. The unit is milliseconds,
   * unless the logical type specifies microseconds or nanoseconds.
   */
  static long unitsPerSecond(Schema number) {
    String logical = number.getProp(LogicalType.LOGICAL_TYPE_PROP);
    if (logical != null && logical.endsWith("-micros")) {
      return 1_000_000L;
    }
    return logical != null && logical.endsWith("-nanos") ? 1_000_000_000L : 1_000L;
  }

  /** Returns whether an Avro timestamp is a local date and time rather than an instant. */
  static boolean isLocalTimestamp(Schema number) {
    String logical = number.getProp(LogicalType.LOGICAL_TYPE_PROP);
    return logical != null && logical.startsWith("local-");
  }
}
