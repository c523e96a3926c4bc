package io.nyala.storage.commit;

import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.CancellationToken;
import io.nyala.storage.commit.WriteTransactionService.Target;
import io.nyala.storage.commit.log.CommitRecord;
import io.nyala.storage.commit.log.CommitRecord.Move;
import io.nyala.storage.commit.log.CommitRecord.TableChange;
import io.nyala.storage.filesystem.StagingPaths;
import io.nyala.storage.hdfs.DirectoryTraits;
import io.nyala.storage.hdfs.FileCopies;
import io.nyala.storage.hdfs.HdfsAccess;
import io.nyala.storage.snapshot.UnfilledTable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.hadoop.fs.Path;

/**
 * Chooses the staging directories that the intent record of a write names.
 *
 * <p>LOAD DATA cannot move a file across the border of an encryption zone. It holds such a file in
 * a staging directory beside its original path, where no other statement finds it, and loads a
 * copy. Each holding directory is a further {@link TableChange} after those of the targets. The
 * ordinary steps then delete the held files with a commit, and move them back with a rollback.
 */
final class StagingPlan {
  private final HdfsAccess hdfs;
  private final DirectoryTraits traits;
  private final List<TableChange> holdingDirectories = new ArrayList<>();

  private StagingPlan(HdfsAccess hdfs) {
    this.hdfs = hdfs;
    this.traits = new DirectoryTraits(hdfs);
  }

  /** Returns the changes of the intent record. */
  static List<TableChange> intendedChanges(List<Target> targets, HdfsAccess userHdfs) {
    StagingPlan plan = new StagingPlan(userHdfs);
    List<TableChange> changes = new ArrayList<>();
    targets.forEach(target -> changes.add(plan.intendedChange(target)));
    changes.addAll(plan.holdingDirectories);
    return changes;
  }

  private TableChange intendedChange(Target target) {
    Path table = hdfs.qualify(target.table().location());
    Path parent = traits.stagingParent(table, hdfs.qualify(target.directory())).orElse(table);
    // The metastore creates the directory of a new table, with the permissions that the site wants.
    while (UnfilledTable.isMarked(target.table())
        && !hdfs.isObjectStore(parent)
        && !parent.isRoot()
        && hdfs.statusOrNull(parent) == null) {
      parent = parent.getParent();
    }
    String query = StagingPaths.toFileNamePart(target.queryId());
    // With impersonation, a shared parent would belong to one user, and others could not write to
    // it.
    Path staging =
        hdfs.user().isEmpty()
            ? new Path(new Path(parent, StagingPaths.DIRECTORY_PREFIX), query)
            : StagingPaths.childOf(parent, query);
    Map<Path, List<Move>> moves = new LinkedHashMap<>();
    moves.put(staging, new ArrayList<>());
    int number = 0;
    for (String file : target.loadedFiles()) {
      Path source = new Path(file).getParent();
      Path directory =
          traits.canRename(source, parent)
              ? staging
              : StagingPaths.childOf(source, query + "-source");
      Path taken = new Path(directory, WriteTransactionService.LOADED_FILE_PREFIX + number++);
      moves
          .computeIfAbsent(directory, key -> new ArrayList<>())
          .add(new Move(file, taken.toString()));
    }
    TableName name = target.table().name();
    List<Move> renames = moves.remove(staging);
    moves.forEach(
        (directory, held) -> holdingDirectories.add(changeOf(name, directory.toString(), held)));
    return changeOf(name, staging.toString(), renames);
  }

  private static TableChange changeOf(TableName table, String staging, List<Move> moves) {
    return new TableChange(table, staging, moves, List.of(), List.of());
  }

  /** Appends the holding directories to the planned changes. A held file moves to its own path. */
  static List<TableChange> withHeldFiles(List<TableChange> planned, CommitRecord intent) {
    List<TableChange> changes = new ArrayList<>(planned);
    for (TableChange held : intent.tables().subList(planned.size(), intent.tables().size())) {
      List<Move> moves =
          held.moves().stream()
              .map(move -> new Move(move.target(), move.target(), move.source()))
              .toList();
      changes.add(changeOf(held.table(), held.stagingLocation(), moves));
    }
    return changes;
  }

  /**
   * Returns whether the parent of a staging directory may be another directory than the table's.
   */
  static boolean mayBePartOfPartition(Path parent, TableChange change) {
    return change.partitions().stream()
        .anyMatch(partition ->
            !partition.name().isEmpty()
                && (partition.location() + "/").startsWith(parent + "/")
                && !partition.location().equals(parent + "/" + partition.name()));
  }

  /** Returns whether the staged files outlast a drop of their table, as those of a new table do. */
  static boolean isStagedBesideTable(TableChange change) {
    Path parent = new Path(change.stagingLocation()).getParent();
    int depth = parent.depth() - (parent.getName().equals(StagingPaths.DIRECTORY_PREFIX) ? 1 : 0);
    return !change.partitions().isEmpty()
        && change.partitions().stream()
            .allMatch(each -> new Path(each.location()).depth() - each.values().size() > depth);
  }

  /** Returns whether a change of a commit decision comes from {@link #withHeldFiles}. */
  static boolean holdsFiles(TableChange change) {
    return change.partitions().isEmpty() && !change.moves().isEmpty();
  }

  /**
   * Copies the held files into the staging directory of the only target.
   *
   * @return the staged path of each loaded file, by its original path
   */
  static Map<String, String> copyHeldFiles(
      CommitRecord intent, HdfsAccess userHdfs, CancellationToken cancellation) {
    TableChange target = intent.tables().get(0);
    Map<String, String> staged = new HashMap<>();
    target.moves().forEach(move -> staged.put(move.source(), move.target()));
    Map<Path, Path> copies = new LinkedHashMap<>();
    for (Move move :
        intent.tables().stream().skip(1).flatMap(held -> held.moves().stream()).toList()) {
      if (new DirectoryTraits(userHdfs).isBeingWritten(new Path(move.target()))) {
        throw new NyalaException(
            ErrorCode.STORAGE_ERROR,
            "Cannot copy file "
                + move.source()
                + " into the table, because a program is still writing it; load it when it is closed");
      }
      Path copy = new Path(target.stagingLocation(), "copied-" + copies.size());
      copies.put(new Path(move.target()), copy);
      staged.put(move.source(), copy.toString());
    }
    FileCopies.copyAll(userHdfs, copies, cancellation);
    return staged;
  }
}
