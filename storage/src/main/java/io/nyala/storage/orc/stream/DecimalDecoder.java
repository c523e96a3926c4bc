package io.nyala.storage.orc.stream;

import io.nyala.spi.vector.Decimal128Vector;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.Vector;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Decodes decimals. One stream has the unscaled values as LEB128 numbers of any length, another one
 * the scale of each value. Values of another scale than the type's are converted to it. As in Hive,
 * digits that do not fit are rounded half up.
 */
final class DecimalDecoder implements ValueDecoder {
  private static final int MAX_DIGITS = 18;
  private static final int MAX_BYTES = 19;
  private static final long CONTINUATION_BITS = 0x8080808080808080L;
  private static final long[] POWERS_OF_TEN = new long[MAX_DIGITS + 1];

  static {
    POWERS_OF_TEN[0] = 1;
    for (int i = 1; i < POWERS_OF_TEN.length; i++) {
      POWERS_OF_TEN[i] = 10 * POWERS_OF_TEN[i - 1];
    }
  }

  private final ByteWindow window;
  private final IntegerRuns scales;
  private final int precision;
  private final int scale;
  private long[] scaleBuffer = new long[0];

  DecimalDecoder(ByteWindow window, IntegerRuns scales, int precision, int scale) {
    this.window = window;
    this.scales = scales;
    this.precision = precision;
    this.scale = scale;
  }

  @Override
  public Vector read(int count, int nonNullCount, boolean @Nullable [] nulls) {
    int usual = scales.skipRepeated(scale, nonNullCount);
    boolean mixed = usual < nonNullCount && readScales(usual, nonNullCount);
    return precision <= MAX_DIGITS
        ? read64BitDecimals(count, nonNullCount, nulls, mixed)
        : read128BitDecimals(count, nonNullCount, nulls, mixed);
  }

  /**
   * Reads the scales of values. Returns whether one of them differs from the type's scale.
   *
   * @param usual number of leading values that are known to have the type's scale
   */
  private boolean readScales(int usual, int nonNullCount) {
    if (scaleBuffer.length < nonNullCount) {
      scaleBuffer = new long[nonNullCount];
    }
    Arrays.fill(scaleBuffer, 0, usual, scale);
    scales.read(scaleBuffer, usual, nonNullCount - usual);
    long differing = 0;
    for (int i = usual; i < nonNullCount; i++) {
      differing |= scaleBuffer[i] ^ scale;
    }
    return differing != 0;
  }

  private int missingScaleDigits(int row) {
    long missing = scale - scaleBuffer[row];
    if (Math.abs(missing) > 38 + scale) {
      throw new CorruptStreamException(
          "a decimal has the scale " + scaleBuffer[row] + ", but its type has " + scale);
    }
    return (int) missing;
  }

  private Vector read64BitDecimals(
      int count, int nonNullCount, boolean @Nullable [] nulls, boolean mixed) {
    long[] values = new long[count];
    int at = 0;
    while (at < nonNullCount) {
      window.fill(MAX_BYTES);
      // Decodes without bounds checks as many numbers as are guaranteed to end inside the window.
      // Near the end of the window, numbers are decoded one by one with bounds checks.
      int sure = (window.limit - window.position) / MAX_BYTES;
      if (sure == 0) {
        values[at++] = readVarintChecked();
        continue;
      }
      at = readVarints(values, at, Math.min(nonNullCount, at + sure));
    }
    if (mixed) {
      for (int i = 0; i < nonNullCount; i++) {
        int missing = missingScaleDigits(i);
        if (missing < 0) {
          values[i] = round(BigInteger.valueOf(values[i]), -missing).longValue();
        } else if (missing > MAX_DIGITS) {
          values[i] = requireZero(values[i]);
        } else {
          values[i] *= POWERS_OF_TEN[missing];
        }
      }
    }
    NullExpansion.expandLongs(values, count, nonNullCount, nulls);
    return new LongVector(count, nulls, values);
  }

  @Override
  public boolean isSelective(boolean nullable) {
    return !nullable && precision <= MAX_DIGITS;
  }

