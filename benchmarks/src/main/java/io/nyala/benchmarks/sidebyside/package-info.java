/**
 * Runs a suite of queries on Nyala and on other engines (peers) in turn, on one machine. Read
 * {@link io.nyala.benchmarks.sidebyside.SuiteComparison} first. {@link
 * io.nyala.benchmarks.sidebyside.PeerEngine} is the interface of an engine.
 */
@NullMarked
package io.nyala.benchmarks.sidebyside;

import org.jspecify.annotations.NullMarked;
