package io.nyala.planner.grammar.hive;

import static io.nyala.planner.grammar.hive.HiveParser.COMMA;
import static io.nyala.planner.grammar.hive.HiveParser.EQUAL;
import static io.nyala.planner.grammar.hive.HiveParser.KW_DIRECTORY;
import static io.nyala.planner.grammar.hive.HiveParser.KW_EXISTS;
import static io.nyala.planner.grammar.hive.HiveParser.KW_IF;
import static io.nyala.planner.grammar.hive.HiveParser.KW_INSERT;
import static io.nyala.planner.grammar.hive.HiveParser.KW_INTO;
import static io.nyala.planner.grammar.hive.HiveParser.KW_LOCAL;
import static io.nyala.planner.grammar.hive.HiveParser.KW_NOT;
import static io.nyala.planner.grammar.hive.HiveParser.KW_OVERWRITE;
import static io.nyala.planner.grammar.hive.HiveParser.KW_PARTITION;
import static io.nyala.planner.grammar.hive.HiveParser.KW_TABLE;
import static io.nyala.planner.grammar.hive.HiveParser.LPAREN;
import static io.nyala.planner.grammar.hive.HiveParser.RPAREN;
import static io.nyala.planner.grammar.hive.HiveParser.StringLiteral;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_DESTINATION;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_IFNOTEXISTS;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_INSERT_INTO;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_PARTSPEC;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_PARTVAL;
import static io.nyala.planner.grammar.hive.HiveParser.TOK_TAB;

import java.util.ArrayList;
import java.util.List;

/** Reads an INSERT up to its query, with the clauses in the order of Hive or of Impala. */
final class InsertParser {
  private final TokenCursor cursor;
  private final OperatorParser operators;
  private final FromParser tables;
  private final ImpalaHints hints;

  InsertParser(TokenCursor cursor, OperatorParser operators, FromParser tables, ImpalaHints hints) {
    this.cursor = cursor;
    this.operators = operators;
    this.tables = tables;
    this.hints = hints;
  }

  ASTNode destination() {
    int start = cursor.position();
    cursor.expect(KW_INSERT);
    hints.readInsertHints();
    boolean overwrites = cursor.accept(KW_OVERWRITE);
    if (!overwrites && !cursor.accept(KW_INTO)) {
      throw cursor.mismatch("INTO or OVERWRITE");
    }
    if (overwrites
        && (cursor.at(KW_DIRECTORY, StringLiteral) || cursor.at(KW_LOCAL, KW_DIRECTORY))) {
      return cursor.node(
          TOK_DESTINATION, start, cursor.readWithHive(HiveParser::destination, "a directory"));
    }
    if (!cursor.accept(KW_TABLE) && overwrites) {
      cursor.markExtension();
    }
    List<ASTNode> parts = new ArrayList<>();
    ASTNode table = cursor.node(TOK_TAB, cursor.position(), tables.tableName());
    parts.add(table);
    boolean hasColumns = addColumns(parts);
    if (cursor.at(KW_PARTITION)) {
      table.addChild(partition());
    }
    if (!hasColumns) {
      addColumns(parts);
    }
    if (overwrites && cursor.accept(KW_IF, KW_NOT)) {
      cursor.expect(KW_EXISTS);
      parts.add(cursor.node(TOK_IFNOTEXISTS, start));
    }
    hints.readInsertHints();
    return cursor.node(overwrites ? TOK_DESTINATION : TOK_INSERT_INTO, start, parts);
  }

  private boolean addColumns(List<ASTNode> parts) {
    return cursor.at(LPAREN) && !cursor.opensQuery(0) && parts.add(cursor.nameList());
  }

  private ASTNode partition() {
    int start = cursor.position();
    cursor.skip(1);
    cursor.expect(LPAREN);
    List<ASTNode> keys = new ArrayList<>();
    do {
      int keyStart = cursor.position();
      ASTNode name = cursor.name();
      keys.add(
          cursor.accept(EQUAL)
              ? cursor.node(TOK_PARTVAL, keyStart, name, operators.expression())
              : cursor.node(TOK_PARTVAL, keyStart, name));
    } while (cursor.accept(COMMA));
    cursor.expect(RPAREN);
    return cursor.node(TOK_PARTSPEC, start, keys);
  }
}
