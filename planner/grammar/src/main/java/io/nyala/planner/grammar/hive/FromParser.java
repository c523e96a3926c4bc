package io.nyala.planner.grammar.hive;

import static io.nyala.planner.grammar.hive.HiveParser.ByteLengthLiteral;
import static io.nyala.planner.grammar.hive.HiveParser.COMMA;
import static io.nyala.planner.grammar.hive.HiveParser.DOT;
import static io.nyala.planner.grammar.hive.HiveParser.KW_AS;
import static io.nyala.planner.grammar.hive.HiveParser.KW_BUCKET;
import static io.nyala.planner.grammar.hive.HiveParser.KW_CROSS;
import static io.nyala.planner.grammar.hive.HiveParser.KW_FOR;
import static io.nyala.planner.grammar.hive.HiveParser.KW_FROM;
import static io.nyala.planner.grammar.hive.HiveParser.KW_FULL;
import static io.nyala.planner.grammar.hive.HiveParser.KW_IN;
import static io.nyala.planner.grammar.hive.HiveParser.KW_INNER;
import static io.nyala.planner.grammar.hive.HiveParser.KW_JOIN;
import static io.nyala.planner.grammar.hive.HiveParser.KW_LATERAL;
import static io.nyala.planner.grammar.hive.HiveParser.KW_LEFT;
import static io.nyala.planner.grammar.hive.HiveParser.KW_OF;
import static io.nyala.planner.grammar.hive.HiveParser.KW_ON;
import static io.nyala.planner.grammar.hive.HiveParser.KW_OUT;
import static io.nyala.planner.grammar.hive.HiveParser.KW_OUTER;
import static io.nyala.planner.grammar.hive.HiveParser.KW_PERCENT;
import static io.nyala.planner.grammar.hive.HiveParser.KW_RIGHT;
import static io.nyala.planner.grammar.hive.HiveParser.KW_ROWS;
import static io.nyala.planner.grammar.hive.HiveParser.KW_SEMI;
import static io.nyala.planner.grammar.hive.HiveParser.KW_SYSTEM_TIME;
import static io.nyala.planner.grammar.hive.HiveParser.KW_SYSTEM_VERSION;
import static io.nyala.planner.grammar.hive.HiveParser.KW_TABLE;
import static io.nyala.planner.grammar.hive.HiveParser.KW_TABLESAMPLE;
import static io.nyala.planner.grammar.hive.HiveParser.KW_TIMESTAMP;
import static io.nyala.planner.grammar.hive.HiveParser.KW_USING;
import static io.nyala.planner.grammar.hive.HiveParser.KW_VIEW;
import static io.nyala.planner.grammar.hive.HiveParser.LPAREN;
import static io.nyala.planner.grammar.hive.HiveParser.Number;
import static io.nyala.planner.grammar.hive.HiveParser.RPAREN;
import static io.nyala.planner.grammar.hive.HiveParser.StringLiteral;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_AS_OF_TIME;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_AS_OF_VERSION;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_CROSSJOIN;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_FROM;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_FULLOUTERJOIN;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_JOIN;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_LATERAL_VIEW;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_LATERAL_VIEW_OUTER;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_LEFTOUTERJOIN;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_LEFTSEMIJOIN;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_LENGTH;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_PERCENT;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_RIGHTOUTERJOIN;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_ROWCOUNT;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_SELECT;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_SELEXPR;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_SUBQUERY;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_TABALIAS;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_TABLEBUCKETSAMPLE;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_TABLESPLITSAMPLE;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_TABNAME;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_TABREF;

import java.util.ArrayList;
import java.util.List;

/** Reads the FROM clause: tables, subqueries, lateral views and joins. */
final class FromParser {
  private static final int NO_JOIN = 0;

  private final TokenCursor cursor;
  private final OperatorParser operators;
  private final QueryParser queries;

  /** The alias or name of the last table or subquery, to which the hints of a join refer. */
  private String lastAlias = "";

