package io.nyala.storage.orc.stream;

import static io.nyala.storage.orc.stream.IntegerRunDecoder.CONTINUATION_BITS;
import static io.nyala.storage.orc.stream.IntegerRunDecoder.joinSevenBitGroups;

import io.nyala.semantics.value.DecimalDigits;
import io.nyala.semantics.value.Int128;
import io.nyala.spi.vector.Decimal128Vector;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.Vector;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the decimals of an ORC column. One stream contains the unscaled values as variable-length
 * integers (LEB128). A second stream contains the scale of each value. Values are rescaled if their
 * scale differs from that of the column type. As in Hive, a value with more fractional digits than
 * the type allows is rounded half up.
 */
final class DecimalDecoder implements ValueDecoder {
  private static final int MAX_LONG_DIGITS = 18;
  private static final int MAX_VARINT_BYTES = 19;

  private final ByteWindow window;
  private final IntegerRunDecoder scaleDecoder;
  private final int precision;
  private final int typeScale;
  private long[] scaleBuffer = new long[0];

  DecimalDecoder(ByteWindow window, IntegerRunDecoder scales, int precision, int scale) {
    this.window = window;
    this.scaleDecoder = scales;
    this.precision = precision;
    this.typeScale = scale;
  }

  @Override
  public Vector read(int count, int nonNullCount, boolean @Nullable [] nulls) {
    int leadingValuesWithTypeScale = scaleDecoder.skipRunsOfValue(typeScale, nonNullCount);
    boolean hasOtherScales =
        leadingValuesWithTypeScale < nonNullCount
            && readScalesAndCheckIfAnyDiffers(leadingValuesWithTypeScale, nonNullCount);
    return precision <= MAX_LONG_DIGITS
        ? read64BitDecimals(count, nonNullCount, nulls, hasOtherScales)
        : read128BitDecimals(count, nonNullCount, nulls, hasOtherScales);
  }

  /**
   * Reads the scale of each value into {@code scaleBuffer}. Returns whether any scale differs from
   * the type's scale.
   *
   * @param leadingValuesWithTypeScale number of leading values that are known to have the type's
   *     scale
   */
  private boolean readScalesAndCheckIfAnyDiffers(int leadingValuesWithTypeScale, int nonNullCount) {
    if (scaleBuffer.length < nonNullCount) {
      scaleBuffer = new long[nonNullCount];
    }
    Arrays.fill(scaleBuffer, 0, leadingValuesWithTypeScale, typeScale);
    scaleDecoder.read(
        scaleBuffer, leadingValuesWithTypeScale, nonNullCount - leadingValuesWithTypeScale);
    long differing = 0;
    for (int i = leadingValuesWithTypeScale; i < nonNullCount; i++) {
      differing |= scaleBuffer[i] ^ typeScale;
    }
    return differing != 0;
  }

  /**
   * Returns the type's scale minus the scale of one value. A negative result means that the value
   * must be rounded.
   */
  private int digitsToAppendForTypeScale(int row) {
    long missingDigits = typeScale - scaleBuffer[row];
    if (Math.abs(missingDigits) > 38 + typeScale) {
      throw new CorruptStreamException(
          "a decimal value has the scale "
              + scaleBuffer[row]
              + ", which is too far from the column's scale of "
              + typeScale);
    }
    return (int) missingDigits;
  }

  private Vector read64BitDecimals(
      int count, int nonNullCount, boolean @Nullable [] nulls, boolean hasOtherScales) {
    long[] values = new long[count];
    int at = 0;
    while (at < nonNullCount) {
      window.tryBufferBytes(MAX_VARINT_BYTES);
      // Compute how many varints fit into the buffered bytes even at their maximum length, and
      // decode that many without bounds checks. Near the end of the window, numbers are decoded one
      // by one with bounds checks.
      int safeCount = (window.limit - window.position) / MAX_VARINT_BYTES;
      if (safeCount == 0) {
        values[at++] = readVarintWithBoundsChecks();
        continue;
      }
      at = readVarints(values, at, Math.min(nonNullCount, at + safeCount));
    }
    for (int i = 0; hasOtherScales && i < nonNullCount; i++) {
      values[i] = rescale(values[i], digitsToAppendForTypeScale(i));
    }
    NullExpansion.expandLongs(values, count, nonNullCount, nulls);
    return new LongVector(count, nulls, values);
  }

  @Override
  public boolean supportsSelectiveRead(boolean nullable) {
    return precision <= MAX_LONG_DIGITS;
  }

