package io.nyala.planner.physical;

import io.nyala.planner.fragment.FragmentBuilder;
import io.nyala.planner.fragment.NodeDetail;
import io.nyala.planner.fragment.PhysicalRel;
import io.nyala.planner.logical.IndexedList;
import io.nyala.planner.logical.NyalaAggregate;
import io.nyala.planner.logical.NyalaWindowFunction;
import io.nyala.planner.logical.RelTypes;
import io.nyala.planner.logical.RexWalk;
import io.nyala.planner.stats.RelEstimate;
import io.nyala.planner.translate.LiteralTranslator;
import io.nyala.planner.translate.RexTranslator;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.ColumnReference;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.plan.PlanNode;
import io.nyala.spi.plan.SortKey;
import io.nyala.spi.plan.WindowCall;
import io.nyala.spi.plan.WindowFrame;
import io.nyala.spi.plan.WindowFrame.Bound;
import io.nyala.spi.plan.WindowFrame.BoundKind;
import io.nyala.spi.type.DataType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rex.RexFieldCollation;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexOver;
import org.apache.calcite.rex.RexWindowBound;

/**
 * Plans projections with window functions. Window functions with the same partition keys and sort
 * order share one window operator. An exchange below each operator brings rows with equal partition
 * keys into the same task, unless such rows are already in the same task.
 *
 * <pre>
 *   Project(expressions over columns)
 *     Window(partition by b, order by c: functions)
 *       Exchange hash(b)
 *         Window(partition by a …)
 *           Project(input.*, computed keys and arguments)
 * </pre>
 */
final class WindowPlanner {
  /**
   * Limit on the number of window operators. Each operator passes on the result columns of all
   * operators below it, so the cost grows with the square of the number of operators.
   */
  private static final int MAX_WINDOW_OPERATORS = 500;

  /** Functions whose result does not depend on the order of the rows. */
  private static final Set<String> TOTALS = Set.of("count", "sum", "avg", "min", "max");

  private final RelPlanner planner;
  private final FragmentBuilder fragments;
  private final RexTranslator rexTranslator;

  WindowPlanner(RelPlanner planner, FragmentBuilder fragments, RexTranslator rexTranslator) {
    this.planner = planner;
    this.fragments = fragments;
    this.rexTranslator = rexTranslator;
  }

  /** The partition keys and the sort order that all functions of one window operator share. */
  private record WindowGroup(List<Integer> partitionKeys, List<SortKey> order) {}

  /**
   * Plans a projection with window functions.
   *
   * @param rankLimit the limit that the filter above the projection puts on a rank, if any
   */
  PhysicalRel plan(Project project, Optional<RankLimit> rankLimit) {
    PhysicalRel input = planner.plan(project.getInput(), false);
    List<String> names = new ArrayList<>(project.getInput().getRowType().getFieldNames());
    WindowColumns columns = new WindowColumns(input.types().size(), Map.of());
    Set<RexOver> seen = new HashSet<>();
    Map<RexOver, Integer> resultColumnsByCall = new LinkedHashMap<>();
    Map<WindowGroup, List<RexOver>> groups = new LinkedHashMap<>();
    for (RexNode expression : project.getProjects()) {
      for (RexOver over : RexWalk.outermost(RexOver.class, expression)) {
        if (seen.add(over)) {
          groups.computeIfAbsent(columns.windowGroupOf(over), key -> new ArrayList<>()).add(over);
        }
      }
    }
    checkWindowCount(groups.size());
    List<Map<WindowGroup, List<RexOver>>> steps = shareSorts(groups);
    boolean hasOneWindow = steps.size() == 1 && steps.getFirst().size() == 1;
    PhysicalRel current = input;
    for (Map<WindowGroup, List<RexOver>> step : steps) {
      // The rows carry computed keys and arguments only through the windows that need them.
      WindowColumns own = new WindowColumns(input.types().size(), resultColumnsByCall);
      Map<WindowGroup, List<RexOver>> windows = new LinkedHashMap<>();
      step.forEach((group, calls) -> windows.put(own.adopt(group, columns), calls));
      windows.values().stream()
          .flatMap(List::stream)
          .forEach(over -> over.getOperands().forEach(own::assignPosition));
      current = own.project(current, names);
      for (Map.Entry<WindowGroup, List<RexOver>> window : windows.entrySet()) {
        if (rankLimit.isPresent() && hasOneWindow) {
          current = planRankPrefilter(current, window.getKey(), rankLimit.get(), names);
        }
        int position = current.types().size();
        current = planWindow(current, window.getKey(), window.getValue(), own, names);
        for (RexOver call : window.getValue()) {
          resultColumnsByCall.put(call, position++);
        }
      }
    }
    RelEstimate estimate = planner.estimate(project);
    List<RexNode> expressions = new ArrayList<>();
    for (RexNode expression : project.getProjects()) {
      expressions.add(
          NyalaWindowFunction.replaceCalls(
              expression, over -> new RexInputRef(resultColumnsByCall.get(over), over.getType())));
    }
    return planner.planProjection(current, expressions, project.getRowType(), estimate);
  }

