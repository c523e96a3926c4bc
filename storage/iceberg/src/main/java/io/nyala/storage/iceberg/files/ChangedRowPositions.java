package io.nyala.storage.iceberg.files;

import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.expression.ByteString;
import io.nyala.spi.source.AcidWrite;
import io.nyala.spi.vector.BytesVector;
import io.nyala.spi.vector.LongVector;
import io.nyala.storage.format.ColumnView;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.iceberg.util.ByteBuffers;
import org.roaringbitmap.RoaringBitmap;

/**
 * Records, for each data file, the positions of the rows that an UPDATE, DELETE or MERGE has
 * matched, and which of these rows the statement removes. Each writer task (sink) collects the
 * positions of its own rows and reports the positions to the coordinator. The coordinator merges
 * the reports. The statement fails if a row is matched twice, which happens if the source of a
 * MERGE has duplicates. Not thread-safe.
 */
public final class ChangedRowPositions {
  /**
   * A writer task sends its positions to the coordinator as a list of records. One record covers at
   * most this many consecutive row positions of a data file. This limit keeps each record at about
   * 1 MB or less.
   */
  private static final long MAX_POSITIONS_PER_REPORT_RECORD = 1 << 22;

  /** Heap bytes of the map entry for one data file, excluding its path and bitmaps. */
  private static final int FILE_ENTRY_OVERHEAD_BYTES = 256;

  /**
   * The row positions in one data file.
   *
   * @param matched all rows that the statement has matched: the removed rows, and the rows that a
   *     MERGE leaves unchanged
   * @param removed the rows that the statement deletes or replaces with updated rows
   */
  record FileRowPositions(RoaringBitmap matched, RoaringBitmap removed) {}

  private final TableName table;

  /**
   * The positions by data file. Each key is the file's path exactly as in the manifest, encoded in
   * UTF-8.
   */
  private final Map<ByteBuffer, FileRowPositions> positionsByFile = new HashMap<>();

  private long insertedRowCount;

  public ChangedRowPositions(TableName table) {
    this.table = table;
  }

  /**
   * Records the positions of a batch's matched rows, and counts its inserted rows.
   *
   * @param changes the columns {@link IcebergWrite#CHANGE_COLUMNS}: operation, data file path and
   *     row position
   * @throws NyalaException MERGE_CARDINALITY if a row is matched twice
   */
  public void add(ColumnView[] changes, int size) {
    long[] operations = ((LongVector) changes[0].values()).values();
    BytesVector paths = (BytesVector) changes[1].values();
    long[] positions = ((LongVector) changes[2].values()).values();
    ByteBuffer path = ByteBuffer.wrap(paths.data());
    ByteBuffer previousPath = ByteBuffer.wrap(paths.data());
    FileRowPositions file = null;
    for (int row = 0; row < size; row++) {
      long operation = operations[changes[0].position(row)];
      if (operation == AcidWrite.OPERATION_INSERT) {
        insertedRowCount++;
        continue;
      }
      int start = paths.starts()[changes[1].position(row)];
      int end = start + paths.lengths()[changes[1].position(row)];
      path.limit(end).position(start);
      if (file == null || !path.equals(previousPath)) {
        file = positionsOf(path);
        previousPath.limit(end).position(start);
      }
      int position = checkedPosition(positions[changes[2].position(row)]);
      if (!file.matched().checkedAdd(position)) {
        throw mergeCardinalityError();
      }
      if (operation != AcidWrite.OPERATION_KEEP) {
        file.removed().add(position);
      }
    }
  }

  private FileRowPositions positionsOf(ByteBuffer path) {
    FileRowPositions positions = positionsByFile.get(path);
    if (positions == null) {
      positions = new FileRowPositions(new RoaringBitmap(), new RoaringBitmap());
      byte[] copy = new byte[path.remaining()];
      path.duplicate().get(copy);
      positionsByFile.put(ByteBuffer.wrap(copy), positions);
    }
    return positions;
  }

  private int checkedPosition(long position) {
    if (position > Integer.MAX_VALUE) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "Cannot change rows of the Iceberg table "
              + table
              + ", because one of its data files has more than "
              + Integer.MAX_VALUE
              + " rows. Rewrite the table with INSERT OVERWRITE");
    }
    return (int) position;
  }

  /**
   * Adds the row positions that a writer task has reported for one data file.
   *
   * @throws NyalaException MERGE_CARDINALITY if one of the rows has already been matched
   */
  void merge(byte[] path, FileRowPositions reported) {
    FileRowPositions file = positionsOf(ByteBuffer.wrap(path));
    if (RoaringBitmap.intersects(file.matched(), reported.matched())) {
      throw mergeCardinalityError();
    }
    file.matched().or(reported.matched());
    file.removed().or(reported.removed());
  }

  void addInsertedRows(long count) {
    insertedRowCount += count;
  }

  /** Returns the number of rows that MERGE inserts. */
  public long insertedRowCount() {
    return insertedRowCount;
  }

  private NyalaException mergeCardinalityError() {
    return HiveErrors.mergeCardinalityError(table.toString());
  }

  /**
   * Returns the heap bytes that the bitmaps of row positions use. This method visits every data
   * file, so do not call it for each batch.
   */
  public long retainedBytes() {
    long bytes = 0;
    for (Map.Entry<ByteBuffer, FileRowPositions> file : positionsByFile.entrySet()) {
      bytes +=
          FILE_ENTRY_OVERHEAD_BYTES
              + file.getKey().capacity()
              + file.getValue().matched().getLongSizeInBytes()
              + file.getValue().removed().getLongSizeInBytes();
    }
    return bytes;
  }

  /** Encodes the positions for the sink's report. */
  public List<ByteString> encodeForReport() {
    List<ByteString> records = new ArrayList<>();
    if (insertedRowCount > 0) {
      records.add(WriteReport.encodeInsertedRowCount(insertedRowCount));
    }
    positionsByFile.forEach(
        (path, file) -> {
          for (long start = file.matched().first(); start >= 0; ) {
            long end = start + MAX_POSITIONS_PER_REPORT_RECORD;
            FileRowPositions range =
                new FileRowPositions(
                    file.matched().selectRange(start, end), file.removed().selectRange(start, end));
            records.add(WriteReport.encode(ByteBuffers.toByteArray(path), range));
            start = end > Integer.MAX_VALUE ? -1 : file.matched().nextValue((int) end);
          }
        });
    return records;
  }

  /**
   * Returns the positions of the removed rows, keyed by the path of the data file. Omits files
   * without removed rows.
   */
  public Map<String, RoaringBitmap> removedRows() {
    Map<String, RoaringBitmap> removed = new TreeMap<>();
    positionsByFile.forEach(
        (path, file) -> {
          if (!file.removed().isEmpty()) {
            removed.put(
                new String(ByteBuffers.toByteArray(path), StandardCharsets.UTF_8), file.removed());
          }
        });
    return removed;
  }
}