  FromParser(TokenCursor cursor, OperatorParser operators, QueryParser queries) {
    this.cursor = cursor;
    this.operators = operators;
    this.queries = queries;
  }

  ASTNode from() {
    int start = cursor.position();
    cursor.expect(KW_FROM);
    return cursor.node(TOK_FROM, start, joins());
  }

  private ASTNode joins() {
    int start = cursor.position();
    ASTNode left = withLateralViews(start, relation());
    for (int type = joinType(); type != NO_JOIN; type = joinType()) {
      boolean isComma = cursor.is(-1, COMMA);
      String hints = queries.hints().readJoinHints();
      int rightStart = cursor.position();
      ASTNode right = relation();
      queries.hints().addJoinHints(hints, lastAlias);
      List<ASTNode> parts = new ArrayList<>(List.of(left, withLateralViews(rightStart, right)));
      if (!isComma && cursor.accept(KW_ON)) {
        parts.add(operators.expression());
      } else if (!isComma && cursor.accept(KW_USING)) {
        parts.add(cursor.nameList());
      }
      left = cursor.node(type, start, parts);
    }
    return left;
  }

  private int joinType() {
    if (cursor.accept(COMMA) || cursor.accept(KW_JOIN) || cursor.accept(KW_INNER, KW_JOIN)) {
      return TOK_JOIN;
    }
    if (cursor.accept(KW_CROSS, KW_JOIN)) {
      return TOK_CROSSJOIN;
    }
    if (!cursor.is(0, KW_LEFT, KW_RIGHT, KW_FULL)) {
      return NO_JOIN;
    }
    int side = cursor.take().getType();
    int type = side == KW_LEFT ? TOK_LEFTOUTERJOIN : TOK_RIGHTOUTERJOIN;
    if (side == KW_FULL) {
      cursor.accept(KW_OUTER);
      type = TOK_FULLOUTERJOIN;
    } else if (cursor.accept(KW_SEMI)) {
      type = side == KW_LEFT ? TOK_LEFTSEMIJOIN : ExtraNodeTypes.RIGHT_SEMI_JOIN;
    } else if (cursor.isWord(0, "anti")) {
      cursor.skip(1);
      type = side == KW_LEFT ? ExtraNodeTypes.LEFT_ANTI_JOIN : ExtraNodeTypes.RIGHT_ANTI_JOIN;
    } else {
      cursor.accept(KW_OUTER);
    }
    cursor.expect(KW_JOIN);
    return type;
  }

  private ASTNode relation() {
    int start = cursor.position();
    ASTNode relation;
    if (cursor.opensQuery(0)) {
      ASTNode query = queries.queryInParentheses();
      ASTNode alias = queries.acceptAliasStart() ? cursor.alias() : cursor.generateAlias();
      lastAlias = alias.getText();
      relation = cursor.node(TOK_SUBQUERY, start, query, alias);
    } else if (cursor.accept(LPAREN)) {
      relation = joins();
      cursor.expect(RPAREN);
      lastAlias = "";
    } else if (cursor.at(KW_TABLE, LPAREN)) {
      ASTNode rows = inlineTable();
      ASTNode alias = requiredAlias();
      ASTNode query = queries.queryOf(start, withColumnNames(start, rows));
      relation = cursor.node(TOK_SUBQUERY, start, query, alias);
    } else {
      relation = table();
    }
    queries.hints().readHints();
    return relation;
  }

  private ASTNode requiredAlias() {
    if (!queries.acceptAliasStart()) {
      throw cursor.mismatch("an alias");
    }
    ASTNode alias = cursor.alias();
    lastAlias = alias.getText();
    return alias;
  }

  /** Reads {@code TABLE (VALUES …)} as a call of a table function. */
  private ASTNode inlineTable() {
    cursor.skip(2);
    ASTNode rows = queries.values().rows();
    cursor.expect(RPAREN);
    return rows;
  }

