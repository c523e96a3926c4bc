package io.nyala.server.flight.arrow;

import io.nyala.semantics.vector.Literals;
import io.nyala.spi.expression.ByteString;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.ArrayType;
import io.nyala.spi.type.DataType.CharType;
import io.nyala.spi.type.DataType.DecimalType;
import io.nyala.spi.type.DataType.MapType;
import io.nyala.spi.type.DataType.StructType;
import io.nyala.spi.type.DataType.UnionType;
import io.nyala.spi.type.DataType.VarcharType;
import io.nyala.spi.type.TimestampValue;
import io.nyala.spi.type.TypeKind;
import io.nyala.spi.vector.ArrayVector;
import io.nyala.spi.vector.BytesVector;
import io.nyala.spi.vector.ConstantVector;
import io.nyala.spi.vector.Decimal128Vector;
import io.nyala.spi.vector.DictionaryVector;
import io.nyala.spi.vector.DoubleVector;
import io.nyala.spi.vector.FlatVector;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.MapVector;
import io.nyala.spi.vector.StructVector;
import io.nyala.spi.vector.TimestampVector;
import io.nyala.spi.vector.Vector;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * Creates random types and values, and stores values in vectors of random encodings. The vectors
 * hold other random values wherever they may: under NULLs, between ranges and in dictionaries.
 */
record RandomColumns(Random random) {
  private static final List<DataType> SCALARS =
      List.of(
          DataType.BOOLEAN,
          DataType.TINYINT,
          DataType.SMALLINT,
          DataType.INT,
          DataType.BIGINT,
          DataType.FLOAT,
          DataType.DOUBLE,
          new DecimalType(18, 2),
          new DecimalType(38, 10),
          DataType.STRING,
          new VarcharType(20),
          new CharType(6),
          DataType.BINARY,
          DataType.DATE,
          DataType.TIMESTAMP,
          DataType.TIMESTAMPLOCALTZ,
          DataType.INTERVAL_YEAR_MONTH,
          DataType.INTERVAL_DAY_TIME);

  DataType type(int depth) {
    DataType scalar = SCALARS.get(random.nextInt(SCALARS.size()));
    return switch (random.nextInt(depth == 0 ? 4 : 0, 12)) {
      case 0 -> new ArrayType(type(depth - 1));
      case 1 -> new MapType(scalar, type(depth - 1));
      case 2 ->
          new StructType(
              List.of(
                  new StructType.Field("a", type(depth - 1)),
                  new StructType.Field("b", type(depth - 1))));
      case 3 -> new UnionType(List.of(type(depth - 1), type(depth - 1)));
      case 4 -> DataType.VOID;
      default -> scalar;
    };
  }

  /** Returns a value as a {@link Literal} holds it, or null. */
  Object value(DataType type) {
    return random.nextInt(5) == 0 ? null : presentValue(type);
  }

  private Object presentValue(DataType type) {
    List<DataType> children = type.children();
    return switch (type.kind()) {
      case VOID, UNSUPPORTED -> null;
      case BOOLEAN -> random.nextBoolean();
      case TINYINT -> (long) (byte) random.nextInt();
      case SMALLINT -> (long) (short) random.nextInt();
      case INT, INTERVAL_YEAR_MONTH -> (long) random.nextInt();
      case BIGINT -> random.nextLong();
      case FLOAT -> (double) (float) floatingPoint();
      case DOUBLE -> floatingPoint();
      case DECIMAL -> decimal((DecimalType) type);
      case STRING, VARCHAR, CHAR -> text();
      case BINARY -> new ByteString(BigInteger.valueOf(random.nextLong()).toByteArray());
      case DATE -> random.nextLong(-719_162, 2_932_897);
      case TIMESTAMP, TIMESTAMPLOCALTZ, INTERVAL_DAY_TIME ->
          new TimestampValue(
              random.nextLong(-62_135_596_800L, 253_402_300_800L),
              1000 * random.nextInt(1_000_000));
      case ARRAY ->
          IntStream.range(0, random.nextInt(4)).mapToObj(i -> value(children.get(0))).toList();
      case MAP -> {
        Map<Object, Object> entries = new LinkedHashMap<>();
        for (int i = random.nextInt(3); i > 0; i--) {
          entries.put(presentValue(children.get(0)), value(children.get(1)));
        }
        yield entries;
      }
      case STRUCT -> children.stream().map(this::value).toList();
      case UNION -> {
        int tag = random.nextInt(children.size() - 1);
        List<Object> fields = new ArrayList<>(Collections.nCopies(children.size(), null));
        fields.set(0, (long) tag);
        fields.set(tag + 1, value(children.get(tag + 1)));
        yield fields;
      }
    };
  }

