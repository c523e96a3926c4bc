package io.nyala.udf.worker;

import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.CharType;
import io.nyala.spi.type.DataType.DecimalType;
import io.nyala.spi.type.DataType.VarcharType;
import io.nyala.spi.vector.BytesVector;
import io.nyala.spi.vector.Decimal128Vector;
import io.nyala.spi.vector.DoubleVector;
import io.nyala.spi.vector.FlatVector;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.TimestampVector;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import org.apache.hadoop.hive.common.type.HiveDecimal;
import org.apache.hadoop.hive.common.type.TimestampTZ;
import org.apache.hadoop.hive.ql.exec.UDFArgumentException;
import org.apache.hadoop.hive.serde2.io.ByteWritable;
import org.apache.hadoop.hive.serde2.io.DateWritableV2;
import org.apache.hadoop.hive.serde2.io.DoubleWritable;
import org.apache.hadoop.hive.serde2.io.HiveCharWritable;
import org.apache.hadoop.hive.serde2.io.HiveDecimalWritable;
import org.apache.hadoop.hive.serde2.io.HiveIntervalDayTimeWritable;
import org.apache.hadoop.hive.serde2.io.HiveIntervalYearMonthWritable;
import org.apache.hadoop.hive.serde2.io.HiveVarcharWritable;
import org.apache.hadoop.hive.serde2.io.ShortWritable;
import org.apache.hadoop.hive.serde2.io.TimestampLocalTZWritable;
import org.apache.hadoop.hive.serde2.io.TimestampWritableV2;
import org.apache.hadoop.io.BooleanWritable;
import org.apache.hadoop.io.BytesWritable;
import org.apache.hadoop.io.FloatWritable;
import org.apache.hadoop.io.IntWritable;
import org.apache.hadoop.io.LongWritable;
import org.apache.hadoop.io.Text;
import org.jspecify.annotations.Nullable;

/**
 * Holds the column that supplies one argument of a function, and converts the column's values to
 * the Hadoop Writable objects that Hive functions expect. For a primitive type, one Writable is
 * reused for all rows.
 */
abstract class ArgumentColumn {
  private @Nullable FlatVector vector;

  /**
   * Returns the value of a row. The returned object is reused, so it is valid only until the next
   * call. Returns null if the value is SQL NULL.
   */
  final @Nullable Object valueOfRow(int row) {
    FlatVector values = java.util.Objects.requireNonNull(vector);
    return values.isNull(row) ? null : convertToHiveObject(values, row);
  }

  final void setVector(FlatVector values) {
    vector = values;
  }

  abstract Object convertToHiveObject(FlatVector values, int row);

  /** Copies the value of a row into the reused Writable. */
  private interface WritableSetter {
    void setFromRow(FlatVector values, int row);
  }

  private static ArgumentColumn of(Object writable, WritableSetter setter) {
    return new ArgumentColumn() {
      @Override
      Object convertToHiveObject(FlatVector values, int row) {
        setter.setFromRow(values, row);
        return writable;
      }
    };
  }

  private static long longAt(FlatVector values, int row) {
    return ((LongVector) values).values()[row];
  }

  private static double doubleAt(FlatVector values, int row) {
    return ((DoubleVector) values).values()[row];
  }

  private static String stringAt(FlatVector values, int row) {
    BytesVector bytes = (BytesVector) values;
    return new String(
        bytes.data(), bytes.starts()[row], bytes.lengths()[row], StandardCharsets.UTF_8);
  }

