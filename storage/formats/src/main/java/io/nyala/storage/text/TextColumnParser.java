package io.nyala.storage.text;

import io.nyala.semantics.text.InstantText;
import io.nyala.semantics.value.ByteRange;
import io.nyala.semantics.value.ByteSearch;
import io.nyala.semantics.value.Int128;
import io.nyala.semantics.value.NullFlag;
import io.nyala.semantics.value.TimestampHolder;
import io.nyala.semantics.vector.VectorView;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.DecimalType;
import io.nyala.spi.vector.ArrayVector;
import io.nyala.spi.vector.BytesVector;
import io.nyala.spi.vector.Decimal128Vector;
import io.nyala.spi.vector.DoubleVector;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.MapVector;
import io.nyala.spi.vector.StructVector;
import io.nyala.spi.vector.TimestampVector;
import io.nyala.spi.vector.Vector;
import io.nyala.storage.format.Decimal128Converter;
import io.nyala.storage.format.TextTruncation;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.apache.hadoop.hive.serde2.io.HiveDecimalWritable;
import org.jspecify.annotations.Nullable;

/**
 * Converts the text fields of one column in a batch of lines to a vector. Each type has its own
 * loop. As in LazySimpleSerDe, text that cannot be converted becomes NULL. One instance for each
 * reader; not thread-safe.
 */
public final class TextColumnParser {
  private final TextLayout layout;
  private final ZoneId zone;
  private final boolean isImpala;
  private final InstantText instantParser = new InstantText();
  private final HiveDecimalWritable reusedHiveDecimal = new HiveDecimalWritable();
  private final Int128 plainDecimal = new Int128();
  private final Decimal128Converter decimalConverter = new Decimal128Converter();

  /**
   * Creates a parser.
   *
   * @param zone time zone for TIMESTAMPLOCALTZ values that do not specify a zone
   */
  public TextColumnParser(TextLayout layout, ZoneId zone) {
    this(layout, zone, false);
  }

  /**
   * Creates a parser that can also accept Impala's values: white space around numbers, booleans and
   * times, and a date as a timestamp.
   */
  TextColumnParser(TextLayout layout, ZoneId zone, boolean isImpala) {
    this.isImpala = isImpala;
    this.layout = layout;
    this.zone = zone;
  }

  /**
   * Parses a column.
   *
   * @param lengths lengths of the fields; -1 where the line does not have the field
   */
  public Vector parse(DataType type, byte[] data, int[] starts, int[] lengths, int size) {
    if (!isImpala || type.isCharacter() || type.isNested() || type.equals(DataType.BINARY)) {
      return parse(type, data, starts, lengths, size, 1);
    }
    boolean[] nulls = findNulls(data, starts, lengths, size);
    int[] from = new int[size];
    int[] count = new int[size];
    for (int i = 0; i < size; i++) {
      int start = starts[i];
      int end = nulls[i] ? start - 1 : start + lengths[i];
      while (start < end && isSpace(data[start])) {
        start++;
      }
      while (start < end && isSpace(data[end - 1])) {
        end--;
      }
      from[i] = start;
      count[i] = end - start;
    }
    return parse(type, data, from, count, size, 1);
  }

  private static boolean isSpace(byte value) {
    return value == ' ' || (value >= '\t' && value <= '\r');
  }

