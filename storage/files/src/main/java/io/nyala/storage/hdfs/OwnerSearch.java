package io.nyala.storage.hdfs;

import io.nyala.spi.catalog.TableName;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.hadoop.fs.Path;

/** Tells {@link UserFiles} who owns what in a directory. Thread-safe; blocks. */
@FunctionalInterface
public interface OwnerSearch {
  /**
   * Returns the owners at or inside each directory, and leaves out directories without any. An
   * owner's location begins with the given directory, even if the catalog uses another name for it.
   *
   * @param hdfs lists the directories if the catalog leaves a doubt
   * @param isOwn accepts the owners to leave out
   * @param needsSharers whether the newest owners of files that look like the caller's own must be
   *     found too. Without the notification log, that takes a load of the whole catalog
   * @throws io.nyala.spi.error.NyalaException if the owners cannot be determined
   */
  Map<Path, List<DirectoryOwner>> find(
      HdfsAccess hdfs,
      Collection<Path> directories,
      Predicate<DirectoryOwner> isOwn,
      boolean needsSharers);

  /**
   * Checks that every other table with exactly one of the directories shares it on purpose.
   *
   * @param table the table whose files are to be replaced; empty for INSERT OVERWRITE DIRECTORY
   * @param oldestFileMillis the earliest modification time of these files
   * @param action completes "Cannot …"
   */
  default void requireSharedOnPurpose(
      HdfsAccess hdfs,
      Optional<TableName> table,
      Collection<Path> directories,
      long oldestFileMillis,
      String action) {}
}
