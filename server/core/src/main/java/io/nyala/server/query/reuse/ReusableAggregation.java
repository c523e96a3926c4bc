package io.nyala.server.query.reuse;

import io.nyala.server.query.pruning.StableRows;
import io.nyala.spi.plan.AggregateCall;
import io.nyala.spi.plan.DistributedPlan;
import io.nyala.spi.plan.Distribution;
import io.nyala.spi.plan.OutputRouting;
import io.nyala.spi.plan.PlanFragment;
import io.nyala.spi.plan.PlanNode;
import io.nyala.spi.plan.PlanNode.Aggregate;
import io.nyala.spi.plan.PlanNode.AggregateStep;
import io.nyala.spi.plan.PlanNode.ExchangeSource;
import io.nyala.spi.plan.PlanNode.Join;
import io.nyala.spi.plan.PlanNode.TableScan;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A PARTIAL step whose groups can be computed for each split of one scan apart.
 *
 * @param context the parts of the plan on which the groups of a split depend. They begin at the
 *     aggregation, or at the highest join whose runtime filter may reach below it. Such a filter
 *     leaves the groups incomplete that this join drops
 */
record ReusableAggregation(
    int fragmentId, Aggregate aggregate, TableScan scan, List<PlanFragment> context) {
  /** Limits the work for plans with many aggregations. */
  private static final int MAX_PER_PLAN = 16;

  /** The functions whose partial results are small, and may be merged in any order. */
  private static final Set<String> FUNCTIONS =
      Set.of(
          "count",
          "sum",
          "$sum0",
          "$$count_low_bits",
          "avg",
          "min",
          "max",
          "variance",
          "var_pop",
          "var_samp",
          "std",
          "stddev",
          "stddev_pop",
          "stddev_samp",
          "covar_pop",
          "covar_samp",
          "corr",
          "approx_distinct",
          "approx_count_distinct",
          "ndv");

  static List<ReusableAggregation> findIn(DistributedPlan plan) {
    List<Aggregate> candidates =
        plan.fragments().stream()
            .filter(fragment -> fragment.distribution() == Distribution.SOURCE)
            .flatMap(fragment -> fragment.root().subtree())
            .filter(Aggregate.class::isInstance)
            .map(Aggregate.class::cast)
            .filter(ReusableAggregation::hasMergeableGroups)
            .limit(MAX_PER_PLAN)
            .toList();
    if (candidates.isEmpty()) {
      return List.of();
    }
    Finder finder = new Finder(plan);
    return candidates.stream().flatMap(aggregate -> finder.find(aggregate).stream()).toList();
  }

  private static boolean hasMergeableGroups(Aggregate aggregate) {
    return aggregate.step() == AggregateStep.PARTIAL
        && aggregate.calls().stream().map(AggregateCall::function).allMatch(FUNCTIONS::contains);
  }

  Stream<PlanNode> contextNodes() {
    return context.stream().flatMap(fragment -> fragment.root().subtree());
  }

  /** Returns the scans of the context, apart from the aggregated one. */
  List<TableScan> otherScans() {
    return contextNodes()
        .filter(node -> node instanceof TableScan && node.id() != scan.id())
        .map(TableScan.class::cast)
        .toList();
  }

  /** Returns a tree in which one node is replaced by another with the same id. */
  static PlanNode replace(PlanNode root, PlanNode replacement) {
    return root.id() == replacement.id()
        ? replacement
        : root.withInputs(root.inputs().stream().map(each -> replace(each, replacement)).toList());
  }

  private static final class Finder {
    private final Map<Integer, PlanFragment> fragmentsById = new HashMap<>();
    private final Map<Integer, PlanFragment> fragmentsByNodeId = new HashMap<>();

    /** The consumer of each node. A shared fragment has none, because it gets no runtime filter. */
    private final Map<Integer, PlanNode> parentsByNodeId = new HashMap<>();

    Finder(DistributedPlan plan) {
      plan.fragments().forEach(fragment -> fragmentsById.put(fragment.id(), fragment));
      for (PlanFragment fragment : plan.fragments()) {
        for (PlanNode node : fragment.root().subtree().toList()) {
          fragmentsByNodeId.put(node.id(), fragment);
          node.inputs().forEach(input -> parentsByNodeId.put(input.id(), node));
          producersOf(node)
              .filter(producer -> producer.outputRouting().kind() != OutputRouting.Kind.SHARED)
              .forEach(producer -> parentsByNodeId.put(producer.root().id(), node));
        }
      }
    }

    private Stream<PlanFragment> producersOf(PlanNode node) {
      return node instanceof ExchangeSource source
          ? source.sourceFragmentIds().stream().map(fragmentsById::get)
          : Stream.empty();
    }

    Optional<ReusableAggregation> find(Aggregate aggregate) {
      PlanNode below = aggregate.input();
      while (treatsEachRowAlone(below)) {
        below = below.inputs().get(0);
      }
      if (!(below instanceof TableScan scan)) {
        return Optional.empty();
      }
      Set<Integer> path = new HashSet<>();
      PlanNode top = aggregate;
      PlanNode node = aggregate;
      while (node != null) {
        path.add(node.id());
        PlanNode parent = parentsByNodeId.get(node.id());
        if (parent instanceof Join join
            && join.left().id() == node.id()
            && join.kind().dropsUnmatchedLeftRows()
            && !join.leftKeys().isEmpty()
            && !aggregate.groupKeys().isEmpty()) {
          top = join;
        }
        node = parent;
      }
      int fragmentId = fragmentsByNodeId.get(aggregate.id()).id();
      // Groups from two runs must not stem from two outcomes of, for example, a LIMIT.
      return Optional.of(new ReusableAggregation(fragmentId, aggregate, scan, contextFrom(top)))
          .filter(found ->
              found
                  .contextNodes()
                  .allMatch(each -> path.contains(each.id()) || StableRows.isStable(each)));
    }

    /** Returns whether the output for a row of the first input ignores all its other rows. */
    private boolean treatsEachRowAlone(PlanNode node) {
      return node instanceof PlanNode.Filter
          || node instanceof PlanNode.Project
          || (node instanceof Join join
              && !join.kind().outputsBuildRowsWithoutProbeRow()
              && join.right().subtree().allMatch(this::isSameInAllTasks));
    }

    /** A scan on a build side is {@linkplain PlanFragment#copiedScans read by each task}. */
    private boolean isSameInAllTasks(PlanNode node) {
      return producersOf(node)
          .allMatch(each -> each.outputRouting().kind() == OutputRouting.Kind.BROADCAST);
    }

    /** Returns a fragment that begins at a node, and all fragments below it. */
    private List<PlanFragment> contextFrom(PlanNode top) {
      List<PlanFragment> context = new ArrayList<>();
      context.add(
          fragmentsByNodeId.get(top.id()).withRoot(top).withOutputRouting(OutputRouting.GATHER));
      Set<Integer> visited = new HashSet<>();
      for (int i = 0; i < context.size(); i++) {
        for (PlanNode node : context.get(i).root().subtree().toList()) {
          producersOf(node).filter(producer -> visited.add(producer.id())).forEach(context::add);
        }
      }
      return context;
    }
  }
}
