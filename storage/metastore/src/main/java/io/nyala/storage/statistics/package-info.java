/**
 * Gathers column statistics from batches, merges the statistics of tasks and partitions, and
 * converts the result to Hive's form. The package {@code io.nyala.storage.metastore} stores the
 * statistics in the metastore. Read {@link io.nyala.storage.statistics.ColumnSummary} first.
 */
@NullMarked
package io.nyala.storage.statistics;

import org.jspecify.annotations.NullMarked;
