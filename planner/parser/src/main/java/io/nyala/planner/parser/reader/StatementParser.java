package io.nyala.planner.parser.reader;

import io.nyala.planner.grammar.hive.ASTNode;
import io.nyala.planner.grammar.hive.GrammarException;
import io.nyala.planner.grammar.hive.GrammarLimits;
import io.nyala.planner.grammar.hive.HiveGrammar;
import io.nyala.planner.grammar.hive.ParseSettings;
import io.nyala.planner.parser.AlterStatement.AlterViewAs;
import io.nyala.planner.parser.DeepStackExecutor;
import io.nyala.planner.parser.DefinitionStatement.CreateView;
import io.nyala.planner.parser.Location;
import io.nyala.planner.parser.MaterializedViewStatement.CreateMaterializedView;
import io.nyala.planner.parser.SqlExpression;
import io.nyala.planner.parser.Statement;
import io.nyala.planner.parser.impala.HiveReader;
import io.nyala.planner.parser.impala.ImpalaReader;
import io.nyala.planner.parser.token.ScriptSplitter;
import io.nyala.planner.parser.token.StatementCursor;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.SqlDialect;
import io.nyala.spi.sql.SqlTokenizer;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Parses the text of a statement. Immutable and thread-safe. The parser runs on the caller's
 * thread, which must have a large stack because the parser is recursive. {@link DeepStackExecutor}
 * provides such threads.
 *
 * <p>Failures are {@link NyalaException}s with codes such as PARSE_ERROR (with Hive's message),
 * NOT_SUPPORTED and STATEMENT_TOO_LARGE.
 */
public final class StatementParser {
  private final HiveGrammar grammar;

  public StatementParser(GrammarLimits limits) {
    this.grammar = new HiveGrammar(limits);
  }

  /**
   * Parses one statement. One trailing semicolon is allowed.
   *
   * @param text the text, which may contain comments; more than one statement is an error
   */
  public Statement parse(String text) {
    return parse(text, ParseSettings.DEFAULT);
  }

  /**
   * Parses one statement with the given session settings. These settings determine the meaning of
   * double quotes and the default sort order of NULLs.
   */
  public Statement parse(String text, ParseSettings settings) {
    List<String> statements = ScriptSplitter.split(text);
    if (statements.isEmpty()) {
      throw HiveErrors.syntaxError("line 1:0 cannot recognize input near '<EOF>' '<EOF>' '<EOF>'");
    }
    if (statements.size() > 1) {
      throw HiveErrors.syntaxError(
          "the text contains " + statements.size() + " statements. Send them one at a time");
    }
    String statement = statements.get(0);
    if (statement.contains("/*")
        && SqlTokenizer.hasAmbiguousComment(text)
        && CommandReader.read(new StatementCursor(statement)).isEmpty()) {
      throw unclosedCommentError();
    }
    if (settings.doubleQuotedNames()
        && hasEscapedDoubleQuote(statement)
        && CommandReader.read(new StatementCursor(statement)).isEmpty()) {
      throw HiveErrors.syntaxError(
          "a name in double quotes has a backslash before a quote. Enclose it in backticks");
    }
    if (ScheduleReader.isScheduledQueryDdl(statement)) {
      return withClientErrors(
          () -> ScheduleReader.read(statement, grammar, settings, body -> parse(body, settings)));
    }
    StatementCursor cursor = new StatementCursor(statement);
    return cursor.skip("explain")
        ? ExplainReader.read(
            cursor,
            explained -> parsePlain(explained, settings),
            explained -> parseTree(explained, settings))
        : parsePlain(statement, settings);
  }

  /**
   * Parses a statement other than EXPLAIN and scheduled queries, which therefore cannot nest. Each
   * reader recognizes its statements by their first tokens.
   */
  private Statement parsePlain(String text, ParseSettings settings) {
    List<Function<StatementCursor, Optional<Statement>>> readers =
        List.of(
            CommandReader::read,
            FillReader::read,
            InspectionReader::readShow,
            InspectionReader::readEndCommit,
            cursor -> LandingReader.read(cursor, insert -> parseWithHiveGrammar(insert, settings)),
            cursor -> RestrictionReader.read(cursor, settings));
    StatementCursor cursor = new StatementCursor(text);
    int start = cursor.position();
    for (var reader : readers) {
      Optional<Statement> statement = reader.apply(cursor);
      if (statement.isPresent()) {
        return statement.get();
      }
      cursor.moveTo(start);
    }
    refuseByFirstWords(cursor);
    return parseHiveOrImpala(text, settings);
  }

  /** Refuses DFS and Hive's workload management, also if their syntax is wrong. */
  private static void refuseByFirstWords(StatementCursor cursor) {
    if (cursor.isAtCommand("dfs")) {
      throw TreeReader.notSupported(
          Location.NONE,
          "DFS, because the server does not run shell commands. Run hdfs dfs in a shell instead");
    }
    if (cursor.skipOptional(
            "create", "alter", "drop", "replace active", "replace", "enable", "disable")
        && cursor.isAt(
            "pool",
            "resource plan",
            "trigger",
            "user mapping",
            "group mapping",
            "application mapping",
            "workload management")) {
      throw TreeReader.notSupported(
          Location.NONE,
          "Hive's resource plans, with their pools, triggers and mappings. Define pools as docs/operate/workload.md describes, or give a team its pool with nyala tenant apply (docs/operate/tenants.md)");
    }
  }

  private ASTNode parseTree(String text, ParseSettings settings) {
    return withClientErrors(() -> grammar.statementAsInHive(text, settings).tree().child(0));
  }

  /** Tries the statements of Impala and of old versions of Hive after Hive's grammar has failed. */
  private Statement parseHiveOrImpala(String text, ParseSettings settings) {
    try {
      Statement statement = parseWithHiveGrammar(text, settings);
      return settings.dialect() == SqlDialect.IMPALA
          ? ImpalaReader.withImpalaMeaning(statement)
          : statement;
    } catch (NyalaException e) {
      if (e.code() != ErrorCode.PARSE_ERROR) {
        throw e;
      }
      HiveReader hive =
          new HiveReader(
              settings.dialect(),
              part -> parseWithHiveGrammar(part, settings),
              this::parseExpression);
      return ImpalaReader.read(text, hive).orElseThrow(() -> e);
    }
  }

  /** Parses one expression, for example the row filter or column mask of an access policy. */
  public SqlExpression parseExpression(String text) {
    if (SqlTokenizer.hasUnclosedComment(text)) {
      throw unclosedCommentError();
    }
    return withClientErrors(
        () -> {
          HiveGrammar.Parsed parsed = grammar.expression(text);
          TreeReader tree = new TreeReader(parsed, text);
          return new StatementReader(tree)
              .queryReader()
              .expressions()
              .readExpression(parsed.tree());
        });
  }

  private Statement parseWithHiveGrammar(String text, ParseSettings settings) {
    return withClientErrors(
        () -> {
          HiveGrammar.Parsed parsed = grammar.statement(text, settings);
          TreeReader tree = new TreeReader(parsed, text);
          // The root has two children: the statement and the end-of-input token.
          Statement statement = new StatementReader(tree).readStatement(parsed.tree().child(0));
          if (settings.doubleQuotedNames() && storesQueryText(statement) && text.contains("\"")) {
            throw new NyalaException(
                ErrorCode.NOT_SUPPORTED,
                "Not supported: names in double quotes in the definition of a view, because sessions"
                    + " with other settings would read them as strings. Write the names in backquotes");
          }
          return statement;
        });
  }

  /** Returns whether a statement defines a view, whose query is stored as text. */
  private static boolean storesQueryText(Statement statement) {
    return statement instanceof CreateView
        || statement instanceof AlterViewAs
        || statement instanceof CreateMaterializedView;
  }

  private interface Parsing<T> {
    T run() throws GrammarException;
  }

  private static <T> T withClientErrors(Parsing<T> parsing) {
    try {
      return parsing.run();
    } catch (GrammarException e) {
      throw switch (e.reason()) {
        case SYNTAX -> HiveErrors.syntaxError(e.getMessage(), e);
        case TOO_LARGE -> new NyalaException(ErrorCode.STATEMENT_TOO_LARGE, e.getMessage(), e);
      };
    } catch (StackOverflowError e) {
      throw new NyalaException(
          ErrorCode.STATEMENT_TOO_LARGE,
          "The statement is nested too deep. Simplify it, for example with an IN list instead of nested OR conditions",
          e);
    }
  }

  /** Such a quote would end a name for the grammar, but not for drivers and the audit. */
  private static boolean hasEscapedDoubleQuote(String statement) {
    for (SqlTokenizer tokens = new SqlTokenizer(statement); !tokens.isAtEnd(); tokens.advance()) {
      if (statement.charAt(tokens.position()) == '"') {
        int next = statement.indexOf('"', tokens.position() + 1);
        if (next >= 0 && next < tokens.end() - 1) {
          return true;
        }
      }
    }
    return false;
  }

  private static NyalaException unclosedCommentError() {
    return HiveErrors.syntaxError(
        "a comment is not closed. Comments nest, so write one */ for each /*");
  }
}
