package io.nyala.storage.commit;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.security.Sha256;
import java.util.List;
import java.util.Map;

/**
 * Represents the target of INSERT OVERWRITE DIRECTORY as a table. Locks and commit records identify
 * the directory by a pseudo table name, which is derived from its path. The database part of that
 * name is not a valid database name, so the directory is never mistaken for a table.
 */
public final class DirectoryTarget {
  private static final String PSEUDO_DATABASE_NAME = "/directory";

  private DirectoryTarget() {}

  /**
   * Returns a table snapshot that represents a directory.
   *
   * @param location the directory's path, in the form that {@code Locations.normalize} returns
   */
  public static TableSnapshot asTableSnapshot(
      String location, StorageFormat storage, List<Column> columns) {
    return TableSnapshot.ofFiles(pseudoTableName(location), location, storage, columns, Map.of());
  }

  /** Returns the table name that stands for a directory in locks and commit records. */
  public static TableName pseudoTableName(String location) {
    // The path itself cannot be the name: the metastore limits the length of table names in locks.
    return new TableName(PSEUDO_DATABASE_NAME, Sha256.hex(location));
  }

  public static boolean isDirectoryTarget(TableName name) {
    return name.database().equals(PSEUDO_DATABASE_NAME);
  }
}
