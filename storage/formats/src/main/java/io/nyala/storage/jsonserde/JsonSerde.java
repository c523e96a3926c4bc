package io.nyala.storage.jsonserde;

import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.format.SerdeClasses;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The JSON SerDes of third parties that Nyala implements, and their properties. */
public enum JsonSerde {
  /** The property {@code paths} has no effect here; crawlers of AWS Glue set it. */
  OPENX(
      "mapping.*, ignore.malformed.json, dots.in.keys, case.insensitive, explicit.null,"
          + " use.null.for.invalid.data, paths"),
  AMAZON("paths"),
  CLOUDERA(""),
  CONTRIB("rename_columns"),
  PROOFPOINT("errors.ignore");

  private final String ownProperties;

  JsonSerde(String ownProperties) {
    this.ownProperties = ownProperties;
  }

  /** Returns the SerDe of a format; empty for all other SerDes, including those of Hive. */
  public static Optional<JsonSerde> of(StorageFormat format) {
    return Optional.ofNullable(
        switch (format.serdeLibrary()) {
          case SerdeClasses.OPENX_JSON_SERDE -> OPENX;
          case SerdeClasses.AMAZON_JSON_SERDE -> AMAZON;
          case SerdeClasses.CLOUDERA_JSON_SERDE -> CLOUDERA;
          case SerdeClasses.CONTRIB_JSON_SERDE -> CONTRIB;
          case SerdeClasses.PROOFPOINT_JSON_SERDE -> PROOFPOINT;
          default -> null;
        });
  }

  /**
   * Checks the SerDe properties of a format with one of these SerDes. Their forks have further
   * properties, and to ignore such a property would change the rows.
   *
   * @param format a format that is not merged with the table properties
   * @param isOfHive tests for the properties that the reader of lines follows, or that another
   *     SerDe may have left behind
   * @throws NyalaException NOT_SUPPORTED for an unknown property or an invalid path
   */
  public static void requireKnownProperties(StorageFormat format, Predicate<String> isOfHive) {
    Optional<JsonSerde> serde = of(format);
    if (serde.isEmpty()) {
      return;
    }
    for (Map.Entry<String, String> property : new TreeMap<>(format.serdeProperties()).entrySet()) {
      if (!isOfHive.test(property.getKey())
          && !serde.get().knows(property.getKey(), property.getValue())) {
        String known = serde.get().ownProperties;
        throw new NyalaException(
            ErrorCode.NOT_SUPPORTED,
            "The SerDe property '"
                + property.getKey()
                + "' of "
                + format.serdeLibrary()
                + " is not supported. Remove the property"
                + (known.isEmpty() ? "" : ". Nyala knows " + known));
      }
    }
    var unused = new JsonColumnMapping(serde.get(), format, Map.of());
  }

  private boolean knows(String key, String value) {
    return StorageFormat.isPathKey(key)
        || List.of(ownProperties.split(", ")).contains(key)
        || (this == OPENX && key.startsWith(JsonColumnMapping.MAPPING_PREFIX))
        || (this == CONTRIB && value.startsWith("$"));
  }

  /** Returns whether lines may have single quotes, bare words and the like, as for org.json. */
  boolean hasLenientSyntax() {
    return this == OPENX || this == CONTRIB;
  }

  /** Returns whether a line that is not JSON is a row of NULLs instead of an error. */
  boolean ignoresMalformedLines(Map<String, String> properties) {
    return switch (this) {
      case OPENX -> Boolean.parseBoolean(properties.get("ignore.malformed.json"));
      case PROOFPOINT -> Boolean.parseBoolean(properties.get("errors.ignore"));
      case CONTRIB -> true;
      case AMAZON, CLOUDERA -> false;
    };
  }

  /** Returns what a user can do about lines that are not JSON. */
  String adviceForMalformedLines() {
    return switch (this) {
      case OPENX -> ". To read such lines as NULLs, set 'ignore.malformed.json'='true'";
      case PROOFPOINT -> ". To read such lines as NULLs, set 'errors.ignore'='true'";
      default -> "";
    };
  }
}
