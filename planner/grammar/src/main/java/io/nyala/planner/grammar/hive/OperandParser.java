package io.nyala.planner.grammar.hive;

import static io.nyala.planner.grammar.hive.HiveParser.COMMA;
import static io.nyala.planner.grammar.hive.HiveParser.CharSetLiteral;
import static io.nyala.planner.grammar.hive.HiveParser.CharSetName;
import static io.nyala.planner.grammar.hive.HiveParser.DOT;
import static io.nyala.planner.grammar.hive.HiveParser.EOF;
import static io.nyala.planner.grammar.hive.HiveParser.IntegralLiteral;
import static io.nyala.planner.grammar.hive.HiveParser.KW_AND;
import static io.nyala.planner.grammar.hive.HiveParser.KW_AS;
import static io.nyala.planner.grammar.hive.HiveParser.KW_CASE;
import static io.nyala.planner.grammar.hive.HiveParser.KW_CAST;
import static io.nyala.planner.grammar.hive.HiveParser.KW_CURRENT_DATE;
import static io.nyala.planner.grammar.hive.HiveParser.KW_CURRENT_TIMESTAMP;
import static io.nyala.planner.grammar.hive.HiveParser.KW_DATE;
import static io.nyala.planner.grammar.hive.HiveParser.KW_DAY;
import static io.nyala.planner.grammar.hive.HiveParser.KW_DECIMAL;
import static io.nyala.planner.grammar.hive.HiveParser.KW_ELSE;
import static io.nyala.planner.grammar.hive.HiveParser.KW_END;
import static io.nyala.planner.grammar.hive.HiveParser.KW_EXISTS;
import static io.nyala.planner.grammar.hive.HiveParser.KW_FALSE;
import static io.nyala.planner.grammar.hive.HiveParser.KW_FORMAT;
import static io.nyala.planner.grammar.hive.HiveParser.KW_FROM;
import static io.nyala.planner.grammar.hive.HiveParser.KW_HOUR;
import static io.nyala.planner.grammar.hive.HiveParser.KW_INTERVAL;
import static io.nyala.planner.grammar.hive.HiveParser.KW_MINUTE;
import static io.nyala.planner.grammar.hive.HiveParser.KW_MONTH;
import static io.nyala.planner.grammar.hive.HiveParser.KW_NULL;
import static io.nyala.planner.grammar.hive.HiveParser.KW_OR;
import static io.nyala.planner.grammar.hive.HiveParser.KW_REAL;
import static io.nyala.planner.grammar.hive.HiveParser.KW_SECOND;
import static io.nyala.planner.grammar.hive.HiveParser.KW_THEN;
import static io.nyala.planner.grammar.hive.HiveParser.KW_TIMESTAMP;
import static io.nyala.planner.grammar.hive.HiveParser.KW_TIMESTAMPLOCALTZ;
import static io.nyala.planner.grammar.hive.HiveParser.KW_TO;
import static io.nyala.planner.grammar.hive.HiveParser.KW_TRUE;
import static io.nyala.planner.grammar.hive.HiveParser.KW_VARCHAR;
import static io.nyala.planner.grammar.hive.HiveParser.KW_WHEN;
import static io.nyala.planner.grammar.hive.HiveParser.KW_YEAR;
import static io.nyala.planner.grammar.hive.HiveParser.LPAREN;
import static io.nyala.planner.grammar.hive.HiveParser.LSQUARE;
import static io.nyala.planner.grammar.hive.HiveParser.Number;
import static io.nyala.planner.grammar.hive.HiveParser.NumberLiteral;
import static io.nyala.planner.grammar.hive.HiveParser.QUESTION;
import static io.nyala.planner.grammar.hive.HiveParser.RPAREN;
import static io.nyala.planner.grammar.hive.HiveParser.RSQUARE;
import static io.nyala.planner.grammar.hive.HiveParser.StringLiteral;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_CHARSETLITERAL;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_DATELITERAL;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_DECIMAL;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_DOUBLE;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_FUNCTION;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_INTERVAL_DAY_LITERAL;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_INTERVAL_DAY_TIME_LITERAL;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_INTERVAL_HOUR_LITERAL;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_INTERVAL_MINUTE_LITERAL;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_INTERVAL_MONTH_LITERAL;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_INTERVAL_SECOND_LITERAL;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_INTERVAL_YEAR_LITERAL;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_INTERVAL_YEAR_MONTH_LITERAL;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_NULL;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_PARAMETER;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_STRING;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_STRINGLITERALSEQUENCE;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_SUBQUERY_EXPR;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_SUBQUERY_OP;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_TABLE_OR_COL;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_TIMESTAMPLITERAL;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_TIMESTAMPLOCALTZLITERAL;
import static io.nyala.planner.grammar.hive.TokenCursor.synthetic;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Reads the operands of an expression: literals, names, intervals, CASE, CAST and subqueries. */
final class OperandParser {
  static final String DEFAULT_PRECISION_OF_IMPALA = "9";

