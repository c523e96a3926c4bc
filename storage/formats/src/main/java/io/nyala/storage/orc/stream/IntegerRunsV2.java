package io.nyala.storage.orc.stream;

import java.util.Arrays;

/**
 * Decodes version 2 of ORC's integer run-length encoding. It has four kinds of runs:
 *
 * <ul>
 *   <li>short repeat: one value, repeated 3 to 10 times
 *   <li>direct: bit-packed values
 *   <li>patched base: bit-packed offsets from a base value, followed by patches that hold the high
 *       bits of the few large offsets
 *   <li>delta: a first value and the differences between successive values
 * </ul>
 *
 * <p>The two highest bits of a run's first byte select the kind. In a short repeat, the next three
 * bits hold the size of the value in bytes minus 1, and the lowest three bits hold the run length
 * minus 3. In the other kinds, the five bits after the kind are an index into {@link #BIT_WIDTHS}.
 * The last bit of the first byte and the whole second byte together hold the run length minus 1.
 */
final class IntegerRunsV2 extends IntegerRunDecoder {
  private static final int SHORT_REPEAT = 0;
  private static final int DIRECT = 1;
  private static final int PATCHED_BASE = 2;
  private static final int DELTA = 3;
  private static final int MIN_REPEATED_RUN_LENGTH = 3;

  /** Shorter runs are read value by value, because {@link BitUnpacking} starts several loops. */
  private static final int MIN_LENGTH_FOR_UNPACKING = 32;

  /** Shorter repeats write this many values too, because a loop of fixed length is quicker. */
  private static final int FIXED_FILL_LENGTH = 16;

  private static final int[] BIT_WIDTHS = {
    1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21, 22, 23, 24, 26, 28,
    30, 32, 40, 48, 56, 64
  };

  private final boolean signed;
  private final long[] patches = new long[32];

  // The run that parseSimpleRun has accepted. The bit width is 0 if the run repeats one value.
  private int runLength;
  private int runBitWidth;
  private long runValue;

  IntegerRunsV2(ByteWindow window, boolean signed) {
    super(window);
    this.signed = signed;
  }

  @Override
  int peekRunLength() {
    int headerByte = window.data[window.position] & 0xff;
    if (headerByte >>> 6 == SHORT_REPEAT) {
      return (headerByte & 7) + MIN_REPEATED_RUN_LENGTH;
    }
    if (window.limit - window.position < 2) {
      throw new CorruptStreamException("the stream ends in the middle of a run of integers");
    }
    return ((headerByte & 1) << 8 | window.data[window.position + 1] & 0xff) + 1;
  }

  @Override
  void decodeRun(long[] target, int from, int length) {
    int headerByte = window.data[window.position++] & 0xff;
    switch (headerByte >>> 6) {
      case SHORT_REPEAT -> decodeShortRepeat(headerByte, target, from, length);
      case DIRECT -> decodeDirect(headerByte, target, from, length);
      case PATCHED_BASE -> decodePatchedBase(headerByte, target, from, length);
      default -> decodeDelta(headerByte, target, from, length);
    }
  }

  @Override
  int decodeSimpleRuns(long[] target, int from, int end) {
    byte[] data = window.data;
    int position = window.position;
    int at = from;
    while (true) {
      int runEnd = parseSimpleRun(data, position);
      int length = runLength;
      if (runEnd > window.limit || length > end - at) {
        window.position = position;
        return at;
      }
      int width = runBitWidth;
      if (width > 0 && length >= MIN_LENGTH_FOR_UNPACKING) {
        BitUnpacking.unpack(data, position + 2, width, target, at, length);
        decodeSigns(target, at, length);
      } else if (width > 0) {
        int bit = (position + 2) << 3;
        for (int i = 0; i < length; i++) {
          target[at + i] = packedValueAt(data, bit, width);
          bit += width;
        }
      } else if (length <= FIXED_FILL_LENGTH && FIXED_FILL_LENGTH <= end - at) {
        long value = runValue;
        for (int i = 0; i < FIXED_FILL_LENGTH; i++) {
          target[at + i] = value;
        }
      } else {
        Arrays.fill(target, at, at + length, runValue);
      }
      position = runEnd;
      at += length;
    }
  }

