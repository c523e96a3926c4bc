/**
 * The suites that the side-by-side benchmark runs: TPC-H, TPC-DS, nightly loads and clicks. A
 * {@link io.nyala.benchmarks.suite.Suite} provides tables, rows and queries, and does not depend on
 * the engine that runs them.
 */
@NullMarked
package io.nyala.benchmarks.suite;

import org.jspecify.annotations.NullMarked;
