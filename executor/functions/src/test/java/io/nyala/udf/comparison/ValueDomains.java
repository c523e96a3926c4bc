package io.nyala.udf.comparison;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nyala.spi.expression.ByteString;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.DecimalType;
import io.nyala.spi.type.TimestampValue;
import io.nyala.spi.type.TypeNameParser;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Draws the values of arguments. A domain is the name of a type, a range of INT such as {@code
 * -2..5}, a text in quotes, or a list of texts from {@code texts.txt}.
 */
final class ValueDomains {
  private static final Pattern ESCAPE = Pattern.compile("<([0-9A-F]{2,5})>");
  private static final String DAMAGE = "0123456789 -+.:,/eTZa\\\"'%_\t\n\r\0é٣";
  private static final long[] EDGES = {
    0,
    1,
    -1,
    127,
    -128,
    255,
    256,
    32_767,
    -32_768,
    40_001,
    65_536,
    Integer.MAX_VALUE,
    Integer.MIN_VALUE,
    1L << 32,
    (1L << 53) + 1,
    Long.MAX_VALUE,
    Long.MIN_VALUE
  };
  private static final double[] DOUBLES = {
    0,
    -0.0,
    0.5,
    -0.5,
    2.5,
    1e7,
    1e-4,
    1e10,
    Double.parseDouble("1e23"),
    -1e38,
    1e300,
    Double.MIN_VALUE,
    Double.MAX_VALUE,
    Double.NaN,
    Double.POSITIVE_INFINITY,
    Double.NEGATIVE_INFINITY
  };
  private static final List<String> DAYS =
      List.of(
          "0001-01-01",
          "1582-10-04",
          "1582-10-10",
          "1883-11-18",
          "1900-02-28",
          "1969-12-31",
          "1970-01-01",
          "2000-02-29",
          "2021-01-03",
          "2021-03-14",
          "2021-11-07",
          "2024-01-31",
          "2024-12-30",
          "9999-12-31");

  /** The texts of each list. A list whose name begins with ~ also yields damaged texts. */
  private final Map<String, List<String>> texts = new HashMap<>();

  private final Random random;

  ValueDomains(List<String> textLines, Random random) {
    this.random = random;
    for (String line : textLines) {
      String[] parts = line.split(": ", 2);
      for (String text : parts[1].split(" ¦ ", -1)) {
        texts.computeIfAbsent(parts[0], name -> new ArrayList<>()).add(unescape(text));
      }
    }
  }

  private static String unescape(String text) {
    return ESCAPE
        .matcher(text.replace("<>", ""))
        .replaceAll(code -> Character.toString(Integer.parseInt(code.group(1), 16)));
  }

  private boolean isText(String domain) {
    return domain.startsWith("'") || texts.containsKey(domain) || texts.containsKey("~" + domain);
  }

  DataType typeOf(String domain) {
    if (isText(domain)) {
      return DataType.STRING;
    }
    if (domain.equals("timestamplocaltz")) {
      return DataType.TIMESTAMPLOCALTZ;
    }
    return switch (domain) {
      case "interval_year_month" -> DataType.INTERVAL_YEAR_MONTH;
      case "interval_day_time" -> DataType.INTERVAL_DAY_TIME;
      default -> domain.contains("..") ? DataType.INT : TypeNameParser.parse(domain);
    };
  }

  /** Returns a value that is not NULL. */
  Object draw(String domain, DataType type) {
    if (domain.startsWith("'")) {
      return domain.substring(1, domain.length() - 1);
    }
    if (domain.contains("..")) {
      String[] bounds = domain.split("\\.\\.", 2);
      return random.nextLong(Long.parseLong(bounds[0]), Long.parseLong(bounds[1]) + 1);
    }
    return isText(domain) ? text(domain) : draw(type);
  }

  private <T> T pick(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }

  private String text(String list) {
    if (texts.containsKey(list)) {
      return pick(texts.get(list));
    }
    List<Integer> characters =
        new ArrayList<>(pick(texts.get("~" + list)).codePoints().boxed().toList());
    while (random.nextInt(4) == 0 && !characters.isEmpty()) {
      int at = random.nextInt(characters.size());
      int other = DAMAGE.charAt(random.nextInt(DAMAGE.length()));
      switch (random.nextInt(5)) {
        case 0 -> characters.add(at, other);
        case 1 -> characters.add(other);
        case 2 -> characters.subList(at, at + 1).clear();
        case 3 -> characters.subList(at, characters.size()).clear();
        default -> characters.set(at, other);
      }
    }
    StringBuilder result = new StringBuilder();
    characters.forEach(result::appendCodePoint);
    return result.toString();
  }

  private String anyText(int maxLength) {
    String text = text(pick(List.of("word", "word", "numeral", "time")));
    return text.codePointCount(0, text.length()) <= maxLength
        ? text
        : text.substring(0, text.offsetByCodePoints(0, maxLength));
  }

