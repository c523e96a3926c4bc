package io.nyala.semantics.kernel;

import io.nyala.semantics.EvaluationContext;
import io.nyala.semantics.function.NullAware;
import io.nyala.semantics.value.ByteRange;
import io.nyala.semantics.value.ByteSearch;
import io.nyala.semantics.value.BytesBuilder;
import io.nyala.semantics.value.NullFlag;
import io.nyala.semantics.value.Utf8;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.nio.charset.StandardCharsets;

/**
 * Implements the SQL string functions on UTF-8 bytes. Positions and lengths count characters (code
 * points); positions start at 1.
 */
public final class StringKernels {
  private static final ByteRange SPACE = ByteRange.ofLiteral(new byte[] {' '});

  /**
   * Maximum length of a result; longer results become NULL. The limit counts characters for lpad
   * and rpad, and bytes for repeat and space.
   */
  private static final int MAX_RESULT_LENGTH = 1 << 28;

  /**
   * Maximum combined size in bytes of the two arguments of levenshtein (edit distance). The
   * computation takes time proportional to the product of their lengths.
   */
  private static final int MAX_LEVENSHTEIN_BYTES = 1 << 20;

  private StringKernels() {}

  public static void concat(ByteRange[] parts, BytesBuilder result) {
    for (ByteRange part : parts) {
      result.append(part);
    }
  }

  /**
   * Concatenates strings with the first argument as separator. NULLs among the other arguments are
   * left out.
   */
  @NullAware
  public static void concatWs(
      ByteRange[] parts, boolean[] isNull, BytesBuilder result, NullFlag nullFlag) {
    if (isNull[0]) {
      nullFlag.isNull = true;
      return;
    }
    boolean first = true;
    for (int i = 1; i < parts.length; i++) {
      if (!isNull[i]) {
        if (!first) {
          result.append(parts[0]);
        }
        result.append(parts[i]);
        first = false;
      }
    }
  }

  public static void substr(ByteRange text, long position, ByteRange result) {
    substr(text, position, Integer.MAX_VALUE, result);
  }

  /**
   * Returns up to {@code length} characters of a text, starting at {@code position}. Position 0 is
   * treated as position 1, and a negative position counts from the end. A position outside the text
   * gives an empty text.
   */
  public static void substr(ByteRange text, long position, long length, ByteRange result) {
    if (length <= 0) {
      result.setEmpty();
      return;
    }
    long skippedCount = position > 0 ? position - 1 : 0;
    if (position < 0) {
      long characters = Utf8.countCharacters(text);
      if (position < -characters) {
        result.setEmpty();
        return;
      }
      skippedCount = characters + position;
    }
    int from = Utf8.skipCharacters(text, 0, skippedCount);
    int to = Utf8.skipCharacters(text, from, length);
    result.set(text.data, text.start + from, to - from);
  }

  /**
   * Implements {@code substr} for a binary value. The position counts bytes instead of characters.
   */
  public static void substrBinary(ByteRange bytes, long position, ByteRange result) {
    substrBinary(bytes, position, Integer.MAX_VALUE, result);
  }

  public static void substrBinary(ByteRange bytes, long position, long length, ByteRange result) {
    long skippedCount = position > 0 ? position - 1 : position < 0 ? bytes.length + position : 0;
    if (length <= 0 || skippedCount < 0 || skippedCount >= bytes.length) {
      result.setEmpty();
      return;
    }
    result.set(
        bytes.data,
        bytes.start + (int) skippedCount,
        (int) Math.min(length, bytes.length - skippedCount));
  }

  private static boolean isCharacterInSet(
      ByteRange text, int from, int to, ByteRange candidateCharacters) {
    for (int i = 0; i < candidateCharacters.length; ) {
      int next = Utf8.skipCharacters(candidateCharacters, i, 1);
      if (next - i == to - from) {
        int k = 0;
        while (k < to - from && text.at(from + k) == candidateCharacters.at(i + k)) {
          k++;
        }
        if (k == to - from) {
          return true;
        }
      }
      i = next;
    }
    return false;
  }

