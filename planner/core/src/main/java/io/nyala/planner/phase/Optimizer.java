package io.nyala.planner.phase;

import io.nyala.planner.logical.RawTableScan;
import io.nyala.planner.logical.SecureScan;
import io.nyala.planner.materialized.MaterializedViewRewriter;
import io.nyala.planner.rule.EmptyPropagation;
import io.nyala.planner.rule.LimitPushDown;
import io.nyala.planner.rule.NestedPruning;
import io.nyala.planner.rule.PlanConstantFolding;
import io.nyala.planner.rule.RelNodes;
import io.nyala.planner.rule.RepeatedGroupings;
import io.nyala.planner.rule.ScanConditionCollection;
import io.nyala.planner.rule.ScanPushDown;
import io.nyala.planner.rule.SharedRowsFiltering;
import io.nyala.planner.rule.SharedRowsPruning;
import io.nyala.planner.rule.ViewBarriers;
import io.nyala.planner.rule.aggregate.AggregatePushDown;
import io.nyala.planner.rule.aggregate.AggregateRewrite;
import io.nyala.planner.rule.aggregate.AggregateSimplification;
import io.nyala.planner.rule.aggregate.CollectedOrder;
import io.nyala.planner.rule.aggregate.DistinctSplit;
import io.nyala.planner.rule.aggregate.GrandTotals;
import io.nyala.planner.rule.aggregate.GroupReduction;
import io.nyala.planner.rule.aggregate.ScanMerging;
import io.nyala.planner.rule.function.NondeterministicCallExtraction;
import io.nyala.planner.rule.function.UserFunctionExtraction;
import io.nyala.planner.rule.join.JoinReorder;
import io.nyala.planner.rule.join.OuterJoinReduction;
import io.nyala.planner.rule.join.OuterJoins;
import io.nyala.planner.rule.join.SemiJoinPushDown;
import io.nyala.planner.rule.subquery.SubqueryRemoval;
import io.nyala.planner.rule.subquery.SubqueryToJoin;
import io.nyala.planner.stats.Estimator;
import io.nyala.planner.verify.PlanVerifier;
import io.nyala.spi.security.AccessDecision;
import io.nyala.spi.session.CancellationToken;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.apache.calcite.rel.RelNode;

/**
 * Runs the optimizer phases in order and verifies the relational tree (the logical plan) after each
 * phase.
 *
 * <p>A protected scan ({@link SecureScan}) has an inner tree that reads a table and applies the row
 * filter and column masks of the access policies. The phase {@code protected-scans} runs all phases
 * on that inner tree, separately from the outer tree. This separation prevents the rewrite rules
 * from mixing the user's expressions with the expressions of a policy.
 */
public final class Optimizer {
  /** The last phase of {@link #prepare}. */
  private static final String SCAN_PUSH_DOWN = "scan-push-down";

  /** The only other phase between the rewriting with materialized views and that one. */
  private static final String SCAN_MERGING = "scan-merging";

  private final List<Phase> phases;
  private final boolean usesMaterializedViews;
  private final PlanVerifier verifier = new PlanVerifier();

  /**
   * @param disabledPhases the names of the optional phases to skip, or {@code all} to skip all of
   *     them. The name {@code materialized-views} turns off the use of materialized views. Other
   *     names are ignored.
   * @param maxInputsForExhaustiveSearch the largest number of join inputs for which the best join
   *     order is searched exhaustively; larger joins are ordered greedily
   * @param executors the expected number of executors, used to estimate the cost of joins
   * @param signer signs the access decisions of merged scans
   */
  public Optimizer(
      Estimator estimator,
      PlanConstantFolding constantFolding,
      Set<String> disabledPhases,
      int maxInputsForExhaustiveSearch,
      int executors,
      UnaryOperator<AccessDecision> signer) {
    JoinReorder reorder = new JoinReorder(estimator, maxInputsForExhaustiveSearch, executors);
    GroupReduction groupReduction = new GroupReduction(estimator);
    AggregatePushDown aggregatePushDown = new AggregatePushDown(estimator, disabledPhases);
    SemiJoinPushDown semiJoinPushDown = new SemiJoinPushDown(estimator);
    List<Phase> all =
        List.of(
            new Phase(
                "nondeterministic-calls", false, false, NondeterministicCallExtraction::apply),
            new Phase("subquery-to-join", true, false, SubqueryToJoin::apply),
            new Phase(
                "subquery-removal",
                false,
                true,
                rel -> SubqueryRemoval.apply(CollectedOrder.requireUncorrelated(rel))),
            new Phase(
                "nondeterministic-calls-again", false, true, NondeterministicCallExtraction::apply),
            new Phase("protected-scans", false, true, this::optimizeProtectedScans),
            new Phase("collected-order", false, true, CollectedOrder::apply),
            new Phase("constant-folding", true, true, constantFolding::apply),
            new Phase("aggregate-rewrite", false, true, AggregateRewrite::apply),
            new Phase("predicate-push-down", true, true, SharedRowsFiltering::apply),
            new Phase("constant-folding-again", true, true, constantFolding::apply),
            new Phase("empty-propagation", true, true, EmptyPropagation::apply),
            new Phase("limit-push-down", true, true, LimitPushDown::apply),
            new Phase("column-pruning", true, true, RepeatedGroupings::pruneColumns),
            new Phase(SCAN_MERGING, true, true, rel -> ScanMerging.apply(rel, signer)),
            new Phase(SCAN_PUSH_DOWN, true, true, ScanPushDown::apply),
            new Phase("outer-joins", true, true, new OuterJoins(estimator)::apply),
            new Phase("join-reorder", true, true, reorder::apply),
            new Phase("group-reduction", true, true, groupReduction::apply),
            new Phase("semi-join-push-down", true, true, semiJoinPushDown::apply),
            new Phase("outer-join-reduction", true, true, new OuterJoinReduction(estimator)::apply),
            new Phase("aggregate-push-down", true, true, aggregatePushDown::apply),
            new Phase("aggregate-simplification", true, true, AggregateSimplification::apply),
            new Phase("grand-totals", true, true, rel -> GrandTotals.apply(rel, estimator)),
            new Phase("distinct-split", true, true, rel -> DistinctSplit.apply(rel, estimator)),
            new Phase("predicate-push-down-again", true, true, SharedRowsFiltering::apply),
            new Phase("empty-propagation-again", true, true, EmptyPropagation::apply),
            new Phase("column-pruning-again", true, true, SharedRowsPruning::apply),
            new Phase("scan-push-down-again", true, true, ScanPushDown::apply),
            new Phase("nested-pruning", true, true, NestedPruning::apply),
            new Phase("user-functions", false, true, UserFunctionExtraction::apply));
    this.usesMaterializedViews =
        !disabledPhases.contains("all") && !disabledPhases.contains("materialized-views");
    this.phases =
        all.stream()
            .filter(phase -> !(phase.optional() && isDisabled(phase, disabledPhases)))
            .toList();
  }