  /**
   * Creates the column for an argument of the given type.
   *
   * @param zone the session's time zone; values of type TIMESTAMP WITH LOCAL TIME ZONE are passed
   *     in this zone
   */
  static ArgumentColumn of(DataType type, ZoneId zone) throws UDFArgumentException {
    return switch (type.kind()) {
      case BOOLEAN -> {
        BooleanWritable value = new BooleanWritable();
        yield of(value, (v, row) -> value.set(longAt(v, row) != 0));
      }
      case TINYINT -> {
        ByteWritable value = new ByteWritable();
        yield of(value, (v, row) -> value.set((byte) longAt(v, row)));
      }
      case SMALLINT -> {
        ShortWritable value = new ShortWritable();
        yield of(value, (v, row) -> value.set((short) longAt(v, row)));
      }
      case INT -> {
        IntWritable value = new IntWritable();
        yield of(value, (v, row) -> value.set((int) longAt(v, row)));
      }
      case BIGINT -> {
        LongWritable value = new LongWritable();
        yield of(value, (v, row) -> value.set(longAt(v, row)));
      }
      case FLOAT -> {
        FloatWritable value = new FloatWritable();
        yield of(value, (v, row) -> value.set((float) doubleAt(v, row)));
      }
      case DOUBLE -> {
        DoubleWritable value = new DoubleWritable();
        yield of(value, (v, row) -> value.set(doubleAt(v, row)));
      }
      case DECIMAL -> ofDecimal((DecimalType) type);
      case STRING, VARCHAR, CHAR, BINARY -> ofStringOrBinary(type);
      case DATE, TIMESTAMP, TIMESTAMPLOCALTZ, INTERVAL_YEAR_MONTH, INTERVAL_DAY_TIME ->
          ofTemporal(type, zone);
      case ARRAY, MAP, STRUCT, UNION -> new NestedArgumentColumn(type, zone);
      default ->
          of(
              type,
              (v, row) -> {
                throw new IllegalStateException(
                    "A value of type " + type.hiveName() + " cannot be passed to a function");
              });
    };
  }

  private static ArgumentColumn ofDecimal(DecimalType type) {
    HiveDecimalWritable value = new HiveDecimalWritable();
    return of(
        value,
        (v, row) -> {
          if (v instanceof LongVector longs) {
            value.setFromLongAndScale(longs.values()[row], type.scale());
          } else {
            Decimal128Vector wide = (Decimal128Vector) v;
            BigInteger high = BigInteger.valueOf(wide.high()[row]).shiftLeft(Long.SIZE);
            BigInteger low = new BigInteger(Long.toUnsignedString(wide.low()[row]));
            value.set(HiveDecimal.create(high.add(low), type.scale()));
          }
        });
  }

  private static ArgumentColumn ofStringOrBinary(DataType type) {
    if (type instanceof VarcharType varchar) {
      HiveVarcharWritable value = new HiveVarcharWritable();
      return of(value, (v, row) -> value.set(stringAt(v, row), varchar.length()));
    }
    if (type instanceof CharType character) {
      HiveCharWritable value = new HiveCharWritable();
      return of(value, (v, row) -> value.set(stringAt(v, row), character.length()));
    }
    if (type.equals(DataType.BINARY)) {
      BytesWritable value = new BytesWritable();
      return of(
          value,
          (v, row) -> {
            BytesVector bytes = (BytesVector) v;
            value.set(bytes.data(), bytes.starts()[row], bytes.lengths()[row]);
          });
    }
    Text value = new Text();
    return of(
        value,
        (v, row) -> {
          BytesVector bytes = (BytesVector) v;
          value.set(bytes.data(), bytes.starts()[row], bytes.lengths()[row]);
        });
  }

  private static ArgumentColumn ofTemporal(DataType type, ZoneId zone) {
    return switch (type.kind()) {
      case DATE -> {
        DateWritableV2 value = new DateWritableV2();
        yield of(value, (v, row) -> value.set((int) longAt(v, row)));
      }
      case INTERVAL_YEAR_MONTH -> {
        HiveIntervalYearMonthWritable value = new HiveIntervalYearMonthWritable();
        yield of(value, (v, row) -> value.set((int) longAt(v, row)));
      }
      case INTERVAL_DAY_TIME -> {
        HiveIntervalDayTimeWritable value = new HiveIntervalDayTimeWritable();
        yield of(
            value,
            (v, row) -> {
              TimestampVector times = (TimestampVector) v;
              value.set(times.seconds()[row], times.nanos()[row]);
            });
      }
      case TIMESTAMPLOCALTZ -> {
        TimestampLocalTZWritable value = new TimestampLocalTZWritable();
        yield of(
            value,
            (v, row) -> {
              TimestampVector times = (TimestampVector) v;
              value.set(new TimestampTZ(times.seconds()[row], times.nanos()[row], zone));
            });
      }
      default -> {
        TimestampWritableV2 value = new TimestampWritableV2();
        yield of(
            value,
            (v, row) -> {
              TimestampVector times = (TimestampVector) v;
              value.set(
                  org.apache.hadoop.hive.common.type.Timestamp.ofEpochSecond(
                      times.seconds()[row], times.nanos()[row]));
            });
      }
    };
  }
}
