package io.nyala.storage.commit;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.catalog.TableKind;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;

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
    return new TableSnapshot(
        pseudoTableName(location),
        TableKind.EXTERNAL_TABLE,
        "",
        location,
        storage,
        columns,
        List.of(),
        Optional.empty(),
        Map.of(),
        Optional.empty(),
        0);
  }

  /** Returns the table name that stands for a directory in locks and commit records. */
  public static TableName pseudoTableName(String location) {
    return new TableName(PSEUDO_DATABASE_NAME, digest(location));
  }

  public static boolean isDirectoryTarget(TableName name) {
    return name.database().equals(PSEUDO_DATABASE_NAME);
  }

  /**
   * Returns a digest of the path. The path itself cannot serve as the table name, because the
   * metastore limits the length of table names in locks.
   */
  private static String digest(String location) {
    try {
      byte[] digest =
          MessageDigest.getInstance("SHA-256").digest(location.getBytes(StandardCharsets.UTF_8));
      return HexFormat.of().formatHex(digest);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }
}
