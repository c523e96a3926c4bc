package io.nyala.storage.compaction;

import static io.nyala.storage.orc.OrcAcidEventFiles.ACID_METADATA_COLUMNS;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.source.AcidRowVisibility;
import io.nyala.storage.orc.OrcAcidEventFiles;
import java.io.Closeable;
import java.io.IOException;
import java.util.Arrays;
import org.apache.hadoop.hive.common.ValidWriteIdList;
import org.apache.hadoop.hive.ql.exec.vector.ColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.LongColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.StructColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.VectorizedRowBatch;
import org.apache.orc.Reader;
import org.apache.orc.RecordReader;
import org.apache.orc.TypeDescription;
import org.apache.orc.TypeDescription.RowBatchVersion;

/**
 * A cursor over the events (inserted rows or keys of deleted rows) of one ORC file of a
 * transactional table. The cursor reads the file in batches, and generates the row keys if the file
 * does not store them. A row key consists of write id, bucket and row id. The cursor checks that
 * the keys are in ascending order, because a merge of unsorted files would miss deletes. Only one
 * thread may use a cursor.
 */
final class EventCursor implements Closeable, Comparable<EventCursor> {
  static final int BATCH_ROWS = 1024;

  /**
   * The value of the column {@code operation} for an inserted row. Hive 2 also wrote the value 1,
   * for a row updated in place.
   */
  private static final int INSERT_OPERATION = 0;

  /** The value of the column {@code operation} for a deleted row. */
  private static final int DELETE_OPERATION = 2;

  /**
   * Size limit of a batch. If {@link #BATCH_ROWS} rows would exceed this limit, batches have fewer
   * rows.
   */
  private static final long MAX_BATCH_BYTES = 4 << 20;

  private final EventFile file;
  private final Reader reader;
  private final RecordReader recordReader;
  private final ValidWriteIdList visibleWrites;

  /**
   * The batch that the ORC reader fills. It lacks the metadata columns if the file stores no row
   * keys.
   */
  private final VectorizedRowBatch fileBatch;

  /**
   * A view of {@link #fileBatch} in Hive's ACID schema: five metadata columns, then the row as a
   * struct.
   */
  private final VectorizedRowBatch eventBatch;

  /**
   * The first five columns of the current batch: operation, id of the write that inserted the row,
   * bucket, row id, and id of the write that produced the event.
   */
  private final long[][] acidColumnValues = new long[ACID_METADATA_COLUMNS][];

  private boolean requiresSortedKeys = true;
  private boolean isSortedSoFar = true;
  private long rowsRead;
  private int position = -1;

  // The row key of the current event.
  private long writeId = Long.MIN_VALUE;
  private long bucket;
  private long rowId;

  // The id of the write that produced the current event (the insert or the delete), and whether
  // that write is committed.
  private long eventWriteId = -1;
  private boolean isEventCommitted;

  private EventCursor(
      OrcAcidEventFiles orc, EventFile file, Reader reader, ValidWriteIdList visibleWrites)
      throws IOException {
    this.file = file;
    this.reader = reader;
    this.visibleWrites = visibleWrites;
    int size = rowsPerBatch(reader);
    this.eventBatch = batch(orc.eventSchema(), size);
    if (file.isDeleteFile()) {
      this.fileBatch = batch(reader.getSchema(), size);
      System.arraycopy(fileBatch.cols, 0, eventBatch.cols, 0, ACID_METADATA_COLUMNS);
      ColumnVector row = eventBatch.cols[ACID_METADATA_COLUMNS];
      row.noNulls = false;
      Arrays.fill(row.isNull, true);
    } else if (file.rowKeyGenerationValues() != null) {
      this.fileBatch = batch(orc.rowSchema(), size);
      eventBatch.cols[ACID_METADATA_COLUMNS] = new StructColumnVector(size, fileBatch.cols);
    } else {
      this.fileBatch = eventBatch;
    }
    this.recordReader =
        file.isDeleteFile()
            ? orc.openKeyReader(reader, file.path())
            : orc.openRowReader(reader, file.path());
    eventBatch.size = 0;
  }

  /** Opens a file. The cursor is positioned before the first event. */
  static EventCursor open(
      OrcAcidEventFiles orc, EventFile file, boolean proleptic, ValidWriteIdList visibleWrites)
      throws IOException {
    Reader reader = orc.openFile(file.path(), file.length(), proleptic);
    try {
      return new EventCursor(orc, file, reader, visibleWrites);
    } catch (IOException | RuntimeException e) {
      reader.close();
      throw e;
    }
  }

  /** Opens a file of delete events, whose keys may be in any order. */
  static EventCursor openUnsorted(
      OrcAcidEventFiles orc, EventFile file, ValidWriteIdList visibleWrites) throws IOException {
    EventCursor cursor = open(orc, file, true, visibleWrites);
    cursor.requiresSortedKeys = false;
    return cursor;
  }

