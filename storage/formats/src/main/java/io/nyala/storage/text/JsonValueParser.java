package io.nyala.storage.text;

import com.fasterxml.jackson.core.Base64Variants;
import com.fasterxml.jackson.core.io.NumberInput;
import io.nyala.semantics.value.Int128;
import io.nyala.semantics.value.TimestampHolder;
import io.nyala.semantics.vector.FlatVectorBuilder;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.DecimalType;
import io.nyala.spi.type.DataType.StructType;
import io.nyala.spi.type.TypeKind;
import io.nyala.storage.format.Decimal128Converter;
import io.nyala.storage.format.TextTruncation;
import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.hadoop.hive.serde2.io.HiveDecimalWritable;

/**
 * Parses JSON values as Hive's JsonSerDe does. JsonSerDe uses the lenient conversions of the
 * Jackson library. For example, in an integer column, a string that is not a number becomes 0, and
 * 1.9 becomes 1. An integer that is too large loses its high bits.
 *
 * <p>This parser differs from Hive in one respect: Hive first converts decimals to DOUBLE, while
 * this parser keeps all digits.
 *
 * <p>In strict mode, a value that the type cannot hold is malformed, an empty string is NULL in
 * columns of numbers, booleans and times, and timestamps may have an offset from UTC. Not
 * thread-safe.
 */
final class JsonValueParser {
  /** Any integer with at most this many digits fits in a long. */
  private static final int MAX_LONG_DIGITS = 18;

  private final JsonCursor cursor;
  private final boolean isBinaryBase64;
  private final boolean acceptsNestedAsText;
  private final TimestampFormats timestampFormats;
  private final boolean isStrict;
  private final IdentityHashMap<StructType, JsonMemberFinder> memberFinders =
      new IdentityHashMap<>();
  private final HiveDecimalWritable reusedHiveDecimal = new HiveDecimalWritable();
  private final Decimal128Converter decimalConverter = new Decimal128Converter();
  private final long[] decimalHighBits = new long[1];
  private final long[] decimalLowBits = new long[1];
  private final TextDateTimeParser timeParser = new TextDateTimeParser();
  private final int[] parsedNanos = new int[1];
  private final Int128 unscaledDecimal = new Int128();
  private final TimestampHolder reusedTimestamp = new TimestampHolder();

  // The bytes of the current value: the content of a string, or an unquoted literal.
  private byte[] text = new byte[0];
  private int start;
  private int length;
  private boolean isCurrentValueQuoted;

  /**
   * Creates a parser.
   *
   * @param isBinaryBase64 whether BINARY values are Base64; otherwise their text is used unchanged
   * @param acceptsNestedAsText whether a JSON object or array in a STRING column is read as its
   *     JSON text
   */
  JsonValueParser(
      JsonCursor cursor,
      boolean isBinaryBase64,
      boolean acceptsNestedAsText,
      TimestampFormats timestampFormats,
      boolean isStrict) {
    this.isStrict = isStrict;
    this.cursor = cursor;
    this.isBinaryBase64 = isBinaryBase64;
    this.acceptsNestedAsText = acceptsNestedAsText;
    this.timestampFormats = timestampFormats;
  }

  /**
   * Parses one JSON value, stores the result in {@code target}, and moves the cursor past the
   * value.
   *
   * @param at byte position at which the value begins
   * @param position row of {@code target} that receives the result
   */
  void read(int at, DataType type, FlatVectorBuilder target, int position) {
    cursor.position = at;
    byte first = cursor.peekNonWhitespace();
    if (first == 'n') {
      cursor.skipLiteral();
      target.setNull(position);
      return;
    }
    switch (type.kind()) {
      case ARRAY -> readArray(type, target, position);
      case MAP -> readMap(type, target, position);
      case STRUCT -> readStruct((StructType) type, target, position);
      default -> {
        if (first == '{' || first == '[') {
          readNestedAsText(type);
        } else {
          readScalar(first);
        }
        storeCurrentValue(type, target, position);
      }
    }
  }

  private void readScalar(byte first) {
    int from = cursor.position;
    isCurrentValueQuoted = first == '"';
    if (!isCurrentValueQuoted) {
      cursor.skipLiteral();
      text = cursor.data;
      start = from;
      length = cursor.position - from;
      return;
    }
    cursor.skipString();
    int to = cursor.position - 1;
    if (cursor.hasEscapeSequences(from + 1, to)) {
      text = cursor.unescape(from + 1, to);
      start = 0;
      length = text.length;
    } else {
      text = cursor.data;
      start = from + 1;
      length = to - from - 1;
    }
  }

