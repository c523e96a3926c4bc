package io.nyala.storage.format.deletes;

import io.nyala.spi.memory.MemoryContext;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The keys of the deleted rows of a transactional table. A key has three parts: the id of the write
 * that inserted the row, the bucket, and the row number. Immutable.
 */
public final class DeletedRows implements DeletedRowsCache.DeletedRowSet {
  public static final DeletedRows NONE = new DeletedRows(Map.of(), 0);

  /** Fixed heap bytes per {@link WriteAndBucket}, for its map entry, key and empty array. */
  private static final long BYTES_PER_WRITE_AND_BUCKET = 256;

  /**
   * The write id and bucket of a row key. All rows that one statement inserts into one file share
   * both values.
   */
  private record WriteAndBucket(long writeId, int bucket) {}

  /** The numbers of the deleted rows for each write id and bucket, distinct and ascending. */
  private final Map<WriteAndBucket, long[]> deletedRowNumbers;

  private final long bytes;

  private DeletedRows(Map<WriteAndBucket, long[]> deletedRowNumbers, long bytes) {
    this.deletedRowNumbers = deletedRowNumbers;
    this.bytes = bytes;
  }

  /** Collects the keys of deleted rows in any order, and reserves memory for the keys. */
  public static final class Builder {
    private final MemoryContext memory;
    private final Map<WriteAndBucket, RowNumberList> rowNumbersByWriteAndBucket = new HashMap<>();
    private long lastWriteId = -1;
    private int lastBucket;
    private RowNumberList lastRowNumbers = new RowNumberList();
    private long reservedBytes;

    Builder(MemoryContext memory) {
      this.memory = memory;
    }

    /** Adds the key of a deleted row. */
    public void add(long writeId, int bucket, long row) {
      if (writeId != lastWriteId || bucket != lastBucket) {
        lastRowNumbers =
            rowNumbersByWriteAndBucket.computeIfAbsent(
                new WriteAndBucket(writeId, bucket), group -> new RowNumberList());
        lastWriteId = writeId;
        lastBucket = bucket;
        if (lastRowNumbers.size == 0) {
          reserveBytes(BYTES_PER_WRITE_AND_BUCKET);
        }
      }
      if (lastRowNumbers.isFull()) {
        reserveBytes(lastRowNumbers.bytes()); // The array is about to double in size.
      }
      lastRowNumbers.add(row);
    }

    private void reserveBytes(long additionalBytes) {
      memory.reserve(additionalBytes);
      reservedBytes += additionalBytes;
    }

    DeletedRows build() {
      Map<WriteAndBucket, long[]> rows = new HashMap<>();
      rowNumbersByWriteAndBucket.forEach(
          (group, numbers) -> rows.put(group, numbers.sortedAndDistinct()));
      return rows.isEmpty() ? NONE : new DeletedRows(rows, reservedBytes);
    }
  }

  private static final class RowNumberList {
    private long[] values = new long[16];
    private int size;
    private boolean isStrictlyAscending = true;

    boolean isFull() {
      return size == values.length;
    }

    long bytes() {
      return (long) Long.BYTES * values.length;
    }

    void add(long value) {
      if (isFull()) {
        values = Arrays.copyOf(values, Math.multiplyExact(2, size));
      }
      isStrictlyAscending &= size == 0 || values[size - 1] < value;
      values[size++] = value;
    }

    /**
     * Returns the row numbers in ascending order and without duplicates. Duplicates occur because
     * several files can delete the same row.
     */
    long[] sortedAndDistinct() {
      if (isStrictlyAscending) {
        return Arrays.copyOf(values, size);
      }
      Arrays.sort(values, 0, size);
      int distinct = 1;
      for (int i = 1; i < size; i++) {
        if (values[i] != values[distinct - 1]) {
          values[distinct++] = values[i];
        }
      }
      return Arrays.copyOf(values, distinct);
    }
  }

  /** Returns the heap bytes of the keys. */
  @Override
  public long bytes() {
    return bytes;
  }

  public boolean isEmpty() {
    return deletedRowNumbers.isEmpty();
  }

  /** Returns whether any row with this write id and bucket is deleted. */
  public boolean hasDeletedRows(long writeId, int bucket) {
    return deletedRowNumbers(writeId, bucket) != null;
  }

  /**
   * Returns the numbers of the deleted rows with this write id and bucket, distinct and ascending;
   * null if there are none.
   */
  long @Nullable [] deletedRowNumbers(long writeId, int bucket) {
    return deletedRowNumbers.get(new WriteAndBucket(writeId, bucket));
  }
}
