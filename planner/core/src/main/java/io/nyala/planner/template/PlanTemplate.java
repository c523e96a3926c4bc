package io.nyala.planner.template;

import io.nyala.planner.plan.PlannedQuery;
import io.nyala.planner.plan.PlannedScan;
import io.nyala.semantics.interpret.ConstantFolder;
import io.nyala.spi.catalog.PartitionId;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.Call;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.plan.DistributedPlan;
import io.nyala.spi.plan.PlanFragment;
import io.nyala.spi.plan.PlanNode;
import io.nyala.spi.plan.PlanNode.Filter;
import io.nyala.spi.plan.PlanNode.Project;
import io.nyala.spi.plan.PlanNode.TableScan;
import io.nyala.spi.security.AccessDecision;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.type.DataType;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Creates and fills plan templates. A template is a plan with placeholders instead of constants,
 * and can be reused for all statements that differ only in these constants.
 *
 * <p>A template is created from the plans of two such statements. The plans may differ only in
 * literals of comparisons. Each of these literals must equal a constant in the SQL text of its
 * statement, and becomes a placeholder.
 *
 * <p>Two plans are needed to tell which literals come from the SQL text. A literal from another
 * source, such as a row filter, may equal a constant of the statement by chance. That literal is
 * the same in both plans, so it does not become a placeholder.
 *
 * <p>No template is created unless every constant that differs between the two statements gets a
 * placeholder. For example, a constant gets no placeholder if an optimizer rule has removed its
 * condition from the plans.
 *
 * <p>Only constants that {@link ReplaceableConstants} has selected may differ. The values of those
 * constants do not affect the rest of the plan.
 */
public final class PlanTemplate {
  /**
   * The name of the function that marks a placeholder. No real function has this name, so executors
   * refuse a plan whose placeholders were not filled.
   */
  private static final String PLACEHOLDER_FUNCTION = "?";

  private PlanTemplate() {}

  /**
   * Creates a template from the plans of two statements, {@code first} and {@code other}.
   *
   * @param values the constants in the text of {@code first}
   * @param otherValues the constants in the text of {@code other}
   * @param free the indexes of the constants that differ between the two statements; each of them
   *     must get a placeholder
   * @return {@code first} with placeholders; empty if the plans differ in anything else
   */
  public static Optional<PlannedQuery> tryCreate(
      PlannedQuery first,
      PlannedQuery other,
      List<Object> values,
      List<Object> otherValues,
      BitSet free) {
    if (!doScansReadSameData(first.scans(), other.scans())
        || first.plan().fragments().size() != other.plan().fragments().size()) {
      return Optional.empty();
    }
    PlanComparison comparison = new PlanComparison(values, otherValues, free);
    List<PlanFragment> fragments = new ArrayList<>();
    for (int i = 0; i < first.plan().fragments().size(); i++) {
      fragments.add(
          comparison.mergeFragments(
              first.plan().fragments().get(i), other.plan().fragments().get(i)));
    }
    return comparison.plansMatch && comparison.constantsWithPlaceholder.equals(free)
        ? Optional.of(first.withPlan(new DistributedPlan(first.plan().constants(), fragments)))
        : Optional.empty();
  }

  /**
   * Returns the template with its placeholders replaced by {@code values}, the constants of a
   * statement in the order of its text.
   */
  public static PlannedQuery fill(PlannedQuery template, List<Object> values) {
    List<PlanFragment> fragments = new ArrayList<>();
    for (PlanFragment fragment : template.plan().fragments()) {
      fragments.add(
          fragment.withRoot(
              mapExpressions(fragment.root(), expression -> fill(expression, values))));
    }
    return template.withPlan(new DistributedPlan(template.plan().constants(), fragments));
  }

  private static Expression fill(Expression expression, List<Object> values) {
    if (expression instanceof Call call && call.name().equals(PLACEHOLDER_FUNCTION)) {
      Long constant = (Long) ((Literal) call.arguments().get(0)).value();
      return new Literal(call.type(), values.get(Math.toIntExact(constant)));
    }
    return ConstantFolder.rewriteChildren(expression, child -> fill(child, values));
  }

