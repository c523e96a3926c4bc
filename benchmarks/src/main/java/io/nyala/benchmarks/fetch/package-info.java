/**
 * Measures the fetching of large results through JDBC and into pandas. Read {@link
 * io.nyala.benchmarks.fetch.FetchRates} first.
 */
@NullMarked
package io.nyala.benchmarks.fetch;

import org.jspecify.annotations.NullMarked;
