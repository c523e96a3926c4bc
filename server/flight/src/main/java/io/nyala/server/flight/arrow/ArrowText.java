package io.nyala.server.flight.arrow;

import io.nyala.semantics.value.Utf8;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Gives text the form that a JDBC client sees over Thrift: CHAR is padded with spaces, and each
 * malformed UTF-8 sequence becomes U+FFFD. Arrow's strings must be valid UTF-8.
 */
final class ArrowText {
  private static final byte[] REPLACEMENT = {(byte) 0xEF, (byte) 0xBF, (byte) 0xBD};

  private ArrowText() {}

  /** Returns how many spaces extend valid text to {@code paddedLength} characters. */
  static int padding(byte[] data, int from, int end, int paddedLength) {
    int spaces = paddedLength;
    for (int i = from; i < end && spaces > 0; i++) {
      spaces -= Utf8.isContinuationByte(data[i]) ? 0 : 1;
    }
    return spaces;
  }

  static void writeSpaces(ByteBuffer target, int index, int count) {
    for (int i = 0; i < count; i++) {
      target.put(index + i, (byte) ' ');
    }
  }

  /**
   * Writes text with replacements and padding, and returns the number of bytes.
   *
   * @param target null to count the bytes only
   */
  static long repair(
      byte[] data, int from, int end, int paddedLength, @Nullable ByteBuffer target, int index) {
    long written = 0;
    int characters = 0;
    for (int i = from; i < end; characters++) {
      int codePoint = Utf8.decode(data, i, end);
      boolean isValid = codePoint >= 0;
      int length = isValid ? Utf8.encodedLength(codePoint) : REPLACEMENT.length;
      if (target != null) {
        target.put(index + (int) written, isValid ? data : REPLACEMENT, isValid ? i : 0, length);
      }
      written += length;
      i += isValid ? length : malformedLength(data, i, end);
    }
    int spaces = Math.max(0, paddedLength - characters);
    if (target != null) {
      writeSpaces(target, index + (int) written, spaces);
    }
    return written + spaces;
  }

  /** Returns how many bytes Java's decoder replaces with one U+FFFD. */
  private static int malformedLength(byte[] data, int index, int end) {
    int first = data[index] & 0xFF;
    if (first < 0xE0 || first > 0xF4 || index + 1 == end) {
      return 1;
    }
    int second = data[index + 1] & 0xFF;
    int lowestSecond = first == 0xE0 ? 0xA0 : first == 0xF0 ? 0x90 : 0x80;
    if (second < lowestSecond || second > (first == 0xF4 ? 0x8F : 0xBF)) {
      return 1;
    }
    return index + 2 < end && Utf8.isContinuationByte(data[index + 2]) ? 3 : 2;
  }
}
