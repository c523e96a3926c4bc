package io.nyala.storage.iceberg.files;

import io.nyala.semantics.value.Int128;
import io.nyala.spi.vector.BytesVector;
import io.nyala.spi.vector.Decimal128Vector;
import io.nyala.spi.vector.DoubleVector;
import io.nyala.spi.vector.FlatVector;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.TimestampVector;
import io.nyala.storage.format.ColumnView;
import io.nyala.storage.format.IcebergField;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.apache.iceberg.Metrics;
import org.apache.iceberg.MetricsModes;
import org.apache.iceberg.types.Conversions;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.util.BinaryUtil;
import org.apache.iceberg.util.UnicodeUtil;
import org.jspecify.annotations.Nullable;

/**
 * Collects the metrics of one column of one file: the numbers of values, NULLs and NaNs, and the
 * lower and upper bound. Readers use these metrics to skip files. Nested columns get no metrics,
 * which Iceberg permits. Not thread-safe.
 */
final class ColumnMetrics {
  private final int fieldId;
  private final Type type;
  private final MetricsModes.MetricsMode metricsMode;
  private long valueCount;
  private long nullCount;
  private long nanCount;

  // The lower and upper bounds so far. Only the min/max pair that fits the column's type is used.
  private long minLong = Long.MAX_VALUE;
  private long maxLong = Long.MIN_VALUE;
  private double minDouble = Double.POSITIVE_INFINITY;
  private double maxDouble = Double.NEGATIVE_INFINITY;
  private @Nullable Int128 minDecimal;
  private final Int128 maxDecimal = new Int128();
  private byte @Nullable [] minBytes;
  private byte[] maxBytes = {};

  ColumnMetrics(Types.NestedField column, MetricsModes.MetricsMode metricsMode) {
    this.fieldId = column.fieldId();
    this.type = column.type();
    this.metricsMode = type.isNestedType() ? MetricsModes.None.get() : metricsMode;
  }

  /**
   * Updates the metrics with the rows whose indexes are the first {@code count} entries of {@code
   * rows}.
   */
  void add(ColumnView column, int[] rows, int count) {
    if (metricsMode instanceof MetricsModes.None) {
      return;
    }
    FlatVector values = column.values();
    boolean[] nulls = values.nulls();
    int[] positions = new int[count];
    int size = 0;
    for (int i = 0; i < count; i++) {
      int position = column.position(rows[i]);
      positions[size] = position;
      size += nulls != null && nulls[position] ? 0 : 1;
    }
    valueCount += count;
    nullCount += count - size;
    if (size == 0) {
      return;
    }
    if (values instanceof LongVector longs) {
      addLongs(longs.values(), positions, size);
    } else if (values instanceof DoubleVector doubles) {
      addDoubles(doubles.values(), positions, size);
    } else if (values instanceof TimestampVector times) {
      addTimestamps(times, positions, size);
    } else if (values instanceof Decimal128Vector decimals) {
      addDecimals(decimals, positions, size);
    } else {
      addBytes((BytesVector) values, positions, size);
    }
  }

  private void addLongs(long[] values, int[] positions, int size) {
    for (int i = 0; i < size; i++) {
      minLong = Math.min(minLong, values[positions[i]]);
      maxLong = Math.max(maxLong, values[positions[i]]);
    }
  }

  /**
   * Updates the bounds, and counts the NaNs. A NaN never becomes a bound. Math.min and Math.max
   * order -0.0 before 0.0, as Iceberg demands.
   */
  private void addDoubles(double[] values, int[] positions, int size) {
    for (int i = 0; i < size; i++) {
      double value = values[positions[i]];
      if (Double.isNaN(value)) {
        nanCount++;
      } else {
        minDouble = Math.min(minDouble, value);
        maxDouble = Math.max(maxDouble, value);
      }
    }
  }

  private void addTimestamps(TimestampVector times, int[] positions, int size) {
    boolean inNanoseconds = type.typeId() == Type.TypeID.TIMESTAMP_NANO;
    for (int i = 0; i < size; i++) {
      long units =
          IcebergField.toEpochMicrosOrNanos(
              times.seconds()[positions[i]], times.nanos()[positions[i]], inNanoseconds);
      minLong = Math.min(minLong, units);
      maxLong = Math.max(maxLong, units);
    }
  }

