package io.nyala.storage.spark;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.core.Base64Variants;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.exc.InputCoercionException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import io.nyala.spi.expression.ByteString;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TypeKind;
import java.io.IOException;
import java.io.StringWriter;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Converts JSON values to the values of literals, as Spark does. A value that does not fit its type
 * is a <i>mismatch</i>. It makes the nearest enclosing column or struct field NULL.
 */
final class SparkJsonValues {
  private static final Object MISMATCH = new Object();
  private static final Map<String, Double> SPECIAL_NUMBERS =
      Map.of(
          "NaN", Double.NaN,
          "Infinity", Double.POSITIVE_INFINITY,
          "+Infinity", Double.POSITIVE_INFINITY,
          "+INF", Double.POSITIVE_INFINITY,
          "-Infinity", Double.NEGATIVE_INFINITY,
          "-INF", Double.NEGATIVE_INFINITY);

  private final JsonFactory factory;
  private final SparkTimes times;
  private @Nullable JsonParser current;
  private byte[] record = {};
  private int recordStart;
  private int mismatchCount;

  SparkJsonValues(JsonFactory factory, SparkTimes times) {
    this.factory = factory;
    this.times = times;
  }

  /**
   * Begins a record.
   *
   * @param data holds the parser's input from the position {@code start} on
   */
  void begin(JsonParser parser, byte[] data, int start) {
    current = parser;
    record = data;
    recordStart = start;
  }

  int mismatchCount() {
    return mismatchCount;
  }

  /** Reads the value at the current token, up to its last token. Returns null for a mismatch. */
  @Nullable Object readOrNull(SparkType type) throws IOException {
    Object value = read(requireNonNull(current), type);
    if (MISMATCH.equals(value)) {
      mismatchCount++;
      return null;
    }
    return value;
  }

  private @Nullable Object read(JsonParser parser, SparkType type) throws IOException {
    JsonToken token = parser.currentToken();
    TypeKind kind = type.type().kind();
    if (token == JsonToken.VALUE_NULL) {
      return null;
    }
    if (kind == TypeKind.STRING || kind == TypeKind.CHAR || kind == TypeKind.VARCHAR) {
      String text = token == JsonToken.VALUE_STRING ? parser.getText() : textOf(parser);
      return SparkValues.parse(text, type, times);
    }
    if (token == JsonToken.START_ARRAY && kind == TypeKind.ARRAY) {
      return readArray(parser, type.children().get(0));
    }
    if (token == JsonToken.START_OBJECT && kind == TypeKind.STRUCT) {
      return readStruct(parser, type);
    }
    if (token == JsonToken.START_OBJECT && kind == TypeKind.MAP) {
      return readMap(parser, type);
    }
    parser.skipChildren();
    try {
      return switch (token) {
        case VALUE_TRUE, VALUE_FALSE ->
            kind == TypeKind.BOOLEAN ? parser.getBooleanValue() : MISMATCH;
        case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> readNumber(parser, type);
        case VALUE_STRING -> readString(parser, type);
        default -> MISMATCH;
      };
    } catch (IllegalArgumentException | DateTimeException | InputCoercionException e) {
      return MISMATCH;
    }
  }

  private Object readNumber(JsonParser parser, SparkType type) throws IOException {
    boolean isInteger = parser.hasToken(JsonToken.VALUE_NUMBER_INT);
    return switch (type.type().kind()) {
      case TINYINT -> isInteger ? (Object) (long) parser.getByteValue() : MISMATCH;
      case SMALLINT -> isInteger ? (Object) (long) parser.getShortValue() : MISMATCH;
      case INT -> isInteger ? (Object) (long) parser.getIntValue() : MISMATCH;
      case BIGINT -> isInteger ? (Object) parser.getLongValue() : MISMATCH;
      case FLOAT -> (double) parser.getFloatValue();
      case DOUBLE -> parser.getDoubleValue();
      case DECIMAL -> SparkValues.parse(parser.getText(), type, times);
      case TIMESTAMP ->
          isInteger && type.isInstant() ? times.ofEpochSecond(parser.getLongValue()) : MISMATCH;
      default -> MISMATCH;
    };
  }

  private Object readString(JsonParser parser, SparkType type) throws IOException {
    String text = parser.getText();
    return switch (type.type().kind()) {
      case FLOAT, DOUBLE ->
          SPECIAL_NUMBERS.containsKey(text)
                  && parser.isEnabled(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS.mappedFeature())
              ? SPECIAL_NUMBERS.get(text)
              : MISMATCH;
      case BINARY -> new ByteString(Base64Variants.getDefaultVariant().decode(text));
      case DECIMAL, TIMESTAMP -> SparkValues.parse(text, type, times);
      case DATE -> readDate(text);
      default -> MISMATCH;
    };
  }

  private long readDate(String text) {
    try {
      return times.date(text);
    } catch (DateTimeException e) {
      if (!times.isLenientForDates()) {
        throw e;
      }
      return Integer.parseInt(text); // Spark 1.5 wrote the days since 1970.
    }
  }

  private Object readArray(JsonParser parser, SparkType elementType) throws IOException {
    List<@Nullable Object> elements = new ArrayList<>();
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      elements.add(read(parser, elementType));
    }
    return elements.contains(MISMATCH) ? MISMATCH : elements;
  }

  private Object readMap(JsonParser parser, SparkType type) throws IOException {
    Map<String, @Nullable Object> entries = new LinkedHashMap<>();
    boolean fits = type.children().get(0).type().kind() == TypeKind.STRING;
    for (String key = parser.nextFieldName(); key != null; key = parser.nextFieldName()) {
      parser.nextToken();
      Object value = read(parser, type.children().get(1));
      fits &= !MISMATCH.equals(value);
      entries.putIfAbsent(key, value);
    }
    return fits ? entries : MISMATCH;
  }

  private Object readStruct(JsonParser parser, SparkType type) throws IOException {
    List<DataType.StructType.Field> fields = ((DataType.StructType) type.type()).fields();
    @Nullable Object[] values = new Object[fields.size()];
    for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
      parser.nextToken();
      int field = 0;
      while (field < values.length && !fields.get(field).name().equals(name)) {
        field++;
      }
      if (field < values.length) {
        values[field] = readOrNull(type.children().get(field));
      } else {
        parser.skipChildren();
      }
    }
    return Arrays.asList(values);
  }

  /** Returns a value that is not a string as JSON text: the original text if it is in UTF-8. */
  private String textOf(JsonParser parser) throws IOException {
    int start = (int) parser.currentTokenLocation().getByteOffset();
    if (start >= 0) {
      if (!parser.currentToken().isStructStart()) {
        return parser.getText();
      }
      parser.skipChildren();
      return new String(
          record,
          recordStart + start,
          (int) parser.currentLocation().getByteOffset() - start,
          UTF_8);
    }
    StringWriter text = new StringWriter();
    try (JsonGenerator generator = factory.createGenerator(text)) {
      generator.copyCurrentStructure(parser);
    }
    return text.toString();
  }
}