  /**
   * Reads an object or array as a string. The string is the JSON text without white space between
   * tokens, and is stored in {@link #text}.
   */
  private void readNestedAsText(DataType type) {
    if (type.kind() != TypeKind.STRING || !acceptsNestedAsText) {
      throw cursor.malformedError("cannot read an object or array as " + type.hiveName());
    }
    int from = cursor.position;
    cursor.skipValue();
    int to = cursor.position;
    ByteArrayOutputStream out = new ByteArrayOutputStream(to - from);
    cursor.position = from;
    while (cursor.position < to) {
      int at = cursor.position;
      if (cursor.peekNonWhitespace() == '"') {
        at = cursor.position;
        cursor.skipString();
        out.write(cursor.data, at, cursor.position - at);
      } else {
        out.write(cursor.data[cursor.position++]);
      }
    }
    text = out.toByteArray();
    start = 0;
    length = text.length;
    isCurrentValueQuoted = true;
  }

  private void readArray(DataType type, FlatVectorBuilder target, int position) {
    target.begin(position);
    if (cursor.enterObjectOrArray('[', ']')) {
      do {
        FlatVectorBuilder elements = target.child(0);
        cursor.peekNonWhitespace();
        read(cursor.position, type.children().get(0), elements, elements.add());
      } while (cursor.consumeCommaOrClose(']'));
    }
    target.end(position);
  }

  /**
   * Parses a map. If a name occurs several times, the map gets one entry for that name. The first
   * occurrence determines the entry's position in the map, and the last occurrence determines its
   * value.
   */
  private void readMap(DataType type, FlatVectorBuilder target, int position) {
    Map<String, Integer> valuePositions = new LinkedHashMap<>();
    if (cursor.enterObjectOrArray('{', '}')) {
      do {
        if (cursor.peekNonWhitespace() != '"') {
          throw cursor.malformedError("a member name in the JSON text is not a string");
        }
        readScalar((byte) '"');
        String name = currentText();
        cursor.expect(':');
        cursor.peekNonWhitespace();
        valuePositions.put(name, cursor.position);
        cursor.skipValue();
      } while (cursor.consumeCommaOrClose('}'));
    }
    int end = cursor.position;
    target.begin(position);
    for (Map.Entry<String, Integer> entry : valuePositions.entrySet()) {
      text = entry.getKey().getBytes(StandardCharsets.UTF_8);
      start = 0;
      length = text.length;
      isCurrentValueQuoted = true;
      FlatVectorBuilder keys = target.child(0);
      storeCurrentValue(type.children().get(0), keys, keys.add());
      FlatVectorBuilder values = target.child(1);
      read(entry.getValue(), type.children().get(1), values, values.add());
    }
    target.end(position);
    cursor.position = end;
  }

  private void readStruct(StructType type, FlatVectorBuilder target, int position) {
    JsonMemberFinder names =
        memberFinders.computeIfAbsent(
            type,
            struct ->
                new JsonMemberFinder(
                    struct.fields().stream().map(StructType.Field::name).toList()));
    int[] valuePositions = names.findValuePositions(cursor);
    int end = cursor.position;
    for (int i = 0; i < valuePositions.length; i++) {
      if (valuePositions[i] < 0) {
        target.child(i).setNull(position);
      } else {
        read(valuePositions[i], type.fields().get(i).type(), target.child(i), position);
      }
    }
    cursor.position = end;
  }

