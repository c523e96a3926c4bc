package io.nyala.udf.worker;

import io.nyala.spi.expression.ByteString;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.function.WorkerColumnCodec;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.CharType;
import io.nyala.spi.type.DataType.VarcharType;
import io.nyala.spi.type.TimestampValue;
import io.nyala.spi.vector.FlatVector;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.wire.WireReader;
import java.math.BigDecimal;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import org.apache.hadoop.hive.common.type.HiveChar;
import org.apache.hadoop.hive.common.type.HiveDecimal;
import org.apache.hadoop.hive.common.type.HiveVarchar;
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
import org.apache.hadoop.hive.serde2.objectinspector.ObjectInspector;
import org.apache.hadoop.hive.serde2.objectinspector.primitive.PrimitiveObjectInspectorFactory;
import org.apache.hadoop.hive.serde2.typeinfo.PrimitiveTypeInfo;
import org.apache.hadoop.io.BooleanWritable;
import org.apache.hadoop.io.BytesWritable;
import org.apache.hadoop.io.FloatWritable;
import org.apache.hadoop.io.IntWritable;
import org.apache.hadoop.io.LongWritable;
import org.apache.hadoop.io.Text;
import org.jspecify.annotations.Nullable;

/**
 * The arguments of one function call in a query, such as {@code f(price, 2)}. Each argument is
 * either a constant, or a column whose values arrive with each batch of rows.
 */
final class CallArguments {
  private final ObjectInspector[] objectInspectors;
  private final @Nullable Object[] currentRowValues;
  private final List<NonConstantArgument> nonConstantArguments = new ArrayList<>();

  /**
   * An argument that is not constant: its position in the call, its type, and the column with its
   * values.
   */
  private record NonConstantArgument(int argumentIndex, DataType type, ArgumentColumn values) {}

  /**
   * Creates an ObjectInspector for each argument. A Hive function uses the inspector to learn the
   * argument's type and to read the argument's values.
   *
   * @param arguments the call's arguments, each a literal or a column reference. Each batch
   *     contains the referenced columns in the order of this list.
   * @param zone time zone of the session
   */
  CallArguments(List<Expression> arguments, ZoneId zone) throws UDFArgumentException {
    objectInspectors = new ObjectInspector[arguments.size()];
    currentRowValues = new Object[arguments.size()];
    for (int i = 0; i < objectInspectors.length; i++) {
      DataType type = arguments.get(i).type();
      if (arguments.get(i) instanceof Literal && type.isNested()) {
        // A literal of a nested type is always NULL, so no value is stored.
        objectInspectors[i] = HiveTypes.writableInspectorFor(type, zone);
      } else if (arguments.get(i) instanceof Literal literal) {
        currentRowValues[i] = toWritable(literal, zone);
        objectInspectors[i] =
            PrimitiveObjectInspectorFactory.getPrimitiveWritableConstantObjectInspector(
                (PrimitiveTypeInfo) HiveTypes.toHive(type, zone), currentRowValues[i]);
      } else {
        objectInspectors[i] = HiveTypes.writableInspectorFor(type, zone);
        nonConstantArguments.add(new NonConstantArgument(i, type, ArgumentColumn.of(type, zone)));
      }
    }
  }

  ObjectInspector[] objectInspectors() {
    return objectInspectors.clone();
  }

  boolean areAllConstant() {
    return nonConstantArguments.isEmpty();
  }

  /**
   * Reads the next batch of rows, which has one vector for each argument that is not a constant.
   */
  void readColumns(WireReader in, int rows) {
    for (NonConstantArgument column : nonConstantArguments) {
      column.values.setVector(WorkerColumnCodec.read(in, column.type, rows));
    }
  }

  /** Sets the argument columns from the fields of a struct vector. Field i provides argument i. */
  void setFromStructFields(List<Vector> fields) {
    for (NonConstantArgument column : nonConstantArguments) {
      column.values.setVector((FlatVector) fields.get(column.argumentIndex));
    }
  }

  /** Returns the arguments of a row. The array and its objects are reused for every row. */
  @Nullable Object[] argumentsOfRow(int row) {
    for (NonConstantArgument column : nonConstantArguments) {
      currentRowValues[column.argumentIndex] = column.values.valueOfRow(row);
    }
    return currentRowValues;
  }

  private static @Nullable Object toWritable(Literal literal, ZoneId zone) {
    Object value = literal.value();
    if (value == null) {
      return null;
    }
    return switch (literal.type().kind()) {
      case BOOLEAN -> new BooleanWritable((Boolean) value);
      case TINYINT -> new ByteWritable(((Long) value).byteValue());
      case SMALLINT -> new ShortWritable(((Long) value).shortValue());
      case INT -> new IntWritable(((Long) value).intValue());
      case BIGINT -> new LongWritable((Long) value);
      case FLOAT -> new FloatWritable(((Double) value).floatValue());
      case DOUBLE -> new DoubleWritable((Double) value);
      case DECIMAL -> new HiveDecimalWritable(HiveDecimal.create((BigDecimal) value));
      case STRING -> new Text((String) value);
      case VARCHAR ->
          new HiveVarcharWritable(
              new HiveVarchar((String) value, ((VarcharType) literal.type()).length()));
      case CHAR ->
          new HiveCharWritable(new HiveChar((String) value, ((CharType) literal.type()).length()));
      case BINARY -> new BytesWritable(((ByteString) value).toByteArray());
      case DATE -> new DateWritableV2(((Long) value).intValue());
      case TIMESTAMP ->
          new TimestampWritableV2(
              org.apache.hadoop.hive.common.type.Timestamp.ofEpochSecond(
                  ((TimestampValue) value).seconds(), ((TimestampValue) value).nanos()));
      case TIMESTAMPLOCALTZ ->
          new TimestampLocalTZWritable(
              new TimestampTZ(
                  ((TimestampValue) value).seconds(), ((TimestampValue) value).nanos(), zone));
      case INTERVAL_YEAR_MONTH -> {
        HiveIntervalYearMonthWritable months = new HiveIntervalYearMonthWritable();
        months.set(((Long) value).intValue());
        yield months;
      }
      case INTERVAL_DAY_TIME -> {
        HiveIntervalDayTimeWritable time = new HiveIntervalDayTimeWritable();
        time.set(((TimestampValue) value).seconds(), ((TimestampValue) value).nanos());
        yield time;
      }
      default ->
          throw new IllegalStateException(
              "A literal of type " + literal.type().hiveName() + " cannot be passed to a function");
    };
  }
}
