package io.nyala.udf.comparison;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Collections.nCopies;

import io.nyala.spi.expression.ByteString;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TimestampValue;
import io.nyala.spi.type.TypeKind;
import io.nyala.udf.comparison.Sample.Answer;
import io.nyala.udf.comparison.Sample.Argument;
import io.nyala.udf.comparison.Sample.Failure;
import java.math.BigDecimal;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.hadoop.hive.common.type.Date;
import org.apache.hadoop.hive.common.type.HiveChar;
import org.apache.hadoop.hive.common.type.HiveDecimal;
import org.apache.hadoop.hive.common.type.HiveIntervalDayTime;
import org.apache.hadoop.hive.common.type.HiveIntervalYearMonth;
import org.apache.hadoop.hive.common.type.HiveVarchar;
import org.apache.hadoop.hive.common.type.Timestamp;
import org.apache.hadoop.hive.common.type.TimestampTZ;
import org.apache.hadoop.hive.conf.HiveConf;
import org.apache.hadoop.hive.ql.exec.FunctionInfo;
import org.apache.hadoop.hive.ql.exec.FunctionRegistry;
import org.apache.hadoop.hive.ql.exec.errors.DataConstraintViolationError;
import org.apache.hadoop.hive.ql.metadata.HiveException;
import org.apache.hadoop.hive.ql.parse.HiveParser;
import org.apache.hadoop.hive.ql.session.SessionState;
import org.apache.hadoop.hive.ql.udf.SettableUDF;
import org.apache.hadoop.hive.ql.udf.generic.GenericUDF;
import org.apache.hadoop.hive.ql.udf.generic.GenericUDF.DeferredJavaObject;
import org.apache.hadoop.hive.ql.udf.generic.GenericUDF.DeferredObject;
import org.apache.hadoop.hive.ql.udf.generic.GenericUDTF;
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
import org.apache.hadoop.hive.serde2.objectinspector.ListObjectInspector;
import org.apache.hadoop.hive.serde2.objectinspector.MapObjectInspector;
import org.apache.hadoop.hive.serde2.objectinspector.ObjectInspector;
import org.apache.hadoop.hive.serde2.objectinspector.ObjectInspectorFactory;
import org.apache.hadoop.hive.serde2.objectinspector.ObjectInspectorUtils;
import org.apache.hadoop.hive.serde2.objectinspector.PrimitiveObjectInspector;
import org.apache.hadoop.hive.serde2.objectinspector.StandardUnionObjectInspector.StandardUnion;
import org.apache.hadoop.hive.serde2.objectinspector.StructObjectInspector;
import org.apache.hadoop.hive.serde2.objectinspector.UnionObjectInspector;
import org.apache.hadoop.hive.serde2.typeinfo.TypeInfo;
import org.apache.hadoop.hive.serde2.typeinfo.TypeInfoFactory;
import org.apache.hadoop.hive.serde2.typeinfo.TypeInfoUtils;
import org.apache.hadoop.io.BooleanWritable;
import org.apache.hadoop.io.BytesWritable;
import org.apache.hadoop.io.FloatWritable;
import org.apache.hadoop.io.IntWritable;
import org.apache.hadoop.io.LongWritable;
import org.apache.hadoop.io.Text;
import org.jspecify.annotations.Nullable;

/** Calls the classes of Hive's function registry row by row, as Hive does without vectorization. */
final class HiveOracle {
  private final HiveConf configuration = new HiveConf();
  private final Set<String> names;

  /** Computes the value of one row. */
  private interface RowFunction {
    @Nullable Object apply(@Nullable Object[] arguments) throws HiveException;
  }

  private record Prepared(String type, RowFunction function) {}

  /** Attaches a session of Hive to the current thread. */
  HiveOracle() {
    configuration.set("hive.downloaded.resources.dir", "target");
    configuration.set("hive.session.id", "comparison");
    SessionState.setCurrentSessionState(new SessionState(configuration));
    names = FunctionRegistry.getFunctionNames();
  }

  boolean has(String function) {
    return names.contains(function);
  }

  /** Returns empty if Hive refuses the types or the constants of the call. */
  Optional<Answer> evaluate(Sample call) {
    Sample sample = withInternalArguments(call);
    configuration.set("hive.local.time.zone", sample.zone().getId());
    Prepared prepared;
    try {
      prepared = prepare(sample);
    } catch (HiveException | RuntimeException | AssertionError e) {
      return Optional.empty();
    }
    List<@Nullable Object> values = new ArrayList<>();
    for (int row = 0; row < sample.rows(); row++) {
      @Nullable Object[] arguments = new Object[sample.arguments().size()];
      for (int i = 0; i < arguments.length; i++) {
        Argument argument = sample.arguments().get(i);
        arguments[i] = toWritable(argument.values().get(row), argument.type(), sample.zone());
      }
      try {
        values.add(prepared.function().apply(arguments));
      } catch (HiveException | RuntimeException | AssertionError | DataConstraintViolationError e) {
        values.add(new Failure(String.valueOf(e.getCause() == null ? e : e.getCause())));
      }
    }
    return Optional.of(new Answer(prepared.type(), values));
  }