  private double floatingPoint() {
    double[] choices = {Double.NaN, -0.0, Double.NEGATIVE_INFINITY, random.nextGaussian() * 1e9};
    return choices[Math.min(random.nextInt(10), choices.length - 1)];
  }

  private BigDecimal decimal(DecimalType type) {
    BigInteger digits = new BigInteger(130, random).mod(BigInteger.TEN.pow(type.precision()));
    return new BigDecimal(random.nextBoolean() ? digits : digits.negate(), type.scale());
  }

  private String text() {
    StringBuilder text = new StringBuilder();
    for (int i = random.nextInt(7); i > 0; i--) {
      text.append(List.of("a", "Z", "\0", "é", "語", "😀").get(random.nextInt(6)));
    }
    return text.toString();
  }

  Vector vector(DataType type, List<Object> values) {
    if (values.stream().distinct().count() == 1 && random.nextBoolean()) {
      return new ConstantVector(values.size(), flatVector(type, values.subList(0, 1)));
    }
    if (random.nextBoolean()) {
      return flatVector(type, values);
    }
    List<Object> dictionary = new ArrayList<>();
    int[] ids = new int[values.size()];
    for (int i = 0; i < ids.length; i++) {
      if (random.nextInt(3) == 0) {
        dictionary.add(value(type));
      }
      dictionary.add(values.get(i));
      ids[i] = dictionary.indexOf(values.get(i));
      // Equal maps can differ in the order of their entries.
      ids[i] = type.isNested() ? dictionary.size() - 1 : ids[i];
    }
    return new DictionaryVector(ids.length, flatVector(type, dictionary), ids);
  }

  private FlatVector flatVector(DataType type, List<Object> values) {
    int size = values.size();
    boolean[] flags = new boolean[size];
    List<Object> filled = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      flags[i] = values.get(i) == null;
      filled.add(flags[i] ? presentValue(type) : values.get(i));
    }
    boolean[] nulls = values.stream().anyMatch(value -> value == null) ? flags : null;
    if (type.kind() == TypeKind.ARRAY || type.kind() == TypeKind.MAP) {
      return rangeVector(type, filled, nulls);
    }
    if (type.isNested()) {
      return structVector(type, filled, nulls);
    }
    FlatVector flat =
        Literals.toVector(type, filled.stream().map(value -> new Literal(type, value)).toList());
    if (flat instanceof LongVector longs) {
      return new LongVector(size, nulls, longs.values());
    } else if (flat instanceof DoubleVector doubles) {
      return new DoubleVector(size, nulls, doubles.values());
    } else if (flat instanceof Decimal128Vector decimals) {
      return new Decimal128Vector(size, nulls, decimals.high(), decimals.low());
    } else if (flat instanceof TimestampVector times) {
      return new TimestampVector(size, nulls, times.seconds(), times.nanos());
    }
    BytesVector bytes = (BytesVector) flat;
    return new BytesVector(size, nulls, bytes.data(), bytes.starts(), bytes.lengths());
  }

  private FlatVector structVector(DataType type, List<Object> structs, boolean[] nulls) {
    List<Vector> fields = new ArrayList<>();
    for (DataType fieldType : type.children()) {
      int field = fields.size();
      List<Object> values = new ArrayList<>();
      for (Object struct : structs) {
        List<?> row = (List<?>) struct;
        boolean isUnused = type instanceof UnionType && field > 0 && (Long) row.get(0) != field - 1;
        values.add(isUnused ? value(fieldType) : row.get(field));
      }
      fields.add(vector(fieldType, values));
    }
    return new StructVector(structs.size(), nulls, fields);
  }

  private FlatVector rangeVector(DataType type, List<Object> ranges, boolean[] nulls) {
    List<DataType> types = type.children();
    int size = ranges.size();
    int[] starts = new int[size];
    int[] lengths = new int[size];
    List<Object> first = new ArrayList<>();
    List<Object> second = new ArrayList<>();
    boolean isReversed = random.nextBoolean();
    for (int k = 0; k < size; k++) {
      int i = isReversed ? size - 1 - k : k;
      if (random.nextInt(4) == 0) {
        first.add(value(types.get(0)));
        second.add(value(types.get(types.size() - 1)));
      }
      starts[i] = first.size();
      if (ranges.get(i) instanceof Map<?, ?> map) {
        first.addAll(map.keySet());
        second.addAll(map.values());
      } else {
        first.addAll((List<?>) ranges.get(i));
      }
      lengths[i] = first.size() - starts[i];
    }
    Vector elements = vector(types.get(0), first);
    return type instanceof ArrayType
        ? new ArrayVector(size, nulls, starts, lengths, elements)
        : new MapVector(size, nulls, starts, lengths, elements, vector(types.get(1), second));
  }
}
