package io.nyala.storage.format.deletes;

/**
 * Describes where to find the three parts of a row key of a transactional table: write id, bucket
 * and row number. Each part is either a constant for the whole file or an added column. An added
 * column is one that the file reader appends to each batch, after the output columns of the scan.
 *
 * @param writeIdColumn position of the write ids among the added columns; -1 if all rows have
 *     {@code writeId}
 * @param bucketColumn position of the buckets among the added columns; -1 if all rows have {@code
 *     bucket}
 * @param rowNumberColumn position of the row numbers among the added columns
 * @param rowNumberOffset an offset that is added to each row number
 * @param lastWriteIdColumn position of each row's last write id among the added columns; -1 if all
 *     rows are visible. The last write id identifies the write that last changed the row, and
 *     decides whether the row is visible. The last write id differs from the write id in the row
 *     key only if an old version of Hive updated the row in place
 */
public record RowKeyLayout(
    int writeIdColumn,
    long writeId,
    int bucketColumn,
    int bucket,
    int rowNumberColumn,
    long rowNumberOffset,
    int lastWriteIdColumn) {
  /** Returns whether write id and bucket are the same for all rows. */
  boolean hasConstantWriteIdAndBucket() {
    return writeIdColumn < 0 && bucketColumn < 0;
  }
}
