package io.nyala.storage.iceberg.write;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.memory.MemoryContext;
import io.nyala.spi.source.FileReference;
import io.nyala.spi.source.IcebergFile;
import io.nyala.spi.source.ScanSpec;
import io.nyala.storage.filesystem.FileIdentity;
import io.nyala.storage.iceberg.IcebergTables;
import io.nyala.storage.iceberg.ScannedFile;
import io.nyala.storage.iceberg.files.ChangedRowPositions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.OverwriteFiles;
import org.apache.iceberg.RowDelta;
import org.apache.iceberg.expressions.Expression;
import org.apache.iceberg.util.ContentFileUtil;
import org.apache.iceberg.util.DataFileSet;
import org.apache.iceberg.util.DeleteFileSet;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Removes the rows that an UPDATE, DELETE or MERGE replaces or deletes, and commits the removal
 * together with the new rows. A data file that loses all its rows is dropped. For other files, the
 * table's mode decides:
 *
 * <ul>
 *   <li>Merge-on-read adds position delete files, or deletion vectors in format version 3.
 *   <li>Copy-on-write replaces the files. The caller copies their remaining rows with a second
 *       query over {@link #filesToCopy}.
 * </ul>
 */
final class RowChanges {
  /** A data file with the positions of the rows that the statement removes from it. */
  record ChangedFile(FileScanTask task, RoaringBitmap removedRows) {}

  private final IcebergTableWrite tableWrite;
  private final RowChangeKind kind;

  /**
   * A filter that selects at least all rows read by the statement. A concurrent commit is a
   * conflict only if it affects rows that pass this filter.
   */
  private final Expression readRowsFilter;

  /** The data files that lose all their rows. */
  private final List<FileScanTask> emptiedFiles = new ArrayList<>();

  /** The data files that lose some, but not all, of their rows. */
  private final List<ChangedFile> partlyChangedFiles = new ArrayList<>();

  private final long changedRowCount;
  private @Nullable String temporaryDeletionVectorPath;
  private List<DeleteFile> newDeletes = List.of();

  RowChanges(
      IcebergTableWrite tableWrite,
      ChangedRowPositions positions,
      List<ScanSpec> scans,
      RowChangeKind kind) {
    Map<String, RoaringBitmap> removedRows = positions.removedRows();
    this.tableWrite = tableWrite;
    this.kind = kind;
    this.readRowsFilter = IcebergTables.filterOf(tableWrite.readSnapshot(), scans);
    this.changedRowCount =
        positions.insertedRowCount()
            + removedRows.values().stream().mapToLong(RoaringBitmap::getLongCardinality).sum();
    if (!removedRows.isEmpty()) {
      findChangedFiles(removedRows);
    }
  }

  private void findChangedFiles(Map<String, RoaringBitmap> removedRows) {
    for (FileScanTask task :
        tableWrite
            .services()
            .tables()
            .planFileScanTasks(tableWrite.readSnapshot(), readRowsFilter)) {
      RoaringBitmap rows = removedRows.get(task.file().location());
      if (rows != null && rows.getLongCardinality() == task.file().recordCount()) {
        emptiedFiles.add(task);
      } else if (rows != null) {
        partlyChangedFiles.add(new ChangedFile(task, rows));
      }
    }
    if (emptiedFiles.size() + partlyChangedFiles.size() != removedRows.size()) {
      throw new NyalaException(
          ErrorCode.CORRUPT_FILE,
          "Cannot change rows of the Iceberg table "
              + tableWrite.name()
              + ", because its manifests do not list each changed data file exactly once. Rewrite"
              + " the table with INSERT OVERWRITE");
    }
  }

  /** Returns the number of rows that the statement inserts, updates or deletes. */
  long changedRowCount() {
    return changedRowCount;
  }

  /** Returns the number of files whose remaining rows the caller must copy before the commit. */
  int countFilesToCopy() {
    return kind.isCopyOnWrite(tableWrite.readSnapshot()) ? partlyChangedFiles.size() : 0;
  }

  /**
   * Returns the partly changed files, for the scan that copies their remaining rows. Writes the
   * positions of the removed rows to a temporary file of deletion vectors, so that executors skip
   * these rows.
   */
  List<ScannedFile> filesToCopy(ScanSpec scan) {
    String path = tableWrite.newFilePath("", "-temporary.puffin");
    temporaryDeletionVectorPath = path;
    Map<String, DeleteFile> vectors = new HashMap<>();
    new DeletionVectorWriter(tableWrite)
        .write(path, partlyChangedFiles, file -> List.of())
        .forEach(vector -> vectors.put(vector.referencedDataFile(), vector));
    FileStatus status =
        Objects.requireNonNull(tableWrite.hdfs().statusOrNull(new Path(path)), path);
    FileReference reference =
        new FileReference(path, 0, status.getLen(), FileIdentity.modificationTime(status));
    return tableWrite
        .services()
        .tables()
        .toScannedFiles(tableWrite.readSnapshot(), scan, scanTasksOf(partlyChangedFiles))
        .stream()
        .map(
            file -> {
              DeleteFile vector = vectors.get(file.readSpec().recordedPath());
              return file.withDelete(
                  new IcebergFile.DeletionVector(
                      reference,
                      vector.contentOffset(),
                      vector.contentSizeInBytes(),
                      vector.recordCount()));
            })
        .toList();
  }

  private static List<FileScanTask> scanTasksOf(List<ChangedFile> files) {
    return files.stream().map(ChangedFile::task).toList();
  }

  /**
   * Writes the delete files, if the table needs any.
   *
   * @param memory tracks the memory for the deletes of earlier statements, which are loaded and
   *     merged into the new deletion vectors
   */
  void writeDeleteFiles(MemoryContext memory) {
    if (temporaryDeletionVectorPath != null) {
      tableWrite.deleteUnusedFile(temporaryDeletionVectorPath);
    }
    if (!kind.isCopyOnWrite(tableWrite.readSnapshot()) && !partlyChangedFiles.isEmpty()) {
      newDeletes =
          usesDeletionVectors()
              ? new DeletionVectorWriter(tableWrite)
                  .writeWithEarlierDeletes(partlyChangedFiles, memory)
              : new PositionDeleteWriter(tableWrite).write(partlyChangedFiles);
    }
  }

  private boolean usesDeletionVectors() {
    return tableWrite.readSnapshot().metadata().formatVersion() >= 3;
  }

  void commit() {
    if (changedRowCount > 0) {
      tableWrite.commit(
          kind.isCopyOnWrite(tableWrite.readSnapshot())
              ? this::newCopyOnWriteOverwrite
              : this::newRowDelta);
    }
  }

  private OverwriteFiles newCopyOnWriteOverwrite() {
    List<FileScanTask> replaced = new ArrayList<>(emptiedFiles);
    replaced.addAll(scanTasksOf(partlyChangedFiles));
    OverwriteFiles overwrite =
        tableWrite
            .table()
            .newOverwrite()
            .deleteFiles(
                DataFileSet.of(replaced.stream().map(FileScanTask::file).toList()),
                fileScopedDeletes(replaced))
            .conflictDetectionFilter(readRowsFilter)
            .validateNoConflictingDeletes();
    tableWrite.newDataFiles().forEach(overwrite::addFile);
    tableWrite.readSnapshotId().ifPresent(overwrite::validateFromSnapshot);
    return kind.isSerializable(tableWrite.readSnapshot())
        ? overwrite.validateNoConflictingData()
        : overwrite;
  }

  private RowDelta newRowDelta() {
    DeleteFileSet obsoleteDeletes = fileScopedDeletes(emptiedFiles);
    if (usesDeletionVectors()) {
      obsoleteDeletes.addAll(fileScopedDeletes(scanTasksOf(partlyChangedFiles)));
    }
    RowDelta delta =
        tableWrite
            .table()
            .newRowDelta()
            .conflictDetectionFilter(readRowsFilter)
            .validateDataFilesExist(
                partlyChangedFiles.stream().map(file -> file.task().file().location()).toList())
            .validateDeletedFiles()
            .validateNoConflictingDeleteFiles();
    tableWrite.newDataFiles().forEach(delta::addRows);
    emptiedFiles.forEach(task -> delta.removeRows(task.file()));
    newDeletes.forEach(delta::addDeletes);
    obsoleteDeletes.forEach(delta::removeDeletes);
    tableWrite.readSnapshotId().ifPresent(delta::validateFromSnapshot);
    return kind.isSerializable(tableWrite.readSnapshot())
        ? delta.validateNoConflictingDataFiles()
        : delta;
  }

  /**
   * Returns the file-scoped delete files of the given data files. A file-scoped delete file applies
   * to exactly one data file.
   */
  private static DeleteFileSet fileScopedDeletes(List<FileScanTask> files) {
    return DeleteFileSet.of(
        files.stream()
            .flatMap(task -> task.deletes().stream())
            .filter(ContentFileUtil::isFileScoped)
            .toList());
  }
}