  private static int startAfterTrimming(
      ByteRange text, ByteRange candidateCharacters, EvaluationContext context) {
    int from = 0;
    while (from < text.length) {
      int next = Utf8.skipCharacters(text, from, 1);
      context.cancellation().check();
      if (!isCharacterInSet(text, from, next, candidateCharacters)) {
        break;
      }
      from = next;
    }
    return from;
  }

  private static int endAfterTrimming(
      ByteRange text, int from, ByteRange candidateCharacters, EvaluationContext context) {
    int to = text.length;
    while (to > from) {
      int previous = to - 1;
      while (previous > from && Utf8.isContinuationByte(text.at(previous))) {
        previous--;
      }
      context.cancellation().check();
      if (!isCharacterInSet(text, previous, to, candidateCharacters)) {
        break;
      }
      to = previous;
    }
    return to;
  }

  private static void setResultToSlice(ByteRange text, int from, int to, ByteRange result) {
    result.set(text.data, text.start + from, to - from);
  }

  public static void trim(
      ByteRange text, ByteRange candidateCharacters, EvaluationContext context, ByteRange result) {
    int from = startAfterTrimming(text, candidateCharacters, context);
    setResultToSlice(
        text, from, endAfterTrimming(text, from, candidateCharacters, context), result);
  }

  public static void ltrim(
      ByteRange text, ByteRange candidateCharacters, EvaluationContext context, ByteRange result) {
    setResultToSlice(
        text, startAfterTrimming(text, candidateCharacters, context), text.length, result);
  }

  public static void rtrim(
      ByteRange text, ByteRange candidateCharacters, EvaluationContext context, ByteRange result) {
    setResultToSlice(text, 0, endAfterTrimming(text, 0, candidateCharacters, context), result);
  }

  private static int countLeadingSpaces(ByteRange text) {
    int i = 0;
    while (i < text.length && text.at(i) == ' ') {
      i++;
    }
    return i;
  }

  private static int endBeforeTrailingSpaces(ByteRange text, int from) {
    int i = text.length;
    while (i > from && text.at(i - 1) == ' ') {
      i--;
    }
    return i;
  }

  public static void trim(ByteRange text, ByteRange result) {
    int from = countLeadingSpaces(text);
    setResultToSlice(text, from, endBeforeTrailingSpaces(text, from), result);
  }

  public static void ltrim(ByteRange text, ByteRange result) {
    setResultToSlice(text, countLeadingSpaces(text), text.length, result);
  }

  public static void rtrim(ByteRange text, ByteRange result) {
    setResultToSlice(text, 0, endBeforeTrailingSpaces(text, 0), result);
  }

  public static long length(ByteRange text) {
    return Utf8.countCharacters(text);
  }

  public static long octetLength(ByteRange text) {
    return text.length;
  }

  public static long instr(ByteRange text, ByteRange part) {
    return text.length == 0 ? 0 : locate(part, text);
  }

  public static long instr(
      ByteRange text, ByteRange part, long position, EvaluationContext context) {
    return instr(text, part, position, 1, context);
  }

  /**
   * Returns the position of the n-th occurrence of {@code part} in {@code text}; 0 if there is
   * none. If {@code position} is 1 or more, the search starts at that character and goes forwards.
   * If {@code position} is 0 or negative, the search goes backwards. The backward search starts
   * after the last character if {@code position} is 0, at the last character if {@code position} is
   * -1, and so on. Occurrences may overlap.
   */
  public static long instr(
      ByteRange text, ByteRange part, long position, long n, EvaluationContext context) {
    if (n <= 0) {
      throw new NyalaException(
          ErrorCode.ARGUMENT_TYPE,
          "occurrence of function INSTR should be positive, got "
              + n
              + ". The fourth argument selects which occurrence to find, counting from 1");
    }
    int length = Utf8.countCharacters(text);
    if (position > length || length + position < 0) {
      return 0;
    }
    boolean forward = position > 0;
    int matchOffset = Utf8.skipCharacters(text, 0, forward ? position - 1 : length + position);
    for (long found = 1; matchOffset >= 0; found++) {
      context.cancellation().check();
      matchOffset =
          forward
              ? Utf8.indexOf(text, part, matchOffset)
              : Utf8.lastIndexOf(text, part, Math.min(text.length, matchOffset + part.length));
      if (matchOffset < 0 || found == n) {
        break;
      }
      if (forward) {
        matchOffset = matchOffset == text.length ? -1 : Utf8.skipCharacters(text, matchOffset, 1);
      } else {
        do {
          matchOffset--;
        } while (matchOffset >= 0 && Utf8.isContinuationByte(text.at(matchOffset)));
      }
    }
    return matchOffset < 0 ? 0 : Utf8.countCharactersBefore(text, matchOffset) + 1L;
  }

