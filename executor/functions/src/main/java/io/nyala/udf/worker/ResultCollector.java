package io.nyala.udf.worker;

import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.DecimalType;
import io.nyala.spi.type.DataType.StructType;
import io.nyala.spi.vector.ArrayVector;
import io.nyala.spi.vector.BytesVector;
import io.nyala.spi.vector.Decimal128Vector;
import io.nyala.spi.vector.DoubleVector;
import io.nyala.spi.vector.FlatVector;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.MapVector;
import io.nyala.spi.vector.StructVector;
import io.nyala.spi.vector.TimestampVector;
import io.nyala.spi.vector.Vector;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.hadoop.hive.common.type.HiveDecimal;
import org.apache.hadoop.hive.common.type.HiveIntervalDayTime;
import org.apache.hadoop.hive.common.type.Timestamp;
import org.apache.hadoop.hive.common.type.TimestampTZ;
import org.apache.hadoop.hive.serde2.objectinspector.ListObjectInspector;
import org.apache.hadoop.hive.serde2.objectinspector.MapObjectInspector;
import org.apache.hadoop.hive.serde2.objectinspector.ObjectInspector;
import org.apache.hadoop.hive.serde2.objectinspector.StructField;
import org.apache.hadoop.hive.serde2.objectinspector.StructObjectInspector;
import org.apache.hadoop.hive.serde2.objectinspector.primitive.BinaryObjectInspector;
import org.apache.hadoop.hive.serde2.objectinspector.primitive.BooleanObjectInspector;
import org.apache.hadoop.hive.serde2.objectinspector.primitive.ByteObjectInspector;
import org.apache.hadoop.hive.serde2.objectinspector.primitive.DateObjectInspector;
import org.apache.hadoop.hive.serde2.objectinspector.primitive.DoubleObjectInspector;
import org.apache.hadoop.hive.serde2.objectinspector.primitive.FloatObjectInspector;
import org.apache.hadoop.hive.serde2.objectinspector.primitive.HiveCharObjectInspector;
import org.apache.hadoop.hive.serde2.objectinspector.primitive.HiveDecimalObjectInspector;
import org.apache.hadoop.hive.serde2.objectinspector.primitive.HiveIntervalDayTimeObjectInspector;
import org.apache.hadoop.hive.serde2.objectinspector.primitive.HiveIntervalYearMonthObjectInspector;
import org.apache.hadoop.hive.serde2.objectinspector.primitive.HiveVarcharObjectInspector;
import org.apache.hadoop.hive.serde2.objectinspector.primitive.IntObjectInspector;
import org.apache.hadoop.hive.serde2.objectinspector.primitive.LongObjectInspector;
import org.apache.hadoop.hive.serde2.objectinspector.primitive.ShortObjectInspector;
import org.apache.hadoop.hive.serde2.objectinspector.primitive.StringObjectInspector;
import org.apache.hadoop.hive.serde2.objectinspector.primitive.TimestampLocalTZObjectInspector;
import org.apache.hadoop.hive.serde2.objectinspector.primitive.TimestampObjectInspector;
import org.apache.hadoop.io.Text;
import org.jspecify.annotations.Nullable;

/**
 * Collects the values that a function returns, row by row. Each value is copied at once, because
 * the function may reuse the returned object for the next row.
 */
final class ResultCollector {
  private final DataType type;
  private final ObjectInspector inspector;

  /** The collectors for an array's elements, a map's keys and values, or a struct's fields. */
  private final List<ResultCollector> children = new ArrayList<>();

  private int rowCount;
  private boolean[] nulls = new boolean[64];

  /**
   * One number per row, depending on the type: an integer value, the seconds of a timestamp, the
   * upper 64 bits of a 128-bit decimal, or the start offset of a string or collection.
   */
  private long[] longValues = new long[64];

  /** For each row, the lower 64 bits of a 128-bit decimal. Empty for all other types. */
  private long[] decimalLowBits = new long[0];

  /** For each row, the length of a string or collection, or the nanoseconds of a timestamp. */
  private int[] lengthsOrNanos = new int[0];

  private double[] doubles = new double[0];
  private byte[] stringBytes = new byte[0];
  private int stringBytesUsed;

