/** The machine on which a benchmark runs: its hardware, installed tools and processes. */
@NullMarked
package io.nyala.benchmarks.machine;

import org.jspecify.annotations.NullMarked;