  private static final Map<String, Integer> INTERVAL_UNITS =
      Map.of(
          "year", TOK_INTERVAL_YEAR_LITERAL,
          "month", TOK_INTERVAL_MONTH_LITERAL,
          "week", ExtraNodeTypes.INTERVAL_WEEK,
          "day", TOK_INTERVAL_DAY_LITERAL,
          "hour", TOK_INTERVAL_HOUR_LITERAL,
          "minute", TOK_INTERVAL_MINUTE_LITERAL,
          "second", TOK_INTERVAL_SECOND_LITERAL,
          "millisecond", ExtraNodeTypes.INTERVAL_MILLISECOND,
          "microsecond", ExtraNodeTypes.INTERVAL_MICROSECOND,
          "nanosecond", ExtraNodeTypes.INTERVAL_NANOSECOND);

  /** How many tokens, or groups in parentheses, may stand between INTERVAL and its unit. */
  private static final int MAX_INTERVAL_LENGTH = 64;

  private final TokenCursor cursor;
  private final OperatorParser operators;
  private final QueryParser queries;
  private final CallParser calls;

  /** The position of the unit of the interval whose value is being read. */
  private int pendingUnit = -1;

  OperandParser(TokenCursor cursor, OperatorParser operators, QueryParser queries) {
    this.cursor = cursor;
    this.operators = operators;
    this.queries = queries;
    this.calls = new CallParser(cursor, operators, queries);
  }

  CallParser calls() {
    return calls;
  }

  ASTNode operand() {
    int start = cursor.position();
    ASTNode operand = atom();
    while (true) {
      if (cursor.accept(LSQUARE)) {
        ASTNode index = operators.expression();
        cursor.expect(RSQUARE);
        operand = cursor.node(LSQUARE, start, operand, index);
      } else if (cursor.accept(DOT)) {
        operand = cursor.node(DOT, start, operand, cursor.name());
      } else {
        return operand;
      }
    }
  }

