/**
 * Measures the fetching of large results through JDBC. {@link io.nyala.benchmarks.fetch.FetchRates}
 * is the command. The engines are in {@code sidebyside}.
 */
@NullMarked
package io.nyala.benchmarks.fetch;

import org.jspecify.annotations.NullMarked;
