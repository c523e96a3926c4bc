package io.nyala.storage.orc.stream;

import io.nyala.spi.vector.DoubleVector;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.Vector;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Contains the decoders for ORC columns of booleans, integers, dates and floating-point numbers.
 */
final class NumberDecoders {
  private NumberDecoders() {}

  /**
   * Decodes SMALLINT, INT, BIGINT and DATE.
   *
   * @param toGregorianDay converts a date from the hybrid Julian/Gregorian calendar to the
   *     Gregorian calendar; null if the values need no conversion
   */
  record IntegerDecoder(IntegerRunDecoder runs, @Nullable LongUnaryOperator toGregorianDay)
      implements ValueDecoder {
    @Override
    public Vector read(int count, int nonNullCount, boolean @Nullable [] nulls) {
      long[] values = new long[count];
      runs.read(values, 0, nonNullCount);
      return toVector(values, nonNullCount, nulls);
    }

    @Override
    public boolean supportsSelectiveRead(boolean nullable) {
      return true;
    }

    @Override
    public Vector read(ValueSelection selection) {
      long[] values = new long[selection.rowCount()];
      runs.read(selection, values);
      return toVector(values, selection.selectedValueCount(), selection.nulls());
    }

    private Vector toVector(long[] values, int nonNullCount, boolean @Nullable [] nulls) {
      int count = values.length;
      if (toGregorianDay != null) {
        for (int i = 0; i < nonNullCount; i++) {
          values[i] = toGregorianDay.applyAsLong(values[i]);
        }
      }
      NullExpansion.expandLongs(values, count, nonNullCount, nulls);
      return new LongVector(count, nulls, values);
    }

    @Override
    public void skip(int nonNullCount) {
      runs.skip(nonNullCount);
    }

    @Override
    public void seek(RowIndexPositions positions) {
      runs.seek(positions);
    }
  }

  /** Decodes TINYINT. */
  record TinyintDecoder(ByteRunDecoder runs) implements ValueDecoder {
    @Override
    public Vector read(int count, int nonNullCount, boolean @Nullable [] nulls) {
      byte[] bytes = new byte[nonNullCount];
      runs.read(bytes, 0, nonNullCount);
      long[] values = new long[count];
      for (int i = 0; i < nonNullCount; i++) {
        values[i] = bytes[i];
      }
      NullExpansion.expandLongs(values, count, nonNullCount, nulls);
      return new LongVector(count, nulls, values);
    }

    @Override
    public void skip(int nonNullCount) {
      runs.read(null, 0, nonNullCount);
    }

    @Override
    public void seek(RowIndexPositions positions) {
      runs.seek(positions);
    }
  }

  /** Decodes BOOLEAN. */
  record BooleanDecoder(BitDecoder bits) implements ValueDecoder {
    @Override
    public Vector read(int count, int nonNullCount, boolean @Nullable [] nulls) {
      long[] words = bits.readWords(nonNullCount);
      long[] values = new long[count];
      for (int i = 0; i < nonNullCount; i++) {
        values[i] = words[i >>> 6] << (i & 63) >>> 63;
      }
      NullExpansion.expandLongs(values, count, nonNullCount, nulls);
      return new LongVector(count, nulls, values);
    }

    @Override
    public void skip(int nonNullCount) {
      long[] unused = bits.readWords(nonNullCount);
    }

    @Override
    public void seek(RowIndexPositions positions) {
      bits.seek(positions);
    }
  }

  /**
   * Decodes FLOAT and DOUBLE values, which have a fixed width and are little-endian. Both types are
   * returned as doubles.
   */
  record FloatingPointDecoder(ByteWindow window, int bytesPerValue) implements ValueDecoder {
    @Override
    public Vector read(int count, int nonNullCount, boolean @Nullable [] nulls) {
      double[] values = new double[count];
      int at = 0;
      while (at < nonNullCount) {
        window.requireBytes(bytesPerValue);
        int stepCount =
            Math.min((window.limit - window.position) / bytesPerValue, nonNullCount - at);
        byte[] data = window.data;
        int from = window.position;
        if (bytesPerValue == Float.BYTES) {
          for (int i = 0; i < stepCount; i++) {
            values[at + i] =
                Float.intBitsToFloat((int) ByteWindow.LITTLE_ENDIAN_INTS.get(data, from + 4 * i));
          }
        } else {
          for (int i = 0; i < stepCount; i++) {
            values[at + i] =
                Double.longBitsToDouble(
                    (long) ByteWindow.LITTLE_ENDIAN_LONGS.get(data, from + 8 * i));
          }
        }
        window.position += stepCount * bytesPerValue;
        at += stepCount;
      }
      NullExpansion.expandDoubles(values, count, nonNullCount, nulls);
      return new DoubleVector(count, nulls, values);
    }

    @Override
    public void skip(int nonNullCount) {
      window.skip((long) nonNullCount * bytesPerValue);
    }

    @Override
    public void seek(RowIndexPositions positions) {
      window.seek(positions);
    }
  }
}
