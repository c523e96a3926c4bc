package io.nyala.spi.sql;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Splits any text into SQL tokens, in linear time and constant memory. Quotes and comments end
 * where they end for Hive's lexer. Otherwise a statement could run as one thing, and be classified
 * or audited as another. A quote or comment that is never closed reaches to the end of the text.
 */
public final class SqlTokenizer {
  /** A number is a WORD, and a hint a BLOCK_COMMENT. SPACE and SYMBOL are single characters. */
  public enum Kind {
    WORD,
    STRING,
    QUOTED_NAME,
    SYMBOL,
    SPACE,
    LINE_COMMENT,
    BLOCK_COMMENT,
    END
  }

  private static final Pattern COMMAND =
      Pattern.compile("(?i)(set|reset|(add|list|delete)\\s++(jar|file|archive)s?)\\s");

  /** The readers of these statements never pass a leading comment to Hive's lexer. */
  private static final List<String> OWN_STATEMENTS =
      List.of(
          "land from",
          "fill partitions",
          "create mask",
          "create row filter",
          "create or replace mask",
          "create or replace row filter");

  private final String text;
  private final boolean skipsGaps;
  private Kind kind = Kind.END;
  private int start;
  private boolean isBeforeStatement = true;

  /** The end of the current token; -1 until it is needed. */
  private int end;

  /** The start of the first block comment whose nested comments are not all closed. */
  private int unbalancedFrom;

  /** The last position that is read differently because a comment has not nested. */
  private int lastAmbiguous = -1;

  /** Starts at the first token, and skips white space and comments. */
  public SqlTokenizer(String text) {
    this(text, true, Integer.MAX_VALUE);
  }

  private SqlTokenizer(String text, boolean skipsGaps, int unbalancedFrom) {
    this.text = text;
    this.skipsGaps = skipsGaps;
    this.unbalancedFrom = unbalancedFrom;
    moveTo(0);
  }

  /** Returns a tokenizer for which white space and comments are tokens too. */
  public static SqlTokenizer withGaps(String text) {
    return new SqlTokenizer(text, false, Integer.MAX_VALUE);
  }

  /**
   * Returns whether a comment inside a statement may end elsewhere if only a part of the statement
   * is read, because an earlier comment does not balance. Also true if Hive's lexer would end a
   * leading comment inside a command. Such a text must not reach that lexer.
   */
  public static boolean hasAmbiguousComment(String statement) {
    SqlTokenizer tokens = new SqlTokenizer(statement);
    int first = tokens.position();
    while (!tokens.isAtEnd()) {
      tokens.advance();
    }
    return tokens.lastAmbiguous > first;
  }

  /** Returns whether a text has a block comment that an inserted value could close. */
  public static boolean hasUnclosedComment(String text) {
    SqlTokenizer tokens = new SqlTokenizer(text);
    while (!tokens.isAtEnd()) {
      tokens.advance();
    }
    return tokens.unbalancedFrom < text.length();
  }

  public Kind kind() {
    return kind;
  }

  public boolean isAtEnd() {
    return kind == Kind.END;
  }

  public boolean isAtComment() {
    return kind == Kind.LINE_COMMENT || kind == Kind.BLOCK_COMMENT;
  }

  /** Returns whether the current token is white space or a comment. */
  public boolean isAtGap() {
    return kind == Kind.SPACE || isAtComment();
  }

  /** Returns whether the current token is a keyword, in any case, or a symbol. */
  public boolean isAt(String token) {
    return text.regionMatches(true, start, token, 0, token.length())
        && end() - start == token.length();
  }

  /** Returns the position of the current token in the text. */
  public int position() {
    return start;
  }

  /** Returns the position after the current token. A line comment ends before its line break. */
  public int end() {
    if (end < 0) {
      end =
          switch (kind) {
            case WORD -> endOfWord();
            case STRING, QUOTED_NAME -> endOfQuote();
            case LINE_COMMENT -> endOfLine();
            case BLOCK_COMMENT -> endOfBlockComment();
            case SYMBOL, SPACE -> start + 1;
            case END -> start;
          };
    }
    return end;
  }

  /** Returns the current token as written; an empty string at the end of the text. */
  public String current() {
    return text.substring(start, end());
  }

  /** Returns the current token in lower case, and moves to the next one. */
  public String nextInLowerCase() {
    String token = current().toLowerCase(Locale.ROOT);
    advance();
    return token;
  }

  public void advance() {
    moveTo(end());
  }