  /**
   * Parses a column or a child of a nested column.
   *
   * @param level nesting depth, which determines the separators inside the values
   */
  private Vector parse(
      DataType type, byte[] data, int[] starts, int[] lengths, int size, int level) {
    boolean[] nulls = findNulls(data, starts, lengths, size);
    return switch (type.kind()) {
      case TINYINT ->
          parseIntegers(data, starts, lengths, size, nulls, Byte.MIN_VALUE, Byte.MAX_VALUE);
      case SMALLINT ->
          parseIntegers(data, starts, lengths, size, nulls, Short.MIN_VALUE, Short.MAX_VALUE);
      case INT ->
          parseIntegers(data, starts, lengths, size, nulls, Integer.MIN_VALUE, Integer.MAX_VALUE);
      case BIGINT ->
          parseIntegers(data, starts, lengths, size, nulls, Long.MIN_VALUE, Long.MAX_VALUE);
      case FLOAT -> parseDoubles(data, starts, lengths, size, nulls, true);
      case DOUBLE -> parseDoubles(data, starts, lengths, size, nulls, false);
      case DECIMAL -> parseDecimals((DecimalType) type, data, starts, lengths, size, nulls);
      case BOOLEAN -> parseBooleans(data, starts, lengths, size, nulls);
      case DATE -> parseDates(data, starts, lengths, size, nulls);
      case TIMESTAMP -> parseTimestamps(data, starts, lengths, size, nulls);
      case TIMESTAMPLOCALTZ -> parseInstants(data, starts, lengths, size, nulls);
      case STRING -> parseStrings(data, starts, lengths, size, nulls, Integer.MAX_VALUE, false);
      case VARCHAR ->
          parseStrings(
              data, starts, lengths, size, nulls, ((DataType.VarcharType) type).length(), false);
      case CHAR ->
          parseStrings(
              data, starts, lengths, size, nulls, ((DataType.CharType) type).length(), true);
      case BINARY -> parseBinaries(data, starts, lengths, size, nulls);
      case ARRAY -> {
        NestedFieldRanges pieces =
            NestedFieldRanges.splitAtSeparator(
                layout, layout.separator(level), data, starts, lengths, nulls, size);
        yield new ArrayVector(
            size,
            discardFlagsIfNoRowIsNull(nulls),
            pieces.firstPartIndexes(),
            pieces.partCounts(),
            parse(type.children().get(0), data, pieces, level + 1));
      }
      case MAP -> {
        NestedFieldRanges entries =
            NestedFieldRanges.splitAtSeparator(
                layout, layout.separator(level), data, starts, lengths, nulls, size);
        yield parseMap(type, data, entries, nulls, size, level);
      }
      case STRUCT -> {
        NestedFieldRanges pieces =
            NestedFieldRanges.splitAtSeparator(
                layout, layout.separator(level), data, starts, lengths, nulls, size);
        List<Vector> fields = new ArrayList<>();
        for (DataType field : type.children()) {
          NestedFieldRanges ranges = pieces.structFieldRanges(fields.size(), nulls);
          if (layout.lastColumnTakesRest() && fields.size() == type.children().size() - 1) {
            ranges.extendToEnds(starts, lengths);
          }
          fields.add(parse(field, data, ranges, level + 1));
        }
        yield new StructVector(size, discardFlagsIfNoRowIsNull(nulls), fields);
      }
      case UNION -> parseUnion(type, data, starts, lengths, size, level, nulls);
      case VOID, INTERVAL_YEAR_MONTH, INTERVAL_DAY_TIME, UNSUPPORTED -> allNullVector(size);
    };
  }

  /** Parses maps. As in Hive's LazyMap, entries with a NULL key or a repeated key are left out. */
  private Vector parseMap(
      DataType type, byte[] data, NestedFieldRanges entries, boolean[] nulls, int size, int level) {
    byte separator = layout.separator(level + 1);
    DataType keyType = type.children().get(0);
    NestedFieldRanges keys = entries.mapKeyRanges(layout, separator, data);
    Vector parsedKeys = parse(keyType, data, keys, level + 2);
    NestedFieldRanges distinctEntries = entries.withDistinctKeys(VectorView.of(parsedKeys));
    if (distinctEntries.totalParts() < entries.totalParts()) {
      keys = distinctEntries.mapKeyRanges(layout, separator, data);
      parsedKeys = parse(keyType, data, keys, level + 2);
    }
    return new MapVector(
        size,
        discardFlagsIfNoRowIsNull(nulls),
        distinctEntries.firstPartIndexes(),
        distinctEntries.partCounts(),
        parsedKeys,
        parse(type.children().get(1), data, distinctEntries.mapValueRanges(keys), level + 2));
  }

