package io.nyala.storage.commit.log;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;

/**
 * Finds files in the commit directory that no writer uses any more, such as the temporary file of a
 * dead coordinator. A file counts as abandoned once directory listings have shown it unchanged for
 * {@link #MINIMUM_AGE}.
 *
 * <p>The age is measured with this process's monotonic clock. The file's modification time cannot
 * tell the age, because the NameNode's clock may differ from the local clock. Thread-safe.
 */
final class AbandonedFileDetector {
  static final Duration MINIMUM_AGE = Duration.ofSeconds(30);

  private record FileVersion(Path path, long modificationTime) {}

  private final LongSupplier nanoClock;
  private Map<FileVersion, Long> firstListedNanos = Map.of();

  AbandonedFileDetector(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /**
   * Returns the files that earlier calls have seen unchanged for {@link #MINIMUM_AGE}. Pass a
   * complete, current listing: the age of a file that is left out starts again.
   */
  synchronized List<FileStatus> findAbandoned(List<FileStatus> files) {
    long now = nanoClock.getAsLong();
    Map<FileVersion, Long> listed = new HashMap<>();
    List<FileStatus> abandoned = new ArrayList<>();
    for (FileStatus file : files) {
      FileVersion version = new FileVersion(file.getPath(), file.getModificationTime());
      long firstListed = firstListedNanos.getOrDefault(version, now);
      listed.put(version, firstListed);
      if (now - firstListed >= MINIMUM_AGE.toNanos()) {
        abandoned.add(file);
      }
    }
    firstListedNanos = listed;
    return abandoned;
  }
}
