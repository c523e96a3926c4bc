package io.nyala.planner.grammar.hive;

import io.nyala.planner.grammar.hive.antlr.CommonToken;
import io.nyala.planner.grammar.hive.antlr.Token;
import io.nyala.planner.grammar.hive.antlr.TokenStream;
import java.util.regex.Pattern;

/**
 * Converts hints to and from their form in the stored text of a view. Hive refuses a view whose
 * text has a hint outside its own grammar. Such a hint is stored as a plain comment that begins
 * with {@code nyala+}.
 */
public final class StoredHints {
  private static final String PREFIX = "nyala";
  private static final String STORED_START = "/*" + PREFIX + "+";
  private static final String NAME = "\\s*+(?:\\w++|`\\w++`)\\s*+";
  private static final String HINT =
      "\\s*+(?:mapjoin|streamtable|semi|pkfk_join)\\s*+\\(%1$s(?:,%1$s)*+\\)\\s*+".formatted(NAME);
  private static final Pattern HINTS_OF_HIVE =
      Pattern.compile(HINT + "(?:," + HINT + ")*+", Pattern.CASE_INSENSITIVE);

  private StoredHints() {}

  /** Returns the text of a query with plain comments in place of the hints that Hive refuses. */
  public static String hideFromHive(String query) {
    if (!query.contains("/*+")) {
      return query;
    }
    StringBuilder result = new StringBuilder();
    int copied = 0;
    HiveLexer lexer = new HiveLexer(new ANTLRNoCaseStringStream(query));
    for (Token token = lexer.nextToken(); token.getType() != Token.EOF; token = lexer.nextToken()) {
      if (token.getType() == HiveParser.QUERY_HINT
          && token.getChannel() == Token.DEFAULT_CHANNEL
          && !HINTS_OF_HIVE.matcher(token.getText()).matches()) {
        int plusSign = ((CommonToken) token).getStartIndex() + 2;
        result.append(query, copied, plusSign).append(PREFIX);
        copied = plusSign;
      }
    }
    return result.append(query, copied, query.length()).toString();
  }

  /** Returns a hint in its stored form. */
  static String stored(String hint) {
    return STORED_START + hint + "*/";
  }

  /** Turns the comments that {@link #hideFromHive} has written into hints again. */
  static void reveal(TokenStream tokens) {
    boolean followsSelect = false;
    for (int i = 0; i < tokens.size(); i++) {
      Token token = tokens.get(i);
      if (followsSelect && token.getType() == HiveParser.QUERY_HINT) {
        String comment = token.getText();
        if (comment.startsWith(STORED_START) && comment.endsWith("*/")) {
          token.setChannel(Token.DEFAULT_CHANNEL);
          token.setText(comment.substring(STORED_START.length(), comment.length() - 2));
        }
      }
      if (token.getChannel() == Token.DEFAULT_CHANNEL) {
        followsSelect = token.getType() == HiveParser.KW_SELECT;
      }
    }
  }
}
