/**
 * Expresses Impala's functions, and what calls, operators and casts mean in each dialect, through
 * entries of the function registry. Name resolution and syntax do not belong here. Read first:
 * {@link io.nyala.planner.analyzer.dialect.DialectDifferences}.
 */
@NullMarked
package io.nyala.planner.analyzer.dialect;

import org.jspecify.annotations.NullMarked;
