package io.nyala.planner.parser.token;

/**
 * Reads the values of Hive's string literals:
 *
 * <ul>
 *   <li>Adjacent literals are joined: {@code 'it''s'} is read as {@code 'it'} and {@code 's'}, so
 *       its value is the three letters {@code its}.
 *   <li>The escape sequences are {@code \n \r \t \b \0 \Z}, {@code \'}, {@code \"}, {@code \\}, a
 *       backslash with three octal digits, and {@code \}{@code u} with four hexadecimal digits.
 *   <li>{@code \%} and {@code \_} keep their backslash, because LIKE needs the backslash to match a
 *       literal {@code %} or {@code _}.
 *   <li>Any other escaped character is kept without its backslash.
 * </ul>
 */
public final class StringEscapes {
  private StringEscapes() {}

  public static String unescape(String literal) {
    StringBuilder value = new StringBuilder(literal.length());
    int quote = -1;
    for (int i = 0; i < literal.length(); i++) {
      char c = literal.charAt(i);
      if (quote < 0) {
        if (c == '\'' || c == '"') {
          quote = c;
        }
      } else if (c == quote) {
        quote = -1;
      } else if (c == '\\' && i + 1 < literal.length()) {
        i = appendEscaped(literal, i, value);
      } else {
        value.append(c);
      }
    }
    return value.toString();
  }

  /**
   * Appends the value of the escape sequence at {@code backslashIndex} and returns the index of the
   * sequence's last character.
   */
  private static int appendEscaped(String text, int backslashIndex, StringBuilder value) {
    if (backslashIndex + 6 <= text.length() && text.charAt(backslashIndex + 1) == 'u') {
      int code = parseDigitsOrMinusOne(text, backslashIndex + 2, 4, 16);
      if (code >= 0) {
        value.append((char) code);
        return backslashIndex + 5;
      }
    }
    if (backslashIndex + 4 <= text.length()
        && text.charAt(backslashIndex + 1) >= '0'
        && text.charAt(backslashIndex + 1) <= '1') {
      int code = parseDigitsOrMinusOne(text, backslashIndex + 1, 3, 8);
      if (code >= 0) {
        value.append((char) code);
        return backslashIndex + 3;
      }
    }
    char c = text.charAt(backslashIndex + 1);
    switch (c) {
      case '0' -> value.append('\0');
      case 'n' -> value.append('\n');
      case 'r' -> value.append('\r');
      case 't' -> value.append('\t');
      case 'b' -> value.append('\b');
      case 'Z' -> value.append('\u001A');
      case '%' -> value.append("\\%");
      case '_' -> value.append("\\_");
      default -> value.append(c);
    }
    return backslashIndex + 1;
  }

  private static int parseDigitsOrMinusOne(String text, int from, int count, int radix) {
    int code = 0;
    for (int i = from; i < from + count; i++) {
      int digit = Character.digit(text.charAt(i), radix);
      if (digit < 0) {
        return -1;
      }
      code = code * radix + digit;
    }
    return code;
  }
}