  @Override
  public Vector read(ValueSelection selection) {
    int count = selection.valueCount();
    int[] indexes = selection.indexes();
    int selectedCount = selection.selectedValueCount();
    int leadingValuesWithTypeScale = scaleDecoder.skipRunsOfValue(typeScale, count);
    long[] values = new long[selection.rowCount()];
    int next = 0;
    for (int i = 0; i < selectedCount; i++) {
      skipVarints(indexes[i] - next);
      values[i] = readVarint();
      next = indexes[i] + 1;
    }
    skipVarints(count - next);
    if (leadingValuesWithTypeScale < count
        && readScalesAndCheckIfAnyDiffers(leadingValuesWithTypeScale, count)) {
      for (int i = 0; i < selectedCount; i++) {
        values[i] = rescale(values[i], digitsToAppendForTypeScale(indexes[i]));
      }
    }
    NullExpansion.expandLongs(values, values.length, selectedCount, selection.nulls());
    return new LongVector(values.length, selection.nulls(), values);
  }

  private static long rescale(long value, int missingDigits) {
    if (missingDigits < 0) {
      return roundOffDigits(BigInteger.valueOf(value), -missingDigits).longValue();
    }
    return missingDigits > MAX_LONG_DIGITS
        ? requireZero(value)
        : value * DecimalDigits.powerOfTen(missingDigits);
  }

  private long readVarint() {
    if (!window.tryBufferBytes(MAX_VARINT_BYTES)) {
      return readVarintWithBoundsChecks();
    }
    long eightBytes = (long) ByteWindow.LITTLE_ENDIAN_LONGS.get(window.data, window.position);
    long endBits = ~eightBytes & CONTINUATION_BITS;
    if (endBits == 0) {
      return readVarintLongerThanEightBytes(eightBytes);
    }
    int bits = Long.numberOfTrailingZeros(endBits) + 1;
    window.position += bits >>> 3;
    return IntegerRunDecoder.decodeZigzag(
        joinSevenBitGroups(eightBytes & -1L >>> (Long.SIZE - bits)));
  }

  /** Skips varints by counting the bytes without a continuation bit, eight bytes at a time. */
  private void skipVarints(long count) {
    long remaining = count;
    while (remaining > 0) {
      window.requireBytes(1);
      byte[] data = window.data;
      int position = window.position;
      int limit = window.limit;
      while (remaining > 0 && position + Long.BYTES <= limit) {
        long endBits =
            ~(long) ByteWindow.LITTLE_ENDIAN_LONGS.get(data, position) & CONTINUATION_BITS;
        int endCount = Long.bitCount(endBits);
        if (endCount < remaining) {
          remaining -= endCount;
          position += Long.BYTES;
        } else {
          for (; remaining > 1; remaining--) {
            endBits &= endBits - 1;
          }
          position += (Long.numberOfTrailingZeros(endBits) + 1) >>> 3;
          remaining = 0;
        }
      }
      while (position < limit && remaining > 0) {
        remaining -= data[position++] >= 0 ? 1 : 0;
      }
      window.position = position;
    }
  }

  /**
   * Decodes varints without bounds checks. The caller guarantees that the varints end inside the
   * buffered bytes. Each iteration loads an eight-byte word, which usually contains several
   * varints.
   */
  private int readVarints(long[] values, int from, int end) {
    byte[] data = window.data;
    int position = window.position;
    int at = from;
    while (at < end) {
      long eightBytes = (long) ByteWindow.LITTLE_ENDIAN_LONGS.get(data, position);
      long endBits = ~eightBytes & CONTINUATION_BITS;
      if (endBits == 0) {
        window.position = position;
        values[at++] = readVarintLongerThanEightBytes(eightBytes);
        position = window.position;
      } else if (endBits == CONTINUATION_BITS && end - at >= Long.BYTES) {
        for (int i = 0; i < Long.BYTES; i++) {
          values[at + i] = IntegerRunDecoder.decodeZigzag(eightBytes >>> (Byte.SIZE * i) & 0x7f);
        }
        at += Long.BYTES;
        position += Long.BYTES;
      } else {
        // Decoding all varints of the word would need a loop whose end is hard to predict.
        long groups = joinSevenBitGroups(eightBytes);
        int firstBytes = (Long.numberOfTrailingZeros(endBits) + 1) >>> 3;
        values[at++] = IntegerRunDecoder.decodeZigzag(groups & ~(-1L << (7 * firstBytes)));
        endBits &= endBits - 1;
        if (endBits != 0 && at < end) {
          int bothBytes = (Long.numberOfTrailingZeros(endBits) + 1) >>> 3;
          values[at++] =
              IntegerRunDecoder.decodeZigzag(
                  (groups & ~(-1L << (7 * bothBytes))) >>> (7 * firstBytes));
          position += bothBytes;
        } else {
          position += firstBytes;
        }
      }
    }
    window.position = position;
    return at;
  }

