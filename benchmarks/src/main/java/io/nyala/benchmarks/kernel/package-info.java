/**
 * Micro-benchmarks of planning, scans, expressions, aggregation, joins and sorting. They call the
 * production classes, mostly over TPC-H rows from {@link io.nyala.benchmarks.kernel.LineitemRows}.
 * Unless documented otherwise, the score of a benchmark is input rows per second on one thread.
 */
@NullMarked
package io.nyala.benchmarks.kernel;

import org.jspecify.annotations.NullMarked;
