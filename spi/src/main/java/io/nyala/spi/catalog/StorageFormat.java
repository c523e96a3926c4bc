package io.nyala.spi.catalog;

import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TypeKind;
import java.util.HashMap;
import java.util.Map;

/**
 * The storage format of a table or partition, as the metastore describes it.
 *
 * @param kind the file format, derived from the input format and serde class names; tables of an
 *     UNSUPPORTED format can be shown with DESCRIBE, but can be neither read nor written
 * @param serdeProperties serde parameters such as {@code field.delim}, {@code quoteChar}
 */
public record StorageFormat(
    Kind kind,
    String inputFormat,
    String outputFormat,
    String serdeLibrary,
    Map<String, String> serdeProperties) {
  public StorageFormat {
    serdeProperties = Map.copyOf(serdeProperties);
  }

  public StorageFormat withKind(Kind newKind) {
    return new StorageFormat(newKind, inputFormat, outputFormat, serdeLibrary, serdeProperties);
  }

  /**
   * Returns a copy in which the table's parameters are added to the serde parameters. As in Hive, a
   * table parameter overrides the serde parameter of the same name.
   */
  public StorageFormat withTableParameters(Map<String, String> tableParameters) {
    Map<String, String> all = new HashMap<>(serdeProperties);
    all.putAll(tableParameters);
    return withSerdeProperties(all);
  }

  public StorageFormat withSerdeProperties(Map<String, String> changed) {
    return new StorageFormat(kind, inputFormat, outputFormat, serdeLibrary, changed);
  }

  /** The file formats. Each supported format has its own reader. */
  public enum Kind {
    ORC,
    /**
     * Text files that are parsed line by line with LazySimpleSerDe, MultiDelimitSerDe or
     * RegexSerDe.
     */
    TEXT,
    /** Text files that are parsed with OpenCSVSerde. Every column has the type STRING. */
    CSV,
    UNSUPPORTED,
    PARQUET,
    /** Text files that are parsed line by line with JsonSerDe. */
    JSON,
    /**
     * Hadoop sequence files whose values are lines of {@link #TEXT}, {@link #CSV} or {@link #JSON}.
     */
    SEQUENCE,
    AVRO,
    /** RC files with ColumnarSerDe or LazyBinaryColumnarSerDe. */
    RCFILE;

    /**
     * Returns whether files of this format can hold values of the type. As in Hive, Parquet and
     * JSON have no UNIONTYPE, and Parquet, JSON and Avro have no TIMESTAMP WITH LOCAL TIME ZONE.
     */
    public boolean supports(DataType type) {
      boolean supportsOutermostType =
          switch (this) {
            case PARQUET, JSON ->
                type.kind() != TypeKind.UNION && type.kind() != TypeKind.TIMESTAMPLOCALTZ;
            case AVRO -> type.kind() != TypeKind.TIMESTAMPLOCALTZ;
            default -> true;
          };
      return supportsOutermostType && type.children().stream().allMatch(this::supports);
    }
  }
}