  public static long locate(ByteRange part, ByteRange text) {
    int offset = Utf8.indexOf(text, part, 0);
    return offset < 0 ? 0 : Utf8.countCharactersBefore(text, offset) + 1L;
  }

  /**
   * Searches {@code text} for {@code part}, starting at {@code position}. Returns the position of
   * the first occurrence, or 0 if there is none. As in Hive, the result is also 0 if {@code
   * position} is NULL or below 1.
   */
  @NullAware
  public static long locate(
      ByteRange part,
      boolean partIsNull,
      ByteRange text,
      boolean textIsNull,
      long position,
      boolean positionIsNull,
      NullFlag nullFlag) {
    if (partIsNull || textIsNull) {
      nullFlag.isNull = true;
      return 0;
    }
    if (positionIsNull || position <= 0) {
      return 0;
    }
    int from = Utf8.skipCharacters(text, 0, position - 1);
    if (part.length == 0) {
      // An empty search string is always found at position 1, unless the start position is beyond
      // the end of the text.
      return position - 1 <= text.length ? 1 : 0;
    }
    int offset = Utf8.indexOf(text, part, from);
    return offset < 0 ? 0 : Utf8.countCharactersBefore(text, offset) + 1L;
  }

  private static boolean setNullIfTooLong(long characters, NullFlag nullFlag) {
    if (characters > MAX_RESULT_LENGTH) {
      nullFlag.isNull = true;
      return true;
    }
    return false;
  }

  /**
   * Pads a text on the left to {@code length} characters. A longer text is truncated to that
   * length. The result is NULL if {@code pad} is empty.
   */
  public static void lpad(
      ByteRange text, long length, ByteRange pad, BytesBuilder result, NullFlag nullFlag) {
    long missing = length - Utf8.countCharacters(text);
    if (pad.length == 0 || setNullIfTooLong(length, nullFlag)) {
      nullFlag.isNull = true;
      return;
    }
    appendPadding(missing, pad, result);
    result.append(text.data, text.start, Utf8.skipCharacters(text, 0, length));
  }

  public static void rpad(
      ByteRange text, long length, ByteRange pad, BytesBuilder result, NullFlag nullFlag) {
    long missing = length - Utf8.countCharacters(text);
    if (pad.length == 0 || setNullIfTooLong(length, nullFlag)) {
      nullFlag.isNull = true;
      return;
    }
    result.append(text.data, text.start, Utf8.skipCharacters(text, 0, length));
    appendPadding(missing, pad, result);
  }

  private static void appendPadding(long characters, ByteRange pad, BytesBuilder result) {
    if (characters <= 0) {
      return;
    }
    // Use at least 1 to avoid a division by zero. The pad is not empty, but invalid UTF-8 can
    // count as 0 characters.
    int padCharacters = Math.max(1, Utf8.countCharacters(pad));
    result.append(pad, characters / padCharacters);
    long left = characters % padCharacters;
    if (left > 0) {
      result.append(pad.data, pad.start, Utf8.skipCharacters(pad, 0, left));
    }
  }

