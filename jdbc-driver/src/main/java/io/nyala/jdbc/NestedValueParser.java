package io.nyala.jdbc;

import java.math.BigDecimal;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Parses the text that the server sends for ARRAY, MAP and STRUCT values, such as {@code [1,2]},
 * {@code {"a":1}}, {@code {1:[true,null]}}. The parser returns these Java values:
 *
 * <ul>
 *   <li>a list for an array
 *   <li>an insertion-ordered map for a map or struct
 *   <li>Long for an integer whose text has at most 18 characters
 *   <li>Double for NaN, Infinity and negative zero
 *   <li>BigDecimal for any other number
 *   <li>Boolean for {@code true} and {@code false}
 *   <li>null for {@code null}
 *   <li>String for any other value
 * </ul>
 */
@SuppressWarnings("StatementSwitchToExpressionSwitch") // the driver supports Java 11
final class NestedValueParser {
  private static final int MAX_DEPTH = 1000;

  private final String text;
  private int position;
  private int depth;

  private NestedValueParser(String text) {
    this.text = text;
  }

  static Object parse(String text) throws SQLException {
    NestedValueParser parser = new NestedValueParser(text);
    Object value = parser.readValue("");
    if (parser.position != text.length()) {
      throw parser.malformedValueError();
    }
    return value;
  }

  private SQLException malformedValueError() {
    return new SQLException(
        "Cannot parse the value as an ARRAY, MAP or STRUCT: the error is at character " + position,
        "22018");
  }

  private char peek() throws SQLException {
    if (position >= text.length()) {
      throw malformedValueError();
    }
    return text.charAt(position);
  }

  /**
   * @param terminators characters that end an unquoted value
   */
  private Object readValue(String terminators) throws SQLException {
    if (++depth > MAX_DEPTH) {
      throw malformedValueError();
    }
    Object value;
    switch (peek()) {
      case '[':
        value = readArray();
        break;
      case '{':
        value = readMap();
        break;
      case '"':
        value = readString();
        break;
      default:
        value = readUnquoted(terminators);
    }
    depth--;
    return value;
  }

  private List<Object> readArray() throws SQLException {
    List<Object> elements = new ArrayList<>();
    position++;
    if (peek() == ']') {
      position++;
      return elements;
    }
    do {
      elements.add(readValue(",]"));
    } while (readSeparator(']'));
    return elements;
  }

  private Map<Object, Object> readMap() throws SQLException {
    Map<Object, Object> entries = new LinkedHashMap<>();
    position++;
    if (peek() == '}') {
      position++;
      return entries;
    }
    do {
      Object key = readValue(":");
      if (peek() != ':') {
        throw malformedValueError();
      }
      position++;
      entries.put(key, readValue(",}"));
    } while (readSeparator('}'));
    return entries;
  }

  /** Reads a comma or {@code closingBracket}. Returns whether another element follows. */
  private boolean readSeparator(char closingBracket) throws SQLException {
    char separator = peek();
    if (separator != ',' && separator != closingBracket) {
      throw malformedValueError();
    }
    position++;
    return separator == ',';
  }

  private String readString() throws SQLException {
    StringBuilder value = new StringBuilder();
    position++;
    for (char c = peek(); c != '"'; c = peek()) {
      position++;
      if (c == '\\') {
        c = peek();
        position++;
        c = unescape(c);
      }
      value.append(c);
    }
    position++;
    return value.toString();
  }

  private char unescape(char letter) throws SQLException {
    switch (letter) {
      case 'b':
        return '\b';
      case 'f':
        return '\f';
      case 'n':
        return '\n';
      case 'r':
        return '\r';
      case 't':
        return '\t';
      case 'u':
        if (position + 4 > text.length()) {
          throw malformedValueError();
        }
        position += 4;
        try {
          return (char) Integer.parseInt(text.substring(position - 4, position), 16);
        } catch (NumberFormatException e) {
          throw malformedValueError();
        }
      default:
        return letter;
    }
  }

  /** Parses a value without quotes: NULL, a boolean, a number, an interval or BINARY. */
  private Object readUnquoted(String terminators) {
    int start = position;
    while (position < text.length() && terminators.indexOf(text.charAt(position)) < 0) {
      position++;
    }
    String word = text.substring(start, position);
    switch (word) {
      case "null":
        return null;
      case "true":
        return true;
      case "false":
        return false;
      case "NaN":
      case "Infinity":
      case "-Infinity":
      case "-0.0":
        return Double.valueOf(word);
      default:
        return toNumberOrString(word);
    }
  }

  private static Object toNumberOrString(String word) {
    try {
      BigDecimal number = new BigDecimal(word);
      boolean isInteger = word.chars().allMatch(c -> c == '-' || c >= '0' && c <= '9');
      return isInteger && word.length() < 19 ? (Object) number.longValueExact() : number;
    } catch (NumberFormatException e) {
      return word;
    }
  }
}