  private ASTNode atom() {
    int start = cursor.position();
    if (isBareInterval()) {
      return interval(start);
    }
    if (cursor.at(CharSetName, CharSetLiteral)) {
      return cursor.node(TOK_CHARSETLITERAL, start, cursor.take(), cursor.take());
    }
    if (cursor.accept(DOT, Number)) {
      cursor.markExtension();
      return cursor.leaf(Number, "0." + cursor.word(-1), start);
    }
    return switch (cursor.type(0)) {
      case Number, IntegralLiteral, NumberLiteral, KW_TRUE, KW_FALSE -> cursor.take();
      case StringLiteral -> strings();
      case KW_NULL, QUESTION ->
          cursor.node(cursor.take().getType() == KW_NULL ? TOK_NULL : TOK_PARAMETER, start);
      case KW_DATE -> typedLiteral(TOK_DATELITERAL);
      case KW_TIMESTAMP -> typedLiteral(TOK_TIMESTAMPLITERAL);
      case KW_TIMESTAMPLOCALTZ -> typedLiteral(TOK_TIMESTAMPLOCALTZLITERAL);
      case KW_CURRENT_DATE, KW_CURRENT_TIMESTAMP ->
          cursor.is(1, LPAREN) ? calls.call() : cursor.node(TOK_FUNCTION, start, cursor.take());
      case KW_INTERVAL ->
          hasIntervalUnit() && cursor.accept(KW_INTERVAL) ? interval(start) : columnOrCall();
      case KW_CASE -> caseExpression();
      case KW_CAST -> cursor.is(1, LPAREN) ? cast() : columnOrCall();
      case KW_EXISTS ->
          cursor.opensQuery(1)
              ? subquery(start, cursor.node(TOK_SUBQUERY_OP, start, cursor.take()))
              : columnOrCall();
      case LPAREN ->
          cursor.opensQuery(0) ? subquery(start, cursor.node(TOK_SUBQUERY_OP, start)) : row();
      default -> columnOrCall();
    };
  }

  private ASTNode columnOrCall() {
    if (!cursor.isName(0)) {
      throw cursor.mismatch("an expression");
    }
    int start = cursor.position();
    return cursor.is(1, LPAREN) || (cursor.is(1, DOT) && cursor.isName(2) && cursor.is(3, LPAREN))
        ? calls.call()
        : cursor.node(TOK_TABLE_OR_COL, start, cursor.name());
  }

  /** Reads a string. Hive joins it with the next string, which is an alias in Impala. */
  private ASTNode strings() {
    int start = cursor.position();
    List<ASTNode> strings = new ArrayList<>();
    do {
      strings.add(cursor.take());
    } while (cursor.at(StringLiteral) && !cursor.isImpala());
    return strings.size() == 1
        ? strings.get(0)
        : cursor.node(TOK_STRINGLITERALSEQUENCE, start, strings);
  }

  private ASTNode typedLiteral(int type) {
    if (!cursor.is(1, StringLiteral)) {
      return columnOrCall();
    }
    cursor.skip(2);
    return cursor.leaf(type, cursor.token(-1).getText(), cursor.position() - 2);
  }

  private ASTNode subquery(int start, ASTNode kind) {
    return cursor.node(TOK_SUBQUERY_EXPR, start, kind, queries.queryInParentheses());
  }

  private ASTNode row() {
    int start = cursor.position();
    cursor.expect(LPAREN);
    List<ASTNode> values = operators.expressions();
    cursor.expect(RPAREN);
    queries.hints().readHintComments();
    return values.size() == 1 ? values.get(0) : operators.call("struct", start, values);
  }

  /** Returns whether Hive's interval without a keyword follows. In Impala, its unit is an alias. */
  private boolean isBareInterval() {
    boolean hasParentheses = cursor.at(LPAREN) && cursor.is(2, RPAREN);
    return !cursor.isImpala()
        && cursor.is(hasParentheses ? 1 : 0, Number, StringLiteral)
        && cursor.is(
            hasParentheses ? 3 : 1, KW_YEAR, KW_MONTH, KW_DAY, KW_HOUR, KW_MINUTE, KW_SECOND)
        && pendingUnit != cursor.position() + (hasParentheses ? 3 : 1);
  }

  /** Returns whether the word INTERVAL at the cursor starts an interval, and is not a name. */
  private boolean hasIntervalUnit() {
    return cursor.is(1, KW_CASE) || findIntervalUnit(1) > 0 || cursor.is(1, Number, StringLiteral);
  }