  @Override
  public Vector read(int count, boolean @Nullable [] nulls, int[] rows, int wanted) {
    int usual = scales.skipRepeated(scale, count);
    long[] values = new long[wanted];
    if (usual < count && readScales(usual, count)) {
      long[] all = ((LongVector) read64BitDecimals(count, count, null, true)).values();
      for (int i = 0; i < wanted; i++) {
        values[i] = all[rows[i]];
      }
      return new LongVector(wanted, null, values);
    }
    int next = 0;
    for (int i = 0; i < wanted; i++) {
      skipNumbers(rows[i] - next);
      values[i] = readVarint();
      next = rows[i] + 1;
    }
    skipNumbers(count - next);
    return new LongVector(wanted, null, values);
  }

  private long readVarint() {
    if (!window.fill(MAX_BYTES)) {
      return readVarintChecked();
    }
    long eight = (long) ByteWindow.LITTLE_ENDIAN_LONGS.get(window.data, window.position);
    long ends = ~eight & CONTINUATION_BITS;
    if (ends == 0) {
      return readLongVarint(eight);
    }
    int bits = Long.numberOfTrailingZeros(ends) + 1;
    window.position += bits >>> 3;
    return IntegerRuns.decodeZigzag(joinSevenBitGroups(eight & -1L >>> (Long.SIZE - bits)));
  }

  /** Skips varints by counting the bytes without a continuation bit, eight bytes at a time. */
  private void skipNumbers(long count) {
    long left = count;
    while (left > 0) {
      window.require(1);
      byte[] data = window.data;
      int position = window.position;
      int limit = window.limit;
      while (left > 0 && position + Long.BYTES <= limit) {
        long ends = ~(long) ByteWindow.LITTLE_ENDIAN_LONGS.get(data, position) & CONTINUATION_BITS;
        int here = Long.bitCount(ends);
        if (here < left) {
          left -= here;
          position += Long.BYTES;
        } else {
          for (; left > 1; left--) {
            ends &= ends - 1;
          }
          position += (Long.numberOfTrailingZeros(ends) + 1) >>> 3;
          left = 0;
        }
      }
      while (position < limit && left > 0) {
        left -= data[position++] >= 0 ? 1 : 0;
      }
      window.position = position;
    }
  }

  /**
   * Decodes numbers that certainly end inside the window. Eight bytes are loaded at a time. Most of
   * them contain several numbers, and their ends are computed independently of each other, which
   * the processor can do in parallel.
   */
  private int readVarints(long[] values, int from, int end) {
    byte[] data = window.data;
    int position = window.position;
    int at = from;
    while (at < end) {
      long eight = (long) ByteWindow.LITTLE_ENDIAN_LONGS.get(data, position);
      long ends = ~eight & CONTINUATION_BITS;
      if (ends == 0) {
        window.position = position;
        values[at++] = readLongVarint(eight);
        position = window.position;
      } else if (ends == CONTINUATION_BITS && end - at >= Long.BYTES) {
        for (int i = 0; i < Long.BYTES; i++) {
          values[at + i] = IntegerRuns.decodeZigzag(eight >>> (Byte.SIZE * i) & 0x7f);
        }
        at += Long.BYTES;
        position += Long.BYTES;
      } else {
        int start = 0; // Number of bits of this word that are already decoded.
        do {
          int next = Long.numberOfTrailingZeros(ends) + 1;
          int above = Long.SIZE - next;
          values[at++] =
              IntegerRuns.decodeZigzag(joinSevenBitGroups(eight << above >>> (above + start)));
          start = next;
          ends &= ends - 1;
        } while (ends != 0 && at < end);
        position += start >>> 3;
      }
    }
    window.position = position;
    return at;
  }

  /** Decodes a number that is longer than eight bytes. */
  private long readLongVarint(long eight) {
    long value = joinSevenBitGroups(eight);
    int position = window.position + Long.BYTES;
    int shift = 56;
    long more;
    do {
      more = window.data[position++];
      value |= (more & 0x7f) << shift;
      shift += 7;
    } while (more < 0 && shift < 70);
    if (more < 0) {
      throw new CorruptStreamException("a decimal has more digits than its type");
    }
    window.position = position;
    return IntegerRuns.decodeZigzag(value);
  }

