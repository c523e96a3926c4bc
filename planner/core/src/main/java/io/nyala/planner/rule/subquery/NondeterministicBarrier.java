package io.nyala.planner.rule.subquery;

import io.nyala.planner.rule.BottomUpRewriter;
import io.nyala.planner.rule.function.NondeterministicCallExtraction;
import java.util.List;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.plan.RelTraitSet;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.SingleRel;
import org.apache.calcite.rel.core.Project;

/**
 * Protects a projection with a nondeterministic call from Calcite's decorrelator. The decorrelator
 * pushes filters through projections, and would copy the call for each reference to its column. No
 * rule matches this node, which exists only while the decorrelator runs.
 *
 * <p>A correlated projection gets no barrier, because the decorrelator must rewrite it. The phase
 * {@code nondeterministic-calls-again} extracts the copies of its calls.
 */
final class NondeterministicBarrier extends SingleRel {
  private NondeterministicBarrier(RelNode input) {
    super(input.getCluster(), input.getTraitSet(), input);
  }

  static RelNode insertAll(RelNode rel) {
    return BottomUpRewriter.rewrite(
        rel, node -> needsBarrier(node) ? new NondeterministicBarrier(node) : node);
  }

  static RelNode removeAll(RelNode rel) {
    return BottomUpRewriter.rewrite(
        rel, node -> node instanceof NondeterministicBarrier ? node.getInput(0) : node);
  }

  private static boolean needsBarrier(RelNode rel) {
    return rel instanceof Project project
        && NondeterministicCallExtraction.computesCall(project)
        && RelOptUtil.getVariablesUsed(project).isEmpty();
  }

  @Override
  public RelNode copy(RelTraitSet traits, List<RelNode> inputs) {
    return new NondeterministicBarrier(sole(inputs));
  }
}
