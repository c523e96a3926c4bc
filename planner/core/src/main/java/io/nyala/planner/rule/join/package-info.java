/**
 * Contains the optimizer rules that change the order of joins by estimated cost. Read {@link
 * io.nyala.planner.rule.join.JoinReorder} first: it flattens a tree of inner joins to a {@link
 * io.nyala.planner.rule.join.JoinGraph} and builds a cheaper tree from that graph. Join conditions
 * are pushed down separately, by {@link io.nyala.planner.rule.PredicatePushDown}.
 */
@NullMarked
package io.nyala.planner.rule.join;

import org.jspecify.annotations.NullMarked;
