/**
 * Measures Nyala beside other engines, and writes the page of results. Read {@link
 * io.nyala.benchmarks.results.ResultsCommand} first.
 */
@NullMarked
package io.nyala.benchmarks;

import org.jspecify.annotations.NullMarked;
