package io.nyala.storage.orc.stream;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Decodes run-length encoded bytes, which ORC uses for small integers and bits. Not thread-safe.
 */
final class ByteRunDecoder {
  private static final int MIN_REPEATED_RUN_LENGTH = 3;
  private static final int MAX_SHORT_RUN_LENGTH = 2 * Long.BYTES;
  private static final long ONE_IN_EACH_BYTE = 0x0101010101010101L;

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
  void read(byte @Nullable [] target, int from, int count) {
    int at = from;
    int end = from + count;
    while (at < end) {
      if (valuesLeftInRun == 0) {
        if (target != null) {
          at = readShortRuns(target, at, end);
        }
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

  /**
   * Decodes short runs without branching on their kind or exact length. Scattered NULLs give a
   * PRESENT stream many such runs. Each run writes two words, and later runs overwrite the excess.
   *
   * @return the index after the last decoded byte, which is below {@code end}
   */
  private int readShortRuns(byte[] target, int from, int end) {
    byte[] data = window.data;
    int position = window.position;
    int limit = window.limit;
    int at = from;
    while (end - at > MAX_SHORT_RUN_LENGTH && limit - position > MAX_SHORT_RUN_LENGTH) {
      int control = data[position];
      int allBitsIfLiteral = control >> 7;
      int length =
          (-control & allBitsIfLiteral) | ((control + MIN_REPEATED_RUN_LENGTH) & ~allBitsIfLiteral);
      if (length > MAX_SHORT_RUN_LENGTH) {
        break;
      }
      long first = (long) ByteWindow.LITTLE_ENDIAN_LONGS.get(data, position + 1);
      long second = (long) ByteWindow.LITTLE_ENDIAN_LONGS.get(data, position + 1 + Long.BYTES);
      long repeated = ((first & 0xff) * ONE_IN_EACH_BYTE) & ~allBitsIfLiteral;
      ByteWindow.LITTLE_ENDIAN_LONGS.set(target, at, (first & allBitsIfLiteral) | repeated);
      ByteWindow.LITTLE_ENDIAN_LONGS.set(
          target, at + Long.BYTES, (second & allBitsIfLiteral) | repeated);
      position += 2 + ((length - 1) & allBitsIfLiteral);
      at += length;
    }
    window.position = position;
    return at;
  }

  /** Moves to the start of the row group that a row index entry describes. */
  void seek(RowIndexPositions positions) {
    window.seek(positions);
    valuesLeftInRun = 0;
    read(null, 0, Math.toIntExact(positions.next()));
  }
}
