package io.nyala.transfer.read;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nyala.cli.client.ConsolePrompter;
import io.nyala.cli.client.Printable;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the encoding of a text file. UTF-8, UTF-16 and UTF-32 can be recognized. Other encodings
 * cannot be recognized: the byte E8 is è in Western Europe, č in Central Europe and и in Russia.
 * Windows-1252 is therefore assumed only if all non-ASCII bytes are common Western letters or signs
 * in plausible positions. Otherwise the user is asked.
 */
final class EncodingDetector {
  private static final Charset WINDOWS_1252 = Charset.forName("windows-1252");

  /**
   * Letters that count as evidence for Windows-1252. In the other Latin code pages, the byte of
   * each letter stands for the same letter or for a rarely used character. Assuming Windows-1252 is
   * therefore unlikely to change the text.
   */
  private static final String COMMON_LETTERS = "äöüÄÖÜßéÉáÁíÍóÓúÚçÇâÂôÔëËîàåÅñÑ";

  private static final String COMMON_SIGNS = "€“”„–—…°§©®µ«»\u00a0";

  private final InputFile file;
  private final ConsolePrompter console;

  private EncodingDetector(InputFile file) {
    this.file = file;
    this.console = file.fileConsole();
  }

  /** Returns an encoding in which every byte of the file is valid. */
  static Charset detect(InputFile file, @Nullable Charset given) throws IOException {
    EncodingDetector detector = new EncodingDetector(file);
    Charset encoding = given != null ? given : detectUnicodeEncoding(file.firstBytes());
    if (encoding == null) {
      if (detector.firstInvalidLineNumber(UTF_8) == 0) {
        return UTF_8;
      }
      encoding = detector.chooseCodePage();
    }
    long line = detector.firstInvalidLineNumber(encoding);
    if (line > 0) {
      throw file.fileConsole()
          .error(
              "Line "
                  + line
                  + " is not valid "
                  + encoding
                  + ". Give the right encoding with --encoding");
    }
    return encoding;
  }

  /**
   * Returns the Unicode encoding that the first bytes reveal, or null. A byte order mark reveals
   * the encoding. UTF-16 without such a mark is recognized by the zero bytes in its ASCII
   * characters.
   */
  static @Nullable Charset detectUnicodeEncoding(byte[] head) {
    String start = new String(head, StandardCharsets.ISO_8859_1);
    if (start.startsWith("\377\376\0\0") || start.startsWith("\0\0\376\377")) {
      return Charset.forName("UTF-32");
    }
    if (start.startsWith("\377\376") || start.startsWith("\376\377")) {
      return StandardCharsets.UTF_16;
    }
    if (start.startsWith("\357\273\277")) {
      return UTF_8;
    }
    int[] zeros = new int[2];
    for (int i = 0; i < head.length; i++) {
      zeros[i % 2] += head[i] == 0 ? 1 : 0;
    }
    if (Math.max(zeros[0], zeros[1])
        > Math.max(head.length / 10, 8 * Math.min(zeros[0], zeros[1]))) {
      return zeros[0] > zeros[1] ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_16LE;
    }
    return null;
  }

  /** Returns the first line with bytes that the encoding does not allow; 0 if there is none. */
  private long firstInvalidLineNumber(Charset encoding) throws IOException {
    CharsetDecoder decoder = encoding.newDecoder();
    ByteBuffer bytes = ByteBuffer.allocate(1 << 16);
    CharBuffer text = CharBuffer.allocate(1 << 17);
    long line = 1;
    char previous = 0;
    try (InputStream in = file.open()) {
      for (boolean isAtEnd = false; !isAtEnd; ) {
        int count = in.read(bytes.array(), bytes.position(), bytes.remaining());
        isAtEnd = count < 0;
        bytes.position(bytes.position() + Math.max(0, count)).flip();
        CoderResult result = decoder.decode(bytes, text.clear(), isAtEnd);
        for (int i = 0; i < text.position(); i++) {
          char c = text.get(i);
          line += c == '\r' || (c == '\n' && previous != '\r') ? 1 : 0;
          previous = c;
        }
        if (result.isError()) {
          return line;
        }
        bytes.compact();
      }
    }
    return 0;
  }

