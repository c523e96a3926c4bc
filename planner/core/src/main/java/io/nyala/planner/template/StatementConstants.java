package io.nyala.planner.template;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/**
 * Holds the constants that appear in the text of a SQL statement. A constant is an integer literal
 * without a sign or suffix, or a string literal in single quotes. Two statements with the same
 * {@link #textWithMarkers} differ only in these constants.
 *
 * @param textWithMarkers the statement text with a marker character in place of each constant
 * @param constants the constants in the order in which they appear in the text
 */
public record StatementConstants(String textWithMarkers, List<Constant> constants) {
  private static final char NUMBER_MARKER = '\u0001';
  private static final char STRING_MARKER = '\u0002';

  /** Separates the indexes and values of the constants in a cache key. */
  private static final char SEPARATOR = '\u0003';

  /**
   * The maximum number of digits of an integer constant. Longer numbers can exceed the range of
   * INT, so they are not replaced by a marker.
   */
  private static final int MAX_DIGITS = 9;

  /**
   * A constant in the text.
   *
   * @param start the offset of its first character
   * @param value a Long or a String
   */
  public record Constant(int start, Object value) {}

  public StatementConstants {
    constants = List.copyOf(constants);
  }

  /**
   * Finds the constants of a statement. Returns empty if the statement has no constants, or if it
   * contains something that this simple scanner does not handle: comments, escape sequences, or
   * quotes within quotes.
   */
  public static Optional<StatementConstants> of(String text) {
    ConstantScanner scanner = new ConstantScanner(text);
    return scanner.scan() && !scanner.constants.isEmpty()
        ? Optional.of(new StatementConstants(scanner.textWithMarkers.toString(), scanner.constants))
        : Optional.empty();
  }

  public List<Object> values() {
    return constants.stream().map(Constant::value).toList();
  }

  /**
   * Returns a cache key that consists of the statement text without some of its constants.
   * Statements that differ only in those constants get the same key.
   *
   * @param ignoredConstants the indexes of the constants to leave out of the key
   */
  public String cacheKeyIgnoring(BitSet ignoredConstants) {
    StringBuilder text = new StringBuilder(textWithMarkers);
    for (int i = 0; i < constants.size(); i++) {
      if (!ignoredConstants.get(i)) {
        text.append(SEPARATOR).append(i).append(SEPARATOR).append(constants.get(i).value());
      }
    }
    return text.toString();
  }

  private static final class ConstantScanner {
    private final String text;
    private final StringBuilder textWithMarkers = new StringBuilder();
    private final List<Constant> constants = new ArrayList<>();
    private int position;

    ConstantScanner(String text) {
      this.text = text;
    }

    private char charAt(int offset) {
      return offset < text.length() ? text.charAt(offset) : ' ';
    }

    /**
     * Scans the whole statement. Returns false if the statement contains something that this
     * scanner does not handle.
     */
    boolean scan() {
      while (position < text.length()) {
        char c = text.charAt(position);
        if (c < '\t'
            || (c == '-' && charAt(position + 1) == '-')
            || (c == '/' && charAt(position + 1) == '*')) {
          return false;
        }
        if (c == '\'' || c == '"' || c == '`') {
          if (!readQuoted(c)) {
            return false;
          }
        } else if (isWordCharacter(c)) {
          readWord();
        } else {
          textWithMarkers.append(c);
          position++;
        }
      }
      return true;
    }

    private static boolean isWordCharacter(char c) {
      return Character.isLetterOrDigit(c) || c == '_' || c == '$' || c == '.';
    }

    private boolean readQuoted(char quote) {
      int end = text.indexOf(quote, position + 1);
      if (end < 0 || charAt(end + 1) == quote) {
        return false;
      }
      String content = text.substring(position + 1, end);
      if (content.chars().anyMatch(c -> c < '\t' || c == '\\')) {
        return false;
      }
      if (quote == '\'') {
        constants.add(new Constant(position, content));
        textWithMarkers.append(STRING_MARKER);
      } else {
        textWithMarkers.append(text, position, end + 1);
      }
      position = end + 1;
      return true;
    }

    /** Reads a number, a keyword, or a name with an optional qualifier. */
    private void readWord() {
      int end = position;
      boolean isAllDigits = true;
      while (end < text.length() && isWordCharacter(text.charAt(end))) {
        isAllDigits &= text.charAt(end) >= '0' && text.charAt(end) <= '9';
        end++;
      }
      if (isAllDigits && end - position <= MAX_DIGITS) {
        constants.add(new Constant(position, Long.valueOf(text.substring(position, end))));
        textWithMarkers.append(NUMBER_MARKER);
      } else {
        textWithMarkers.append(text, position, end);
      }
      position = end;
    }
  }
}
