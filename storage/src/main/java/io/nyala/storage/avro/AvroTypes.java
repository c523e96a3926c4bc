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

/** Determines which types of a file can be read as the type of a table's column. */
final class AvroTypes {
  private static final String DATE = "date";

  private AvroTypes() {}

  /** Returns whether every value of a schema can be read as a value of the type or as NULL. */
  static boolean isConvertible(Schema stored, DataType wanted) {
    return isConvertible(stored, wanted, true);
  }

  /**
   * Returns whether a schema can be read as the type, provided that the data use only suitable
   * branches of its unions. Avro resolves a union by the branch that each value has, see "Schema
   * Resolution" in its specification.
   */
  static boolean isConvertibleInSomeBranches(Schema stored, DataType wanted) {
    return isConvertible(stored, wanted, false);
  }

  private static boolean isConvertible(Schema stored, DataType wanted, boolean allBranches) {
    return switch (stored.getType()) {
      case UNION -> {
        if (wanted instanceof UnionType union) {
          yield isUnionConvertible(stored, union, allBranches);
        }
        Predicate<Schema> fits = branch -> isConvertible(branch, wanted, allBranches);
        yield allBranches
            ? stored.getTypes().stream().allMatch(fits)
            : stored.getTypes().stream().anyMatch(fits);
      }
      case NULL -> true;
      case BOOLEAN -> wanted.kind() == TypeKind.BOOLEAN || wanted.isCharacter();
      case INT, LONG -> isNumberConvertible(stored, wanted);
      case FLOAT, DOUBLE ->
          wanted.kind() == TypeKind.DOUBLE
              || wanted.kind() == TypeKind.FLOAT && stored.getType() == Schema.Type.FLOAT;
      case STRING -> wanted.isCharacter() || wanted.kind() == TypeKind.BINARY;
      case ENUM -> wanted.isCharacter();
      case BYTES, FIXED ->
          wanted.kind() == TypeKind.BINARY
              || (stored.getLogicalType() instanceof LogicalTypes.Decimal
                  ? wanted.kind() == TypeKind.DECIMAL
                  : wanted.isCharacter());
      case ARRAY ->
          wanted.kind() == TypeKind.ARRAY
              && isConvertible(stored.getElementType(), wanted.children().get(0), allBranches);
      case MAP ->
          wanted.kind() == TypeKind.MAP
              && wanted.children().get(0).isCharacter()
              && isConvertible(stored.getValueType(), wanted.children().get(1), allBranches);
      case RECORD ->
          wanted instanceof StructType struct && isRecordConvertible(stored, struct, allBranches);
    };
  }

  /**
   * Returns whether a schema can be read as a UNIONTYPE. The members are the branches without NULL,
   * in order.
   */
  private static boolean isUnionConvertible(Schema stored, UnionType wanted, boolean allBranches) {
    List<Schema> branches =
        stored.getTypes().stream().filter(branch -> branch.getType() != Schema.Type.NULL).toList();
    boolean fits = branches.size() == wanted.members().size();
    for (int i = 0; fits && i < branches.size(); i++) {
      fits = isConvertible(branches.get(i), wanted.members().get(i), allBranches);
    }
    return fits;
  }

  /**
   * Returns whether a number can be read as the type. Like Hive, reads numbers of every logical
   * type as plain numbers. Numbers without a logical type can also be read as days or milliseconds,
   * because Debezium and Kafka Connect write them so.
   */
  private static boolean isNumberConvertible(Schema stored, DataType wanted) {
    String logical = stored.getProp(LogicalType.LOGICAL_TYPE_PROP);
    boolean date = DATE.equals(logical);
    return switch (wanted.kind()) {
      case DATE -> date || logical == null && stored.getType() == Schema.Type.INT;
      case TIMESTAMP -> !date;
      case DECIMAL -> false;
      default -> wanted.isNumeric();
    };
  }

  private static boolean isRecordConvertible(
      Schema stored, StructType wanted, boolean allBranches) {
    for (StructType.Field field : wanted.fields()) {
      Schema.Field found = findField(stored, field.name());
      if (found != null && !isConvertible(found.schema(), field.type(), allBranches)) {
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
   * Returns how many units of a time are in a second. The unit is milliseconds unless the logical
   * type says otherwise.
   */
  static long unitsPerSecond(Schema number) {
    String logical = number.getProp(LogicalType.LOGICAL_TYPE_PROP);
    if (logical != null && logical.endsWith("-micros")) {
      return 1_000_000L;
    }
    return logical != null && logical.endsWith("-nanos") ? 1_000_000_000L : 1_000L;
  }

  /** Returns whether a time is a local time and not an instant. */
  static boolean isLocal(Schema number) {
    String logical = number.getProp(LogicalType.LOGICAL_TYPE_PROP);
    return logical != null && logical.startsWith("local-");
  }
}
