package io.nyala.storage.text;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;

/**
 * A cursor over a JSON document in a byte array. The cursor can skip a value without parsing the
 * value, so unneeded values cost little. One instance is reused for many documents. Not
 * thread-safe.
 */
final class JsonCursor {
  byte[] data = new byte[0];
  int position;
  int end;

  void reset(byte[] bytes, int from, int to) {
    data = bytes;
    position = from;
    end = to;
  }

  MalformedLineException malformedError(String problem) {
    return new MalformedLineException(position, problem);
  }

  /** Returns the next byte that is not white space, without moving past it. */
  byte peekNonWhitespace() {
    while (position < end) {
      byte b = data[position];
      if (b != ' ' && b != '\t' && b != '\n' && b != '\r') {
        return b;
      }
      position++;
    }
    throw malformedError("the JSON text ends too early");
  }

  /** Throws unless only white space remains. */
  void expectEnd() {
    for (; position < end; position++) {
      byte b = data[position];
      if (b != ' ' && b != '\t' && b != '\n' && b != '\r') {
        throw malformedError("more text follows the JSON object");
      }
    }
  }

  /** Skips white space and then the expected byte. Throws if a different byte follows. */
  void expect(char expected) {
    if (peekNonWhitespace() != expected) {
      throw malformedError("'" + expected + "' is missing in the JSON text");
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
      throw malformedError("',' or '" + close + "' is missing in the JSON text");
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
    while (position < end) {
      byte b = data[position++];
      if (b == '"') {
        return;
      }
      if (b == '\\') {
        position++;
      }
    }
    throw malformedError("a string in the JSON text is not terminated");
  }

  /** Moves past a value of any kind. */
  void skipValue() {
    switch (peekNonWhitespace()) {
      case '"' -> skipString();
      case '{', '[' -> skipObjectOrArray();
      default -> skipLiteral();
    }
  }

  private void skipObjectOrArray() {
    int depth = 0;
    do {
      byte b = peekNonWhitespace();
      if (b == '"') {
        skipString();
      } else {
        depth += b == '{' || b == '[' ? 1 : 0;
        depth -= b == '}' || b == ']' ? 1 : 0;
        position++;
      }
    } while (depth > 0);
  }

  /** Moves past a number, true, false or null. */
  void skipLiteral() {
    int from = position;
    while (position < end && isLiteralByte(data[position])) {
      position++;
    }
    byte first = from < position ? data[from] : 0;
    boolean isValidLiteral =
        first < 'A'
            ? isValidNumberSince(from)
            : literalEquals(from, "true")
                || literalEquals(from, "false")
                || literalEquals(from, "null");
    if (!isValidLiteral) {
      position = from;
      throw malformedError("invalid value in the JSON text");
    }
  }

  /**
   * Returns whether the bytes between {@code from} and the current position are a valid JSON
   * number.
   */
  private boolean isValidNumberSince(int from) {
    int at = from < position && data[from] == '-' ? from + 1 : from;
    int digitsEnd = endOfDigits(at);
    boolean valid = digitsEnd > at && (digitsEnd == at + 1 || data[at] != '0');
    at = digitsEnd;
    if (valid && at < position && data[at] == '.') {
      digitsEnd = endOfDigits(at + 1);
      valid = digitsEnd > at + 1;
      at = digitsEnd;
    }
    if (valid && at < position && (data[at] | 0x20) == 'e') {
      at++;
      at += at < position && (data[at] == '+' || data[at] == '-') ? 1 : 0;
      digitsEnd = endOfDigits(at);
      valid = digitsEnd > at;
      at = digitsEnd;
    }
    return valid && at == position;
  }

  /** Returns the position after a sequence of digits. */
  private int endOfDigits(int from) {
    int at = from;
    while (at < position && data[at] >= '0' && data[at] <= '9') {
      at++;
    }
    return at;
  }

  private static boolean isLiteralByte(byte b) {
    return b >= '0' && b <= '9'
        || b >= 'a' && b <= 'z'
        || b >= 'A' && b <= 'Z'
        || b == '-'
        || b == '+'
        || b == '.';
  }

  private boolean literalEquals(int from, String word) {
    if (position - from != word.length()) {
      return false;
    }
    for (int i = 0; i < word.length(); i++) {
      if (data[from + i] != word.charAt(i)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns whether the bytes between {@code from} and {@code to} contain a JSON escape sequence.
   */
  boolean hasEscapeSequences(int from, int to) {
    for (int i = from; i < to; i++) {
      if (data[i] == '\\') {
        return true;
      }
    }
    return false;
  }

  /** Returns the characters of a JSON string in UTF-8, with its escape sequences decoded. */
  byte[] unescape(int from, int to) {
    ByteArrayOutputStream out = new ByteArrayOutputStream(to - from);
    int i = from;
    while (i < to) {
      if (data[i] != '\\') {
        out.write(data[i++]);
        continue;
      }
      i++;
      switch (data[i]) {
        case '"', '\\', '/' -> out.write(data[i]);
        case 'b' -> out.write('\b');
        case 'f' -> out.write('\f');
        case 'n' -> out.write('\n');
        case 'r' -> out.write('\r');
        case 't' -> out.write('\t');
        case 'u' -> {
          StringBuilder units = new StringBuilder().append(parseUnicodeEscape(i + 1, to));
          i += 4;
          if (Character.isHighSurrogate(units.charAt(0))
              && i + 6 < to
              && data[i + 1] == '\\'
              && data[i + 2] == 'u') {
            units.append(parseUnicodeEscape(i + 3, to));
            i += 6;
          }
          out.writeBytes(units.toString().getBytes(StandardCharsets.UTF_8));
        }
        default -> {
          position = i;
          throw malformedError("invalid escape sequence in the JSON text");
        }
      }
      i++;
    }
    return out.toByteArray();
  }

  /** Parses the four hexadecimal digits of a Unicode escape into a UTF-16 code unit. */
  private char parseUnicodeEscape(int from, int to) {
    int value = 0;
    for (int i = from; i < from + 4; i++) {
      int digit = i < to ? Character.digit(data[i], 16) : -1;
      if (digit < 0) {
        position = from;
        throw malformedError("invalid escape sequence in the JSON text");
      }
      value = value << 4 | digit;
    }
    return (char) value;
  }
}
