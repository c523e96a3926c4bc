package io.nyala.storage.statistics;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Estimates the number of distinct values from the smallest hashes of the values. The hash
 * function, the seed and the binary form are the same as in the compact theta sketch of Apache
 * DataSketches (serial version 3). Other engines can therefore merge this sketch with their own
 * sketches. This class is used instead of the DataSketches library, because the library allocates
 * memory for each added value. Not thread-safe.
 */
public final class ThetaSketch {
  /**
   * The number of smallest hashes that the sketch keeps when its set of hashes is full. With this
   * number, the standard error of the estimate is 1.6 %.
   */
  private static final int KEPT_HASHES = 4096;

  private static final int SLOT_COUNT = 2 * KEPT_HASHES;
  private static final int MAX_USED_SLOTS = SLOT_COUNT / 4 * 3;
  static final long RETAINED_BYTES = (long) Long.BYTES * (SLOT_COUNT + KEPT_HASHES);

  private static final long SEED = 9001;

  /** The 16-bit hash of the seed, which the binary form stores in its header. */
  private static final short SEED_HASH = (short) 0x93cc;

  private static final byte SERIAL_VERSION = 3;
  private static final byte COMPACT_FAMILY_ID = 3;
  private static final int READ_ONLY_COMPACT_ORDERED_FLAGS = 2 | 8 | 16;
  private static final int EMPTY_FLAG = 4;
  private static final long MURMUR_C1 = 0x87c37b91114253d5L;
  private static final long MURMUR_C2 = 0x4cf5ad432745937fL;

  /** Reads eight bytes of a byte array as one little-endian long. */
  private static final VarHandle LONG_VIEW =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  /** A hash set with linear probing, in which 0 marks a free slot. */
  private final long[] slots = new long[SLOT_COUNT];

  /** Scratch space for {@link #keepSmallestHashes}. */
  private final long[] smallestHashes = new long[KEPT_HASHES];

  private int hashCount;

  /**
   * The threshold that gives the theta sketch its name. Hashes below this threshold are kept, and
   * all others are dropped.
   */
  private long theta = Long.MAX_VALUE;

  /** Adds a value. As in DataSketches, an empty value is ignored. */
  public void add(byte[] data, int start, int length) {
    if (length > 0) {
      addHash(murmur3(data, start, length) >>> 1);
    }
  }

  private void addHash(long hash) {
    if (hash >= theta || hash == 0) {
      return;
    }
    int slot = (int) hash & (SLOT_COUNT - 1);
    while (slots[slot] != 0) {
      if (slots[slot] == hash) {
        return;
      }
      slot = (slot + 1) & (SLOT_COUNT - 1);
    }
    slots[slot] = hash;
    if (++hashCount == MAX_USED_SLOTS) {
      keepSmallestHashes();
    }
  }

  private void keepSmallestHashes() {
    Arrays.sort(slots);
    int first = SLOT_COUNT - hashCount;
    theta = slots[first + KEPT_HASHES];
    System.arraycopy(slots, first, smallestHashes, 0, KEPT_HASHES);
    Arrays.fill(slots, 0);
    hashCount = 0;
    for (long hash : smallestHashes) {
      addHash(hash);
    }
  }

  /**
   * Merges another sketch into this one. {@code encoded} is the other sketch's {@link #encode}
   * result.
   */
  public void merge(byte[] encoded) {
    ByteBuffer in = ByteBuffer.wrap(encoded).order(ByteOrder.LITTLE_ENDIAN);
    int headerLongs = in.get(0);
    if (headerLongs == 3 && in.getLong(2 * Long.BYTES) < theta) {
      long[] ownHashes = sortedHashes();
      theta = in.getLong(2 * Long.BYTES);
      Arrays.fill(slots, 0);
      hashCount = 0;
      Arrays.stream(ownHashes).forEach(this::addHash);
    }
    for (in.position(headerLongs * Long.BYTES); in.hasRemaining(); ) {
      addHash(in.getLong());
    }
  }

  private long[] sortedHashes() {
    return Arrays.stream(slots).filter(hash -> hash != 0).sorted().toArray();
  }

  /**
   * Returns the estimated number of distinct values. The result is exact for up to 6,000 distinct
   * values.
   */
  public long estimate() {
    return Math.round(hashCount / ((double) theta / Long.MAX_VALUE));
  }

  /**
   * Returns the binary form. The layout is documented in the DataSketches class {@code
   * theta.PreambleUtil}.
   */
  public byte[] encode() {
    int headerLongs = theta < Long.MAX_VALUE ? 3 : hashCount > 0 ? 2 : 1;
    ByteBuffer out =
        ByteBuffer.allocate((headerLongs + hashCount) * Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    out.put((byte) headerLongs).put(SERIAL_VERSION).put(COMPACT_FAMILY_ID).putShort((short) 0);
    out.put((byte) (READ_ONLY_COMPACT_ORDERED_FLAGS | (headerLongs == 1 ? EMPTY_FLAG : 0)));
    out.putShort(SEED_HASH);
    if (headerLongs > 1) {
      out.putInt(hashCount).putFloat(1); // 1 is the sampling probability
    }
    if (headerLongs > 2) {
      out.putLong(theta);
    }
    Arrays.stream(sortedHashes()).forEach(out::putLong);
    return out.array();
  }

  /** Returns the first 64 bits of the 128-bit hash MurmurHash3_x64_128. */
  private static long murmur3(byte[] data, int start, int length) {
    long first = SEED;
    long second = SEED;
    int end = start + length;
    int at = start;
    for (; at + 2 * Long.BYTES <= end; at += 2 * Long.BYTES) {
      first ^= mixFirstHalf((long) LONG_VIEW.get(data, at));
      first = (Long.rotateLeft(first, 27) + second) * 5 + 0x52dce729;
      second ^= mixSecondHalf((long) LONG_VIEW.get(data, at + Long.BYTES));
      second = (Long.rotateLeft(second, 31) + first) * 5 + 0x38495ab5;
    }
    first ^= mixFirstHalf(readLittleEndian(data, at, Math.min(end, at + Long.BYTES))) ^ length;
    second ^= mixSecondHalf(readLittleEndian(data, at + Long.BYTES, end)) ^ length;
    first += second;
    second += first;
    return finalMix(first) + finalMix(second);
  }

  private static long readLittleEndian(byte[] data, int from, int to) {
    long value = 0;
    for (int i = to - 1; i >= from; i--) {
      value = (value << Byte.SIZE) | (data[i] & 0xff);
    }
    return value;
  }

  private static long mixFirstHalf(long block) {
    return Long.rotateLeft(block * MURMUR_C1, 31) * MURMUR_C2;
  }

  private static long mixSecondHalf(long block) {
    return Long.rotateLeft(block * MURMUR_C2, 33) * MURMUR_C1;
  }

  private static long finalMix(long state) {
    long hash = (state ^ (state >>> 33)) * 0xff51afd7ed558ccdL;
    hash = (hash ^ (hash >>> 33)) * 0xc4ceb9fe1a85ec53L;
    return hash ^ (hash >>> 33);
  }
}
