package io.nyala.semantics.kernel;

import io.nyala.semantics.value.ByteRange;
import io.nyala.semantics.value.BytesBuilder;
import io.nyala.semantics.value.NullFlag;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.Base64;
import java.util.zip.GZIPInputStream;

/**
 * Implements the SQL functions for message digests, checksums, hexadecimal and Base64 encoding,
 * conversion between number bases, and Soundex codes.
 */
public final class EncodingKernels {
  static final byte[] LOWER_HEX_DIGITS = StringKernels.toUtf8Bytes("0123456789abcdef");
  private static final byte[] UPPER_HEX_DIGITS = StringKernels.toUtf8Bytes("0123456789ABCDEF");

  private static final int GZIP_BUFFER_BYTES = 1 << 12;

  private EncodingKernels() {}

  static void appendHex(byte[] data, int start, int length, byte[] digits, BytesBuilder result) {
    for (int i = start; i < start + length; i++) {
      result.append(digits[data[i] >> 4 & 15]);
      result.append(digits[data[i] & 15]);
    }
  }

  public static void md5(ByteRange bytes, MessageDigests digests, BytesBuilder result) {
    digests.appendDigestAsHex("MD5", bytes, result);
  }

  public static void sha1(ByteRange bytes, MessageDigests digests, BytesBuilder result) {
    digests.appendDigestAsHex("SHA-1", bytes, result);
  }

  /**
   * Computes SHA-224, SHA-256, SHA-384 or SHA-512, depending on {@code bits}. If {@code bits} is 0,
   * SHA-256 is computed, and if it is 1, SHA-1 is computed. The result is NULL for any other value
   * of {@code bits}.
   */
  public static void sha2(
      ByteRange bytes, long bits, MessageDigests digests, BytesBuilder result, NullFlag nullFlag) {
    int length = bits == 0 ? 256 : (int) Math.min(Math.max(bits, -1), 1000);
    switch (length) {
      case 1 -> digests.appendDigestAsHex("SHA-1", bytes, result);
      case 224 -> digests.appendDigestAsHex("SHA-224", bytes, result);
      case 256 -> digests.appendDigestAsHex("SHA-256", bytes, result);
      case 384 -> digests.appendDigestAsHex("SHA-384", bytes, result);
      case 512 -> digests.appendDigestAsHex("SHA-512", bytes, result);
      default -> nullFlag.isNull = true;
    }
  }

  public static long crc32(ByteRange bytes, MessageDigests digests) {
    return digests.crc32(bytes);
  }

  public static void hex(long number, BytesBuilder result) {
    result.append(toUpperCaseInRootLocale(Long.toHexString(number)));
  }

  private static String toUpperCaseInRootLocale(String text) {
    return text.toUpperCase(java.util.Locale.ROOT);
  }

  public static void hex(ByteRange bytes, BytesBuilder result) {
    appendHex(bytes.data, bytes.start, bytes.length, UPPER_HEX_DIGITS, result);
  }

  /**
   * Decodes hexadecimal digits. If the number of digits is odd, the first digit alone forms a byte.
   * The result is NULL if the text contains a character that is not a hexadecimal digit.
   */
  public static void unhex(ByteRange text, BytesBuilder result, NullFlag nullFlag) {
    int high = text.length % 2 == 0 ? -1 : 0;
    for (int i = 0; i < text.length; i++) {
      int digit = Character.digit(text.at(i), 16);
      if (digit < 0) {
        nullFlag.isNull = true;
        return;
      }
      if (high < 0) {
        high = digit;
      } else {
        result.append((byte) (high << 4 | digit));
        high = -1;
      }
    }
  }

  public static void base64(ByteRange bytes, BytesBuilder result) {
    byte[] encoded = Base64.getEncoder().encode(bytes.toByteArray());
    result.append(encoded, 0, encoded.length);
  }

  /**
   * Decodes Base64 as leniently as Hive does. Characters outside the Base64 alphabet are skipped. A
   * single character after the last group of four is dropped, because its 6 bits do not form a
   * byte.
   */
  public static void unbase64(ByteRange text, BytesBuilder result) {
    byte[] validCharacters = new byte[text.length];
    int count = 0;
    for (int i = 0; i < text.length; i++) {
      byte b = text.at(i);
      boolean isUrlSafeSymbol = b == '-' || b == '_';
      boolean isAlphanumeric = b >= 'A' && b <= 'Z' || b >= 'a' && b <= 'z' || b >= '0' && b <= '9';
      if (b == '=') {
        break;
      }
      if (isAlphanumeric || b == '+' || b == '/' || isUrlSafeSymbol) {
        validCharacters[count++] = isUrlSafeSymbol ? (byte) (b == '-' ? '+' : '/') : b;
      }
    }
    count -= count % 4 == 1 ? 1 : 0;
    byte[] decoded = Base64.getDecoder().decode(Arrays.copyOf(validCharacters, count));
    result.append(decoded, 0, decoded.length);
  }

