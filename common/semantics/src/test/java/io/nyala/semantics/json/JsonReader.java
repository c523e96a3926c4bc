package io.nyala.semantics.json;

import io.nyala.semantics.value.BytesBuilder;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Parses one JSON value (RFC 8259). The result is a Map, List, String, Boolean, Long, BigInteger,
 * Double or null. A Map keeps the order of the object's members. As in Hive, strings may contain
 * control characters, the last value wins if a key is repeated, and text after the value is
 * ignored. Use an instance for one text only.
 */
final class JsonReader {
  /** Maximum number of digits of an integer. A text with a longer integer counts as malformed. */
  private static final int MAX_INTEGER_DIGITS = 10_000;

  /**
   * Maximum nesting depth. Deeper JSON counts as malformed, so that it cannot overflow the stack.
   */
  private static final int MAX_DEPTH = 1000;

  /**
   * Maximum number of values in a text. The limit bounds memory, because parsing creates a Java
   * object for each value.
   */
  private static final int MAX_VALUES = BytesBuilder.MAX_BYTES >> 5;

  private final String text;
  private int readPosition;
  private int nestingDepth;
  private int valueCount;

  private JsonReader(String text) {
    this.text = text;
  }

  /** Thrown if a text is not valid JSON. */
  static final class MalformedJsonException extends Exception {
    private static final long serialVersionUID = 1L;

    MalformedJsonException(int position) {
      // The exception has no stack trace, because it may be thrown for every row and stack traces
      // are slow to create.
      super("Invalid JSON at character " + position, null, false, false);
    }
  }

  /**
   * Parses a text.
   *
   * @throws MalformedJsonException if the text does not begin with a JSON value
   * @throws NyalaException BATCH_TOO_LARGE if the text has more than the maximum number of values
   */
  static @Nullable Object read(String text) throws MalformedJsonException {
    return new JsonReader(text).readValue();
  }

  private MalformedJsonException malformedJsonError() {
    return new MalformedJsonException(readPosition);
  }

  private char skipWhitespaceAndPeek() throws MalformedJsonException {
    while (readPosition < text.length()) {
      char c = text.charAt(readPosition);
      if (c != ' ' && c != '\n' && c != '\r' && c != '\t') {
        return c;
      }
      readPosition++;
    }
    throw malformedJsonError();
  }

  private @Nullable Object readValue() throws MalformedJsonException {
    if (++valueCount > MAX_VALUES) {
      throw new NyalaException(
          ErrorCode.BATCH_TOO_LARGE,
          "Cannot parse a JSON text that has more than "
              + MAX_VALUES
              + " values. Split the text into smaller texts first");
    }
    char c = skipWhitespaceAndPeek();
    return switch (c) {
      case '{' -> readObject();
      case '[' -> readArray();
      case '"' -> readString();
      case 't' -> readKeyword("true", true);
      case 'f' -> readKeyword("false", false);
      case 'n' -> readKeyword("null", null);
      default -> readNumber();
    };
  }

  private @Nullable Object readKeyword(String word, @Nullable Object value)
      throws MalformedJsonException {
    if (!text.startsWith(word, readPosition)) {
      throw malformedJsonError();
    }
    readPosition += word.length();
    if (readPosition < text.length() && Character.isJavaIdentifierPart(text.charAt(readPosition))) {
      throw malformedJsonError();
    }
    return value;
  }

  private void enterObjectOrArray() throws MalformedJsonException {
    readPosition++;
    if (++nestingDepth > MAX_DEPTH) {
      throw malformedJsonError();
    }
  }

  private Map<String, @Nullable Object> readObject() throws MalformedJsonException {
    enterObjectOrArray();
    Map<String, @Nullable Object> members = new LinkedHashMap<>();
    if (skipWhitespaceAndPeek() == '}') {
      readPosition++;
      nestingDepth--;
      return members;
    }
    while (true) {
      if (skipWhitespaceAndPeek() != '"') {
        throw malformedJsonError();
      }
      String key = readString();
      if (skipWhitespaceAndPeek() != ':') {
        throw malformedJsonError();
      }
      readPosition++;
      members.put(key, readValue());
      if (readCommaOrEnd('}')) {
        return members;
      }
    }
  }