  /** Returns how far ahead the unit stands whose value starts at {@code first}; 0 without unit. */
  private int findIntervalUnit(int first) {
    int ahead = first;
    for (int i = 0; i < MAX_INTERVAL_LENGTH && cursor.startsOperand(first); i++) {
      ahead = cursor.after(ahead);
      if (cursor.endsOperand(ahead - 1) && INTERVAL_UNITS.containsKey(singular(ahead))) {
        return ahead;
      }
      if (cursor.is(ahead, COMMA, RPAREN, EOF, KW_INTERVAL, KW_FROM, KW_AS, KW_AND, KW_OR)) {
        break;
      }
    }
    return 0;
  }

  private String singular(int ahead) {
    String word = cursor.isName(ahead) ? cursor.word(ahead) : "";
    return word.endsWith("s") ? word.substring(0, word.length() - 1) : word;
  }

  private ASTNode interval(int start) {
    int outerUnit = pendingUnit;
    pendingUnit = cursor.position() + findIntervalUnit(0);
    ASTNode value = operators.arithmetic();
    pendingUnit = outerUnit;
    Integer unit = INTERVAL_UNITS.get(singular(0));
    if (unit == null) {
      cursor.markExtension();
      throw cursor.mismatch("a unit of INTERVAL, from YEAR to NANOSECOND");
    }
    cursor.skip(1);
    if (unit == TOK_INTERVAL_YEAR_LITERAL && cursor.accept(KW_TO, KW_MONTH)) {
      unit = TOK_INTERVAL_YEAR_MONTH_LITERAL;
    } else if (unit == TOK_INTERVAL_DAY_LITERAL && cursor.accept(KW_TO, KW_SECOND)) {
      unit = TOK_INTERVAL_DAY_TIME_LITERAL;
    }
    return operators.call(
        "internal_interval", start, synthetic(NumberLiteral, unit.toString()), value);
  }

  private ASTNode caseExpression() {
    int start = cursor.position();
    cursor.expect(KW_CASE);
    List<ASTNode> parts = new ArrayList<>();
    boolean isSearched = cursor.at(KW_WHEN);
    if (!isSearched) {
      parts.add(operators.expression());
    }
    do {
      cursor.expect(KW_WHEN);
      parts.add(operators.expression());
      cursor.expect(KW_THEN);
      parts.add(operators.expression());
    } while (cursor.at(KW_WHEN));
    if (cursor.accept(KW_ELSE)) {
      parts.add(operators.expression());
    }
    cursor.expect(KW_END);
    return operators.call(isSearched ? "when" : "case", start, parts);
  }

  private ASTNode cast() {
    int start = cursor.position();
    cursor.skip(2);
    ASTNode value = operators.expression();
    cursor.expect(KW_AS);
    ASTNode type = type();
    if (!cursor.accept(KW_FORMAT)) {
      cursor.expect(RPAREN);
      return cursor.node(TOK_FUNCTION, start, type, value);
    }
    ASTNode pattern = cursor.take(StringLiteral, "a pattern in quotes");
    cursor.expect(RPAREN);
    ASTNode typeNumber = synthetic(NumberLiteral, Integer.toString(type.getType()));
    ASTNode call = operators.call("cast_format", start, typeNumber, value, pattern);
    call.addChild(type.getChild(0));
    return call;
  }

  private ASTNode type() {
    int start = cursor.position();
    if (cursor.is(1, RPAREN, KW_FORMAT)) {
      // Impala's VARCHAR needs no length, its REAL is a DOUBLE, and its DECIMAL has nine digits.
      if (cursor.accept(KW_VARCHAR)) {
        return cursor.node(TOK_STRING, start);
      }
      if (cursor.isImpala() && cursor.accept(KW_REAL)) {
        return cursor.node(TOK_DOUBLE, start);
      }
      if (cursor.isImpala() && cursor.accept(KW_DECIMAL)) {
        return cursor.node(TOK_DECIMAL, start, synthetic(Number, DEFAULT_PRECISION_OF_IMPALA));
      }
    }
    return cursor.readWithHive(HiveParser::type, "a type");
  }
}
