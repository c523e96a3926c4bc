package io.nyala.planner.parser.reader;

import io.nyala.planner.grammar.hive.ParseSettings;
import io.nyala.planner.parser.AccessStatement.CreateRestriction;
import io.nyala.planner.parser.AccessStatement.DropRestriction;
import io.nyala.planner.parser.AccessStatement.Principal;
import io.nyala.planner.parser.AccessStatement.ShowAccess;
import io.nyala.planner.parser.AccessStatement.ShowRestrictions;
import io.nyala.planner.parser.AccessStatement.Target;
import io.nyala.planner.parser.AccessStatement.UsingClause;
import io.nyala.planner.parser.Identifier;
import io.nyala.planner.parser.Location;
import io.nyala.planner.parser.QualifiedName;
import io.nyala.planner.parser.Statement;
import io.nyala.planner.parser.token.SimpleTokenizer;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.error.NyalaException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Parses the statements about masks and row filters, and SHOW ACCESS. Hive's grammar lacks them. An
 * expression stays text, because a policy stores it as text.
 */
final class RestrictionReader {
  private static final int MAX_TOKEN_LENGTH_IN_ERROR = 40;
  private static final int MAX_PRINCIPALS = 1_000;
  private static final int MAX_EXPRESSION_LENGTH = 64 << 10;
  private static final String MEMBERS = "TO USER u | GROUP g | ROLE r | PUBLIC, … [EXCEPT …]";

  private final String text;
  private final SimpleTokenizer tokens;
  private final ParseSettings settings;

  /** The form of the statement, for error messages. */
  private String syntax = "";

  private RestrictionReader(String text, ParseSettings settings) {
    this.text = text;
    this.tokens = new SimpleTokenizer(text);
    this.settings = settings;
  }

  /** Reads one of these statements; returns empty for any other statement. */
  static Optional<Statement> read(String text, ParseSettings settings) {
    RestrictionReader reader = new RestrictionReader(text, settings);
    Optional<Statement> statement =
        switch (reader.tokens.next().toLowerCase(Locale.ROOT)) {
          case "create" -> reader.readCreate();
          case "drop" -> reader.readDrop();
          case "show" -> reader.readShow();
          default -> Optional.empty();
        };
    if (statement.isPresent() && !reader.tokens.isAtEnd()) {
      throw reader.unexpectedTokenError("the end of the statement");
    }
    return statement;
  }

  private Optional<Statement> readCreate() {
    boolean replaces = tokens.skip("or");
    if (replaces && !tokens.skip("replace")) {
      return Optional.empty();
    }
    boolean isMask = tokens.skip("mask");
    if (!isMask && !(tokens.skip("row") && tokens.skip("filter"))) {
      return Optional.empty();
    }
    syntax =
        isMask
            ? "CREATE [OR REPLACE] MASK ON TABLE t (column) "
                + MEMBERS
                + " USING type | (expression)"
            : "CREATE [OR REPLACE] ROW FILTER ON TABLE t " + MEMBERS + " USING (condition)";
    QualifiedName table = readOnTable();
    Optional<Identifier> column = readColumnIf(isMask);
    expect("to");
    List<Principal> members = readPrincipals();
    List<Principal> exempt = tokens.skip("except") ? readPrincipals() : List.of();
    expect("using");
    return Optional.of(
        new CreateRestriction(replaces, table, column, members, exempt, readUsing(isMask)));
  }

  private Optional<Statement> readDrop() {
    boolean isMask = tokens.skip("mask");
    if (!isMask && !(tokens.skip("row") && tokens.skip("filter"))) {
      return Optional.empty();
    }
    syntax =
        (isMask
                ? "DROP MASK [IF EXISTS] ON TABLE t (column)"
                : "DROP ROW FILTER [IF EXISTS] ON TABLE t")
            + " [FROM USER u | GROUP g | ROLE r | PUBLIC, …]";
    boolean ifExists = tokens.skip("if");
    if (ifExists) {
      expect("exists");
    }
    QualifiedName table = readOnTable();
    Optional<Identifier> column = readColumnIf(isMask);
    return Optional.of(
        new DropRestriction(
            ifExists, table, column, tokens.skip("from") ? readPrincipals() : List.of()));
  }

  private Optional<Statement> readShow() {
    if (tokens.skip("access")) {
      syntax = "SHOW ACCESS ON TABLE t FOR USER u";
      QualifiedName table = readOnTable();
      expect("for");
      expect("user");
      return Optional.of(new ShowAccess(table, readName("the name of a user")));
    }
    boolean listsMasks = tokens.skip("masks");
    if (!listsMasks && !(tokens.skip("row") && tokens.skip("filters"))) {
      return Optional.empty();
    }
    syntax = "SHOW MASKS | ROW FILTERS [ON TABLE t | ON DATABASE d]";
    if (tokens.isAtEnd()) {
      return Optional.of(new ShowRestrictions(listsMasks, Optional.empty()));
    }
    expect("on");
    Target target =
        tokens.skip("database") || tokens.skip("schema")
            ? new Target.OnDatabase(readIdentifier("the name of a database"))
            : new Target.OnTable(readTable(), List.of());
    return Optional.of(new ShowRestrictions(listsMasks, Optional.of(target)));
  }

