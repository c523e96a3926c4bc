/**
 * Compares transactional and Iceberg tables with plain tables that have the same rows. {@link
 * io.nyala.benchmarks.formats.FormatComparison} is the command-line tool, and {@link
 * io.nyala.benchmarks.formats.Workload} lists what is compared. The classes that start engines are
 * in the package {@code sidebyside}.
 */
@NullMarked
package io.nyala.benchmarks.formats;

import org.jspecify.annotations.NullMarked;
