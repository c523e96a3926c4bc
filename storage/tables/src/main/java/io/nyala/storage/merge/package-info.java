/**
 * Merges the small files of tables that are neither transactional nor Iceberg tables, on ALTER
 * TABLE … CONCATENATE or automatically after a write.
 *
 * <p>Files are concatenated in their own schema and encoding, without conversion to the table's
 * columns. A merge therefore also keeps file columns that the table does not declare. Read {@link
 * io.nyala.storage.merge.SmallFileMerger} first. Each file format has a {@code FileConcatenator}.
 */
@NullMarked
package io.nyala.storage.merge;

import org.jspecify.annotations.NullMarked;
