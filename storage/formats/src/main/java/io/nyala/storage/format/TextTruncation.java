package io.nyala.storage.format;

import io.nyala.spi.type.DataType;

/** Truncates UTF-8 strings to the length of a VARCHAR or CHAR column. */
public final class TextTruncation {
  private TextTruncation() {}

  /** Returns the length in bytes of a string after truncation to the given type. */
  public static int truncatedLength(DataType type, byte[] data, int start, int length) {
    if (type instanceof DataType.VarcharType varchar) {
      return truncatedLength(data, start, length, varchar.length(), false);
    }
    return type instanceof DataType.CharType fixed
        ? truncatedLength(data, start, length, fixed.length(), true)
        : length;
  }

  /**
   * Returns the length in bytes of a string that is truncated to {@code maxCharacters} characters.
   * If {@code stripTrailingSpaces} is true, trailing spaces of the truncated string are not
   * counted.
   */
  public static int truncatedLength(
      byte[] data, int start, int length, int maxCharacters, boolean stripTrailingSpaces) {
    int keptBytes = length;
    if (length > maxCharacters) {
      int characterCount = 0;
      for (int i = 0; i < length; i++) {
        if ((data[start + i] & 0xc0) != 0x80 && ++characterCount > maxCharacters) {
          keptBytes = i;
          break;
        }
      }
    }
    while (stripTrailingSpaces && keptBytes > 0 && data[start + keptBytes - 1] == ' ') {
      keptBytes--;
    }
    return keptBytes;
  }
}
