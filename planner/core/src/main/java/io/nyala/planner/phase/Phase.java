package io.nyala.planner.phase;

import java.util.function.UnaryOperator;
import org.apache.calcite.rel.RelNode;

/**
 * A named phase of the optimizer.
 *
 * @param name the name by which the setting {@code nyala.optimizer.disabled.phases} refers to this
 *     phase
 * @param optional whether the phase can be skipped. Skipping an optional phase can make a query
 *     slower, but does not make its result wrong.
 * @param leavesNoSubqueries whether the tree must be free of subqueries and correlation after this
 *     phase
 */
public record Phase(
    String name, boolean optional, boolean leavesNoSubqueries, UnaryOperator<RelNode> rewrite) {}
