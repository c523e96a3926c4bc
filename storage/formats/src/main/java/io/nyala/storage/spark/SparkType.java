package io.nyala.storage.spark;

import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TypeKind;
import java.util.List;

/**
 * A type in Spark's schema. Spark's TIMESTAMP and TIMESTAMP_NTZ are both TIMESTAMP in Nyala.
 *
 * @param isInstant whether this is Spark's TIMESTAMP, a point in time that is shown in a time zone
 */
public record SparkType(DataType type, boolean isInstant, List<SparkType> children) {
  public SparkType {
    children = List.copyOf(children);
  }

  /** Returns a type whose timestamps, if it has any, need no conversion. */
  static SparkType withoutConversions(DataType type, boolean isOrc) {
    return new SparkType(
        type,
        isOrc && type.kind() == TypeKind.TIMESTAMP,
        type.children().stream().map(child -> withoutConversions(child, isOrc)).toList());
  }

  /** Returns whether this type is or contains Spark's TIMESTAMP. */
  boolean hasInstant() {
    return isInstant || children.stream().anyMatch(SparkType::hasInstant);
  }

  /** Returns whether this type is or contains Spark's TIMESTAMP_NTZ. */
  boolean hasLocalTimestamp() {
    return isLocalTimestamp() || children.stream().anyMatch(SparkType::hasLocalTimestamp);
  }

  boolean isLocalTimestamp() {
    return type.kind() == TypeKind.TIMESTAMP && !isInstant;
  }
}
