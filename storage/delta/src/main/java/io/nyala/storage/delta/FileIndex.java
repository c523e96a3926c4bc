package io.nyala.storage.delta;

import io.nyala.spi.catalog.TableStatistics;
import io.nyala.storage.cache.HeapSizes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What is kept in memory about the files of one version. If the files exceed a limit, first their
 * statistics are left out, and then the files themselves. A scan that needs the missing parts
 * replays the log.
 *
 * @param files null if they exceed the limit
 * @param hasStatistics whether the files have the statistics that the log has
 * @param bytes the estimated size in the heap
 */
record FileIndex(
    @Nullable List<LoggedFile> files, boolean hasStatistics, TableStatistics totals, long bytes) {
  /** Used by one thread. */
  static final class Builder {
    private final long maxBytes;
    private final Set<List<String>> partitions = new HashSet<>();
    private @Nullable List<LoggedFile> files = new ArrayList<>();
    private boolean hasStatistics;
    private long bytes;
    private long fileBytes;
    private long countedBytes;
    private long countedRows;

    Builder(long maxBytes, boolean hasStatistics) {
      this.hasStatistics = hasStatistics;
      this.maxBytes = maxBytes;
    }

    void add(LoggedFile file) {
      fileBytes += file.length();
      long rows = file.rows();
      if (rows >= 0) {
        countedBytes += file.length();
        countedRows +=
            Math.max(
                0,
                rows
                    - (file.deletionVector() == null ? 0 : file.deletionVector().getCardinality()));
      }
      if (files == null) {
        return;
      }
      LoggedFile kept = hasStatistics ? file : file.withoutStatistics();
      files.add(kept);
      bytes += kept.estimatedBytes();
      if (partitions.add(file.partition())) {
        bytes += HeapSizes.OBJECT_BYTES + file.partition().stream().mapToLong(HeapSizes::of).sum();
      }
      if (bytes > maxBytes && hasStatistics) {
        hasStatistics = false;
        bytes -= files.stream().mapToLong(LoggedFile::estimatedBytes).sum();
        files.replaceAll(LoggedFile::withoutStatistics);
        bytes += files.stream().mapToLong(LoggedFile::estimatedBytes).sum();
      }
      if (bytes > maxBytes) {
        files = null;
        bytes = 0;
      }
    }

    /** Files without a row count are assumed to have as many rows in a byte as the other files. */
    FileIndex build() {
      OptionalLong rows =
          countedBytes == fileBytes
              ? OptionalLong.of(countedRows)
              : countedRows <= 0 || countedBytes <= 0
                  ? OptionalLong.empty()
                  : OptionalLong.of((long) ((double) countedRows / countedBytes * fileBytes));
      return new FileIndex(
          files == null ? null : List.copyOf(files),
          hasStatistics,
          new TableStatistics(rows, OptionalLong.of(fileBytes), Map.of()),
          bytes);
    }
  }
}
