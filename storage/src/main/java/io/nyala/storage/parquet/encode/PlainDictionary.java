package io.nyala.storage.parquet.encode;

import io.nyala.spi.vector.ShortBytes;
import io.nyala.storage.format.ByteOutputBuffer;
import java.util.Arrays;

/**
 * The distinct values of a column chunk in the encoding PLAIN, with a hash table to find them. One
 * dictionary holds either numbers or strings.
 */
final class PlainDictionary {
  private static final long HASH_MULTIPLIER = 0x9E3779B97F4A7C15L;

  private final ByteOutputBuffer bytes = new ByteOutputBuffer();

  /** For each slot, its entry plus 1, or 0. At most a quarter of the slots are used. */
  private int[] slots = new int[64];

  /** For each entry, its number or the hash of its string. */
  private long[] keys = new long[16];

  /** For each entry, where it begins in {@link #bytes}. The next element is its end. */
  private int[] starts = new int[17];

  private int size;

  int size() {
    return size;
  }

  ByteOutputBuffer bytes() {
    return bytes;
  }

  /** Returns the entry of a number with {@code width} bytes. */
  int findOrAdd(long number, int width) {
    int slot = homeSlot(number);
    for (int entry = slots[slot]; entry != 0; entry = slots[slot]) {
      if (keys[entry - 1] == number) {
        return entry - 1;
      }
      slot = (slot + 1) & (slots.length - 1);
    }
    ValueEncoding.LITTLE_ENDIAN_LONGS.set(bytes.reserve(Long.BYTES), bytes.size(), number);
    bytes.advance(width);
    return add(slot, number);
  }

  /** Returns the entry of a string. */
  int findOrAdd(byte[] data, int start, int length) {
    long hash = hash(data, start, length);
    int slot = homeSlot(hash);
    for (int entry = slots[slot]; entry != 0; entry = slots[slot]) {
      int from = starts[entry - 1] + Integer.BYTES;
      if (keys[entry - 1] == hash
          && starts[entry] - from == length
          && ShortBytes.areEqual(bytes.array(), from, data, start, length)) {
        return entry - 1;
      }
      slot = (slot + 1) & (slots.length - 1);
    }
    StringEncoding.writePlain(data, start, length, bytes);
    return add(slot, hash);
  }

  private static long hash(byte[] data, int start, int length) {
    long hash = length;
    int at = start;
    for (; at + Long.BYTES <= start + length; at += Long.BYTES) {
      long word = (long) ValueEncoding.LITTLE_ENDIAN_LONGS.get(data, at);
      hash = Long.rotateLeft((hash ^ word) * HASH_MULTIPLIER, 29);
    }
    for (; at < start + length; at++) {
      hash = Long.rotateLeft(hash, Byte.SIZE) ^ (data[at] & 0xff);
    }
    return hash;
  }

  private int homeSlot(long key) {
    return (int) ((key * HASH_MULTIPLIER) >>> Long.numberOfLeadingZeros(slots.length - 1L));
  }

  private int add(int slot, long key) {
    keys[size++] = key;
    starts[size] = bytes.size();
    slots[slot] = size;
    if (size == keys.length) {
      keys = Arrays.copyOf(keys, 2 * size);
      starts = Arrays.copyOf(starts, 2 * size + 1);
      slots = new int[2 * slots.length];
      for (int entry = 0; entry < size; entry++) {
        int free = homeSlot(keys[entry]);
        while (slots[free] != 0) {
          free = (free + 1) & (slots.length - 1);
        }
        slots[free] = entry + 1;
      }
    }
    return size - 1;
  }

  /** Appends the values of entries in the encoding PLAIN. */
  void writePlain(int[] entries, int count, ByteOutputBuffer out) {
    for (int i = 0; i < count; i++) {
      out.write(bytes.array(), starts[entries[i]], starts[entries[i] + 1] - starts[entries[i]]);
    }
  }

  long heapBytes() {
    return bytes.array().length + 4L * slots.length + 12L * keys.length;
  }
}
