/**
 * Prints plans as text or JSON, for EXPLAIN and the query profile. The output never shows the
 * expressions of row filters and masks. Read {@link io.nyala.planner.explain.PlanPrinter} first.
 */
@NullMarked
package io.nyala.planner.explain;

import org.jspecify.annotations.NullMarked;