  /** Decodes a varint that is longer than eight bytes, given its first eight bytes. */
  private long readVarintLongerThanEightBytes(long eightBytes) {
    long value = joinSevenBitGroups(eightBytes);
    int position = window.position + Long.BYTES;
    int shift = 56;
    long nextByte;
    do {
      nextByte = window.data[position++];
      value |= (nextByte & 0x7f) << shift;
      shift += 7;
    } while (nextByte < 0 && shift < 70);
    if (nextByte < 0) {
      throw new CorruptStreamException(
          "a decimal value has more digits than the column's type allows");
    }
    window.position = position;
    return IntegerRunDecoder.decodeZigzag(value);
  }

  /**
   * Throws unless the value is 0. Called when rescaling would append more than 18 digits, so that
   * any other value would overflow 64 bits.
   */
  private static long requireZero(long value) {
    if (value != 0) {
      throw new CorruptStreamException(
          "a decimal value has more digits than the column's type allows");
    }
    return 0;
  }

  private long readVarintWithBoundsChecks() {
    long value = 0;
    for (int shift = 0; shift < 70; shift += 7) {
      long bits = nextByte();
      value |= (bits & 0x7f) << shift;
      if (bits >= 0) {
        return IntegerRunDecoder.decodeZigzag(value);
      }
    }
    throw new CorruptStreamException(
        "a decimal value has more digits than the column's type allows");
  }

  private byte nextByte() {
    if (window.position >= window.limit) {
      throw new CorruptStreamException("the stream ends too early");
    }
    return window.data[window.position++];
  }

  private Vector read128BitDecimals(
      int count, int nonNullCount, boolean @Nullable [] nulls, boolean hasOtherScales) {
    long[] high = new long[count];
    long[] low = new long[count];
    for (int i = 0; i < nonNullCount; i++) {
      window.tryBufferBytes(MAX_VARINT_BYTES);
      read128BitVarint(high, low, i);
      int missingDigits = hasOtherScales ? digitsToAppendForTypeScale(i) : 0;
      if (missingDigits < 0) {
        BigInteger value =
            BigInteger.valueOf(high[i]).shiftLeft(Long.SIZE).add(toUnsignedBigInteger(low[i]));
        BigInteger rounded = roundOffDigits(value, -missingDigits);
        high[i] = rounded.shiftRight(Long.SIZE).longValue();
        low[i] = rounded.longValue();
      }
      while (missingDigits > 0) {
        int step = Math.min(missingDigits, MAX_LONG_DIGITS);
        long factor = DecimalDigits.powerOfTen(step);
        high[i] = high[i] * factor + Int128.unsignedMultiplyHigh(low[i], factor);
        low[i] *= factor;
        missingDigits -= step;
      }
    }
    NullExpansion.expandLongs(high, count, nonNullCount, nulls);
    NullExpansion.expandLongs(low, count, nonNullCount, nulls);
    return new Decimal128Vector(count, nulls, high, low);
  }

  private static BigInteger roundOffDigits(BigInteger unscaled, int digits) {
    return new BigDecimal(unscaled, digits).setScale(0, RoundingMode.HALF_UP).unscaledValue();
  }

  private static BigInteger toUnsignedBigInteger(long value) {
    return new BigInteger(Long.toUnsignedString(value));
  }

  private void read128BitVarint(long[] high, long[] low, int row) {
    long bottom = 0;
    long top = 0;
    for (int shift = 0; shift < 133; shift += 7) {
      long bits = nextByte();
      long sevenBits = bits & 0x7f;
      if (shift < Long.SIZE) {
        bottom |= sevenBits << shift;
        if (shift > Long.SIZE - 7) {
          top |= sevenBits >>> (Long.SIZE - shift);
        }
      } else {
        top |= sevenBits << (shift - Long.SIZE);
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

  @Override
  public void skip(int nonNullCount) {
    scaleDecoder.skip(nonNullCount);
    skipVarints(nonNullCount);
  }

  @Override
  public void seek(RowIndexPositions positions) {
    window.seek(positions);
    scaleDecoder.seek(positions);
  }
}