  /** Creates an empty batch for the given schema. */
  private static VectorizedRowBatch batch(TypeDescription schema, int size) {
    return schema.createRowBatch(RowBatchVersion.USE_DECIMAL64, size);
  }

  private static int rowsPerBatch(Reader reader) {
    long rowBytes = reader.getContentLength() / Math.max(1, reader.getNumberOfRows()) + 1;
    return (int) Math.max(1, Math.min(BATCH_ROWS, MAX_BATCH_BYTES / rowBytes));
  }

  /**
   * Returns the current batch. Its content is overwritten when the cursor advances past the batch's
   * last event.
   */
  VectorizedRowBatch batch() {
    return eventBatch;
  }

  int position() {
    return position;
  }

  boolean isAtEndOfBatch() {
    return position + 1 >= eventBatch.size;
  }

  /** Returns the id of the write that inserted the row. */
  long writeId() {
    return writeId;
  }

  /** Returns whether the event belongs to a committed write. */
  boolean isCommitted() {
    return isEventCommitted;
  }

  /** Returns whether the keys up to the current event are in ascending order. */
  boolean isSortedSoFar() {
    return isSortedSoFar;
  }

  /** Returns the five metadata columns of the current event. */
  long[] copyMetadataColumns() {
    long[] values = new long[ACID_METADATA_COLUMNS];
    for (int i = 0; i < values.length; i++) {
      values[i] = acidColumnValues[i][position];
    }
    return values;
  }

  /** Moves to the next event. Returns false at the end of the file. */
  boolean advance() throws IOException {
    if (++position >= eventBatch.size && !loadNextBatch()) {
      return false;
    }
    long nextWriteId = acidColumnValues[1][position];
    long nextBucket = acidColumnValues[2][position];
    long nextRowId = acidColumnValues[3][position];
    if (compareTo(nextWriteId, nextBucket, nextRowId) > 0) {
      if (requiresSortedKeys) {
        throw corruptFileError("is not sorted by the keys of its rows");
      }
      isSortedSoFar = false;
    }
    if (acidColumnValues[0][position]
        != (file.isDeleteFile() ? DELETE_OPERATION : INSERT_OPERATION)) {
      throw corruptFileError(
          "has events with the operation code "
              + acidColumnValues[0][position]
              + "; only Hive 2 wrote that operation code into this kind of file");
    }
    writeId = nextWriteId;
    bucket = nextBucket;
    rowId = nextRowId;
    if (acidColumnValues[4][position] != eventWriteId) {
      eventWriteId = acidColumnValues[4][position];
      isEventCommitted = visibleWrites.isWriteIdValid(eventWriteId);
    }
    return true;
  }

  private boolean loadNextBatch() throws IOException {
    if (!recordReader.nextBatch(fileBatch)) {
      if (rowsRead != file.rows()) {
        throw corruptFileError("ends after " + rowsRead + " of its " + file.rows() + " rows");
      }
      return false;
    }
    eventBatch.size = fileBatch.size;
    AcidRowVisibility generatedRowKeys = file.rowKeyGenerationValues();
    for (int i = 0; i < ACID_METADATA_COLUMNS; i++) {
      LongColumnVector column = (LongColumnVector) eventBatch.cols[i];
      column.flatten(false, null, eventBatch.size);
      acidColumnValues[i] = column.vector;
    }
    if (generatedRowKeys != null) {
      Arrays.fill(acidColumnValues[0], INSERT_OPERATION);
      Arrays.fill(acidColumnValues[1], generatedRowKeys.writeId());
      Arrays.fill(acidColumnValues[2], generatedRowKeys.encodedBucketId());
      Arrays.fill(acidColumnValues[4], generatedRowKeys.writeId());
      for (int i = 0; i < eventBatch.size; i++) {
        acidColumnValues[3][i] = generatedRowKeys.firstRowNumber() + rowsRead + i;
      }
    }
    rowsRead += eventBatch.size;
    position = 0;
    return true;
  }

  private NyalaException corruptFileError(String problem) {
    return new NyalaException(
        ErrorCode.CORRUPT_FILE,
        "File " + file.path() + " " + problem + ". Run a major compaction in Hive");
  }

  /** Compares the keys of the events to which two cursors point. */
  @Override
  public int compareTo(EventCursor other) {
    return compareTo(other.writeId, other.bucket, other.rowId);
  }

  private int compareTo(long otherWriteId, long otherBucket, long otherRowId) {
    if (writeId != otherWriteId) {
      return Long.compare(writeId, otherWriteId);
    }
    return bucket != otherBucket
        ? Long.compare(bucket, otherBucket)
        : Long.compare(rowId, otherRowId);
  }

  @Override
  public void close() throws IOException {
    try {
      recordReader.close();
    } finally {
      reader.close();
    }
  }
}
