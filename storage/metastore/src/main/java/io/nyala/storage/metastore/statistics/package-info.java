/**
 * Reads the statistics of tables, partitions and columns from the Hive Metastore, and determines
 * whether they are accurate. Another package, {@code io.nyala.storage.statistics}, computes
 * statistics from a table's rows. Read {@link
 * io.nyala.storage.metastore.statistics.StatisticsStore} first.
 */
@NullMarked
package io.nyala.storage.metastore.statistics;

import org.jspecify.annotations.NullMarked;
