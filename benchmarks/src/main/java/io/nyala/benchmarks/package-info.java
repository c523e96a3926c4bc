/**
 * Benchmarks of Nyala. The subpackage {@code kernel} has JMH micro-benchmarks of single operators.
 * {@code local} runs the engine inside one process. {@code sidebyside} runs TPC-H on Nyala and on
 * other engines, one engine at a time. {@code peer} has the code that runs inside the processes of
 * the other engines. {@code formats} compares table formats. {@code figures} declares the
 * performance targets, and {@code summary} writes their table. Read {@link
 * io.nyala.benchmarks.sidebyside.SideBySide} first.
 */
@NullMarked
package io.nyala.benchmarks;

import org.jspecify.annotations.NullMarked;
