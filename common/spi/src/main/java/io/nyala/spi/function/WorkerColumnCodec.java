package io.nyala.spi.function;

import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.ArrayVector;
import io.nyala.spi.vector.BytesVector;
import io.nyala.spi.vector.ConstantVector;
import io.nyala.spi.vector.Decimal128Vector;
import io.nyala.spi.vector.DictionaryVector;
import io.nyala.spi.vector.DoubleVector;
import io.nyala.spi.vector.FlatVector;
import io.nyala.spi.vector.LazyVector;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.MapVector;
import io.nyala.spi.vector.RangeVector;
import io.nyala.spi.vector.Selection;
import io.nyala.spi.vector.StructVector;
import io.nyala.spi.vector.TimestampVector;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.wire.WireReader;
import io.nyala.spi.wire.WireWriter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes the columns that a server process exchanges with the worker processes of
 * user-defined functions. An encoded column starts with a flag that is true if the column may have
 * NULLs. In that case, one byte per row follows, which indicates whether the row is NULL. The
 * values of all rows come last, in an encoding that depends on their physical representation, such
 * as long or bytes. Both processes run the same version on one machine, so the format favours speed
 * and simplicity over size.
 */
public final class WorkerColumnCodec {
  private static final int LONG_BYTES = 8;
  private static final int INT_BYTES = 4;

  private WorkerColumnCodec() {}

  /**
   * Writes the selected rows of a column. A lazy column is decoded first.
   *
   * @param rows positions of the rows; null selects all rows in order
   * @param count number of rows to write
   */
  public static void write(WireWriter out, Vector column, int @Nullable [] rows, int count) {
    Vector loaded = column instanceof LazyVector lazy ? lazy.load() : column;
    int[] positions = rows;
    FlatVector values;
    if (loaded instanceof DictionaryVector dictionary) {
      values = dictionary.dictionary();
      positions = new int[count];
      for (int i = 0; i < count; i++) {
        positions[i] = dictionary.ids()[rows == null ? i : rows[i]];
      }
    } else if (loaded instanceof ConstantVector constant) {
      values = constant.value();
      positions = new int[count];
    } else {
      values = (FlatVector) loaded;
    }
    writeFlat(out, values, positions, count);
  }

  private static void writeFlat(
      WireWriter out, FlatVector values, int @Nullable [] rows, int count) {
    writeNulls(out, values.nulls(), rows, count);
    if (values instanceof LongVector longs) {
      writeLongs(out, longs.values(), rows, count);
    } else if (values instanceof DoubleVector doubles) {
      out.ensureCapacity(Math.multiplyExact(count, LONG_BYTES));
      for (int i = 0; i < count; i++) {
        out.writeDouble(doubles.values()[rows == null ? i : rows[i]]);
      }
    } else if (values instanceof Decimal128Vector decimals) {
      writeLongs(out, decimals.high(), rows, count);
      writeLongs(out, decimals.low(), rows, count);
    } else if (values instanceof TimestampVector timestamps) {
      writeLongs(out, timestamps.seconds(), rows, count);
      writeInts(out, timestamps.nanos(), rows, count);
    } else if (values instanceof BytesVector bytes) {
      writeBytes(out, bytes, rows, count);
    } else if (values instanceof RangeVector ranges) {
      writeArraysOrMaps(out, ranges, rows, count);
    } else {
      for (Vector field : values.children()) {
        write(out, field, rows, count);
      }
    }
  }

  /**
   * Writes the arrays or maps of the selected rows. Their lengths come first. The array elements
   * follow, or the map keys and then the map values.
   */
  private static void writeArraysOrMaps(
      WireWriter out, RangeVector ranges, int @Nullable [] rows, int count) {
    writeInts(out, ranges.lengths(), rows, count);
    long totalLength = 0;
    for (int i = 0; i < count; i++) {
      totalLength += ranges.lengths()[rows == null ? i : rows[i]];
    }
    int[] positions = new int[Math.toIntExact(totalLength)];
    int next = 0;
    for (int i = 0; i < count; i++) {
      int row = rows == null ? i : rows[i];
      for (int k = 0; k < ranges.lengths()[row]; k++) {
        positions[next++] = ranges.starts()[row] + k;
      }
    }
    for (Vector child : ranges.children()) {
      write(out, child, positions, positions.length);
    }
  }

  private static void writeNulls(
      WireWriter out, boolean @Nullable [] nulls, int @Nullable [] rows, int count) {
    out.writeBoolean(nulls != null);
    if (nulls != null) {
      out.ensureCapacity(count);
      for (int i = 0; i < count; i++) {
        out.writeBoolean(nulls[rows == null ? i : rows[i]]);
      }
    }
  }

  private static void writeLongs(WireWriter out, long[] values, int @Nullable [] rows, int count) {
    out.writeFixedWidth(
        rows == null ? values : Selection.gather(values, rows, count), count, 0, LONG_BYTES);
  }

