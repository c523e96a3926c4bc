package io.nyala.storage.orc;

import io.nyala.spi.vector.LongVector;
import io.nyala.storage.format.ColumnView;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.apache.hadoop.hive.ql.exec.vector.ColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.LongColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.StructColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.VectorizedRowBatch;
import org.apache.orc.OrcFile;

/**
 * Converts rows to ACID events, the records of a transactional table's ORC file, by adding the
 * operation (insert or delete) and the row key. The key is Hive's ROW__ID: write ID, bucket and row
 * ID. A file contains either inserted rows or the keys of deleted rows. This class also adds the
 * last key of each stripe and the row count to the file footer, in the format of Hive's
 * OrcRecordUpdater. Hive 3 needs both footer entries.
 */
public final class AcidEventEncoder implements OrcFile.WriterCallback {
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
  private boolean stripeHasRows;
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
    stripeHasRows = true;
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

  /**
   * Records the stripe's last row key for the footer. The ORC library (orc-core) ends a stripe only
   * after a whole batch, so the stripe ends with the last row of the latest batch.
   */
  @Override
  public void preStripeWrite(OrcFile.WriterContext context) {
    if (stripeHasRows) {
      lastKeysOfStripes.append(lastKey[0]).append(',').append(lastKey[1]).append(',');
      lastKeysOfStripes.append(lastKey[2]).append(';');
      stripeHasRows = false;
    }
  }

  /** Adds Hive's entries to the footer. orc-core calls this before it writes the last stripe. */
  @Override
  public void preFooterWrite(OrcFile.WriterContext context) {
    preStripeWrite(context);
    addMetadata(context, "hive.acid.key.index", lastKeysOfStripes.toString());
    addMetadata(
        context, "hive.acid.stats", firstKeyColumn < 0 ? rowCount + ",0,0" : "0,0," + rowCount);
    addMetadata(context, "hive.acid.version", "2");
  }

  private static void addMetadata(OrcFile.WriterContext context, String key, String value) {
    context
        .getWriter()
        .addUserMetadata(key, ByteBuffer.wrap(value.getBytes(StandardCharsets.UTF_8)));
  }
}
