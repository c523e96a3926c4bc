package io.nyala.storage.delta;

import io.delta.kernel.data.ColumnVector;
import io.delta.kernel.data.Row;
import io.delta.kernel.internal.actions.DeletionVectorDescriptor;
import io.delta.kernel.internal.replay.ActionWrapper;
import io.delta.kernel.internal.replay.ActionsIterator;
import io.delta.kernel.internal.replay.ActiveAddFilesIterator;
import io.delta.kernel.internal.replay.LogReplay;
import io.delta.kernel.utils.FileStatus;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.session.CancellationToken;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the data files that a part of a log adds and does not remove. The newest action on a file
 * decides. The kernel's own replay fails for paths that are not valid URIs. Used by one thread.
 */
final class FileReplay {
  private static final int DECIDED_FILE_BYTES = 600;

  /** What identifies a file in the log. */
  private record FileKey(URI path, String deletionVectorId) {
    FileKey(String path, @Nullable DeletionVectorDescriptor vector) {
      this(DeltaDirectory.toUri(path), vector == null ? "" : vector.getUniqueId());
    }
  }

  private final DeltaDirectory directory;
  private final Function<Row, LoggedFile> toFile;

  /** The files that commits have added or removed. A checkpoint names each file only once. */
  private final Set<FileKey> decided = new HashSet<>();

  /** Creates a replay in which {@code toFile} converts a row with an action that adds a file. */
  FileReplay(DeltaDirectory directory, Function<Row, LoggedFile> toFile) {
    this.directory = directory;
    this.toFile = toFile;
  }

  /**
   * Passes the data files in batches to a consumer until the consumer returns false.
   *
   * @param log commits and checkpoints, the newest first
   */
  void read(List<FileStatus> log, Predicate<List<LoggedFile>> consumer) throws IOException {
    try (ActionsIterator batches =
        new ActionsIterator(
            new LogFiles(directory).newEngine(),
            log,
            LogReplay.getAddRemoveReadSchema(true),
            LogReplay.getAddReadSchema(true),
            Optional.empty(),
            Optional.empty())) {
      boolean needsMore = true;
      while (needsMore && batches.hasNext()) {
        CancellationToken.checkThreadInterrupt();
        needsMore = consumer.test(filesOf(batches.next()));
      }
    }
  }

  /** Returns whether a commit that was read adds or removes a file. */
  boolean hasDecided(LoggedFile file) {
    return decided.contains(new FileKey(file.path(), file.deletionVector()));
  }

  private List<LoggedFile> filesOf(ActionWrapper actions) throws IOException {
    boolean isCommit = !actions.isFromCheckpoint();
    if (isCommit) {
      addRemovedFiles(actions.getColumnarBatch().getColumnVector(LogReplay.REMOVE_FILE_ORDINAL));
    }
    ColumnVector adds = actions.getColumnarBatch().getColumnVector(LogReplay.ADD_FILE_ORDINAL);
    List<LoggedFile> files = new ArrayList<>();
    try (var rows = actions.getColumnarBatch().getRows()) {
      for (int i = 0; rows.hasNext(); i++) {
        Row row = rows.next();
        if (!adds.isNullAt(i)) {
          FileKey key =
              new FileKey(
                  ActiveAddFilesIterator.getAddFilePath(adds, i),
                  ActiveAddFilesIterator.getAddFileDV(adds, i));
          if (isCommit ? decided.add(key) : !decided.contains(key)) {
            files.add(toFile.apply(row));
          }
        }
      }
    }
    if ((long) decided.size() * DECIDED_FILE_BYTES > Runtime.getRuntime().maxMemory() / 3) {
      throw directory.error(
          ErrorCode.MEMORY_LIMIT,
          "the commits since its last checkpoint name too many files for the coordinator's heap. Let Spark write a checkpoint");
    }
    return files;
  }

  private void addRemovedFiles(ColumnVector removals) {
    for (int row = 0; row < removals.getSize(); row++) {
      if (!removals.isNullAt(row)) {
        decided.add(
            new FileKey(
                ActiveAddFilesIterator.getRemoveFilePath(removals, row),
                ActiveAddFilesIterator.getRemoveFileDV(removals, row)));
      }
    }
  }
}