  public static void repeat(ByteRange text, long times, BytesBuilder result, NullFlag nullFlag) {
    if (times > 0
        && !setNullIfTooLong(
            Math.multiplyHigh(times, text.length) != 0 ? Long.MAX_VALUE : times * text.length,
            nullFlag)) {
      result.append(text, times);
    }
  }

  public static void space(long times, BytesBuilder result, NullFlag nullFlag) {
    if (!setNullIfTooLong(times, nullFlag)) {
      result.append(SPACE, times);
    }
  }

  public static void reverse(ByteRange text, BytesBuilder result) {
    byte[] target = result.reserve(text.length);
    int to = result.size();
    byte[] data = text.data;
    for (int end = text.start + text.length; end > text.start; ) {
      long word = end - text.start >= Long.BYTES ? ByteSearch.wordAt(data, end - Long.BYTES) : -1;
      if ((word & 0x8080808080808080L) == 0) {
        Utf8.writeWord(target, to, Long.reverseBytes(word));
        to += Long.BYTES;
        end -= Long.BYTES;
        continue;
      }
      int from = end - 1;
      while (from > text.start && Utf8.isContinuationByte(data[from])) {
        from--;
      }
      for (int i = from; i < end; i++) {
        target[to++] = data[i];
      }
      end = from;
    }
    result.advance(text.length);
  }

  public static void replace(
      ByteRange text, ByteRange search, ByteRange replacement, BytesBuilder result) {
    int from = 0;
    if (search.length == 0) {
      while (from < text.length) {
        int next = Utf8.skipCharacters(text, from, 1);
        result.append(replacement);
        result.append(text.data, text.start + from, next - from);
        from = next;
      }
      result.append(replacement);
      return;
    }
    for (int hit = Utf8.indexOf(text, search, 0);
        hit >= 0;
        hit = Utf8.indexOf(text, search, from)) {
      result.append(text.data, text.start + from, hit - from);
      result.append(replacement);
      from = hit + search.length;
    }
    result.append(text.data, text.start + from, text.length - from);
  }

  /** Returns the first byte of the text as a signed number, or 0 for an empty text. */
  public static long ascii(ByteRange text) {
    return text.length == 0 ? 0 : text.at(0);
  }

  /** Like Hive, takes a code whose 16th bit is set for negative, and returns an empty text. */
  public static void chr(long code, BytesBuilder result) {
    if (code >= 0 && (short) code >= 0) {
      result.appendCodePoint((int) (code & 255));
    }
  }

  public static void chr(double code, BytesBuilder result) {
    chr(code < 0 ? -1 : (int) code, result);
  }

  /**
   * Implements substring_index. If {@code count} is n, the result is the text before the n-th
   * separator. If {@code count} is -n, the result is the text after the n-th separator from the
   * end.
   */
  public static void substringIndex(
      ByteRange text, ByteRange separator, long count, ByteRange result) {
    if (count == 0 || separator.length == 0) {
      result.setEmpty();
      return;
    }
    result.set(text);
    if (count > 0) {
      int from = 0;
      for (long i = 0; i < count; i++) {
        int hit = Utf8.indexOf(text, separator, from);
        if (hit < 0) {
          return;
        }
        from = hit + separator.length;
      }
      setResultToSlice(text, 0, from - separator.length, result);
    } else {
      int end = text.length;
      for (long i = 0; i > count; i--) {
        end = Utf8.lastIndexOf(text, separator, end);
        if (end < 0) {
          return;
        }
      }
      setResultToSlice(text, end + separator.length, text.length, result);
    }
  }

  /**
   * Returns the position of an item in a comma-separated list, counted from 1. Returns 0 if the
   * item contains a comma or is not in the list.
   */
  public static long findInSet(ByteRange item, ByteRange list) {
    for (int i = 0; i < item.length; i++) {
      if (item.at(i) == ',') {
        return 0;
      }
    }
    long index = 1;
    int from = 0;
    for (int i = 0; i <= list.length; i++) {
      if (i == list.length || list.at(i) == ',') {
        if (i - from == item.length && regionEquals(item, list, from)) {
          return index;
        }
        from = i + 1;
        index++;
      }
    }
    return 0;
  }

