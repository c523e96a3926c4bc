package io.nyala.semantics.regex;

import com.google.re2j.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Translates a valid Java regular expression to RE2, see {@link LinearPattern}. Every literal
 * character is written as its code point, and every class as a list of ranges.
 */
final class LinearPatternReader {
  static final String LINE_ENDS = "\n\r\u0085\u2028\u2029";

  /**
   * Maximum size of the translated pattern. RE2 may have to follow this many alternatives for each
   * character of a text.
   */
  private static final int MAX_SIZE = 1_000;

  /**
   * Maximum length of the source. This limit is needed in addition to {@link #MAX_SIZE}, which
   * ignores members of character classes and empty alternatives although RE2 takes time to compile
   * them.
   */
  private static final int MAX_LENGTH = 10_000;

  /**
   * Thrown if the expression contains something that RE2 does not support or interprets
   * differently.
   */
  static final class UntranslatableException extends Exception {
    private static final long serialVersionUID = 1L;

    UntranslatableException(String what) {
      super(what, null, false, false);
    }
  }

  private final String source;
  private final StringBuilder target = new StringBuilder();
  private final boolean anyCase;
  private final boolean dotMatchesAll;
  private int at;
  private int depth;
  private int captures;
  private long size;

  /** Whether there are alternatives outside groups. */
  private boolean choice;

  private boolean ascii;
  private boolean toLineEnd;
  private boolean spans = true;
  private boolean groups = true;

  LinearPatternReader(String source) {
    this.source = source;
    this.anyCase = source.startsWith("(?i)");
    if (anyCase) {
      at = 4;
      ascii = true;
      target.append("(?i)");
    }
    this.dotMatchesAll = source.startsWith("(?s)", at);
    if (dotMatchesAll) {
      at += 4;
    }
  }

  LinearPattern read() throws UntranslatableException {
    if (source.length() > MAX_LENGTH) {
      throw new UntranslatableException("a long pattern");
    }
    alternatives();
    if (at < source.length()) {
      throw new UntranslatableException("an unmatched closing parenthesis");
    }
    return new LinearPattern(
        Pattern.compile(target.toString()), ascii, toLineEnd, spans, spans && groups);
  }

  private boolean next(String text) {
    boolean found = source.startsWith(text, at);
    at += found ? text.length() : 0;
    return found;
  }

  private int take() throws UntranslatableException {
    if (at >= source.length()) {
      throw new UntranslatableException("the end");
    }
    return source.charAt(at++);
  }

  /**
   * Reads alternatives up to the end or a closing parenthesis. Returns true if they can match the
   * empty text.
   */
  private boolean alternatives() throws UntranslatableException {
    boolean empty = sequence();
    while (next("|")) {
      target.append('|');
      choice |= depth == 0;
      empty |= sequence();
    }
    return empty;
  }

  private boolean sequence() throws UntranslatableException {
    boolean empty = true;
    while (at < source.length() && source.charAt(at) != '|' && source.charAt(at) != ')') {
      empty &= repeated();
    }
    return empty;
  }

  private boolean repeated() throws UntranslatableException {
    int captured = captures;
    long before = size;
    grow(1);
    boolean empty = one();
    int begin = at;
    boolean optional = next("*") || next("?");
    if (!optional && !next("+") && next("{")) {
      if (empty) {
        throw new UntranslatableException(
            // Java misses some matches of such repetitions.
            "a counted repetition of a part that can be empty");
      }
      int least = count();
      int most = next(",") && source.charAt(at) != '}' ? count() : least + 1;
      at++;
      optional = least == 0;
      grow((size - before) * (most - 1L)); // RE2 expands the repetition to this many copies.
    }
    if (at == begin) {
      return empty;
    }
    next("?");
    if (next("+")) {
      throw new UntranslatableException("a possessive repetition");
    }
    target.append(source, begin, at);
    spans &= !empty;
    // Java may report a group from an iteration that it later discarded.
    groups &= captured == captures;
    return empty || optional;
  }

  private void grow(long by) throws UntranslatableException {
    size += by;
    if (size > MAX_SIZE) {
      throw new UntranslatableException("a large pattern");
    }
  }

  /**
   * Reads a number in braces. Large numbers are capped at {@link #MAX_SIZE}, because they are
   * refused anyway.
   */
  private int count() {
    int count = 0;
    while (Character.isDigit(source.charAt(at))) {
      count = Math.min(MAX_SIZE, 10 * count + source.charAt(at++) - '0');
    }
    return count;
  }