  /**
   * Parses UNIONTYPE values, each written as a tag (the index of the union's member), a separator
   * and the member's value. A value with an invalid tag becomes NULL.
   */
  private Vector parseUnion(
      DataType type,
      byte[] data,
      int[] starts,
      int[] lengths,
      int size,
      int level,
      boolean[] nulls) {
    NestedFieldRanges whole = NestedFieldRanges.unsplit(starts, lengths, size);
    NestedFieldRanges tags = whole.mapKeyRanges(layout, layout.separator(level), data);
    NestedFieldRanges values = whole.mapValueRanges(tags);
    LongVector tag = (LongVector) parse(DataType.TINYINT, data, tags, level + 1);
    List<Vector> parts = new ArrayList<>(List.of(tag));
    int members = type.children().size() - 1;
    for (int member = 0; member < members; member++) {
      int[] memberLengths = new int[size];
      for (int i = 0; i < size; i++) {
        memberLengths[i] = !nulls[i] && tag.values()[i] == member ? values.lengths()[i] : -1;
      }
      DataType memberType = type.children().get(member + 1);
      parts.add(parse(memberType, data, values.starts(), memberLengths, size, level + 1));
    }
    for (int i = 0; i < size; i++) {
      nulls[i] |= tag.isNull(i) || tag.values()[i] < 0 || tag.values()[i] >= members;
    }
    return new StructVector(size, discardFlagsIfNoRowIsNull(nulls), parts);
  }

  private Vector parse(DataType type, byte[] data, NestedFieldRanges pieces, int level) {
    return parse(type, data, pieces.starts(), pieces.lengths(), pieces.totalParts(), level);
  }

  private static Vector allNullVector(int size) {
    boolean[] nulls = new boolean[size];
    java.util.Arrays.fill(nulls, true);
    return new LongVector(size, nulls, new long[size]);
  }

  /** Returns flags for missing fields and for fields that equal the table's NULL marker. */
  private boolean[] findNulls(byte[] data, int[] starts, int[] lengths, int size) {
    boolean[] nulls = new boolean[size];
    byte[] sequence = layout.nullMarkerBytes();
    for (int i = 0; i < size; i++) {
      int length = lengths[i];
      if (length < 0) {
        nulls[i] = true;
      } else if (sequence != null && length == sequence.length) {
        int start = starts[i];
        boolean same = true;
        for (int j = 0; j < length && same; j++) {
          same = data[start + j] == sequence[j];
        }
        nulls[i] = same;
      }
    }
    return nulls;
  }

  /**
   * Returns the array of flags unchanged if any row is NULL. Otherwise returns null, which tells a
   * vector that it has no NULLs.
   */
  private static boolean @Nullable [] discardFlagsIfNoRowIsNull(boolean[] nulls) {
    for (boolean isNull : nulls) {
      if (isNull) {
        return nulls;
      }
    }
    return null;
  }

  private static Vector parseIntegers(
      byte[] data, int[] starts, int[] lengths, int size, boolean[] nulls, long min, long max) {
    long[] values = new long[size];
    for (int i = 0; i < size; i++) {
      if (!nulls[i]) {
        long digits = TextNumbers.parseDigits(data, starts[i], lengths[i]);
        values[i] =
            digits >= 0 && digits <= max
                ? digits
                : TextNumbers.parseLong(data, starts[i], lengths[i], min, max, nulls, i);
      }
    }
    return new LongVector(size, discardFlagsIfNoRowIsNull(nulls), values);
  }

  private static Vector parseDoubles(
      byte[] data, int[] starts, int[] lengths, int size, boolean[] nulls, boolean isFloat) {
    double[] values = new double[size];
    for (int i = 0; i < size; i++) {
      if (!nulls[i]) {
        values[i] = TextNumbers.parseDouble(data, starts[i], lengths[i], isFloat, nulls, i);
      }
    }
    return new DoubleVector(size, discardFlagsIfNoRowIsNull(nulls), values);
  }

  private Vector parseDecimals(
      DecimalType type, byte[] data, int[] starts, int[] lengths, int size, boolean[] nulls) {
    int precision = type.precision();
    int scale = type.scale();
    long[] high = new long[size];
    long[] low = new long[size];
    for (int i = 0; i < size; i++) {
      if (nulls[i]) {
        continue;
      }
      if (TextNumbers.parsePlainDecimal(
          data, starts[i], lengths[i], precision, scale, plainDecimal)) {
        high[i] = plainDecimal.high;
        low[i] = plainDecimal.low;
      } else if (TextNumbers.parseDecimal(
          data, starts[i], lengths[i], precision, scale, reusedHiveDecimal)) {
        decimalConverter.toInt128(reusedHiveDecimal, scale, high, low, i);
      } else {
        nulls[i] = true;
      }
    }
    return precision <= DataType.MAX_LONG_DECIMAL_PRECISION
        ? new LongVector(size, discardFlagsIfNoRowIsNull(nulls), low)
        : new Decimal128Vector(size, discardFlagsIfNoRowIsNull(nulls), high, low);
  }

