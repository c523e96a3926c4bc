package io.nyala.semantics.kernel;

import io.nyala.semantics.value.ByteRange;
import io.nyala.semantics.value.ByteSearch;
import io.nyala.semantics.value.BytesBuilder;
import io.nyala.semantics.value.NullFlag;
import io.nyala.semantics.value.Utf8;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.Base64;
import java.util.zip.GZIPInputStream;
import org.apache.commons.codec.language.Soundex;

/**
 * Implements the SQL functions for message digests, checksums, hexadecimal and Base64 encoding,
 * conversion between number bases, and Soundex codes.
 */
public final class EncodingKernels {
  private static final byte[] DIGITS =
      StringKernels.toUtf8Bytes("0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ");

  /** The value of each unsigned byte as a Base64 digit, in either alphabet; -1 for other bytes. */
  private static final byte[] BASE64_VALUES = new byte[256];

  /** The value of each unsigned byte as a hexadecimal digit; -1 for other bytes. */
  private static final byte[] HEX_VALUES = new byte[256];

  static {
    for (int i = 0; i < HEX_VALUES.length; i++) {
      HEX_VALUES[i] = (byte) Character.digit(i, 16);
    }
    Arrays.fill(BASE64_VALUES, (byte) -1);
    String alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    for (int i = 0; i < alphabet.length(); i++) {
      BASE64_VALUES[alphabet.charAt(i)] = (byte) i;
    }
    BASE64_VALUES['-'] = BASE64_VALUES['+'];
    BASE64_VALUES['_'] = BASE64_VALUES['/'];
  }

  private static final int GZIP_BUFFER_BYTES = 1 << 12;

  private EncodingKernels() {}

  /**
   * Appends two hexadecimal digits for each byte.
   *
   * @param digitTen the letter a or A
   */
  static void appendHex(byte[] data, int start, int length, char digitTen, BytesBuilder result) {
    byte[] target = result.reserve((int) Math.min(2L * length + Long.BYTES, Integer.MAX_VALUE));
    int end = start + length;
    for (int i = start, to = result.size(); i < end; i += Integer.BYTES, to += Long.BYTES) {
      // Spread four bytes over a word, so that each of its bytes holds the value of one digit.
      long word = ByteSearch.wordAt(data, i) & 0xFFFFFFFFL;
      word = (word | word << 16) & 0x0000FFFF0000FFFFL;
      word = (word | word << 8) & 0x00FF00FF00FF00FFL;
      word = (word >>> 4 | word << 8) & 0x0F0F0F0F0F0F0F0FL;
      long letters = word + 0x0606060606060606L >>> 4 & 0x0101010101010101L;
      Utf8.writeWord(target, to, word + 0x3030303030303030L + letters * (digitTen - '0' - 10));
    }
    result.advance(2 * length);
  }

  /** Appends the digits of an unsigned number, with upper-case letters. */
  private static void appendUnsigned(long number, int base, BytesBuilder result) {
    if (base == 10 && number >= 0) {
      result.appendLong(number);
      return;
    }
    byte[] target = result.reserve(Long.SIZE);
    int end = result.size() + Long.SIZE;
    int first = end;
    int shift = (base & base - 1) == 0 ? Integer.numberOfTrailingZeros(base) : 0;
    long rest = number;
    do {
      long quotient = shift > 0 ? rest >>> shift : Long.divideUnsigned(rest, base);
      target[--first] = DIGITS[(int) (rest - quotient * base)];
      rest = quotient;
    } while (rest != 0);
    System.arraycopy(target, first, target, result.size(), end - first);
    result.advance(end - first);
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
    appendUnsigned(number, 16, result);
  }

  public static void hex(ByteRange bytes, BytesBuilder result) {
    appendHex(bytes.data, bytes.start, bytes.length, 'A', result);
  }

  /**
   * Decodes hexadecimal digits. If the number of digits is odd, the first digit alone forms a byte.
   * The result is NULL if the text contains a character that is not a hexadecimal digit.
   */
  public static void unhex(ByteRange text, BytesBuilder result, NullFlag nullFlag) {
    byte[] target = result.reserve((text.length + 1) / 2);
    int to = result.size();
    int signs = 0;
    for (int i = -(text.length % 2); i < text.length; i += 2) {
      int high = i < 0 ? 0 : HEX_VALUES[text.at(i) & 0xff];
      int low = HEX_VALUES[text.at(i + 1) & 0xff];
      signs |= high | low;
      target[to++] = (byte) (high << 4 | low);
    }
    if (signs < 0) {
      nullFlag.isNull = true;
    } else {
      result.advance(to - result.size());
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
    byte[] target = result.reserve(text.length);
    int to = result.size();
    int bits = 0;
    int bitCount = 0;
    for (int i = 0; i < text.length && text.at(i) != '='; i++) {
      int value = BASE64_VALUES[text.at(i) & 0xff];
      if (value >= 0) {
        bits = bits << 6 | value;
        bitCount += 6;
        if (bitCount >= Byte.SIZE) {
          bitCount -= Byte.SIZE;
          target[to++] = (byte) (bits >> bitCount);
        }
      }
    }
    result.advance(to - result.size());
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
    appendUnsigned(number, 2, result);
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
    if (toBase > 0 && negative) {
      value = value < 0 ? -1L : -value;
    } else if (toBase < 0 && (negative || value < 0)) {
      result.append((byte) '-');
      value = Math.abs(value);
    }
    appendUnsigned(value, (int) base, result);
  }

  /**
   * Computes the Soundex code of an English word: a letter and three digits. Characters other than
   * letters are skipped. The result is NULL if a letter outside ASCII occurs before the code is
   * complete.
   */
  public static void soundex(ByteRange text, BytesBuilder result, NullFlag nullFlag) {
    try {
      result.append(Soundex.US_ENGLISH.soundex(text.toString()));
    } catch (IllegalArgumentException e) {
      nullFlag.isNull = true;
    }
  }
}
