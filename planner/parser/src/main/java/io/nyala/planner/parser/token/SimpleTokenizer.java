package io.nyala.planner.parser.token;

import java.util.Locale;

/**
 * Splits SQL text into tokens for the parts that are parsed without Hive's grammar, such as the
 * clauses before the nested statement in {@code CREATE SCHEDULED QUERY … AS statement}. A token is
 * a word, a quoted string or name, or one other character. White space and comments are skipped.
 */
public final class SimpleTokenizer {
  private final String text;
  private int tokenStart;
  private int tokenEnd;

  /** Creates a tokenizer whose current token is the first one of the text. */
  public SimpleTokenizer(String text) {
    this(text, 0);
  }

  /** Creates a tokenizer whose current token is the first one at or after a position. */
  public SimpleTokenizer(String text, int position) {
    this.text = text;
    this.tokenEnd = position;
    advance();
  }

  /** Returns the current token as written; an empty string at the end of the text. */
  public String current() {
    return text.substring(tokenStart, tokenEnd);
  }

  public boolean isAtEnd() {
    return tokenStart == text.length();
  }

  /** Returns the position of the current token in the text. */
  public int position() {
    return tokenStart;
  }

  /** Returns the current token as written, and moves to the next one. */
  public String next() {
    String token = current();
    advance();
    return token;
  }

  /**
   * Moves past the current token if it is the expected one, and returns whether it was.
   *
   * @param expected a keyword in lower case, or a punctuation mark
   */
  public boolean skip(String expected) {
    if (tokenEnd - tokenStart != expected.length()
        || !current().toLowerCase(Locale.ROOT).equals(expected)) {
      return false;
    }
    advance();
    return true;
  }

  private void advance() {
    tokenStart = tokenEnd;
    while (tokenStart < text.length() && isSpaceOrCommentAt(tokenStart)) {
      tokenStart = ScriptSplitter.skipToken(text, tokenStart);
    }
    tokenEnd = tokenStart;
    while (tokenEnd < text.length() && isWordPart(text.charAt(tokenEnd))) {
      tokenEnd++;
    }
    if (tokenEnd == tokenStart && tokenStart < text.length()) {
      tokenEnd = ScriptSplitter.skipToken(text, tokenStart);
    }
  }

  private boolean isSpaceOrCommentAt(int position) {
    return Character.isWhitespace(text.charAt(position))
        || text.startsWith("--", position)
        || text.startsWith("/*", position);
  }

  private static boolean isWordPart(char c) {
    return c == '_' || Character.isLetterOrDigit(c);
  }
}
