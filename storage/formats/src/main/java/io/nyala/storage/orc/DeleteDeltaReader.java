package io.nyala.storage.orc;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.source.FileReference;
import io.nyala.spi.source.Split;
import io.nyala.storage.filesystem.FileIdentity;
import io.nyala.storage.format.deletes.DeletedRows;
import java.io.IOException;
import java.util.Arrays;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hive.common.ValidReaderWriteIdList;
import org.apache.hadoop.hive.ql.exec.vector.LongColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.VectorizedRowBatch;
import org.apache.orc.OrcFile;
import org.apache.orc.Reader;
import org.apache.orc.RecordReader;
import org.apache.orc.TypeDescription;

/**
 * Reads the keys (ROW__IDs) of deleted rows from the delete delta files of a transactional table.
 */
public final class DeleteDeltaReader {
  /** Number of metadata columns that precede the row struct in an ACID file. */
  private static final int ACID_METADATA_COLUMNS = 5;

  private DeleteDeltaReader() {}

  /**
   * Reads one delete delta file and adds the keys of its deleted rows to {@code into}.
   *
   * @param visibleWrites Hive's serialized list of valid write IDs. A delete is ignored if its
   *     write ID is not in the list. If the string is empty, all deletes apply
   * @param cancellationCheck throws an exception if the query was cancelled
   */
  public static void read(
      FileSystem fileSystem,
      Configuration hadoop,
      FileReference file,
      String visibleWrites,
      Runnable cancellationCheck,
      DeletedRows.Builder into)
      throws IOException {
    Path path = new Path(file.path());
    requireUnchanged(fileSystem.getFileStatus(path), file);
    ValidReaderWriteIdList visibleWriteIds =
        visibleWrites.isEmpty() ? null : ValidReaderWriteIdList.fromValue(visibleWrites);
    OrcFile.ReaderOptions options =
        OrcFile.readerOptions(hadoop).filesystem(fileSystem).maxLength(file.length());
    try (Reader reader = OrcFile.createReader(path, options)) {
      TypeDescription schema = reader.getSchema();
      if (!OrcLayout.hasAcidSchema(schema)) {
        throw new NyalaException(
            ErrorCode.CORRUPT_FILE,
            "File "
                + path
                + " is in a delete delta directory but has no ACID columns. Its schema is "
                + schema);
      }
      boolean[] includedColumns = new boolean[schema.getMaximumId() + 1];
      Arrays.fill(includedColumns, 0, ACID_METADATA_COLUMNS + 1, true);
      VectorizedRowBatch batch = schema.createRowBatch();
      try (RecordReader rows =
          reader.rows(reader.options().schema(schema).include(includedColumns))) {
        while (rows.nextBatch(batch)) {
          cancellationCheck.run();
          addVisibleDeletes(batch, visibleWriteIds, into);
        }
      }
    }
  }

  private static void requireUnchanged(FileStatus status, FileReference file) {
    boolean changed =
        file.modificationTime() == Split.GROWING_FILE_MODIFICATION_TIME
            ? status.getLen() < file.length()
            : status.getLen() != file.length()
                || FileIdentity.modificationTime(status) != file.modificationTime();
    if (changed) {
      throw new NyalaException(
          ErrorCode.STALE_SNAPSHOT,
          "File " + file.path() + " was changed after the query was planned; run the query again");
    }
  }

  private static void addVisibleDeletes(
      VectorizedRowBatch batch,
      @org.jspecify.annotations.Nullable ValidReaderWriteIdList visibleWriteIds,
      DeletedRows.Builder into) {
    long[] writeIds = flattenedValues(batch, OrcLayout.WRITE_ID.ordinal());
    long[] buckets = flattenedValues(batch, OrcLayout.BUCKET.ordinal());
    long[] rows = flattenedValues(batch, OrcLayout.ROW_ID.ordinal());
    long[] deletingWriteIds = flattenedValues(batch, OrcLayout.CURRENT_WRITE_ID.ordinal());
    for (int i = 0; i < batch.size; i++) {
      if (visibleWriteIds == null || visibleWriteIds.isWriteIdValid(deletingWriteIds[i])) {
        into.add(writeIds[i], (int) buckets[i], rows[i]);
      }
    }
  }

  private static long[] flattenedValues(VectorizedRowBatch batch, int column) {
    LongColumnVector vector = (LongColumnVector) batch.cols[column];
    vector.flatten(false, null, batch.size);
    return vector.vector;
  }
}