  /**
   * Returns the windows of each set of partition keys, which share an exchange. Totals of whole
   * partitions need no order, and join a window that has one.
   */
  private static List<Map<WindowGroup, List<RexOver>>> shareSorts(
      Map<WindowGroup, List<RexOver>> groups) {
    Map<Set<Integer>, List<WindowGroup>> byPartitionKeys = new LinkedHashMap<>();
    for (WindowGroup group : groups.keySet()) {
      byPartitionKeys
          .computeIfAbsent(Set.copyOf(group.partitionKeys()), keys -> new ArrayList<>())
          .add(group);
    }
    List<Map<WindowGroup, List<RexOver>>> steps = new ArrayList<>();
    for (List<WindowGroup> alike : byPartitionKeys.values()) {
      Map<WindowGroup, List<RexOver>> result = new LinkedHashMap<>();
      steps.add(result);
      Optional<WindowGroup> ordered =
          alike.stream().filter(group -> !group.order().isEmpty()).findFirst();
      for (WindowGroup group : alike) {
        List<RexOver> calls = groups.get(group);
        boolean acceptsAnyOrder =
            group.order().isEmpty() && calls.stream().allMatch(WindowPlanner::isTotal);
        result
            .computeIfAbsent(
                acceptsAnyOrder ? ordered.orElse(group) : group, key -> new ArrayList<>())
            .addAll(calls);
      }
    }
    return steps;
  }

  private static boolean isTotal(RexOver over) {
    return TOTALS.contains(over.getAggOperator().getName().toLowerCase(Locale.ROOT))
        && translateFrame(over).isWholePartition();
  }

  private static void checkWindowCount(int windows) {
    if (windows > MAX_WINDOW_OPERATORS) {
      throw new NyalaException(
          ErrorCode.STATEMENT_TOO_LARGE,
          "The SELECT has "
              + windows
              + " windows with different PARTITION BY and ORDER BY; the limit is "
              + MAX_WINDOW_OPERATORS
              + ". Compute some of the window functions in a separate statement, and store the"
              + " result in a table");
    }
  }

  /**
   * Drops most rows with too high a rank before they are exchanged and sorted. The estimate stays
   * the same, because the prefilter keeps all rows if they arrive in an unfavourable order.
   */
  private PhysicalRel planRankPrefilter(
      PhysicalRel input, WindowGroup group, RankLimit limit, List<String> names) {
    if (group.order().isEmpty()) {
      return input;
    }
    PlanNode node =
        new PlanNode.RankPrefilter(
            fragments.allocateNodeId(),
            input.node(),
            group.partitionKeys(),
            group.order().get(0),
            limit.maxRank(),
            limit.isDense());
    fragments.recordDetail(node, new NodeDetail(names, input.estimate().rows(), List.of()));
    return input.withNode(node, input.estimate());
  }

  private PhysicalRel planWindow(
      PhysicalRel input,
      WindowGroup group,
      List<RexOver> windowCalls,
      WindowColumns columns,
      List<String> names) {
    PhysicalRel colocated = distributeByPartitionKeys(input, group.partitionKeys());
    List<WindowCall> calls = new ArrayList<>();
    for (RexOver over : windowCalls) {
      calls.add(translateCall(over, columns, colocated.types()));
      names.add("w" + names.size());
    }
    PlanNode node =
        new PlanNode.Window(
            fragments.allocateNodeId(),
            colocated.node(),
            group.partitionKeys(),
            group.order(),
            calls);
    fragments.recordDetail(node, new NodeDetail(names, input.estimate().rows(), List.of()));
    return colocated.withNode(node, input.estimate());
  }

  private PhysicalRel distributeByPartitionKeys(PhysicalRel input, List<Integer> partition) {
    if (partition.isEmpty()) {
      return fragments.gather(input, List.of());
    }
    return input
        .tryColocateWithoutExchange(partition)
        .orElseGet(() -> fragments.partitionByHash(input, partition));
  }

  private static WindowCall translateCall(
      RexOver over, WindowColumns columns, List<DataType> types) {
    String name = over.getAggOperator().getName().toLowerCase(Locale.ROOT);
    List<Integer> arguments = over.getOperands().stream().map(columns::assignPosition).toList();
    long parameter = 0;
    boolean isLagOrLead = name.equals("lag") || name.equals("lead");
    if (isLagOrLead || name.equals("ntile")) {
      RexNode constant = over.getOperands().get(isLagOrLead ? 1 : 0);
      parameter = ((Number) translateLiteral(constant).value()).longValue();
      arguments = isLagOrLead ? arguments.subList(0, 1) : List.of();
    }
    return new WindowCall(
        name,
        arguments,
        arguments.stream().map(types::get).toList(),
        parameter,
        over.ignoreNulls(),
        over.isDistinct(),
        translateFrame(over),
        RelTypes.toDataType(over.getType()),
        NyalaAggregate.originOf(over.getAggOperator()));
  }

