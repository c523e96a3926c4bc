package io.nyala.storage.iceberg;

import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.config.StorageConfig;
import io.nyala.storage.filesystem.MountTable;
import io.nyala.storage.hdfs.Locations;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directories that are permitted to contain the files of one Iceberg table. Iceberg metadata
 * can refer to any path. Without this restriction, a user with write access to one table's
 * directory could read every file that the server can read.
 *
 * <p>A user with such write access can also forge the metadata, so the permitted directories are
 * never taken from the metadata. Nor are they taken from metastore parameters that Iceberg copies
 * from the metadata, such as {@code write.data.path}.
 *
 * @param directories the normalized paths of the directories, each with a slash at the end
 * @param excludedDirectories the normalized paths of forbidden directories. Files in these
 *     directories are refused even if one of {@code directories} contains them
 * @param pathNormalizer normalizes paths, so that they can be compared
 */
record PermittedDirectories(
    TableName table,
    List<String> directories,
    List<String> excludedDirectories,
    Locations pathNormalizer) {
  private static final Logger LOG = LoggerFactory.getLogger(PermittedDirectories.class);

  /**
   * Returns the permitted directories of a table: its location and the shared directories.
   *
   * @param sharedDirectories directories in which every table may have files
   * @param excludedDirectories directories in which this table must not have files
   */
  static PermittedDirectories of(
      TableName table,
      String location,
      List<String> sharedDirectories,
      List<String> excludedDirectories,
      Locations locations) {
    List<String> candidates = new ArrayList<>(sharedDirectories);
    candidates.add(location);
    return new PermittedDirectories(
        table,
        candidates.stream()
            .flatMap(directory -> tryNormalize(directory, locations).stream())
            .map(MountTable::withSlash)
            .toList(),
        excludedDirectories.stream()
            .flatMap(directory -> locations.namesAtAndBelow(directory).stream())
            .map(MountTable::withSlash)
            .toList(),
        locations);
  }

  private static Optional<String> tryNormalize(String location, Locations locations) {
    try {
      return Optional.of(locations.normalizeStoredLocation(location));
    } catch (NyalaException e) {
      return Optional.empty();
    }
  }

  /**
   * Checks that a path from the metadata is in a permitted directory, and returns it normalized.
   * Callers must open only the returned path.
   *
   * @throws NyalaException ACCESS_DENIED if the file is outside of the directories
   */
  String requirePermitted(String path) {
    String normalized;
    try {
      normalized = pathNormalizer.normalizeStoredLocation(path);
    } catch (NyalaException e) {
      throw fileNotPermittedError(e.getMessage());
    }
    for (String excluded : excludedDirectories) {
      if (normalized.startsWith(excluded)) {
        LOG.warn("Refused a file of the Iceberg table {}: {}", table, normalized);
        throw new NyalaException(
            ErrorCode.ACCESS_DENIED,
            "The Iceberg table "
                + table
                + " names a file in a directory of an Iceberg REST catalog; the server's log has"
                + " its path. Do not store tables of the metastore in that directory");
      }
    }
    for (String directory : directories) {
      if (normalized.startsWith(directory)) {
        return normalized;
      }
    }
    throw fileNotPermittedError(normalized);
  }

  /**
   * Returns the error for a file outside the permitted directories. The path is written to the log
   * but left out of the error message, because a path can contain values of masked partition
   * columns.
   */
  private NyalaException fileNotPermittedError(String detail) {
    LOG.warn(
        "Refused access to a file of the Iceberg table {}, because the file is not in a permitted"
            + " directory: {}",
        table,
        detail);
    return new NyalaException(
        ErrorCode.ACCESS_DENIED,
        "The Iceberg table "
            + table
            + " refers to a file outside of the table's directories; the server's log has the"
            + " file's path. Move"
            + " the file, or ask an administrator to add its directory to "
            + StorageConfig.ICEBERG_DIRECTORIES_KEY_NAME);
  }
}
