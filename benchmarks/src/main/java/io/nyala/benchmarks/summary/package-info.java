/**
 * Writes the table of all performance targets from stored figures. Nothing here measures. {@link
 * io.nyala.benchmarks.summary.TargetSummary} is the command.
 */
@NullMarked
package io.nyala.benchmarks.summary;

import org.jspecify.annotations.NullMarked;
