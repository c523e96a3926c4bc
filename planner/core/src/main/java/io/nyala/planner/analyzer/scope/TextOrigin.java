package io.nyala.planner.analyzer.scope;

import io.nyala.spi.catalog.TableName;
import java.util.Optional;

/**
 * Identifies the outermost view or policy whose SQL text contains an expression. Each function call
 * stores its origin. An error of the call can then be redacted, so that it does not reveal the
 * contents of the view or policy.
 */
public record TextOrigin(boolean isView, TableName name) {
  /** The origin of expressions in the statement itself. */
  static final String STATEMENT = "";

  private static final String VIEW_PREFIX = "view ";
  private static final String POLICY_PREFIX = "policy ";

  static String ofView(TableName view) {
    return VIEW_PREFIX + view.database() + "." + view.table();
  }

  /**
   * Returns the origin of a row filter or mask of a table or view that the statement reads
   * directly.
   */
  static String ofPolicy(TableName table) {
    return POLICY_PREFIX + table.database() + "." + table.table();
  }

  /** Parses the text form of an origin. Returns empty for the statement itself. */
  public static Optional<TextOrigin> parse(String origin) {
    if (origin.isEmpty()) {
      return Optional.empty();
    }
    boolean view = origin.startsWith(VIEW_PREFIX);
    String name = origin.substring(view ? VIEW_PREFIX.length() : POLICY_PREFIX.length());
    int dot = name.indexOf('.');
    return Optional.of(
        new TextOrigin(view, new TableName(name.substring(0, dot), name.substring(dot + 1))));
  }
}