  private Vector parseBooleans(
      byte[] data, int[] starts, int[] lengths, int size, boolean[] nulls) {
    long[] values = new long[size];
    for (int i = 0; i < size; i++) {
      if (nulls[i]) {
        continue;
      }
      if (equalsIgnoreCase(data, starts[i], lengths[i], "true")) {
        values[i] = 1;
      } else if (!equalsIgnoreCase(data, starts[i], lengths[i], "false")) {
        parseExtendedBoolean(data, starts[i], lengths[i], values, nulls, i);
      }
    }
    return new LongVector(size, discardFlagsIfNoRowIsNull(nulls), values);
  }

  /** Parses t, f, 1 or 0 if the table allows these literals. Any other value becomes NULL. */
  private void parseExtendedBoolean(
      byte[] data, int start, int length, long[] values, boolean[] nulls, int row) {
    if (layout.acceptsExtendedBooleans() && length == 1) {
      switch (data[start]) {
        case 't', 'T', '1' -> values[row] = 1;
        case 'f', 'F', '0' -> values[row] = 0;
        default -> nulls[row] = true;
      }
    } else {
      nulls[row] = true;
    }
  }

  private static boolean equalsIgnoreCase(byte[] data, int start, int length, String word) {
    if (length != word.length()) {
      return false;
    }
    for (int i = 0; i < length; i++) {
      // Setting the bit 0x20 converts an ASCII letter to lower case.
      if ((data[start + i] | 0x20) != word.charAt(i)) {
        return false;
      }
    }
    return true;
  }

  private static Vector parseDates(
      byte[] data, int[] starts, int[] lengths, int size, boolean[] nulls) {
    long[] values = new long[size];
    TextDateTimeParser times = new TextDateTimeParser();
    for (int i = 0; i < size; i++) {
      if (!nulls[i]) {
        long days = times.parseDate(data, starts[i], lengths[i]);
        nulls[i] = days == TextDateTimeParser.INVALID;
        values[i] = days;
      }
    }
    return new LongVector(size, discardFlagsIfNoRowIsNull(nulls), values);
  }

  private Vector parseTimestamps(
      byte[] data, int[] starts, int[] lengths, int size, boolean[] nulls) {
    long[] seconds = new long[size];
    int[] nanos = new int[size];
    int[] midnight = new int[1];
    TextDateTimeParser times = new TextDateTimeParser();
    for (int i = 0; i < size; i++) {
      if (!nulls[i]) {
        long value = parseWithTimestampFormats(data, starts[i], lengths[i], nanos, i);
        if (value == TextDateTimeParser.INVALID) {
          value = times.parseTimestamp(data, starts[i], lengths[i], nanos, i);
        }
        if (value == TextDateTimeParser.INVALID && isImpala && lengths[i] == 10) {
          value = times.parseAsUtc(data, starts[i], 10, midnight);
        }
        nulls[i] = value == TextDateTimeParser.INVALID;
        seconds[i] = nulls[i] ? 0 : value;
      }
    }
    return new TimestampVector(size, discardFlagsIfNoRowIsNull(nulls), seconds, nanos);
  }

  /**
   * Parses a timestamp with the patterns of the table property {@code timestamp.formats}. As in
   * Hive, values shorter than eight bytes are rejected. Returns the seconds since 1970, or {@link
   * TextDateTimeParser#INVALID}.
   */
  private long parseWithTimestampFormats(byte[] data, int start, int length, int[] nanos, int row) {
    return length < 8
        ? TextDateTimeParser.INVALID
        : layout.timestampFormats().parse(data, start, length, nanos, row);
  }

