package io.nyala.storage.text;

import io.nyala.spi.catalog.StorageFormat;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;

/**
 * Splits lines into fields as OpenCSVSerde does. Separator, quote and escape characters come from
 * the serde's properties. Inside quotes, two quote characters stand for one. Line breaks inside a
 * field are not supported. A field without its closing quote is treated as missing. The unquoted
 * values of each batch of lines are copied into one array.
 */
final class CsvLineSplitter {
  private final byte separator;
  private final byte quote;
  private final byte escape;

  private byte[] fieldBytes = new byte[0];
  private int fieldBytesUsed;

  CsvLineSplitter(StorageFormat storage) {
    separator = separator(storage);
    quote = quote(storage);
    escape = escape(storage);
    if (separator == 0
        || separator == quote
        || separator == escape
        || quote == escape && quote != 0) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "Invalid OpenCSVSerde properties: separatorChar, quoteChar and escapeChar must be"
              + " different characters,"
              + " but they are '"
              + (char) separator
              + "', '"
              + (char) quote
              + "' and '"
              + (char) escape
              + "'");
    }
  }

  static byte separator(StorageFormat storage) {
    return characterProperty(storage, "separatorChar", ',');
  }

  static byte quote(StorageFormat storage) {
    return characterProperty(storage, "quoteChar", '"');
  }

  /**
   * Returns the escape character. Like OpenCSVSerde, uses a backslash if the configured escape
   * character is the double quote.
   */
  static byte escape(StorageFormat storage) {
    byte escape = characterProperty(storage, "escapeChar", '\\');
    return escape == '"' ? (byte) '\\' : escape;
  }

  private static byte characterProperty(StorageFormat storage, String key, char defaultCharacter) {
    String text = storage.serdeProperties().get(key);
    char c = text == null || text.isEmpty() ? defaultCharacter : text.charAt(0);
    if (c > 127) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "OpenCSVSerde property " + key + " is '" + c + "'; only ASCII characters are supported");
    }
    return (byte) c;
  }

  /**
   * Returns the array with the field values of the most recent {@link #splitLines} call. Each call
   * of {@code splitLines} allocates a new array.
   */
  byte[] fieldBytes() {
    return fieldBytes;
  }

  void splitLines(byte[] data, int[] lineStarts, int[] lineEnds, int lines, FieldRanges ranges) {
    int bytes = lines == 0 ? 0 : lineEnds[lines - 1] - lineStarts[0];
    fieldBytes = new byte[bytes];
    fieldBytesUsed = 0;
    for (int line = 0; line < lines; line++) {
      int start = lineStarts[line];
      int end = lineEnds[line];
      int field = start == end ? 0 : splitLine(data, start, end, line, ranges);
      while (field < ranges.fieldCountToScan()) {
        ranges.setRange(field++, line, 0, -1);
      }
    }
  }

  /**
   * Splits a non-empty line into fields and returns the number of fields found.
   *
   * <p>The rules are those of opencsv 2.3, the library behind OpenCSVSerde. The method keeps two
   * flags. The flag {@code quoted} is set between an opening and a closing quote. The flag {@code
   * fieldStarted} is set by an ordinary character, cleared by a separator, and inverted by every
   * quote. Escape sequences and doubled quotes are recognized only while at least one of the two
   * flags is set.
   */
  private int splitLine(byte[] data, int start, int end, int line, FieldRanges ranges) {
    int needed = ranges.fieldCountToScan();
    int field = 0;
    int fieldStart = fieldBytesUsed;
    boolean quoted = false;
    boolean fieldStarted = false;
    for (int i = start; i < end; i++) {
      byte b = data[i];
      boolean isInsideValue = quoted || fieldStarted;
      if (b == escape) {
        if (isInsideValue && i + 1 < end && (data[i + 1] == quote || data[i + 1] == escape)) {
          fieldBytes[fieldBytesUsed++] = data[++i];
        }
      } else if (b == quote) {
        if (isInsideValue && i + 1 < end && data[i + 1] == quote) {
          fieldBytes[fieldBytesUsed++] = data[++i];
        } else {
          handleEmbeddedQuote(data, start, end, i, fieldStart);
          quoted = !quoted;
        }
        fieldStarted = !fieldStarted;
      } else if (b == separator && !quoted) {
        ranges.setRange(field++, line, fieldStart, fieldBytesUsed - fieldStart);
        if (field == needed) {
          return field;
        }
        fieldStart = fieldBytesUsed;
        fieldStarted = false;
      } else {
        fieldBytes[fieldBytesUsed++] = b;
        fieldStarted = true;
      }
    }
    if (!quoted) {
      ranges.setRange(field++, line, fieldStart, fieldBytesUsed - fieldStart);
    }
    return field;
  }

  /**
   * Handles a quote in the middle of a field, as opencsv does. Normally the quote is kept as part
   * of the value. If the field has only white space before the quote, both the white space and the
   * quote are dropped.
   */
  private void handleEmbeddedQuote(byte[] data, int lineStart, int lineEnd, int i, int fieldStart) {
    if (hasThreeUtf16UnitsBefore(data, lineStart, i)
        && data[i - 1] != separator
        && i + 1 < lineEnd
        && data[i + 1] != separator) {
      if (fieldBytesUsed > fieldStart && isWhitespaceFrom(fieldStart)) {
        fieldBytesUsed = fieldStart;
      } else {
        fieldBytes[fieldBytesUsed++] = quote;
      }
    }
  }

  /**
   * Returns whether at least three Java chars (UTF-16 code units) of the line precede {@code
   * position}. This copies a rule of opencsv, which never treats a quote among the first three
   * chars of a line as part of a field's value.
   */
  private static boolean hasThreeUtf16UnitsBefore(byte[] data, int lineStart, int position) {
    int units = 0;
    for (int i = lineStart; i < position && units < 3; i++) {
      int b = data[i] & 0xff;
      units += b >= 0xf0 ? 2 : (b & 0xc0) != 0x80 ? 1 : 0;
    }
    return units > 2;
  }

  private boolean isWhitespaceFrom(int from) {
    for (int i = from; i < fieldBytesUsed; i++) {
      if (!Character.isWhitespace(fieldBytes[i])) {
        return false;
      }
    }
    return true;
  }
}
