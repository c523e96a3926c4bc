package io.nyala.storage.orc;

import io.nyala.semantics.vector.Literals;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.source.NestedColumnSelection;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.DecimalType;
import io.nyala.spi.vector.ArrayVector;
import io.nyala.spi.vector.BytesVector;
import io.nyala.spi.vector.Decimal128Vector;
import io.nyala.spi.vector.DoubleVector;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.MapVector;
import io.nyala.spi.vector.StructVector;
import io.nyala.spi.vector.TimestampVector;
import io.nyala.spi.vector.Vector;
import io.nyala.storage.format.Decimal128Converter;
import java.util.ArrayList;
import java.util.List;
import org.apache.hadoop.hive.ql.exec.vector.BytesColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.ColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.Decimal64ColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.DecimalColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.DoubleColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.ListColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.LongColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.MapColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.MultiValuedColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.StructColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.TimestampColumnVector;
import org.apache.hadoop.hive.ql.exec.vector.UnionColumnVector;
import org.apache.hadoop.hive.serde2.io.HiveDecimalWritable;
import org.jspecify.annotations.Nullable;

/**
 * Converts the columns of a batch from the ORC library (orc-core) to Nyala's vectors. Arrays of
 * numbers are not copied: Nyala's vector takes the array that orc-core filled, and orc-core gets a
 * new array. Not thread-safe, so each reader needs its own instance.
 */
final class OrcVectorConverter {
  /**
   * Converts each Hive decimal to its unscaled 128-bit value, as an upper and a lower 64-bit half.
   */
  private final Decimal128Converter decimalConverter = new Decimal128Converter();

  /**
   * Converts a column.
   *
   * @param parts the nested fields and elements of the column that were read; all others become
   *     NULL
   */
  Vector convert(DataType type, NestedColumnSelection parts, ColumnVector column, int size) {
    if (column.isRepeating && !column.noNulls && column.isNull[0]) {
      return Literals.toVector(new Literal(type, null), size);
    }
    column.flatten(false, null, size);
    boolean[] nulls = takeNulls(column, size);
    return switch (type.physical()) {
      case LONG -> convertLongs(type, column, nulls, size);
      case DOUBLE -> {
        DoubleColumnVector doubles = (DoubleColumnVector) column;
        double[] values = doubles.vector;
        doubles.vector = new double[values.length];
        yield new DoubleVector(size, nulls, values);
      }
      case DECIMAL128 -> convertDecimals((DecimalType) type, column, nulls, size);
      case TIMESTAMP -> convertTimestamps((TimestampColumnVector) column, nulls, size);
      case BYTES -> copyBytes((BytesColumnVector) column, nulls, size);
      case ARRAY, MAP ->
          convertListsOrMaps(type, parts, (MultiValuedColumnVector) column, nulls, size);
      case STRUCT -> {
        if (column instanceof UnionColumnVector union) {
          yield convertUnion(type, union, nulls, size);
        }
        ColumnVector[] fields = ((StructColumnVector) column).fields;
        List<Vector> fieldVectors = new ArrayList<>(fields.length);
        for (int i = 0; i < fields.length; i++) {
          fieldVectors.add(convertChild(type, parts, i, fields[i], size));
        }
        yield new StructVector(size, nulls, fieldVectors);
      }
    };
  }

  /**
   * Converts a column of type UNIONTYPE. In each row, one member of the union holds the value.
   * orc-core has already set the other members to NULL.
   */
  private Vector convertUnion(
      DataType type, UnionColumnVector column, boolean @Nullable [] nulls, int size) {
    long[] tags = new long[size];
    for (int i = 0; i < size; i++) {
      tags[i] = column.tags[i];
    }
    List<Vector> parts = new ArrayList<>();
    parts.add(new LongVector(size, null, tags));
    for (ColumnVector member : column.fields) {
      parts.add(
          convert(type.children().get(parts.size()), NestedColumnSelection.WHOLE, member, size));
    }
    return new StructVector(size, nulls, parts);
  }

  private Vector convertChild(
      DataType type, NestedColumnSelection parts, int index, ColumnVector column, int size) {
    DataType childType = type.children().get(index);
    NestedColumnSelection part = parts.child(index);
    return part == null
        ? Literals.toVector(new Literal(childType, null), size)
        : convert(childType, part, column, size);
  }

