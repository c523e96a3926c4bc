package io.nyala.server.ingest.rows;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.charset.Charset;
import java.util.Map;
import org.eclipse.jetty.http.HttpStatus;

/**
 * The character set of a posted body. Notices a body in UTF-8 that is declared with a single-byte
 * character set, as some HTTP clients do by default. Such a set decodes any bytes, so the text
 * would be garbled without an error. Used by one thread.
 */
final class BodyCharset {
  /** Senders mean the code pages of Windows by these names. Java means IBM's, or a subset. */
  private static final Map<String, String> WINDOWS_CODE_PAGES =
      Map.of(
          "cp932", "windows-31j",
          "cp936", "x-mswin-936",
          "cp949", "x-windows-949",
          "ks_c_5601-1987", "x-windows-949",
          "cp950", "x-windows-950",
          "cp874", "x-windows-874");

  private final Charset charset;
  private boolean mayBeUtf8;
  private boolean hasUtf8Sequence;
  private int missingContinuationBytes;

  BodyCharset(Charset charset) {
    this.charset = charset;
    this.mayBeUtf8 = charset.canEncode() && charset.newEncoder().maxBytesPerChar() == 1;
  }

  /**
   * Returns the character set with a name in lower case.
   *
   * @throws BatchRefusal for an unknown name
   */
  static Charset forName(String name) {
    try {
      Charset charset = Charset.forName(WINDOWS_CODE_PAGES.getOrDefault(name, name));
      return charset.equals(US_ASCII) ? UTF_8 : charset;
    } catch (IllegalArgumentException e) {
      throw new BatchRefusal(
          HttpStatus.UNSUPPORTED_MEDIA_TYPE_415,
          "The charset "
              + BatchRefusal.quote(name)
              + " is unknown. Use a name such as UTF-8, windows-1252 or Shift_JIS");
    }
  }

  /** Examines the next bytes of the body. */
  void add(byte[] bytes, int offset, int length) {
    for (int i = offset; mayBeUtf8 && i < offset + length; i++) {
      int next = bytes[i] & 0xFF;
      if (missingContinuationBytes > 0) {
        mayBeUtf8 = (next & 0xC0) == 0x80;
        missingContinuationBytes--;
      } else if (next >= 0x80) {
        mayBeUtf8 = next >= 0xC2 && next <= 0xF4;
        hasUtf8Sequence = true;
        missingContinuationBytes = next < 0xE0 ? 1 : next < 0xF0 ? 2 : 3;
      }
    }
  }

  /** Refuses a complete body whose characters beyond ASCII are all valid UTF-8. */
  void requireDeclaredCharset() {
    if (mayBeUtf8 && hasUtf8Sequence && missingContinuationBytes == 0) {
      throw new BatchRefusal(
          HttpStatus.BAD_REQUEST_400,
          "The body is in UTF-8, but the Content-Type names "
              + charset
              + ". Send the Content-Type with charset=UTF-8");
    }
  }

  BatchRefusal invalidBytesError() {
    return BatchRefusal.invalid(
        "the bytes are not "
            + charset
            + ". Name the encoding in the Content-Type, as in text/csv; charset=windows-1252. If"
            + " the body is compressed, name the compression in Content-Encoding");
  }
}
