package io.nyala.storage.hdfs;

import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.CancellationToken;
import io.nyala.storage.filesystem.MountTable;
import io.nyala.storage.hdfs.OwnerSearch.Certainty;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.hadoop.fs.CommonConfigurationKeysPublic;
import org.apache.hadoop.fs.FileAlreadyExistsException;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Options;
import org.apache.hadoop.fs.ParentNotDirectoryException;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.hdfs.DistributedFileSystem;
import org.apache.hadoop.security.AccessControlException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes and moves the files of users, and approves what the metastore is asked to delete or move.
 * No other class may do so. It acts as the user of its {@link HdfsAccess}.
 *
 * <p>A parameter {@code isOwn} accepts the owners that the statement removes or changes. The files
 * of all other owners stay. Only coordinators know the owners. Thread-safe; blocks.
 */
public final class UserFiles {
  /** The paths below an Iceberg or transactional table in which its format keeps files. */
  public static final Pattern FORMAT_DIRECTORY =
      Pattern.compile(
          "(/metadata|/data(/[^/=]+=[^/]*)*|(/[^/=]+=[^/]*)*/(base|delta|delete_delta)_[-\\d_v]+)$");

  private static final Logger LOG = LoggerFactory.getLogger(UserFiles.class);
  private static final FsPermission TRASH_PERMISSION = new FsPermission("700");

  private final HdfsAccess hdfs;
  private final OwnerSearch owners;

  UserFiles(HdfsAccess hdfs, OwnerSearch owners) {
    this.hdfs = hdfs;
    this.owners = owners;
  }

  /**
   * Returns the other owners at or inside the directories.
   *
   * @throws NyalaException if the owners cannot be determined
   */
  public List<DirectoryOwner> otherOwners(
      Collection<Path> directories, Predicate<DirectoryOwner> isOwn) {
    return find(directories, isOwn, Certainty.INNER, /* mayWait= */ false).values().stream()
        .flatMap(List::stream)
        .toList();
  }

  /** Like {@link #otherOwners}, by directory, for statements that take a directory away. */
  public Map<Path, List<DirectoryOwner>> otherOwnersAndSharers(
      Collection<Path> directories, Predicate<DirectoryOwner> isOwn) {
    return find(directories, isOwn, Certainty.SHARERS, /* mayWait= */ false);
  }

  /** See {@link OwnerSearch#find}. */
  public Map<Path, List<DirectoryOwner>> find(
      Collection<Path> directories,
      Predicate<DirectoryOwner> isOwn,
      Certainty certainty,
      boolean mayWait) {
    // A property that names a directory as a schema must not protect that directory.
    return directories.isEmpty()
        ? Map.of()
        : owners.find(
            hdfs,
            directories,
            isOwn.or(owner ->
                owner.kind() == DirectoryOwner.Kind.SCHEMA_FILE && !isFile(owner.location())),
            certainty,
            mayWait);
  }

  private boolean isFile(String location) {
    FileStatus status = hdfs.statusOrNull(new Path(location));
    return status != null && status.isFile();
  }

  /** Returns whether it is certain that the directories hold nothing of other owners. */
  public boolean isExclusive(Collection<Path> directories, Predicate<DirectoryOwner> isOwn) {
    try {
      return otherOwnersAndSharers(directories, isOwn).isEmpty();
    } catch (NyalaException e) {
      LOG.warn("Cannot determine the owners of directories: {}", e.getMessage());
      return false;
    }
  }

  /**
   * Checks that the directories hold nothing of other owners.
   *
   * @param action completes "Cannot …"
   * @throws NyalaException NOT_SUPPORTED, or the reason why the owners cannot be determined
   */
  public void requireExclusive(
      Collection<Path> directories, Predicate<DirectoryOwner> isOwn, String action) {
    if (!find(directories, isOwn, Certainty.SHARERS, /* mayWait= */ true).isEmpty()) {
      throw otherOwnerError(action);
    }
  }