  ResultCollector(DataType type, ObjectInspector inspector) {
    this.type = type;
    this.inspector = inspector;
    List<ObjectInspector> inspectors = new ArrayList<>();
    if (inspector instanceof ListObjectInspector list) {
      inspectors.add(list.getListElementObjectInspector());
    } else if (inspector instanceof MapObjectInspector map) {
      inspectors.add(map.getMapKeyObjectInspector());
      inspectors.add(map.getMapValueObjectInspector());
    } else if (inspector instanceof StructObjectInspector struct) {
      struct
          .getAllStructFieldRefs()
          .forEach(field -> inspectors.add(field.getFieldObjectInspector()));
    }
    for (int i = 0; i < inspectors.size(); i++) {
      children.add(new ResultCollector(type.children().get(i), inspectors.get(i)));
    }
  }

  void clear() {
    rowCount = 0;
    stringBytesUsed = 0;
    children.forEach(ResultCollector::clear);
  }

  int rowCount() {
    return rowCount;
  }

  void add(@Nullable Object value) {
    if (rowCount == nulls.length) {
      nulls = Arrays.copyOf(nulls, 2 * rowCount);
      longValues = Arrays.copyOf(longValues, 2 * rowCount);
    }
    int row = rowCount++;
    nulls[row] = value == null;
    longValues[row] = 0;
    switch (type.physical()) {
      case DOUBLE -> doubles = ensureCapacity(doubles);
      case DECIMAL128 -> decimalLowBits = ensureCapacity(decimalLowBits);
      case BYTES, TIMESTAMP, ARRAY, MAP -> lengthsOrNanos = ensureCapacity(lengthsOrNanos);
      default -> {}
    }
    if (value != null) {
      storeValue(row, value);
    } else if (type instanceof StructType) {
      children.forEach(field -> field.add(null));
    }
  }

  private double[] ensureCapacity(double[] array) {
    return array.length >= rowCount ? array : Arrays.copyOf(array, nulls.length);
  }

  private long[] ensureCapacity(long[] array) {
    return array.length >= rowCount ? array : Arrays.copyOf(array, nulls.length);
  }

  private int[] ensureCapacity(int[] array) {
    int[] target = array.length >= rowCount ? array : Arrays.copyOf(array, nulls.length);
    target[rowCount - 1] = 0;
    return target;
  }

  private void storeValue(int row, Object value) {
    switch (type.kind()) {
      case BOOLEAN -> longValues[row] = ((BooleanObjectInspector) inspector).get(value) ? 1 : 0;
      case TINYINT -> longValues[row] = ((ByteObjectInspector) inspector).get(value);
      case SMALLINT -> longValues[row] = ((ShortObjectInspector) inspector).get(value);
      case INT -> longValues[row] = ((IntObjectInspector) inspector).get(value);
      case BIGINT -> longValues[row] = ((LongObjectInspector) inspector).get(value);
      case FLOAT -> doubles[row] = ((FloatObjectInspector) inspector).get(value);
      case DOUBLE -> doubles[row] = ((DoubleObjectInspector) inspector).get(value);
      case DECIMAL -> storeDecimal(row, value);
      case DATE ->
          longValues[row] =
              ((DateObjectInspector) inspector).getPrimitiveWritableObject(value).getDays();
      case TIMESTAMP -> {
        Timestamp time = ((TimestampObjectInspector) inspector).getPrimitiveJavaObject(value);
        longValues[row] = time.toEpochSecond();
        lengthsOrNanos[row] = time.getNanos();
      }
      case TIMESTAMPLOCALTZ -> {
        TimestampTZ instant =
            ((TimestampLocalTZObjectInspector) inspector).getPrimitiveJavaObject(value);
        longValues[row] = instant.getEpochSecond();
        lengthsOrNanos[row] = instant.getNanos();
      }
      case INTERVAL_YEAR_MONTH ->
          longValues[row] =
              ((HiveIntervalYearMonthObjectInspector) inspector)
                  .getPrimitiveJavaObject(value)
                  .getTotalMonths();
      case INTERVAL_DAY_TIME -> {
        HiveIntervalDayTime interval =
            ((HiveIntervalDayTimeObjectInspector) inspector).getPrimitiveJavaObject(value);
        boolean hasNegativeNanos = interval.getNanos() < 0;
        longValues[row] = interval.getTotalSeconds() - (hasNegativeNanos ? 1 : 0);
        lengthsOrNanos[row] = interval.getNanos() + (hasNegativeNanos ? 1_000_000_000 : 0);
      }
      case STRING -> {
        Text text = ((StringObjectInspector) inspector).getPrimitiveWritableObject(value);
        storeBytes(row, text.getBytes(), text.getLength());
      }
      case VARCHAR ->
          storeText(
              row,
              ((HiveVarcharObjectInspector) inspector).getPrimitiveJavaObject(value).getValue());
      case CHAR ->
          storeText(
              row,
              ((HiveCharObjectInspector) inspector)
                  .getPrimitiveJavaObject(value)
                  .getStrippedValue());
      case BINARY -> {
        byte[] bytes = ((BinaryObjectInspector) inspector).getPrimitiveJavaObject(value);
        storeBytes(row, bytes, bytes.length);
      }
      case ARRAY, MAP, STRUCT -> storeNested(row, value);
      default -> nulls[row] = true;
    }
  }

