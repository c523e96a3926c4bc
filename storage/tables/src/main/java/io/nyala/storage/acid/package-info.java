/**
 * Determines which directories, files and rows of a Hive transactional (ACID) table are visible to
 * a reader.
 *
 * <p>Each write to such a table has a write id and a directory of its own, and no file is ever
 * changed. A DELETE writes the keys of the deleted rows into a "delete delta" directory.
 * Compactions merge directories. A reader uses only the directories of writes that were committed
 * when the reader began. Read {@link io.nyala.storage.acid.VisibleDirectories} first, then {@link
 * io.nyala.storage.format.deletes.VisibleRowFilter}.
 */
@NullMarked
package io.nyala.storage.acid;

import org.jspecify.annotations.NullMarked;
