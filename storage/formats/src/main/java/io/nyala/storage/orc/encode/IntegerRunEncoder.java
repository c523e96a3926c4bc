package io.nyala.storage.orc.encode;

import java.io.IOException;
import java.util.Arrays;
import org.apache.orc.impl.OutStream;
import org.apache.orc.impl.PositionRecorder;

/**
 * Writes version 2 of ORC's integer run-length encoding, in blocks of 512 values. Unlike the ORC
 * library, it ends a run of packed values only for a repeat that saves several bytes, because long
 * runs are faster to write and to read. It writes no runs of the kind "patched base", and leaves
 * outliers to the file's compression. Not thread-safe.
 */
final class IntegerRunEncoder {
  private static final int MAX_RUN = 512;
  private static final int MIN_SHORT_REPEAT = 3;
  private static final int MAX_SHORT_REPEAT = 10;
  private static final int DIRECT = 1;
  private static final int DELTA = 3;

  /** Equal values get a run of their own if they would otherwise take this many bits. */
  private static final int MIN_REPEAT_BITS = 96;

  /** A shorter delta run would not repay its longer header. */
  private static final int MIN_DELTA_RUN = 8;

  /** Differences of numbers with at most this many bits cannot overflow. */
  private static final int MAX_WIDTH_FOR_DELTAS = 56;

  private static final int NO_DELTA_RUN = Integer.MAX_VALUE;
  private static final int SCRATCH_BYTES = 10 << 10;

  private final OutStream stream;
  private final boolean isSigned;
  private final RunBytes out = new RunBytes(MAX_RUN);

  /** The values that wait for their block to fill. Encoding a run overwrites its values. */
  private final long[] block = new long[MAX_RUN];

  private int size;

  IntegerRunEncoder(OutStream stream, boolean isSigned) {
    this.stream = stream;
    this.isSigned = isSigned;
  }

  void write(long[] values, int count) throws IOException {
    int from = 0;
    while (from < count) {
      int length = Math.min(count - from, MAX_RUN - size);
      System.arraycopy(values, from, block, size, length);
      from += length;
      size += length;
      if (size == MAX_RUN) {
        endBlock();
      }
    }
  }

  void write(long value) throws IOException {
    block[size++] = value;
    if (size == MAX_RUN) {
      endBlock();
    }
  }

  void writeRepeated(long value, int count) throws IOException {
    endBlock();
    int remaining = count;
    for (; remaining >= MAX_RUN; remaining -= MAX_RUN) {
      putRepeat(value, MAX_RUN);
      out.moveTo(stream);
    }
    Arrays.fill(block, 0, remaining, value);
    size = remaining;
  }

  /**
   * Reports where the next value begins: a position in the stream, and the number of values to skip
   * from there.
   */
  void recordPosition(PositionRecorder recorder) throws IOException {
    endBlock();
    stream.getPosition(recorder);
    recorder.addPosition(0);
  }

  void flush() throws IOException {
    endBlock();
    stream.flush();
  }

  long bufferBytes() {
    return SCRATCH_BYTES + stream.getBufferSize();
  }

  private void endBlock() throws IOException {
    if (size == 0) {
      return;
    }
    int width = valueWidth(0, size);
    int deltaWidth = deltaWidth(0, size, width);
    int minRepeat =
        Math.max(MIN_SHORT_REPEAT, MIN_REPEAT_BITS / Math.max(1, Math.min(width, deltaWidth)));
    int from = 0;
    while (from < size) {
      int repeatStart = findRepeat(from, minRepeat);
      if (repeatStart - from < size) {
        width = valueWidth(from, repeatStart);
        deltaWidth = deltaWidth(from, repeatStart, width);
      }
      putValues(from, repeatStart, width, deltaWidth);
      from = endOfEqualValues(repeatStart, size);
      if (from > repeatStart) {
        putRepeat(block[repeatStart], from - repeatStart);
      }
    }
    out.moveTo(stream);
    size = 0;
  }

