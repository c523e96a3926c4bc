package io.nyala.storage.delta;

import static java.util.Objects.requireNonNull;

import io.delta.kernel.data.ColumnVector;
import io.delta.kernel.data.ColumnarBatch;
import io.delta.kernel.data.Row;
import io.delta.kernel.engine.JsonHandler;
import io.delta.kernel.internal.actions.DeletionVectorDescriptor;
import io.delta.kernel.internal.replay.ActiveAddFilesIterator;
import io.delta.kernel.internal.replay.LogReplay;
import io.delta.kernel.internal.util.Utils;
import io.delta.kernel.utils.FileStatus;
import io.nyala.spi.session.CancellationToken;
import io.nyala.storage.cache.HeapSizes;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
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

  /** What identifies a file in the log. */
  private record FileKey(URI path, String deletionVectorId) {
    FileKey(String path, @Nullable DeletionVectorDescriptor vector) {
      this(URI.create(path), vector == null ? "" : vector.getUniqueId());
    }
  }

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

  /**
   * Reads the commits, and returns the new index. The newest action on a file decides.
   *
   * @param toFile converts a row with an action that adds a file
   */
  FileIndex apply(DeltaDirectory directory, Function<Row, LoggedFile> toFile, long maxBytes)
      throws IOException {
    FileIndex.Builder builder = new FileIndex.Builder(maxBytes, earlier.hasStatistics());
    Set<FileKey> decided = new HashSet<>();
    JsonHandler json = new LogFiles(directory).newEngine().getJsonHandler();
    for (FileStatus commit : commits) {
      try (var batches =
          json.readJsonFiles(
              Utils.singletonCloseableIterator(commit),
              LogReplay.getAddRemoveReadSchema(true),
              Optional.empty())) {
        while (batches.hasNext()) {
          CancellationToken.checkThreadInterrupt();
          ColumnarBatch batch = batches.next();
          addRemovedFiles(batch.getColumnVector(LogReplay.REMOVE_FILE_ORDINAL), decided);
          try (var rows = batch.getRows()) {
            rows.forEachRemaining(
                row -> {
                  LoggedFile file =
                      row.isNullAt(LogReplay.ADD_FILE_ORDINAL) ? null : toFile.apply(row);
                  if (file != null
                      && decided.add(new FileKey(file.path(), file.deletionVector()))) {
                    builder.add(file);
                  }
                });
          }
        }
      }
    }
    for (LoggedFile file : requireNonNull(earlier.files())) {
      if (!decided.contains(new FileKey(file.path(), file.deletionVector()))) {
        builder.add(file);
      }
    }
    return builder.build();
  }

  private static void addRemovedFiles(ColumnVector removals, Set<FileKey> files) {
    for (int row = 0; row < removals.getSize(); row++) {
      if (!removals.isNullAt(row)) {
        files.add(
            new FileKey(
                ActiveAddFilesIterator.getRemoveFilePath(removals, row),
                ActiveAddFilesIterator.getRemoveFileDV(removals, row)));
      }
    }
  }
}
