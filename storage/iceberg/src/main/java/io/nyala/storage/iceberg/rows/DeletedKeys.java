package io.nyala.storage.iceberg.rows;

import io.nyala.spi.memory.MemoryContext;
import io.nyala.spi.vector.VectorBatch;
import io.nyala.storage.format.ColumnView;
import io.nyala.storage.format.deletes.DeletedRowsCache;
import java.util.Arrays;

/**
 * Holds the keys of one Iceberg equality delete file in a hash table with linear probing. A row is
 * deleted if its key columns equal one of these keys. One thread adds the keys. Afterwards the hash
 * table does not change, and all threads may read it.
 */
final class DeletedKeys implements DeletedRowsCache.DeletedRowSet {
  /**
   * The encoded keys, one after another, starting at index 1. Each key begins with one header long,
   * which has the key's hash in the high 32 bits and its length in the low 32 bits. The longs
   * (words) of the {@link EncodedKey} follow the header. Index 0 is unused, because 0 marks a free
   * slot in {@link #slots}.
   */
  private long[] words = new long[64];

  private int usedWords = 1;

  /**
   * The hash table. Each slot is the position of a key's header in {@link #words}, or 0 if the slot
   * is free. At most half of the slots are used.
   */
  private int[] slots = new int[16];

  private int keyCount;

  /**
   * Adds each row of a batch as a key. The batch must contain only the key columns. The method
   * reserves memory before it allocates the memory.
   */
  void add(VectorBatch batch, MemoryContext memory) {
    ColumnView[] columns = ColumnView.of(batch, 0, batch.columnCount());
    EncodedKey key = new EncodedKey();
    for (int row = 0; row < batch.size(); row++) {
      key.encodeRow(columns, row);
      int slot = findSlot(key);
      if (slots[slot] == 0) {
        int end = Math.addExact(usedWords, key.wordCount() + 1);
        if (end > words.length) {
          int larger = Math.addExact(end, end / 2);
          memory.setReservedBytes(bytes() + (long) Long.BYTES * larger);
          words = Arrays.copyOf(words, larger);
        }
        words[usedWords] = header(key);
        System.arraycopy(key.words(), 0, words, usedWords + 1, key.wordCount());
        slots[slot] = usedWords;
        usedWords = end;
        if (++keyCount > slots.length / 2) {
          memory.setReservedBytes(bytes() + 2L * Integer.BYTES * slots.length);
          grow();
        }
      }
    }
    memory.setReservedBytes(bytes());
  }

  boolean contains(EncodedKey key) {
    return slots[findSlot(key)] != 0;
  }

  /**
   * Returns the slot that holds the key. If the key is absent, returns the free slot at which to
   * insert it.
   */
  private int findSlot(EncodedKey key) {
    long header = header(key);
    int slot = initialSlot(key.hash(), slots.length);
    for (int headerIndex = slots[slot]; headerIndex != 0; headerIndex = slots[slot]) {
      if (words[headerIndex] == header
          && Arrays.equals(
              words,
              headerIndex + 1,
              headerIndex + 1 + key.wordCount(),
              key.words(),
              0,
              key.wordCount())) {
        break;
      }
      slot = (slot + 1) & (slots.length - 1);
    }
    return slot;
  }

  private static long header(EncodedKey key) {
    return ((long) key.hash() << Integer.SIZE) | key.wordCount();
  }

  /**
   * Returns the slot of the hash table at which the search for a key begins. The slot number is the
   * highest log2({@code slotCount}) bits of the hash.
   */
  private static int initialSlot(int hash, int slotCount) {
    return hash >>> (Integer.numberOfLeadingZeros(slotCount) + 1);
  }

  private void grow() {
    int[] larger = new int[Math.multiplyExact(slots.length, 2)];
    for (int headerIndex : slots) {
      if (headerIndex != 0) {
        int slot = initialSlot((int) (words[headerIndex] >>> Integer.SIZE), larger.length);
        while (larger[slot] != 0) {
          slot = (slot + 1) & (larger.length - 1);
        }
        larger[slot] = headerIndex;
      }
    }
    slots = larger;
  }

  /** Returns the heap bytes that the keys and the hash table use. */
  @Override
  public long bytes() {
    return (long) Long.BYTES * words.length + (long) Integer.BYTES * slots.length;
  }
}
