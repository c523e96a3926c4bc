package io.nyala.storage.iceberg;

import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableTags;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.apache.iceberg.TableProperties;

/** Decides which properties of an Iceberg table a statement may set, and to which values. */
public final class IcebergProperties {
  /** The name of the table property that sets the format of new data files. */
  public static final String FILE_FORMAT_PROPERTY = TableProperties.DEFAULT_FILE_FORMAT;

  public static final String FORMAT_VERSION_PROPERTY = TableProperties.FORMAT_VERSION;

  /**
   * The property that holds the table's write marks: key-value pairs, such as Kafka offsets, that
   * are committed atomically with the rows of a write. The property is never copied to the
   * metastore.
   */
  public static final String WRITE_MARKS_PROPERTY = "nyala.marks";

  /**
   * The lower-case names of the properties that statements may not change. The first of them,
   * {@link #WRITE_MARKS_PROPERTY}, holds the write marks. The others control which files or columns
   * are read, where files are written, or which classes and encryption keys other engines load.
   */
  private static final Set<String> PROTECTED_NAMES =
      Set.of(
          WRITE_MARKS_PROPERTY,
          "location",
          "name",
          "io-impl",
          "metadata_hash",
          "write.data.path",
          "write.metadata.path",
          "write.folder-storage.path",
          "write.object-storage.path",
          "write.location-provider.impl",
          "schema.name-mapping.default");

  private static final List<String> PROTECTED_PREFIXES =
      List.of("encryption.", "iceberg.catalog", "iceberg.mr.");

  private static final List<String> ROW_LEVEL_OPERATION_MODES =
      List.of("copy-on-write", "merge-on-read");
  private static final List<String> BOOLEAN_VALUES = List.of("true", "false");

  /** Maps each property that has a fixed set of values to these values, in lower case. */
  private static final Map<String, List<String>> PERMITTED_VALUES =
      Map.of(
          FORMAT_VERSION_PROPERTY,
          List.of("1", "2", "3"),
          FILE_FORMAT_PROPERTY,
          List.of("parquet", "orc", "avro"),
          TableProperties.DELETE_MODE,
          ROW_LEVEL_OPERATION_MODES,
          TableProperties.UPDATE_MODE,
          ROW_LEVEL_OPERATION_MODES,
          TableProperties.MERGE_MODE,
          ROW_LEVEL_OPERATION_MODES,
          TableProperties.METADATA_COMPRESSION,
          List.of("none", "gzip"),
          TableProperties.HIVE_LOCK_ENABLED,
          BOOLEAN_VALUES,
          TableProperties.GC_ENABLED,
          BOOLEAN_VALUES,
          MetastoreEntry.PURGE_PARAMETER,
          BOOLEAN_VALUES);

  /**
   * Prefixes of the properties that Iceberg parses as numbers during a commit. A non-numeric value
   * would make every later commit fail, including the commit that corrects the value.
   */
  private static final List<String> NUMERIC_PREFIXES =
      List.of(
          "commit.retry.",
          "commit.status-check.",
          "history.expire.",
          TableProperties.METADATA_PREVIOUS_VERSIONS_MAX);

  private IcebergProperties() {}

  /** Returns whether a statement may set or remove a property. */
  public static boolean isSettable(String name) {
    String lowerCase = name.toLowerCase(Locale.ROOT);
    if (TableTags.isTagParameter(name) || name.equals(FORMAT_VERSION_PROPERTY)) {
      return true;
    }
    return !MetastoreEntry.isMetastoreOnlyParameter(name)
        && !TableProperties.RESERVED_PROPERTIES.contains(lowerCase)
        && !PROTECTED_NAMES.contains(lowerCase)
        && PROTECTED_PREFIXES.stream().noneMatch(lowerCase::startsWith);
  }

  /**
   * Checks the names of properties that a statement sets or removes.
   *
   * @throws NyalaException NOT_SUPPORTED if statements may not change one of the properties
   */
  public static void requireSettable(TableName table, Collection<String> names) {
    for (String name : names) {
      if (!isSettable(name)) {
        throw new NyalaException(
            ErrorCode.NOT_SUPPORTED,
            "Changing the property '"
                + name
                + "' is not supported for the Iceberg table "
                + table
                + ": the property describes the table's state or decides which files are used."
                + " Remove the property from the statement");
      }
    }
  }

  /**
   * Checks the names and values of properties that a statement sets.
   *
   * @throws NyalaException NOT_SUPPORTED if statements may not change one of the properties;
   *     SEMANTIC_ERROR for an invalid value
   */
  public static void requireValid(TableName table, Map<String, String> properties) {
    requireSettable(table, properties.keySet());
    properties.forEach(
        (name, value) -> {
          List<String> permitted = PERMITTED_VALUES.get(name);
          if (permitted != null && !permitted.contains(value.toLowerCase(Locale.ROOT))) {
            throw invalidValueError(table, name, value, "one of " + String.join(", ", permitted));
          }
          // Iceberg parses the "-age-ms" properties as long and the other numeric properties as
          // int.
          String number = name.endsWith("-age-ms") ? "[0-9]{1,18}" : "[0-9]{1,9}";
          if (NUMERIC_PREFIXES.stream().anyMatch(name::startsWith) && !value.matches(number)) {
            throw invalidValueError(table, name, value, "a whole number");
          }
        });
  }

  private static NyalaException invalidValueError(
      TableName table, String name, String value, String expected) {
    return new NyalaException(
        ErrorCode.SEMANTIC_ERROR,
        "The Iceberg table "
            + table
            + " cannot have '"
            + name
            + "'='"
            + value
            + "'; use "
            + expected);
  }
}
