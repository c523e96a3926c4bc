package io.nyala.storage.text;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.core.Base64Variants;
import com.fasterxml.jackson.core.io.NumberInput;
import io.nyala.semantics.json.JsonNames;
import io.nyala.semantics.json.JsonNormalizer;
import io.nyala.semantics.json.JsonTokens;
import io.nyala.semantics.value.ByteRange;
import io.nyala.semantics.value.Int128;
import io.nyala.semantics.value.TimestampHolder;
import io.nyala.semantics.vector.FlatVectorBuilder;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.DecimalType;
import io.nyala.spi.type.DataType.StructType;
import io.nyala.spi.type.TypeKind;
import io.nyala.storage.format.Decimal128Converter;
import io.nyala.storage.format.TextTruncation;
import io.nyala.storage.text.JsonCursor.ValueRanges;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.hadoop.hive.serde2.io.HiveDecimalWritable;
import org.jspecify.annotations.Nullable;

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

  private static final int MAX_INT_DIGITS = 9;

  private final JsonCursor cursor;
  private final boolean isBinaryBase64;
  private final boolean acceptsNestedAsText;
  private final TimestampFormats timestampFormats;
  private final boolean isStrict;
  private final ValueRanges element = new ValueRanges(1);
  private final ByteRange range = new ByteRange();
  private final JsonNormalizer normalizer = new JsonNormalizer();
  private final boolean[] isInvalid = new boolean[1];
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

  /** The type of a column or of a part of it, with the state for reading its values. */
  static final class Target {
    final DataType type;
    private final TypeKind kind;
    private final Target[] children;

    /** Finds the fields of a STRUCT; null for other types. */
    private final @Nullable JsonMemberFinder fields;

    /** The keys of the MAP that is being read; null for other types. */
    private final @Nullable JsonNames keys;

    /** The value for each of {@link #keys}. */
    private final ValueRanges values = new ValueRanges(1);

    Target(DataType type) {
      this.type = type;
      this.kind = type.kind();
      this.children = type.children().stream().map(Target::new).toArray(Target[]::new);
      List<String> names =
          type instanceof StructType struct
              ? struct.fields().stream().map(StructType.Field::name).toList()
              : null;
      this.fields = names == null ? null : new JsonMemberFinder(names, names);
      this.keys = kind == TypeKind.MAP ? new JsonNames() : null;
    }

    private boolean isNested() {
      return kind == TypeKind.ARRAY || kind == TypeKind.MAP || kind == TypeKind.STRUCT;
    }
  }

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
   * Parses a value that the cursor has skipped, and moves the cursor to the end of the value. A
   * missing value is NULL.
   *
   * @param index the value's index in {@code values}
   * @param position row of {@code builder} that receives the result
   */
  void read(ValueRanges values, int index, Target target, FlatVectorBuilder builder, int position) {
    int from = values.starts[index];
    if (from < 0 || cursor.data[from] == 'n') {
      builder.setNull(position);
    } else if (target.isNested()) {
      cursor.position = from;
      readNested(target, builder, position);
    } else {
      readScalar(from, values.ends[index], values.needRewriting[index], target);
      storeCurrentValue(target, builder, position);
    }
  }

  private void readNested(Target target, FlatVectorBuilder builder, int position) {
    switch (target.kind) {
      case ARRAY -> readArray(target.children[0], builder, position);
      case MAP -> readMap(target, builder, position);
      default -> readStruct(target, builder, position);
    }
  }

  /**
   * Makes a value the current value. An object or array is read as a string: its JSON text as Hive
   * prints it.
   */
  private void readScalar(int from, int to, boolean needsRewriting, Target target) {
    byte first = cursor.data[from];
    boolean isContainer = first == '{' || first == '[';
    if (isContainer && (target.kind != TypeKind.STRING || !acceptsNestedAsText)) {
      cursor.position = from;
      throw cursor.malformedError("cannot read an object or array as " + target.type.hiveName());
    }
    cursor.position = to;
    isCurrentValueQuoted = first == '"' || isContainer;
    text = cursor.data;
    start = first == '"' ? from + 1 : from;
    length = first == '"' ? to - from - 2 : to - from;
    if (isContainer || (needsRewriting && isCurrentValueQuoted)) {
      range.set(text, start, length);
      if (!isContainer) {
        cursor.unescape(range);
      } else if (!normalizer.normalize(range)) {
        cursor.position = from;
        throw cursor.malformedError("invalid object or array in the JSON text");
      }
      useRange();
    }
  }

  /** Makes {@link #range} the bytes of the current value. */
  private void useRange() {
    text = range.data;
    start = range.start;
    length = range.length;
  }

  private void readArray(Target target, FlatVectorBuilder builder, int position) {
    builder.begin(position);
    if (cursor.enterObjectOrArray('[', ']')) {
      FlatVectorBuilder elements = builder.child(0);
      do {
        if (target.isNested() && cursor.peekNonWhitespace() != 'n') {
          readNested(target, elements, elements.add());
        } else {
          cursor.skipValue(element, 0);
          read(element, 0, target, elements, elements.add());
        }
      } while (cursor.consumeCommaOrClose(']'));
    }
    builder.end(position);
  }

  /**
   * Parses a map. If a name occurs several times, the map gets one entry for that name. The first
   * occurrence determines the entry's position in the map, and the last occurrence determines its
   * value.
   */
  private void readMap(Target target, FlatVectorBuilder builder, int position) {
    JsonNames names = requireNonNull(target.keys);
    names.clear();
    if (cursor.enterObjectOrArray('{', '}')) {
      do {
        int entry = readKey(names);
        if (entry == target.values.starts.length) {
          target.values.grow();
        }
        cursor.expect(':');
        cursor.skipValue(target.values, entry);
      } while (cursor.consumeCommaOrClose('}'));
    }
    int end = cursor.position;
    builder.begin(position);
    FlatVectorBuilder keys = builder.child(0);
    FlatVectorBuilder values = builder.child(1);
    for (int entry = 0; entry < names.size(); entry++) {
      names.read(entry, range);
      useRange();
      isCurrentValueQuoted = true;
      storeCurrentValue(target.children[0], keys, keys.add());
      read(target.values, entry, target.children[1], values, values.add());
    }
    builder.end(position);
    cursor.position = end;
  }

  /** Moves past the key of a map's entry, and returns its number in {@code names}. */
  private int readKey(JsonNames names) {
    if (cursor.peekNonWhitespace() != '"') {
      throw cursor.malformedError("a member name in the JSON text is not a string");
    }
    int from = cursor.position + 1;
    cursor.skipString();
    range.set(cursor.data, from, cursor.position - 1 - from);
    if (cursor.needsRewriting) {
      cursor.unescape(range);
    }
    JsonTokens.replaceInvalidBytes(range);
    return names.add(range.data, range.start, range.length);
  }

  private void readStruct(Target target, FlatVectorBuilder builder, int position) {
    ValueRanges values = requireNonNull(target.fields).findValues(cursor);
    int end = cursor.position;
    for (int i = 0; i < target.children.length; i++) {
      read(values, i, target.children[i], builder.child(i), position);
    }
    cursor.position = end;
  }

  private void storeCurrentValue(Target target, FlatVectorBuilder builder, int position) {
    if (target.kind == TypeKind.STRING && isCurrentValueQuoted) {
      builder.setBytes(position, text, start, length);
    } else if (!isStrict || !storeStrictly(target.type, builder, position)) {
      convertCurrentValue(target.type, target.kind, builder, position);
    }
  }

  private void convertCurrentValue(
      DataType type, TypeKind kind, FlatVectorBuilder target, int position) {
    switch (kind) {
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
      long digits = length <= MAX_INT_DIGITS ? TextNumbers.parseDigits(text, start, length) : -1;
      return digits >= 0 ? digits : NumberInput.parseAsInt(currentText(), 0);
    }
    boolean fraction = text[start] != 't' && text[start] != 'f' && !isIntegerLiteral();
    return fraction ? (int) currentValueAsDouble() : currentValueAsLong();
  }

  private long currentValueAsLong() {
    long digits = TextNumbers.parseDigits(text, start, length);
    if (digits >= 0) {
      return digits;
    }
    if (isCurrentValueQuoted) {
      return NumberInput.parseAsLong(currentText(), 0);
    }
    if (text[start] == 't' || text[start] == 'f') {
      return text[start] == 't' ? 1 : 0;
    }
    if (!isIntegerLiteral()) {
      return (long) currentValueAsDouble();
    }
    if (length > MAX_LONG_DIGITS) {
      return new BigInteger(currentText()).longValue();
    }
    return -TextNumbers.parseDigits(text, start + 1, length - 1);
  }

  private double currentValueAsDouble() {
    if (isCurrentValueQuoted) {
      return NumberInput.parseAsDouble(currentText(), 0.0);
    }
    if (text[start] == 't' || text[start] == 'f') {
      return text[start] == 't' ? 1 : 0;
    }
    double value = TextNumbers.parseDouble(text, start, length, false, isInvalid, 0);
    return value == 0 && isIntegerLiteral() ? 0 : value; // The integer -0 has no sign.
  }

  private void storeDecimal(DecimalType type, FlatVectorBuilder target, int position) {
    if (TextNumbers.parsePlainDecimal(
        text, start, length, type.precision(), type.scale(), unscaledDecimal)) {
      target.set(position, unscaledDecimal);
      return;
    }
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
      range.set(text, start, length);
      JsonTokens.printAsDouble(range);
      useRange();
    } else if (!isCurrentValueQuoted && text[start] == '-' && text[start + 1] == '0') {
      start++; // the integer -0
      length--;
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
