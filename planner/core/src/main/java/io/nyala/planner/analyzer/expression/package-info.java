/**
 * Analyses the expressions of a query: literals, operators, function calls, subqueries, and calls
 * of aggregate, window and table functions. Read {@link
 * io.nyala.planner.analyzer.expression.ExpressionAnalyzer} first, then {@link
 * io.nyala.planner.analyzer.expression.CallBuilder}, which chooses overloads and adds implicit
 * conversions.
 */
@NullMarked
package io.nyala.planner.analyzer.expression;

import org.jspecify.annotations.NullMarked;
