package io.nyala.semantics.json;

import io.nyala.semantics.cast.DoubleText;
import io.nyala.semantics.value.ByteRange;
import io.nyala.semantics.value.ByteSearch;
import io.nyala.semantics.value.Utf8;
import java.nio.charset.StandardCharsets;

/**
 * Recognizes the tokens of JSON (RFC 8259) in UTF-8 bytes, for the SQL functions and for the
 * readers of JSON files. A method looks only at the bytes before {@code end}.
 */
public final class JsonTokens {
  /** The result for a token that is not valid. */
  public static final int INVALID = -1;

  /** The largest number of digits that a double preserves for every decimal number. */
  private static final int MAX_EXACT_DIGITS = 15;

  private static final long TRUE = word("true");
  private static final long FALSE = word("false");
  private static final long NULL = word("null");

  private JsonTokens() {}

  private static long word(String text) {
    return ByteSearch.wordAt(text.getBytes(StandardCharsets.US_ASCII), 0);
  }

  /** Returns the position of the first byte that is not white space, or {@code end}. */
  public static int skipWhitespace(byte[] data, int from, int end) {
    int at = from;
    while (at < end && data[at] <= ' ' && isWhitespace(data[at])) {
      at++;
    }
    return at;
  }

  private static boolean isWhitespace(byte b) {
    return b == ' ' || b == '\n' || b == '\r' || b == '\t';
  }

  /** Returns the position of the next quote or backslash, or {@code end}. */
  public static int findQuoteOrBackslash(byte[] data, int from, int end) {
    return ByteSearch.indexOfAny(data, from, end, (byte) '"', (byte) '\\');
  }

  /**
   * Returns the position after the number, true, false or null that begins at {@code from}, or
   * {@link #INVALID}. The caller checks the byte that follows.
   */
  public static int literalEnd(byte[] data, int from, int end) {
    if (data[from] <= '9') {
      return numberEnd(data, from, end);
    }
    long word = ByteSearch.wordAt(data, from);
    if ((int) word == TRUE || (int) word == NULL) {
      return end - from >= 4 ? from + 4 : INVALID;
    }
    return (word & 0xff_ffff_ffffL) == FALSE && end - from >= 5 ? from + 5 : INVALID;
  }

  /** Returns the position after the number that starts at {@code from}, or {@link #INVALID}. */
  public static int numberEnd(byte[] data, int from, int end) {
    int first = data[from] == '-' ? from + 1 : from;
    int at = digitsEnd(data, first, end);
    if (at == first || data[first] == '0' && at > first + 1) {
      return INVALID;
    }
    if (at < end && data[at] == '.') {
      first = at + 1;
      at = digitsEnd(data, first, end);
    }
    if (at > first && at < end && (data[at] | 0x20) == 'e') {
      first = at + 1 < end && (data[at + 1] == '+' || data[at + 1] == '-') ? at + 2 : at + 1;
      at = digitsEnd(data, first, end);
    }
    return at == first ? INVALID : at;
  }

  /** Returns the position after the digits that start at {@code from}. */
  public static int digitsEnd(byte[] data, int from, int end) {
    int at = from;
    while (at < end && (char) (data[at] - '0') <= 9) {
      at++;
    }
    return at;
  }

  /** Returns whether a valid number has neither a fraction nor an exponent. */
  public static boolean isInteger(byte[] data, int from, int end) {
    return digitsEnd(data, from + 1, end) == end;
  }

  /** Replaces a valid number that is not an integer by the text that Java prints for its double. */
  public static void printAsDouble(ByteRange number) {
    int end = printedDoubleEnd(number.data, number.start, number.start + number.length);
    if (end == INVALID) {
      byte[] text =
          DoubleText.format(Double.parseDouble(number.toString()), false)
              .getBytes(StandardCharsets.US_ASCII);
      number.set(text, 0, text.length);
    } else {
      number.length = end - number.start;
    }
  }

  /**
   * Finds out whether {@link Double#toString} prints a valid number as it is written, apart from
   * trailing zeros. Returns the position where that text ends, or {@link #INVALID} if the number
   * must be converted to a double first. The number must not be an integer.
   */
  private static int printedDoubleEnd(byte[] data, int from, int end) {
    int first = data[from] == '-' ? from + 1 : from;
    int point = digitsEnd(data, first, end);
    if (point - first > 7 || data[point] != '.' || digitsEnd(data, point + 1, end) < end) {
      return INVALID;
    }
    int last = end;
    while (last > point + 2 && data[last - 1] == '0') {
      last--;
    }
    // Numbers below 0.001 are printed with an exponent, as are those from 10,000,000 on.
    boolean isTiny =
        data[first] == '0'
            && last > point + 4
            && data[point + 1] == '0'
            && data[point + 2] == '0'
            && data[point + 3] == '0';
    return isTiny || last - first - 1 > MAX_EXACT_DIGITS ? INVALID : last;
  }

  /** Returns the character for which a backslash and {@code b} stand, or {@link #INVALID}. */
  public static int escapedCharacter(byte b) {
    return switch (b) {
      case '"', '\\', '/' -> b;
      case 'b' -> '\b';
      case 'f' -> '\f';
      case 'n' -> '\n';
      case 'r' -> '\r';
      case 't' -> '\t';
      default -> INVALID;
    };
  }

  /** Returns the value of an ASCII hexadecimal digit, or {@link #INVALID}. */
  public static int hexDigit(byte b) {
    if ((char) (b - '0') <= 9) {
      return b - '0';
    }
    return (char) ((b | 0x20) - 'a') <= 5 ? (b | 0x20) - 'a' + 10 : INVALID;
  }

  /** Replaces bytes that are not valid UTF-8 by U+FFFD, as the decoding to a String does. */
  public static void replaceInvalidBytes(ByteRange text) {
    int end = text.start + text.length;
    if (ByteSearch.indexOfNonAscii(text.data, text.start, end) < end
        && !Utf8.isWellFormed(text.data, text.start, end)) {
      byte[] repaired = text.toString().getBytes(StandardCharsets.UTF_8);
      text.set(repaired, 0, repaired.length);
    }
  }
}
