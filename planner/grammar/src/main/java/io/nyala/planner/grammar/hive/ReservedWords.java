package io.nyala.planner.grammar.hive;

import io.nyala.planner.grammar.hive.antlr.Token;
import java.util.BitSet;

/** The keywords that Hive 4 accepts as names only in backquotes, by token type. */
final class ReservedWords {
  /** These words are never names, because too many slips would become valid statements. */
  private static final BitSet ALWAYS =
      types("AND AS CASE DISTINCT ELSE FROM HAVING JOIN NOT ON OR SELECT THEN USING WHEN WHERE");

  /** These words continue a clause or start one, so they are names only in clear positions. */
  private static final BitSet STRUCTURAL =
      types(
          """
          ALL ANY BETWEEN BY COLUMN CROSS DATABASE EXCEPT EXISTS FALSE FOR FULL GROUP IF IN INNER
          INSERT INTERSECT INTO IS LATERAL LEFT LIKE MINUS NULL ORDER OUTER OVER PARTITION QUALIFY
          REGEXP RIGHT RLIKE SET SOME TABLE TABLESAMPLE TO TRUE UNION VALUES WINDOW WITH""");

  /** These words are aliases only after AS. Without it, an operator or its operand is missing. */
  private static final BitSet OPERATORS_AND_VALUES =
      types("BETWEEN EXCEPT FALSE IN INTERSECT IS LIKE MINUS NULL OVER REGEXP RLIKE TRUE UNION");

  private static final BitSet ORDINARY =
      types(
          """
          ALTER APPLICATION ARRAY AUTHORIZATION BIGINT BINARY BOOLEAN BOTH CAST CHAR COMMIT CONF
          CONSTRAINT CONVERT CREATE CUBE CURRENT CURRENT_DATE CURRENT_TIMESTAMP CURSOR DATE DDL
          DECIMAL DELETE DESCRIBE DOUBLE DROP END EXCHANGE EXTENDED EXTERNAL EXTRACT FETCH FLOAT
          FLOOR FOLLOWING FORCE FOREIGN FUNCTION GRANT GROUPING IMPORT INT INTERVAL LEADING LESS
          LOCAL MACRO MAP MERGE MORE NONE OF OLDER ONLY OUT PERCENT PKFK_JOIN PRECEDING PRECISION
          PREPARE PRESERVE PRIMARY PROCEDURE RANGE READS REAL REDUCE REFERENCES REVOKE ROLLBACK
          ROLLUP ROW ROWS SMALLINT START SYNC THAN TIME TIMESTAMP TIMESTAMPLOCALTZ TRAILING
          TRANSFORM TRIGGER TRUNCATE UNBOUNDED UNIQUE UNIQUEJOIN UPDATE USER VARCHAR""");

  private ReservedWords() {}

  private static BitSet types(String words) {
    BitSet types = new BitSet();
    HiveLexer lexer = new HiveLexer(new ANTLRNoCaseStringStream(words));
    for (Token token = lexer.nextToken(); token.getType() != Token.EOF; token = lexer.nextToken()) {
      if (token.getChannel() == Token.DEFAULT_CHANNEL) {
        types.set(token.getType());
      }
    }
    return types;
  }

  static boolean isKeyword(int type) {
    return type == HiveParser.DIV || ExtraNodeTypes.name(type).startsWith("KW_");
  }

  static boolean isReserved(int type) {
    return isNeverName(type) || isStructural(type) || (type > 0 && ORDINARY.get(type));
  }

  static boolean isNeverName(int type) {
    return type == HiveParser.DIV || (type > 0 && ALWAYS.get(type));
  }

  static boolean isStructural(int type) {
    return type > 0 && STRUCTURAL.get(type);
  }

  static boolean needsAsBeforeAlias(int type) {
    return type > 0 && OPERATORS_AND_VALUES.get(type);
  }

  /** Returns the sentence that follows a syntax error at a reserved word. */
  static String advice(Token word) {
    return "The word '%s' at line %d:%d is reserved. If it is a name, write it in backticks: `%1$s`"
        .formatted(word.getText(), word.getLine(), word.getCharPositionInLine());
  }
}
