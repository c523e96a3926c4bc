/**
 * Reads the rows of Iceberg's data files on executors: finds columns by field id and removes
 * deleted rows. The readers of the formats decode the values; this package does not use table
 * metadata. Read {@link io.nyala.storage.iceberg.rows.IcebergReaders} first.
 */
@NullMarked
package io.nyala.storage.iceberg.rows;

import org.jspecify.annotations.NullMarked;
