package io.nyala.storage.parquet;

import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import java.util.List;
import org.apache.parquet.hadoop.metadata.BlockMetaData;
import org.apache.parquet.hadoop.metadata.ColumnChunkMetaData;
import org.apache.parquet.schema.Type.Repetition;

/**
 * Rejects Parquet files whose footer is inconsistent, because rows would otherwise be lost
 * silently. For example, a row group is read by the split that contains its midpoint, so no split
 * would read a row group that begins after the end of the file. Each column chunk must be within
 * the data section of the file, and its value count must be consistent with the row count of its
 * row group.
 *
 * <p>Some writers produce footer errors that do not cause rows to be lost. These errors are
 * tolerated (the writers are named in parentheses):
 *
 * <ul>
 *   <li>arbitrary offsets in row groups that have no rows (Arrow)
 *   <li>chunk sizes that are a few bytes too large, or that omit the dictionary (old parquet-mr,
 *       fastparquet). If the last chunk's size is too large, that chunk seems to overlap the footer
 *   <li>a total row count that is less than the sum over the row groups (files to which fastparquet
 *       has appended, and files of parquet-mr with more than 2^31 rows)
 *   <li>a wrong value in the footer field {@code file_offset}, which Nyala does not use
 * </ul>
 */
final class FooterCheck {
  private static final int MAGIC_LENGTH = 4;

  private final ParquetInput input;
  private final long footerOffset;

  /**
   * Creates a check for one file.
   *
   * @param footerOffset offset of the footer in the file
   */
  FooterCheck(ParquetInput input, long footerOffset) {
    this.input = input;
    this.footerOffset = footerOffset;
  }

  /**
   * Checks all row groups of a file.
   *
   * @param rowsInFile number of rows in the whole file according to its footer
   * @throws NyalaException CORRUPT_FILE
   */
  void check(List<BlockMetaData> groups, long rowsInFile) {
    long rows = 0;
    for (int i = 0; i < groups.size(); i++) {
      BlockMetaData group = groups.get(i);
      if (group.getRowCount() < 0) {
        throw damagedFileError("row group " + i + " has " + group.getRowCount() + " rows");
      }
      if (group.getRowCount() > 0) {
        for (ColumnChunkMetaData chunk : group.getColumns()) {
          checkPosition(i, chunk);
          checkValueCount(i, group.getRowCount(), chunk);
        }
      }
      rows += group.getRowCount();
    }
    if (rowsInFile > rows) {
      throw damagedFileError(
          "the file has " + rowsInFile + " rows, but its row groups have " + rows);
    }
  }

  private void checkPosition(int group, ColumnChunkMetaData chunk) {
    long start = chunk.getStartingPos();
    long size = chunk.getTotalSize();
    if (start < MAGIC_LENGTH
        || start >= footerOffset
        || size < 0
        || size > input.getLength() - start) {
      throw damagedFileError(
          describeChunk(group, chunk)
              + " is at offset "
              + start
              + " and has "
              + size
              + " bytes, but the data ends at offset "
              + footerOffset
              + " and the file ends at offset "
              + input.getLength());
    }
  }

  private void checkValueCount(int group, long rows, ColumnChunkMetaData chunk) {
    long values = chunk.getValueCount();
    boolean flat =
        chunk.getPath().size() == 1 && !chunk.getPrimitiveType().isRepetition(Repetition.REPEATED);
    if (flat ? values != rows : values < rows) {
      throw damagedFileError(
          describeChunk(group, chunk) + " has " + values + " values for " + rows + " rows");
    }
  }

  private static String describeChunk(int group, ColumnChunkMetaData chunk) {
    return "column " + chunk.getPath().toDotString() + " of row group " + group;
  }

  private NyalaException damagedFileError(String footerStatement) {
    return new NyalaException(
        ErrorCode.CORRUPT_FILE,
        "File "
            + input
            + " is damaged. Its footer says that "
            + footerStatement
            + ". Replace the file.");
  }
}