  private boolean one() throws UntranslatableException {
    int character = take();
    switch (character) {
      case '(' -> {
        return group();
      }
      case '[' -> set();
      case '.' -> target.append(dotMatchesAll ? "(?s:.)" : "[^\\n\\r\\x{85}\\x{2028}\\x{2029}]");
      case '^' -> {
        target.append("\\A");
        return true;
      }
      case '$' -> {
        toLineEnd = true;
        return end();
      }
      case '\\' -> {
        return escaped();
      }
      case '{', '*', '+', '?' -> throw new UntranslatableException("a repetition of nothing");
      default -> literal(character);
    }
    return false;
  }

  private boolean end() {
    target.append("\\z");
    // Otherwise RE2/J would mistake the end of the match for the end of the text.
    groups &= at == source.length() && !choice;
    return true;
  }

  private boolean group() throws UntranslatableException {
    if (next("?:")) {
      target.append("(?:");
    } else if (next("?")) {
      throw new UntranslatableException("a special group");
    } else {
      target.append('(');
      captures++;
    }
    depth++;
    boolean empty = alternatives();
    depth--;
    if (!next(")")) {
      throw new UntranslatableException("the end");
    }
    target.append(')');
    return empty;
  }

  private void literal(int character) throws UntranslatableException {
    if (Character.isSurrogate((char) character) || (anyCase && character > 0x7F)) {
      throw new UntranslatableException(
          "a surrogate, or a non-ASCII character while case is ignored");
    }
    target.append("\\x{").append(Integer.toHexString(character)).append('}');
  }

  private boolean escaped() throws UntranslatableException {
    int character = take();
    String ranges = ranges(character);
    if (ranges != null) {
      target.append('[').append(ranges).append(']');
      return false;
    }
    switch (character) {
      case 'b', 'B' -> {
        ascii = true;
        groups = false;
        target.append('\\').append((char) character);
        return true;
      }
      case 'A' -> {
        target.append("\\A");
        return true;
      }
      case 'z' -> {
        return end();
      }
      default -> {
        literal(plain(character));
        return false;
      }
    }
  }

  private void set() throws UntranslatableException {
    target.append(next("^") ? "[^" : "[");
    int character = take();
    do {
      if (character == '[' || character == ']' || (character == '&' && next("&"))) {
        throw new UntranslatableException("a set of sets");
      }
      String ranges = character == '\\' ? ranges(source.charAt(at)) : null;
      if (ranges == null) {
        element(character);
        if (source.charAt(at) == '-' && source.charAt(at + 1) != ']') {
          at++;
          target.append('-');
          element(take());
        }
      } else {
        at++;
        target.append(ranges);
      }
      character = take();
    } while (character != ']');
    target.append(']');
  }

  private void element(int character) throws UntranslatableException {
    if (character == '[') {
      throw new UntranslatableException("a set of sets");
    }
    literal(character == '\\' ? plain(take()) : character);
  }

  /**
   * Returns the ranges of a character class that is written as a backslash and a letter; null if
   * the letter is not a class.
   */
  private @Nullable String ranges(int letter) {
    // If case is ignored, characters outside ASCII would also match some ASCII letters.
    String rest = anyCase ? "-\\x{7F}" : "-\\x{10FFFF}";
    return switch (letter) {
      case 'd' -> "0-9";
      case 'D' -> "\\x{0}-\\x{2F}\\x{3A}" + rest;
      case 's' -> "\\x{9}-\\x{D}\\x{20}";
      case 'S' -> "\\x{0}-\\x{8}\\x{E}-\\x{1F}\\x{21}" + rest;
      case 'w' -> "0-9A-Z_a-z";
      case 'W' -> "\\x{0}-\\x{2F}\\x{3A}-\\x{40}\\x{5B}-\\x{5E}\\x{60}\\x{7B}" + rest;
      default -> null;
    };
  }

  /** Returns the character that an escape sequence stands for. */
  private int plain(int escaped) throws UntranslatableException {
    return switch (escaped) {
      case 'a' -> 0x07;
      case 'e' -> 0x1B;
      case 'f' -> '\f';
      case 'n' -> '\n';
      case 'r' -> '\r';
      case 't' -> '\t';
      case 'u' -> number(4);
      case 'x' -> number(2);
      default -> {
        if (Character.isLetterOrDigit(escaped)) {
          throw new UntranslatableException("an escape");
        }
        yield escaped;
      }
    };
  }

  private int number(int digits) throws UntranslatableException {
    if (source.charAt(at) == '{') {
      throw new UntranslatableException("an escape");
    }
    at += digits;
    return Integer.parseInt(source, at - digits, at, 16);
  }
}