  private void storeCurrentValue(DataType type, FlatVectorBuilder target, int position) {
    if (isStrict && storeStrictly(type, target, position)) {
      return;
    }
    switch (type.kind()) {
      case BOOLEAN -> target.setLong(position, currentValueAsBoolean() ? 1 : 0);
      case TINYINT -> target.setLong(position, (byte) currentValueAsInt());
      case SMALLINT -> target.setLong(position, (short) currentValueAsInt());
      case INT -> {
        int value = (int) currentValueAsInt();
        target.setLong(position, value);
      }
      case BIGINT -> target.setLong(position, currentValueAsLong());
      case FLOAT -> target.setDouble(position, (float) currentValueAsDouble());
      case DOUBLE -> target.setDouble(position, currentValueAsDouble());
      case DECIMAL -> storeDecimal((DecimalType) type, target, position);
      case STRING -> storeString(target, position, Integer.MAX_VALUE, false);
      case VARCHAR -> storeString(target, position, ((DataType.VarcharType) type).length(), false);
      case CHAR -> storeString(target, position, ((DataType.CharType) type).length(), true);
      case BINARY -> storeBinary(target, position);
      case DATE -> {
        long day = timeParser.parseDate(text, start, length);
        if (day == TextDateTimeParser.INVALID) {
          throw cursor.malformedError("the value of a DATE column is not a date");
        }
        target.setLong(position, day);
      }
      case TIMESTAMP -> storeTimestamp(type, target, position);
      default -> target.setNull(position);
    }
  }

  /** Stores the current value if strict mode reads it differently; returns false otherwise. */
  private boolean storeStrictly(DataType type, FlatVectorBuilder target, int position) {
    switch (type.kind()) {
      case STRING, VARCHAR, CHAR, BINARY -> {
        return false;
      }
      default -> {
        if (length == 0) {
          target.setNull(position);
          return true;
        }
      }
    }
    try {
      switch (type.kind()) {
        case TINYINT -> target.setLong(position, checkedInteger(Byte.MAX_VALUE));
        case SMALLINT -> target.setLong(position, checkedInteger(Short.MAX_VALUE));
        case INT -> target.setLong(position, checkedInteger(Integer.MAX_VALUE));
        case BIGINT -> target.setLong(position, checkedInteger(Long.MAX_VALUE));
        case BOOLEAN -> target.setLong(position, checkedBoolean() ? 1 : 0);
        case FLOAT -> target.setDouble(position, (float) checkedDouble());
        case DOUBLE -> target.setDouble(position, checkedDouble());
        default -> {
          return false;
        }
      }
    } catch (NumberFormatException | ArithmeticException e) {
      throw unreadableValueError(type, "");
    }
    return true;
  }

  /** Returns the current value without its fraction, if it lies in {@code [-max - 1, max]}. */
  private long checkedInteger(long max) {
    long value;
    if (!isCurrentValueQuoted
        && (isBooleanLiteral() || length <= MAX_LONG_DIGITS && isIntegerLiteral())) {
      value = currentValueAsLong();
    } else {
      BigDecimal number = new BigDecimal(currentText().trim());
      // Rounding a number with a huge exponent would take minutes.
      long integerDigits = (long) number.precision() - number.scale();
      value =
          integerDigits <= 0
              ? 0
              : (integerDigits > MAX_LONG_DIGITS + 1
                      ? number
                      : number.setScale(0, RoundingMode.DOWN))
                  .longValueExact();
    }
    if (value > max || value < -max - 1) {
      throw new ArithmeticException();
    }
    return value;
  }

  private boolean checkedBoolean() {
    if (!isCurrentValueQuoted && isBooleanLiteral()) {
      return text[start] == 't';
    }
    String word = currentText().trim();
    return word.equalsIgnoreCase("true")
        || !word.equalsIgnoreCase("false") && Double.parseDouble(word) != 0;
  }

  private double checkedDouble() {
    return isCurrentValueQuoted ? Double.parseDouble(currentText()) : currentValueAsDouble();
  }

  private boolean isBooleanLiteral() {
    return text[start] == 't' || text[start] == 'f';
  }

  private MalformedLineException unreadableValueError(DataType type, String advice) {
    return cursor.malformedError("a value does not fit the type " + type.hiveName() + advice);
  }

  private String currentText() {
    return new String(text, start, length, StandardCharsets.UTF_8);
  }

  private boolean currentValueAsBoolean() {
    if (isCurrentValueQuoted) {
      return "true".equals(currentText().trim());
    }
    return text[start] == 't' || isIntegerLiteral() && currentValueAsLong() != 0;
  }

  /**
   * Returns whether the current value, an unquoted number, has neither a fraction nor an exponent.
   */
  private boolean isIntegerLiteral() {
    for (int i = start; i < start + length; i++) {
      if (text[i] > '9' || text[i] == '.') {
        return false;
      }
    }
    return true;
  }

