package io.nyala.planner.explain;

import io.nyala.planner.logical.DistributeAndSort;
import io.nyala.planner.logical.NyalaWindowFunction;
import io.nyala.planner.logical.SecureScan;
import io.nyala.planner.logical.Unnest;
import io.nyala.planner.logical.UserFunctionCalls;
import io.nyala.planner.stats.Estimator;
import io.nyala.planner.translate.RexTranslator;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import org.apache.calcite.rel.RelCollation;
import org.apache.calcite.rel.RelFieldCollation;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Aggregate;
import org.apache.calcite.rel.core.AggregateCall;
import org.apache.calcite.rel.core.Filter;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rel.core.Sort;
import org.apache.calcite.rel.core.Union;
import org.apache.calcite.rel.core.Values;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexOver;

/**
 * Prints the optimised relational tree: one line per node, with the estimated number of rows. A
 * {@link SecureScan} (a table scan together with the user's row filter and column masks) is printed
 * as a single line, which hides the text of its row filter and masks.
 */
public final class LogicalPlanPrinter {
  private final Estimator estimator;
  private final StringBuilder text = new StringBuilder();

  private LogicalPlanPrinter(Estimator estimator) {
    this.estimator = estimator;
  }

  public static String print(RelNode rel, Estimator estimator) {
    LogicalPlanPrinter printer = new LogicalPlanPrinter(estimator);
    printer.print(rel, 0);
    return printer.text.toString();
  }

  private void print(RelNode rel, int depth) {
    text.append("  ".repeat(depth))
        .append(describe(rel))
        .append("  rows=")
        .append(RowCountText.format(estimator.estimate(rel).rows()))
        .append('\n');
    rel.getInputs().forEach(input -> print(input, depth + 1));
  }

  private static String describe(RelNode rel) {
    if (rel instanceof SecureScan scan) {
      return describeScan(scan);
    }
    if (rel instanceof Filter filter) {
      return "Filter(" + printExpression(rel, filter.getCondition(), filter.getInput()) + ")";
    }
    if (rel instanceof Project project) {
      List<String> outputs = new ArrayList<>();
      project
          .getProjects()
          .forEach(rex -> outputs.add(printExpression(rel, rex, project.getInput())));
      return "Project(" + String.join(", ", outputs) + ")";
    }
    if (rel instanceof Join join) {
      List<String> names = new ArrayList<>(join.getLeft().getRowType().getFieldNames());
      names.addAll(join.getRight().getRowType().getFieldNames());
      RexTranslator rex = new RexTranslator(rel.getCluster().getRexBuilder());
      return "Join("
          + join.getJoinType().name().toLowerCase(Locale.ROOT)
          + ", "
          + ExpressionPrinter.print(rex.translate(join.getCondition()), names)
          + ")";
    }
    if (rel instanceof Aggregate aggregate) {
      return describeAggregate(aggregate);
    }
    if (rel instanceof Sort sort) {
      return describeSort(sort);
    }
    if (rel instanceof Unnest unnest) {
      return "Unnest("
          + unnest.getInput().getRowType().getFieldNames().get(unnest.collectionFieldIndex())
          + (unnest.keepsEmptyCollections() ? ", outer" : "")
          + ")";
    }
    if (rel instanceof DistributeAndSort distributeAndSort) {
      return describeDistributeAndSort(distributeAndSort);
    }
    if (rel instanceof UserFunctionCalls functions) {
      return describeUserFunctions(functions);
    }
    if (rel instanceof Union union) {
      return union.all ? "UnionAll" : "Union";
    }
    return rel instanceof Values values
        ? "Values(" + values.getTuples().size() + " rows)"
        : rel.getRelTypeName();
  }

  private static String describeScan(SecureScan scan) {
    StringBuilder line = new StringBuilder("Scan(").append(scan.table().name());
    line.append(", columns: ").append(String.join(", ", scan.getRowType().getFieldNames()));
    if (scan.hasRowFilter()) {
      line.append("; row filter: yes");
    }
    if (!scan.maskedColumns().isEmpty()) {
      line.append("; masked columns: ")
          .append(String.join(", ", new TreeSet<>(scan.maskedColumns())));
    }
    return line.append(')').toString();
  }

  private static String describeAggregate(Aggregate aggregate) {
    List<String> names = aggregate.getInput().getRowType().getFieldNames();
    List<String> parts = new ArrayList<>();
    for (int key : aggregate.getGroupSet()) {
      parts.add(names.get(key));
    }
    StringBuilder line = new StringBuilder("Aggregate(by: ").append(String.join(", ", parts));
    List<String> calls = new ArrayList<>();
    for (AggregateCall call : aggregate.getAggCallList()) {
      List<String> arguments = call.getArgList().stream().map(names::get).toList();
      calls.add(
          call.getAggregation().getName().toLowerCase(Locale.ROOT)
              + "("
              + (call.isDistinct() ? "distinct " : "")
              + (arguments.isEmpty() ? "*" : String.join(", ", arguments))
              + ")");
    }
    return line.append("; ").append(String.join(", ", calls)).append(')').toString();
  }