  private QualifiedName readOnTable() {
    expect("on");
    return readTable();
  }

  private QualifiedName readTable() {
    boolean unused = tokens.skip("table") || tokens.skip("view");
    Identifier first = readIdentifier("the name of a table");
    return tokens.skip(".")
        ? new QualifiedName(
            first.location(),
            Optional.of(first.name()),
            readIdentifier("the name of a table").name())
        : new QualifiedName(first.location(), Optional.empty(), first.name());
  }

  private Optional<Identifier> readColumnIf(boolean isMask) {
    if (!isMask) {
      return Optional.empty();
    }
    expect("(");
    Identifier column = readIdentifier("the name of a column");
    expect(")");
    return Optional.of(column);
  }

  /** Refuses the characters that a policy would take as a pattern. */
  private Identifier readIdentifier(String expected) {
    if (!tokens.current().matches("\\w+|`[^`.*?{]+`")) {
      throw unexpectedTokenError(expected);
    }
    return new Identifier(location(), tokens.next().replace("`", ""));
  }

  private List<Principal> readPrincipals() {
    List<Principal> principals = new ArrayList<>();
    do {
      if (principals.size() == MAX_PRINCIPALS) {
        throw unexpectedTokenError("at most " + MAX_PRINCIPALS + " names");
      }
      principals.add(readPrincipal());
    } while (tokens.skip(","));
    return principals;
  }

  private Principal readPrincipal() {
    if (tokens.skip("public")) {
      return new Principal(Principal.Kind.GROUP, "public");
    }
    for (Principal.Kind kind : Principal.Kind.values()) {
      String keyword = kind.name().toLowerCase(Locale.ROOT);
      if (tokens.skip(keyword)) {
        // Names of users and groups are case-sensitive. Names of roles are not.
        String name = readName("the name of a " + keyword);
        return new Principal(
            kind, kind == Principal.Kind.ROLE ? name.toLowerCase(Locale.ROOT) : name);
      }
    }
    throw unexpectedTokenError("USER, GROUP, ROLE or PUBLIC");
  }

  private String readName(String expected) {
    if (!tokens.current().matches("\\w+|`\\w[\\w.@+ -]*`|'\\w[\\w.@+ -]*'")) {
      throw unexpectedTokenError(expected);
    }
    return tokens.next().replaceAll("[`']", "");
  }

  private UsingClause readUsing(boolean isMask) {
    if (!tokens.skip("(")) {
      if (!tokens.current().matches(isMask ? "\\w+" : "(?i)none")) {
        throw unexpectedTokenError(
            isMask ? "a mask type or an expression in parentheses" : "a condition in parentheses");
      }
      return new UsingClause(location(), tokens.next(), false);
    }
    Location start = location();
    int end = start.start();
    for (int depth = 0; !tokens.isAtEnd() && (depth > 0 || !tokens.current().equals(")")); ) {
      String token = tokens.current();
      if (settings.doubleQuotedNames() && token.startsWith("\"")) {
        throw unexpectedTokenError(
            "a name in backquotes, because other sessions read double quotes as a string,");
      }
      end = tokens.position() + token.length();
      if (end - start.start() > MAX_EXPRESSION_LENGTH) {
        throw unexpectedTokenError(
            "an expression of at most " + MAX_EXPRESSION_LENGTH + " characters");
      }
      depth += tokens.next().equals("(") ? 1 : token.equals(")") ? -1 : 0;
    }
    if (end == start.start()) {
      throw unexpectedTokenError("an expression");
    }
    expect(")");
    return new UsingClause(start, text.substring(start.start(), end), true);
  }

  /** Returns the location of the current token. */
  private Location location() {
    int start = tokens.position();
    int line = 1 + (int) text.chars().limit(start).filter(c -> c == '\n').count();
    return new Location(
        line,
        start - text.lastIndexOf('\n', start - 1) - 1,
        start,
        start + tokens.current().length());
  }

  private void expect(String token) {
    if (!tokens.skip(token)) {
      throw unexpectedTokenError(token.toUpperCase(Locale.ROOT));
    }
  }

  private NyalaException unexpectedTokenError(String expected) {
    String found = tokens.isAtEnd() ? "<EOF>" : tokens.current();
    return HiveErrors.syntaxError(
        "line %s expected %s near '%s'. Write %s"
            .formatted(
                location(),
                expected,
                found.substring(0, Math.min(found.length(), MAX_TOKEN_LENGTH_IN_ERROR)),
                syntax));
  }
}