  /**
   * Asks the NameNode whether the user could remove a directory, and changes nothing. For a move to
   * the trash, the NameNode checks safe mode, the permissions of the whole tree, protected
   * directories and snapshots before it notices that source and target are equal. Other file
   * systems are not asked.
   *
   * @throws NyalaException ACCESS_DENIED or STORAGE_ERROR
   */
  public void requireRemovable(Path directory) {
    Path target = hdfs.fileSystems().followViewFsLink(directory);
    FileSystem files = hdfs.fileSystem(target);
    try {
      if (files instanceof UserFileSystem ofUser) {
        ofUser.rehearseRemoval(target);
      } else {
        rehearseRemoval(files, target);
      }
    } catch (FileAlreadyExistsException | FileNotFoundException e) {
      // All checks have passed, or there is nothing to remove.
    } catch (IOException e) {
      throw HdfsAccess.storageError("remove", directory, e);
    }
  }

  static void rehearseRemoval(FileSystem files, Path path) throws IOException {
    if (files instanceof DistributedFileSystem nameNode) {
      nameNode.rename(path, path, Options.Rename.TO_TRASH);
    }
  }

  /**
   * Checks that files which were listed in directories may be replaced. An owner of exactly such a
   * directory is left to {@link #requireSharedOnPurpose}.
   *
   * @param action completes "Cannot …"
   * @throws NyalaException see {@link #requireExclusive}
   */
  public void requireReplaceable(
      Map<Path, List<Path>> filesByDirectory, Predicate<DirectoryOwner> isOwn, String action) {
    // Most directories are flat, and can have no inner owner.
    List<Path> nested =
        filesByDirectory.keySet().stream()
            .filter(directory ->
                filesByDirectory.get(directory).stream()
                    .anyMatch(file ->
                        file.depth() > directory.depth() + 1 || file.getName().endsWith(".avsc")))
            .toList();
    List<Path> likeFormats =
        nested.stream()
            .flatMap(directory -> filesByDirectory.get(directory).stream())
            .map(Path::getParent)
            .distinct()
            .filter(parent -> FORMAT_DIRECTORY.matcher(parent.toString()).find())
            .toList();
    Map<Path, List<DirectoryOwner>> inner =
        find(nested, isOwn, Certainty.INNER, /* mayWait= */ true);
    if (find(likeFormats, isOwn, Certainty.KNOWN, /* mayWait= */ false).values().stream()
        .flatMap(List::stream)
        .anyMatch(owner -> owner.kind() == DirectoryOwner.Kind.DATA_PATH)) {
      throw otherOwnerError(action);
    }
    inner.forEach((directory, others) -> {
      Set<String> taken =
          others.stream()
              .filter(owner -> !owner.isAt(directory))
              .map(owner -> new Path(owner.location()).toUri().getPath())
              .collect(Collectors.toSet());
      for (Path file : filesByDirectory.get(directory)) {
        for (Path path = file; path != null; path = path.getParent()) {
          if (taken.contains(path.toUri().getPath())) {
            throw otherOwnerError(action);
          }
        }
      }
    });
  }

  /** See {@link OwnerSearch#requireSharedOnPurpose}. */
  public void requireSharedOnPurpose(
      Optional<TableName> table, Collection<Path> directories, String action) {
    if (!directories.isEmpty()) {
      owners.requireSharedOnPurpose(hdfs, table, directories, action);
    }
  }

  /** Returns the refusal of an action that would take the files of another owner. */
  public static NyalaException otherOwnerError(String action) {
    return new NyalaException(
        ErrorCode.NOT_SUPPORTED,
        "Cannot "
            + action
            + ": the directory holds files of another table, partition, database or tenant. Give"
            + " one of the two another location first");
  }

