/**
 * Contains the optimizer rules, which rewrite the relational tree without changing its result. Each
 * rewrite is a class whose input is a whole tree. A rewrite returns the same tree if it has nothing
 * to change. When a rewrite is applied repeatedly, it must reach a fixed point. The order of the
 * rewrites and the settings that disable them are in the package {@code io.nyala.planner.phase}.
 *
 * <p>This package holds the rewrites that move or remove conditions, columns, limits and constants,
 * and the helpers that all rewrites share. {@link io.nyala.planner.rule.RelNodes} creates nodes,
 * and {@link io.nyala.planner.rule.ExpressionTraits} determines which expressions may be moved.
 * Read {@link io.nyala.planner.rule.PredicatePushDown} first as an example.
 *
 * <p>Rewrites of joins, aggregates, subqueries and calls of user-defined functions have packages of
 * their own below this one.
 */
@NullMarked
package io.nyala.planner.rule;

import org.jspecify.annotations.NullMarked;
