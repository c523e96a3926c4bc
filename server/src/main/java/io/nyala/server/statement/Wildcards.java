package io.nyala.server.statement;

import java.util.Arrays;

/**
 * A name pattern with wildcards for a single character and for any sequence of characters. A
 * backslash escapes the next character. Matching takes at most quadratic time in the length of the
 * name, because every user who can log in can send any pattern. A regular expression could take
 * exponential time. Immutable.
 */
public final class Wildcards {
  private static final int ANY_SEQUENCE = -1;
  private static final int ANY_CHARACTER = -2;

  private final int[] pattern;
  private final boolean ignoreCase;

  private Wildcards(int[] pattern, boolean ignoreCase) {
    this.pattern = pattern;
    this.ignoreCase = ignoreCase;
  }

  /**
   * Compiles a pattern. @param runs the wildcard characters that match any sequence of characters
   *
   * @param singles the wildcard characters that match any single character
   */
  public static Wildcards of(String text, String runs, String singles, boolean ignoreCase) {
    int[] characters = codePoints(text, ignoreCase);
    int[] pattern = new int[characters.length];
    int length = 0;
    for (int i = 0; i < characters.length; i++) {
      int c = characters[i];
      if (c == '\\' && i + 1 < characters.length) {
        pattern[length++] = characters[++i];
      } else if (runs.indexOf(c) < 0) {
        pattern[length++] = singles.indexOf(c) >= 0 ? ANY_CHARACTER : c;
      } else if (length == 0 || pattern[length - 1] != ANY_SEQUENCE) {
        // consecutive sequence wildcards are equivalent to one
        pattern[length++] = ANY_SEQUENCE;
      }
    }
    return new Wildcards(Arrays.copyOf(pattern, length), ignoreCase);
  }

  private static int[] codePoints(String text, boolean ignoreCase) {
    return text.codePoints().map(c -> ignoreCase ? Character.toLowerCase(c) : c).toArray();
  }

  /** Returns whether the pattern matches the whole name. */
  public boolean matches(String name) {
    int[] text = codePoints(name, ignoreCase);
    int at = 0;
    int next = 0;
    // Pattern position of the last sequence wildcard. After a mismatch, matching backtracks and
    // lets this wildcard consume one more character.
    int run = -1;
    int taken = 0;
    while (at < text.length) {
      if (next < pattern.length && pattern[next] == ANY_SEQUENCE) {
        run = next++;
        taken = at;
      } else if (next < pattern.length
          && (pattern[next] == ANY_CHARACTER || pattern[next] == text[at])) {
        next++;
        at++;
      } else if (run >= 0) {
        next = run + 1;
        at = ++taken;
      } else {
        return false;
      }
    }
    while (next < pattern.length && pattern[next] == ANY_SEQUENCE) {
      next++;
    }
    return next == pattern.length;
  }
}
