package io.nyala.storage.orc.stream;

import java.util.Arrays;

/**
 * Decodes the run-length encoded integers of an ORC stream. Complete runs are decoded directly into
 * the caller's array. If the caller needs only a part of a run, the rest is kept for the next call.
 * A run of one repeated number is expanded only when needed. Not thread-safe.
 */
abstract class IntegerRunDecoder {
  /** Length of the longest run in both versions of the encoding. */
  static final int MAX_RUN_LENGTH = 512;

  /**
   * Upper bound for the encoded size of one run. The summands are the maximum sizes of the parts
   * that a run can have: header, base value, varint, values, and patches (the high bits of
   * unusually large values).
   */
  private static final int MAX_RUN_BYTES = 4 + 8 + 10 + 8 * MAX_RUN_LENGTH + 8 * 32;

  /** The highest bit of each byte. In a varint, it says that another byte follows. */
  static final long CONTINUATION_BITS = 0x8080808080808080L;

  final ByteWindow window;

  /** The number of values that the current selective read has stored in its target. */
  int selectedSoFar;

  /**
   * The last decoded run. The caller has not yet consumed the values from {@code pendingFrom}
   * (inclusive) to {@code pendingTo} (exclusive).
   */
  private final long[] pendingValues = new long[MAX_RUN_LENGTH];

  private int pendingFrom;
  private int pendingTo;

  /** Number of repetitions of {@link #repeatedValue} that the caller has not yet consumed. */
  private int pendingRepeats;

  /**
   * The number that the current run repeats; set when {@link #readRepeatedRun} returns a positive
   * length.
   */
  long repeatedValue;

  IntegerRunDecoder(ByteWindow window) {
    this.window = window;
  }

  /**
   * Creates a decoder.
   *
   * @param version2 whether the column uses version 2 of the run-length encoding
   */
  static IntegerRunDecoder of(ByteWindow window, boolean version2, boolean signed) {
    return version2 ? new IntegerRunsV2(window, signed) : new IntegerRunsV1(window, signed);
  }

  /** Returns the number of values in the next run, without consuming the run. */
  abstract int peekRunLength();

  /** Decodes the next run. {@code length} must be the result of {@link #peekRunLength}. */
  abstract void decodeRun(long[] target, int from, int length);

  /**
   * An optional fast path that subclasses may implement; the default decodes nothing. The fast path
   * decodes several consecutive runs in one loop. That speeds up columns with few distinct values,
   * which have many short runs. Decoding stops at the first run that:
   *
   * <ul>
   *   <li>extends past {@code end}, or
   *   <li>is not completely buffered, or
   *   <li>has an encoding that the fast path does not support
   * </ul>
   *
   * @return position in the target after the last decoded value, or the unchanged start position if
   *     no value was decoded
   */
  int decodeSimpleRuns(long[] target, int from, int end) {
    return from;
  }

  /**
   * Like {@link #decodeSimpleRuns}, but decodes only the selected values, and advances {@link
   * #selectedSoFar}.
   *
   * @param from the number of values that the selective read has consumed
   * @return that number after this call
   */
  int selectFromSimpleRuns(ValueSelection selection, int from, long[] target) {
    return from;
  }

  /**
   * If the next run repeats one number, stores the number in {@link #repeatedValue}, moves past the
   * run and returns its length. Otherwise returns 0.
   */
  abstract int readRepeatedRun();

  /**
   * Skips up to {@code count} values without decoding them, as long as they belong to runs that
   * repeat {@code value}.
   *
   * @return number of skipped values. Skipping stops at any other kind of run, even if that run
   *     begins with {@code value}
   */
  final int skipRunsOfValue(long value, int count) {
    int skipped = 0;
    while (skipped < count && pendingFrom == pendingTo) {
      if (pendingRepeats == 0) {
        prepareNextRun();
        pendingRepeats = readRepeatedRun();
      }
      if (pendingRepeats == 0 || repeatedValue != value) {
        return skipped;
      }
      int stepCount = Math.min(pendingRepeats, count - skipped);
      pendingRepeats -= stepCount;
      skipped += stepCount;
    }
    return skipped;
  }

