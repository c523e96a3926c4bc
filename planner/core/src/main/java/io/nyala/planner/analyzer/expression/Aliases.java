package io.nyala.planner.analyzer.expression;

import io.nyala.planner.authorization.ColumnUse;
import io.nyala.planner.parser.SqlExpression.ColumnName;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.apache.calcite.rex.RexNode;
import org.jspecify.annotations.Nullable;

/**
 * The column aliases of a SELECT list. Clauses such as ORDER BY and HAVING use them to resolve
 * names.
 */
public final class Aliases {
  /** For clauses that cannot refer to aliases. */
  public static final Aliases NONE = new Aliases(Map.of(), Order.NEVER);

  /**
   * Decides what a name means if it is both an alias of the SELECT list and a column of a table in
   * FROM.
   */
  public enum Order {
    /** Aliases are not visible: WHERE, ON and the SELECT list itself. */
    NEVER,
    /** An alias hides a column of the same name: ORDER BY. */
    FIRST,
    /** A column hides an alias of the same name: GROUP BY and HAVING. */
    LAST
  }

  /** The expression to which an alias refers, and the table columns on which it depends. */
  public record Named(RexNode node, Set<ColumnUse> uses) {}

  private final Map<String, Named> expressionsByAlias;
  private final Order order;

  public Aliases(Map<String, Named> expressionsByAlias, Order order) {
    this.expressionsByAlias = new LinkedHashMap<>(expressionsByAlias);
    this.order = order;
  }

  /** Returns whether an alias is used only if FROM has no column with that name. */
  boolean isFallback() {
    return order == Order.LAST;
  }

  @Nullable RexNode findBeforeColumns(ColumnName name, Set<ColumnUse> uses) {
    return order == Order.FIRST ? find(name, uses) : null;
  }

  @Nullable RexNode findAfterColumns(ColumnName name, Set<ColumnUse> uses) {
    return order == Order.LAST ? find(name, uses) : null;
  }

  private @Nullable RexNode find(ColumnName name, Set<ColumnUse> uses) {
    Named found = name.parts().size() == 1 ? expressionsByAlias.get(name.last()) : null;
    if (found == null) {
      return null;
    }
    uses.addAll(found.uses());
    return found.node();
  }
}