  /** Adds or converts the first argument that Hive's parser passes to two of its classes. */
  private static Sample withInternalArguments(Sample call) {
    List<Argument> arguments = new ArrayList<>(call.arguments());
    if (call.function().equals("between")) {
      arguments.add(0, new Argument(DataType.BOOLEAN, true, nCopies(call.rows(), false)));
    } else if (call.function().equals("cast_format")) {
      long token =
          switch (String.valueOf(arguments.get(0).values().get(0))) {
            case "string" -> HiveParser.TOK_STRING;
            case "date" -> HiveParser.TOK_DATE;
            default -> HiveParser.TOK_TIMESTAMP;
          };
      arguments.set(0, new Argument(DataType.INT, true, nCopies(call.rows(), token)));
    }
    return new Sample(call.function(), call.castType(), arguments, call.rows(), call.zone());
  }

  private static Prepared prepare(Sample sample) throws HiveException {
    ObjectInspector[] inspectors =
        sample.arguments().stream()
            .map(argument -> inspector(argument, sample.zone()))
            .toArray(ObjectInspector[]::new);
    DataType target = sample.castType();
    FunctionInfo info =
        FunctionRegistry.getFunctionInfo(
            target == null ? sample.function() : target.hiveName().replaceAll("\\(.*", ""));
    if (info.isGenericUDTF()) {
      return prepareTableFunction(info.getGenericUDTF(), inspectors);
    }
    GenericUDF function = info.getGenericUDF();
    if (target != null && function instanceof SettableUDF settable) {
      settable.setTypeInfo(typeInfo(target, sample.zone()));
    }
    ObjectInspector result = function.initialize(inspectors);
    return new Prepared(
        result.getTypeName(),
        arguments ->
            read(
                function.evaluate(
                    Arrays.stream(arguments)
                        .map(DeferredJavaObject::new)
                        .toArray(DeferredObject[]::new)),
                result));
  }

  /** Nyala computes the one row of json_tuple and parse_url_tuple as an array, NULL for NULL. */
  private static Prepared prepareTableFunction(GenericUDTF function, ObjectInspector[] inspectors)
      throws HiveException {
    StructObjectInspector row =
        function.initialize(
            ObjectInspectorFactory.getStandardStructObjectInspector(
                IntStream.range(0, inspectors.length).mapToObj(i -> "c" + i).toList(),
                List.of(inspectors)));
    return new Prepared(
        "array<string>",
        arguments -> {
          List<@Nullable Object> rows = new ArrayList<>();
          function.setCollector(values -> rows.add(read(values, row)));
          function.process(arguments);
          return arguments[0] == null ? null : rows.get(0);
        });
  }

  private static TypeInfo typeInfo(DataType type, ZoneId zone) {
    return type.kind() == TypeKind.TIMESTAMPLOCALTZ
        ? TypeInfoFactory.getTimestampTZTypeInfo(zone)
        : TypeInfoUtils.getTypeInfoFromTypeString(type.hiveName());
  }

  private static ObjectInspector inspector(Argument argument, ZoneId zone) {
    ObjectInspector column =
        TypeInfoUtils.getStandardWritableObjectInspectorFromTypeInfo(
            typeInfo(argument.type(), zone));
    return argument.isConstant()
        ? ObjectInspectorUtils.getConstantObjectInspector(
            column, toWritable(argument.values().get(0), argument.type(), zone))
        : column;
  }

  private static @Nullable Object toWritable(@Nullable Object value, DataType type, ZoneId zone) {
    if (value == null) {
      return null;
    }
    TimestampValue time = value instanceof TimestampValue known ? known : new TimestampValue(0, 0);
    return switch (type.kind()) {
      case BOOLEAN -> new BooleanWritable((Boolean) value);
      case TINYINT -> new ByteWritable(((Long) value).byteValue());
      case SMALLINT -> new ShortWritable(((Long) value).shortValue());
      case INT -> new IntWritable(((Long) value).intValue());
      case BIGINT -> new LongWritable((Long) value);
      case FLOAT -> new FloatWritable(((Double) value).floatValue());
      case DOUBLE -> new DoubleWritable((Double) value);
      case DECIMAL -> new HiveDecimalWritable(HiveDecimal.create((BigDecimal) value));
      case STRING ->
          new Text(
              value instanceof ByteString bytes
                  ? bytes.toByteArray()
                  : value.toString().getBytes(UTF_8));
      case VARCHAR -> new HiveVarcharWritable(new HiveVarchar((String) value, -1));
      case CHAR ->
          new HiveCharWritable(new HiveChar((String) value, ((DataType.CharType) type).length()));
      case BINARY -> new BytesWritable(((ByteString) value).toByteArray());
      case DATE -> new DateWritableV2(((Long) value).intValue());
      case TIMESTAMP ->
          new TimestampWritableV2(Timestamp.ofEpochSecond(time.seconds(), time.nanos()));
      case TIMESTAMPLOCALTZ ->
          new TimestampLocalTZWritable(new TimestampTZ(time.seconds(), time.nanos(), zone));
      case INTERVAL_YEAR_MONTH ->
          new HiveIntervalYearMonthWritable(new HiveIntervalYearMonth(((Long) value).intValue()));
      case INTERVAL_DAY_TIME ->
          new HiveIntervalDayTimeWritable(new HiveIntervalDayTime(time.seconds(), time.nanos()));
      default -> toNestedWritable(value, type, zone);
    };
  }

