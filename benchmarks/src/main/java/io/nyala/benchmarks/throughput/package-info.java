/**
 * Measures how fast Nyala and its peers write tables, and how many queries they answer for many
 * sessions at once. {@link io.nyala.benchmarks.throughput.Throughput} is the command.
 */
@NullMarked
package io.nyala.benchmarks.throughput;

import org.jspecify.annotations.NullMarked;
