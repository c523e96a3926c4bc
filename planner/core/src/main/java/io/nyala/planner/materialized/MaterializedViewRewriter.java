package io.nyala.planner.materialized;

import io.nyala.planner.logical.SecureScan;
import io.nyala.planner.logical.SharedRows;
import io.nyala.planner.rule.BottomUpRewriter;
import io.nyala.planner.rule.ColumnPruning;
import io.nyala.planner.rule.RelNodes;
import io.nyala.planner.rule.ScanPushDown;
import io.nyala.planner.stats.Estimator;
import io.nyala.planner.stats.RelEstimate;
import io.nyala.spi.catalog.TableName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Aggregate;
import org.apache.calcite.rel.core.Filter;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rex.RexNode;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites a query to read materialized views, if the rewritten query returns the same rows at a
 * lower cost. A view can replace a part of the query in two cases:
 *
 * <ul>
 *   <li>The part is identical to the view's query.
 *   <li>The part consists of inner joins, possibly below an aggregate, and the view contains all
 *       data that the part needs. {@link JoinBlockMatch} and {@link AggregateViewMatch} detect this
 *       case.
 * </ul>
 *
 * <p>Checking whether a view is up to date may require looking at many files. A view is therefore
 * checked only when the plan would read it.
 *
 * <p>An instance rewrites one query and is not thread-safe.
 */
public final class MaterializedViewRewriter {
  /** Estimated cost of joining one row. The unit is the cost of reading one byte from a table. */
  private static final double JOIN_COST_PER_ROW = 24;

  /** Estimated cost of grouping one row. The unit is the cost of reading one byte from a table. */
  private static final double GROUPING_COST_PER_ROW = 8;

  private final List<MaterializedViewCandidate> candidates;
  private final UnaryOperator<RelNode> viewQueryNormalizer;
  private final Predicate<MaterializedViewCandidate> isUpToDate;
  private final Estimator estimator;
  private final Map<TableName, Boolean> upToDateByView = new HashMap<>();
  private final Set<TableName> usedViews = new TreeSet<>(Comparator.comparing(TableName::toString));
  private List<PreparedView> views = List.of();
  private Map<Integer, Long> copyCountsByResultId = Map.of();

  /**
   * @param viewQueryNormalizer runs the same optimizer phases on a view's query that have already
   *     run on the user's query, so that the two queries can be compared
   * @param isUpToDate returns whether a view's stored rows are recent enough to be read instead of
   *     the source tables
   */
  public MaterializedViewRewriter(
      List<MaterializedViewCandidate> candidates,
      UnaryOperator<RelNode> viewQueryNormalizer,
      Predicate<MaterializedViewCandidate> isUpToDate,
      Estimator estimator) {
    this.candidates = List.copyOf(candidates);
    this.viewQueryNormalizer = viewQueryNormalizer;
    this.isUpToDate = isUpToDate;
    this.estimator = estimator;
  }

  /**
   * A materialized view with its normalized query, prepared for matching against parts of the
   * user's query.
   *
   * @param fieldDefinitions the defining expression of each field of {@code scan}, over the columns
   *     of {@code joinBlock}; null for a field that must not be read
   * @param aggregateMatch empty unless the view's query is an aggregate
   */
  private record PreparedView(
      MaterializedViewCandidate candidate,
      RelNode scan,
      RelNode query,
      JoinBlock joinBlock,
      List<@Nullable RexNode> fieldDefinitions,
      Optional<AggregateViewMatch> aggregateMatch) {}

  /** A tree that reads a view and can replace a part of the query. */
  private record Replacement(PreparedView view, RelNode rel, double cost) {}

  /** Returns the views that the rewritten query reads. */
  public Set<TableName> usedViews() {
    return usedViews;
  }

  public RelNode apply(RelNode rel) {
    if (candidates.isEmpty()) {
      return rel;
    }
    views = candidates.stream().map(this::prepareView).toList();
    copyCountsByResultId = countSharedCopies(rel);
    RelNode rewritten = rewrite(rel, false);
    if (rewritten != rel) {
      recordUsedViews(rewritten);
    }
    return rewritten;
  }

  private void recordUsedViews(RelNode rel) {
    if (rel instanceof SecureScan scan && upToDateByView.getOrDefault(scan.table().name(), false)) {
      usedViews.add(scan.table().name());
    }
    rel.getInputs().forEach(this::recordUsedViews);
  }

  private PreparedView prepareView(MaterializedViewCandidate candidate) {
    RelNode scan = candidate.scan();
    RelNode query = viewQueryNormalizer.apply(candidate.query());
    JoinBlock block = JoinBlock.of(query);
    List<@Nullable RexNode> columns = new ArrayList<>(block.outputs());
    candidate.lossyFieldPositions().forEach(field -> columns.set(field, null));
    return new PreparedView(
        candidate,
        scan,
        query,
        block,
        columns,
        AggregateViewMatch.of(scan, query, candidate.lossyFieldPositions()));
  }

