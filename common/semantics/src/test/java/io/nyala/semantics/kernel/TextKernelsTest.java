package io.nyala.semantics.kernel;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nyala.semantics.EvaluationContext;
import io.nyala.semantics.support.RandomTexts;
import io.nyala.semantics.value.ByteRange;
import io.nyala.semantics.value.BytesBuilder;
import io.nyala.semantics.value.NullFlag;
import io.nyala.semantics.value.Utf8;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Compares functions that work on bytes with the same operations on Java's strings. */
final class TextKernelsTest {
  private static final EvaluationContext CONTEXT =
      new EvaluationContext(Instant.EPOCH, ZoneOffset.UTC, "u", 1);
  private static final int ROUNDS = 10_000;

  private final Random random = new Random(1);

  @Test
  void eachCharacterChangesItsCaseAsInJava() {
    for (int c = 0; c < 0x20000; c++) {
      assertCases(range("a" + Character.toString(c)));
    }
  }

  @Test
  void textsChangeTheirCaseAsInJava() {
    for (int i = 0; i < ROUNDS; i++) {
      assertCases(randomText(40));
    }
  }

  private static void assertCases(ByteRange text) {
    String string = text.toString();
    assertEquals(
        encode(string.toUpperCase(Locale.ROOT)),
        run(out -> LetterCaseKernels.upper(text, CONTEXT, out)));
    assertEquals(
        encode(string.toLowerCase(Locale.ROOT)),
        run(out -> LetterCaseKernels.lower(text, CONTEXT, out)));
    StringBuilder words = new StringBuilder();
    int previous = ' ';
    for (int c : string.toLowerCase(Locale.ROOT).codePoints().toArray()) {
      words.appendCodePoint(
          previous <= ' ' && Character.isWhitespace(previous) ? Character.toTitleCase(c) : c);
      previous = c;
    }
    assertEquals(
        encode(words.toString()), run(out -> LetterCaseKernels.initcap(text, CONTEXT, out)));
  }

  @Test
  void translateAndReverseMoveWholeCharacters() {
    CharacterTranslation table = new CharacterTranslation();
    for (int i = 0; i < ROUNDS; i++) {
      ByteRange text = randomText(40);
      ByteRange from = randomText(12);
      ByteRange to = randomText(8);
      List<String> listed = characters(from);
      List<String> replacements = characters(to);
      List<String> characters = characters(text);
      StringBuilder expected = new StringBuilder();
      for (String character : characters) {
        int index = listed.indexOf(character);
        expected.append(
            index < 0 ? character : index < replacements.size() ? replacements.get(index) : "");
      }
      assertEquals(
          expected.toString(),
          run(out -> CharacterTranslation.translate(text, from, to, CONTEXT, table, out)));
      Collections.reverse(characters);
      assertEquals(String.join("", characters), run(out -> StringKernels.reverse(text, out)));
    }
  }

  @Test
  void searchesFromTheEndAgreeWithJava() {
    for (int i = 0; i < ROUNDS; i++) {
      ByteRange text = randomText(40);
      ByteRange part = randomText(1);
      int end = random.nextInt(text.length + 1);
      assertEquals(
          latin(text).substring(0, end).lastIndexOf(latin(part)),
          Utf8.lastIndexOf(text, part, end));
    }
  }

  @Test
  void masksReplaceEachCharacterByItsType() {
    for (int i = 0; i < ROUNDS; i++) {
      ByteRange text = randomText(30);
      ByteRange[] by = {randomText(2), randomText(2), randomText(2), randomText(2)};
      int n = random.nextInt(35) - 1;
      int[] characters = text.toString().codePoints().toArray();
      int[] masked = characters.clone();
      for (int k = 0; k < masked.length; k++) {
        int type = Character.getType(masked[k]);
        String replacement =
            by[
                type == Character.UPPERCASE_LETTER
                    ? 0
                    : type == Character.LOWERCASE_LETTER
                        ? 1
                        : type == Character.DECIMAL_DIGIT_NUMBER ? 2 : 3]
                .toString();
        if (replacement.isEmpty() && masked[k] > Character.MAX_VALUE) {
          replacement = by[3].toString();
        }
        masked[k] = replacement.isEmpty() ? masked[k] : replacement.codePointAt(0);
      }
      int cut = Math.max(0, Math.min(n, masked.length));
      int rest = masked.length - cut;
      assertEquals(
          encode(new String(masked, 0, cut) + new String(characters, cut, rest)),
          run(out -> MaskKernels.maskFirstN(text, n, by[0], by[1], by[2], by[3], by[0], out)));
      while (cut > 0 && new String(characters, 0, cut).length() > n) {
        cut--;
      }
      assertEquals(
          encode(new String(characters, 0, cut) + new String(masked, cut, masked.length - cut)),
          run(out -> MaskKernels.maskShowFirstN(text, n, by[0], by[1], by[2], by[3], by[0], out)));
    }
  }