  @Override
  int selectFromSimpleRuns(ValueSelection selection, int from, long[] target) {
    byte[] data = window.data;
    int[] indexes = selection.indexes();
    int position = window.position;
    int next = selectedSoFar;
    int at = from;
    while (true) {
      int runEnd = parseSimpleRun(data, position);
      if (runEnd > window.limit || runLength > selection.valueCount() - at) {
        window.position = position;
        selectedSoFar = next;
        return at;
      }
      int width = runBitWidth;
      for (; next < selection.selectedValueCount() && indexes[next] < at + runLength; next++) {
        int bit = ((position + 2) << 3) + (indexes[next] - at) * width;
        target[next] = width == 0 ? runValue : packedValueAt(data, bit, width);
      }
      position = runEnd;
      at += runLength;
    }
  }

  /**
   * Reads the header of a run that repeats one value or holds bit-packed values.
   *
   * @return the position after the run. It lies beyond the window's limit if the run has another
   *     kind or is not completely buffered
   */
  private int parseSimpleRun(byte[] data, int position) {
    if (window.limit - position < 2) {
      return Integer.MAX_VALUE;
    }
    int header = data[position] & 0xff;
    if (header >>> 6 == SHORT_REPEAT) {
      int bytes = (header >>> 3) + 1;
      runLength = (header & 7) + MIN_REPEATED_RUN_LENGTH;
      runBitWidth = 0;
      runValue = packedValueAt(data, (position + 1) << 3, bytes * Byte.SIZE);
      return position + 1 + bytes;
    }
    runLength = ((header & 1) << 8 | data[position + 1] & 0xff) + 1;
    if (header >>> 6 == DIRECT) {
      runBitWidth = BIT_WIDTHS[header >>> 1 & 31];
      return position + 2 + ((runLength * runBitWidth + 7) >>> 3);
    }
    return parseLongRepeat(data, position, header);
  }

  /**
   * Continues {@link #parseSimpleRun}, and has the same result. A long repeat is a delta run with
   * the width code 0: a varint with the value, and a zero byte.
   */
  private int parseLongRepeat(byte[] data, int position, int header) {
    long word = (long) ByteWindow.LITTLE_ENDIAN_LONGS.get(data, position + 2);
    int valueBits = Long.numberOfTrailingZeros(~word & CONTINUATION_BITS) + 1;
    if (header >>> 1 != DELTA << 5 || valueBits >= Long.SIZE || (word >>> valueBits & 0xff) != 0) {
      return Integer.MAX_VALUE;
    }
    long value = joinSevenBitGroups(word & ~(-1L << valueBits));
    runBitWidth = 0;
    runValue = signed ? decodeZigzag(value) : value;
    return position + 3 + (valueBits >>> 3);
  }

  /** Reads a value of up to 56 bits at any bit, or one of 64 bits at the start of a byte. */
  private long packedValueAt(byte[] data, int bit, int width) {
    long word = (long) ByteWindow.BIG_ENDIAN_LONGS.get(data, bit >>> 3);
    long value = word << (bit & 7) >>> (Long.SIZE - width);
    return signed ? decodeZigzag(value) : value;
  }

  /**
   * Consumes the next run if it repeats one number. That is true for a short repeat, and for a
   * delta run whose delta is always 0.
   */
  @Override
  int readRepeatedRun() {
    int start = window.position;
    int headerByte = window.data[start] & 0xff;
    int length = peekRunLength();
    if (headerByte >>> 6 == SHORT_REPEAT) {
      window.position++;
      long value = readBigEndian((headerByte >>> 3 & 7) + 1);
      repeatedValue = signed ? decodeZigzag(value) : value;
      return length;
    }
    if (headerByte >>> 6 == DELTA && (headerByte >>> 1 & 31) == 0) {
      window.position += 2;
      long value = readVarint();
      if (readByte() == 0) {
        repeatedValue = signed ? decodeZigzag(value) : value;
        return length;
      }
      window.position = start;
    }
    return 0;
  }

