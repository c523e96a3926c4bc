package io.nyala.engine.hash;

import io.nyala.engine.column.DecodedColumn;
import io.nyala.engine.column.LongPages;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorSizes;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A hash table for a single key column whose values are stored as longs. It uses open addressing
 * with linear probing.
 */
final class LongGroupTable implements GroupTable {
  private static final int INITIAL_SLOTS = 1 << 10;

  /**
   * 2⁶⁴ divided by the golden ratio. A key is multiplied by this number, and the top bits of the
   * product select the slot.
   */
  private static final long HASH_MULTIPLIER = 0x9E3779B97F4A7C15L;

  /** Number of slots that fit into the processor's cache. */
  private static final int CACHE_RESIDENT_SLOTS = 1 << 16;

  /** Per slot, the group number plus 1, or 0 if the slot is empty. */
  private int[] slots = new int[INITIAL_SLOTS];

  /** Per slot, the key of the group in that slot. */
  private long[] slotKeys = new long[INITIAL_SLOTS];

  /** Per group number, the key of that group. */
  private final LongPages groupKeys = new LongPages();

  private int size;

  /** Group number of the NULL key, or -1 if no NULL key has been added. */
  private int nullGroup = -1;

  @Override
  public int size() {
    return size;
  }

  @Override
  public void findOrAddGroups(DecodedColumn[] keys, int count, int[] groups) {
    ensureSlotCapacity(count);
    DecodedColumn column = keys[0];
    long[] values = ((LongVector) column.base()).values();
    boolean[] nulls = column.nulls();
    int[] ids = column.ids();
    int mask = slots.length - 1;
    int shift = Integer.numberOfLeadingZeros(mask) + 32;
    boolean exceedsCache = slots.length > CACHE_RESIDENT_SLOTS;
    if (exceedsCache) {
      probeHomeSlots(values, ids, count, shift, groups);
    }
    for (int i = 0; i < count; i++) {
      int p = ids == null ? i : ids[i];
      if (nulls != null && nulls[p]) {
        if (nullGroup < 0) {
          nullGroup = size++;
        }
        groups[i] = nullGroup;
        continue;
      }
      if (exceedsCache && groups[i] >= 0) {
        continue;
      }
      long key = values[p];
      int slot = (int) ((key * HASH_MULTIPLIER) >>> shift);
      while (true) {
        int entry = slots[slot];
        if (entry == 0) {
          slots[slot] = size + 1;
          slotKeys[slot] = key;
          groupKeys.set(size, key);
          groups[i] = size++;
          break;
        }
        if (slotKeys[slot] == key) {
          groups[i] = entry - 1;
          break;
        }
        slot = (slot + 1) & mask;
      }
    }
  }

  /**
   * Looks up each key only in its home slot, the first slot that linear probing would visit. Writes
   * the group number into {@code groups}, or -1 if the key is not in its home slot. The loop has no
   * branches, so that the processor can load the slots of many rows in parallel.
   */
  private void probeHomeSlots(
      long[] values, int @Nullable [] ids, int count, int shift, int[] groups) {
    int[] entries = slots;
    long[] keysBySlot = slotKeys;
    for (int i = 0; i < count; i++) {
      long key = values[ids == null ? i : ids[i]];
      int slot = (int) ((key * HASH_MULTIPLIER) >>> shift);
      int group = entries[slot] - 1; // -1 for an empty slot
      groups[i] = keysBySlot[slot] == key ? group : -1;
    }
  }

  @Override
  public void findGroups(DecodedColumn[] keys, int count, int[] groups) {
    DecodedColumn column = keys[0];
    long[] values = ((LongVector) column.base()).values();
    boolean[] nulls = column.nulls();
    int[] ids = column.ids();
    int mask = slots.length - 1;
    int shift = Integer.numberOfLeadingZeros(mask) + 32;
    for (int i = 0; i < count; i++) {
      int p = ids == null ? i : ids[i];
      if (nulls != null && nulls[p]) {
        groups[i] = nullGroup;
        continue;
      }
      long key = values[p];
      int slot = (int) ((key * HASH_MULTIPLIER) >>> shift);
      int entry = slots[slot];
      while (entry != 0 && slotKeys[slot] != key) {
        slot = (slot + 1) & mask;
        entry = slots[slot];
      }
      groups[i] = entry - 1;
    }
  }

  private void ensureSlotCapacity(int rows) {
    groupKeys.ensureCapacity(size + rows);
    int needed = slotCountFor(size + rows);
    if (needed > slots.length) {
      int[] grown = new int[needed];
      long[] grownKeys = new long[needed];
      int mask = needed - 1;
      int shift = Integer.numberOfLeadingZeros(mask) + 32;
      // The top bits of the hash select the slot. Copying in the order of the old slots therefore
      // fills the new slots nearly in order too, without cache misses.
      for (int oldSlot = 0; oldSlot < slots.length; oldSlot++) {
        if (slots[oldSlot] != 0) {
          long key = slotKeys[oldSlot];
          int slot = (int) ((key * HASH_MULTIPLIER) >>> shift);
          while (grown[slot] != 0) {
            slot = (slot + 1) & mask;
          }
          grown[slot] = slots[oldSlot];
          grownKeys[slot] = key;
        }
      }
      slots = grown;
      slotKeys = grownKeys;
    }
  }

  /**
   * Returns how many slots are needed so that the given number of groups fills at most two thirds
   * of the slots.
   */
  static int slotCountFor(long groups) {
    long slots = INITIAL_SLOTS;
    while (slots * 2 < groups * 3) {
      slots *= 2;
    }
    return Math.toIntExact(slots);
  }

  @Override
  public Vector[] keysOfGroupRange(int from, int count) {
    long[] values = new long[count];
    groupKeys.copyTo(from, values, count);
    boolean[] nulls = null;
    if (nullGroup >= from && nullGroup < from + count) {
      nulls = new boolean[count];
      Arrays.fill(nulls, nullGroup - from, nullGroup - from + 1, true);
    }
    return new Vector[] {new LongVector(count, nulls, values)};
  }

  @Override
  public Vector[] keysOfGroups(int[] groups, int count) {
    long[] values = new long[count];
    boolean[] nulls = null;
    for (int i = 0; i < count; i++) {
      values[i] = groupKeys.get(groups[i]);
      if (groups[i] == nullGroup) {
        nulls = nulls == null ? new boolean[count] : nulls;
        nulls[i] = true;
      }
    }
    return new Vector[] {new LongVector(count, nulls, values)};
  }

  /** Returns an upper bound for the additional heap bytes that adding these rows needs. */
  @Override
  public long growthBytes(DecodedColumn[] keys, int count) {
    return growthBytes(count);
  }

  /** Returns an upper bound for the additional heap bytes of {@code count} new groups. */
  @Override
  public long growthBytes(int count) {
    int needed = slotCountFor((long) size + count);
    return groupKeys.growthBytes(size + count) + (needed > slots.length ? 12L * needed + 32 : 0);
  }

  @Override
  public long heapBytes() {
    return groupKeys.heapBytes() + VectorSizes.of(slots) + VectorSizes.of(slotKeys);
  }
}