  private void addDecimals(Decimal128Vector decimals, int[] positions, int size) {
    Int128 min = minDecimal;
    if (min == null) {
      min = new Int128();
      min.set(decimals.high()[positions[0]], decimals.low()[positions[0]]);
      maxDecimal.set(min);
      minDecimal = min;
    }
    for (int i = 0; i < size; i++) {
      long high = decimals.high()[positions[i]];
      long low = decimals.low()[positions[i]];
      if (Int128.compare(high, low, min.high, min.low) < 0) {
        min.set(high, low);
      } else if (Int128.compare(high, low, maxDecimal.high, maxDecimal.low) > 0) {
        maxDecimal.set(high, low);
      }
    }
  }

  /**
   * Updates the bounds of a string or binary column. Finds the batch's minimum and maximum first,
   * so that at most two values are copied.
   */
  private void addBytes(BytesVector values, int[] positions, int size) {
    int smallest = positions[0];
    int greatest = positions[0];
    for (int i = 1; i < size; i++) {
      if (values.compare(positions[i], smallest) < 0) {
        smallest = positions[i];
      } else if (values.compare(positions[i], greatest) > 0) {
        greatest = positions[i];
      }
    }
    byte[] lower = copy(values, smallest);
    byte[] upper = copy(values, greatest);
    if (minBytes == null || Arrays.compareUnsigned(lower, minBytes) < 0) {
      minBytes = lower;
    }
    if (Arrays.compareUnsigned(upper, maxBytes) > 0) {
      maxBytes = upper;
    }
  }

  private static byte[] copy(BytesVector values, int position) {
    int start = values.starts()[position];
    return Arrays.copyOfRange(values.data(), start, start + values.lengths()[position]);
  }

  /** Adds the metrics of this column to the metrics of the whole file. */
  void addToFileMetrics(Metrics fileMetrics) {
    if (metricsMode instanceof MetricsModes.None) {
      return;
    }
    fileMetrics.valueCounts().put(fieldId, valueCount);
    fileMetrics.nullValueCounts().put(fieldId, nullCount);
    if (type.typeId() == Type.TypeID.FLOAT || type.typeId() == Type.TypeID.DOUBLE) {
      fileMetrics.nanValueCounts().put(fieldId, nanCount);
    }
    if (metricsMode.hasBounds() && valueCount > nullCount + nanCount) {
      Object lower = lowerOrUpperBound(false);
      Object upper = lowerOrUpperBound(true);
      if (lower != null && upper != null) {
        fileMetrics.lowerBounds().put(fieldId, Conversions.toByteBuffer(type, lower));
        fileMetrics.upperBounds().put(fieldId, Conversions.toByteBuffer(type, upper));
      }
    }
  }

  /**
   * Returns the lower or upper bound as the Java object that Iceberg's library uses for the
   * column's type, such as an Integer for DATE. Returns null if the bound cannot be stored.
   */
  private @Nullable Object lowerOrUpperBound(boolean isUpper) {
    long number = isUpper ? maxLong : minLong;
    double real = isUpper ? maxDouble : minDouble;
    byte[] bytes = isUpper ? maxBytes : minBytes;
    int maxLength =
        metricsMode instanceof MetricsModes.Truncate truncate
            ? truncate.length()
            : Integer.MAX_VALUE;
    return switch (type.typeId()) {
      case BOOLEAN -> Boolean.valueOf(number != 0);
      case INTEGER, DATE -> Integer.valueOf((int) number);
      case FLOAT -> Float.valueOf((float) real);
      case DOUBLE -> Double.valueOf(real);
      case DECIMAL ->
          new BigDecimal(
              minDecimal == null
                  ? BigInteger.valueOf(number)
                  : (isUpper ? maxDecimal : minDecimal).toBigInteger(),
              ((Types.DecimalType) type).scale());
      case STRING -> stringBound(bytes, maxLength, isUpper);
      case BINARY, FIXED ->
          isUpper
              ? BinaryUtil.truncateBinaryMax(ByteBuffer.wrap(bytes), maxLength)
              : BinaryUtil.truncateBinaryMin(ByteBuffer.wrap(bytes), maxLength);
      default -> Long.valueOf(number);
    };
  }

  private static @Nullable String stringBound(byte[] bytes, int maxLength, boolean isUpper) {
    String value;
    try {
      value = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException e) {
      return null; // Iceberg requires string bounds to be valid UTF-8
    }
    return isUpper
        ? UnicodeUtil.truncateStringMax(value, maxLength)
        : UnicodeUtil.truncateStringMin(value, maxLength);
  }
}
