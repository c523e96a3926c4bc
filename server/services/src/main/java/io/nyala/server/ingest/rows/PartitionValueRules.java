package io.nyala.server.ingest.rows;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.storage.partition.PartitionNames;

/**
 * Refuses values that the directory name of a partition cannot hold. An INSERT would turn the empty
 * string and the name of the default partition into NULL. A value that is too long would cause a
 * storage error. Clients that post rows over HTTP treat a storage error as temporary, and would
 * retry forever.
 */
final class PartitionValueRules {
  /** The default of HDFS's {@code dfs.namenode.fs-limits.max-component-length}. */
  private static final int MAX_DIRECTORY_NAME_BYTES = 255;

  /**
   * The maximum number of bytes that one char takes in a path, whether it is encoded in UTF-8 or
   * escaped like {@code %2F}.
   */
  private static final int MAX_BYTES_PER_CHAR = 3;

  private final int maxValueBytes;

  PartitionValueRules(TableSnapshot table) {
    this.maxValueBytes =
        MAX_DIRECTORY_NAME_BYTES
            - table.partitionColumns().stream()
                .mapToInt(column -> escapedBytes(column.name()) + "=".length())
                .max()
                .orElse(0);
  }

  /** Refuses a partition value that a query would not read back unchanged. */
  void check(String value) {
    if (value.isEmpty() || value.equals(PartitionNames.DEFAULT_PARTITION)) {
      throw BatchRefusal.invalid(
          "a partition value cannot be the empty string or "
              + PartitionNames.DEFAULT_PARTITION
              + ". Send null or a different value");
    }
    if (value.length() > maxValueBytes / MAX_BYTES_PER_CHAR
        && escapedBytes(value) > maxValueBytes) {
      throw BatchRefusal.invalid(
          "%s is too long for the name of a partition's directory. Send at most %s bytes"
              .formatted(BatchRefusal.quote(value), maxValueBytes));
    }
  }

  private static int escapedBytes(String text) {
    return PartitionNames.escape(text).getBytes(UTF_8).length;
  }
}
