package io.nyala.spi.type;

import java.util.List;

/**
 * Declares the default methods of {@link DataType} that classify a type and return its child types.
 * Keeping these methods out of {@link DataType} avoids a class initialization deadlock. If DataType
 * had default methods, initializing an implementing class would first initialize DataType, whose
 * constants in turn need the implementing classes. Two threads could then wait for each other.
 */
public sealed interface TypeProperties permits DataType {
  TypeKind kind();

  /**
   * Returns the representation in which vectors store values of this type.
   *
   * @throws IllegalStateException for an {@link DataType.UnsupportedType}
   */
  default PhysicalKind physical() {
    return kind().physical();
  }

  /** Returns true for TINYINT, SMALLINT, INT and BIGINT. */
  default boolean isInteger() {
    return kind().isInteger();
  }

  /** Returns true for the integer types, FLOAT, DOUBLE and DECIMAL. */
  default boolean isNumeric() {
    return switch (kind()) {
      case FLOAT, DOUBLE, DECIMAL -> true;
      default -> isInteger();
    };
  }

  /** Returns true for STRING, VARCHAR and CHAR. */
  default boolean isCharacter() {
    return kind() == TypeKind.STRING || kind() == TypeKind.VARCHAR || kind() == TypeKind.CHAR;
  }

  /** Returns true for ARRAY, MAP, STRUCT and UNIONTYPE. */
  default boolean isNested() {
    return switch (kind()) {
      case ARRAY, MAP, STRUCT, UNION -> true;
      default -> false;
    };
  }

  /**
   * Returns the types of the child columns: the elements of an array, the keys and values of a map,
   * the fields of a struct, the tag and members of a union. Empty for all other types.
   */
  default List<DataType> children() {
    return List.of();
  }

  /** Returns whether this type, or a type nested in it at any depth, is of the given kind. */
  default boolean contains(TypeKind wanted) {
    return kind() == wanted || children().stream().anyMatch(child -> child.contains(wanted));
  }
}
