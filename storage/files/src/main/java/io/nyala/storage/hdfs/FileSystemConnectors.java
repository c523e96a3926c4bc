package io.nyala.storage.hdfs;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.filesystem.FileSystemKind;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.apache.hadoop.fs.LocatedFileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RemoteIterator;
import org.apache.hadoop.fs.UnsupportedFileSystemException;
import org.apache.hadoop.util.functional.RemoteIterators;

/**
 * Handles errors and quirks of Hadoop connectors, the optional libraries that give access to file
 * systems such as S3 and Azure.
 */
final class FileSystemConnectors {
  private FileSystemConnectors() {}

  /**
   * Returns an error with installation instructions if a path could not be opened because its
   * connector is not installed. Returns empty if the failure has another cause.
   */
  static Optional<NyalaException> notInstalledError(Path path, Throwable failure) {
    boolean isMissing = false;
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      isMissing |=
          cause instanceof ClassNotFoundException
              || cause instanceof UnsupportedFileSystemException;
    }
    Optional<String> addOn =
        isMissing ? FileSystemKind.of(path).requiredAddOnName() : Optional.empty();
    return addOn.map(
        name ->
            new NyalaException(
                ErrorCode.INVALID_CONFIGURATION,
                "The connector for "
                    + path.toUri().getScheme()
                    + ":// paths is not installed ("
                    + HdfsAccess.firstLineOfMessage(failure)
                    + "). Run 'nyala add "
                    + name
                    + "' on every coordinator and executor, and restart them",
                failure));
  }

  /**
   * Removes repeated entries from a listing. In an Azure account without a hierarchical namespace,
   * a directory can be listed twice: as an empty marker object and as the common prefix of its
   * files. The Azure connector (ABFS) merges the two entries only if they are on the same page of
   * the listing.
   */
  static RemoteIterator<LocatedFileStatus> withoutDuplicates(
      RemoteIterator<LocatedFileStatus> entries) {
    Set<String> names = new HashSet<>();
    return RemoteIterators.filteringRemoteIterator(
        entries, entry -> names.add(entry.getPath().getName()));
  }
}