  /** Reads the next {@code count} values into {@code target}, starting at index {@code from}. */
  final void read(long[] target, int from, int count) {
    int at = from;
    int end = from + count;
    while (at < end) {
      if (pendingRepeats > 0) {
        int stepCount = Math.min(pendingRepeats, end - at);
        Arrays.fill(target, at, at + stepCount, repeatedValue);
        pendingRepeats -= stepCount;
        at += stepCount;
        continue;
      }
      if (pendingFrom < pendingTo) {
        int stepCount = Math.min(pendingTo - pendingFrom, end - at);
        System.arraycopy(pendingValues, pendingFrom, target, at, stepCount);
        pendingFrom += stepCount;
        at += stepCount;
        continue;
      }
      int reached = decodeSimpleRuns(target, at, end);
      if (reached > at) {
        at = reached;
        continue;
      }
      int length = prepareNextRun();
      if (length <= end - at) {
        decodeRun(target, at, length);
        at += length;
      } else {
        decodeRun(pendingValues, 0, length);
        pendingFrom = 0;
        pendingTo = length;
      }
    }
  }

  /**
   * Consumes the values of a selection, and stores the selected ones at the start of the target.
   */
  final void read(ValueSelection selection, long[] target) {
    int[] indexes = selection.indexes();
    int end = selection.valueCount();
    selectedSoFar = 0;
    int at = 0;
    while (at < end) {
      if (pendingRepeats == 0 && pendingFrom == pendingTo) {
        at = selectFromSimpleRuns(selection, at, target);
        if (at == end) {
          return;
        }
        makeNextRunPending();
      }
      boolean repeats = pendingRepeats > 0;
      int stepCount = Math.min(repeats ? pendingRepeats : pendingTo - pendingFrom, end - at);
      int next = selectedSoFar;
      for (; next < selection.selectedValueCount() && indexes[next] < at + stepCount; next++) {
        target[next] = repeats ? repeatedValue : pendingValues[pendingFrom + indexes[next] - at];
      }
      selectedSoFar = next;
      pendingRepeats -= repeats ? stepCount : 0;
      pendingFrom += repeats ? 0 : stepCount;
      at += stepCount;
    }
  }

  private void makeNextRunPending() {
    int length = prepareNextRun();
    pendingRepeats = readRepeatedRun();
    if (pendingRepeats == 0) {
      decodeRun(pendingValues, 0, length);
      pendingFrom = 0;
      pendingTo = length;
    }
  }

  /**
   * Loads the bytes of the next run into the window, and returns the number of values in that run.
   */
  private int prepareNextRun() {
    if (!window.tryBufferBytes(MAX_RUN_BYTES) && window.limit == window.position) {
      throw new CorruptStreamException("the stream ends too early");
    }
    return peekRunLength();
  }

  /** Skips the next {@code count} values. */
  final void skip(long count) {
    for (long remaining = count; remaining > 0; remaining -= Integer.MAX_VALUE) {
      int stepCount = (int) Math.min(remaining, Integer.MAX_VALUE);
      read(ValueSelection.of(stepCount, new int[0], 0), pendingValues);
    }
  }

  final void seek(RowIndexPositions positions) {
    window.seek(positions);
    pendingFrom = 0;
    pendingTo = 0;
    pendingRepeats = 0;
    skip(positions.next());
  }

  /** Reads one byte, which must already be buffered in the {@link ByteWindow}. */
  final int readByte() {
    if (window.position >= window.limit) {
      throw new CorruptStreamException("the stream ends in the middle of a run of integers");
    }
    return window.data[window.position++] & 0xff;
  }

  /** Reads an LEB128 number of at most ten bytes. */
  final long readVarint() {
    long value = 0;
    for (int shift = 0; shift < 70; shift += 7) {
      int bits = readByte();
      value |= (long) (bits & 0x7f) << shift;
      if (bits < 0x80) {
        return value;
      }
    }
    throw new CorruptStreamException("a variable-length integer is longer than ten bytes");
  }

  /**
   * Removes the continuation bit from each of eight varint bytes, and joins the remaining 7-bit
   * groups into one number.
   */
  static long joinSevenBitGroups(long bytes) {
    long pairs = (bytes & 0x007f007f007f007fL) | (bytes & 0x7f007f007f007f00L) >>> 1;
    long fours = (pairs & 0x00003fff00003fffL) | (pairs & 0x3fff00003fff0000L) >>> 2;
    return (fours & 0x0fffffffL) | (fours & 0x0fffffff00000000L) >>> 4;
  }

  static long decodeZigzag(long value) {
    return value >>> 1 ^ -(value & 1);
  }
}