  private ASTNode withColumnNames(int start, ASTNode function) {
    ASTNode item = cursor.node(TOK_SELEXPR, start, function);
    if (cursor.at(LPAREN)) {
      ASTNode names = cursor.nameList();
      for (int i = 0; i < names.getChildCount(); i++) {
        item.addChild(names.child(i));
      }
    }
    return item;
  }

  ASTNode tableName() {
    int start = cursor.position();
    List<ASTNode> parts = new ArrayList<>();
    do {
      parts.add(cursor.name());
    } while (parts.size() < 3 && cursor.accept(DOT));
    return cursor.node(TOK_TABNAME, start, parts);
  }

  private ASTNode table() {
    int start = cursor.position();
    ASTNode name = tableName();
    if (cursor.at(DOT) || (cursor.isWord(-1, "unnest") && cursor.at(LPAREN))) {
      throw cursor.refusal("a collection cannot be read as a table. Use LATERAL VIEW explode(…)");
    }
    if (cursor.is(1, LPAREN) && (cursor.isWord(0, "pivot") || cursor.isWord(0, "unpivot"))) {
      return pivot(start, cursor.node(TOK_TABREF, start, name));
    }
    List<ASTNode> parts = new ArrayList<>(List.of(name));
    boolean hasSample = addSample(parts);
    addVersion(parts);
    lastAlias = name.child(name.getChildCount() - 1).getText();
    if (queries.acceptAliasStart()) {
      parts.add(cursor.alias());
      lastAlias = parts.get(parts.size() - 1).getText();
    }
    if (!hasSample) {
      addSample(parts);
    }
    return cursor.node(TOK_TABREF, start, parts);
  }

  private ASTNode pivot(int start, ASTNode table) {
    cursor.markExtension();
    boolean isPivot = cursor.isWord(0, "pivot");
    cursor.skip(2);
    ASTNode values = isPivot ? itemList() : cursor.name();
    cursor.expect(KW_FOR);
    ASTNode column = cursor.name();
    cursor.expect(KW_IN);
    cursor.expect(LPAREN);
    ASTNode list = isPivot ? itemList() : unpivotedColumns();
    cursor.expect(RPAREN);
    cursor.expect(RPAREN);
    int type = isPivot ? ExtraNodeTypes.PIVOT : ExtraNodeTypes.UNPIVOT;
    return cursor.node(type, start, table, values, column, list, requiredAlias());
  }

  private ASTNode itemList() {
    int start = cursor.position();
    List<ASTNode> items = new ArrayList<>();
    do {
      items.add(queries.withAlias(cursor.position(), operators.expression()));
    } while (cursor.accept(COMMA));
    return cursor.node(TOK_SELECT, start, items);
  }

  private ASTNode unpivotedColumns() {
    int start = cursor.position();
    List<ASTNode> items = new ArrayList<>();
    do {
      ASTNode item = cursor.node(TOK_SELEXPR, cursor.position(), cursor.name());
      item.addChild(cursor.accept(KW_AS) ? operators.arithmetic() : null);
      items.add(item);
    } while (cursor.accept(COMMA));
    return cursor.node(TOK_SELECT, start, items);
  }

  /**
   * Reads time travel, also in Spark's spelling {@code VERSION AS OF} or {@code TIMESTAMP AS OF}.
   */
  private void addVersion(List<ASTNode> parts) {
    int start = cursor.position();
    int kind = cursor.at(KW_FOR) ? 1 : 0;
    boolean isTime = cursor.is(kind, KW_SYSTEM_TIME, KW_TIMESTAMP);
    boolean isVersion = cursor.is(kind, KW_SYSTEM_VERSION) || cursor.isWord(kind, "version");
    if (!(isTime || isVersion) || !cursor.is(kind + 1, KW_AS) || !cursor.is(kind + 2, KW_OF)) {
      return;
    }
    cursor.skip(kind + 3);
    if (isTime) {
      parts.add(cursor.node(TOK_AS_OF_TIME, start, operators.arithmetic()));
    } else {
      int literal = cursor.at(StringLiteral) ? StringLiteral : Number;
      parts.add(cursor.node(TOK_AS_OF_VERSION, start, cursor.take(literal, "a version")));
    }
  }