  /**
   * Returns the tree with its parts replaced by materialized views wherever this lowers the cost.
   *
   * @param isInsideJoinBlock whether the parent of {@code rel} is a join, filter or projection. A
   *     tree of such nodes (a {@link JoinBlock}) is compared with the views' joins only once, at
   *     its root.
   */
  private RelNode rewrite(RelNode rel, boolean isInsideJoinBlock) {
    boolean isJoinBlockNode =
        rel instanceof Project || rel instanceof Filter || rel instanceof Join;
    RelNode withoutReplacement =
        RelNodes.rewriteInputs(rel, input -> rewrite(input, isJoinBlockNode));
    List<Replacement> replacements = new ArrayList<>();
    for (PreparedView view : views) {
      for (RelNode replacement : findReplacements(rel, view, isJoinBlockNode, isInsideJoinBlock)) {
        replacements.add(new Replacement(view, replacement, cost(replacement)));
      }
    }
    if (replacements.isEmpty()) {
      return withoutReplacement;
    }
    double costToBeat = cost(withoutReplacement);
    replacements.sort(Comparator.comparingDouble(Replacement::cost));
    for (Replacement replacement : replacements) {
      if (replacement.cost() >= costToBeat) {
        return withoutReplacement;
      }
      if (isUpToDateCached(replacement.view().candidate())) {
        // The result is rewritten again, because another view may be able to replace the remaining
        // tables.
        return rewrite(replacement.rel(), false);
      }
    }
    return withoutReplacement;
  }

  private boolean isUpToDateCached(MaterializedViewCandidate candidate) {
    return upToDateByView.computeIfAbsent(
        candidate.view().name(), name -> isUpToDate.test(candidate));
  }

  /**
   * Returns whether a part of the query equals a view's query. {@link SharedRows} marks are
   * ignored, because their ids differ between queries. The part must contain all copies of its
   * marks, or else the remaining copies could return other rows than the view has stored.
   */
  private boolean equalsViewQuery(RelNode part, RelNode viewQuery) {
    if (copyCountsByResultId.isEmpty()) {
      return part.deepEquals(viewQuery);
    }
    return copyCountsByResultId.entrySet().containsAll(countSharedCopies(part).entrySet())
        && removeMarks(part).deepEquals(removeMarks(viewQuery));
  }

  private static Map<Integer, Long> countSharedCopies(RelNode rel) {
    return SharedRows.findAll(rel).stream()
        .collect(Collectors.groupingBy(SharedRows::resultId, Collectors.counting()));
  }

  private static RelNode removeMarks(RelNode rel) {
    return BottomUpRewriter.rewrite(
        rel, node -> node instanceof SharedRows shared ? shared.getInput() : node);
  }

  private List<RelNode> findReplacements(
      RelNode rel, PreparedView view, boolean isJoinBlockNode, boolean isInsideJoinBlock) {
    if (!view.fieldDefinitions().contains(null) && equalsViewQuery(rel, view.query())) {
      return List.of(
          JoinBlockMatch.projectToReplacedFields(
              view.scan(), RelNodes.fieldReferences(view.scan()), rel));
    }
    if (rel instanceof Aggregate aggregate) {
      return view.aggregateMatch()
          .map(grouped -> grouped.findReplacements(aggregate))
          .orElse(List.of());
    }
    if (isInsideJoinBlock || !(isJoinBlockNode || rel instanceof SecureScan)) {
      return List.of();
    }
    List<RelNode> found = new ArrayList<>();
    for (JoinBlockMatch match :
        JoinBlockMatch.find(
            view.joinBlock(), JoinBlock.of(rel), view.scan(), view.fieldDefinitions())) {
      match.buildReplacement(rel).ifPresent(found::add);
    }
    return found;
  }

  /**
   * Estimates the cost of reading, joining and grouping rows. The unit is the cost of reading one
   * byte from a table. Rows that a scan can skip because of pushed-down conditions are not counted.
   */
  private double cost(RelNode rel) {
    return cost(ScanPushDown.apply(ColumnPruning.apply(rel)), 0);
  }

  /**
   * Estimates the cost of a subtree.
   *
   * @param processingCostPerRow the cost per scanned row of the joins and aggregates above {@code
   *     rel}
   */
  private double cost(RelNode rel, double processingCostPerRow) {
    if (rel instanceof SecureScan) {
      RelEstimate estimate = estimator.estimate(rel);
      return estimate.rows() * (estimate.rowBytes() + processingCostPerRow);
    }
    double weight =
        rel instanceof Join
            ? JOIN_COST_PER_ROW
            : rel instanceof Aggregate ? GROUPING_COST_PER_ROW : 0;
    double sum = 0;
    for (RelNode input : rel.getInputs()) {
      sum += cost(input, processingCostPerRow + weight);
    }
    return sum;
  }
}