  private Object draw(DataType type) {
    return switch (type.kind()) {
      case BOOLEAN -> random.nextBoolean();
      case TINYINT -> (long) (byte) integer();
      case SMALLINT -> (long) (short) integer();
      case INT -> (long) (int) integer();
      case BIGINT -> integer();
      case FLOAT -> (double) (float) number();
      case DOUBLE -> number();
      case DECIMAL -> decimal((DecimalType) type);
      case STRING -> random.nextInt(25) == 0 ? bytes(true) : anyText(100);
      case VARCHAR -> anyText(((DataType.VarcharType) type).length());
      case CHAR -> anyText(((DataType.CharType) type).length()).replaceAll(" +\\z", "");
      case BINARY -> bytes(random.nextBoolean());
      case DATE -> day();
      case TIMESTAMP, TIMESTAMPLOCALTZ ->
          new TimestampValue(
              day() * 86_400 + pick(List.of(0, 9_000, 23_400, 86_399, random.nextInt(86_400))),
              nanos());
      case INTERVAL_YEAR_MONTH -> random.nextLong(-30, 30);
      case INTERVAL_DAY_TIME -> new TimestampValue(random.nextLong(-300_000, 900_000), nanos());
      default -> nested(type);
    };
  }

  private int nanos() {
    return pick(List.of(0, 0, 500_000_000, 123_456_000, 999_999_999));
  }

  private long day() {
    return random.nextBoolean()
        ? LocalDate.parse(pick(DAYS)).toEpochDay()
        : random.nextLong(-10_000, 30_000);
  }

  private long integer() {
    return switch (random.nextInt(4)) {
      case 0 -> EDGES[random.nextInt(EDGES.length)];
      case 1 -> random.nextLong() >> random.nextInt(64);
      default -> random.nextLong(-4, 13);
    };
  }

  private double number() {
    return switch (random.nextInt(5)) {
      case 0 -> DOUBLES[random.nextInt(DOUBLES.length)];
      case 1 -> random.nextInt(-4, 13);
      case 2 -> random.nextGaussian() * Math.pow(10, random.nextInt(-6, 20));
      default -> random.nextInt(-400, 800) * 5 / 1000.0;
    };
  }

  private BigDecimal decimal(DecimalType type) {
    BigInteger bound = BigInteger.TEN.pow(type.precision());
    BigInteger unscaled =
        switch (random.nextInt(8)) {
          case 0 -> bound.subtract(BigInteger.ONE);
          case 1, 2, 3 ->
              BigInteger.valueOf(5L * random.nextInt(12))
                  .multiply(BigInteger.TEN.pow(Math.max(0, type.scale() - 1)))
                  .mod(bound);
          default ->
              new BigInteger(130, random)
                  .mod(BigInteger.TEN.pow(1 + random.nextInt(type.precision())));
        };
    return new BigDecimal(random.nextInt(3) == 0 ? unscaled.negate() : unscaled, type.scale());
  }

  private ByteString bytes(boolean isMalformed) {
    byte[] valid = anyText(20).getBytes(UTF_8);
    byte[] bytes = Arrays.copyOf(valid, valid.length + (isMalformed ? 1 : 0));
    if (isMalformed) {
      int at = random.nextInt(bytes.length);
      System.arraycopy(valid, at, bytes, at + 1, valid.length - at);
      bytes[at] = pick(List.of(0x80, 0xC3, 0xE4, 0xFF)).byteValue();
    }
    return new ByteString(bytes);
  }

  /**
   * Texts and doubles inside nested values come from short lists, so that equal elements are
   * common.
   */
  private @Nullable Object element(DataType type) {
    if (random.nextInt(8) == 0) {
      return null;
    }
    if (type.equals(DataType.DOUBLE)) {
      return pick(List.of(0.0, -0.0, 1.5, -2.0, 1e10, Double.NaN));
    }
    return type.equals(DataType.STRING) ? text("element") : draw(type);
  }

  private Object nested(DataType type) {
    List<DataType> children = type.children();
    List<@Nullable Object> parts = new ArrayList<>();
    if (type instanceof DataType.MapType) {
      Map<Object, @Nullable Object> entries = new LinkedHashMap<>();
      for (int left = random.nextInt(4); left > 0; left--) {
        Object key = element(children.get(0));
        if (key != null) {
          entries.put(key, element(children.get(1)));
        }
      }
      return entries;
    } else if (type instanceof DataType.ArrayType) {
      for (int left = random.nextInt(6); left > 0; left--) {
        parts.add(element(children.get(0)));
      }
    } else if (type instanceof DataType.UnionType) {
      int member = random.nextInt(1, children.size());
      parts.add(member - 1L);
      for (int i = 1; i < children.size(); i++) {
        parts.add(i == member ? element(children.get(i)) : null);
      }
    } else {
      children.forEach(field -> parts.add(element(field)));
    }
    return parts;
  }
}
