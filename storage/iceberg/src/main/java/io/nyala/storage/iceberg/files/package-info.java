/**
 * Writes the data files and delete files of Iceberg tables, and creates their manifest entries for
 * the commit. This code runs in executors and coordinators. It never changes a table's metadata;
 * the package {@code io.nyala.storage.iceberg.write} does that. Read {@link
 * io.nyala.storage.iceberg.files.IcebergFileFactory} first.
 */
@NullMarked
package io.nyala.storage.iceberg.files;

import org.jspecify.annotations.NullMarked;