  private Vector parseInstants(
      byte[] data, int[] starts, int[] lengths, int size, boolean[] nulls) {
    long[] seconds = new long[size];
    int[] nanos = new int[size];
    ByteRange text = new ByteRange();
    TimestampHolder time = new TimestampHolder();
    NullFlag failed = new NullFlag();
    for (int i = 0; i < size; i++) {
      if (!nulls[i]) {
        text.set(data, starts[i], lengths[i]);
        if (!layout.timestampFormats().parseInstant(data, starts[i], lengths[i], zone, time)) {
          instantParser.read(text, zone, time, failed);
          nulls[i] = failed.isNull;
        }
        seconds[i] = time.seconds;
        nanos[i] = time.nanos;
      }
    }
    return new TimestampVector(size, discardFlagsIfNoRowIsNull(nulls), seconds, nanos);
  }

  private Vector parseStrings(
      byte[] data,
      int[] starts,
      int[] lengths,
      int size,
      boolean[] nulls,
      int maxCharacters,
      boolean stripsTrailingSpaces) {
    int[] from = new int[size];
    int[] count = new int[size];
    boolean escapes = false;
    for (int i = 0; i < size; i++) {
      if (!nulls[i]) {
        from[i] = starts[i];
        count[i] = lengths[i];
        escapes =
            escapes
                || layout.usesEscapes() && contains(data, starts[i], lengths[i], layout.escape());
      }
    }
    byte[] bytes = escapes ? unescape(data, from, count, size) : data;
    if (maxCharacters != Integer.MAX_VALUE) {
      for (int i = 0; i < size; i++) {
        count[i] =
            TextTruncation.truncatedLength(
                bytes, from[i], count[i], maxCharacters, stripsTrailingSpaces);
      }
    }
    return new BytesVector(size, discardFlagsIfNoRowIsNull(nulls), bytes, from, count);
  }

  private static boolean contains(byte[] data, int start, int length, byte value) {
    return ByteSearch.indexOfAny(data, start, start + length, value, value) < start + length;
  }

  /**
   * Returns a copy of all values with their escape sequences decoded. An escaped {@code r} becomes
   * CR, and an escaped {@code n} becomes LF. Updates the start positions ({@code from}) and the
   * lengths ({@code count}) so that they refer to the copy.
   */
  private byte[] unescape(byte[] data, int[] from, int[] count, int size) {
    int total = 0;
    for (int i = 0; i < size; i++) {
      total += count[i];
    }
    byte[] copy = new byte[total];
    int used = 0;
    for (int i = 0; i < size; i++) {
      int begin = used;
      int end = from[i] + count[i];
      int at = from[i];
      while (at < end) {
        // An escape byte at the end of a value is data.
        int next = ByteSearch.indexOfAny(data, at, end - 1, layout.escape(), layout.escape());
        System.arraycopy(data, at, copy, used, next - at);
        used += next - at;
        boolean isEscape = next < end - 1;
        byte b = data[isEscape ? next + 1 : next];
        copy[used++] = !isEscape ? b : b == 'r' ? (byte) '\r' : b == 'n' ? (byte) '\n' : b;
        at = next + 2;
      }
      from[i] = begin;
      count[i] = used - begin;
    }
    return copy;
  }

  /**
   * Parses BINARY values, which contain Base64. A value that is not valid Base64, for example
   * because it contains a space, is returned undecoded.
   */
  private Vector parseBinaries(
      byte[] data, int[] starts, int[] lengths, int size, boolean[] nulls) {
    int total = 0;
    byte[][] decoded = new byte[size][];
    for (int i = 0; i < size; i++) {
      if (!nulls[i]) {
        byte[] raw = java.util.Arrays.copyOfRange(data, starts[i], starts[i] + lengths[i]);
        try {
          decoded[i] = layout.decodesBinaryAsBase64() ? Base64.getDecoder().decode(raw) : raw;
        } catch (IllegalArgumentException e) {
          decoded[i] = raw;
        }
        total += decoded[i].length;
      }
    }
    byte[] bytes = new byte[total];
    int[] from = new int[size];
    int[] count = new int[size];
    int used = 0;
    for (int i = 0; i < size; i++) {
      if (decoded[i] != null) {
        System.arraycopy(decoded[i], 0, bytes, used, decoded[i].length);
        from[i] = used;
        count[i] = decoded[i].length;
        used += decoded[i].length;
      }
    }
    return new BytesVector(size, discardFlagsIfNoRowIsNull(nulls), bytes, from, count);
  }
}
