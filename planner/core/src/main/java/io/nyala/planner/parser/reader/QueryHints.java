package io.nyala.planner.parser.reader;

import io.nyala.planner.grammar.hive.ASTNode;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.error.NyalaException;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks the hints of a SELECT. Hive's hints affect only the plan, never the result. Nyala accepts
 * and ignores these hints, because its optimizer chooses the plan by cost. As in Hive, an unknown
 * hint is an error, so that misspelt hints are noticed.
 */
final class QueryHints {
  private static final Set<String> KNOWN_HINTS =
      Set.of("mapjoin", "streamtable", "semi", "pkfk_join");
  private static final String HINT_NAME_REGEX = "\\s*([A-Za-z_]\\w*|`[^`]+`|[^\\s,(]+)\\s*";
  private static final Pattern HINT =
      Pattern.compile(HINT_NAME_REGEX + "(?:\\(([^()]*)\\)\\s*)?(?:,|$)", Pattern.DOTALL);

  private QueryHints() {}

  static void check(TreeReader tree, ASTNode node) {
    String hints = node.getText().strip();
    if (hints.startsWith("/*+")) {
      hints = hints.substring(3);
    }
    if (hints.endsWith("*/")) {
      hints = hints.substring(0, hints.length() - 2);
    }
    hints = hints.strip();
    Matcher matcher = HINT.matcher(hints);
    while (!matcher.hitEnd() && matcher.lookingAt()) {
      String name = matcher.group(1);
      if (!KNOWN_HINTS.contains(name.toLowerCase(Locale.ROOT))) {
        throw unknownHintError(tree, node, name);
      }
      if (matcher.group(2) == null || matcher.group(2).isBlank()) {
        throw hintError(tree, node, "the hint '" + name + "' needs a table name in parentheses");
      }
      matcher.region(matcher.end(), hints.length());
    }
    if (matcher.regionStart() < hints.length()) {
      throw unknownHintError(tree, node, hints.substring(matcher.regionStart()));
    }
  }

  private static NyalaException unknownHintError(TreeReader tree, ASTNode node, String name) {
    return hintError(
        tree,
        node,
        "no viable alternative at input '"
            + name
            + "'; known hints are "
            + String.join(", ", KNOWN_HINTS.stream().sorted().toList()));
  }

  private static NyalaException hintError(TreeReader tree, ASTNode node, String message) {
    return HiveErrors.semanticError(
        "Line " + tree.location(node) + " failed to parse query hint: " + message);
  }
}