  /** Applies a change to the expressions of all nodes that can contain placeholders. */
  private static PlanNode mapExpressions(PlanNode node, UnaryOperator<Expression> change) {
    List<PlanNode> inputs = new ArrayList<>();
    node.inputs().forEach(input -> inputs.add(mapExpressions(input, change)));
    if (node instanceof Filter filter) {
      return new Filter(filter.id(), inputs.get(0), change.apply(filter.predicate()));
    }
    if (node instanceof Project project) {
      return new Project(
          project.id(), inputs.get(0), project.expressions().stream().map(change).toList());
    }
    if (node instanceof TableScan scan) {
      List<Expression> pushed = scan.scanSpec().pushedConditions().stream().map(change).toList();
      return new TableScan(
          scan.id(), scan.table(), withPushedConditions(scan.scanSpec(), pushed), scan.decision());
    }
    return inputs.isEmpty() ? node : node.withInputs(inputs);
  }

  private static ScanSpec withPushedConditions(ScanSpec scan, List<Expression> pushed) {
    return new ScanSpec(
        scan.fileColumns(), scan.outputColumns(), pushed, scan.tableParameters(), scan.buckets());
  }

  private static boolean doScansReadSameData(List<PlannedScan> scans, List<PlannedScan> others) {
    if (scans.size() != others.size()) {
      return false;
    }
    for (int i = 0; i < scans.size(); i++) {
      PlannedScan scan = scans.get(i);
      PlannedScan other = others.get(i);
      if (scan.nodeId() != other.nodeId()
          || !scan.table().name().equals(other.table().name())
          || scan.table().snapshotId() != other.table().snapshotId()
          || !scan.buckets().equals(other.buckets())
          || !scan.partitionConditions().equals(other.partitionConditions())
          || !partitionNames(scan).equals(partitionNames(other))) {
        return false;
      }
    }
    return true;
  }

  private static List<String> partitionNames(PlannedScan scan) {
    return scan.partitions().stream().map(PartitionId::name).toList();
  }

  /**
   * Compares two plans node by node. Each merge method takes corresponding parts of both plans. The
   * method returns the part of the first plan, with placeholders where the literals differ. Any
   * other difference sets {@code plansMatch} to false.
   */
  private static final class PlanComparison {
    private final List<Object> values;
    private final List<Object> otherValues;
    private final BitSet differingConstants;
    private final BitSet constantsWithPlaceholder = new BitSet();
    private boolean plansMatch = true;

    PlanComparison(List<Object> values, List<Object> otherValues, BitSet differingConstants) {
      this.values = values;
      this.otherValues = otherValues;
      this.differingConstants = differingConstants;
    }

    PlanFragment mergeFragments(PlanFragment first, PlanFragment other) {
      plansMatch &=
          first.id() == other.id()
              && first.distribution() == other.distribution()
              && first.outputRouting().equals(other.outputRouting());
      return first
          .withRoot(mergeNodes(first.root(), other.root()))
          .withWidth(first.width().max(other.width()));
    }

