/**
 * Implements the table contracts for Iceberg tables. Iceberg's metadata is read and written in the
 * parent package. Read {@link io.nyala.storage.iceberg.table.IcebergFormat} first.
 */
@NullMarked
package io.nyala.storage.iceberg.table;

import org.jspecify.annotations.NullMarked;
