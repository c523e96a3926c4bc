package io.nyala.planner.parser.reader;

import static io.nyala.planner.parser.reader.TreeReader.children;

import io.nyala.planner.grammar.hive.ASTNode;
import io.nyala.planner.grammar.hive.HiveParser;
import io.nyala.planner.parser.DefinitionStatement;
import io.nyala.planner.parser.Macro;
import io.nyala.spi.function.ResourceKind;
import io.nyala.spi.function.ResourceLocation;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Converts Hive's AST of CREATE and DROP FUNCTION, and of CREATE and DROP MACRO, to statement
 * records.
 */
final class FunctionDefinitionReader {
  private FunctionDefinitionReader() {}

  static DefinitionStatement readCreateFunction(TreeReader tree, ASTNode node) {
    boolean temporary = false;
    List<ResourceLocation> resources = new ArrayList<>();
    for (ASTNode child : children(node).subList(2, node.getChildCount())) {
      if (child.getType() == HiveParser.TOK_TEMPORARY) {
        temporary = true;
      } else {
        for (ASTNode resource : children(child)) {
          ResourceKind kind =
              switch (resource.child(0).getType()) {
                case HiveParser.TOK_JAR -> ResourceKind.JAR;
                case HiveParser.TOK_FILE -> ResourceKind.FILE;
                default -> ResourceKind.ARCHIVE;
              };
          resources.add(new ResourceLocation(kind, tree.stringValue(resource.child(1))));
        }
      }
    }
    return new DefinitionStatement.CreateFunction(
        readFunctionOrMacroName(node), temporary, tree.stringValue(node.child(1)), resources);
  }

  static DefinitionStatement readDropFunction(TreeReader tree, ASTNode node) {
    boolean temporary = false;
    boolean ifExists = false;
    for (ASTNode child : children(node).subList(1, node.getChildCount())) {
      switch (child.getType()) {
        case HiveParser.TOK_TEMPORARY -> temporary = true;
        case HiveParser.TOK_IFEXISTS -> ifExists = true;
        default -> throw tree.unsupportedNodeError(child);
      }
    }
    return new DefinitionStatement.DropFunction(readFunctionOrMacroName(node), temporary, ifExists);
  }

  /** Reads CREATE MACRO. The node's children are the name, the optional parameters and the body. */
  static DefinitionStatement readCreateMacro(
      TreeReader tree, QueryReader queryReader, ASTNode node) {
    List<Macro.Parameter> parameters = new ArrayList<>();
    if (node.getChildCount() > 2) {
      new TableDefinitionReader(tree, queryReader)
          .readColumnsWithoutConstraints(node.child(1))
          .forEach(
              column -> parameters.add(new Macro.Parameter(column.name().name(), column.type())));
    }
    return new DefinitionStatement.CreateMacro(
        new Macro(
            readFunctionOrMacroName(node),
            parameters,
            queryReader.expressions().readExpression(node.child(node.getChildCount() - 1))),
        tree.statementText());
  }

  static DefinitionStatement readDropMacro(ASTNode node) {
    return new DefinitionStatement.DropMacro(
        readFunctionOrMacroName(node), node.getChildCount() > 1);
  }

  private static String readFunctionOrMacroName(ASTNode node) {
    return node.child(0).getText().toLowerCase(Locale.ROOT);
  }
}
