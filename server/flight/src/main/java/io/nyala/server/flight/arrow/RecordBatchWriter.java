package io.nyala.server.flight.arrow;

import io.nyala.semantics.value.BytesBuilder;
import io.nyala.semantics.value.Utf8;
import io.nyala.semantics.vector.VectorView;
import io.nyala.server.flight.arrow.RecordBatchBody.ColumnBuffers;
import io.nyala.server.statement.SessionSetting;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.type.TypeKind;
import io.nyala.spi.vector.BytesVector;
import io.nyala.spi.vector.Decimal128Vector;
import io.nyala.spi.vector.DoubleVector;
import io.nyala.spi.vector.FlatVector;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.RangeVector;
import io.nyala.spi.vector.TimestampVector;
import java.nio.ByteBuffer;

/**
 * Copies values into the block of a measured record batch. The block starts as zeros, and nothing
 * is written for a NULL, so the client gets neither old memory nor the value under a NULL.
 */
final class RecordBatchWriter extends ValueTraversal {
  private static final int NANOS_PER_MICRO = 1000;
  private static final long NANOS_PER_SECOND = 1_000_000_000;

  private final RecordBatchBody body;
  private final BatchMeasurement measurement;
  private final ByteBuffer block;
  private final TimestampUnit unit;

  /** Takes a little-endian block of zeros. */
  RecordBatchWriter(
      RecordBatchBody body, BatchMeasurement measurement, ByteBuffer block, TimestampUnit unit) {
    this.body = body;
    this.measurement = measurement;
    this.block = block;
    this.unit = unit;
    body.markAllValid(block);
  }

  @Override
  void acceptNulls(ColumnLayout column, int count) {
    ColumnBuffers target = body.of(column);
    if (column.hasNoBuffers()) {
      target.nullCount += count;
    } else {
      boolean hasOffsets = column.hasBytes() || column.isRange();
      for (int position = target.count; position < target.count + count; position++) {
        markNull(target, position);
        if (hasOffsets) {
          block.putInt(target.values + (position + 1) * Integer.BYTES, target.lastOffset);
        }
      }
    }
    target.count += count;
  }

  @Override
  void acceptValues(ColumnLayout column, VectorView view, int from, int to) {
    ColumnBuffers target = body.of(column);
    FlatVector flat = view.flat();
    if (flat.mayHaveNulls()) {
      for (int row = from; row < to; row++) {
        if (view.isNull(row)) {
          markNull(target, target.count + row - from);
        }
      }
    }
    int at = target.values + target.count * column.width();
    switch (column.type().physical()) {
      case LONG -> {
        if (column.kind() == TypeKind.BOOLEAN) {
          writeBooleans(target, view, from, to);
        } else if (column.kind() == TypeKind.DECIMAL) {
          writeShortDecimals(at, view, from, to);
        } else if (column.kind() == TypeKind.INTERVAL_YEAR_MONTH) {
          writeMonths(target, at, view, from, to);
        } else {
          writeIntegers(column, at, view, from, to);
        }
      }
      case DOUBLE -> writeFloatingPoint(column.width(), at, view, from, to);
      case DECIMAL128 -> writeLongDecimals(at, view, from, to);
      case TIMESTAMP -> writeTimestamps(column, at, view, from, to);
      case BYTES -> writeStrings(column, at, view, from, to);
      case ARRAY, MAP -> writeOffsets(target, at, view, from, to);
      case STRUCT -> {}
    }
    target.count += to - from;
  }

  private void markNull(ColumnBuffers target, int position) {
    int index = target.validity + (position >>> 3);
    block.put(index, (byte) (block.get(index) & ~(1 << (position & 7))));
    target.nullCount++;
  }

  private void writeBooleans(ColumnBuffers target, VectorView view, int from, int to) {
    long[] values = ((LongVector) view.flat()).values();
    for (int row = from, position = target.count; row < to; row++, position++) {
      if (!view.isNull(row) && values[view.index(row)] != 0) {
        int index = target.values + (position >>> 3);
        block.put(index, (byte) (block.get(index) | 1 << (position & 7)));
      }
    }
  }

