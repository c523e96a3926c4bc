package io.nyala.storage.metastore.model;

import java.util.List;

/**
 * Recognizes table parameters that change how files are read. For example, {@code
 * parquet.column.index.access} matches table columns to file columns by position instead of by
 * name.
 */
public final class ReadAffectingParameters {
  /**
   * Every parameter whose name has one of these prefixes is assumed to change how files are read,
   * even if Hive does not define the parameter.
   */
  private static final List<String> PREFIXES =
      List.of("skip.", "orc.", "parquet.", "avro.", "serialization.", "timestamp.");

  private ReadAffectingParameters() {}

  /** Returns whether a parameter changes how files are read. */
  public static boolean affectsReadingOfFiles(String name) {
    return PREFIXES.stream().anyMatch(name::startsWith)
        || HiveProperty.find(name).map(HiveProperty::affectsReading).orElse(false);
  }
}
