package io.nyala.spi.vector;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a column whose dictionary has at most 256 entries.
 *
 * @param codes the dictionary's index of each row, as an unsigned byte
 * @param from the index in {@code codes} of row 0
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record ByteCodes(FlatVector dictionary, byte[] codes, int from) implements UndecodedValues {
  private static final VarHandle WORDS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final long EACH_BYTE = 0x0101010101010101L;
  private static final long LOW_BITS = 0x7f * EACH_BYTE;

  /** A multiplication by this number collects the lowest bit of each byte in the top byte. */
  private static final long COLLECTOR = 0x0102040810204080L;

  /** With more wanted codes, a lookup of each row is faster than their comparisons. */
  private static final int MAX_COMPARED_CODES = 4;

  public int codeOf(int row) {
    return codes[from + row] & 0xff;
  }

  /**
   * Selects the rows whose code is wanted, and returns their number.
   *
   * @param wanted 1 or 0 for each entry of the dictionary
   * @param selected receives the rows; may be the array {@code rows}
   */
  public int retain(byte[] wanted, int[] rows, int count, int[] selected) {
    int done = 0;
    int found = 0;
    long[] patterns = count < Long.SIZE ? null : patternsOf(wanted);
    if (patterns != null && Selection.isEveryRow(rows, count)) {
      done = count - count % Long.SIZE;
      found = findEqual(patterns, done, selected);
    }
    for (int i = done; i < count; i++) {
      int row = rows[i];
      selected[found] = row;
      found += wanted[codeOf(row)];
    }
    return found;
  }

  /** Returns each wanted code in all bytes of a word; null if there are too many. */
  private static long @Nullable [] patternsOf(byte[] wanted) {
    long[] patterns = new long[MAX_COMPARED_CODES];
    int count = 0;
    for (int code = 0; code < wanted.length; code++) {
      if (wanted[code] != 0) {
        if (count == patterns.length) {
          return null;
        }
        patterns[count++] = code * EACH_BYTE;
      }
    }
    return Arrays.copyOf(patterns, count);
  }

  /** Tests 64 rows at a time, so that only their matches cost a branch. */
  private int findEqual(long[] patterns, int count, int[] selected) {
    int found = 0;
    for (int first = 0; first < count; first += Long.SIZE) {
      long matches = 0;
      for (long pattern : patterns) {
        for (int row = 0; row < Long.SIZE; row += Long.BYTES) {
          long difference = (long) WORDS.get(codes, from + first + row) ^ pattern;
          long isZero = ~(((difference & LOW_BITS) + LOW_BITS) | difference | LOW_BITS) >>> 7;
          matches |= (isZero * COLLECTOR) >>> 56 << row;
        }
      }
      for (; matches != 0; matches &= matches - 1) {
        selected[found++] = first + Long.numberOfTrailingZeros(matches);
      }
    }
    return found;
  }
}
