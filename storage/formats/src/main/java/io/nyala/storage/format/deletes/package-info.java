/**
 * Holds the deleted rows of data files, and removes deleted and invisible rows from the batches of
 * a transactional table. Finding the files of a table does not belong here. Read {@link
 * io.nyala.storage.format.deletes.VisibleRowFilter} first.
 */
@NullMarked
package io.nyala.storage.format.deletes;

import org.jspecify.annotations.NullMarked;