  /** Moves past a sequence of tokens, given with blanks between them, if all of them follow. */
  public boolean skip(String sequence) {
    int first = start;
    for (String token : sequence.split(" ", -1)) {
      if (!isAt(token)) {
        moveTo(first);
        return false;
      }
      advance();
    }
    return true;
  }

  /** Moves past the next occurrence of a sequence of tokens. Returns false at the text's end. */
  public boolean skipPast(String sequence) {
    for (; !isAtEnd(); advance()) {
      if (skip(sequence)) {
        return true;
      }
    }
    return false;
  }

  /** Continues as if the text began at a position. */
  public void moveTo(int position) {
    for (start = Math.min(position, text.length()); ; start = end()) {
      end = -1;
      kind = start == text.length() ? Kind.END : kindOf(text.charAt(start));
      isBeforeStatement = isAtGap() ? isBeforeStatement : text.startsWith(";", start);
      if (!skipsGaps || !isAtGap()) {
        return;
      }
    }
  }

  private Kind kindOf(char first) {
    return switch (first) {
      case '\'', '"' -> Kind.STRING;
      case '`' -> Kind.QUOTED_NAME;
      case '-' -> text.startsWith("--", start) ? Kind.LINE_COMMENT : Kind.SYMBOL;
      case '/' -> text.startsWith("/*", start) ? Kind.BLOCK_COMMENT : Kind.SYMBOL;
      default ->
          isWordPart(first) ? Kind.WORD : Character.isWhitespace(first) ? Kind.SPACE : Kind.SYMBOL;
    };
  }

  private static boolean isWordPart(char c) {
    return c == '_' || Character.isLetterOrDigit(c);
  }

  private int endOfWord() {
    int i = start;
    while (i < text.length() && isWordPart(text.charAt(i))) {
      i++;
    }
    return i;
  }

  private int endOfQuote() {
    int i = start + 1;
    while (i < text.length() && text.charAt(i) != text.charAt(start)) {
      i += text.charAt(i) == '\\' && kind == Kind.STRING ? 2 : 1;
    }
    return Math.min(i + 1, text.length());
  }

  private int endOfLine() {
    int i = start;
    while (i < text.length() && text.charAt(i) != '\n' && text.charAt(i) != '\r') {
      i++;
    }
    return i;
  }

  /**
   * Block comments nest. Hive's lexer refuses a text in which they do not balance, but paths with
   * wildcards make such texts common in SET and in scripts. From there on, comments do not nest.
   */
  private int endOfBlockComment() {
    int depth = 0;
    for (int i = start; start < unbalancedFrom && i < text.length(); ) {
      int change = text.startsWith("/*", i) ? 1 : text.startsWith("*/", i) ? -1 : 0;
      depth += change;
      i += change == 0 ? 1 : 2;
      if (depth == 0) {
        if (!isBeforeStatement || isMarkBetweenBlanks(i)) {
          return i;
        }
        // The comment may balance only with a wildcard in the statement after it.
        SqlTokenizer after = new SqlTokenizer(text.substring(start, i), true, 0);
        if (COMMAND.matcher(text).region(start + after.position(), i).lookingAt()) {
          lastAmbiguous = Math.max(lastAmbiguous, i);
        } else if (OWN_STATEMENTS.stream().noneMatch(after::skip)) {
          return i;
        }
        break;
      }
    }
    unbalancedFrom = Math.min(unbalancedFrom, start);
    int close = text.indexOf("*/", start + 2);
    int after = close < 0 ? text.length() : close + 2;
    if (start > unbalancedFrom && text.substring(start + 2, after).contains("/*")) {
      lastAmbiguous = Math.max(lastAmbiguous, start);
    }
    return after;
  }

  /** Such a closing mark is no wildcard: it ends a statement that is commented out. */
  private boolean isMarkBetweenBlanks(int markEnd) {
    return (markEnd == text.length() || Character.isWhitespace(text.charAt(markEnd)))
        && Character.isWhitespace(text.charAt(markEnd - 3))
        && !endsInString(text.substring(start, markEnd));
  }

  /** A quote directly after a letter or digit counts as an apostrophe. */
  private static boolean endsInString(String comment) {
    SqlTokenizer tokens = new SqlTokenizer(comment, true, 0);
    while (!tokens.isAtEnd() && tokens.end() < comment.length()) {
      tokens.advance();
    }
    return tokens.kind == Kind.STRING
        && !Character.isLetterOrDigit(comment.charAt(tokens.start - 1));
  }
}
