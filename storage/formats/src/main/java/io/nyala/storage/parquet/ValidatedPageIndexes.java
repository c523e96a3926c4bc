package io.nyala.storage.parquet;

import java.nio.ByteBuffer;
import java.util.List;
import org.apache.parquet.column.statistics.Statistics;
import org.apache.parquet.hadoop.metadata.BlockMetaData;
import org.apache.parquet.hadoop.metadata.ColumnChunkMetaData;
import org.apache.parquet.hadoop.metadata.ColumnPath;
import org.apache.parquet.internal.column.columnindex.BoundaryOrder;
import org.apache.parquet.internal.column.columnindex.ColumnIndex;
import org.apache.parquet.internal.column.columnindex.ColumnIndexBuilder;
import org.apache.parquet.internal.column.columnindex.OffsetIndex;
import org.apache.parquet.internal.filter2.columnindex.ColumnIndexStore;
import org.apache.parquet.schema.LogicalTypeAnnotation.DecimalLogicalTypeAnnotation;
import org.apache.parquet.schema.PrimitiveType;
import org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName;
import org.jspecify.annotations.Nullable;

/**
 * Provides the page indexes of one row group, and treats inconsistent indexes as missing. Parquet
 * has two page indexes for each column: the offset index locates the pages, and the column index
 * holds their minimum and maximum values.
 *
 * <p>A column index that contradicts itself is treated as missing, so all pages of its column are
 * read.
 *
 * <p>A column index may declare that its pages are sorted, which would allow a binary search. A
 * wrong declaration would lose rows. The declaration is therefore ignored, and every page is
 * checked.
 */
final class ValidatedPageIndexes implements ColumnIndexStore {
  private final ColumnIndexStore storedIndexes;
  private final BlockMetaData rowGroup;

  /**
   * Creates a view that validates each index before returning it.
   *
   * @param storedIndexes the indexes as the file stores them
   */
  ValidatedPageIndexes(ColumnIndexStore storedIndexes, BlockMetaData group) {
    this.storedIndexes = storedIndexes;
    this.rowGroup = group;
  }

  /** Returns whether the file has a consistent offset index for each of the given columns. */
  boolean hasOffsetsFor(List<ColumnPath> columns) {
    try {
      columns.forEach(this::getOffsetIndex);
      return true;
    } catch (MissingOffsetIndexException e) {
      return false;
    }
  }

  /**
   * Returns whether the chunk's minimum is less than or equal to its maximum. Also returns true if
   * the chunk has no such statistics.
   */
  static boolean hasOrderedBounds(ColumnChunkMetaData chunk) {
    Statistics<?> statistics = chunk.getStatistics();
    return statistics == null || isMinAtMostMax(statistics);
  }

  private static <T extends Comparable<T>> boolean isMinAtMostMax(Statistics<T> statistics) {
    return !statistics.hasNonNullValue()
        || statistics.compareMinToValue(statistics.genericGetMax()) <= 0;
  }

  /**
   * Returns the offsets of a column's pages.
   *
   * @throws MissingOffsetIndexException if the file has no offset index for the column, or if that
   *     index is inconsistent
   */
  @Override
  public OffsetIndex getOffsetIndex(ColumnPath column) {
    OffsetIndex index = storedIndexes.getOffsetIndex(column);
    if (index == null || !isConsistent(index, columnChunk(column))) {
      throw new MissingOffsetIndexException(column);
    }
    return index;
  }

  private ColumnChunkMetaData columnChunk(ColumnPath column) {
    return rowGroup.getColumns().stream()
        .filter(chunk -> chunk.getPath().equals(column))
        .findFirst()
        .orElseThrow(() -> new MissingOffsetIndexException(column));
  }

  /**
   * Returns whether an offset index is consistent. The first page must begin at row 0, the pages
   * must be in ascending order without overlap, and all pages must lie within the column chunk.
   */
  private boolean isConsistent(OffsetIndex index, ColumnChunkMetaData chunk) {
    long row = -1;
    long position = chunk.getStartingPos();
    for (int page = 0; page < index.getPageCount(); page++) {
      if (index.getFirstRowIndex(page) <= row
          || index.getOffset(page) < position
          || index.getCompressedPageSize(page) <= 0) {
        return false;
      }
      row = index.getFirstRowIndex(page);
      position = index.getOffset(page) + index.getCompressedPageSize(page);
    }
    return index.getPageCount() > 0
        && index.getFirstRowIndex(0) == 0
        && row < rowGroup.getRowCount()
        && position <= chunk.getStartingPos() + chunk.getTotalSize();
  }

  /**
   * Returns the column index, which holds the minimum and maximum of each page; null if the index
   * is missing or inconsistent.
   */
  @Override
  public @Nullable ColumnIndex getColumnIndex(ColumnPath column) {
    try {
      ColumnIndex index = storedIndexes.getColumnIndex(column);
      PrimitiveType type = columnChunk(column).getPrimitiveType();
      return index == null || !isConsistent(index, type)
          ? null
          : ColumnIndexBuilder.build(
              type,
              BoundaryOrder.UNORDERED,
              index.getNullPages(),
              index.getNullCounts(),
              index.getMinValues(),
              index.getMaxValues());
    } catch (IndexOutOfBoundsException | IllegalArgumentException e) {
      return null; // A minimum or maximum has fewer bytes than the column's type requires.
    }
  }

  private static boolean isConsistent(ColumnIndex index, PrimitiveType type) {
    List<Long> nulls = index.getNullCounts();
    List<ByteBuffer> smallest = index.getMinValues();
    List<ByteBuffer> largest = index.getMaxValues();
    for (int page = 0; page < smallest.size(); page++) {
      boolean onlyNulls = index.getNullPages().get(page);
      if (nulls != null && (onlyNulls ? nulls.get(page) <= 0 : nulls.get(page) < 0)) {
        return false;
      }
      if (!onlyNulls && !isConsistent(smallest.get(page), largest.get(page), type)) {
        return false;
      }
    }
    return true;
  }

  private static boolean isConsistent(ByteBuffer smallest, ByteBuffer largest, PrimitiveType type) {
    if (type.getLogicalTypeAnnotation() instanceof DecimalLogicalTypeAnnotation
        && type.getPrimitiveTypeName() == PrimitiveTypeName.FIXED_LEN_BYTE_ARRAY
        && (smallest.remaining() != type.getTypeLength()
            || largest.remaining() != type.getTypeLength())) {
      return false; // Writers may truncate the bounds of strings, but not those of decimals.
    }
    Statistics<?> page =
        Statistics.getBuilderForReading(type)
            .withMin(toByteArray(smallest))
            .withMax(toByteArray(largest))
            .build();
    // hasNonNullValue is false if a bound is NaN.
    return page.hasNonNullValue() && isMinAtMostMax(page);
  }

  private static byte[] toByteArray(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.duplicate().get(bytes);
    return bytes;
  }
}
