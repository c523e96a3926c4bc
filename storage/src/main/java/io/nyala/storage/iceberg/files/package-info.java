/**
 * Writes the data files and delete files of Iceberg tables, and describes them for the commit. Runs
 * in executors and coordinators, and never changes a table's metadata: {@code
 * io.nyala.storage.iceberg.write} does that. Read {@link
 * io.nyala.storage.iceberg.files.IcebergFileFactory} first.
 */
@NullMarked
package io.nyala.storage.iceberg.files;

import org.jspecify.annotations.NullMarked;
