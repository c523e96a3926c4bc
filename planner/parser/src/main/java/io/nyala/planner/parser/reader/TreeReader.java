package io.nyala.planner.parser.reader;

import io.nyala.planner.grammar.hive.ASTNode;
import io.nyala.planner.grammar.hive.HiveGrammar.Parsed;
import io.nyala.planner.grammar.hive.HiveParser;
import io.nyala.planner.grammar.hive.antlr.CommonToken;
import io.nyala.planner.parser.Identifier;
import io.nyala.planner.parser.Location;
import io.nyala.planner.parser.QualifiedName;
import io.nyala.planner.parser.token.StringEscapes;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.error.NyalaException;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Extracts locations, names and strings from the nodes of Hive's AST, and creates the errors for
 * unsupported constructs. The other classes of this package use this class to convert the AST to
 * Nyala's statement records.
 */
final class TreeReader {
  private static final String BRANCH_PREFIX = "branch_";
  private static final String TAG_PREFIX = "tag_";

  private final Parsed parsed;
  private final String text;

  /**
   * Caches the start positions of synthetic nodes, which the grammar has added and which have no
   * token in the source text.
   */
  private final IdentityHashMap<ASTNode, Location> syntheticNodeStarts = new IdentityHashMap<>();

  /**
   * @param text the text that was parsed
   */
  TreeReader(Parsed parsed, String text) {
    this.parsed = parsed;
    this.text = text;
  }

  Location location(ASTNode node) {
    int first = node.getTokenStartIndex();
    int last = node.getTokenStopIndex();
    if (first < 0 || last < first) {
      return syntheticNodeStart(node);
    }
    CommonToken start = (CommonToken) parsed.tokens().get(first);
    CommonToken stop = (CommonToken) parsed.tokens().get(last);
    return new Location(
        start.getLine(),
        start.getCharPositionInLine(),
        start.getStartIndex(),
        // The end-of-input token extends past the text.
        Math.min(text.length(), stop.getStopIndex() + 1));
  }

  /**
   * Returns the start position of a synthetic node, which is a node that the grammar has added and
   * that has no token in the source text. The result is the position of the first token below the
   * node. A long UNION produces a deep chain of synthetic nodes. The result is cached for all
   * visited nodes, so that the chain is walked only once.
   */
  private Location syntheticNodeStart(ASTNode node) {
    List<ASTNode> visitedNodes = new ArrayList<>();
    ASTNode current = node;
    while (!syntheticNodeStarts.containsKey(current)
        && isSynthetic(current)
        && current.getChildCount() > 0) {
      visitedNodes.add(current);
      current = current.child(0);
    }
    Location cachedStart = syntheticNodeStarts.get(current);
    Location start =
        cachedStart != null
            ? cachedStart
            : new Location(current.getLine(), current.getCharPositionInLine(), -1, -1);
    visitedNodes.forEach(each -> syntheticNodeStarts.put(each, start));
    return start;
  }

  private static boolean isSynthetic(ASTNode node) {
    return node.getToken() == null || node.getToken().getLine() == 0;
  }

  /** Returns the text of the whole statement. */
  String statementText() {
    return text;
  }

  /** Returns the source text at a location, exactly as the client wrote it. */
  String sourceText(Location location) {
    return location.start() < 0 ? "" : text.substring(location.start(), location.end());
  }

  Identifier identifier(ASTNode node) {
    return new Identifier(location(node), node.getText());
  }

  List<Identifier> identifiers(ASTNode parent) {
    List<Identifier> names = new ArrayList<>();
    for (ASTNode child : children(parent)) {
      names.add(identifier(child));
    }
    return names;
  }

  /** Reads a table name (TOK_TABNAME) of the form {@code table} or {@code database.table}. */
  QualifiedName tableName(ASTNode node) {
    Location location = location(node);
    return switch (node.getChildCount()) {
      case 1 -> {
        // Hive 2 reads `database.table`, and its SHOW CREATE TABLE prints names in this way.
        String name = identifier(node.child(0)).name();
        int dot = name.indexOf('.');
        yield dot > 0 && dot < name.length() - 1 && dot == name.lastIndexOf('.')
            ? new QualifiedName(
                location, Optional.of(name.substring(0, dot)), name.substring(dot + 1))
            : new QualifiedName(location, Optional.empty(), name);
      }
      case 2 ->
          new QualifiedName(
              location,
              Optional.of(identifier(node.child(0)).name()),
              identifier(node.child(1)).name());
      default ->
          throw notSupported(
              node,
              "a table name with three parts in this statement. The statement accepts only "
                  + "database.table, not a branch, tag or metadata table");
    };
  }