  private static Object toNestedWritable(Object value, DataType type, ZoneId zone) {
    List<DataType> children = type.children();
    if (value instanceof Map<?, ?> map) {
      Map<@Nullable Object, @Nullable Object> entries = new LinkedHashMap<>();
      map.forEach(
          (key, entry) ->
              entries.put(
                  toWritable(key, children.get(0), zone),
                  toWritable(entry, children.get(1), zone)));
      return entries;
    }
    List<@Nullable Object> parts = new ArrayList<>();
    for (Object part : (List<?>) value) {
      parts.add(
          toWritable(part, children.get(type.kind() == TypeKind.ARRAY ? 0 : parts.size()), zone));
    }
    if (type.kind() == TypeKind.UNION) {
      byte tag = ((Number) ((List<?>) value).get(0)).byteValue();
      return new StandardUnion(tag, parts.get(tag + 1));
    }
    return parts;
  }

  /** Converts a result of Hive to the form of a literal. */
  private static @Nullable Object read(@Nullable Object value, ObjectInspector inspector) {
    if (value == null) {
      return null;
    }
    if (inspector instanceof PrimitiveObjectInspector primitive) {
      return readPrimitive(primitive.getPrimitiveJavaObject(value));
    }
    if (inspector instanceof MapObjectInspector map) {
      Map<@Nullable Object, @Nullable Object> entries = new LinkedHashMap<>();
      map.getMap(value)
          .forEach(
              (key, entry) ->
                  entries.put(
                      read(key, map.getMapKeyObjectInspector()),
                      read(entry, map.getMapValueObjectInspector())));
      return entries;
    }
    List<@Nullable Object> parts = new ArrayList<>();
    if (inspector instanceof ListObjectInspector list) {
      list.getList(value)
          .forEach(element -> parts.add(read(element, list.getListElementObjectInspector())));
    } else if (inspector instanceof UnionObjectInspector union) {
      parts.add((long) union.getTag(value));
      for (ObjectInspector member : union.getObjectInspectors()) {
        parts.add(
            parts.size() == union.getTag(value) + 1 ? read(union.getField(value), member) : null);
      }
    } else {
      StructObjectInspector struct = (StructObjectInspector) inspector;
      for (var field : struct.getAllStructFieldRefs()) {
        parts.add(read(struct.getStructFieldData(value, field), field.getFieldObjectInspector()));
      }
    }
    return parts;
  }

  private static @Nullable Object readPrimitive(@Nullable Object value) {
    if (value instanceof HiveDecimal decimal) {
      return decimal.bigDecimalValue();
    } else if (value instanceof Float || value instanceof Double) {
      return ((Number) value).doubleValue();
    } else if (value instanceof Number integer) {
      return integer.longValue();
    } else if (value instanceof HiveChar text) {
      return readPrimitive(text.getStrippedValue());
    } else if (value instanceof HiveVarchar || value instanceof String) {
      // Half of a surrogate pair becomes a question mark on its way to the client.
      return new String(value.toString().getBytes(UTF_8), UTF_8);
    } else if (value instanceof byte[] bytes) {
      return new ByteString(bytes);
    } else if (value instanceof Date date) {
      return (long) date.toEpochDay();
    } else if (value instanceof Timestamp time) {
      return new TimestampValue(time.toEpochSecond(), time.getNanos());
    } else if (value instanceof TimestampTZ time) {
      return new TimestampValue(time.getEpochSecond(), time.getNanos());
    } else if (value instanceof HiveIntervalYearMonth interval) {
      return (long) interval.getTotalMonths();
    } else if (value instanceof HiveIntervalDayTime interval) {
      int nanos = interval.getNanos();
      return new TimestampValue(
          interval.getTotalSeconds() - (nanos < 0 ? 1 : 0), Math.floorMod(nanos, 1_000_000_000));
    }
    return value;
  }
}
