/**
 * Estimates the number of rows, the width of rows and the number of distinct values from the
 * metastore's statistics. For a table with a row filter and for masked columns, the estimates are
 * fixed numbers, so that neither the plan nor EXPLAIN reveals anything about hidden data. The costs
 * of plans are compared in the sibling packages {@code rule} and {@code physical}. Read {@link
 * io.nyala.planner.stats.Estimator} first.
 */
@NullMarked
package io.nyala.planner.stats;

import org.jspecify.annotations.NullMarked;
