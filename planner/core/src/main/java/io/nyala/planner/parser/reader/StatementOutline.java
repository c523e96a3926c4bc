package io.nyala.planner.parser.reader;

import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * What the keywords of a statement tell without parsing it. Reading them takes one quick pass over
 * the text. The outline of a text that is not a valid statement has no meaning.
 */
public final class StatementOutline {
  /** First words of queries. The same words can begin an INSERT. */
  private static final Set<String> QUERY_WORDS =
      Set.of("select", "with", "from", "values", "map", "reduce");

  /** First words of the other statements that return rows. */
  private static final Set<String> INSPECTION_WORDS = Set.of("show", "describe", "desc", "explain");

  /** First words of statements of which only some forms return rows. */
  private static final Set<String> AMBIGUOUS_WORDS = Set.of("set", "list", "execute");

  private final String text;
  private int at;

  private StatementOutline(String text) {
    this.text = text;
  }

  /** Returns whether a statement has a result set; empty if its keywords do not tell. */
  public static Optional<Boolean> returnsRows(String statement) {
    StatementOutline outline = new StatementOutline(statement);
    String first = outline.nextWord();
    if (AMBIGUOUS_WORDS.contains(first)) {
      return Optional.empty();
    }
    return Optional.of(
        QUERY_WORDS.contains(first) ? !outline.skipTo("insert") : INSPECTION_WORDS.contains(first));
  }

  /** Returns the name in {@code EXECUTE name}, in lower case; empty for other statements. */
  public static Optional<String> executedName(String statement) {
    StatementOutline outline = new StatementOutline(statement);
    return outline.nextWord().equals("execute")
        ? Optional.of(outline.nextWord())
        : Optional.empty();
  }

  /** Returns whether a statement is KILL QUERY. */
  public static boolean isKill(String statement) {
    return new StatementOutline(statement).nextWord().equals("kill");
  }

  private boolean skipTo(String keyword) {
    for (String word = nextWord(); !word.isEmpty(); word = nextWord()) {
      if (word.equals(keyword)) {
        return true;
      }
    }
    return false;
  }

  /** Returns the next word outside of quotes and comments in lower case; empty at the end. */
  private String nextWord() {
    while (at < text.length() && !isWordPart(text.charAt(at))) {
      at = ScriptSplitter.skipPiece(text, at);
    }
    int start = Math.min(at, text.length());
    int end = start;
    while (end < text.length() && isWordPart(text.charAt(end))) {
      end++;
    }
    at = end;
    return text.substring(start, end).toLowerCase(Locale.ROOT);
  }

  private static boolean isWordPart(char c) {
    return c == '_' || Character.isLetterOrDigit(c);
  }
}
