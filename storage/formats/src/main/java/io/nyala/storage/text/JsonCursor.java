package io.nyala.storage.text;

import io.nyala.semantics.json.JsonTokens;
import io.nyala.semantics.value.ByteRange;
import io.nyala.semantics.value.BytesBuilder;
import java.util.Arrays;

/**
 * A cursor over a JSON document in a byte array. The cursor can skip a value without parsing the
 * value, so unneeded values cost little. One instance is reused for many documents. Not
 * thread-safe.
 */
final class JsonCursor {
  byte[] data = new byte[0];
  int position;
  int end;

  /** Whether the string that was skipped last has escape sequences. */
  boolean needsRewriting;

  /** Holds the result of {@link #unescape} until the next call. */
  private final BytesBuilder rewritten = new BytesBuilder();

  /** The positions of values that the cursor has skipped. */
  static final class ValueRanges {
    /** The position of each value's first byte; -1 if there is no value. */
    int[] starts;

    int[] ends;
    boolean[] needRewriting;

    ValueRanges(int size) {
      starts = new int[size];
      ends = new int[size];
      needRewriting = new boolean[size];
    }

    void grow() {
      starts = Arrays.copyOf(starts, 2 * starts.length);
      ends = Arrays.copyOf(ends, starts.length);
      needRewriting = Arrays.copyOf(needRewriting, starts.length);
    }
  }

  void reset(byte[] bytes, int from, int to) {
    data = bytes;
    position = from;
    end = to;
  }

  MalformedLineException malformedError(String problem) {
    return new MalformedLineException(position, problem);
  }

  private MalformedLineException missingError(String alternative, char expected) {
    return malformedError(alternative + "'" + expected + "' is missing in the JSON text");
  }

  /** Returns the next byte that is not white space, without moving past it. */
  byte peekNonWhitespace() {
    return position < end && data[position] > ' ' ? data[position] : skipWhitespace();
  }

  private byte skipWhitespace() {
    position = JsonTokens.skipWhitespace(data, position, end);
    if (position == end) {
      throw malformedError("the JSON text ends too early");
    }
    return data[position];
  }

  /** Throws unless only white space remains. */
  void expectEnd() {
    position = JsonTokens.skipWhitespace(data, position, end);
    if (position < end) {
      throw malformedError("more text follows the JSON object");
    }
  }

  /** Skips white space and then the expected byte. Throws if a different byte follows. */
  void expect(char expected) {
    if (peekNonWhitespace() != expected) {
      throw missingError("", expected);
    }
    position++;
  }

  /**
   * Consumes the token after a member of an object or array. Returns true for a comma, and false
   * for the closing bracket.
   */
  boolean consumeCommaOrClose(char close) {
    byte b = peekNonWhitespace();
    if (b != ',' && b != close) {
      throw missingError("',' or ", close);
    }
    position++;
    return b == ',';
  }

  /**
   * Moves past an opening bracket. If the object or array is empty, also moves past the closing
   * bracket and returns false.
   */
  boolean enterObjectOrArray(char open, char close) {
    expect(open);
    if (peekNonWhitespace() != close) {
      return true;
    }
    position++;
    return false;
  }

  /** Moves past a string. The new position is just after the closing quote. */
  void skipString() {
    expect('"');
    position = stringEnd(position);
  }

  /** Returns the position after the closing quote of the string whose content begins here. */
  private int stringEnd(int from) {
    needsRewriting = false;
    int at = from;
    while (at < end) {
      at = JsonTokens.findQuoteOrBackslash(data, at, end);
      if (at < end && data[at] == '"') {
        return at + 1;
      }
      needsRewriting = true;
      at += 2;
    }
    position = end;
    throw malformedError("a string in the JSON text is not terminated");
  }

  /** Moves past a value of any kind, and returns the position of its first byte. */
  int skipValue() {
    byte first = peekNonWhitespace();
    int from = position;
    if (first == '"') {
      position = stringEnd(from + 1);
    } else if (first == '{' || first == '[') {
      skipObjectOrArray();
    } else {
      skipLiteral();
    }
    return from;
  }

  /** Moves past a value of any kind, and records it at an index of {@code values}. */
  void skipValue(ValueRanges values, int index) {
    values.starts[index] = skipValue();
    values.ends[index] = position;
    values.needRewriting[index] = needsRewriting;
  }

  private void skipObjectOrArray() {
    byte[] bytes = data;
    int depth = 0;
    for (int at = position; at < end; ) {
      byte b = bytes[at++];
      if (b == '"') {
        at = stringEnd(at);
      } else if ((b | 0x20) == '{') {
        depth++;
      } else if ((b | 0x20) == '}' && --depth == 0) {
        position = at;
        return;
      }
    }
    position = end;
    throw malformedError("the JSON text ends too early");
  }

  /** Moves past a number, true, false or null. */
  private void skipLiteral() {
    int at = JsonTokens.literalEnd(data, position, end);
    if (at == JsonTokens.INVALID || at < end && data[at] != ',' && isLiteralByte(data[at])) {
      throw malformedError("invalid value in the JSON text");
    }
    position = at;
  }

  private static boolean isLiteralByte(byte b) {
    return b >= '0' && b <= '9'
        || b >= 'a' && b <= 'z'
        || b >= 'A' && b <= 'Z'
        || b == '-'
        || b == '+'
        || b == '.';
  }

  /** Replaces the content of a JSON string by a copy whose escape sequences are decoded. */
  void unescape(ByteRange text) {
    int to = text.start + text.length;
    rewritten.reset();
    int at = text.start;
    while (at < to) {
      if (data[at] != '\\') {
        int backslash = JsonTokens.findQuoteOrBackslash(data, at, to);
        rewritten.append(data, at, backslash - at);
        at = backslash;
      } else if (data[at + 1] == 'u') {
        at = unescapeUnicode(at, to);
      } else {
        int character = JsonTokens.escapedCharacter(data[at + 1]);
        if (character == JsonTokens.INVALID) {
          position = at + 1;
          throw malformedError("invalid escape sequence in the JSON text");
        }
        rewritten.append((byte) character);
        at += 2;
      }
    }
    text.set(rewritten.array(), 0, rewritten.size());
  }

  /**
   * Decodes a Unicode escape, or two if the first is a high surrogate, and returns the position
   * after them. An unpaired surrogate becomes a question mark.
   */
  private int unescapeUnicode(int from, int to) {
    char unit = parseUnicodeEscape(from + 2, to);
    int at = from + 6;
    if (Character.isHighSurrogate(unit) && at + 5 < to && data[at] == '\\' && data[at + 1] == 'u') {
      char high = unit;
      unit = parseUnicodeEscape(at + 2, to);
      at += 6;
      if (Character.isLowSurrogate(unit)) {
        rewritten.appendCodePoint(Character.toCodePoint(high, unit));
        return at;
      }
      rewritten.append((byte) '?');
    }
    rewritten.appendCodePoint(Character.isSurrogate(unit) ? '?' : unit);
    return at;
  }

  /** Parses the four hexadecimal digits of a Unicode escape into a UTF-16 code unit. */
  private char parseUnicodeEscape(int from, int to) {
    int value = 0;
    for (int i = from; i < from + 4; i++) {
      int digit = i < to ? JsonTokens.hexDigit(data[i]) : -1;
      if (digit < 0) {
        position = from;
        throw malformedError("invalid escape sequence in the JSON text");
      }
      value = value << 4 | digit;
    }
    return (char) value;
  }
}