  private Vector convertListsOrMaps(
      DataType type,
      NestedColumnSelection parts,
      MultiValuedColumnVector column,
      boolean @Nullable [] nulls,
      int size) {
    int[] starts = new int[size];
    int[] lengths = new int[size];
    for (int i = 0; i < size; i++) {
      if (nulls == null || !nulls[i]) {
        starts[i] = Math.toIntExact(column.offsets[i]);
        lengths[i] = Math.toIntExact(column.lengths[i]);
      }
    }
    int count = column.childCount;
    if (column instanceof MapColumnVector map) {
      return new MapVector(
          size,
          nulls,
          starts,
          lengths,
          convertChild(type, parts, 0, map.keys, count),
          convertChild(type, parts, 1, map.values, count));
    }
    ColumnVector elements = ((ListColumnVector) column).child;
    return new ArrayVector(
        size, nulls, starts, lengths, convertChild(type, parts, 0, elements, count));
  }

  /**
   * Takes over the column's array of NULL flags and gives the column a new array. Returns null if
   * no row is NULL.
   */
  private static boolean @Nullable [] takeNulls(ColumnVector column, int size) {
    if (column.noNulls) {
      return null;
    }
    boolean[] nulls = column.isNull;
    for (int i = 0; i < size; i++) {
      if (nulls[i]) {
        column.isNull = new boolean[nulls.length];
        return nulls;
      }
    }
    return null;
  }

  private static Vector convertLongs(
      DataType type, ColumnVector column, boolean @Nullable [] nulls, int size) {
    if (type instanceof DecimalType decimal && column instanceof DecimalColumnVector wide) {
      long[] values = new long[size];
      for (int i = 0; i < size; i++) {
        if (nulls == null || !nulls[i]) {
          values[i] = wide.vector[i].serialize64(decimal.scale());
        }
      }
      return new LongVector(size, nulls, values);
    }
    LongColumnVector longs = (LongColumnVector) column;
    long[] values = longs.vector;
    longs.vector = new long[values.length];
    return new LongVector(size, nulls, values);
  }

  private Vector convertDecimals(
      DecimalType type, ColumnVector column, boolean @Nullable [] nulls, int size) {
    long[] high = new long[size];
    long[] low = new long[size];
    if (column instanceof Decimal64ColumnVector narrow) {
      for (int i = 0; i < size; i++) {
        low[i] = narrow.vector[i];
        high[i] = low[i] >> 63;
      }
      return new Decimal128Vector(size, nulls, high, low);
    }
    HiveDecimalWritable[] values = ((DecimalColumnVector) column).vector;
    for (int i = 0; i < size; i++) {
      if (nulls == null || !nulls[i]) {
        decimalConverter.toInt128(values[i], type.scale(), high, low, i);
      }
    }
    return new Decimal128Vector(size, nulls, high, low);
  }

  private static Vector convertTimestamps(
      TimestampColumnVector column, boolean @Nullable [] nulls, int size) {
    long[] seconds = column.time;
    int[] nanos = column.nanos;
    column.time = new long[seconds.length];
    column.nanos = new int[nanos.length];
    for (int i = 0; i < size; i++) {
      if (nanos[i] < 0) {
        // Negative nanoseconds count back from the stored second. The library has applied only
        // their whole milliseconds.
        seconds[i] -= nanos[i] / 1_000_000 + 1_000;
        nanos[i] += 1_000_000_000;
      }
      seconds[i] = Math.floorDiv(seconds[i], 1_000L);
    }
    return new TimestampVector(size, nulls, seconds, nanos);
  }

  /**
   * Copies the bytes of strings instead of referencing them. orc-core writes converted values (such
   * as a number read as text) into a buffer that it reuses for the next batch.
   */
  private static Vector copyBytes(BytesColumnVector column, boolean @Nullable [] nulls, int size) {
    int[] starts = new int[size];
    int[] lengths = new int[size];
    int total = 0;
    for (int i = 0; i < size; i++) {
      if (nulls == null || !nulls[i]) {
        starts[i] = total;
        lengths[i] = column.length[i];
        total = Math.addExact(total, lengths[i]);
      }
    }
    byte[] data = new byte[total];
    for (int i = 0; i < size; i++) {
      if (lengths[i] > 0) {
        System.arraycopy(column.vector[i], column.start[i], data, starts[i], lengths[i]);
      }
    }
    return new BytesVector(size, nulls, data, starts, lengths);
  }
}
