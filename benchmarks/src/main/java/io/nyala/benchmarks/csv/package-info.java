/**
 * Measures {@code nyala import} of large CSV files beside DuckDB. Read {@link
 * io.nyala.benchmarks.csv.ImportCost} first. Queries on text tables are measured in {@code
 * sidebyside}.
 */
@NullMarked
package io.nyala.benchmarks.csv;

import org.jspecify.annotations.NullMarked;
