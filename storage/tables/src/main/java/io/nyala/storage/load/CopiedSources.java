package io.nyala.storage.load;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.Sha256;
import io.nyala.storage.commit.log.ReplacedFile;
import io.nyala.storage.hdfs.DirectoryTraits;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.hdfs.HdfsPermissionCheck;
import io.nyala.storage.hdfs.UserFiles;
import io.nyala.storage.load.SourceFiles.SourceFile;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import org.apache.hadoop.fs.Path;

/**
 * The source files of a LOAD DATA that copies their rows and then removes them. A file is removed
 * only as it was before it was read, so rows that arrive meanwhile are not lost.
 */
public record CopiedSources(HdfsAccess hdfs, List<ReplacedFile> files) {
  private static final int REMOVAL_ATTEMPTS = 3;

  private static final String CHANGED = "the file has changed since it was read";

  /** Records the state of the files. Must run before their rows are read. */
  public static CopiedSources of(HdfsAccess hdfs, List<SourceFile> sources) {
    for (SourceFile file : sources) {
      // The length and the time of an open file do not show further rows.
      if (new DirectoryTraits(hdfs).isBeingWritten(new Path(file.path()))) {
        throw new NyalaException(
            ErrorCode.STORAGE_ERROR,
            "Cannot load the file "
                + file.path()
                + ", because it is still being written. Load it when it is closed");
      }
    }
    return new CopiedSources(
        hdfs,
        sources.stream()
            .map(
                file ->
                    currentState(hdfs, file.path()).orElseThrow(() -> changedError(file.path())))
            .toList());
  }

  private static Optional<ReplacedFile> currentState(HdfsAccess hdfs, String path) {
    return Optional.ofNullable(hdfs.statusOrNull(new Path(path))).map(ReplacedFile::of);
  }

  private static NyalaException changedError(String path) {
    return new NyalaException(
        ErrorCode.STALE_SNAPSHOT,
        "No rows were loaded, because the file "
            + path
            + " was changed or removed meanwhile; run the statement again");
  }

  /** Throws if the rows must not be committed, because a source file would have to stay. */
  public void requireUnchangedAndRemovable() {
    Map<Path, List<String>> namesByDirectory = new HashMap<>();
    for (ReplacedFile file : files) {
      if (!currentState(hdfs, file.path()).equals(Optional.of(file))) {
        throw changedError(file.path());
      }
      Path path = new Path(file.path());
      namesByDirectory
          .computeIfAbsent(path.getParent(), key -> new ArrayList<>())
          .add(path.getName());
    }
    namesByDirectory.forEach(new HdfsPermissionCheck(hdfs)::requireRemovable);
  }

  /**
   * Removes the files after the commit. They go to the trash if there is one, because the table has
   * only the values that could be read. Never throws.
   *
   * @return false if a file stays that a later call may be able to remove
   */
  public boolean remove(Consumer<String> log, Consumer<String> warnings) {
    Set<Path> trashDirectories = new HashSet<>();
    boolean isDone = true;
    for (ReplacedFile file : files) {
      Optional<String> cause = tryToRemove(file, trashDirectories, log);
      if (cause.isPresent()) {
        boolean hasChanged = cause.get().equals(CHANGED);
        isDone &= hasChanged;
        warnings.accept(
            "Cannot delete the source file "
                + file.path()
                + " after loading its rows. "
                + (hasChanged
                    ? "Remove the loaded rows from its directory yourself; otherwise the next LOAD DATA loads them again."
                    : "The server tries again once a minute.")
                + " The cause: "
                + cause.get());
      }
    }
    trashDirectories.forEach(place -> log.accept("The source files are in the trash, in " + place));
    return isDone;
  }

  /**
   * Returns why the file stays; empty if it is gone. The file first gets a hidden name, under which
   * its producer cannot replace it between the last check and the removal.
   */
  private Optional<String> tryToRemove(
      ReplacedFile file, Set<Path> trashDirectories, Consumer<String> log) {
    UserFiles userFiles = hdfs.userFiles();
    Path path = new Path(file.path());
    Path hidden =
        new Path(
            path.getParent(),
            ".nyala-loaded-" + Sha256.hex(file.path() + " " + file.modificationTime()));
    String cause = "the file system has refused";
    for (int attempt = 1; attempt <= REMOVAL_ATTEMPTS; attempt++) {
      // A refused rename must not keep the file where it would be loaded again.
      boolean mayRename = attempt < REMOVAL_ATTEMPTS && !hdfs.isObjectStore(path);
      try {
        Path held =
            hdfs.statusOrNull(hidden) != null
                    || (mayRename && isAt(file, path) && userFiles.move(path, hidden))
                ? hidden
                : path;
        if (!isAt(file, held)) {
          if (held.equals(hidden)
              && (hdfs.statusOrNull(path) != null || !userFiles.move(hidden, path))) {
            Path visible =
                new Path(path.getParent() + "/" + UUID.randomUUID() + "-" + path.getName());
            if (!userFiles.move(hidden, visible)) {
              cause = "a newer file of that name cannot be moved back from " + hidden;
              continue;
            }
          }
          return currentState(hdfs, file.path()).map(other -> CHANGED);
        }
        Optional<Path> place =
            mayRename
                ? userFiles
                    .trashDirectory(path)
                    .flatMap(
                        trash ->
                            userFiles.moveToTrash(
                                held,
                                Path.mergePaths(trash, hdfs.fileSystems().followViewFsLink(path))))
                : Optional.empty();
        place.ifPresent(moved -> trashDirectories.add(moved.getParent()));
        if (place.isEmpty()) {
          userFiles.deleteListedFile(held);
          if (attempt == REMOVAL_ATTEMPTS) {
            log.accept("The source file " + path + " was deleted without the trash: " + cause);
          }
        }
        if (hdfs.statusOrNull(held) == null) {
          return Optional.empty();
        }
      } catch (NyalaException e) {
        cause = String.valueOf(e.getMessage());
      }
    }
    return Optional.of(cause);
  }

  private boolean isAt(ReplacedFile file, Path path) {
    return currentState(hdfs, path.toString())
        .filter(
            found ->
                found.fileId() == file.fileId()
                    && found.length() == file.length()
                    && found.modificationTime() == file.modificationTime())
        .isPresent();
  }
}