  private List<@Nullable Object> readArray() throws MalformedJsonException {
    enterObjectOrArray();
    List<@Nullable Object> elements = new ArrayList<>();
    if (skipWhitespaceAndPeek() == ']') {
      readPosition++;
      nestingDepth--;
      return elements;
    }
    while (true) {
      elements.add(readValue());
      if (readCommaOrEnd(']')) {
        return elements;
      }
    }
  }

  /**
   * Reads a comma or {@code end}, the closing bracket of the current object or array. Returns true
   * if the character was the closing bracket.
   */
  private boolean readCommaOrEnd(char end) throws MalformedJsonException {
    char c = skipWhitespaceAndPeek();
    if (c != ',' && c != end) {
      throw malformedJsonError();
    }
    readPosition++;
    if (c == end) {
      nestingDepth--;
    }
    return c == end;
  }

  private String readString() throws MalformedJsonException {
    int start = ++readPosition;
    StringBuilder unescaped = null;
    for (; readPosition < text.length(); readPosition++) {
      char c = text.charAt(readPosition);
      if (c == '"') {
        String segment = text.substring(start, readPosition++);
        return unescaped == null ? segment : unescaped.append(segment).toString();
      }
      if (c == '\\') {
        if (unescaped == null) {
          unescaped = new StringBuilder();
        }
        unescaped.append(text, start, readPosition);
        readPosition++;
        unescaped.append(readEscape());
        start = readPosition + 1;
      }
    }
    throw malformedJsonError();
  }

  /**
   * Reads an escape sequence and returns its character. Afterwards, {@link #readPosition} points at
   * the last character of the sequence.
   */
  private char readEscape() throws MalformedJsonException {
    if (readPosition >= text.length()) {
      throw malformedJsonError();
    }
    char c = text.charAt(readPosition);
    return switch (c) {
      case 'b' -> '\b';
      case 'f' -> '\f';
      case 'n' -> '\n';
      case 'r' -> '\r';
      case 't' -> '\t';
      case 'u' -> {
        int code = 0;
        for (int i = 0; i < 4; i++) {
          readPosition++;
          int digit =
              readPosition < text.length() ? Character.digit(text.charAt(readPosition), 16) : -1;
          if (digit < 0) {
            throw malformedJsonError();
          }
          code = code << 4 | digit;
        }
        yield (char) code;
      }
      default -> c;
    };
  }

  private Number readNumber() throws MalformedJsonException {
    int start = readPosition;
    if (text.charAt(readPosition) == '-') {
      readPosition++;
    }
    int digitsFrom = readPosition;
    readDigits();
    boolean leadingZero = text.charAt(digitsFrom) == '0' && readPosition - digitsFrom > 1;
    boolean isInteger = true;
    if (readPosition < text.length() && text.charAt(readPosition) == '.') {
      readPosition++;
      readDigits();
      isInteger = false;
    }
    if (readPosition < text.length() && (text.charAt(readPosition) | 0x20) == 'e') {
      readPosition++;
      if (readPosition < text.length()
          && (text.charAt(readPosition) == '+' || text.charAt(readPosition) == '-')) {
        readPosition++;
      }
      readDigits();
      isInteger = false;
    }
    if (leadingZero
        || readPosition < text.length()
            && Character.isJavaIdentifierPart(text.charAt(readPosition))) {
      throw malformedJsonError();
    }
    String number = text.substring(start, readPosition);
    if (!isInteger) {
      return Double.valueOf(number);
    }
    if (number.length() > MAX_INTEGER_DIGITS) {
      // Reject very long integers, because parsing takes time proportional to the square of their
      // length.
      throw malformedJsonError();
    }
    return number.length() < 19 ? (Number) Long.valueOf(number) : new BigInteger(number);
  }

  private void readDigits() throws MalformedJsonException {
    int from = readPosition;
    while (readPosition < text.length()
        && text.charAt(readPosition) >= '0'
        && text.charAt(readPosition) <= '9') {
      readPosition++;
    }
    if (readPosition == from) {
      throw malformedJsonError();
    }
  }
}
