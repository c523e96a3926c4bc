package io.nyala.storage.parquet.page;

import io.nyala.spi.vector.Vector;
import io.nyala.storage.column.ColumnRows;
import io.nyala.storage.column.VectorPieces;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decodes a column that has one value or NULL per row. A page is decompressed when one of its rows
 * is requested; pages without requested rows are never decompressed.
 */
public final class ParquetColumnDecoder implements ColumnRows {
  private final int maxDefinition;
  private final List<DataPage> pages;
  private final CurrentPage page;
  private int nextPage;
  private long row; // number of the next row in the row group
  private long pageEnd; // number of the first row after the open page

  /**
   * Creates a decoder.
   *
   * @param pages in order; they contain every row that will be requested
   * @param dictionary a page whose values are the dictionary's entries; null if there is none
   */
  public ParquetColumnDecoder(
      ColumnShape shape,
      PageDecompressor codec,
      List<DataPage> pages,
      @Nullable DataPage dictionary) {
    this.maxDefinition = shape.maxDefinition();
    this.pages = pages;
    this.page = new CurrentPage(shape, codec, dictionary);
  }

  @Override
  public Vector read(long from, int count) {
    requireAhead(from);
    List<Vector> pieces = new ArrayList<>(1);
    long end = from + count;
    long at = from;
    while (at < end) {
      moveTo(at);
      int here = (int) (Math.min(end, pageEnd) - at);
      pieces.add(readFromPage(here, null));
      row += here;
      at += here;
    }
    return VectorPieces.join(pieces);
  }

  private void requireAhead(long from) {
    if (from < row) {
      throw new IllegalStateException("Cannot go back to row " + from + " from row " + row);
    }
  }

  /**
   * Returns true, because a selective read does not decompress pages that contain no selected row.
   */
  @Override
  public boolean isSelective() {
    return true;
  }

  @Override
  public Vector read(long from, int count, int[] rows, int wanted) {
    requireAhead(from);
    List<Vector> pieces = new ArrayList<>(1);
    int next = 0;
    while (next < wanted) {
      moveTo(from + rows[next]);
      int first = next;
      while (next < wanted && from + rows[next] < pageEnd) {
        next++;
      }
      int[] positions = new int[next - first];
      for (int i = 0; i < positions.length; i++) {
        positions[i] = rows[first + i] - rows[first];
      }
      int passed = positions[positions.length - 1] + 1;
      pieces.add(readFromPage(passed, positions));
      row += passed;
    }
    return VectorPieces.join(pieces);
  }

  private void moveTo(long target) {
    if (target >= pageEnd) {
      DataPage next = null;
      while (nextPage < pages.size() && target >= pageEnd) {
        next = pages.get(nextPage++);
        pageEnd = next.firstRow() + next.rows();
      }
      if (next == null || target >= pageEnd || target < next.firstRow()) {
        throw new CorruptPageException("no page has row " + target);
      }
      page.open(pages, nextPage - 1);
      row = next.firstRow();
    }
    int passed = (int) (target - row);
    if (passed > 0) {
      RunLengths levels = page.definitionLevels();
      page.skip(
          levels == null
              ? passed
              : levels.readNulls(new boolean[passed], 0, passed, maxDefinition));
      row = target;
    }
  }

  /**
   * Reads rows of the open page.
   *
   * @param wanted positions among the next {@code count} rows; null for all rows
   */
  private Vector readFromPage(int count, int @Nullable [] wanted) {
    RunLengths levels = page.definitionLevels();
    boolean[] nulls = levels == null ? null : new boolean[count];
    int nonNullCount = nulls == null ? count : levels.readNulls(nulls, 0, count, maxDefinition);
    boolean[] some = nonNullCount == count ? null : nulls;
    return wanted == null
        ? page.read(count, nonNullCount, some)
        : page.read(count, nonNullCount, some, wanted);
  }
}
