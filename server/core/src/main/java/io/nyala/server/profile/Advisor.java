package io.nyala.server.profile;

import io.nyala.server.profile.ProfileDocument.Advice;
import io.nyala.server.profile.ProfileDocument.Node;
import io.nyala.server.profile.ProfileDocument.Phases;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;

/**
 * Applies a set of rules to the measurements of a statement to find out why the statement is slow
 * or has failed. The rules read only what the statement's user may see, so advice cannot reveal
 * anything about protected data. Each rule reports a problem only above a threshold, because advice
 * on a healthy query would teach users to ignore all advice.
 */
final class Advisor {
  private static final int MAX_FINDINGS = 10;

  /**
   * The rules that examine a single plan node, in the order in which their findings are listed.
   * Causes come before their effects. For example, a join that multiplies rows is listed before the
   * spill to disk that such a join causes.
   */
  private static final List<BiFunction<MeasuredPlan, Node, Optional<Advice>>> NODE_RULES =
      List.of(
          OperatorAdvice::checkJoinSize,
          PruningAdvice::checkUnprunedScan,
          ScanAdvice::checkSmallFiles,
          OperatorAdvice::checkSkew,
          StatisticsAdvice::checkScanStatistics,
          OperatorAdvice::checkSpill,
          ScanAdvice::checkRemoteReads);

  private Advisor() {}

  /**
   * Returns the findings, most important first.
   *
   * @param plan empty if the statement has no plan that its user may see
   */
  static List<Advice> advise(StatementFacts facts, Phases phases, Optional<MeasuredPlan> plan) {
    List<Advice> advice =
        new ArrayList<>(
            StatementAdvice.of(facts, phases, plan.map(MeasuredPlan::nodes).orElse(List.of())));
    plan.ifPresent(measured -> addNodeAdvice(measured, advice));
    return advice.subList(0, Math.min(MAX_FINDINGS, advice.size()));
  }

  private static void addNodeAdvice(MeasuredPlan plan, List<Advice> advice) {
    List<Node> slowestFirst = new ArrayList<>(plan.nodes());
    slowestFirst.sort(
        Comparator.comparingLong(node -> node.usage() == null ? 0 : -node.usage().workNanos()));
    // A table that is scanned twice would otherwise get the same finding twice.
    Set<String> titles = new HashSet<>();
    for (BiFunction<MeasuredPlan, Node, Optional<Advice>> rule : NODE_RULES) {
      for (Node node : slowestFirst) {
        rule.apply(plan, node).filter(found -> titles.add(found.title())).ifPresent(advice::add);
      }
    }
  }
}
