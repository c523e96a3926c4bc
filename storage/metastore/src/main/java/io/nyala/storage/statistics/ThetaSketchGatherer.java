package io.nyala.storage.statistics;

import io.nyala.semantics.value.Int128;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.BytesVector;
import io.nyala.spi.vector.Decimal128Vector;
import io.nyala.spi.vector.DoubleVector;
import io.nyala.spi.vector.FlatVector;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.TimestampVector;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.apache.datasketches.theta.UpdatableThetaSketch;

/**
 * Adds the values of one column to a theta sketch, which estimates the number of distinct values.
 * Each value is added in the "binary single-value serialization" of Iceberg's specification.
 * Puffin, Iceberg's file format for statistics, requires this serialization. Not thread-safe.
 */
final class ThetaSketchGatherer {
  /** The hash table has up to 8,192 slots, and is copied when it is thinned out. */
  static final long RETAINED_BYTES = 2L * 8_192 * Long.BYTES;

  private final DataType type;
  private final UpdatableThetaSketch sketch = UpdatableThetaSketch.builder().build();
  private final ByteBuffer scratch = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);

  ThetaSketchGatherer(DataType type) {
    this.type = type;
  }

  byte[] encode() {
    return sketch.compact().toByteArray();
  }

  /** Adds the values at the first {@code count} positions. The values must not be NULL. */
  void add(FlatVector values, int[] positions, int count) {
    for (int i = 0; i < count; i++) {
      add(values, positions[i]);
    }
  }

  private void add(FlatVector values, int position) {
    switch (type.kind()) {
      case BOOLEAN -> addLittleEndian(((LongVector) values).values()[position], 1);
      case INT, DATE -> addLittleEndian(((LongVector) values).values()[position], Integer.BYTES);
      case BIGINT -> addLittleEndian(((LongVector) values).values()[position], Long.BYTES);
      case FLOAT ->
          addLittleEndian(
              Float.floatToIntBits((float) ((DoubleVector) values).values()[position]),
              Float.BYTES);
      case DOUBLE ->
          addLittleEndian(
              Double.doubleToLongBits(((DoubleVector) values).values()[position]), Double.BYTES);
      case TIMESTAMP, TIMESTAMPLOCALTZ -> addTimestamp((TimestampVector) values, position);
      case DECIMAL -> addDecimal(values, position);
      case STRING, BINARY -> {
        BytesVector bytes = (BytesVector) values;
        sketch.update(
            ByteBuffer.wrap(bytes.data(), bytes.starts()[position], bytes.lengths()[position]));
      }
      default ->
          throw new IllegalArgumentException(
              "cannot build a theta sketch for the type "
                  + type
                  + ", which is not a primitive type of Iceberg");
    }
  }

  private void addLittleEndian(long value, int length) {
    sketch.update(scratch.putLong(0, value).slice(0, length));
  }

  /**
   * Adds a timestamp as microseconds since 1970. A timestamp with sub-microsecond digits is added
   * as nanoseconds since 1970 instead.
   */
  private void addTimestamp(TimestampVector values, int position) {
    long seconds = values.seconds()[position];
    int nanos = values.nanos()[position];
    addLittleEndian(
        nanos % 1_000 == 0 ? seconds * 1_000_000 + nanos / 1_000 : seconds * 1_000_000_000 + nanos,
        Long.BYTES);
  }

  /**
   * Adds a decimal as its unscaled value in big-endian two's complement, with as few bytes as
   * possible.
   */
  private void addDecimal(FlatVector values, int position) {
    BigInteger unscaled =
        values instanceof Decimal128Vector wide
            ? Int128.toBigInteger(wide.high()[position], wide.low()[position])
            : BigInteger.valueOf(((LongVector) values).values()[position]);
    sketch.update(unscaled.toByteArray());
  }
}
