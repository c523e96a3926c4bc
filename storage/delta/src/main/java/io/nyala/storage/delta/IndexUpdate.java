package io.nyala.storage.delta;

import static java.util.Objects.requireNonNull;

import io.delta.kernel.utils.FileStatus;
import io.nyala.storage.cache.HeapSizes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Derives the index of a version from the index of an earlier version, so that a new commit does
 * not cost a replay of the checkpoint.
 *
 * @param earlier an index that has its files
 * @param commits the commits after the earlier version, the newest first
 */
record IndexUpdate(FileIndex earlier, List<FileStatus> commits) {
  /** Beyond these limits, a replay from the checkpoint is likely to be cheaper. */
  private static final int MAX_COMMITS = 100;

  private static final long MAX_COMMIT_BYTES = 16 << 20;

  /** Returns this update with later commits, the newest first; null if it becomes too large. */
  @Nullable IndexUpdate plus(List<FileStatus> later) {
    List<FileStatus> all = new ArrayList<>(later);
    all.addAll(commits);
    return all.size() > MAX_COMMITS
            || all.stream().mapToLong(FileStatus::getSize).sum() > MAX_COMMIT_BYTES
        ? null
        : new IndexUpdate(earlier, List.copyOf(all));
  }

  long estimatedBytes() {
    return earlier.bytes()
        + commits.stream()
            .mapToLong(commit -> HeapSizes.OBJECT_BYTES + HeapSizes.of(commit.getPath()))
            .sum();
  }

  /** Reads the commits, and returns the new index. */
  FileIndex apply(FileReplay replay, long maxBytes) throws IOException {
    FileIndex.Builder builder = new FileIndex.Builder(maxBytes, earlier.hasStatistics());
    replay.read(
        commits,
        files -> {
          files.forEach(builder::add);
          return true;
        });
    requireNonNull(earlier.files()).stream()
        .filter(file -> !replay.hasDecided(file))
        .forEach(builder::add);
    return builder.build();
  }
}
