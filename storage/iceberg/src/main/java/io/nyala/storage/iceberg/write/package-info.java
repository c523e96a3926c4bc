/**
 * Commits the rows that a statement has written to an Iceberg table: appends, overwrites, changed
 * rows and rewritten files. Runs in the coordinator; executors write the data files with {@code
 * io.nyala.storage.iceberg.files}. Callers must have authorized the write. Read {@link
 * io.nyala.storage.iceberg.write.IcebergTableWrite} first.
 */
@NullMarked
package io.nyala.storage.iceberg.write;

import org.jspecify.annotations.NullMarked;
