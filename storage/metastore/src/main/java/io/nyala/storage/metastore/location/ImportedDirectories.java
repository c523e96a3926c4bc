package io.nyala.storage.metastore.location;

import io.nyala.spi.catalog.TableSnapshot;
import java.util.Map;
import java.util.Set;

/** Finds the directories whose files an Iceberg table has taken over. Thread-safe; blocks. */
@FunctionalInterface
public interface ImportedDirectories {
  /**
   * Returns the directories of a table that {@link #mayHaveImports}, except for usual partitions
   * and Iceberg's own layout. If the manifests are unreadable, the result has the table's location,
   * which stands for all of its subdirectories.
   */
  Set<String> of(TableSnapshot table);

  /** Conversions and Spark's add_files store a name mapping, because the files lack field ids. */
  static boolean mayHaveImports(Map<String, String> parameters) {
    return parameters.containsKey("metadata_location")
        && (parameters.containsKey("schema.name-mapping.default")
            || parameters.containsKey("migrated"));
  }
}
