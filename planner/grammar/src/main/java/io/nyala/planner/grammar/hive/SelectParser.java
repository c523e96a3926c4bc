package io.nyala.planner.grammar.hive;

import static io.nyala.planner.grammar.hive.HiveParser.COMMA;
import static io.nyala.planner.grammar.hive.HiveParser.DOT;
import static io.nyala.planner.grammar.hive.HiveParser.KW_AS;
import static io.nyala.planner.grammar.hive.HiveParser.KW_BY;
import static io.nyala.planner.grammar.hive.HiveParser.KW_CUBE;
import static io.nyala.planner.grammar.hive.HiveParser.KW_DISTINCT;
import static io.nyala.planner.grammar.hive.HiveParser.KW_GROUP;
import static io.nyala.planner.grammar.hive.HiveParser.KW_GROUPING;
import static io.nyala.planner.grammar.hive.HiveParser.KW_HAVING;
import static io.nyala.planner.grammar.hive.HiveParser.KW_QUALIFY;
import static io.nyala.planner.grammar.hive.HiveParser.KW_ROLLUP;
import static io.nyala.planner.grammar.hive.HiveParser.KW_SELECT;
import static io.nyala.planner.grammar.hive.HiveParser.KW_SETS;
import static io.nyala.planner.grammar.hive.HiveParser.KW_WHERE;
import static io.nyala.planner.grammar.hive.HiveParser.KW_WINDOW;
import static io.nyala.planner.grammar.hive.HiveParser.KW_WITH;
import static io.nyala.planner.grammar.hive.HiveParser.LPAREN;
import static io.nyala.planner.grammar.hive.HiveParser.RPAREN;
import static io.nyala.planner.grammar.hive.HiveParser.STAR;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_ALLCOLREF;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_CUBE_GROUPBY;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_GROUPBY;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_GROUPING_SETS;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_GROUPING_SETS_EXPRESSION;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_HAVING;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_QUALIFY;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_ROLLUP_GROUPBY;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_SELECT;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_SELECTDI;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_SELEXPR;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_TABLE_OR_COL;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_TABNAME;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_WHERE;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_WINDOWDEF;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reads the SELECT list, and the clauses from WHERE to QUALIFY. */
final class SelectParser {
  private final TokenCursor cursor;
  private final OperatorParser operators;
  private final QueryParser queries;

  SelectParser(TokenCursor cursor, OperatorParser operators, QueryParser queries) {
    this.cursor = cursor;
    this.operators = operators;
    this.queries = queries;
  }

  /** Reads SELECT and its items. With {@code hasLabels}, expressions get Impala's labels. */
  ASTNode selectList(boolean hasLabels) {
    int start = cursor.position();
    cursor.expect(KW_SELECT);
    queries.hints().readSelectHints();
    boolean isDistinct = cursor.accept(KW_DISTINCT);
    if (isDistinct || queries.skipAllQuantifier()) {
      queries.hints().readSelectHints();
    }
    List<ASTNode> items = new ArrayList<>();
    do {
      items.add(item(hasLabels));
    } while (cursor.accept(COMMA));
    return cursor.node(isDistinct ? TOK_SELECTDI : TOK_SELECT, start, items);
  }

  private ASTNode item(boolean hasLabel) {
    int start = cursor.position();
    ASTNode value = starOrExpression();
    if (value.getType() == TOK_ALLCOLREF) {
      return cursor.node(TOK_SELEXPR, start, value);
    }

    if (cursor.at(KW_AS, LPAREN)) {
      cursor.skip(1);
      ASTNode names = cursor.nameList();
      ASTNode item = cursor.node(TOK_SELEXPR, start, value);
      for (int i = 0; i < names.getChildCount(); i++) {
        item.addChild(names.child(i));
      }
      return item;
    }
    ASTNode item = queries.withAlias(start, value);
    boolean isColumn = value.getType() == TOK_TABLE_OR_COL || value.getType() == DOT;
    if (hasLabel && item.getChildCount() == 1 && !isColumn) {
      ColumnLabels.of(cursor, start)
          .ifPresent(label -> item.addChild(cursor.leaf(ExtraNodeTypes.LABEL, label, start)));
    }
    return item;
  }

  ASTNode starOrExpression() {
    int ahead = 0;
    while (cursor.isName(ahead) && cursor.is(ahead + 1, DOT)) {
      ahead += 2;
    }
    return cursor.is(ahead, STAR) ? allColumns(ahead / 2) : operators.expression();
  }

