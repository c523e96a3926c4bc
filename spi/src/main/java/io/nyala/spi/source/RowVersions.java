package io.nyala.spi.source;

import java.util.List;

/**
 * Describes which rows of a file of a transactional table are visible, and how the rows are
 * identified. Files that Hive writes into such tables store the identity of each row. Files that
 * were loaded, or that were written before the table became transactional, do not: their rows are
 * identified by {@code writeId}, {@code bucket} and the number of the row.
 *
 * @param writeId the write id of all rows, if the file does not store write ids
 * @param bucket the bucket part of all row ids, if the file does not store it
 * @param firstRow the number of the file's first row, if the file does not store row ids; the rows
 *     of several files may be numbered together
 * @param visibleWrites the write ids whose rows are visible, in the text form of Hive's {@code
 *     ValidReaderWriteIdList}; empty if all rows of the file and all {@code deletes} are visible
 * @param deletes files that list deleted rows, of which some may be in this file
 */
public record RowVersions(
    long writeId, int bucket, long firstRow, String visibleWrites, List<FileReference> deletes) {
  public RowVersions {
    deletes = List.copyOf(deletes);
  }
}
