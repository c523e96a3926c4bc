/**
 * Contains the optimizer rules that rewrite GROUP BY and aggregate functions. {@link
 * io.nyala.planner.rule.aggregate.AggregateRewrite} prepares aggregates for two-phase execution
 * (partial aggregation, then a merge). {@link io.nyala.planner.rule.aggregate.AggregatePushDown}
 * and {@link io.nyala.planner.rule.aggregate.GroupReduction} make the input of an aggregate or a
 * join smaller. Read {@link io.nyala.planner.rule.aggregate.AggregateRewrite} first.
 */
@NullMarked
package io.nyala.planner.rule.aggregate;

import org.jspecify.annotations.NullMarked;
