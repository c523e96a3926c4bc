package io.nyala.semantics.kernel;

import io.nyala.semantics.EvaluationContext;
import io.nyala.semantics.value.ByteRange;
import io.nyala.semantics.value.ByteSearch;
import io.nyala.semantics.value.BytesBuilder;
import io.nyala.semantics.value.Utf8;
import java.util.Arrays;
import java.util.Locale;

/** Implements the SQL functions upper, lower and initcap. */
public final class LetterCaseKernels {
  /**
   * Maximum number of characters that {@link #changeCaseOfString} passes to one call of the JDK's
   * {@code toUpperCase} or {@code toLowerCase}.
   */
  private static final int MAX_CASE_CONVERSION_LENGTH = 1024;

  private static final long EACH_BYTE = 0x0101010101010101L;
  private static final long HIGH_BITS = EACH_BYTE << 7;

  private LetterCaseKernels() {}

  public static void upper(ByteRange text, EvaluationContext context, BytesBuilder result) {
    changeCase(text, true, context, result);
  }

  public static void lower(ByteRange text, EvaluationContext context, BytesBuilder result) {
    changeCase(text, false, context, result);
  }

  private static void changeCase(
      ByteRange text, boolean upper, EvaluationContext context, BytesBuilder result) {
    if (text.length > MAX_CASE_CONVERSION_LENGTH) {
      context.cancellation().check();
    }
    int start = result.size();
    int end = text.start + text.length;
    for (int i = text.start; i < end; ) {
      if (text.data[i] >= 0) {
        i = appendAscii(text.data, i, end, upper ? 'a' : 'A', result);
        continue;
      }
      int c = Utf8.decode(text.data, i, end);
      if (c < 0 || (upper ? hasSpecialUpperCase(c) : c == 'İ' || c == 'Σ')) {
        result.truncate(start);
        changeCaseOfString(text.toString(), upper, context, result);
        return;
      }
      if (upper && c == 'ß') {
        result.append((byte) 'S');
        result.append((byte) 'S');
      } else {
        result.appendCodePoint(upper ? Character.toUpperCase(c) : Character.toLowerCase(c));
      }
      i += Utf8.encodedLength(c);
    }
  }

  /**
   * Copies bytes up to the first byte outside ASCII, and returns the index of that byte. Changes
   * the case of the 26 letters from {@code firstLetter} on, eight bytes at a time.
   */
  private static int appendAscii(
      byte[] data, int from, int end, char firstLetter, BytesBuilder result) {
    byte[] target = result.reserve(end - from + Long.BYTES);
    int distance = result.size() - from;
    // The sum of a byte and such a bound has its high bit set if the byte has reached the bound.
    long lowerBounds = (0x80 - firstLetter) * EACH_BYTE;
    long upperBounds = lowerBounds - 26 * EACH_BYTE;
    int stop = end;
    for (int i = from; i < end; i += Long.BYTES) {
      long word = ByteSearch.wordAt(data, i);
      long letters = (word + lowerBounds) & ~(word + upperBounds) & HIGH_BITS;
      Utf8.writeWord(target, i + distance, word ^ letters >>> 2);
      if ((word & HIGH_BITS) != 0) {
        stop = Math.min(end, i + (Long.numberOfTrailingZeros(word & HIGH_BITS) >>> 3));
        break;
      }
    }
    result.advance(stop - from);
    return stop;
  }

  /** Returns whether the upper case of a character other than ß may have several characters. */
  private static boolean hasSpecialUpperCase(int c) {
    return c < 0x1E96
        ? c == 0x149 || c == 0x1F0 || c == 0x390 || c == 0x3B0 || c == 0x587
        : c <= 0x1E9A || c >= 0x1F50 && c <= 0x1FFC || c >= 0xFB00 && c <= 0xFB17;
  }

  /**
   * Converts a string to upper or lower case. The string is converted in short pieces, because the
   * JDK's conversion takes quadratic time for a long string with many special letters, such as the
   * German ß or the Greek Σ. The lower-case form of Σ depends on whether the letter ends a word. A
   * word must therefore not be split, so each piece ends after a space where possible.
   */
  private static void changeCaseOfString(
      String text, boolean upper, EvaluationContext context, BytesBuilder result) {
    for (int from = 0; from < text.length(); ) {
      String piece =
          text.substring(from, Math.min(text.length(), from + MAX_CASE_CONVERSION_LENGTH));
      if (from + piece.length() < text.length()) {
        context.cancellation().check();
        int space = piece.lastIndexOf(' ');
        if (space >= 0) {
          piece = piece.substring(0, space + 1);
        } else if (Character.isHighSurrogate(piece.charAt(MAX_CASE_CONVERSION_LENGTH - 1))) {
          piece = piece.substring(0, MAX_CASE_CONVERSION_LENGTH - 1);
        }
      }
      result.append(upper ? piece.toUpperCase(Locale.ROOT) : piece.toLowerCase(Locale.ROOT));
      from += piece.length();
    }
  }

  /**
   * Converts the first letter of each word to upper case and all others to lower case. Words are
   * separated by the white space of ASCII.
   */
  public static void initcap(ByteRange text, EvaluationContext context, BytesBuilder result) {
    int start = result.size();
    lower(text, context, result);
    boolean first = true;
    for (int i = start; i < result.size(); i++) {
      byte b = result.array()[i];
      if (first && b < 0) {
        capitalizeFrom(i, result);
        return;
      }
      if (first && b >= 'a' && b <= 'z') {
        result.array()[i] = (byte) (b ^ 0x20);
      }
      first = isSpace(b);
    }
  }

  /** Capitalizes the words from a byte on, where a capital may have another length in UTF-8. */
  private static void capitalizeFrom(int start, BytesBuilder result) {
    byte[] rest = Arrays.copyOfRange(result.array(), start, result.size());
    result.truncate(start);
    for (int i = 0; i < rest.length; ) {
      int c = Utf8.decode(rest, i, rest.length);
      result.appendCodePoint(i == 0 || isSpace(rest[i - 1]) ? Character.toTitleCase(c) : c);
      i += Utf8.encodedLength(c);
    }
  }

  private static boolean isSpace(byte b) {
    return b <= ' ' && Character.isWhitespace(b);
  }
}
