package io.nyala.storage.orc;

import io.nyala.spi.expression.ByteString;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.ArrayType;
import io.nyala.spi.type.DataType.DecimalType;
import io.nyala.spi.type.DataType.MapType;
import io.nyala.spi.type.DataType.StructType;
import io.nyala.spi.type.DataType.UnionType;
import io.nyala.spi.type.TimestampValue;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Types of any depth and values of them, in the form of {@link Literal}. */
public final class RandomValues {
  private static final List<DataType> SIMPLE =
      List.of(
          DataType.BOOLEAN,
          DataType.TINYINT,
          DataType.SMALLINT,
          DataType.INT,
          DataType.BIGINT,
          DataType.FLOAT,
          DataType.DOUBLE,
          new DecimalType(15, 4),
          new DecimalType(38, 10),
          DataType.STRING,
          new DataType.VarcharType(20),
          new DataType.CharType(8),
          DataType.BINARY,
          DataType.DATE,
          DataType.TIMESTAMP,
          DataType.TIMESTAMPLOCALTZ);

  private final Random random;
  private final int nullIn;
  private final int spread;
  private final int longest;

  /**
   * @param nullIn one in so many values is NULL, at each level; 0 for none
   */
  public RandomValues(Random random, int nullIn) {
    this.random = random;
    this.nullIn = nullIn;
    this.spread = 1 << random.nextInt(31); // small ones lead to dictionaries and repeats
    this.longest = 1 + random.nextInt(9);
  }

  public DataType simple() {
    return SIMPLE.get(random.nextInt(SIMPLE.size()));
  }

  public DataType nested(int depth) {
    return switch (random.nextInt(4)) {
      case 0 -> new ArrayType(any(depth));
      case 1 -> new MapType(simple(), any(depth));
      case 2 -> {
        List<StructType.Field> fields = new ArrayList<>();
        for (DataType type : several(depth)) {
          fields.add(new StructType.Field("f" + fields.size(), type));
        }
        yield new StructType(fields);
      }
      default -> new UnionType(several(depth));
    };
  }

  private DataType any(int depth) {
    return depth <= 1 || random.nextInt(3) == 0 ? simple() : nested(depth - 1);
  }

  private List<DataType> several(int depth) {
    List<DataType> types = new ArrayList<>();
    for (int i = random.nextInt(4); i >= 0; i--) {
      types.add(any(depth));
    }
    return types;
  }

  public Object value(DataType type) {
    return nullIn > 0 && random.nextInt(nullIn) == 0 ? null : present(type);
  }

  private Object present(DataType type) {
    if (type instanceof StructType struct) {
      return struct.children().stream()
          .collect(ArrayList::new, (fields, field) -> fields.add(value(field)), List::addAll);
    }
    if (type instanceof UnionType union) {
      int tag = random.nextInt(union.members().size());
      List<Object> parts = new ArrayList<>();
      parts.add((long) tag);
      for (DataType member : union.members()) {
        parts.add(parts.size() == tag + 1 ? value(member) : null);
      }
      return parts;
    }
    if (type instanceof ArrayType array) {
      List<Object> elements = new ArrayList<>();
      for (int i = length(); i > 0; i--) {
        elements.add(value(array.element()));
      }
      return elements;
    }
    if (type instanceof MapType map) {
      Map<Object, Object> entries = new LinkedHashMap<>();
      for (int i = length(); i > 0; i--) {
        entries.put(value(map.key()), value(map.value()));
      }
      return entries;
    }
    return simple(type, random.nextInt(spread) - spread / 3);
  }

  private int length() {
    return random.nextInt(1_000) == 0 ? 500 : random.nextInt(longest);
  }

  private Object simple(DataType type, long number) {
    return switch (type.kind()) {
      case BOOLEAN -> number % 2 == 0;
      case TINYINT -> (long) (byte) number;
      case SMALLINT -> (long) (short) number;
      case INT, BIGINT -> number;
      case DATE -> number % 1_000_000;
      case FLOAT -> (double) (number / 3f);
      case DOUBLE -> number / 7.0;
      case DECIMAL -> {
        DecimalType decimal = (DecimalType) type;
        BigInteger unscaled = BigInteger.valueOf(number).pow(decimal.precision() > 18 ? 3 : 1);
        yield new BigDecimal(unscaled, decimal.scale());
      }
      case TIMESTAMP, TIMESTAMPLOCALTZ ->
          new TimestampValue(number, number < 0 ? 0 : random.nextInt(3) * 1_001_000);
      case STRING -> "text " + number;
      case VARCHAR, CHAR -> Long.toHexString(number & 0xfffffff);
      case BINARY -> new ByteString(("\0" + number).getBytes(StandardCharsets.UTF_8));
      default -> throw new IllegalStateException(type.hiveName());
    };
  }
}