  private static void writeInts(WireWriter out, int[] values, int @Nullable [] rows, int count) {
    long[] valuesAsLongs = new long[count];
    for (int i = 0; i < count; i++) {
      valuesAsLongs[i] = values[rows == null ? i : rows[i]];
    }
    out.writeFixedWidth(valuesAsLongs, count, 0, INT_BYTES);
  }

  private static void writeBytes(
      WireWriter out, BytesVector bytes, int @Nullable [] rows, int count) {
    writeInts(out, bytes.lengths(), rows, count);
    for (int i = 0; i < count; i++) {
      int row = rows == null ? i : rows[i];
      out.writeRaw(bytes.data(), bytes.starts()[row], bytes.lengths()[row]);
    }
  }

  /** Reads a column of {@code count} rows. */
  public static FlatVector read(WireReader in, DataType type, int count) {
    boolean[] nulls = null;
    if (in.readBoolean()) {
      in.requireRemaining(count);
      nulls = new boolean[count];
      for (int i = 0; i < count; i++) {
        nulls[i] = in.readBoolean();
      }
    }
    return switch (type.physical()) {
      case LONG -> new LongVector(count, nulls, readLongs(in, count, LONG_BYTES));
      case DOUBLE -> {
        in.requireRemaining((long) count * LONG_BYTES);
        double[] values = new double[count];
        for (int i = 0; i < count; i++) {
          values[i] = in.readDouble();
        }
        yield new DoubleVector(count, nulls, values);
      }
      case DECIMAL128 ->
          new Decimal128Vector(
              count, nulls, readLongs(in, count, LONG_BYTES), readLongs(in, count, LONG_BYTES));
      case TIMESTAMP ->
          new TimestampVector(count, nulls, readLongs(in, count, LONG_BYTES), readNanos(in, count));
      case BYTES -> readBytes(in, nulls, count);
      case ARRAY, MAP -> readArraysOrMaps(in, type, nulls, count);
      case STRUCT -> {
        List<Vector> fields = new ArrayList<>();
        for (DataType field : type.children()) {
          fields.add(read(in, field, count));
        }
        yield new StructVector(count, nulls, fields);
      }
    };
  }

  /** Reads a flag, and a BOOLEAN column if the flag is set. Returns null if it is not set. */
  public static @Nullable LongVector readOptionalFlags(WireReader in, int count) {
    return in.readBoolean() ? (LongVector) read(in, DataType.BOOLEAN, count) : null;
  }

  private static RangeVector readArraysOrMaps(
      WireReader in, DataType type, boolean @Nullable [] nulls, int count) {
    long[] valuesAsLongs = readLongs(in, count, INT_BYTES);
    int[] starts = new int[count];
    int[] lengths = new int[count];
    long totalLength = 0;
    for (int i = 0; i < count; i++) {
      if (nulls != null && nulls[i] && valuesAsLongs[i] != 0) {
        throw WireReader.malformedMessageError(
            "a NULL array or map has " + valuesAsLongs[i] + " elements instead of 0");
      }
      starts[i] = valuesAsLongs[i] == 0 ? 0 : (int) totalLength;
      lengths[i] = (int) valuesAsLongs[i];
      totalLength += valuesAsLongs[i];
      in.requireRemaining(totalLength); // Every element takes at least one byte.
    }
    FlatVector elementsOrKeys = read(in, type.children().get(0), (int) totalLength);
    return type instanceof DataType.MapType
        ? new MapVector(
            count,
            nulls,
            starts,
            lengths,
            elementsOrKeys,
            read(in, type.children().get(1), (int) totalLength))
        : new ArrayVector(count, nulls, starts, lengths, elementsOrKeys);
  }

  private static long[] readLongs(WireReader in, int count, int width) {
    in.requireRemaining((long) count * width);
    long[] values = new long[count];
    in.readFixedWidth(values, count, 0, width);
    return values;
  }

  private static int[] readNanos(WireReader in, int count) {
    long[] valuesAsLongs = readLongs(in, count, INT_BYTES);
    int[] values = new int[count];
    for (int i = 0; i < count; i++) {
      if (valuesAsLongs[i] > 999_999_999) {
        throw WireReader.malformedMessageError(
            "the nanoseconds of a timestamp are out of range: " + valuesAsLongs[i]);
      }
      values[i] = (int) valuesAsLongs[i];
    }
    return values;
  }

  private static BytesVector readBytes(WireReader in, boolean @Nullable [] nulls, int count) {
    long[] valuesAsLongs = readLongs(in, count, INT_BYTES);
    int[] starts = new int[count];
    int[] lengths = new int[count];
    long totalLength = 0;
    for (int i = 0; i < count; i++) {
      starts[i] = (int) totalLength;
      lengths[i] = (int) valuesAsLongs[i];
      totalLength += valuesAsLongs[i];
      in.requireRemaining(totalLength);
    }
    byte[] data = new byte[(int) totalLength];
    in.readRaw(data, 0, data.length);
    return new BytesVector(count, nulls, data, starts, lengths);
  }
}