  /**
   * Reads the database and the table of a table name (TOK_TABNAME). Ignores the optional third part
   * of the name, which selects a branch, tag or metadata table of an Iceberg table.
   */
  QualifiedName tableNameWithoutThirdPart(ASTNode node) {
    if (node.getChildCount() < 3) {
      return tableName(node);
    }
    Location all = location(node);
    return new QualifiedName(
        new Location(all.line(), all.column(), all.start(), location(node.child(1)).end()),
        Optional.of(identifier(node.child(0)).name()),
        identifier(node.child(1)).name());
  }

  /**
   * Returns the branch or tag of a TOK_TABNAME such as {@code db.t.branch_b} or {@code db.t.tag_g},
   * without the prefix and with its letter case unchanged. As in Hive (TableName.SNAPSHOT_REF), the
   * prefixes are interchangeable: {@code branch_} can also name a tag, and {@code tag_} a branch.
   * Returns empty if the name has no third part with one of these prefixes.
   */
  Optional<String> branchOrTag(ASTNode node) {
    return thirdPartWithoutPrefix(BRANCH_PREFIX, node)
        .or(() -> thirdPartWithoutPrefix(TAG_PREFIX, node));
  }

  /**
   * Returns the branch that a statement writes to, such as {@code b} for the table name {@code
   * db.t.branch_b}. Returns empty if the name has no third part.
   */
  Optional<String> targetBranch(ASTNode node) {
    Optional<String> branch = thirdPartWithoutPrefix(BRANCH_PREFIX, node);
    if (branch.isEmpty() && node.getChildCount() == 3) {
      throw notSupported(
          node,
          "writing to a tag or metadata table. To write to a branch, use"
              + " database.table.branch_<name>");
    }
    return branch;
  }

  private static Optional<String> thirdPartWithoutPrefix(String prefix, ASTNode node) {
    String part = node.getChildCount() == 3 ? node.child(2).getText() : "";
    return part.toLowerCase(Locale.ROOT).startsWith(prefix)
        ? Optional.of(part.substring(prefix.length()))
        : Optional.empty();
  }

  String stringValue(ASTNode node) {
    return StringEscapes.unescape(node.getText());
  }

  /** Returns the value of a string literal or the text of an identifier. */
  String stringOrIdentifierText(ASTNode node) {
    return node.getType() == HiveParser.StringLiteral ? stringValue(node) : node.getText();
  }

  /**
   * Reads TOK_TABLEPROPERTIES or TOK_DATABASEPROPERTIES. The node contains a list node, which has
   * one TOK_TABLEPROPERTY child per property.
   */
  Map<String, String> properties(ASTNode node) {
    Map<String, String> properties = new LinkedHashMap<>();
    for (ASTNode list : children(node)) {
      for (ASTNode property : children(list)) {
        if (property.getType() != HiveParser.TOK_TABLEPROPERTY || property.getChildCount() != 2) {
          throw notSupported(
              property, "this kind of property. Write each property as 'key'='value'");
        }
        properties.put(stringValue(property.child(0)), stringValue(property.child(1)));
      }
    }
    return properties;
  }

  /** Reads the property names in UNSET TBLPROPERTIES. */
  List<String> propertyNames(ASTNode node) {
    List<String> names = new ArrayList<>();
    for (ASTNode list : children(node)) {
      children(list).forEach(property -> names.add(stringValue(property.child(0))));
    }
    return names;
  }

  static List<ASTNode> children(ASTNode node) {
    List<ASTNode> children = new ArrayList<>(node.getChildCount());
    for (int i = 0; i < node.getChildCount(); i++) {
      children.add(node.child(i));
    }
    return children;
  }

  NyalaException notSupported(ASTNode node, String feature) {
    return notSupported(location(node), feature);
  }

  static NyalaException notSupported(Location location, String feature) {
    String where = location.line() > 0 ? "Line " + location + " " : "";
    return HiveErrors.semanticError(ErrorCode.NOT_SUPPORTED, where + "Not supported: " + feature);
  }

  /**
   * Creates the NOT_SUPPORTED error for an AST node that Nyala cannot convert. A construct that the
   * grammar accepts must never be silently ignored.
   */
  NyalaException unsupportedNodeError(ASTNode node) {
    String source = sourceText(location(node));
    String name = source.isEmpty() ? node.getText() : source;
    return notSupported(node, "'" + abbreviate(name) + "'");
  }

  private static String abbreviate(String source) {
    return source.length() <= 60 ? source : source.substring(0, 57) + "...";
  }
}