  /**
   * Converts the current value as Jackson's {@code JsonNode.asInt} does, with one difference. An
   * unquoted integer is returned with 64 bits, and the caller narrows it to the column's type.
   */
  private long currentValueAsInt() {
    if (isCurrentValueQuoted) {
      return NumberInput.parseAsInt(currentText(), 0);
    }
    boolean fraction = text[start] != 't' && text[start] != 'f' && !isIntegerLiteral();
    return fraction ? (int) Double.parseDouble(currentText()) : currentValueAsLong();
  }

  private long currentValueAsLong() {
    if (isCurrentValueQuoted) {
      return NumberInput.parseAsLong(currentText(), 0);
    }
    if (text[start] == 't' || text[start] == 'f') {
      return text[start] == 't' ? 1 : 0;
    }
    if (!isIntegerLiteral()) {
      return (long) Double.parseDouble(currentText());
    }
    if (length > MAX_LONG_DIGITS) {
      return new BigInteger(currentText()).longValue();
    }
    boolean negative = text[start] == '-';
    long value = 0;
    for (int i = start + (negative ? 1 : 0); i < start + length; i++) {
      value = 10 * value + text[i] - '0';
    }
    return negative ? -value : value;
  }

  private double currentValueAsDouble() {
    if (isCurrentValueQuoted) {
      return NumberInput.parseAsDouble(currentText(), 0.0);
    }
    if (text[start] == 't' || text[start] == 'f') {
      return text[start] == 't' ? 1 : 0;
    }
    return Double.parseDouble(currentText());
  }

  private void storeDecimal(DecimalType type, FlatVectorBuilder target, int position) {
    if (!TextNumbers.parseDecimal(
        text, start, length, type.precision(), type.scale(), reusedHiveDecimal)) {
      if (isStrict) {
        throw unreadableValueError(type, "");
      }
      target.setNull(position);
      return;
    }
    decimalConverter.toInt128(reusedHiveDecimal, type.scale(), decimalHighBits, decimalLowBits, 0);
    unscaledDecimal.high = decimalHighBits[0];
    unscaledDecimal.low = decimalLowBits[0];
    target.set(position, unscaledDecimal);
  }

  private void storeString(
      FlatVectorBuilder target, int position, int maxCharacters, boolean stripsTrailingSpaces) {
    if (!isCurrentValueQuoted && text[start] != 't' && text[start] != 'f' && !isIntegerLiteral()) {
      text = Double.toString(Double.parseDouble(currentText())).getBytes(StandardCharsets.US_ASCII);
      start = 0;
      length = text.length;
    }
    int truncatedLength =
        maxCharacters == Integer.MAX_VALUE
            ? length
            : TextTruncation.truncatedLength(
                text, start, length, maxCharacters, stripsTrailingSpaces);
    target.setBytes(position, text, start, truncatedLength);
  }

  private void storeBinary(FlatVectorBuilder target, int position) {
    if (!isBinaryBase64) {
      target.setBytes(position, text, start, length);
      return;
    }
    if (!isCurrentValueQuoted) {
      if (isStrict) {
        throw cursor.malformedError("the value of a BINARY column is not a string");
      }
      // Hive uses Jackson's JsonNode.binaryValue, which returns null for an unquoted value.
      target.setNull(position);
      return;
    }
    byte[] decoded;
    try {
      // Use the same Base64 variant as JsonNode.binaryValue.
      decoded = Base64Variants.getDefaultVariant().decode(currentText());
    } catch (IllegalArgumentException e) {
      throw cursor.malformedError("the value of a BINARY column is not valid Base64");
    }
    target.setBytes(position, decoded, 0, decoded.length);
  }

  private void storeTimestamp(DataType type, FlatVectorBuilder target, int position) {
    long seconds = timestampFormats.parse(text, start, length, parsedNanos, 0);
    if (seconds == TextDateTimeParser.INVALID) {
      seconds = timeParser.parseTimestamp(text, start, length, parsedNanos, 0);
    }
    if (seconds == TextDateTimeParser.INVALID && isStrict) {
      seconds = timeParser.parseAsUtc(text, start, length, parsedNanos);
      if (seconds == TextDateTimeParser.INVALID) {
        throw unreadableValueError(
            type, "; other forms of times need the property timestamp.formats");
      }
    }
    if (seconds == TextDateTimeParser.INVALID) {
      target.setNull(position);
      return;
    }
    reusedTimestamp.seconds = seconds;
    reusedTimestamp.nanos = parsedNanos[0];
    target.set(position, reusedTimestamp);
  }
}