  private static boolean regionEquals(ByteRange item, ByteRange list, int from) {
    for (int i = 0; i < item.length; i++) {
      if (item.at(i) != list.at(from + i)) {
        return false;
      }
    }
    return true;
  }

  /** Returns the edit distance between two texts. */
  public static long levenshtein(ByteRange a, ByteRange b, EvaluationContext context) {
    if ((long) a.length + b.length > MAX_LEVENSHTEIN_BYTES) {
      throw new NyalaException(
          ErrorCode.BATCH_TOO_LARGE,
          "Cannot evaluate levenshtein: the two texts have more than "
              + MAX_LEVENSHTEIN_BYTES
              + " bytes together. Shorten the texts");
    }
    ByteRange longer = Utf8.toWellFormed(a.length >= b.length ? a : b);
    ByteRange shorter = Utf8.toWellFormed(a.length >= b.length ? b : a);
    if (shorter.length > 0 && shorter.length <= Long.SIZE && Utf8.isAscii(shorter)) {
      return levenshteinWithBits(longer, shorter);
    }
    int[] left = toCodePoints(longer);
    int[] right = toCodePoints(shorter);
    int[] row = new int[right.length + 1];
    for (int j = 0; j <= right.length; j++) {
      row[j] = j;
    }
    for (int i = 1; i <= left.length; i++) {
      context.cancellation().check();
      int diagonal = row[0];
      int distance = i;
      row[0] = i;
      for (int j = 1; j <= right.length; j++) {
        int substitution = diagonal + (left[i - 1] == right[j - 1] ? 0 : 1);
        diagonal = row[j];
        distance = Math.min(Math.min(substitution, diagonal + 1), distance + 1);
        row[j] = distance;
      }
    }
    return row[right.length];
  }

  private static int[] toCodePoints(ByteRange wellFormed) {
    int[] codePoints = new int[Utf8.countCharacters(wellFormed)];
    int end = wellFormed.start + wellFormed.length;
    for (int i = wellFormed.start, k = 0; i < end; k++) {
      codePoints[k] = Utf8.decode(wellFormed.data, i, end);
      i += Utf8.encodedLength(codePoints[k]);
    }
    return codePoints;
  }

  /**
   * Computes the edit distance with the bit-parallel algorithm of Myers. Two words mark the cells
   * of a column of the distance matrix that are 1 above or 1 below the cell over them.
   *
   * @param ascii 1 to 64 ASCII characters
   */
  private static int levenshteinWithBits(ByteRange wellFormed, ByteRange ascii) {
    long rises = -1;
    long falls = 0;
    int distance = ascii.length;
    for (int i = 0; i < wellFormed.length; i++) {
      if (Utf8.isContinuationByte(wellFormed.at(i))) {
        continue;
      }
      long matches =
          Utf8.positionsOf(ascii.data, ascii.start, ascii.start + ascii.length, wellFormed.at(i));
      long keepsDiagonal = ((matches & rises) + rises ^ rises) | matches | falls;
      long risesInRow = falls | ~(keepsDiagonal | rises);
      long fallsInRow = rises & keepsDiagonal;
      distance +=
          (int) ((risesInRow >>> ascii.length - 1 & 1) - (fallsInRow >>> ascii.length - 1 & 1));
      risesInRow = risesInRow << 1 | 1;
      rises = fallsInRow << 1 | ~(keepsDiagonal | risesInRow);
      falls = risesInRow & keepsDiagonal;
    }
    return distance;
  }

  /**
   * Returns the text in single quotes. Single quotes inside the text are escaped with a backslash.
   */
  public static void quote(ByteRange text, BytesBuilder result) {
    result.append((byte) '\'');
    for (int i = 0; i < text.length; i++) {
      if (text.at(i) == '\'') {
        result.append((byte) '\\');
      }
      result.append(text.at(i));
    }
    result.append((byte) '\'');
  }

  static byte[] toUtf8Bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
