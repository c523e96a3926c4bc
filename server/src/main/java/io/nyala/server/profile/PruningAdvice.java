package io.nyala.server.profile;

import static io.nyala.server.profile.AdviceNumberFormat.count;
import static io.nyala.spi.catalog.Identifiers.quoteName;

import io.nyala.planner.plan.PlannedScan;
import io.nyala.server.profile.ProfileDocument.Advice;
import io.nyala.server.profile.ProfileDocument.Node;
import io.nyala.server.profile.ProfileDocument.Scan;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.Call;
import io.nyala.spi.expression.Expression.Cast;
import io.nyala.spi.expression.Expression.ColumnReference;
import io.nyala.spi.expression.Expression.Form;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.expression.Expression.Special;
import io.nyala.spi.plan.PlanNode;
import io.nyala.spi.type.TypeKind;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Explains why a filter on a partition column has not pruned partitions. The planner prunes by a
 * condition only if the condition reads only partition columns and is leakproof. A condition is
 * leakproof if neither its errors nor its running time can reveal a value that an access policy
 * hides. Most string functions and conversions of strings are not leakproof.
 */
final class PruningAdvice {
  private static final int MIN_SCANNED_PARTITIONS_FOR_ADVICE = 20;
  private static final Set<String> COMPARISONS =
      Set.of("=", "<>", "!=", "<", "<=", ">", ">=", "<=>", "between");

  private PruningAdvice() {}

  static Optional<Advice> checkUnprunedScan(MeasuredPlan plan, Node node) {
    Scan scan = node.scan();
    PlannedScan planned = plan.plannedScanOf(node).orElse(null);
    if (scan == null || planned == null || scan.partitions() < MIN_SCANNED_PARTITIONS_FOR_ADVICE) {
      return Optional.empty();
    }
    List<String> columns = plan.outlineOf(node).columnNames();
    List<String> partitionColumns =
        planned.table().partitionColumns().stream().map(Column::name).toList();
    for (Expression condition : selectiveConditionsAbove(plan, node)) {
      Set<String> readColumns = new LinkedHashSet<>();
      collectColumns(condition, columns, readColumns);
      for (String column : readColumns) {
        if (partitionColumns.contains(column) && !planned.pruningColumns().contains(column)) {
          Optional<String> otherColumn =
              readColumns.stream().filter(name -> !partitionColumns.contains(name)).findFirst();
          return Optional.of(createAdvice(node, scan, condition, column, otherColumn));
        }
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the conditions of the filters directly above a scan. Returns an empty list if the
   * filters keep more than half of the rows, because pruning would then save little.
   */
  private static List<Expression> selectiveConditionsAbove(MeasuredPlan plan, Node scan) {
    List<Expression> conditions = new ArrayList<>();
    Long keptRows = null;
    for (Node above : plan.ancestorsOf(scan)) {
      if (!(plan.outlineOf(above).node() instanceof PlanNode.Filter filter)) {
        break;
      }
      keptRows = above.rows() == null ? keptRows : above.rows();
      conditions.addAll(
          filter.predicate() instanceof Special and && and.form() == Form.AND
              ? and.arguments()
              : List.of(filter.predicate()));
    }
    boolean isSelective = keptRows != null && scan.rows() != null && keptRows * 2 < scan.rows();
    return isSelective ? conditions : List.of();
  }

  private static void collectColumns(Expression expression, List<String> names, Set<String> found) {
    if (expression instanceof ColumnReference reference) {
      found.add(names.get(reference.index()));
    }
    expression.children().forEach(child -> collectColumns(child, names, found));
  }

  private static Advice createAdvice(
      Node node, Scan scan, Expression condition, String column, Optional<String> otherColumn) {
    String reason =
        otherColumn.isPresent()
            ? "the same condition also reads " + otherColumn.get()
            : "the condition " + describePruningObstacle(condition).orElse("is too complex");
    String remedy =
        otherColumn.isPresent()
            ? "Add a separate condition with AND that compares only " + column + " with constants."
            : "Compare " + column + " itself with constants of its type, using =, <, > or IN.";
    Optional<String> range =
        otherColumn.isPresent() ? Optional.empty() : rewriteAsRange(condition, quoteName(column));
    return new Advice(
        "NO_PRUNING",
        "The filter on the partition column %s cannot skip partitions, because %s."
            .formatted(column, reason),
        "The scan of %s therefore reads %s of %s partitions, and the filter then discards most rows. %s"
                .formatted(
                    scan.table(), count(scan.partitions()), count(scan.totalPartitions()), remedy)
            + (range.isPresent() ? " The condition below selects the same rows." : ""),
        range.orElse(""),
        node.id());
  }

  /**
   * Describes the innermost function or conversion that the expression applies to a column, as a
   * phrase for the advice text.
   */
  private static Optional<String> describePruningObstacle(Expression expression) {
    for (Expression child : expression.children()) {
      Optional<String> inner = describePruningObstacle(child);
      if (inner.isPresent()) {
        return inner;
      }
    }
    if (expression instanceof Cast cast && cast.input() instanceof ColumnReference reference) {
      return Optional.of("converts the column from " + reference.type() + " to " + cast.type());
    }
    return expression instanceof Call call
            && !COMPARISONS.contains(call.name())
            && call.arguments().stream().anyMatch(ColumnReference.class::isInstance)
        ? Optional.of("applies the function " + call.name() + " to the column")
        : Optional.empty();
  }

  /**
   * Rewrites a condition of the form {@code substr(c, 1, n) = 'prefix'} as a range condition, which
   * allows partition pruning. Returns empty for any other condition.
   */
  private static Optional<String> rewriteAsRange(Expression condition, String column) {
    return prefixOf(condition)
        .filter(prefix -> prefix.matches("[0-9A-Za-z./: -]{1,100}"))
        .map(
            prefix -> {
              int last = prefix.length() - 1;
              String successor = prefix.substring(0, last) + (char) (prefix.charAt(last) + 1);
              return "WHERE %1$s >= '%2$s' AND %1$s < '%3$s'".formatted(column, prefix, successor);
            });
  }

  /**
   * Returns the prefix in a condition of the form {@code substr(c, 1, n) = 'prefix'}; empty for any
   * other condition.
   */
  private static Optional<String> prefixOf(Expression condition) {
    if (!(condition instanceof Call call) || call.arguments().size() != 2) {
      return Optional.empty();
    }
    Expression operand = call.arguments().get(0);
    String text = stringLiteralText(call.arguments().get(1));
    boolean isPrefixTest =
        call.name().equals("=")
            && operand instanceof Call part
            && part.name().matches("substr(ing)?")
            && part.arguments().size() == 3
            && isStringColumn(part.arguments().get(0))
            && isNumberLiteralEqualTo(part.arguments().get(1), 1)
            && isNumberLiteralEqualTo(part.arguments().get(2), text.length());
    return isPrefixTest ? Optional.of(text) : Optional.empty();
  }

  private static boolean isStringColumn(Expression expression) {
    return expression instanceof ColumnReference && expression.type().kind() == TypeKind.STRING;
  }

  private static boolean isNumberLiteralEqualTo(Expression expression, long expected) {
    return expression instanceof Literal literal
        && literal.value() instanceof Number number
        && number.longValue() == expected;
  }

  /** Returns the text of a string literal, or an empty string for any other expression. */
  private static String stringLiteralText(Expression expression) {
    return expression instanceof Literal literal
            && literal.type().kind() == TypeKind.STRING
            && literal.value() != null
        ? literal.value().toString()
        : "";
  }
}