  private ASTNode allColumns(int qualifierCount) {
    int start = cursor.position();
    List<ASTNode> names = new ArrayList<>();
    while (names.size() < qualifierCount) {
      cursor.skip(names.isEmpty() ? 0 : 1);
      names.add(cursor.name());
    }
    List<ASTNode> table =
        names.isEmpty() ? List.of() : List.of(cursor.node(TOK_TABNAME, start, names));
    cursor.skip(names.isEmpty() ? 1 : 2);
    return cursor.node(TOK_ALLCOLREF, start, table);
  }

  /** Reads the clauses that follow FROM and belong to one SELECT; none may be present. */
  List<ASTNode> clauses() {
    List<ASTNode> clauses = new ArrayList<>();
    addCondition(clauses, KW_WHERE, TOK_WHERE);
    if (cursor.at(KW_GROUP, KW_BY)) {
      clauses.add(groupBy());
    }
    addCondition(clauses, KW_HAVING, TOK_HAVING);
    int start = cursor.position();
    if (cursor.accept(KW_WINDOW)) {
      List<ASTNode> windows = new ArrayList<>();
      do {
        int windowStart = cursor.position();
        ASTNode name = cursor.name();
        cursor.expect(KW_AS);
        ASTNode window = operators.operands().calls().window();
        windows.add(cursor.node(TOK_WINDOWDEF, windowStart, name, window));
      } while (cursor.accept(COMMA));
      clauses.add(cursor.node(KW_WINDOW, start, windows));
    }
    addCondition(clauses, KW_QUALIFY, TOK_QUALIFY);
    return clauses;
  }

  private void addCondition(List<ASTNode> clauses, int keyword, int type) {
    int start = cursor.position();
    if (cursor.accept(keyword)) {
      queries.hints().readHints();
      clauses.add(cursor.node(type, start, operators.expression()));
    }
  }

  private ASTNode groupBy() {
    int start = cursor.position();
    cursor.skip(2);
    if (cursor.accept(KW_ROLLUP, LPAREN) || cursor.accept(KW_CUBE, LPAREN)) {
      int type = cursor.is(-2, KW_ROLLUP) ? TOK_ROLLUP_GROUPBY : TOK_CUBE_GROUPBY;
      List<ASTNode> keys = operators.expressions();
      cursor.expect(RPAREN);
      return cursor.node(type, start, keys);
    }
    List<ASTNode> keys =
        cursor.at(KW_GROUPING, KW_SETS) ? new ArrayList<>() : operators.expressions();
    if (cursor.accept(KW_WITH, KW_ROLLUP) || cursor.accept(KW_WITH, KW_CUBE)) {
      return cursor.node(
          cursor.is(-1, KW_ROLLUP) ? TOK_ROLLUP_GROUPBY : TOK_CUBE_GROUPBY, start, keys);
    }
    if (!cursor.accept(KW_GROUPING, KW_SETS)) {
      return cursor.node(TOK_GROUPBY, start, keys);
    }
    cursor.expect(LPAREN);
    List<ASTNode> sets = new ArrayList<>();
    do {
      sets.add(groupingSet());
    } while (cursor.accept(COMMA));
    cursor.expect(RPAREN);
    if (keys.isEmpty()) {
      keys.addAll(distinctMembers(sets));
    }
    keys.addAll(sets);
    return cursor.node(TOK_GROUPING_SETS, start, keys);
  }

  private static List<ASTNode> distinctMembers(List<ASTNode> sets) {
    Map<String, ASTNode> members = new LinkedHashMap<>();
    for (ASTNode set : sets) {
      for (int i = 0; i < set.getChildCount(); i++) {
        members.putIfAbsent(set.child(i).toStringTree(), set.child(i));
      }
    }
    return List.copyOf(members.values());
  }

  private ASTNode groupingSet() {
    int start = cursor.position();
    if (!cursor.is(cursor.after(0), COMMA, RPAREN) || !cursor.accept(LPAREN)) {
      return cursor.node(TOK_GROUPING_SETS_EXPRESSION, start, operators.expression());
    }
    List<ASTNode> members = cursor.at(RPAREN) ? List.of() : operators.expressions();
    cursor.expect(RPAREN);
    return cursor.node(TOK_GROUPING_SETS_EXPRESSION, start, members);
  }
}
