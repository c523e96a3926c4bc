package io.nyala.storage.orc;

import io.nyala.spi.vector.LongVector;
import io.nyala.storage.format.ColumnView;
import java.util.Map;
import org.apache.hadoop.hive.ql.exec.vector.ColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.LongColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.StructColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.VectorizedRowBatch;

/**
 * Converts rows to ACID events, the records of a transactional table's ORC file, by adding the
 * operation (insert or delete) and the row key. The key is Hive's ROW__ID: write ID, bucket and row
 * ID. A file contains either inserted rows or the keys of deleted rows. This class also adds the
 * last key of each stripe and the row count to the file footer, in the format of Hive's
 * OrcRecordUpdater. Hive 3 needs both footer entries.
 */
public final class AcidEventEncoder {
  private static final int INSERT_OPERATION = 0;
  private static final int DELETE_OPERATION = 2;
  private static final int KEY_PART_COUNT = 3;

  private final long writeId;
  private final int bucketId;

  /**
   * Index of the input column at which the three-column row key starts; -1 if the file contains
   * inserted rows.
   */
  private final int firstKeyColumn;

  /**
   * The last row key of each finished stripe. Each key is written as {@code writeId,bucket,rowId}
   * and followed by a semicolon.
   */
  private final StringBuilder lastKeysOfStripes = new StringBuilder();

  private final long[] lastKey = new long[KEY_PART_COUNT];

  private long rowCount;

  private AcidEventEncoder(long writeId, int bucketId, int firstKeyColumn) {
    this.writeId = writeId;
    this.bucketId = bucketId;
    this.firstKeyColumn = firstKeyColumn;
  }

  /** Creates an encoder for a file of inserted rows. The rows get row IDs from 0 upwards. */
  public static AcidEventEncoder forInserts(long writeId, int bucketId) {
    return new AcidEventEncoder(writeId, bucketId, -1);
  }

  /**
   * Creates an encoder for a file of deleted rows. The keys must arrive in ascending order, because
   * Hive ignores keys that are out of order.
   *
   * @param firstKeyColumn index of the input column at which the three-column row key (ROW__ID)
   *     starts
   */
  public static AcidEventEncoder forDeletes(long writeId, int firstKeyColumn) {
    return new AcidEventEncoder(writeId, 0, firstKeyColumn);
  }

  /**
   * Fills the ACID metadata columns of the batch for {@code size} rows, starting at {@code
   * rowNumbers[from]}.
   *
   * @return the vectors that the caller fills with the table's columns; none for deleted rows
   */
  ColumnVector[] fillAcidColumns(
      ColumnView[] input, int[] rowNumbers, int from, int size, VectorizedRowBatch batch) {
    boolean deletes = firstKeyColumn >= 0;
    int firstPart = OrcLayout.WRITE_ID.ordinal();
    fillWithConstant(
        batch, OrcLayout.OPERATION.ordinal(), deletes ? DELETE_OPERATION : INSERT_OPERATION);
    fillWithConstant(batch, OrcLayout.CURRENT_WRITE_ID.ordinal(), writeId);
    if (deletes) {
      for (int part = 0; part < KEY_PART_COUNT; part++) {
        ColumnView column = input[firstKeyColumn + part];
        long[] values = ((LongVector) column.values()).values();
        long[] out = ((LongColumnVector) batch.cols[firstPart + part]).vector;
        for (int i = 0; i < size; i++) {
          out[i] = values[column.position(rowNumbers[from + i])];
        }
      }
    } else {
      fillWithConstant(batch, firstPart, writeId);
      fillWithConstant(batch, OrcLayout.BUCKET.ordinal(), bucketId);
      long[] out = ((LongColumnVector) batch.cols[OrcLayout.ROW_ID.ordinal()]).vector;
      for (int i = 0; i < size; i++) {
        out[i] = rowCount + i;
      }
    }
    for (int part = 0; part < KEY_PART_COUNT; part++) {
      LongColumnVector column = (LongColumnVector) batch.cols[firstPart + part];
      lastKey[part] = column.vector[column.isRepeating ? 0 : size - 1];
    }
    rowCount += size;

    StructColumnVector row = (StructColumnVector) batch.cols[OrcLayout.ROW_STRUCT_POSITION];
    if (!deletes) {
      return row.fields;
    }
    row.isRepeating = true;
    row.noNulls = false;
    row.isNull[0] = true;
    return new ColumnVector[0];
  }

  private static void fillWithConstant(VectorizedRowBatch batch, int column, long value) {
    ((LongColumnVector) batch.cols[column]).fill(value);
  }

  /** Returns whether the file has rows of the table, rather than the keys of deleted rows. */
  boolean hasTableRows() {
    return firstKeyColumn < 0;
  }

  /** Records the key of the latest row as the last key of a stripe. */
  void endStripe() {
    lastKeysOfStripes.append(lastKey[0]).append(',').append(lastKey[1]).append(',');
    lastKeysOfStripes.append(lastKey[2]).append(';');
  }

  /** Returns Hive's entries for the file footer. */
  Map<String, String> footerEntries() {
    return Map.of(
        "hive.acid.key.index",
        lastKeysOfStripes.toString(),
        "hive.acid.stats",
        hasTableRows() ? rowCount + ",0,0" : "0,0," + rowCount,
        "hive.acid.version",
        "2");
  }
}
