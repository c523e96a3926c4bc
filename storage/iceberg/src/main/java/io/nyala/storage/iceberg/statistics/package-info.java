/**
 * The column statistics of Iceberg tables, which are stored in Puffin files and listed in the
 * table's metadata. Read {@link io.nyala.storage.iceberg.statistics.IcebergStatistics} first. The
 * package {@code storage.statistics} computes the statistics from rows.
 */
@NullMarked
package io.nyala.storage.iceberg.statistics;

import org.jspecify.annotations.NullMarked;
