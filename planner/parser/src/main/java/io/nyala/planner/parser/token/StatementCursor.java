package io.nyala.planner.parser.token;

import io.nyala.planner.parser.Identifier;
import io.nyala.planner.parser.Location;
import io.nyala.planner.parser.QualifiedName;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.sql.SqlTokenizer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Reads keywords, names and lists from the text of a statement, from left to right. */
public final class StatementCursor {
  private static final int MAX_TOKEN_LENGTH_IN_ERROR = 40;
  private static final int MAX_LIST_ENTRIES = 10_000;
  private static final String NAME = "\\w+|`[^`.]+`";

  private final String text;
  private final SqlTokenizer tokens;
  private String syntax = "";

  public StatementCursor(String text) {
    this.text = text;
    this.tokens = new SqlTokenizer(text);
  }

  /** Sets the form of the statement that later errors recommend. */
  public void useSyntax(String form) {
    syntax = form;
  }

  public int position() {
    return tokens.position();
  }

  public void moveTo(int position) {
    tokens.moveTo(position);
  }

  public boolean isAtEnd() {
    return tokens.isAtEnd();
  }

  /** Returns the current token in lower case. */
  public String peek() {
    return tokens.current().toLowerCase(Locale.ROOT);
  }

  /** Returns the current token as written. */
  public String current() {
    return tokens.current();
  }

  public String next() {
    String token = current();
    tokens.advance();
    return token;
  }

  /** Returns whether one of the sequences of words follows, and stays at the current token. */
  public boolean isAt(String... alternatives) {
    int start = position();
    boolean follows = skipOptional(alternatives);
    moveTo(start);
    return follows;
  }

  /** Returns whether a word follows that is not only the start of a key or path. */
  public boolean isAtCommand(String word) {
    if (!tokens.isAt(word)) {
      return false;
    }
    SqlTokenizer following = SqlTokenizer.withGaps(text);
    following.moveTo(tokens.end());
    return following.isAtGap() || following.isAtEnd();
  }

  /** Returns the text after the current word; see {@link ScriptSplitter#withoutComments}. */
  public String commandArguments(boolean hasValue) {
    // The command's word stays in front, because a comment before a statement has its own rule.
    String word = tokens.current();
    return ScriptSplitter.withoutComments(word + " " + text.substring(tokens.end()), true, hasValue)
        .substring(word.length())
        .strip();
  }

  /** Moves past a sequence of lower-case words with blanks between them, if all of them follow. */
  public boolean skip(String words) {
    return tokens.skip(words);
  }

  /** Moves past the first of the alternatives that follows, and returns whether one does. */
  public boolean skipOptional(String... alternatives) {
    return Stream.of(alternatives).anyMatch(tokens::skip);
  }

  public void expect(String words) {
    if (!skip(words)) {
      throw unexpected(words.toUpperCase(Locale.ROOT));
    }
  }

  /** Returns a result, after checking that the text has no further token. */
  public <T> T atEnd(T result) {
    if (!isAtEnd()) {
      throw unexpected("the end of the statement");
    }
    return result;
  }

  public boolean isAtName() {
    return tokens.current().matches(NAME);
  }

  /** Reads a name without changing its case. */
  public String caseSensitiveName() {
    return nextMatching(NAME, "a name").replace("`", "");
  }

  /** Reads one token, which must match a regular expression. */
  public String nextMatching(String pattern, String expected) {
    if (!current().matches(pattern)) {
      throw unexpected(expected);
    }
    return next();
  }

  public Identifier name() {
    return new Identifier(location(), caseSensitiveName());
  }

  public QualifiedName table() {
    Identifier first = name();
    return skip(".")
        ? new QualifiedName(first.location(), Optional.of(first.name()), name().name())
        : new QualifiedName(first.location(), Optional.empty(), first.name());
  }

  public boolean isAtString() {
    return isQuoted(current());
  }

  /** Returns whether a text stands in single or double quotes. */
  public static boolean isQuoted(String token) {
    return token.length() >= 2
        && "'\"".indexOf(token.charAt(0)) >= 0
        && token.endsWith(token.substring(0, 1));
  }

  public String string() {
    if (!isAtString()) {
      throw unexpected("a string");
    }
    return StringEscapes.unescape(next());
  }

  public void skipNumber() {
    nextMatching("[0-9]+", "a whole number");
  }

  /** Reads a list in parentheses, which may be empty. */
  public <T> List<T> list(Supplier<T> entry) {
    expect("(");
    List<T> entries = new ArrayList<>();
    if (!skip(")")) {
      do {
        entries.add(entry.get());
      } while (entries.size() < MAX_LIST_ENTRIES && skip(","));
      expect(")");
    }
    return entries;
  }

  /** Reads {@code ('key' = 'value', …)}. */
  public Map<String, String> properties() {
    Map<String, String> properties = new LinkedHashMap<>();
    list(() -> {
          String key = string();
          expect("=");
          return Map.entry(key, string());
        })
        .forEach(entry -> properties.put(entry.getKey(), entry.getValue()));
    return properties;
  }

  /** Returns the text up to the next comma or closing parenthesis that is not nested. */
  public String listEntryText() {
    int start = position();
    for (int depth = 0;
        !isAtEnd() && (depth > 0 || !(peek().equals(",") || peek().equals(")"))); ) {
      String token = next();
      depth += token.equals("(") ? 1 : token.equals(")") ? -1 : 0;
    }
    return textFrom(start);
  }

  /** Returns the text of a list, with its parentheses. */
  public String listText() {
    int start = position();
    var unused = list(this::listEntryText);
    return textFrom(start);
  }

  /** Returns the text from a position to the current token. */
  public String textFrom(int start) {
    return text.substring(start, position());
  }

  /** Returns the remaining text, and stays at the current token. */
  public String rest() {
    return text.substring(position());
  }

  /**
   * Returns the whole text with blanks from a position to the current token; offsets stay valid.
   */
  public String textWithBlanksFrom(int start) {
    char[] result = text.toCharArray();
    for (int i = start; i < position(); i++) {
      result[i] = result[i] == '\n' ? '\n' : ' ';
    }
    return new String(result);
  }

  /** Returns the location of the current token. */
  public Location location() {
    int start = position();
    int line = 1;
    int lineStart = 0;
    for (int end = text.indexOf('\n'); end >= 0 && end < start; end = text.indexOf('\n', end + 1)) {
      line++;
      lineStart = end + 1;
    }
    return new Location(line, start - lineStart, start, start + tokens.current().length());
  }

  public NyalaException unexpected(String expected) {
    String found = isAtEnd() ? "<EOF>" : tokens.current();
    return HiveErrors.syntaxError(
        "line %s expected %s near '%s'. Write %s"
            .formatted(
                location(),
                expected,
                found.substring(0, Math.min(found.length(), MAX_TOKEN_LENGTH_IN_ERROR)),
                syntax));
  }
}
