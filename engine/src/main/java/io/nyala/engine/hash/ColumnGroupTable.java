package io.nyala.engine.hash;

import io.nyala.engine.column.ColumnHash;
import io.nyala.engine.column.DecodedColumn;
import io.nyala.engine.column.LongPages;
import io.nyala.engine.column.NullMatch;
import io.nyala.engine.column.RowStore;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorSizes;
import java.util.Arrays;
import java.util.List;

/**
 * A hash table that gives each distinct key a group number, for keys of any type.
 *
 * <p>The table processes a batch in rounds. In each round, every row that has no group yet (a
 * pending row) probes the table. If the row reaches an empty slot, it starts a new group. If the
 * row reaches a group with the same hash, that group becomes the row's candidate. The key of each
 * row is then compared with the key of its candidate, one column at a time. A row whose key differs
 * continues probing in the next round.
 */
final class ColumnGroupTable implements GroupTable {
  private static final int INITIAL_SLOTS = 1 << 10;

  /** For each slot, its group number plus 1, or 0 if the slot is empty. */
  private int[] slots = new int[INITIAL_SLOTS];

  private final LongPages groupHashes = new LongPages();
  private final RowStore groupKeys;
  private final DictionaryGroupCache dictionaryCache = new DictionaryGroupCache();
  private int size;

  ColumnGroupTable(List<DataType> types) {
    groupKeys = new RowStore(types);
  }

  @Override
  public int size() {
    return size;
  }

  @Override
  public void findOrAddGroups(DecodedColumn[] keys, int count, int[] result) {
    int combinations = DictionaryGroupCache.countCombinations(keys, count);
    if (combinations > 0) {
      dictionaryCache.findOrAddGroups(
          keys, count, combinations, result, this::findOrAddGroupsWithoutCache);
    } else {
      findOrAddGroupsWithoutCache(keys, count, result);
    }
  }

  private void findOrAddGroupsWithoutCache(DecodedColumn[] keys, int count, int[] result) {
    ensureSlotCapacity(count);
    probe(keys, count, result, true);
  }

  @Override
  public void findGroups(DecodedColumn[] keys, int count, int[] result) {
    probe(keys, count, result, false);
  }

  private void probe(DecodedColumn[] keys, int count, int[] result, boolean addsNewKeys) {
    long[] rowHashes = new long[count];
    ColumnHash.hashRows(keys, count, rowHashes);
    int mask = slots.length - 1;
    int[] rowSlots = new int[count];
    int[] pending = new int[count];
    for (int i = 0; i < count; i++) {
      rowSlots[i] = homeSlot(rowHashes[i], mask);
      pending[i] = i;
    }
    int[] candidates = new int[count];
    int[] added = new int[count];
    boolean[] matches = new boolean[count];
    int pendingCount = count;
    while (pendingCount > 0) {
      int candidateCount = 0;
      int addedCount = 0;
      for (int k = 0; k < pendingCount; k++) {
        int row = pending[k];
        long hash = rowHashes[row];
        int slot = rowSlots[row];
        int entry = slots[slot];
        while (entry != 0 && groupHashes.get(entry - 1) != hash) {
          slot = (slot + 1) & mask;
          entry = slots[slot];
        }
        rowSlots[row] = slot;
        if (entry != 0) {
          candidates[candidateCount] = entry - 1;
          pending[candidateCount++] = row;
        } else if (addsNewKeys) {
          slots[slot] = size + 1;
          groupHashes.set(size, hash);
          result[row] = size++;
          added[addedCount++] = row;
        } else {
          result[row] = -1;
        }
      }
      if (addedCount > 0) {
        groupKeys.append(keys, added, addedCount);
      }
      pendingCount =
          compareWithCandidates(keys, candidates, pending, candidateCount, matches, result);
      for (int k = 0; k < pendingCount; k++) {
        rowSlots[pending[k]] = (rowSlots[pending[k]] + 1) & mask;
      }
    }
  }

  /**
   * Compares the pending rows with their candidates. A row that matches gets the candidate's group
   * number in {@code result}. Rows that differ stay in {@code pending}. Returns the number of rows
   * that are still pending.
   */
  private int compareWithCandidates(
      DecodedColumn[] keys,
      int[] candidates,
      int[] pending,
      int count,
      boolean[] matches,
      int[] result) {
    Arrays.fill(matches, 0, count, true);
    for (int i = 0; i < keys.length; i++) {
      groupKeys
          .column(i)
          .markMismatches(candidates, keys[i], pending, count, NullMatch.EQUAL, matches);
    }
    int remaining = 0;
    for (int k = 0; k < count; k++) {
      if (matches[k]) {
        result[pending[k]] = candidates[k];
      } else {
        pending[remaining++] = pending[k];
      }
    }
    return remaining;
  }

  private static int homeSlot(long hash, int mask) {
    return (int) (hash ^ (hash >>> 32)) & mask;
  }

  private void ensureSlotCapacity(int rows) {
    groupHashes.ensureCapacity(size + rows);
    int needed = LongGroupTable.slotCountFor((long) size + rows);
    if (needed > slots.length) {
      int[] grown = new int[needed];
      int mask = needed - 1;
      for (int group = 0; group < size; group++) {
        int slot = homeSlot(groupHashes.get(group), mask);
        while (grown[slot] != 0) {
          slot = (slot + 1) & mask;
        }
        grown[slot] = group + 1;
      }
      slots = grown;
    }
  }

  @Override
  public Vector[] keysOfGroupRange(int from, int count) {
    return groupKeys.gatherColumns(rowRange(from, count), count);
  }

  @Override
  public long keyBytesOfGroupRange(int from, int count) {
    return groupKeys.gatherResultBytes(rowRange(from, count), count);
  }

  private static int[] rowRange(int from, int count) {
    int[] rows = new int[count];
    Arrays.setAll(rows, i -> from + i);
    return rows;
  }

  @Override
  public Vector[] keysOfGroups(int[] groupNumbers, int count) {
    return groupKeys.gatherColumns(groupNumbers, count);
  }

  /**
   * Returns an upper bound for the additional heap bytes that adding these rows needs. If all keys
   * are dictionary-encoded, the number of new groups is bounded by the number of combinations of
   * dictionary entries.
   */
  @Override
  public long growthBytes(DecodedColumn[] keys, int count) {
    int combinations = DictionaryGroupCache.countCombinations(keys, count);
    if (combinations == 0 || combinations > count / 2) {
      return additionalBytesIfAllKeysAreNew(keys, count);
    }
    DecodedColumn[] entries = new DecodedColumn[keys.length];
    for (int k = 0; k < keys.length; k++) {
      int[] ids = new int[combinations];
      for (int i = 0; i < combinations; i++) {
        ids[i] = i % keys[k].base().size();
      }
      entries[k] = new DecodedColumn(keys[k].base(), ids, combinations);
    }
    return additionalBytesIfAllKeysAreNew(entries, combinations);
  }

  private long additionalBytesIfAllKeysAreNew(DecodedColumn[] keys, int count) {
    return groupKeys.growthBytes(keys, count) + growthBytes(count);
  }

  /**
   * Returns an upper bound for the additional heap bytes of {@code count} new groups, without their
   * key values.
   */
  @Override
  public long growthBytes(int count) {
    int needed = LongGroupTable.slotCountFor((long) size + count);
    return groupHashes.growthBytes(size + count) + (needed > slots.length ? 4L * needed + 16 : 0);
  }

  @Override
  public long heapBytes() {
    return groupKeys.heapBytes()
        + groupHashes.heapBytes()
        + VectorSizes.of(slots)
        + dictionaryCache.heapBytes();
  }
}
