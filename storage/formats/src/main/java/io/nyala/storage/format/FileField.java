package io.nyala.storage.format;

import io.nyala.spi.type.DataType;
import java.util.List;

/**
 * A format-independent description of a column or nested field in the schema that a data file
 * stores.
 *
 * @param id the field id that Iceberg's writers record, or {@link #NO_FIELD_ID}
 * @param children the fields of a struct, the element of a list, or key and value of a map
 * @param valueType the type of a primitive field. Integers of up to 32 bits are reported as INT,
 *     and VARCHAR is reported as STRING. The value is {@link #OTHER_TYPE} for structs, lists and
 *     maps, and for types that Iceberg lacks
 */
public record FileField(
    String name, int id, Shape shape, List<FileField> children, DataType valueType) {
  public static final int NO_FIELD_ID = -1;
  public static final DataType OTHER_TYPE = new DataType.UnsupportedType("another type");

  /** The {@link #valueType} of a time of day in microseconds. */
  public static final DataType TIME_MICROS = new DataType.UnsupportedType("time");

  /** Maximum nesting depth to which a file's schema is read. */
  public static final int MAX_DEPTH = 64;

  public FileField {
    children = List.copyOf(children);
  }

  /** Creates the description of a struct, list or map field. */
  public FileField(String name, int id, Shape shape, List<FileField> children) {
    this(name, id, shape, children, OTHER_TYPE);
  }

  /**
   * Returns the {@link #valueType} of a decimal field, or {@link #OTHER_TYPE} if the file declares
   * a precision or scale that is not valid for DECIMAL.
   */
  public static DataType decimalType(int precision, int scale) {
    return precision >= 1 && precision <= 38 && scale >= 0 && scale <= precision
        ? new DataType.DecimalType(precision, scale)
        : OTHER_TYPE;
  }

  /** The kind of a field: a 32-bit float, another primitive value, a struct, a list or a map. */
  public enum Shape {
    /** A value of any primitive type except {@link #FLOAT}. */
    VALUE,
    /**
     * A 32-bit floating-point number. FLOAT has its own shape, so that it can be read as FLOAT even
     * if the table's column is DOUBLE. Some file readers would change the value if they converted
     * it to DOUBLE.
     */
    FLOAT,
    STRUCT,
    LIST,
    MAP
  }
}
