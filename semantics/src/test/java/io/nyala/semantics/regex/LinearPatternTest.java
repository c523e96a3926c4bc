package io.nyala.semantics.regex;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** RE2 says what Java says, or nothing. */
class LinearPatternTest {
  private static final String[] ATOMS = {
    "a",
    "b",
    "c",
    "x",
    "K",
    "S",
    "é",
    ".",
    "\\.",
    "\\n",
    "\\x41",
    "\\u00e9",
    "[ab]",
    "[^a]",
    "[a-c]",
    "[-b]",
    "[b-]",
    "[\\w.]",
    "[\\s\\S]",
    "[^\\W_]",
    "\\w",
    "\\W",
    "\\s",
    "\\S",
    "\\d",
    "\\D"
  };
  private static final String[] PLACES = {"^", "$", "\\b", "\\B", "\\A", "\\z"};
  private static final String[] REPETITIONS = {
    "*", "+", "?", "{2}", "{1,2}", "{0,2}", "{2,}", "*?", "+?", "??", "{1,2}?"
  };
  private static final String LETTERS = "aaabbbccxkKsS. 1_-A\n\r\u0085\u2028é\u017f\u212a";

  private static String pick(String[] from, Random random) {
    return from[random.nextInt(from.length)];
  }

  private static String expression(int depth, Random random) {
    StringBuilder result = new StringBuilder();
    for (int i = random.nextInt(3); i >= 0; i--) {
      if (random.nextInt(5) == 0) {
        result.append(pick(PLACES, random));
        continue;
      }
      boolean group = depth > 0 && random.nextInt(3) == 0;
      result.append(
          group
              ? (random.nextBoolean() ? "(" : "(?:") + expression(depth - 1, random) + ")"
              : pick(ATOMS, random));
      result.append(random.nextInt(3) == 0 ? pick(REPETITIONS, random) : "");
    }
    if (depth > 0 && random.nextInt(4) == 0) {
      result.append('|').append(random.nextInt(6) == 0 ? "" : expression(depth - 1, random));
    }
    return result.toString();
  }

  private static String text(Random random) {
    StringBuilder result = new StringBuilder();
    int letters = random.nextBoolean() ? LETTERS.length() : 20;
    for (int i = random.nextInt(9); i > 0; i--) {
      result.append(LETTERS.charAt(random.nextInt(letters)));
    }
    return result.toString();
  }

  /** All that may be asked. */
  private static String found(TextMatches matches, LinearPattern known) {
    StringBuilder result = new StringBuilder();
    while (matches.find()) {
      if (!known.hasSameMatchBoundsAsJava()) {
        return "something";
      }
      result.append(matches.start()).append('-').append(matches.end());
      for (int group = 1; known.hasSameGroupsAsJava() && group <= matches.groupCount(); group++) {
        result.append(' ').append(matches.group(group));
      }
      result.append(';');
    }
    return result.toString();
  }

  @Test
  void randomExpressionsFindTheSame() {
    long seed = Long.getLong("nyala.test.seed", 20_261_222);
    int runs = Integer.getInteger("nyala.test.expressions", 250) * 20;
    Random random = new Random(seed);
    int compared = 0;
    for (int run = 0; run < runs; run++) {
      String expression = (random.nextInt(5) == 0 ? "(?i)" : "") + expression(3, random);
      Pattern java = Pattern.compile(expression);
      LinearPattern linear = LinearPattern.tryTranslate(expression);
      for (int i = 0; linear != null && i < 10; i++) {
        String text = text(random);
        if (linear.matchesLikeJava(text)) {
          compared++;
          assertThat(found(new TextMatches.Linear(linear, linear.pattern().matcher(text)), linear))
              .describedAs("seed %d run %d: %s on '%s'", seed, run, expression, text)
              .isEqualTo(found(new TextMatches.Backtracking(java.matcher(text)), linear));
        }
      }
    }
    assertThat(compared).isGreaterThan(3 * runs);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "(a)\\1", "a(?=b)", "(?<!a)b", "(?>a+)b", "a++", "a(?i)b", "(?m)^a", "(?<name>a)", "\\p{L}",
        "\\Qa\\E", "\\R", "\\h", "a\\Z", "[a&&[b]]", "[a[b]]", "(?i)é", "\\x{1F600}", "😀",
        "(?:a?){2}", "(?:a{1,99}){1,99}"
      })
  void hasNoWordsFor(String expression) throws PatternSyntaxException {
    Pattern.compile(expression);
    assertThat(LinearPattern.tryTranslate(expression)).isNull();
  }

  @Test
  void matchesWholeLinesAsJavaDoes() {
    Random random = new Random(5);
    int matched = 0;
    for (int run = 0; run < 3_000; run++) {
      String expression = (run % 5 == 0 ? "(?i)(?s)" : "(?s)") + expression(3, random);
      Pattern java = Pattern.compile(expression);
      LinearPattern linear = LinearPattern.tryTranslate(expression);
      for (int i = 0; linear != null && i < 10; i++) {
        String text = text(random);
        if (linear.matchesLikeJava(text)) {
          TextMatches expected = new TextMatches.Backtracking(java.matcher(text));
          TextMatches actual = new TextMatches.Linear(linear, linear.pattern().matcher(text));
          boolean matches = expected.matches();
          matched += matches ? 1 : 0;
          assertThat(actual.matches()).as("%s on '%s'", expression, text).isEqualTo(matches);
          for (int g = 1;
              matches && linear.hasSameGroupsAsJava() && g <= expected.groupCount();
              g++) {
            assertThat(actual.group(g))
                .as("%s on '%s'", expression, text)
                .isEqualTo(expected.group(g));
          }
        }
      }
    }
    assertThat(matched).isGreaterThan(300);
  }

  @Test
  void textsForWhichItWouldMeanSomethingElse() {
    LinearPattern toEnd = requireNonNull(LinearPattern.tryTranslate("a$"));
    assertThat(toEnd.matchesLikeJava("a")).isTrue();
    assertThat(toEnd.matchesLikeJava("")).isTrue();
    assertThat(toEnd.matchesLikeJava("a\n")).isFalse();
    assertThat(toEnd.matchesLikeJava("a\u2028")).isFalse();
    assertThat(toEnd.matchesLikeJava("é")).isTrue();
    assertThat(toEnd.matchesLikeJava("😀")).isFalse();
    assertThat(requireNonNull(LinearPattern.tryTranslate("a\\b")).matchesLikeJava("é")).isFalse();
    assertThat(requireNonNull(LinearPattern.tryTranslate("(?i)a")).matchesLikeJava("é")).isFalse();
  }
}