  /**
   * Removes directories, except for what other owners have in them. Keeps everything if the owners
   * cannot be determined. Failures are returned, not thrown. The caller has asked for {@link
   * #otherOwnersAndSharers}, or has created the directories.
   *
   * <p>What can be neither deleted nor moved to the trash gets a hidden name in the same parent. A
   * new directory with the original name then does not contain the old files.
   *
   * @param isDropped accepts the files to remove. All others stay, with their directories
   * @param purge whether to delete at once even if there is a {@linkplain #moveToTrash trash}
   */
  public Removal remove(
      Collection<Path> directories,
      Predicate<DirectoryOwner> isOwn,
      Predicate<FileStatus> isDropped,
      boolean purge) {
    Map<Path, List<DirectoryOwner>> others;
    try {
      others = find(directories, isOwn, Certainty.KNOWN, /* mayWait= */ false);
    } catch (NyalaException e) {
      LOG.warn("Keeping {}, whose owners are unknown: {}", directories, e.getMessage());
      return new Removal(false, List.of(), List.of(e));
    }
    List<HiddenDirectory> leftovers = new ArrayList<>();
    List<NyalaException> failures = new ArrayList<>();
    boolean hasSpared = !others.isEmpty();
    for (Path directory : directories) {
      try {
        for (Path part :
            partsWithout(
                directory, others.getOrDefault(directory, List.of()), /* isRoot= */ true)) {
          List<Path> dropped = droppedParts(part, isDropped);
          hasSpared |= !dropped.equals(List.of(part));
          dropped.forEach(each -> removeWhole(each, purge, leftovers));
        }
      } catch (NyalaException e) {
        LOG.warn("Cannot remove {} completely: {}", directory, e.getMessage());
        failures.add(e);
      }
    }
    return new Removal(hasSpared, leftovers, failures);
  }

  /** Returns the largest parts of a file or directory that hold only dropped files. */
  private List<Path> droppedParts(Path path, Predicate<FileStatus> isDropped) {
    List<Path> parts = new ArrayList<>();
    boolean isWhole = true;
    for (FileStatus entry : DirectorySearch.list(hdfs, path)) {
      // Nyala's hidden files go only with their directory.
      if (!entry.getPath().getName().startsWith(".nyala-")) {
        List<Path> whole = List.of(entry.getPath());
        List<Path> found =
            entry.isDirectory()
                ? droppedParts(entry.getPath(), isDropped)
                : isDropped.test(entry) ? whole : List.of();
        isWhole &= found.equals(whole);
        parts.addAll(found);
      }
    }
    return isWhole ? List.of(path) : parts;
  }

  /**
   * Returns the largest parts of a file or directory that hold nothing of the given owners. Lists
   * only the directories on the way to these owners.
   */
  public List<Path> partsWithout(Path path, List<DirectoryOwner> spared) {
    return partsWithout(path, spared, /* isRoot= */ false);
  }

  /** A table that lies exactly at a tenant's path loses its files, but the directory stays. */
  private List<Path> partsWithout(Path path, List<DirectoryOwner> spared, boolean isRoot) {
    List<DirectoryOwner> inside =
        spared.stream().filter(owner -> contains(path, new Path(owner.location()))).toList();
    if (inside.isEmpty()) {
      return List.of(path);
    }
    if (inside.stream()
        .anyMatch(
            owner -> owner.isAt(path) && !(isRoot && owner.kind() == DirectoryOwner.Kind.TENANT))) {
      return List.of();
    }
    FileStatus status = hdfs.statusOrNull(path);
    if (status != null && status.isFile()) {
      return List.of(path);
    }
    return DirectorySearch.list(hdfs, path).stream()
        .map(entry -> new Path(path + "/" + entry.getPath().getName()))
        .flatMap(child -> partsWithout(child, inside, false).stream())
        .toList();
  }

  private static boolean contains(Path directory, Path path) {
    return MountTable.directoryContains(directory.toUri().getPath(), path.toUri().getPath());
  }

