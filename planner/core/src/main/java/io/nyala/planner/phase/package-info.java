/**
 * The sequence of optimizer phases. This package defines the order in which the rewrites of {@code
 * rule} run, and which of them can be disabled. Read {@link io.nyala.planner.phase.Optimizer}
 * first.
 */
@NullMarked
package io.nyala.planner.phase;

import org.jspecify.annotations.NullMarked;