  private Charset chooseCodePage() throws IOException {
    try (InputStream in = file.open()) {
      byte[] recent = new byte[24];
      long line = 1;
      int before = ' ';
      for (int current = in.read(), after; current >= 0; before = current, current = after) {
        after = in.read();
        System.arraycopy(recent, 1, recent, 0, recent.length - 1);
        recent[recent.length - 1] = (byte) current;
        line += current == '\r' || (current == '\n' && before != '\r') ? 1 : 0;
        if (current >= 0x80 && !isPlausibleWesternByte(before, current, after)) {
          return askForEncoding(line, excerpt(recent, after, in));
        }
      }
    }
    console.note(
        "The file is not UTF-8 and is read as windows-1252. Use --encoding to change that");
    return WINDOWS_1252;
  }

  private static boolean isPlausibleWesternByte(int before, int current, int after) {
    char c = new String(new byte[] {(byte) current}, WINDOWS_1252).charAt(0);
    if (COMMON_LETTERS.indexOf(c) >= 0) {
      // An accented Western letter stands next to an ASCII letter, unlike the bytes of Cyrillic,
      // Greek and Asian words. A pair of bytes that could be a UTF-8 sequence is not accepted
      // either.
      boolean mayBeUtf8 = current < 0xE0 && after >= 0x80 && after < 0xC0;
      return !mayBeUtf8 && (isAsciiLetter(before) || isAsciiLetter(after));
    }
    if (c == '’' || c == '£') {
      return c == '’'
          ? isAsciiLetter(before) && after < 0x80
          : !isAsciiLetter(before) && !isAsciiLetter(after) && after < 0x80;
    }
    // In the code pages of DOS and the Macintosh, the bytes of these signs are letters. A sign is
    // therefore accepted only outside a word.
    boolean isUnit = (c == '°' || c == 'µ' || c == '\u00a0') && !isAsciiLetter(before);
    return COMMON_SIGNS.indexOf(c) >= 0
        && before < 0x80
        && after < 0x80
        && (isUnit || (!isAsciiLetter(before) && !isAsciiLetter(after)));
  }

  private static boolean isAsciiLetter(int c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
  }

  /**
   * Returns a short excerpt of the current line, to show to the user. The excerpt joins the bytes
   * that were just read ({@code recent} and {@code next}) with further bytes from the stream.
   */
  private static byte[] excerpt(byte[] recent, int next, InputStream in) throws IOException {
    ByteArrayOutputStream excerpt = new ByteArrayOutputStream();
    for (byte b : recent) {
      if (b == 0 || b == '\n' || b == '\r') {
        excerpt.reset();
      } else {
        excerpt.write(b);
      }
    }
    for (int b = next; b >= ' ' && excerpt.size() < 2 * recent.length; b = in.read()) {
      excerpt.write(b);
    }
    return excerpt.toByteArray();
  }

  private Charset askForEncoding(long line, byte[] excerpt) {
    List<ConsolePrompter.Choice<Charset>> choices = new ArrayList<>();
    for (String name :
        List.of(
            "windows-1252",
            "windows-1250",
            "windows-1251",
            "x-MacRoman",
            "IBM850",
            "Shift_JIS",
            "GBK",
            "EUC-KR")) {
      String reading =
          Charset.isSupported(name) ? new String(excerpt, Charset.forName(name)) : "\ufffd";
      // The excerpt may end in the middle of a character.
      int invalidAt = reading.indexOf('\ufffd');
      if (choices.isEmpty()
          || invalidAt < 0
          || (invalidAt > 0 && invalidAt == reading.length() - 1)) {
        choices.add(
            new ConsolePrompter.Choice<>(
                Printable.quoted(reading), "--encoding " + name, Charset.forName(name)));
      }
    }
    return console.ask(
        "The file is not UTF-8, and line " + line + " can be read in several encodings", choices);
  }
}