  private void removeWhole(Path path, boolean purge, List<HiddenDirectory> leftovers) {
    if (hdfs.statusOrNull(path) == null) {
      return;
    }
    if (hdfs.isObjectStore(path)) {
      hdfs.delete(path);
      return;
    }
    // With the original name in it, the hidden name could exceed HDFS's limit on name length.
    Path hidden = new Path(path.getParent(), ".nyala-dropped-" + UUID.randomUUID());
    HiddenDirectory leftover = new HiddenDirectory(hdfs.user(), hidden, purge);
    try {
      if (!purge && moveToTrash(path).isPresent()) {
        return;
      }
    } catch (NyalaException e) { // The move may have succeeded although it reported an error.
      LOG.warn("Cannot move {} to the trash: {}", path, e.getMessage());
      if (move(path, hidden)) {
        leftovers.add(leftover);
      }
      return;
    }
    if (!move(path, hidden)) {
      throw new NyalaException(
          ErrorCode.STORAGE_ERROR,
          "Cannot remove the directory " + path + ": renaming it before the deletion failed");
    }
    try {
      hdfs.delete(hidden);
    } catch (NyalaException e) {
      LOG.warn("Cannot delete {} yet: {}", hidden, e.getMessage());
      leftovers.add(leftover);
    }
  }

  /** Removes what {@link #remove} could only hide, if it still exists. */
  public void removeHidden(HiddenDirectory leftover) {
    if (hdfs.statusOrNull(leftover.path()) != null
        && (leftover.purge() || moveToTrash(leftover.path()).isEmpty())) {
      deleteScratch(leftover.path());
    }
  }

  /**
   * Returns the directory {@code Current} of the user's trash for a path. Each file system and each
   * encryption zone has its own trash. The result is empty if the trash is turned off, and in an
   * object store, where a move would copy the files.
   */
  public Optional<Path> trashDirectory(Path path) {
    if (hdfs.isObjectStore(path)) {
      return Optional.empty();
    }
    Path target = hdfs.fileSystems().followViewFsLink(path);
    FileSystem files = hdfs.fileSystem(target);
    try {
      boolean hasTrash =
          hdfs.configuration().getFloat(CommonConfigurationKeysPublic.FS_TRASH_INTERVAL_KEY, 0) > 0
              || files.getServerDefaults(target).getTrashInterval() > 0;
      return hasTrash
          ? Optional.of(new Path(files.getTrashRoot(target), "Current"))
          : Optional.empty();
    } catch (IOException e) {
      throw HdfsAccess.storageError("find the trash for", path, e);
    }
  }

  /**
   * Moves a path to the place in the trash that {@code hdfs dfs -rm} would choose. The caller has
   * asked for other owners.
   *
   * @return the place; empty if nothing was moved, because the path is missing, there is no trash,
   *     or the user may not create the trash directory
   */
  public Optional<Path> moveToTrash(Path path) {
    Path source = hdfs.fileSystems().followViewFsLink(path);
    return trashDirectory(path).flatMap(trash -> moveToTrash(path, Path.mergePaths(trash, source)));
  }

  /**
   * Like {@link #moveToTrash(Path)}, to a chosen place below the {@link #trashDirectory}. A name
   * that is taken gets the time as a suffix.
   */
  public Optional<Path> moveToTrash(Path path, Path place) {
    CancellationToken.beforeExternalChange();
    Path source = hdfs.fileSystems().followViewFsLink(path);
    FileSystem files = hdfs.fileSystem(source);
    try {
      // The NameNode can rename Current at any time, and another statement can take the name.
      for (int attempt = 0; attempt < 3; attempt++) {
        Optional<Path> parent =
            files.exists(source) ? createInTrash(files, place.getParent()) : Optional.empty();
        if (parent.isEmpty()) {
          return Optional.empty();
        }
        Path target = new Path(parent.get() + "/" + place.getName());
        target = files.exists(target) ? withTime(target) : target;
        try {
          if (FileMoves.renameTo(files, source, target)) {
            return Optional.of(target);
          }
        } catch (FileNotFoundException e) {
          LOG.debug("{} or its directory in the trash has disappeared", source);
        }
      }
      throw new IOException("the file system has refused the move");
    } catch (IOException e) {
      throw HdfsAccess.storageError("use the trash for", path, e);
    }
  }

