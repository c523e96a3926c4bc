package io.nyala.server.statement;

import java.util.Arrays;

/**
 * A name pattern with wildcards for a single character and for any sequence of characters. A
 * backslash escapes the next character. The time for matching is at most quadratic in the length of
 * the name. Regular expressions are avoided because they can take exponential time, which any
 * logged-in user could exploit with a crafted pattern. Immutable.
 */
public final class WildcardPattern {
  private static final int ANY_SEQUENCE = -1;
  private static final int ANY_CHARACTER = -2;

  private final int[] pattern;
  private final boolean ignoreCase;

  private WildcardPattern(int[] pattern, boolean ignoreCase) {
    this.pattern = pattern;
    this.ignoreCase = ignoreCase;
  }

  /**
   * Compiles a pattern.
   *
   * @param sequenceWildcards the wildcard characters that match any sequence of characters
   * @param characterWildcards the wildcard characters that match any single character
   */
  public static WildcardPattern of(
      String text, String sequenceWildcards, String characterWildcards, boolean ignoreCase) {
    int[] characters = codePoints(text, ignoreCase);
    int[] pattern = new int[characters.length];
    int length = 0;
    for (int i = 0; i < characters.length; i++) {
      int c = characters[i];
      if (c == '\\' && i + 1 < characters.length) {
        pattern[length++] = characters[++i];
      } else if (sequenceWildcards.indexOf(c) < 0) {
        pattern[length++] = characterWildcards.indexOf(c) >= 0 ? ANY_CHARACTER : c;
      } else if (length == 0 || pattern[length - 1] != ANY_SEQUENCE) {
        // consecutive sequence wildcards are equivalent to one
        pattern[length++] = ANY_SEQUENCE;
      }
    }
    return new WildcardPattern(Arrays.copyOf(pattern, length), ignoreCase);
  }

  private static int[] codePoints(String text, boolean ignoreCase) {
    return text.codePoints().map(c -> ignoreCase ? Character.toLowerCase(c) : c).toArray();
  }

  /** Returns whether the pattern matches the whole name. */
  public boolean matches(String name) {
    int[] text = codePoints(name, ignoreCase);
    int textIndex = 0;
    int patternIndex = 0;
    // Pattern position of the most recently passed sequence wildcard. After a mismatch, matching
    // backtracks and lets this wildcard consume one more character.
    int lastWildcardIndex = -1;
    int wildcardMatchEnd = 0;
    while (textIndex < text.length) {
      if (patternIndex < pattern.length && pattern[patternIndex] == ANY_SEQUENCE) {
        lastWildcardIndex = patternIndex++;
        wildcardMatchEnd = textIndex;
      } else if (patternIndex < pattern.length
          && (pattern[patternIndex] == ANY_CHARACTER || pattern[patternIndex] == text[textIndex])) {
        patternIndex++;
        textIndex++;
      } else if (lastWildcardIndex >= 0) {
        patternIndex = lastWildcardIndex + 1;
        textIndex = ++wildcardMatchEnd;
      } else {
        return false;
      }
    }
    while (patternIndex < pattern.length && pattern[patternIndex] == ANY_SEQUENCE) {
      patternIndex++;
    }
    return patternIndex == pattern.length;
  }
}
