package io.nyala.spi.source;

import io.nyala.spi.catalog.Column;
import io.nyala.spi.type.DataType;
import java.util.List;
import java.util.OptionalInt;

/**
 * Describes a write to a full ACID table, which is a transactional Hive table that supports UPDATE
 * and DELETE. The files of such a table store a key with each row. The key is Hive's ROW__ID, which
 * has three fields: writeid, bucketid and rowid.
 *
 * @param writeId Hive's write id, which identifies the write within the table
 * @param statementId Hive's statement id, which distinguishes several writes of one statement to
 *     the same table. A write that changes rows uses {@link #STATEMENT_IDS_PER_CHANGE} consecutive
 *     ids, starting with this id
 * @param isUpdateDeleteOrMerge whether the rows come from UPDATE, DELETE or MERGE. The last columns
 *     of such rows are the {@link #CHANGE_COLUMNS}. The rows are sorted by partition, bucket and
 *     ROW__ID. All ROW__IDs of one partition and bucket go to the same writer
 * @param isBucketed whether the table has buckets, so that an updated row must keep its bucket
 * @param taskIndex the index of the writing task among the tasks of the write. In a table without
 *     buckets, new rows get this index as their bucket number. Different tasks thus generate
 *     different ROW__IDs. Scaled writers get the number with each row instead, see {@link
 *     #maxWritersPerPartition}
 * @param statementStride the distance between the statement ids of the writers of one partition,
 *     which then all use bucket 0; 0 if each writer has a bucket number of its own
 */
public record AcidWrite(
    long writeId,
    int statementId,
    boolean isUpdateDeleteOrMerge,
    boolean isBucketed,
    int taskIndex,
    int statementStride)
    implements WriteDetails {
  /**
   * Number of statement ids that an UPDATE, DELETE or MERGE uses: one each for deleted rows,
   * updated rows and inserted rows.
   */
  public static final int STATEMENT_IDS_PER_CHANGE = 3;

  /** Operation code for a row that MERGE has matched but does not change. */
  public static final int OPERATION_KEEP = 0;

  /** Operation code for a new row. Its ROW__ID columns are NULL. */
  public static final int OPERATION_INSERT = 1;

  /** Operation code for a row that is deleted. The values of its data columns are ignored. */
  public static final int OPERATION_DELETE = 2;

  /** Operation code for a row that is updated. Its data columns hold the new values. */
  public static final int OPERATION_UPDATE = 3;

  /**
   * Operation code for the new version of an updated row whose old version is deleted by another
   * row. Its ROW__ID columns are NULL.
   */
  public static final int OPERATION_NEW_VERSION = 4;

  /** Hive's ROW__ID has 12 bits for the bucket number. */
  private static final int BUCKET_NUMBER_COUNT = 1 << 12;

  /**
   * The trailing columns of an input row of UPDATE, DELETE or MERGE. These columns follow the
   * partition columns. They contain the operation code, the row's bucket number (not encoded), and
   * the three fields of its ROW__ID. The field {@code bucketid} is Hive's encoded form of the
   * bucket number and the statement id.
   */
  public static final List<Column> CHANGE_COLUMNS =
      List.of(
          new Column("operation", DataType.INT, ""),
          new Column("bucket", DataType.INT, ""),
          new Column("writeid", DataType.BIGINT, ""),
          new Column("bucketid", DataType.INT, ""),
          new Column("rowid", DataType.BIGINT, ""));

  /** Position of the bucket number in {@link #CHANGE_COLUMNS}. */
  public static final int BUCKET_COLUMN = 1;

  /** Position of {@code writeid}, the first field of ROW__ID, in {@link #CHANGE_COLUMNS}. */
  public static final int FIRST_ROW_ID_COLUMN = 2;

  @Override
  public String kind() {
    return AcidRowVisibility.KIND;
  }

  @Override
  public List<Column> changeColumns() {
    return isUpdateDeleteOrMerge ? CHANGE_COLUMNS : List.of();
  }

  @Override
  public Routing routing() {
    if (!isUpdateDeleteOrMerge) {
      return Routing.BY_PARTITION;
    }
    return isBucketed ? Routing.BY_ROW_ID : Routing.DELETES_BY_ROW_ID;
  }

  @Override
  public OptionalInt maxWritersPerPartition() {
    return OptionalInt.of(BUCKET_NUMBER_COUNT / Math.max(1, statementStride));
  }

  @Override
  public boolean writesOneFilePerBucket() {
    return true;
  }

  @Override
  public AcidWrite forTask(int index) {
    return new AcidWrite(
        writeId, statementId, isUpdateDeleteOrMerge, isBucketed, index, statementStride);
  }
}