  /**
   * Creates a private directory in the {@link #trashDirectory} of a path. Returns empty if there is
   * no trash, or if the user may not create it.
   */
  public Optional<Path> createTrashTree(Path path, String name) {
    Optional<Path> trash = trashDirectory(path);
    try {
      return trash.isEmpty()
          ? trash
          : createInTrash(hdfs.fileSystem(trash.get()), new Path(trash.get(), name));
    } catch (IOException e) {
      throw HdfsAccess.storageError("use the trash for", path, e);
    }
  }

  /** Creates a directory, with another name if a file is in the way. Returns empty if denied. */
  private static Optional<Path> createInTrash(FileSystem files, Path directory) throws IOException {
    try {
      files.mkdirs(directory, TRASH_PERMISSION);
      return Optional.of(directory);
    } catch (FileAlreadyExistsException | ParentNotDirectoryException e) {
      Optional<Path> parent = createInTrash(files, directory.getParent());
      if (parent.isEmpty()) {
        return parent;
      }
      Path other = new Path(parent.get() + "/" + directory.getName());
      other = files.exists(other) ? withTime(other) : other;
      files.mkdirs(other, TRASH_PERMISSION);
      return Optional.of(other);
    } catch (AccessControlException | NyalaException e) {
      if (e instanceof NyalaException failure && failure.code() != ErrorCode.ACCESS_DENIED) {
        throw failure;
      }
      LOG.info("Cannot create {}: {}", directory, HdfsAccess.firstLineOfMessage(e));
      return Optional.empty();
    }
  }

  private static Path withTime(Path path) {
    return new Path(path.toString() + System.currentTimeMillis());
  }

  /**
   * Deletes a file or a whole directory whose owner is settled: a commit record lists it, or the
   * caller has created it. Returns false if the path does not exist.
   */
  public boolean deleteListed(Path path) {
    return hdfs.delete(path);
  }

  /**
   * Deletes a path at or below one of Nyala's hidden directories, with the uploads that are staged
   * in it. Returns false if the path does not exist.
   */
  public boolean deleteScratch(Path path) {
    String name = path.toUri().getPath();
    if (!name.contains("/.nyala-") && !name.contains("/_nyala") && !name.contains("/_tmp.nyala-")) {
      throw new IllegalArgumentException(path + " is not one of Nyala's scratch paths");
    }
    return hdfs.delete(path);
  }

  /** Like {@link #deleteListed}, but fails for a directory that is not empty. */
  public void deleteListedFile(Path file) {
    try {
      boolean unused = hdfs.fileSystem(file).delete(file, /* recursive= */ false);
    } catch (IOException e) {
      throw HdfsAccess.storageError("delete", file, e);
    }
  }

  /** Deletes a directory if it is empty. Returns whether it did so; a failure is only logged. */
  public boolean deleteIfEmpty(Path directory) {
    try {
      return hdfs.fileSystem(directory).delete(directory, /* recursive= */ false);
    } catch (IOException | NyalaException e) {
      LOG.debug("Keeping the directory {}: {}", directory, HdfsAccess.firstLineOfMessage(e));
      return false;
    }
  }

  /**
   * Moves a file or directory as {@link HdfsAccess#rename} does. Before a statement moves a
   * directory that it has not created, it must call {@link #requireExclusive}.
   */
  public boolean move(Path source, Path target) {
    return hdfs.rename(source, target);
  }

  /**
   * Moves all files from the directory {@code source} into the directory {@code target}, and
   * removes {@code source}. This repairs an interrupted rename in an object store: a file that
   * exists in both directories is kept once.
   */
  public void mergeDirectory(Path source, Path target) {
    try {
      new FileMoves(hdfs).mergeDirectoryInto(source, target);
    } catch (IOException e) {
      throw HdfsAccess.storageError("move the files of", source, e);
    }
  }
}
