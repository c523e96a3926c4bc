package io.nyala.server.result;

import io.nyala.semantics.hash.ValueHash;

/**
 * A fixed-capacity multiset of hashes, implemented as a hash table with linear probing. Not
 * thread-safe.
 */
final class HashCounts {
  private final long[] hashes;

  /** For each slot, the count of its hash plus one; 0 marks a slot that was never used. */
  private final int[] counts;

  HashCounts(long capacity) {
    hashes = new long[slotsFor(capacity)];
    counts = new int[hashes.length];
  }

  private static int slotsFor(long capacity) {
    return Math.toIntExact(capacity + capacity / 4 + 1);
  }

  static long bytesFor(long capacity) {
    return (long) slotsFor(capacity) * (Long.BYTES + Integer.BYTES);
  }

  void add(long hash) {
    int slot = slotOf(hash);
    hashes[slot] = hash;
    counts[slot] = Math.max(counts[slot], 1) + 1;
  }

  /** Removes one occurrence of a hash. Returns false if there is none. */
  boolean remove(long hash) {
    int slot = slotOf(hash);
    if (counts[slot] <= 1) {
      return false;
    }
    counts[slot]--;
    return true;
  }

  private int slotOf(long hash) {
    int slot = (int) (((ValueHash.mix(hash) >>> 32) * hashes.length) >>> 32);
    while (counts[slot] != 0 && hashes[slot] != hash) {
      slot = slot + 1 == hashes.length ? 0 : slot + 1;
    }
    return slot;
  }
}