  private void decodeShortRepeat(int headerByte, long[] target, int from, int length) {
    long value = readBigEndian((headerByte >>> 3 & 7) + 1);
    Arrays.fill(target, from, from + length, signed ? decodeZigzag(value) : value);
  }

  private void decodeDirect(int headerByte, long[] target, int from, int length) {
    window.position++; // Skips the header's second byte, which holds only bits of the run length.
    unpack(target, from, length, BIT_WIDTHS[headerByte >>> 1 & 31]);
    decodeSigns(target, from, length);
  }

  private void decodeSigns(long[] target, int from, int length) {
    if (signed) {
      for (int i = from; i < from + length; i++) {
        target[i] = decodeZigzag(target[i]);
      }
    }
  }

  private void decodePatchedBase(int headerByte, long[] target, int from, int length) {
    window.position++;
    int thirdHeaderByte = readByte();
    int fourthHeaderByte = readByte();
    int width = BIT_WIDTHS[headerByte >>> 1 & 31];
    int baseBytes = (thirdHeaderByte >>> 5) + 1;
    int patchWidth = BIT_WIDTHS[thirdHeaderByte & 31];
    int gapWidth = (fourthHeaderByte >>> 5) + 1;
    int patchCount = fourthHeaderByte & 31;
    if (patchWidth + gapWidth > Long.SIZE) {
      throw new CorruptStreamException(
          "a PATCHED_BASE run of integers has patch entries wider than 64 bits");
    }
    long base = readBigEndian(baseBytes);
    long sign = 1L << (8 * baseBytes - 1);
    if ((base & sign) != 0) {
      base = -(base & ~sign);
    }
    unpack(target, from, length, width);
    unpack(patches, 0, patchCount, roundUpToSupportedWidth(patchWidth + gapWidth));
    long patchMask = patchWidth == Long.SIZE ? -1 : (1L << patchWidth) - 1;
    int at = 0;
    for (int i = 0; i < patchCount; i++) {
      long gap = patches[i] >>> patchWidth;
      at += (int) (gap & 0xff);
      if (at >= length) {
        throw new CorruptStreamException(
            "a PATCHED_BASE run of integers has a patch for a position after its last value");
      }
      if (width < Long.SIZE) {
        target[from + at] |= (patches[i] & patchMask) << width;
      }
    }
    for (int i = from; i < from + length; i++) {
      target[i] += base;
    }
  }

  private void decodeDelta(int headerByte, long[] target, int from, int length) {
    window.position++;
    int widthCode = headerByte >>> 1 & 31;
    long value = readVarint();
    value = signed ? decodeZigzag(value) : value;
    long step = decodeZigzag(readVarint());
    target[from] = value;
    if (widthCode == 0) {
      for (int i = 1; i < length; i++) {
        value += step;
        target[from + i] = value;
      }
      return;
    }
    if (length < 2) {
      return;
    }
    value += step;
    target[from + 1] = value;
    unpack(target, from + 2, length - 2, BIT_WIDTHS[widthCode]);
    if (step < 0) {
      for (int i = from + 2; i < from + length; i++) {
        value -= target[i];
        target[i] = value;
      }
    } else {
      for (int i = from + 2; i < from + length; i++) {
        value += target[i];
        target[i] = value;
      }
    }
  }

  private long readBigEndian(int bytes) {
    long value = 0;
    for (int i = 0; i < bytes; i++) {
      value = value << 8 | readByte();
    }
    return value;
  }

  /** Rounds a bit width up to the next width that the encoding supports. */
  private static int roundUpToSupportedWidth(int bits) {
    for (int width : BIT_WIDTHS) {
      if (width >= bits) {
        return width;
      }
    }
    return Long.SIZE;
  }

  /** Consumes {@code count} bit-packed numbers. */
  private void unpack(long[] target, int from, int count, int width) {
    int start = window.position;
    int bytes = (count * width + 7) >>> 3;
    if (window.limit - start < bytes) {
      throw new CorruptStreamException("the stream ends in the middle of a run of integers");
    }
    window.position = start + bytes;
    BitUnpacking.unpack(window.data, start, width, target, from, count);
  }
}