  private void storeNested(int row, Object value) {
    if (inspector instanceof StructObjectInspector struct) {
      List<? extends StructField> fields = struct.getAllStructFieldRefs();
      for (int i = 0; i < fields.size(); i++) {
        children.get(i).add(struct.getStructFieldData(value, fields.get(i)));
      }
      return;
    }
    int start = children.get(0).rowCount();
    if (inspector instanceof MapObjectInspector map) {
      for (Map.Entry<?, ?> entry : map.getMap(value).entrySet()) {
        if (entry.getKey() == null) {
          throw new IllegalArgumentException(
              "a map in the result has the key NULL, which is not supported");
        }
        children.get(0).add(entry.getKey());
        children.get(1).add(entry.getValue());
      }
    } else {
      ListObjectInspector list = (ListObjectInspector) inspector;
      for (int i = 0; i < list.getListLength(value); i++) {
        children.get(0).add(list.getListElement(value, i));
      }
    }
    lengthsOrNanos[row] = children.get(0).rowCount() - start;
    longValues[row] = lengthsOrNanos[row] == 0 ? 0 : start;
  }

  private void storeDecimal(int row, Object value) {
    DecimalType decimal = (DecimalType) type;
    HiveDecimal fitted =
        HiveDecimal.enforcePrecisionScale(
            ((HiveDecimalObjectInspector) inspector).getPrimitiveJavaObject(value),
            decimal.precision(),
            decimal.scale());
    if (fitted == null) {
      nulls[row] = true;
      return;
    }
    BigInteger unscaled = fitted.bigDecimalValue().setScale(decimal.scale()).unscaledValue();
    if (decimalLowBits.length == 0) {
      longValues[row] = unscaled.longValueExact();
    } else {
      longValues[row] = unscaled.shiftRight(Long.SIZE).longValueExact();
      decimalLowBits[row] = unscaled.longValue();
    }
  }

  private void storeText(int row, String value) {
    byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
    storeBytes(row, bytes, bytes.length);
  }

  private void storeBytes(int row, byte[] bytes, int length) {
    if (stringBytes.length - stringBytesUsed < length) {
      stringBytes =
          Arrays.copyOf(
              stringBytes,
              Math.max(2 * stringBytes.length, Math.addExact(stringBytesUsed, length)));
    }
    System.arraycopy(bytes, 0, stringBytes, stringBytesUsed, length);
    longValues[row] = stringBytesUsed;
    lengthsOrNanos[row] = length;
    stringBytesUsed += length;
  }

  /** Returns the collected values as a vector, which is valid until the next {@link #clear}. */
  FlatVector vector() {
    return switch (type.physical()) {
      case LONG -> new LongVector(rowCount, nulls, longValues);
      case DOUBLE -> new DoubleVector(rowCount, nulls, ensureCapacity(doubles));
      case DECIMAL128 ->
          new Decimal128Vector(rowCount, nulls, longValues, ensureCapacity(decimalLowBits));
      case TIMESTAMP -> new TimestampVector(rowCount, nulls, longValues, lengthsOrNanos);
      case BYTES -> new BytesVector(rowCount, nulls, stringBytes, startOffsets(), lengthsOrNanos);
      case ARRAY ->
          new ArrayVector(
              rowCount, nulls, startOffsets(), lengthsOrNanos, children.get(0).vector());
      case MAP ->
          new MapVector(
              rowCount,
              nulls,
              startOffsets(),
              lengthsOrNanos,
              children.get(0).vector(),
              children.get(1).vector());
      case STRUCT ->
          new StructVector(
              rowCount, nulls, children.stream().<Vector>map(ResultCollector::vector).toList());
    };
  }

  private int[] startOffsets() {
    int[] starts = new int[rowCount];
    for (int i = 0; i < rowCount; i++) {
      starts[i] = (int) longValues[i];
    }
    return starts;
  }
}
