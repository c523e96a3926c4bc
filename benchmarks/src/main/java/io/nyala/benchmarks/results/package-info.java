/**
 * The command {@code benchmarks/results}: its parts, its page and its chart. The measurements are
 * in the other packages. Read {@link io.nyala.benchmarks.results.ResultsCommand} first.
 */
@NullMarked
package io.nyala.benchmarks.results;

import org.jspecify.annotations.NullMarked;
