/**
 * Declares the performance targets, and stores the figures that the benchmarks measure for them.
 * Nothing here runs an engine. Read {@link io.nyala.benchmarks.figures.PerformanceTarget} first.
 */
@NullMarked
package io.nyala.benchmarks.figures;

import org.jspecify.annotations.NullMarked;