  private boolean addSample(List<ASTNode> parts) {
    int start = cursor.position();
    if (cursor.at(KW_TABLESAMPLE) && cursor.isWord(1, "system")) {
      cursor.markExtension();
      cursor.skip(2);
      List<ASTNode> sample = new ArrayList<>();
      sample.add(cursor.node(TOK_PERCENT, start));
      sample.add(numberInParentheses());
      if (cursor.isWord(0, "repeatable") && cursor.is(1, LPAREN)) {
        cursor.skip(1);
        sample.add(numberInParentheses());
      }
      parts.add(cursor.node(TOK_TABLESPLITSAMPLE, start, sample));
      return true;
    }
    if (!cursor.accept(KW_TABLESAMPLE, LPAREN)) {
      return false;
    }
    parts.add(cursor.accept(KW_BUCKET) ? bucketSample(start) : sampleBySize(start));
    cursor.expect(RPAREN);
    cursor.located(parts.get(parts.size() - 1), start);
    return true;
  }

  private ASTNode numberInParentheses() {
    cursor.expect(LPAREN);
    ASTNode number = cursor.take(Number, "a number");
    cursor.expect(RPAREN);
    return number;
  }

  private ASTNode bucketSample(int start) {
    List<ASTNode> parts = new ArrayList<>(List.of(cursor.take(Number, "a number")));
    cursor.expect(KW_OUT);
    cursor.expect(KW_OF);
    parts.add(cursor.take(Number, "a number"));
    if (cursor.accept(KW_ON)) {
      parts.addAll(operators.expressions());
    }
    return cursor.node(TOK_TABLEBUCKETSAMPLE, start, parts);
  }

  private ASTNode sampleBySize(int start) {
    int unit = TOK_LENGTH;
    ASTNode size = cursor.at(ByteLengthLiteral) ? cursor.take() : cursor.take(Number, "a size");
    if (size.getType() == Number) {
      unit = cursor.at(KW_ROWS) ? TOK_ROWCOUNT : TOK_PERCENT;
      cursor.expect(unit == TOK_ROWCOUNT ? KW_ROWS : KW_PERCENT);
    }
    return cursor.node(TOK_TABLESPLITSAMPLE, start, cursor.node(unit, start), size);
  }

  private ASTNode withLateralViews(int start, ASTNode relation) {
    ASTNode input = relation;
    while (startsLateralView(cursor.at(COMMA) ? 1 : 0)) {
      cursor.accept(COMMA);
      cursor.skip(1);
      int itemStart = cursor.position();
      boolean isOuter = false;
      ASTNode item;
      ASTNode alias;
      if (cursor.accept(KW_VIEW)) {
        isOuter = cursor.accept(KW_OUTER);
        item = cursor.node(TOK_SELEXPR, itemStart, operators.operands().calls().call());
        alias = cursor.name();
        for (boolean hasMore = cursor.accept(KW_AS);
            hasMore;
            hasMore = !startsLateralView(1) && cursor.accept(COMMA)) {
          item.addChild(cursor.name());
        }
      } else {
        ASTNode rows = inlineTable();
        alias = requiredAlias();
        item = withColumnNames(itemStart, rows);
      }
      item.addChild(cursor.node(TOK_TABALIAS, itemStart, alias));
      input =
          cursor.node(
              isOuter ? TOK_LATERAL_VIEW_OUTER : TOK_LATERAL_VIEW,
              start,
              cursor.node(TOK_SELECT, itemStart, item),
              input);
    }
    return input;
  }

  private boolean startsLateralView(int ahead) {
    return cursor.is(ahead, KW_LATERAL)
        && (cursor.is(ahead + 1, KW_VIEW)
            || (cursor.is(ahead + 1, KW_TABLE) && cursor.is(ahead + 2, LPAREN)));
  }
}