  private void writeMonths(ColumnBuffers target, int start, VectorView view, int from, int to) {
    for (int row = from, at = start; row < to; row++, at += Integer.BYTES) {
      BytesBuilder text = formatMonths(view, row);
      block.put(target.strings + target.lastOffset, text.array(), 0, text.size());
      target.lastOffset += text.size();
      block.putInt(at + Integer.BYTES, target.lastOffset);
    }
  }

  private void writeIntegers(ColumnLayout column, int start, VectorView view, int from, int to) {
    long[] values = ((LongVector) view.flat()).values();
    int width = column.width();
    for (int row = from, at = start; row < to; row++, at += width) {
      long value = view.isNull(row) ? 0 : values[view.index(row)];
      if (width == Long.BYTES) {
        block.putLong(at, value);
      } else if (width == Byte.BYTES) {
        block.put(at, (byte) value);
      } else if (width == Short.BYTES) {
        block.putShort(at, (short) value);
      } else if (value == (int) value) {
        block.putInt(at, (int) value);
      } else {
        throw outOfRange(column);
      }
    }
  }

  private void writeFloatingPoint(int width, int start, VectorView view, int from, int to) {
    double[] values = ((DoubleVector) view.flat()).values();
    for (int row = from, at = start; row < to; row++, at += width) {
      double value = view.isNull(row) ? 0 : values[view.index(row)];
      if (width == Double.BYTES) {
        block.putDouble(at, value);
      } else {
        block.putFloat(at, (float) value);
      }
    }
  }

  private void writeShortDecimals(int start, VectorView view, int from, int to) {
    long[] values = ((LongVector) view.flat()).values();
    for (int row = from, at = start; row < to; row++, at += 2 * Long.BYTES) {
      long value = view.isNull(row) ? 0 : values[view.index(row)];
      block.putLong(at, value);
      block.putLong(at + Long.BYTES, value >> Long.SIZE - 1);
    }
  }

  private void writeLongDecimals(int start, VectorView view, int from, int to) {
    Decimal128Vector vector = (Decimal128Vector) view.flat();
    for (int row = from, at = start; row < to; row++, at += 2 * Long.BYTES) {
      if (!view.isNull(row)) {
        block.putLong(at, vector.low()[view.index(row)]);
        block.putLong(at + Long.BYTES, vector.high()[view.index(row)]);
      }
    }
  }

  private void writeTimestamps(ColumnLayout column, int start, VectorView view, int from, int to) {
    TimestampVector vector = (TimestampVector) view.flat();
    boolean keepsNanos = unit == TimestampUnit.NANOS;
    boolean isInterval = column.kind() == TypeKind.INTERVAL_DAY_TIME;
    long unitsPerSecond = keepsNanos ? NANOS_PER_SECOND : NANOS_PER_SECOND / NANOS_PER_MICRO;
    long maxSeconds = Long.MAX_VALUE / unitsPerSecond;
    for (int row = from, at = start; row < to; row++, at += Long.BYTES) {
      if (view.isNull(row)) {
        continue;
      }
      long seconds = vector.seconds()[view.index(row)];
      int nanos = vector.nanos()[view.index(row)];
      if (seconds < -maxSeconds || seconds >= maxSeconds) {
        throw keepsNanos ? tooFarForNanos(column) : outOfRange(column);
      }
      int fraction = keepsNanos ? nanos : nanos / NANOS_PER_MICRO;
      if (!keepsNanos && fraction * NANOS_PER_MICRO != nanos) {
        if (unit == TimestampUnit.MICROS) {
          throw tooFineForMicros(column);
        }
        // Dropping the last digits of a negative interval moves it towards zero.
        fraction += isInterval && seconds < 0 ? 1 : 0;
      }
      block.putLong(at, seconds * unitsPerSecond + fraction);
    }
  }

