package io.nyala.planner.grammar.hive;

import static io.nyala.planner.grammar.hive.HiveParser.COMMA;
import static io.nyala.planner.grammar.hive.HiveParser.DOT;
import static io.nyala.planner.grammar.hive.HiveParser.Identifier;
import static io.nyala.planner.grammar.hive.HiveParser.KW_BETWEEN;
import static io.nyala.planner.grammar.hive.HiveParser.KW_BY;
import static io.nyala.planner.grammar.hive.HiveParser.KW_EXISTS;
import static io.nyala.planner.grammar.hive.HiveParser.KW_IN;
import static io.nyala.planner.grammar.hive.HiveParser.KW_LIKE;
import static io.nyala.planner.grammar.hive.HiveParser.KW_OVER;
import static io.nyala.planner.grammar.hive.HiveParser.LPAREN;
import static io.nyala.planner.grammar.hive.HiveParser.LSQUARE;
import static io.nyala.planner.grammar.hive.HiveParser.MINUS;
import static io.nyala.planner.grammar.hive.HiveParser.PLUS;
import static io.nyala.planner.grammar.hive.HiveParser.RPAREN;
import static io.nyala.planner.grammar.hive.HiveParser.RSQUARE;
import static io.nyala.planner.grammar.hive.HiveParser.TILDE;

import java.util.Locale;
import java.util.Optional;

/** Derives Impala's label of a result column: its expression in lower case, evenly spaced. */
final class ColumnLabels {
  private static final int MAX_LENGTH = 767;

  private ColumnLabels() {}

  /**
   * Returns the label of the tokens that were read since {@code start}; empty if it is too long.
   */
  static Optional<String> of(TokenCursor cursor, int start) {
    StringBuilder label = new StringBuilder();
    for (int i = start - cursor.position(); i < 0 && label.length() <= MAX_LENGTH; i++) {
      if (!label.isEmpty() && hasSpaceBefore(cursor, i)) {
        label.append(' ');
      }
      label.append(
          cursor.is(i, Identifier)
              ? cursor.token(i).getText().toLowerCase(Locale.ROOT)
              : cursor.word(i));
    }
    return label.length() > MAX_LENGTH ? Optional.empty() : Optional.of(label.toString());
  }

  private static boolean hasSpaceBefore(TokenCursor cursor, int ahead) {
    int previous = ahead - 1;
    if (cursor.is(ahead, COMMA, RPAREN, DOT, LSQUARE, RSQUARE)
        || cursor.is(previous, LPAREN, DOT, LSQUARE, TILDE)) {
      return false;
    }
    if (cursor.is(previous, PLUS, MINUS)) {
      return cursor.endsOperand(previous - 1);
    }
    return !cursor.is(ahead, LPAREN)
        || !cursor.isName(previous)
        || cursor.is(previous, KW_IN, KW_OVER, KW_BY, KW_EXISTS, KW_BETWEEN, KW_LIKE);
  }
}