  /** Joins the lower seven bits of each of eight bytes. */
  private static long joinSevenBitGroups(long bytes) {
    long pairs = (bytes & 0x007f007f007f007fL) | (bytes & 0x7f007f007f007f00L) >>> 1;
    long fours = (pairs & 0x00003fff00003fffL) | (pairs & 0x3fff00003fff0000L) >>> 2;
    return (fours & 0x0fffffffL) | (fours & 0x0fffffff00000000L) >>> 4;
  }

  private static long requireZero(long value) {
    if (value != 0) {
      throw new CorruptStreamException("a decimal has more digits than its type");
    }
    return 0;
  }

  private long readVarintChecked() {
    long value = 0;
    for (int shift = 0; shift < 70; shift += 7) {
      long bits = nextByte();
      value |= (bits & 0x7f) << shift;
      if (bits >= 0) {
        return IntegerRuns.decodeZigzag(value);
      }
    }
    throw new CorruptStreamException("a decimal has more digits than its type");
  }

  private byte nextByte() {
    if (window.position >= window.limit) {
      throw new CorruptStreamException("the stream ends too early");
    }
    return window.data[window.position++];
  }

  private Vector read128BitDecimals(
      int count, int nonNullCount, boolean @Nullable [] nulls, boolean mixed) {
    long[] high = new long[count];
    long[] low = new long[count];
    for (int i = 0; i < nonNullCount; i++) {
      window.fill(MAX_BYTES);
      read128BitVarint(high, low, i);
      int missing = mixed ? missingScaleDigits(i) : 0;
      if (missing < 0) {
        BigInteger value = BigInteger.valueOf(high[i]).shiftLeft(Long.SIZE).add(unsigned(low[i]));
        BigInteger rounded = round(value, -missing);
        high[i] = rounded.shiftRight(Long.SIZE).longValue();
        low[i] = rounded.longValue();
      }
      while (missing > 0) {
        int step = Math.min(missing, MAX_DIGITS);
        long factor = POWERS_OF_TEN[step];
        high[i] = high[i] * factor + unsignedMultiplyHigh(low[i], factor);
        low[i] *= factor;
        missing -= step;
      }
    }
    NullExpansion.expandLongs(high, count, nonNullCount, nulls);
    NullExpansion.expandLongs(low, count, nonNullCount, nulls);
    return new Decimal128Vector(count, nulls, high, low);
  }

  private static BigInteger round(BigInteger unscaled, int digits) {
    return new BigDecimal(unscaled, digits).setScale(0, RoundingMode.HALF_UP).unscaledValue();
  }

  private static BigInteger unsigned(long value) {
    return new BigInteger(Long.toUnsignedString(value));
  }

  private void read128BitVarint(long[] high, long[] low, int row) {
    long bottom = 0;
    long top = 0;
    for (int shift = 0; shift < 133; shift += 7) {
      long bits = nextByte();
      long seven = bits & 0x7f;
      if (shift < Long.SIZE) {
        bottom |= seven << shift;
        if (shift > Long.SIZE - 7) {
          top |= seven >>> (Long.SIZE - shift);
        }
      } else {
        top |= seven << (shift - Long.SIZE);
      }
      if (bits >= 0) {
        long sign = -(bottom & 1);
        low[row] = (bottom >>> 1 | top << 63) ^ sign;
        high[row] = top >>> 1 ^ sign;
        return;
      }
    }
    throw new CorruptStreamException("a decimal is longer than 128 bits");
  }

  /** Returns the high half of the product of an unsigned number and a positive factor. */
  private static long unsignedMultiplyHigh(long unsigned, long factor) {
    return Math.multiplyHigh(unsigned, factor) + ((unsigned >> 63) & factor);
  }

  @Override
  public void skip(int nonNullCount) {
    scales.skip(nonNullCount);
    skipNumbers(nonNullCount);
  }

  @Override
  public void seek(RowIndexPositions positions) {
    window.seek(positions);
    scales.seek(positions);
  }
}