    private PlanNode mergeNodes(PlanNode first, PlanNode other) {
      if (first.getClass() != other.getClass() || first.inputs().size() != other.inputs().size()) {
        plansMatch = false;
        return first;
      }
      List<PlanNode> inputs = new ArrayList<>();
      for (int i = 0; i < first.inputs().size(); i++) {
        inputs.add(mergeNodes(first.inputs().get(i), other.inputs().get(i)));
      }
      PlanNode merged = first.withInputs(inputs);
      PlanNode otherMerged = other.withInputs(inputs);
      if (merged instanceof Filter filter && otherMerged instanceof Filter counterpart) {
        Expression predicate = mergeExpressions(filter.predicate(), counterpart.predicate());
        merged = new Filter(filter.id(), filter.input(), predicate);
        otherMerged = new Filter(counterpart.id(), counterpart.input(), predicate);
      } else if (merged instanceof Project project && otherMerged instanceof Project counterpart) {
        List<Expression> expressions =
            mergeExpressionLists(project.expressions(), counterpart.expressions());
        merged = new Project(project.id(), project.input(), expressions);
        otherMerged = new Project(counterpart.id(), counterpart.input(), expressions);
      } else if (merged instanceof TableScan scan && otherMerged instanceof TableScan counterpart) {
        plansMatch &= grantSameAccess(scan.decision(), counterpart.decision());
        List<Expression> pushed =
            mergeExpressionLists(
                scan.scanSpec().pushedConditions(), counterpart.scanSpec().pushedConditions());
        merged =
            new TableScan(
                scan.id(),
                scan.table(),
                withPushedConditions(scan.scanSpec(), pushed),
                scan.decision());
        otherMerged =
            new TableScan(
                counterpart.id(),
                counterpart.table(),
                withPushedConditions(counterpart.scanSpec(), pushed),
                scan.decision());
      }
      plansMatch &= merged.equals(otherMerged);
      return merged;
    }

    /**
     * Returns whether two access decisions grant the same access. Fields that differ for each
     * query, such as the query id, are ignored.
     */
    private static boolean grantSameAccess(AccessDecision first, AccessDecision other) {
      return first.user().equals(other.user())
          && first.table().equals(other.table())
          && first.columns().equals(other.columns())
          && first.filterDigest().equals(other.filterDigest())
          && first.maskDigest().equals(other.maskDigest())
          && first.isPolicySubqueryScan() == other.isPolicySubqueryScan();
    }

    private List<Expression> mergeExpressionLists(
        List<Expression> firstExpressions, List<Expression> others) {
      if (firstExpressions.size() != others.size()) {
        plansMatch = false;
        return firstExpressions;
      }
      List<Expression> merged = new ArrayList<>();
      for (int i = 0; i < firstExpressions.size(); i++) {
        merged.add(mergeExpressions(firstExpressions.get(i), others.get(i)));
      }
      return merged;
    }

    private Expression mergeExpressions(Expression first, Expression other) {
      if (first.equals(other)) {
        return first;
      }
      if (first.children().isEmpty()
          || first.getClass() != other.getClass()
          || first.children().size() != other.children().size()) {
        plansMatch = false;
        return first;
      }
      boolean isComparison =
          first instanceof Call call
              && ReplaceableConstants.COMPARISON_OPERATORS.contains(call.name());
      List<Expression> children = new ArrayList<>();
      for (int i = 0; i < first.children().size(); i++) {
        Expression child = first.children().get(i);
        Expression counterpart = other.children().get(i);
        children.add(
            isComparison
                    && child instanceof Literal a
                    && counterpart instanceof Literal b
                    && !a.equals(b)
                ? placeholderFor(a, b)
                : mergeExpressions(child, counterpart));
      }
      Expression merged = ConstantFolder.withChildren(first, children);
      plansMatch &= merged.equals(ConstantFolder.withChildren(other, merged.children()));
      return merged;
    }

    /**
     * Returns the placeholder for two literals at the same position in both plans. The method looks
     * for the constant whose value is {@code literal} in the first statement and {@code
     * counterpart} in the second. The plans match only if there is exactly one such constant.
     */
    private Expression placeholderFor(Literal literal, Literal counterpart) {
      int found = -1;
      for (int i = differingConstants.nextSetBit(0);
          i >= 0;
          i = differingConstants.nextSetBit(i + 1)) {
        if (values.get(i).equals(literal.value())
            && otherValues.get(i).equals(counterpart.value())) {
          plansMatch &= found < 0;
          found = i;
        }
      }
      plansMatch &= found >= 0 && literal.type().equals(counterpart.type());
      constantsWithPlaceholder.set(Math.max(found, 0));
      return new Call(
          PLACEHOLDER_FUNCTION, literal.type(), List.of(new Literal(DataType.INT, (long) found)));
    }
  }
}
