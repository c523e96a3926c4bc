package io.nyala.semantics.json;

import io.nyala.semantics.value.ByteRange;
import io.nyala.semantics.value.BytesBuilder;
import java.nio.charset.StandardCharsets;

/**
 * Decodes the contents of JSON strings for the SQL functions. Bytes that are not valid UTF-8 become
 * U+FFFD, as in a Java String. Not thread-safe.
 */
final class JsonStrings {
  private final BytesBuilder decoded = new BytesBuilder();

  /**
   * Reads the escape sequence whose backslash is at {@code at}. Returns the position after it times
   * 65,536 plus its UTF-16 code unit, or {@link JsonTokens#INVALID}. As in Hive, a backslash before
   * an unknown character is dropped.
   */
  static long readEscape(byte[] data, int at, int end) {
    if (at + 1 == end) {
      return JsonTokens.INVALID;
    }
    if (data[at + 1] != 'u') {
      int character = JsonTokens.escapedCharacter(data[at + 1]);
      return (at + 2L) << 16 | (character < 0 ? data[at + 1] & 0xff : character);
    }
    int next = at + 2;
    int unit = 0;
    for (int i = 0; i < 4; i++) {
      int digit = next < end ? JsonTokens.hexDigit(data[next]) : JsonTokens.INVALID;
      if (digit < 0 && next < end && data[next] < 0) {
        // The digits of other scripts count too.
        char c = new String(data, next, Math.min(3, end - next), StandardCharsets.UTF_8).charAt(0);
        digit = Character.digit(c, 16);
        next += c < 0x800 ? 1 : 2;
      }
      if (digit < 0) {
        return JsonTokens.INVALID;
      }
      unit = unit << 4 | digit;
      next++;
    }
    return (long) next << 16 | unit;
  }

  /**
   * Replaces the content of a valid JSON string by its characters. The result is valid until the
   * next call.
   *
   * @param keepsSurrogates whether an unpaired surrogate is encoded like a character, so that
   *     different names stay different; otherwise it becomes a question mark
   */
  void decode(ByteRange text, boolean hasEscapes, boolean keepsSurrogates) {
    JsonTokens.replaceInvalidBytes(text);
    if (hasEscapes) {
      unescape(text.data, text.start, text.start + text.length, keepsSurrogates);
      text.set(decoded.array(), 0, decoded.size());
    }
  }

  private void unescape(byte[] data, int from, int end, boolean keepsSurrogates) {
    decoded.reset();
    int at = from;
    while (at < end) {
      if (data[at] != '\\') {
        int backslash = JsonTokens.findQuoteOrBackslash(data, at, end);
        decoded.append(data, at, backslash - at);
        at = backslash;
        continue;
      }
      if (data[at + 1] < 0) {
        at++;
        continue;
      }
      long escape = readEscape(data, at, end);
      char unit = (char) escape;
      at = (int) (escape >>> 16);
      int codePoint = Character.isSurrogate(unit) && !keepsSurrogates ? '?' : unit;
      if (Character.isHighSurrogate(unit) && at < end && data[at] == '\\') {
        long low = readEscape(data, at, end);
        if (Character.isLowSurrogate((char) low)) {
          codePoint = Character.toCodePoint(unit, (char) low);
          at = (int) (low >>> 16);
        }
      }
      decoded.appendCodePoint(codePoint);
    }
  }
}
