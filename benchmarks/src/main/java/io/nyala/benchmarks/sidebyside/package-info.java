/**
 * Runs a suite of queries on Nyala and on other engines (peers) in turn, on one machine. {@link
 * io.nyala.benchmarks.sidebyside.SideBySide} is the command, {@link
 * io.nyala.benchmarks.sidebyside.PeerEngine} is the interface of an engine, and {@link
 * io.nyala.benchmarks.sidebyside.Report} formats the results.
 */
@NullMarked
package io.nyala.benchmarks.sidebyside;

import org.jspecify.annotations.NullMarked;
