/**
 * Reads the rows of Iceberg data files on executors. This package matches columns by field id and
 * removes deleted rows. The ORC, Parquet and Avro readers decode the values. This package does not
 * use table metadata. Read {@link io.nyala.storage.iceberg.rows.IcebergReaders} first.
 */
@NullMarked
package io.nyala.storage.iceberg.rows;

import org.jspecify.annotations.NullMarked;
