package io.nyala.storage.sink;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.source.KeyedWrite;
import io.nyala.spi.source.WriteSpec;
import io.nyala.spi.vector.LongVector;
import io.nyala.storage.acid.WriteNames;
import io.nyala.storage.format.FileWriter;
import io.nyala.storage.format.RowColumn;
import io.nyala.storage.orc.OrcEvents;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import org.apache.hadoop.fs.Path;

/**
 * The files of a full ACID table. A slot stands for a statement number and a bucket. Each has one
 * file, because the rows of two files would have the same keys.
 *
 * <p>An INSERT has one statement number. UPDATE, DELETE and MERGE have three, in this order:
 *
 * <ol>
 *   <li>the keys of deleted and updated rows, in the bucket of the row
 *   <li>the new versions of updated rows, in the same bucket
 *   <li>inserted rows
 * </ol>
 */
final class KeyedLayout implements FileLayout {
  private static final int BUCKETS = WriteNames.MAX_NUMBER + 1;
  private static final int UPDATED = BUCKETS;
  private static final int INSERTED = 2 * BUCKETS;

  /** Opens an ORC file with row keys. */
  @FunctionalInterface
  interface EventWriters {
    FileWriter open(Path file, OrcEvents events) throws IOException;
  }

  private final WriteSpec write;
  private final KeyedWrite keyed;
  private final EventWriters writers;
  private final TableBuckets buckets;

  /** Position of {@link KeyedWrite#CHANGE_COLUMNS} in a batch. */
  private final int changes;

  // the last existing row that was seen
  private int lastPartition = -1;
  private long lastWriteId;
  private long lastBucketId;
  private long lastRowId;

  KeyedLayout(WriteSpec write, KeyedWrite keyed, EventWriters writers) {
    this.write = write;
    this.keyed = keyed;
    this.writers = writers;
    this.buckets = new TableBuckets(write);
    this.changes = write.columns().size() + write.dynamicPartitionColumns().size();
    if (buckets.count() > BUCKETS || keyed.task() >= BUCKETS) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "The transactional table "
              + write.table()
              + " cannot be written with more than "
              + BUCKETS
              + " buckets or tasks");
    }
  }

  @Override
  public int slots() {
    return KeyedWrite.STATEMENTS_OF_CHANGES * BUCKETS;
  }

  @Override
  public List<int[]> assign(RowColumn[] columns, int[] partitionOf, int size) {
    int[] newRows = buckets.of(columns, size, keyed.task());
    if (!keyed.changesRows()) {
      return List.of(newRows);
    }
    int[] deletedRows = new int[size];
    int key = changes + KeyedWrite.KEY_COLUMN;
    for (int row = 0; row < size; row++) {
      long operation = number(columns[changes], row);
      if (operation == KeyedWrite.INSERT) {
        deletedRows[row] = NO_SLOT;
        newRows[row] += INSERTED;
        continue;
      }
      requireAscending(
          partitionOf[row],
          number(columns[key], row),
          number(columns[key + 1], row),
          number(columns[key + 2], row));
      int bucket = (int) number(columns[changes + KeyedWrite.BUCKET_COLUMN], row);
      if (bucket < 0 || bucket >= BUCKETS) {
        throw new NyalaException(
            ErrorCode.CORRUPT_FILE,
            "A row of "
                + write.table()
                + " has the invalid bucket number "
                + bucket
                + " in its ROW__ID");
      }
      deletedRows[row] = operation == KeyedWrite.KEEP ? NO_SLOT : bucket;
      newRows[row] = operation == KeyedWrite.UPDATE ? UPDATED + bucket : NO_SLOT;
    }
    return List.of(deletedRows, newRows);
  }

  private static long number(RowColumn column, int row) {
    return ((LongVector) column.values()).values()[column.position(row)];
  }

  /** Checks that the key of a row is greater than that of the row before it in its partition. */
  private void requireAscending(int partition, long writeId, long bucketId, long rowId) {
    int order = Long.compare(writeId, lastWriteId);
    order = order != 0 ? order : Long.compare(bucketId, lastBucketId);
    order = order != 0 ? order : Long.compare(rowId, lastRowId);
    if (partition == lastPartition && order == 0) {
      throw HiveErrors.mergeCardinality(write.table().toString());
    }
    if (partition == lastPartition && order < 0) {
      throw new IllegalStateException("the changed rows are not sorted by their keys");
    }
    lastPartition = partition;
    lastWriteId = writeId;
    lastBucketId = bucketId;
    lastRowId = rowId;
  }

  private boolean isOfDeletes(int slot) {
    return keyed.changesRows() && slot < UPDATED;
  }

  private int statement(int slot) {
    return keyed.statement() + slot / BUCKETS;
  }

  @Override
  public RowColumn[] columns(int slot, RowColumn[] all) {
    return isOfDeletes(slot) ? all : Arrays.copyOf(all, write.columns().size());
  }

  @Override
  public String nextFileName(int slot) {
    String directory =
        write.overwrite()
            ? WriteNames.base(keyed.writeId())
            : isOfDeletes(slot)
                ? WriteNames.deleteDelta(keyed.writeId(), statement(slot))
                : WriteNames.delta(keyed.writeId(), statement(slot));
    return directory + "/" + WriteNames.bucketFile(slot % BUCKETS);
  }

  @Override
  public OptionalInt bucket(int slot) {
    return OptionalInt.of(slot % BUCKETS);
  }

  @Override
  public FileWriter open(int slot, DynamicPartitions.Partition partition, Path file)
      throws IOException {
    return writers.open(
        file,
        isOfDeletes(slot)
            ? OrcEvents.deletes(keyed.writeId(), changes + KeyedWrite.KEY_COLUMN)
            : OrcEvents.inserts(
                keyed.writeId(), WriteNames.bucketId(slot % BUCKETS, statement(slot))));
  }

  @Override
  public boolean hasOneFilePerSlot() {
    return true;
  }
}
