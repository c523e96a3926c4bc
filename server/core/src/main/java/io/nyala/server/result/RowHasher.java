package io.nyala.server.result;

import io.nyala.semantics.vector.VectorView;
import io.nyala.spi.vector.BytesVector;
import io.nyala.spi.vector.Decimal128Vector;
import io.nyala.spi.vector.DoubleVector;
import io.nyala.spi.vector.FlatVector;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.MapVector;
import io.nyala.spi.vector.StructVector;
import io.nyala.spi.vector.TimestampVector;
import io.nyala.spi.vector.Vector;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;

/**
 * Computes a 64-bit hash of each result row, to recognize the row in a second run of the query. The
 * hash does not depend on the encoding of the vectors. Unlike a join hash, it distinguishes all
 * values that a client can distinguish, such as 0.0 and -0.0. The seed affects every step, so two
 * seeds give independent hashes.
 *
 * <p>Coordinators of different versions compare these hashes during a rolling upgrade. If the
 * algorithm changes, a new coordinator cannot continue a result that an old coordinator began, and
 * the query fails. Not thread-safe.
 */
final class RowHasher {
  private static final VarHandle BYTES_AS_LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  // The multipliers are odd numbers with evenly spread bits. NULL has its own multiplier, so that
  // it hashes differently from any value.
  private static final long VALUE_MULTIPLIER = 0x9E3779B97F4A7C15L;
  private static final long NULL_MULTIPLIER = 0xBF58476D1CE4E5B9L;
  private static final long HIGH_WORD_MULTIPLIER = 0x94D049BB133111EBL;

  private final long seed;
  private long[] hashes = new long[0];

  private RowHasher(long seed) {
    this.seed = seed;
  }

  /** Returns the hasher whose hashes are used to look up delivered rows in a second run. */
  static RowHasher forLookup(long resultSeed) {
    return new RowHasher(foldedMultiply(resultSeed ^ VALUE_MULTIPLIER, NULL_MULTIPLIER));
  }

  /** Returns the hasher whose hashes are used to compute the checksums of a {@link RowPosition}. */
  static RowHasher forChecksums(long resultSeed) {
    return new RowHasher(foldedMultiply(resultSeed ^ NULL_MULTIPLIER, HIGH_WORD_MULTIPLIER));
  }

  /** Adds a value to a hash. */
  static long combine(long hash, long value) {
    return foldedMultiply(hash ^ value, VALUE_MULTIPLIER);
  }

  /** Returns the exclusive or of the two halves of a 128-bit product. */
  private static long foldedMultiply(long value, long multiplier) {
    return Math.multiplyHigh(value, multiplier) ^ (value * multiplier);
  }

  /**
   * Hashes the rows {@code from} (inclusive) to {@code to} (exclusive).
   *
   * @return an array that has the hash of row {@code from} at index 0; valid until the next call
   */
  long[] hash(List<Vector> columns, int from, int to) {
    int count = to - from;
    if (hashes.length < count) {
      hashes = new long[count];
    }
    Arrays.fill(hashes, 0, count, seed);
    for (Vector column : columns) {
      addColumn(VectorView.of(column), from, count);
    }
    return hashes;
  }

  private void addColumn(VectorView view, int from, int count) {
    long[] out = hashes;
    FlatVector flat = view.flat();
    boolean[] nulls = flat.nulls();
    int[] ids = view.ids(from + count);
    if (flat instanceof LongVector longs) {
      long[] values = longs.values();
      for (int i = 0; i < count; i++) {
        int at = ids == null ? from + i : ids[from + i];
        out[i] = nulls != null && nulls[at] ? addNull(out[i]) : combine(out[i], values[at]);
      }
    } else if (flat instanceof BytesVector bytes) {
      byte[] data = bytes.data();
      int[] starts = bytes.starts();
      int[] lengths = bytes.lengths();
      for (int i = 0; i < count; i++) {
        int at = ids == null ? from + i : ids[from + i];
        out[i] =
            nulls != null && nulls[at]
                ? addNull(out[i])
                : addBytes(out[i], data, starts[at], lengths[at]);
      }
    } else {
      for (int i = 0; i < count; i++) {
        int at = ids == null ? from + i : ids[from + i];
        out[i] = nulls != null && nulls[at] ? addNull(out[i]) : addValue(out[i], view, from + i);
      }
    }
  }

  private static long addNull(long hash) {
    return foldedMultiply(hash, NULL_MULTIPLIER);
  }

  /** Adds a value that is not NULL to a hash, and returns the new hash. */
  private static long addValue(long hash, VectorView view, int position) {
    FlatVector flat = view.flat();
    int at = view.index(position);
    if (flat instanceof DoubleVector doubles) {
      return combine(hash, Double.doubleToLongBits(doubles.values()[at]));
    }
    if (flat instanceof TimestampVector timestamps) {
      return combine(combine(hash, timestamps.seconds()[at]), timestamps.nanos()[at]);
    }
    if (flat instanceof Decimal128Vector decimals) {
      // A decimal that fits a long has the same hash as in a LongVector.
      long high = decimals.high()[at];
      long low = decimals.low()[at];
      return combine(
          high == low >> 63 ? hash : foldedMultiply(hash ^ high, HIGH_WORD_MULTIPLIER), low);
    }
    if (flat instanceof LongVector longs) {
      return combine(hash, longs.values()[at]);
    }
    if (flat instanceof BytesVector bytes) {
      return addBytes(hash, bytes.data(), bytes.starts()[at], bytes.lengths()[at]);
    }
    return addNested(hash, view, position);
  }

  private static long addNested(long start, VectorView view, int position) {
    if (view.flat() instanceof StructVector struct) {
      long hash = combine(start, 0);
      for (int field = 0; field < struct.fields().size(); field++) {
        hash = addChild(hash, view.child(field), view.index(position));
      }
      return hash;
    }
    boolean isMap = view.flat() instanceof MapVector;
    long hash = combine(start, view.length(position));
    int end = view.start(position) + view.length(position);
    for (int element = view.start(position); element < end; element++) {
      hash = addChild(hash, view.child(0), element);
      hash = isMap ? addChild(hash, view.child(1), element) : hash;
    }
    return hash;
  }

  private static long addChild(long hash, VectorView child, int position) {
    return child.isNull(position) ? addNull(hash) : addValue(hash, child, position);
  }

  private static long addBytes(long start, byte[] data, int from, int length) {
    long hash = combine(start, length);
    int end = from + length;
    int i = from;
    for (; i <= end - Long.BYTES; i += Long.BYTES) {
      hash = combine(hash, (long) BYTES_AS_LONGS.get(data, i));
    }
    if (i == end) {
      return hash;
    }
    if (i <= data.length - Long.BYTES) {
      long mask = -1L >>> (Long.SIZE - Byte.SIZE * (end - i));
      return combine(hash, (long) BYTES_AS_LONGS.get(data, i) & mask);
    }
    long tail = 0;
    for (int k = end - 1; k >= i; k--) {
      tail = tail << Byte.SIZE | (data[k] & 0xFF);
    }
    return combine(hash, tail);
  }
}