  /**
   * Returns whether a phase is disabled. Some phases run a second time, under their name with the
   * suffix {@code -again}. Disabling the name without the suffix disables both runs.
   */
  private static boolean isDisabled(Phase phase, Set<String> disabledPhases) {
    return disabledPhases.contains("all")
        || disabledPhases.contains(phase.name())
        || disabledPhases.contains(phase.name().replace("-again", ""));
  }

  /**
   * Runs the phases that precede the ordering of joins. The inner tree of a protected scan is never
   * rewritten to use materialized views.
   */
  public RelNode prepare(RelNode rel, MaterializedViewRewriter viewRewriting) {
    RelNode prepared = runPhasesBeforeViewRewriting(ViewBarriers.removeNeedless(rel));
    RelNode rewritten = usesMaterializedViews ? viewRewriting.apply(prepared) : prepared;
    verifier.verify("materialized-views", rel.getRowType(), rewritten, false, true);
    return run(
        phases.subList(firstPhaseIndexAfterViewRewriting(), firstFinishingPhaseIndex()),
        rewritten,
        false);
  }

  /**
   * Runs the remaining phases on a result of {@link #prepare}. The fields of the optimised tree
   * have the same types as those of the original, except that nullability can differ.
   */
  public RelNode finish(RelNode prepared) {
    RelNode optimized =
        run(phases.subList(firstFinishingPhaseIndex(), phases.size()), prepared, false);
    verifier.verifyAccessDecisions(optimized);
    return optimized;
  }

  private int firstFinishingPhaseIndex() {
    return Math.min(indexOf(SCAN_PUSH_DOWN) + 1, phases.size() - 1);
  }

  /** Runs the phases that precede the rewriting with materialized views. */
  public RelNode runPhasesBeforeViewRewriting(RelNode rel) {
    return run(phases.subList(0, firstPhaseIndexAfterViewRewriting()), rel, false);
  }

  private int firstPhaseIndexAfterViewRewriting() {
    return Math.min(indexOf(SCAN_MERGING), indexOf(SCAN_PUSH_DOWN));
  }

  /** For a disabled phase, returns the index of the last phase, which cannot be disabled. */
  private int indexOf(String name) {
    int index = phases.stream().map(Phase::name).toList().indexOf(name);
    return index < 0 ? phases.size() - 1 : index;
  }

  private RelNode run(List<Phase> phasesToRun, RelNode rel, boolean insideProtectedScan) {
    RelNode current = rel;
    Phase lastVerifiedPhase = null;
    for (Phase phase : phasesToRun) {
      CancellationToken.checkThreadInterrupt();
      RelNode next = phase.rewrite().apply(current);
      // Most phases change nothing. An unchanged tree is verified again only if this phase
      // and the last verified phase differ in whether they allow subqueries, because
      // the verifier's other checks would give the same result.
      if (next != current
          || lastVerifiedPhase == null
          || lastVerifiedPhase.leavesNoSubqueries() != phase.leavesNoSubqueries()) {
        verifier.verify(
            phase.name(), rel.getRowType(), next, insideProtectedScan, phase.leavesNoSubqueries());
        lastVerifiedPhase = phase;
      }
      current = next;
    }
    return current;
  }

  private RelNode optimizeProtectedScans(RelNode rel) {
    if (rel instanceof SecureScan scan) {
      if (scan.innerTree() instanceof RawTableScan) {
        return scan; // Without a row filter or mask, there is nothing to optimize.
      }
      // Estimates inside the tree must already know which of its scans are concealed.
      RelNode inner = run(phases, ScanConditionCollection.concealedInnerTree(scan), true);
      return inner == scan.innerTree() ? scan : scan.withInner(inner);
    }
    return RelNodes.rewriteInputs(rel, input -> optimizeProtectedScans(input));
  }
}