  /**
   * Implements Hive's SQL function deserialize: decodes Base64 and decompresses the decoded bytes
   * with gzip. The result is NULL if the decoded bytes are not valid gzip data.
   */
  public static void deserialize(
      ByteRange text, ByteRange format, BytesBuilder result, NullFlag nullFlag) {
    if (!format.toString().equalsIgnoreCase("gzip")) {
      throw new NyalaException(
          ErrorCode.ARGUMENT_TYPE,
          "Wrong arguments 'deserialize': compressionFormat: "
              + format
              + " is not supported. Use 'gzip'.");
    }
    int start = result.size();
    BytesBuilder compressed = new BytesBuilder(text.length);
    unbase64(text, compressed);
    try (GZIPInputStream in =
        new GZIPInputStream(
            new ByteArrayInputStream(compressed.array(), 0, compressed.size()),
            GZIP_BUFFER_BYTES)) {
      int read;
      do {
        read = in.read(result.reserve(GZIP_BUFFER_BYTES), result.size(), GZIP_BUFFER_BYTES);
        result.advance(Math.max(read, 0));
      } while (read >= 0);
    } catch (IOException e) {
      result.truncate(start);
      nullFlag.isNull = true;
    }
  }

  public static void bin(long number, BytesBuilder result) {
    result.append(Long.toBinaryString(number));
  }

  /**
   * Converts the number in {@code text} from {@code fromBase} to {@code toBase}. The result is
   * unsigned, unless {@code toBase} is negative: -16 means base 16 with a sign. The result is NULL
   * for bases outside 2 to 36.
   */
  public static void conv(
      ByteRange text, long fromBase, long toBase, BytesBuilder result, NullFlag nullFlag) {
    long base = Math.abs(toBase);
    if (text.length == 0 || fromBase < 2 || fromBase > 36 || base < 2 || base > 36) {
      nullFlag.isNull = true;
      return;
    }
    boolean negative = text.at(0) == '-';
    long value = 0;
    long limit = Long.divideUnsigned(-1L - fromBase, fromBase);
    for (int i = negative ? 1 : 0; i < text.length; i++) {
      int digit = Character.digit(text.at(i), (int) fromBase);
      if (digit < 0) {
        break;
      }
      // If the next digit would overflow 64 bits, the value becomes the largest unsigned long. As
      // in Hive, this check uses signed comparisons. The check therefore misses an overflow if the
      // value is already 2^63 or more. The value then wraps around.
      if (value >= limit && Long.divideUnsigned(-1L - digit, fromBase) < value) {
        value = -1L;
        break;
      }
      value = value * fromBase + digit;
    }
    if (negative) {
      value = toBase > 0 && value < 0 ? -1L : -value;
    }
    if (toBase < 0) {
      result.append(toUpperCaseInRootLocale(Long.toString(value, (int) base)));
    } else {
      result.append(toUpperCaseInRootLocale(Long.toUnsignedString(value, (int) base)));
    }
  }

  /**
   * Computes the Soundex code of an English word: a letter and three digits. Characters other than
   * letters are skipped. The result is NULL if a letter outside ASCII occurs before the code is
   * complete.
   */
  public static void soundex(ByteRange text, BytesBuilder result, NullFlag nullFlag) {
    int start = result.size();
    byte previous = 0;
    String decoded = text.toString();
    for (int i = 0; i < decoded.length() && result.size() - start < 4; i++) {
      int letter = decoded.charAt(i);
      if (letter >= 0x80 && Character.isLetter(letter)) {
        nullFlag.isNull = true;
        return;
      }
      letter &= ~0x20; // Converts an ASCII letter to upper case.
      if (letter < 'A' || letter > 'Z') {
        continue;
      }
      // The string holds the Soundex digit of each letter from A to Z.
      byte code = (byte) "01230120022455012623010202".charAt(letter - 'A');
      if (result.size() == start) {
        result.append((byte) letter);
        previous = code;
      } else if (letter != 'H' && letter != 'W') {
        if (code != '0' && code != previous) {
          result.append(code);
        }
        previous = code;
      }
    }
    while (result.size() > start && result.size() - start < 4) {
      result.append((byte) '0');
    }
  }
}
