package io.nyala.server.flight.sql;

import io.nyala.planner.context.ParameterTypes;
import io.nyala.planner.grammar.hive.GrammarLimits;
import io.nyala.planner.parser.PreparedText;
import io.nyala.planner.parser.reader.StatementOutline;
import io.nyala.planner.parser.token.ScriptSplitter;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.type.DataType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The text of a statement, split at its {@code ?} parameters. A question mark within quotes or a
 * comment is no parameter.
 *
 * @param numberParameters the parameters at which the grammar wants a number and no expression
 * @param operandParameters the parameters beside an arithmetic operator
 * @param valuesRowStart where the row begins if the statement is {@code INSERT INTO … VALUES (…)}
 *     with all parameters in this one row; otherwise -1
 */
record StatementTemplate(
    PreparedText text,
    Set<Integer> numberParameters,
    Set<Integer> operandParameters,
    int valuesRowStart) {
  /** The arguments of these commands are not SQL, and may be URLs with a question mark. */
  private static final Set<String> COMMANDS = Set.of("set", "reset", "add", "list");

  private static final Set<String> OPERATORS = Set.of("+", "-", "*", "/", "%");
  private static final Set<String> WORDS_BEFORE_NUMBER = Set.of("limit", "offset", "interval");
  private static final Set<String> WORDS_AFTER_NUMBER = Set.of("preceding", "following");

  /** The limits of one INSERT of a batch. They keep its plan small. */
  private static final int MAX_ROWS_PER_INSERT = 1_000;

  private static final int MAX_INSERT_CHARACTERS = 1 << 20;

  /** A word in lower case, a quoted text, or any other character. */
  private record TextToken(String text, int start) {}

  /** One statement that runs {@code rowCount} rows of parameters. */
  record BoundStatement(String text, int rowCount) {}

  /** Splits a statement in which variables are already replaced. */
  static StatementTemplate parse(String sql) {
    List<TextToken> tokens = sql.indexOf('?') < 0 ? List.of() : tokenize(sql);
    if (tokens.isEmpty() || COMMANDS.contains(tokens.get(0).text())) {
      return new StatementTemplate(new PreparedText(List.of(sql)), Set.of(), Set.of(), -1);
    }
    List<String> pieces = new ArrayList<>();
    Set<Integer> numberParameters = new HashSet<>();
    Set<Integer> operandParameters = new HashSet<>();
    int pieceStart = 0;
    for (int i = 0; i < tokens.size(); i++) {
      if (tokens.get(i).text().equals("?")) {
        if (WORDS_BEFORE_NUMBER.contains(textAt(tokens, i - 1))
            || WORDS_AFTER_NUMBER.contains(textAt(tokens, i + 1))
            || (textAt(tokens, i - 1).equals(",") && textAt(tokens, i - 3).equals("limit"))) {
          numberParameters.add(pieces.size());
        } else if (OPERATORS.contains(textAt(tokens, i - 1))
            || OPERATORS.contains(textAt(tokens, i + 1))) {
          operandParameters.add(pieces.size());
        }
        pieces.add(sql.substring(pieceStart, tokens.get(i).start()));
        pieceStart = tokens.get(i).start() + 1;
      }
    }
    int last = tokens.size() - (textAt(tokens, tokens.size() - 1).equals(";") ? 2 : 1);
    int rowStart = findValuesRow(tokens, last);
    boolean isOneRow = rowStart >= 0 && !pieces.isEmpty() && rowStart < pieces.get(0).length();
    pieces.add(sql.substring(pieceStart, isOneRow ? tokens.get(last).start() + 1 : sql.length()));
    return new StatementTemplate(
        new PreparedText(pieces), numberParameters, operandParameters, isOneRow ? rowStart : -1);
  }

  private static List<TextToken> tokenize(String sql) {
    List<TextToken> tokens = new ArrayList<>();
    int start = 0;
    while (start < sql.length()) {
      int end = start;
      while (end < sql.length()
          && (Character.isLetterOrDigit(sql.charAt(end)) || sql.charAt(end) == '_')) {
        end++;
      }
      if (end > start) {
        tokens.add(new TextToken(sql.substring(start, end).toLowerCase(Locale.ROOT), start));
      } else {
        end = ScriptSplitter.skipToken(sql, start);
        if (!Character.isWhitespace(sql.charAt(start))
            && !sql.startsWith("--", start)
            && !sql.startsWith("/*", start)) {
          tokens.add(new TextToken(sql.substring(start, start + 1), start));
        }
      }
      if (tokens.size() > GrammarLimits.DEFAULT.maxCharacters() / 4) {
        throw new NyalaException(
            ErrorCode.STATEMENT_TOO_LARGE,
            "The prepared statement is too long. Split it into several statements");
      }
      start = end;
    }
    return tokens;
  }

  private static String textAt(List<TextToken> tokens, int index) {
    return index >= 0 && index < tokens.size() ? tokens.get(index).text() : "";
  }

  /** Returns the position of the parenthesis after VALUES, if the token {@code last} closes it. */
  private static int findValuesRow(List<TextToken> tokens, int last) {
    if (!textAt(tokens, 0).equals("insert")
        || !textAt(tokens, 1).equals("into")
        || tokens.stream().anyMatch(token -> token.text().equals("select"))) {
      return -1;
    }
    int depth = 0;
    for (int i = last; i > 0; i--) {
      depth += textAt(tokens, i).equals(")") ? 1 : textAt(tokens, i).equals("(") ? -1 : 0;
      if (depth == 0) {
        return i < last && textAt(tokens, i - 1).equals("values") ? tokens.get(i).start() : -1;
      }
    }
    return -1;
  }

  int parameterCount() {
    return text.pieces().size() - 1;
  }

  /** Returns whether the parameters are expressions of a query or a write, as markers must be. */
  boolean acceptsMarkers() {
    String start = text.pieces().get(0);
    return StatementOutline.isQuery(start)
        || StatementOutline.writesRows(start)
        || tokenize(start).stream().anyMatch(token -> token.text().equals("select"));
  }

  /** Returns the text from which the planner finds the types of the parameters. */
  String withMarkers() {
    return text.withLiterals(
        IntStream.range(0, parameterCount())
            .mapToObj(i -> numberParameters.contains(i) ? "1" : ParameterTypes.marker(i))
            .toList());
  }

  /**
   * Returns the type of a parameter. A parameter whose type the planner has not found is a string.
   */
  DataType typeOf(int parameter, ParameterTypes found) {
    DataType type =
        found
            .typeOf(parameter)
            .orElse(numberParameters.contains(parameter) ? DataType.BIGINT : DataType.STRING);
    // As an integer, the 0.5 for "quantity * ?" would lose its fraction in the JDBC driver.
    return type.isInteger() && operandParameters.contains(parameter)
        ? ParameterBinding.ANY_NUMBER
        : type;
  }

  /**
   * Returns the statements for rows of literals. The rows of an INSERT share statements, because
   * each statement writes its own files. A statement's text is built when it is needed.
   */
  Iterator<BoundStatement> bind(List<List<String>> rows) {
    return new Iterator<>() {
      private int nextRow;

      @Override
      public boolean hasNext() {
        return nextRow < rows.size();
      }

      @Override
      public BoundStatement next() {
        int firstRow = nextRow;
        StringBuilder sql = new StringBuilder(text.withLiterals(rows.get(nextRow++)));
        while (valuesRowStart >= 0
            && hasNext()
            && nextRow - firstRow < MAX_ROWS_PER_INSERT
            && sql.length() < MAX_INSERT_CHARACTERS) {
          sql.append(", ").append(text.withLiterals(rows.get(nextRow++)).substring(valuesRowStart));
        }
        return new BoundStatement(sql.toString(), nextRow - firstRow);
      }
    };
  }
}