  private static Literal translateLiteral(RexNode node) {
    return LiteralTranslator.toLiteral((RexLiteral) node);
  }

  private static WindowFrame translateFrame(RexOver over) {
    WindowFrame frame =
        new WindowFrame(
            !over.getWindow().isRows(),
            translateBound(over.getWindow().getLowerBound()),
            translateBound(over.getWindow().getUpperBound()));
    return frame.isWholePartition() ? WindowFrame.WHOLE_PARTITION : frame;
  }

  private static Bound translateBound(RexWindowBound bound) {
    if (bound.isCurrentRow()) {
      return new Bound(BoundKind.CURRENT_ROW, Optional.empty());
    }
    if (bound.isUnbounded()) {
      return new Bound(
          bound.isPreceding() ? BoundKind.UNBOUNDED_PRECEDING : BoundKind.UNBOUNDED_FOLLOWING,
          Optional.empty());
    }
    return new Bound(
        bound.isPreceding() ? BoundKind.PRECEDING : BoundKind.FOLLOWING,
        Optional.of(translateLiteral(bound.getOffset())));
  }

  /**
   * Assigns column positions to the partition keys, sort keys and arguments of window functions.
   * Input columns keep their positions. The results of earlier windows follow them, and then the
   * computed expressions.
   */
  private final class WindowColumns {
    private final int inputColumnCount;
    private final IndexedList<RexNode> computedExpressions = new IndexedList<>();

    /** The positions of the results of earlier windows, which {@link #project} updates. */
    private final Map<RexOver, Integer> results;

    private final int firstComputed;

    WindowColumns(int inputColumnCount, Map<RexOver, Integer> results) {
      this.inputColumnCount = inputColumnCount;
      this.results = results;
      this.firstComputed = inputColumnCount + results.size();
    }

    int assignPosition(RexNode node) {
      if (node instanceof RexInputRef reference) {
        return reference.getIndex();
      }
      return firstComputed + computedExpressions.addIfAbsent(node);
    }

    /** Returns a group whose positions stem from another instance, with positions of this one. */
    WindowGroup adopt(WindowGroup group, WindowColumns other) {
      IntUnaryOperator position =
          old ->
              old < inputColumnCount
                  ? old
                  : assignPosition(
                      other.computedExpressions.values().get(old - other.firstComputed));
      return new WindowGroup(
          group.partitionKeys().stream().map(position::applyAsInt).toList(),
          group.order().stream()
              .map(key ->
                  new SortKey(position.applyAsInt(key.column()), key.ascending(), key.nullsFirst()))
              .toList());
    }

    WindowGroup windowGroupOf(RexOver over) {
      List<Integer> partition =
          over.getWindow().partitionKeys.stream().map(this::assignPosition).distinct().toList();
      List<SortKey> order = new ArrayList<>();
      for (RexFieldCollation key : over.getWindow().orderKeys) {
        boolean ascending = !key.getDirection().isDescending();
        boolean nullsFirst =
            switch (key.getNullDirection()) {
              case FIRST -> true;
              case LAST -> false;
              case UNSPECIFIED -> !ascending;
            };
        order.add(new SortKey(assignPosition(key.getKey()), ascending, nullsFirst));
      }
      return new WindowGroup(partition, order);
    }

    /** Replaces the computed columns of earlier windows by those of this instance. */
    PhysicalRel project(PhysicalRel input, List<String> names) {
      if (computedExpressions.size() == 0 && input.types().size() == firstComputed) {
        return input;
      }
      List<Expression> expressions =
          ColumnReference.listOf(input.types().subList(0, inputColumnCount), 0);
      names.subList(inputColumnCount, names.size()).clear();
      for (Map.Entry<RexOver, Integer> result : results.entrySet()) {
        int old = result.setValue(expressions.size());
        names.add("w" + names.size());
        expressions.add(new ColumnReference(old, input.types().get(old)));
      }
      for (RexNode node : computedExpressions.values()) {
        names.add("$window" + (names.size() - inputColumnCount));
        expressions.add(rexTranslator.translate(node));
      }
      PlanNode node = new ExpressionStages(fragments).createProject(input.node(), expressions);
      fragments.recordDetail(node, new NodeDetail(names, input.estimate().rows(), List.of()));
      return input
          .withNode(node, input.estimate())
          .withPlacement(
              input.placement().remapColumns(column -> column < inputColumnCount ? column : -1));
    }
  }
}
