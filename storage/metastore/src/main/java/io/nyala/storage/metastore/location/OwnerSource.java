package io.nyala.storage.metastore.location;

import io.nyala.spi.catalog.TableName;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;

/** Where a {@link LocationIndex} loads its entries. Thread-safe; blocks. */
public interface OwnerSource {
  /** Returns the names of all databases, and the directories of all tables, with few calls. */
  OwnerMap listDirectories();

  /** Like {@link #listDirectories}, but may leave out directories that are costly to find. */
  default OwnerMap listNames() {
    return listDirectories();
  }

  /**
   * Returns at least the objects that are new, are gone, or were altered within the given time.
   * Returns empty if {@link #listDirectories} should be used instead.
   */
  default Optional<Set<TableName>> listChanges(Set<TableName> known, Duration within) {
    return Optional.empty();
  }

  /**
   * Adds everything that the named tables and databases own.
   *
   * @return the number of calls that it took
   */
  int loadDetails(Collection<TableName> names, OwnerMap into);

  /** Returns the names of all Iceberg tables, or empty if only a complete load finds them. */
  default Optional<Set<TableName>> listIcebergTables() {
    return Optional.empty();
  }

  /** Connects the reader of manifests, which {@link #loadDetails} then asks. */
  default void useImports(ImportedDirectories imports) {}
}
