package io.nyala.semantics.regex;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nyala.semantics.EvaluationContext;
import io.nyala.semantics.regex.ByteMatcher.Purpose;
import io.nyala.semantics.value.ByteRange;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.CancellationToken;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Expressions that work without reading a character can be stopped, and keep their matches. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class CheckpointWriterTest {
  private static final String NESTED = "((((){1000}){1000}){1000}){1000}";
  private static final String[] PIECES =
      ("a~a~b~1~.~(~(~(~)~)~)~)~|~|~(?:~(?=~(?!~(?<=~(?<!~(?>~(?<n>~\\k<n>~\\1~\\2~*~+~?~{2}~{0,2}~{1,}~{~}"
              + "~^~$~\\b~\\B~\\G~\\z~\\Z~\\A~\\b{g}~\\R~\\X~[~[~[^~]~]~-~&~&&~\\Q~\\E~\\~\\c~\\d~\\pL~\\p{L}"
              + "~\\x{61}~\\x61~\\0141~(?x)~(?x)~(?-x)~(?x:~(?d)~(?i)~(?m)~ ~"
              + " ~#~\n~\r~\u2028~😀~()~(a|)")
          .split("~");

  private final CancellationToken cancellation = new CancellationToken();

  private static ByteRange bytes(String text) {
    return ByteRange.ofLiteral(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Cancels after the check that precedes each match, so only the match can notice it. */
  private boolean findCancelled(String text, String expression) {
    return CompiledExpression.searchWithStepLimit(
        new BacktrackingPattern(expression, 0),
        text,
        cancellation,
        Long.MAX_VALUE,
        matcher -> {
          cancellation.cancel(new NyalaException(ErrorCode.CANCELED, "ended"));
          return matcher.find();
        });
  }

  private static boolean find(String text, String expression) {
    EvaluationContext context = new EvaluationContext(Instant.EPOCH, ZoneOffset.UTC, "u", 1);
    return new RegularExpression().find(bytes(text), bytes(expression), context);
  }

  static Stream<String> endless() {
    return Stream.of(
        NESTED,
        "(|)".repeat(60) + "(?!)",
        "((|){99999}+){999999}+",
        "(?:^|$|\\b)".repeat(60) + "(?!)",
        "(?:a?|b?)".repeat(60) + "(?!)",
        "^?".repeat(60) + "(?!)",
        "^{2000000000}".repeat(9),
        "{2000000000}".repeat(9),
        "()" + "\\1{2000000000}".repeat(9),
        "((?=){99999}){999999}",
        "((?<=){99999}){999999}",
        "((?>){99999}){999999}",
        "((a{0}){99999}){999999}",
        "((\\Q\\E){99999}){999999}",
        "(?x) ( ( #[\n ) {99 999} ) {999 999}");
  }

  @ParameterizedTest
  @MethodSource("endless")
  void loopsWithoutReadsNoticeACancellation(String expression) {
    assertThatThrownBy(() -> findCancelled("", expression)).hasMessage("ended");
  }

  @ParameterizedTest
  @MethodSource("endless")
  void loopsWithoutReadsOverNamesReachTheStepLimit(String expression) {
    assertThatThrownBy(() -> RegularExpression.matchesWholeName(expression, ""))
        .hasMessageContaining("was stopped after 1000000 steps");
    NameRegex.tryCompile(expression, true).ifPresent(name -> assertThat(name.test("-")).isFalse());
  }

  @Test
  @Tag("ci")
  void loopsWithoutReadsReachTheStepLimit() {
    assertThatThrownBy(() -> find("a", NESTED)).hasMessageContaining("after 50001000 steps");
  }

  @Test
  void anchorsThatFailAtEachPositionNoticeACancellation() {
    String text = "a".repeat(1_000_000);
    assertThatThrownBy(() -> findCancelled(text, "\\zb|".repeat(9000) + "\\zb"))
        .hasMessage("ended");
  }

  @Test
  void lookbehindsThatFailAtEachPositionNoticeACancellation() {
    String text = "a".repeat(1_000_000);
    assertThatThrownBy(() -> findCancelled(text, "(?<=\\za{0,999999})")).hasMessage("ended");
  }

  @Test
  void longRunsOfMarksAreNotNormalized() {
    assertThat(find("e\u0301", "(?c)[é]")).isTrue();
    assertThatThrownBy(() -> find("a" + "\u0301\u0316".repeat(200_000), "(?c)[b]"))
        .hasMessageContaining("more than 1000 combining marks");
  }

  @Test
  void interruptEndsMatchesOfNames() {
    Thread.currentThread().interrupt();
    try {
      assertThatThrownBy(() -> RegularExpression.matchesWholeName("a", "a"))
          .hasMessageContaining("cancelled");
    } finally {
      assertThat(Thread.interrupted()).isTrue();
    }
  }

  @Test
  void longListsOfWordsAreMatched() {
    String words =
        IntStream.range(0, 30_000).mapToObj(i -> "<w" + i + ">").collect(Collectors.joining("|"));
    assertThat(words.length()).isGreaterThan(250_000);
    assertThat(find("x".repeat(100) + "<w29999>", words)).isTrue();
    assertThat(find("<w30000>", words)).isFalse();
    assertThat(RegularExpression.matchesWholeName(words, "<W7>")).isTrue();
    assertThat(find("a".repeat(300_001), "a".repeat(300_000))).isTrue();
    assertThatThrownBy(() -> findCancelled("x".repeat(100), words)).hasMessage("ended");
    assertThatThrownBy(() -> find("a", words + "|[(\\")).hasMessageContaining("Invalid regular");
  }

  static Stream<Named<String>> slowToCompile() {
    return Stream.of(
        Named.of("long", "a".repeat(5_000_000)),
        Named.of("lookbehinds", "(?<=a)|".repeat(20_000)),
        Named.of("nested", "(?:".repeat(200) + "a|".repeat(200_000) + ")*".repeat(200)));
  }

  @ParameterizedTest
  @MethodSource("slowToCompile")
  void expressionsThatTakeLongToCompileAreRefused(String expression) {
    String message = "too long to be compiled";
    assertThatThrownBy(() -> find("a", expression)).hasMessageContaining(message);
    assertThatThrownBy(() -> RegularExpression.matchesWholeName(expression, "a"))
        .hasMessageContaining(message);
    assertThatThrownBy(() -> RegularExpression.countGroups(expression))
        .hasMessageContaining(message);
    assertThat(NameRegex.tryCompile(expression, false)).isEmpty();
  }

  @Test
  void longExpressionsKeepTheirAnswersAndErrors() {
    String word = "a".repeat(65_000);
    assertThat(find("b" + word, word)).isTrue();
    assertThat(find("b", word + "|b")).isTrue();
    assertThat(RegularExpression.countGroups(word + "(b)")).isOne();
    assertThatThrownBy(() -> find("a", "*" + word)).hasMessageEndingWith("'*' near index 0");
  }

  @Test
  void largeProgramsAreLeftToTheJdk() {
    assertThat(ByteMatcher.tryCompile("((a{1000}){1000}){1000}", Purpose.SEARCH)).isNull();
    assertThat(ByteMatcher.tryCompile("(" + "|".repeat(60_000) + ")a", Purpose.SEARCH)).isNull();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "^[\\w.+-]+@([\\w-]+\\.)+[a-z]{2,}$",
        "(?<=^|,)(\"[^\"]*\"|[^,]*)(?=,|$)",
        "^(\\d{1,3}\\.){3}\\d{1,3}(:\\d+)?(/.*)?(\\s*)?$",
        "([^ ]*) ([^ ]*) (-|\\[[^\\]]*\\]) ([^ \"]*|\"[^\"]*\") (-|[0-9]*)(?: ([^ \"]*|\"[^\"]*\"))?"
      })
  void ordinaryExpressionsRunAsWritten(String expression) {
    GuardedText text = new GuardedText("a".repeat(100_000), cancellation, 1);
    assertThat(new BacktrackingPattern(expression, 0).matcher(text).pattern().pattern())
        .isEqualTo(expression);
  }

  @Test
  void checkpointsChangeNoMatch() {
    Random random = new Random(1);
    for (int i = Integer.getInteger("nyala.regex.rounds", 30_000); i > 0; i--) {
      StringBuilder source = new StringBuilder(random.nextInt(4) == 0 ? "(?x)" : "");
      for (int n = random.nextInt(10); n >= 0; n--) {
        source.append(PIECES[random.nextInt(PIECES.length)]);
      }
      Pattern plain;
      try {
        plain = Pattern.compile(source.toString());
      } catch (PatternSyntaxException e) {
        continue;
      }
      Pattern written = Pattern.compile(CheckpointWriter.addCheckpoints(plain.pattern()));
      for (String text : List.of("", "aab1", "ba a\nA#1", "(?!z0)[]-&😀a")) {
        assertThat(matches(written.matcher(text).useTransparentBounds(true)))
            .as("%s in %s", plain, text)
            .isEqualTo(matches(plain.matcher(text)));
      }
    }
  }

  private static List<Integer> matches(Matcher matcher) {
    List<Integer> bounds = new ArrayList<>();
    try {
      while (matcher.find()) {
        for (int group = 0; group <= matcher.groupCount(); group++) {
          bounds.add(matcher.start(group));
          bounds.add(matcher.end(group));
        }
      }
    } catch (IndexOutOfBoundsException | NullPointerException e) {
      bounds.add(-2); // the JDK fails for some odd classes and grapheme boundaries
    }
    return bounds;
  }
}
