package io.nyala.storage.orc.stream;

import java.util.Arrays;

/**
 * Decodes run-length encoded bytes, which ORC uses for small integers and bits. Not thread-safe.
 */
final class ByteRunDecoder {
  private static final int MIN_REPEATED_RUN_LENGTH = 3;

  private final ByteWindow window;
  private int valuesLeftInRun;
  private boolean inRepeatedRun;
  private byte repeatedValue;

  ByteRunDecoder(ByteWindow window) {
    this.window = window;
  }

  private void readRunHeader() {
    window.requireBytes(2);
    int control = window.data[window.position++];
    inRepeatedRun = control >= 0;
    if (inRepeatedRun) {
      valuesLeftInRun = control + MIN_REPEATED_RUN_LENGTH;
      repeatedValue = window.data[window.position++];
    } else {
      valuesLeftInRun = -control;
    }
  }

  /**
   * Decodes the next {@code count} bytes into {@code target}, or skips them if {@code target} is
   * null.
   */
  void read(byte @org.jspecify.annotations.Nullable [] target, int from, int count) {
    int at = from;
    int end = from + count;
    while (at < end) {
      if (valuesLeftInRun == 0) {
        readRunHeader();
      }
      int stepCount = Math.min(valuesLeftInRun, end - at);
      if (inRepeatedRun) {
        if (target != null) {
          Arrays.fill(target, at, at + stepCount, repeatedValue);
        }
      } else if (target == null) {
        window.skip(stepCount);
      } else {
        window.readInto(target, at, stepCount);
      }
      valuesLeftInRun -= stepCount;
      at += stepCount;
    }
  }

  /** Moves to the start of the row group that a row index entry describes. */
  void seek(RowIndexPositions positions) {
    window.seek(positions);
    valuesLeftInRun = 0;
    read(null, 0, Math.toIntExact(positions.next()));
  }
}