  /** Returns where the next {@code length} equal values begin, or the size of the block. */
  private int findRepeat(int from, int length) {
    int start = from;
    // Comparing backwards from the end of a candidate skips most values.
    while (start + length <= size) {
      int first = start + length - 1;
      while (first > start && block[first - 1] == block[first]) {
        first--;
      }
      if (first == start) {
        return start;
      }
      start = first;
    }
    return size;
  }

  private int endOfEqualValues(int from, int end) {
    int at = from;
    while (at < end && block[at] == block[from]) {
      at++;
    }
    return at;
  }

  private int valueWidth(int from, int end) {
    long bits = 0;
    for (int i = from; i < end; i++) {
      bits |= toUnsigned(block[i]);
    }
    return alignedWidth(bits);
  }

  /**
   * Returns the bits per difference of neighbouring values: 0 if all differences are equal, and
   * otherwise at least 2.
   */
  private int deltaWidth(int from, int end, int valueWidth) {
    if (end - from < MIN_DELTA_RUN || valueWidth > MAX_WIDTH_FOR_DELTAS) {
      return NO_DELTA_RUN;
    }
    long direction = block[end - 1] < block[from] ? -1 : 1;
    long firstDelta = direction * (block[from + 1] - block[from]);
    long bits = 0;
    long changes = 0;
    for (int i = from + 1; i < end && bits >= 0; i++) {
      long delta = direction * (block[i] - block[i - 1]);
      bits |= delta;
      changes |= delta ^ firstDelta;
    }
    if (bits < 0) {
      return NO_DELTA_RUN;
    }
    return changes == 0 ? 0 : Math.max(2, alignedWidth(bits));
  }

  /** Returns the smallest width for these bits that the specification does not call deprecated. */
  private static int alignedWidth(long bits) {
    int width = Long.SIZE - Long.numberOfLeadingZeros(bits | 1);
    return width <= 2 ? width : width <= 4 ? 4 : (width + 7) & ~7;
  }

  private void putValues(int from, int end, int width, int deltaWidth) {
    // A delta run takes its direction from its first two values, so these must differ.
    int deltaStart = deltaWidth == 0 ? from : endOfEqualValues(from, end) - 1;
    if (deltaWidth >= width || end - deltaStart < MIN_DELTA_RUN) {
      putDirect(from, end, width);
    } else {
      putDirect(from, deltaStart, width);
      putDeltas(deltaStart, end, deltaWidth);
    }
  }

  private void putDirect(int from, int end, int width) {
    if (from < end) {
      putHeader(DIRECT, width, end - from);
      for (int i = from; i < end; i++) {
        block[i] = toUnsigned(block[i]);
      }
      out.putPacked(block, from, end, width);
    }
  }

  private void putDeltas(int from, int end, int width) {
    putHeader(DELTA, width, end - from);
    out.putVarint(toUnsigned(block[from]));
    out.putVarint(RunBytes.zigzag(block[from + 1] - block[from]));
    if (width > 0) {
      for (int i = from + 1; i < end - 1; i++) {
        block[i] = Math.abs(block[i + 1] - block[i]);
      }
      out.putPacked(block, from + 1, end - 1, width);
    }
  }

  private void putRepeat(long value, int count) {
    long bits = toUnsigned(value);
    if (count <= MAX_SHORT_REPEAT) {
      int byteCount = (alignedWidth(bits) + 7) / Byte.SIZE;
      out.putBytes((byteCount - 1L) << 3 | (count - MIN_SHORT_REPEAT), 1);
      out.putBytes(bits, byteCount);
    } else {
      putHeader(DELTA, 0, count);
      out.putVarint(bits);
      out.putVarint(0);
    }
  }

  /**
   * Writes two bits for the kind of a run, five for the code of its width, and nine for its length
   * minus 1.
   */
  private void putHeader(long kind, int width, int length) {
    long widthCode = width <= 24 ? Math.max(0, width - 1) : 23 + width / Byte.SIZE;
    out.putBytes(kind << 14 | widthCode << 9 | (length - 1), 2);
  }

  private long toUnsigned(long value) {
    return isSigned ? RunBytes.zigzag(value) : value;
  }
}
