package io.nyala.planner.analyzer.scope;

import io.nyala.spi.catalog.TableName;
import java.util.Optional;

/**
 * Identifies the view or policy (row filter or column mask) whose SQL text contains an expression.
 * This view or policy is called the expression's origin. If views or policies are nested, the
 * origin is the outermost one. Each function call stores its origin as a string: {@code "view
 * db.v"}, {@code "policy db.t"}, or {@code ""} for the statement itself. If the call fails at run
 * time, the origin is used to redact the error message, because the message must not reveal the
 * contents of the view or policy.
 *
 * @param isView true for a view, false for a policy
 * @param name the view, or the table that the policy protects
 */
public record TextOrigin(boolean isView, TableName name) {
  /** The origin of expressions in the statement itself. */
  static final String STATEMENT_ORIGIN = "";

  private static final String VIEW_PREFIX = "view ";
  private static final String POLICY_PREFIX = "policy ";

  static String ofView(TableName view) {
    return VIEW_PREFIX + view.database() + "." + view.table();
  }

  /** Returns the origin string for the row filter and column masks of the given table or view. */
  static String ofPolicy(TableName table) {
    return POLICY_PREFIX + table.database() + "." + table.table();
  }

  /**
   * Parses an origin string. Returns empty for {@code ""}, the origin of the statement's own text.
   */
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
