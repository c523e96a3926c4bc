package io.nyala.planner.grammar.hive;

import static io.nyala.planner.grammar.hive.HiveParser.COMMA;
import static io.nyala.planner.grammar.hive.HiveParser.KW_ASC;
import static io.nyala.planner.grammar.hive.HiveParser.KW_BY;
import static io.nyala.planner.grammar.hive.HiveParser.KW_CLUSTER;
import static io.nyala.planner.grammar.hive.HiveParser.KW_DESC;
import static io.nyala.planner.grammar.hive.HiveParser.KW_DISTRIBUTE;
import static io.nyala.planner.grammar.hive.HiveParser.KW_FIRST;
import static io.nyala.planner.grammar.hive.HiveParser.KW_LAST;
import static io.nyala.planner.grammar.hive.HiveParser.KW_LIMIT;
import static io.nyala.planner.grammar.hive.HiveParser.KW_NULLS;
import static io.nyala.planner.grammar.hive.HiveParser.KW_OFFSET;
import static io.nyala.planner.grammar.hive.HiveParser.KW_ORDER;
import static io.nyala.planner.grammar.hive.HiveParser.KW_PARTITION;
import static io.nyala.planner.grammar.hive.HiveParser.KW_SORT;
import static io.nyala.planner.grammar.hive.HiveParser.LPAREN;
import static io.nyala.planner.grammar.hive.HiveParser.RPAREN;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_CLUSTERBY;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_DISTRIBUTEBY;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_LIMIT;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_NULLS_FIRST;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_NULLS_LAST;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_ORDERBY;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_SORTBY;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_TABSORTCOLNAMEASC;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_TABSORTCOLNAMEDESC;

import java.util.ArrayList;
import java.util.List;

/** Reads the clauses that sort, distribute and limit the rows of a query or a window. */
final class RowOrderParser {
  private final TokenCursor cursor;
  private final OperatorParser operators;

  RowOrderParser(TokenCursor cursor, OperatorParser operators) {
    this.cursor = cursor;
    this.operators = operators;
  }

  /** Reads the clauses that can end a query; none may be present. */
  List<ASTNode> queryClauses() {
    List<ASTNode> clauses = new ArrayList<>();
    if (cursor.at(KW_ORDER, KW_BY)) {
      clauses.add(orderBy());
    }
    addKeys(clauses, KW_CLUSTER, TOK_CLUSTERBY);
    addKeys(clauses, KW_DISTRIBUTE, TOK_DISTRIBUTEBY);
    addSortBy(clauses);
    int start = cursor.position();
    if (cursor.accept(KW_LIMIT)) {
      ASTNode first = operators.expression();
      if (cursor.accept(COMMA)) {
        clauses.add(cursor.node(TOK_LIMIT, start, first, operators.expression()));
      } else if (cursor.accept(KW_OFFSET)) {
        clauses.add(cursor.node(TOK_LIMIT, start, operators.expression(), first));
      } else {
        clauses.add(cursor.node(TOK_LIMIT, start, first));
      }
    } else if (!clauses.isEmpty() && cursor.accept(KW_OFFSET)) {
      clauses.add(cursor.node(ExtraNodeTypes.OFFSET, start, operators.expression()));
    }
    return clauses;
  }

  List<ASTNode> windowKeys() {
    List<ASTNode> clauses = new ArrayList<>();
    if (cursor.at(KW_CLUSTER)) {
      addKeys(clauses, KW_CLUSTER, TOK_CLUSTERBY);
      return clauses;
    }
    addKeys(clauses, cursor.at(KW_DISTRIBUTE) ? KW_DISTRIBUTE : KW_PARTITION, TOK_DISTRIBUTEBY);
    if (cursor.at(KW_ORDER)) {
      clauses.add(orderBy());
    } else {
      addSortBy(clauses);
    }
    return clauses;
  }

  ASTNode orderBy() {
    int start = cursor.position();
    cursor.expect(KW_ORDER);
    cursor.expect(KW_BY);
    return cursor.node(TOK_ORDERBY, start, sortKeys());
  }

  private void addSortBy(List<ASTNode> clauses) {
    int start = cursor.position();
    if (cursor.accept(KW_SORT, KW_BY)) {
      boolean hasParentheses = acceptListParenthesis();
      List<ASTNode> keys = sortKeys();
      if (hasParentheses) {
        cursor.expect(RPAREN);
      }
      clauses.add(cursor.node(TOK_SORTBY, start, keys));
    }
  }

  private void addKeys(List<ASTNode> clauses, int keyword, int type) {
    int start = cursor.position();
    if (cursor.accept(keyword, KW_BY)) {
      boolean hasParentheses = acceptListParenthesis();
      List<ASTNode> keys = operators.expressions();
      if (hasParentheses) {
        cursor.expect(RPAREN);
      }
      clauses.add(cursor.node(type, start, keys));
    }
  }

  /** Skips a parenthesis that encloses the whole list of keys, and not a part of the first key. */
  private boolean acceptListParenthesis() {
    return cursor.at(LPAREN)
        && !cursor.opensQuery(0)
        && cursor.encloses(0, COMMA, KW_ASC, KW_DESC, KW_NULLS)
        && cursor.accept(LPAREN);
  }

  private List<ASTNode> sortKeys() {
    List<ASTNode> keys = new ArrayList<>();
    do {
      int start = cursor.position();
      ASTNode key = operators.expression();
      boolean isDescending = !cursor.accept(KW_ASC) && cursor.accept(KW_DESC);
      boolean hasNullsFirst =
          cursor.accept(KW_NULLS, KW_FIRST)
              || (!cursor.accept(KW_NULLS, KW_LAST) && isDescending == cursor.sortsNullsLast());
      keys.add(
          cursor.node(
              isDescending ? TOK_TABSORTCOLNAMEDESC : TOK_TABSORTCOLNAMEASC,
              start,
              cursor.node(hasNullsFirst ? TOK_NULLS_FIRST : TOK_NULLS_LAST, start, key)));
    } while (cursor.accept(COMMA));
    return keys;
  }
}
