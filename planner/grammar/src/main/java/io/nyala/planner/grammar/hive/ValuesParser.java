package io.nyala.planner.grammar.hive;

import static io.nyala.planner.grammar.hive.HiveParser.COMMA;
import static io.nyala.planner.grammar.hive.HiveParser.KW_AS;
import static io.nyala.planner.grammar.hive.HiveParser.KW_DAY;
import static io.nyala.planner.grammar.hive.HiveParser.KW_END;
import static io.nyala.planner.grammar.hive.HiveParser.KW_HOUR;
import static io.nyala.planner.grammar.hive.HiveParser.KW_MINUTE;
import static io.nyala.planner.grammar.hive.HiveParser.KW_MONTH;
import static io.nyala.planner.grammar.hive.HiveParser.KW_SECOND;
import static io.nyala.planner.grammar.hive.HiveParser.KW_VALUES;
import static io.nyala.planner.grammar.hive.HiveParser.KW_YEAR;
import static io.nyala.planner.grammar.hive.HiveParser.LPAREN;
import static io.nyala.planner.grammar.hive.HiveParser.RPAREN;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_ALIAS;

import java.util.ArrayList;
import java.util.List;

/** Reads the rows of VALUES as Hive represents them: {@code inline(array(struct(…), …))}. */
final class ValuesParser {
  private final TokenCursor cursor;
  private final OperatorParser operators;
  private final QueryParser queries;

  ValuesParser(TokenCursor cursor, OperatorParser operators, QueryParser queries) {
    this.cursor = cursor;
    this.operators = operators;
    this.queries = queries;
  }

  ASTNode rows() {
    int start = cursor.position();
    cursor.expect(KW_VALUES);
    boolean isEnclosed = enclosesRows() && cursor.accept(LPAREN);
    List<ASTNode> rows = new ArrayList<>();
    do {
      rows.add(row());
    } while (cursor.accept(COMMA));
    if (isEnclosed) {
      cursor.expect(RPAREN);
    }
    return operators.call("inline", start, operators.call("array", start, rows));
  }

  /**
   * Returns whether the parenthesis encloses several rows, as in Impala's {@code VALUES ((1, 2),
   * (3, 4))}. Hive reads this as one row of structs, but it refuses an alias inside a struct.
   */
  private boolean enclosesRows() {
    if (!cursor.at(LPAREN, LPAREN) || cursor.is(cursor.after(0), COMMA)) {
      return false;
    }
    int ahead = 0;
    do {
      if (!cursor.is(ahead + 1, LPAREN) || cursor.opensQuery(ahead + 1)) {
        return false;
      }
      ahead = cursor.after(ahead + 1);
    } while (cursor.is(ahead, COMMA));
    return cursor.is(ahead, RPAREN) && (cursor.isImpala() || hasAliasInFirstRow());
  }

  private boolean hasAliasInFirstRow() {
    for (int i = 2; i < cursor.after(1) - 1; i = cursor.after(i)) {
      if (cursor.is(i, KW_AS)
          || (cursor.isName(i)
              && cursor.is(i + 1, COMMA, RPAREN)
              && cursor.endsOperand(i - 1)
              && !cursor.is(i, KW_END, KW_YEAR, KW_MONTH, KW_DAY, KW_HOUR, KW_MINUTE, KW_SECOND))) {
        return true;
      }
    }
    return false;
  }

  private ASTNode row() {
    int start = cursor.position();
    cursor.expect(LPAREN);
    List<ASTNode> values = new ArrayList<>();
    do {
      values.add(operators.columnValue());
      if (queries.acceptAliasStart()) {
        values.add(cursor.node(TOK_ALIAS, cursor.position(), cursor.alias()));
      }
    } while (cursor.accept(COMMA));
    cursor.expect(RPAREN);
    return operators.call("struct", start, values);
  }
}
