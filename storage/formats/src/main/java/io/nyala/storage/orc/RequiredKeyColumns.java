package io.nyala.storage.orc;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.source.AcidRowVisibility;
import io.nyala.spi.source.ScanColumn;
import io.nyala.storage.format.deletes.DeletedRows;
import io.nyala.storage.format.deletes.RowKeyLayout;
import io.nyala.storage.format.deletes.VisibleRowFilter;
import java.util.ArrayList;
import java.util.List;
import org.apache.hadoop.hive.common.ValidReaderWriteIdList;
import org.apache.orc.IntegerColumnStatistics;
import org.apache.orc.OrcProto;
import org.apache.orc.impl.ColumnStatisticsImpl;
import org.apache.orc.impl.ReaderImpl;
import org.jspecify.annotations.Nullable;

/**
 * Determines which row key columns must be read to find the visible rows of an ACID data file. The
 * row key (Hive's ROW__ID) consists of write id, bucket and row id.
 *
 * <p>Usually no key column is needed. The statistics of most data files show that all their rows
 * have the same write id and bucket. If no deleted row has that write id and bucket, then no row of
 * the data file was deleted. The keys of deleted rows are stored in separate files, called delete
 * deltas.
 *
 * @param columns the columns of {@link OrcLayout} to read
 * @param visibleRowFilter removes deleted and invisible rows, and builds ROW__ID; null if all rows
 *     are visible and ROW__ID is not requested
 */
record RequiredKeyColumns(List<ScanColumn> columns, @Nullable VisibleRowFilter visibleRowFilter) {
  static final RequiredKeyColumns NONE = new RequiredKeyColumns(List.of(), null);

  /**
   * Determines the key columns and the row filter for a file.
   *
   * @param rowIdPosition position of ROW__ID in the scan's output; -1 if the scan does not output
   *     ROW__ID
   */
  static RequiredKeyColumns of(
      ReaderImpl file,
      String path,
      AcidRowVisibility versions,
      DeletedRows deletes,
      int rowIdPosition) {
    if (!OrcLayout.hasAcidSchema(file.getSchema())) {
      return forKeylessFile(versions, deletes, rowIdPosition);
    }
    KeyColumnStatistics statistics = new KeyColumnStatistics(file);
    if (statistics.maximum(OrcLayout.OPERATION) > 0) {
      // An operation other than insert (0) occurs in a data file only if Hive 2 or earlier wrote
      // it. Nyala refuses such a file, because it cannot merge those update events.
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "File "
              + path
              + " contains updated rows in the format of Hive 2, which is not supported. Run a"
              + " major compaction in Hive first");
    }
    return forKeyedFile(statistics, versions, deletes, rowIdPosition);
  }

  /**
   * Handles a file without ACID key columns. Its rows are identified by their positions in the
   * file.
   */
  private static RequiredKeyColumns forKeylessFile(
      AcidRowVisibility versions, DeletedRows deletes, int rowIdPosition) {
    if (rowIdPosition < 0
        && !deletes.hasDeletedRows(versions.writeId(), versions.encodedBucketId())) {
      return NONE;
    }
    RowKeyLayout keys =
        new RowKeyLayout(
            -1,
            versions.writeId(),
            -1,
            versions.encodedBucketId(),
            0,
            versions.firstRowNumber(),
            -1);
    return new RequiredKeyColumns(
        List.of(OrcLayout.ROW_NUMBER), new VisibleRowFilter(keys, deletes, null, rowIdPosition));
  }

  private static RequiredKeyColumns forKeyedFile(
      KeyColumnStatistics statistics,
      AcidRowVisibility versions,
      DeletedRows deletes,
      int rowIdPosition) {
    List<ScanColumn> columns = new ArrayList<>();
    long writeId = statistics.constantValue(OrcLayout.WRITE_ID);
    long bucket = statistics.constantValue(OrcLayout.BUCKET);
    boolean hasConstantWriteIdAndBucket = writeId >= 0 && bucket >= 0;
    boolean mayHaveDeletes =
        hasConstantWriteIdAndBucket
            ? deletes.hasDeletedRows(writeId, (int) bucket)
            : !deletes.isEmpty();
    int writeIdColumn = -1;
    int bucketColumn = -1;
    int rowColumn = -1;
    if (mayHaveDeletes || rowIdPosition >= 0) {
      writeIdColumn = writeId >= 0 ? -1 : addAndReturnIndex(columns, OrcLayout.WRITE_ID);
      bucketColumn = bucket >= 0 ? -1 : addAndReturnIndex(columns, OrcLayout.BUCKET);
      rowColumn = addAndReturnIndex(columns, OrcLayout.ROW_ID);
    }
    ValidReaderWriteIdList visible = null;
    if (!versions.visibleWriteIds().isEmpty()) {
      ValidReaderWriteIdList writes = ValidReaderWriteIdList.fromValue(versions.visibleWriteIds());
      long currentWriteId = statistics.constantValue(OrcLayout.CURRENT_WRITE_ID);
      visible = currentWriteId >= 0 && writes.isWriteIdValid(currentWriteId) ? null : writes;
    }
    int currentWriteIdColumn =
        visible == null ? -1 : addAndReturnIndex(columns, OrcLayout.CURRENT_WRITE_ID);
    if (columns.isEmpty()) {
      return NONE;
    }
    RowKeyLayout keys =
        new RowKeyLayout(
            writeIdColumn, writeId, bucketColumn, (int) bucket, rowColumn, 0, currentWriteIdColumn);
    return new RequiredKeyColumns(
        List.copyOf(columns),
        new VisibleRowFilter(
            keys, mayHaveDeletes ? deletes : DeletedRows.NONE, visible, rowIdPosition));
  }

  private static int addAndReturnIndex(List<ScanColumn> columns, ScanColumn column) {
    columns.add(column);
    return columns.size() - 1;
  }

  /** The smallest and greatest values of the key columns in a file. */
  private record KeyColumnStatistics(ReaderImpl file) {

    /** Returns the column's statistics; null if they are missing, incomplete or not trusted. */
    private @Nullable IntegerColumnStatistics trustedStatisticsOf(ScanColumn column) {
      int id = file.getSchema().getChildren().get(column.ordinal()).getId();
      // Deserialize the statistics of this column only. Deserializing all columns can fail, because
      // the ORC library rejects date statistics with a Julian date such as 1500-02-29.
      List<OrcProto.ColumnStatistics> all = file.getOrcProtoFileStatistics();
      return id < all.size()
              && ColumnStatisticsImpl.deserialize(null, all.get(id))
                  instanceof IntegerColumnStatistics numbers
              && numbers.getNumberOfValues() == file.getNumberOfRows()
              && new StatisticsTrustPolicy(file).areMergedStatisticsTrusted()
          ? numbers
          : null;
    }

    /**
     * Returns the column's value if it is the same in all rows; -1 if the values differ or the file
     * has no usable statistics.
     */
    long constantValue(ScanColumn column) {
      IntegerColumnStatistics numbers = trustedStatisticsOf(column);
      return numbers != null
              && numbers.getNumberOfValues() > 0
              && numbers.getMinimum() == numbers.getMaximum()
          ? numbers.getMinimum()
          : -1;
    }

    /** Returns the greatest value; -1 if the file has no usable statistics. */
    long maximum(ScanColumn column) {
      IntegerColumnStatistics numbers = trustedStatisticsOf(column);
      return numbers == null || numbers.getNumberOfValues() == 0 ? -1 : numbers.getMaximum();
    }
  }
}