  private static String describeSort(Sort sort) {
    List<String> keys = describeSortKeys(sort, sort.getCollation());
    String limit =
        (sort.offset == null ? "" : " offset " + sort.offset)
            + (sort.fetch == null ? "" : " limit " + sort.fetch);
    return keys.isEmpty()
        ? "Limit(" + limit.strip() + ")"
        : "Sort(" + String.join(", ", keys) + limit + ")";
  }

  private static List<String> describeSortKeys(RelNode rel, RelCollation collation) {
    List<String> keys = new ArrayList<>();
    for (RelFieldCollation key : collation.getFieldCollations()) {
      keys.add(
          rel.getRowType().getFieldNames().get(key.getFieldIndex())
              + (key.direction.isDescending() ? " desc" : ""));
    }
    return keys;
  }

  private static String describeDistributeAndSort(DistributeAndSort distributeAndSort) {
    List<String> names = distributeAndSort.getRowType().getFieldNames();
    List<String> parts = new ArrayList<>();
    if (!distributeAndSort.distributionKeys().isEmpty()) {
      parts.add(
          "by: "
              + String.join(
                  ", ", distributeAndSort.distributionKeys().stream().map(names::get).toList()));
    }
    List<String> order = describeSortKeys(distributeAndSort, distributeAndSort.collation());
    if (!order.isEmpty()) {
      parts.add("order in each task: " + String.join(", ", order));
    }
    return "Distribute(" + String.join("; ", parts) + ")";
  }

  private static String describeUserFunctions(UserFunctionCalls functions) {
    List<String> calls = new ArrayList<>();
    for (UserFunctionCalls.Call call : functions.calls()) {
      List<String> arguments = new ArrayList<>();
      call.arguments()
          .forEach(rex -> arguments.add(printExpression(functions, rex, functions.getInput())));
      calls.add(call.operator().function().name() + "(" + String.join(", ", arguments) + ")");
    }
    return "UserFunctions(" + String.join(", ", calls) + ")";
  }

  /**
   * Prints an expression. {@link ExpressionPrinter} cannot print window calls. This method
   * therefore replaces each window call by a reference to an additional column, whose name is the
   * call's SQL text.
   */
  private static String printExpression(RelNode rel, RexNode rex, RelNode input) {
    // The list of field names is not copied. This method runs once per output column, so copying
    // would take quadratic time for a wide row.
    if (!RexOver.containsOver(rex)) {
      return ExpressionPrinter.print(
          new RexTranslator(rel.getCluster().getRexBuilder()).translate(rex),
          input.getRowType().getFieldNames());
    }
    List<String> fields = input.getRowType().getFieldNames();
    List<String> functions = new ArrayList<>();
    RexNode withoutOver =
        NyalaWindowFunction.replaceCalls(
            rex,
            over -> {
              functions.add(printWindowCall(rel, over, input));
              return new RexInputRef(fields.size() + functions.size() - 1, over.getType());
            });
    return ExpressionPrinter.print(
        new RexTranslator(rel.getCluster().getRexBuilder()).translate(withoutOver),
        concatenatedView(fields, functions));
  }

  /**
   * Returns the concatenation of two lists as a view, without copying them. Copying the column
   * names for each expression would take quadratic time for a wide row.
   */
  private static List<String> concatenatedView(List<String> first, List<String> second) {
    return new AbstractList<>() {
      @Override
      public String get(int index) {
        return index < first.size() ? first.get(index) : second.get(index - first.size());
      }

      @Override
      public int size() {
        return first.size() + second.size();
      }
    };
  }

  private static String printWindowCall(RelNode rel, RexOver over, RelNode input) {
    List<String> arguments = new ArrayList<>();
    over.getOperands().forEach(operand -> arguments.add(printExpression(rel, operand, input)));
    List<String> parts = new ArrayList<>();
    over.getWindow().partitionKeys.forEach(key -> parts.add(printExpression(rel, key, input)));
    List<String> order = new ArrayList<>();
    over.getWindow()
        .orderKeys
        .forEach(
            key ->
                order.add(
                    printExpression(rel, key.getKey(), input)
                        + (key.getDirection().isDescending() ? " desc" : "")));
    return over.getAggOperator().getName().toLowerCase(Locale.ROOT)
        + (over.isDistinct() ? "(distinct " : "(")
        + (arguments.isEmpty() ? "" : String.join(", ", arguments))
        + ") over (by: "
        + String.join(", ", parts)
        + "; order: "
        + String.join(", ", order)
        + ")";
  }
}