  private void writeOffsets(ColumnBuffers target, int start, VectorView view, int from, int to) {
    int[] lengths = ((RangeVector) view.flat()).lengths();
    for (int row = from, at = start; row < to; row++, at += Integer.BYTES) {
      target.lastOffset += view.isNull(row) ? 0 : lengths[view.index(row)];
      block.putInt(at + Integer.BYTES, target.lastOffset);
    }
  }

  private void writeStrings(ColumnLayout column, int start, VectorView view, int from, int to) {
    if (column.paddedLength() > 0 || measurement.mayHaveMalformedText(column)) {
      writeAdjustedText(column, start, view, from, to);
      return;
    }
    ColumnBuffers target = body.of(column);
    BytesVector vector = (BytesVector) view.flat();
    int offset = target.lastOffset;
    // Values that follow each other in the vector are copied together.
    int runStart = 0;
    int runLength = 0;
    for (int row = from, at = start; row < to; row++, at += Integer.BYTES) {
      int index = view.index(row);
      int length = view.isNull(row) ? 0 : vector.lengths()[index];
      if (length > 0 && vector.starts()[index] != runStart + runLength) {
        block.put(target.strings + offset - runLength, vector.data(), runStart, runLength);
        runStart = vector.starts()[index];
        runLength = 0;
      }
      runLength += length;
      offset += length;
      block.putInt(at + Integer.BYTES, offset);
    }
    block.put(target.strings + offset - runLength, vector.data(), runStart, runLength);
    target.lastOffset = offset;
  }

  private void writeAdjustedText(
      ColumnLayout column, int start, VectorView view, int from, int to) {
    ColumnBuffers target = body.of(column);
    BytesVector vector = (BytesVector) view.flat();
    byte[] data = vector.data();
    boolean isAllValid = !measurement.mayHaveMalformedText(column);
    int paddedLength = column.paddedLength();
    for (int row = from, at = start; row < to; row++, at += Integer.BYTES) {
      if (!view.isNull(row)) {
        int first = vector.starts()[view.index(row)];
        int end = first + vector.lengths()[view.index(row)];
        int index = target.strings + target.lastOffset;
        if (isAllValid || Utf8.isWellFormed(data, first, end)) {
          int spaces = ArrowText.padding(data, first, end, paddedLength);
          block.put(index, data, first, end - first);
          ArrowText.writeSpaces(block, index + end - first, spaces);
          target.lastOffset += end - first + spaces;
        } else {
          target.lastOffset += (int) ArrowText.repair(data, first, end, paddedLength, block, index);
        }
      }
      block.putInt(at + Integer.BYTES, target.lastOffset);
    }
  }

  // The messages omit the value, because they are also stored in the history.

  private static NyalaException tooFineForMicros(ColumnLayout column) {
    return doesNotFit(
        column,
        "has a value with nanoseconds, but times are sent in microseconds. Run SET %1$s=nanos (for the years 1678 to 2261) or SET %1$s=truncated, or cast the value to STRING."
            .formatted(SessionSetting.FLIGHT_TIMESTAMPS.key()));
  }

  private static NyalaException tooFarForNanos(ColumnLayout column) {
    return doesNotFit(
        column,
        "has a value outside the range of Arrow's nanoseconds: the years 1678 to 2261, or an interval of 292 years. Run SET %1$s=micros or SET %1$s=truncated, or cast the value to STRING."
            .formatted(SessionSetting.FLIGHT_TIMESTAMPS.key()));
  }

  private static NyalaException outOfRange(ColumnLayout column) {
    return doesNotFit(
        column,
        "has a value of type %s outside the range of Arrow's type. Cast the value to STRING."
            .formatted(column.type()));
  }

  private static NyalaException doesNotFit(ColumnLayout column, String reason) {
    return new NyalaException(
        ErrorCode.VALUE_NOT_REPRESENTABLE, "Column '" + column.label() + "' " + reason);
  }
}
