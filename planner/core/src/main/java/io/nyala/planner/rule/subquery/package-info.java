/**
 * Contains the optimizer rules that replace subqueries in expressions by joins. Read {@link
 * io.nyala.planner.rule.subquery.SubqueryToJoin} first, which converts the most common forms. All
 * other forms are left to Calcite's general algorithm, which {@link
 * io.nyala.planner.rule.subquery.SubqueryRemoval} runs.
 */
@NullMarked
package io.nyala.planner.rule.subquery;

import org.jspecify.annotations.NullMarked;
