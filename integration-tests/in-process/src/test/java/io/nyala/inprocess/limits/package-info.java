/**
 * Tests that no statement and no table definition exhausts a process. Limits that administrators
 * set belong to {@code workload}. Read {@link io.nyala.inprocess.limits.StatementGrowthTest} first.
 */
@NullMarked
package io.nyala.inprocess.limits;

import org.jspecify.annotations.NullMarked;