  @Test
  void uuidsAreDistinctAndOfVersion4() {
    Set<UUID> seen = new HashSet<>();
    for (MiscKernels.UuidSource source :
        List.of(new MiscKernels.UuidSource(), new MiscKernels.UuidSource())) {
      for (int i = 0; i < 200; i++) {
        String text = run(out -> MiscKernels.uuid(source, out));
        UUID uuid = UUID.fromString(text);
        assertEquals(List.of(text, 4, 2), List.of(uuid.toString(), uuid.version(), uuid.variant()));
        seen.add(uuid);
      }
    }
    assertEquals(400, seen.size());
  }

  @Test
  void levenshteinAgreesWithTheFullMatrix() {
    for (int round = 0; round < ROUNDS / 5; round++) {
      ByteRange left = randomText(80);
      ByteRange right = randomText(80);
      int[] a = left.toString().codePoints().toArray();
      int[] b = right.toString().codePoints().toArray();
      int[][] matrix = new int[a.length + 1][b.length + 1];
      for (int i = 0; i <= a.length; i++) {
        for (int j = 0; j <= b.length; j++) {
          matrix[i][j] =
              i == 0 || j == 0
                  ? i + j
                  : Math.min(
                      matrix[i - 1][j - 1] + (a[i - 1] == b[j - 1] ? 0 : 1),
                      Math.min(matrix[i - 1][j], matrix[i][j - 1]) + 1);
        }
      }
      assertEquals(matrix[a.length][b.length], StringKernels.levenshtein(left, right, CONTEXT));
    }
  }

  @Test
  void encodingsAgreeWithJava() {
    for (int i = 0; i < ROUNDS; i++) {
      ByteRange text = randomText(30);
      assertEquals(
          HexFormat.of().withUpperCase().formatHex(text.toByteArray()),
          run(out -> EncodingKernels.hex(text, out)));
      ByteRange hexDigits =
          range(HexFormat.of().formatHex(text.toByteArray()).replaceFirst("^0", ""));
      assertEquals(latin(text), run(out -> EncodingKernels.unhex(hexDigits, out, new NullFlag())));
      String digits =
          latin(text).split("=", -1)[0].replace('-', '+').replaceAll("[^A-Za-z0-9+/]", "");
      byte[] decoded =
          Base64.getDecoder()
              .decode(digits.substring(0, digits.length() - (digits.length() % 4 == 1 ? 1 : 0)));
      assertEquals(
          new String(decoded, ISO_8859_1), run(out -> EncodingKernels.unbase64(text, out)));
      long number = i == 0 ? Long.MIN_VALUE : random.nextLong() >> random.nextInt(64);
      int base = 2 + random.nextInt(35);
      ByteRange hex = range(Long.toHexString(number));
      assertEquals(
          Long.toUnsignedString(number, base).toUpperCase(Locale.ROOT),
          run(out -> EncodingKernels.conv(hex, 16, base, out, new NullFlag())));
      assertEquals(
          Long.toString(number, base).toUpperCase(Locale.ROOT),
          run(out -> EncodingKernels.conv(hex, 16, -base, out, new NullFlag())));
    }
  }

  private ByteRange randomText(int maxCharacters) {
    return RandomTexts.inLargerArray(random, RandomTexts.bytes(random, maxCharacters));
  }

  /** Cuts a text before each byte that is not a continuation byte. */
  private static List<String> characters(ByteRange text) {
    String bytes = latin(text);
    int[] cuts =
        IntStream.rangeClosed(0, text.length)
            .filter(i -> i == 0 || i == text.length || bytes.charAt(i) >> 6 != 2)
            .toArray();
    List<String> characters = new ArrayList<>();
    for (int i = 1; i < cuts.length; i++) {
      characters.add(bytes.substring(cuts[i - 1], cuts[i]));
    }
    return characters;
  }

  static ByteRange range(String text) {
    return ByteRange.ofLiteral(text.getBytes(UTF_8));
  }

  private static String latin(ByteRange text) {
    return new String(text.toByteArray(), ISO_8859_1);
  }

  static String encode(String text) {
    return latin(range(text));
  }

  /** Returns what a function appends to a full builder, with one character for each byte. */
  static String run(Consumer<BytesBuilder> function) {
    BytesBuilder result = new BytesBuilder(1);
    result.append((byte) '#');
    function.accept(result);
    assertEquals('#', result.array()[0]);
    return new String(result.array(), 1, result.size() - 1, ISO_8859_1);
  }
}
