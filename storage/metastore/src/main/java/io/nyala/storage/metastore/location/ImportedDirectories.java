package io.nyala.storage.metastore.location;

import io.nyala.spi.catalog.TableSnapshot;
import java.util.Map;
import java.util.Set;

/** Finds the directories whose files an Iceberg table has taken over. Thread-safe; blocks. */
@FunctionalInterface
public interface ImportedDirectories {
  /** Where statements are refused, because unreadable manifests may name further directories. */
  enum Doubt {
    /** All manifests were read. */
    NONE,
    /** The file system has recently begun to fail. */
    EVERYWHERE,
    /**
     * The table has recently been damaged or closed. Its owner must not stop other teams that way.
     */
    IN_DATABASE,
    /** The failure lasts, and only the known directories are protected. */
    EXPIRED
  }

  /** The known directories of one table. */
  record Imports(Set<String> directories, Doubt doubt) {}

  /**
   * Returns the directories of a table that {@link #mayHaveImports}, except for usual partitions
   * and Iceberg's own layout. If the manifests are unreadable, the result has the table's location,
   * which stands for all of its subdirectories.
   */
  Imports of(TableSnapshot table);

  /** Conversions and Spark's add_files store a name mapping, because the files lack field ids. */
  static boolean mayHaveImports(Map<String, String> parameters) {
    return parameters.containsKey("metadata_location")
        && (parameters.containsKey("schema.name-mapping.default")
            || parameters.containsKey("migrated"));
  }
}
