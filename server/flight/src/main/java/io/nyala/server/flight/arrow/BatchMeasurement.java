package io.nyala.server.flight.arrow;

import io.nyala.semantics.value.ByteSearch;
import io.nyala.semantics.value.Utf8;
import io.nyala.semantics.vector.VectorView;
import io.nyala.spi.type.TypeKind;
import io.nyala.spi.vector.BytesVector;
import java.util.Arrays;
import java.util.List;

/** Counts the values and bytes of a record batch, before memory for the batch is allocated. */
final class BatchMeasurement extends ValueTraversal {
  /** Arrays up to this size are searched for non-ASCII bytes as a whole, once for each batch. */
  private static final int MAX_SEARCHED_BYTES = 1 << 20;

  private static final int MIN_ROWS_FOR_SEARCH = 128;

  private final List<ColumnLayout> columns;

  /** For each layout, the number of values, followed by the bytes of its strings. */
  private final long[] counts;

  private final long[] savedCounts;
  private final boolean[] hasMalformedText;

  /** For each layout, the array of strings that was searched last, and whether it is ASCII. */
  private final byte[][] searchedData;

  private final boolean[] isSearchedDataAscii;

  /** An upper bound of the bytes without padding. Each value counts at least one byte. */
  private long weight;

  private long maxWeight;

  BatchMeasurement(List<ColumnLayout> columns, int layoutCount) {
    this.columns = columns;
    this.counts = new long[2 * layoutCount];
    this.savedCounts = new long[counts.length];
    this.hasMalformedText = new boolean[layoutCount];
    this.searchedData = new byte[layoutCount][];
    this.isSearchedDataAscii = new boolean[layoutCount];
  }

  void clear() {
    Arrays.fill(counts, 0);
    Arrays.fill(hasMalformedText, false);
    Arrays.fill(searchedData, null);
    weight = 0;
  }

  /**
   * Adds rows if the batch stays within a size, and returns whether it did. The work is bounded by
   * that size, even if the rows repeat large values.
   */
  boolean tryAdd(VectorView[] views, int from, int to, long maxBytes) {
    long savedWeight = weight;
    System.arraycopy(counts, 0, savedCounts, 0, counts.length);
    maxWeight = maxBytes;
    isStopped = false;
    for (int i = 0; i < views.length && !isStopped; i++) {
      visit(columns.get(i), views[i], from, to);
    }
    if (isStopped) {
      weight = savedWeight;
      System.arraycopy(savedCounts, 0, counts, 0, counts.length);
    }
    return !isStopped;
  }

  int valueCount(ColumnLayout column) {
    return (int) counts[2 * column.id()];
  }

  int stringBytes(ColumnLayout column) {
    return (int) counts[2 * column.id() + 1];
  }

  /** Returns false only if all text of the column is valid UTF-8. */
  boolean mayHaveMalformedText(ColumnLayout column) {
    return hasMalformedText[column.id()];
  }

  @Override
  void acceptNulls(ColumnLayout column, int count) {
    counts[2 * column.id()] += count;
    addWeight((column.width() + 1L) * count);
  }

  @Override
  void acceptValues(ColumnLayout column, VectorView view, int from, int to) {
    acceptNulls(column, to - from);
    if (column.hasBytes() && !isStopped) {
      long bytes =
          column.kind() == TypeKind.INTERVAL_YEAR_MONTH
              ? countIntervalBytes(view, from, to)
              : countStringBytes(column, view, from, to);
      counts[2 * column.id() + 1] += bytes;
      addWeight(bytes);
    }
  }

  private long countIntervalBytes(VectorView view, int from, int to) {
    long bytes = 0;
    for (int row = from; row < to; row++) {
      bytes += formatMonths(view, row).size();
    }
    return bytes;
  }

  private long countStringBytes(ColumnLayout column, VectorView view, int from, int to) {
    BytesVector vector = (BytesVector) view.flat();
    byte[] data = vector.data();
    int paddedLength = column.paddedLength();
    boolean isCopied =
        column.kind() == TypeKind.BINARY
            || paddedLength == 0 && isKnownAscii(column.id(), data, to - from);
    long room = maxWeight - weight;
    long bytes = 0;
    for (int row = from; row < to && bytes <= room; row++) {
      if (view.isNull(row)) {
        continue;
      }
      int index = view.index(row);
      int start = vector.starts()[index];
      int length = vector.lengths()[index];
      if (isCopied || length > room) {
        bytes += length;
      } else if (Utf8.isWellFormed(data, start, start + length)) {
        bytes += length + ArrowText.padding(data, start, start + length, paddedLength);
      } else {
        hasMalformedText[column.id()] = true;
        bytes += ArrowText.repair(data, start, start + length, paddedLength, null, 0);
      }
    }
    return bytes;
  }

  private boolean isKnownAscii(int id, byte[] data, int rowCount) {
    if (searchedData[id] != data) {
      if (data.length > MAX_SEARCHED_BYTES || rowCount < MIN_ROWS_FOR_SEARCH) {
        return false;
      }
      searchedData[id] = data;
      isSearchedDataAscii[id] = ByteSearch.indexOfNonAscii(data, 0, data.length) == data.length;
    }
    return isSearchedDataAscii[id];
  }

  private void addWeight(long bytes) {
    weight += bytes;
    isStopped |= weight > maxWeight;
  }
}
