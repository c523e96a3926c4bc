package io.nyala.storage.column;

import io.nyala.spi.type.DataType;
import io.nyala.spi.type.PhysicalKind;
import io.nyala.spi.vector.BytesVector;
import io.nyala.spi.vector.DictionaryVector;
import io.nyala.spi.vector.DoubleVector;
import io.nyala.spi.vector.LazyVector;
import io.nyala.spi.vector.LongVector;
import io.nyala.spi.vector.TimestampVector;
import io.nyala.spi.vector.Vector;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A decoded column of an ORC stripe or a Parquet row group, kept in memory in compact pages of
 * {@value #PAGE_ROWS} rows. Rows can be read in any order and by any thread. Immutable.
 */
public final class PackedColumn {
  /** Number of rows in every page except the last one. */
  public static final int PAGE_ROWS = 4096;

  private final List<PackedPage> pages;
  private final long bytes;

  /** Null until a condition needs the bounds. Threads that race compute the same value. */
  private volatile @Nullable ColumnBounds bounds;

  /**
   * Creates a column.
   *
   * @param pages the pages in row order; each page has {@value #PAGE_ROWS} rows, except that the
   *     last page may have fewer
   */
  @SuppressWarnings("ReferenceEquality") // detects pages that share one dictionary object
  public PackedColumn(List<PackedPage> pages) {
    this.pages = List.copyOf(pages);
    long sum = 64; // Approximate size of this object and its list.
    BytesVector dictionary = null;
    for (PackedPage page : pages) {
      sum += page.bytes() + 8;
      if (page instanceof PackedDictionaryStrings entries && entries.dictionary() != dictionary) {
        dictionary = entries.dictionary();
        sum += dictionary.retainedBytes();
      }
    }
    this.bytes = sum;
  }

  /** Returns whether columns of a type can be stored as a {@link PackedColumn}. */
  public static boolean isPackable(DataType type) {
    return switch (type.physical()) {
      case LONG, DOUBLE, TIMESTAMP, BYTES -> true;
      case DECIMAL128, ARRAY, MAP, STRUCT -> false;
    };
  }

  /**
   * Converts the decoded rows of one page to their compact in-memory form.
   *
   * @param decoded a vector that is not lazy and whose type is {@linkplain #isPackable packable}.
   *     The page may retain the vector's arrays
   */
  public static PackedPage packPage(Vector decoded) {
    if (decoded instanceof LongVector numbers) {
      return PackedNumbers.of(numbers);
    }
    if (decoded instanceof DoubleVector numbers) {
      return new PackedDoubles(numbers);
    }
    if (decoded instanceof TimestampVector times) {
      return new PackedTimestamps(times);
    }
    if (decoded instanceof BytesVector strings) {
      return PackedShortStrings.suits(strings)
          ? new PackedShortStrings(strings)
          : new PackedStrings(strings);
    }
    if (decoded instanceof DictionaryVector entries
        && entries.dictionary() instanceof BytesVector strings
        && strings.size() <= PackedDictionaryStrings.MAX_DICTIONARY_SIZE) {
      return PackedDictionaryStrings.of(strings, entries.ids());
    }
    throw new IllegalArgumentException(
        "This vector of kind " + decoded.kind() + " cannot be stored in a PackedColumn");
  }

  /** Returns the number of rows from the given row to the end of its page. */
  public static int rowsLeftInPage(long row) {
    return PAGE_ROWS - (int) (row % PAGE_ROWS);
  }

  /**
   * Returns consecutive rows.
   *
   * @param count number of rows; all of them must be in one page
   */
  public Vector read(long from, int count) {
    return pageOf(from).read((int) (from % PAGE_ROWS), count);
  }

  /**
   * Returns the selected rows.
   *
   * @param rows positions relative to {@code from}, all in the same page; only the first {@code
   *     selectedCount} elements are used
   */
  public Vector read(long from, int[] rows, int selectedCount) {
    return pageOf(from).read((int) (from % PAGE_ROWS), rows, selectedCount);
  }

  /** Like {@link #read(long, int)}, but decodes rows only when they are needed. */
  public LazyVector readLazily(long from, int count, PhysicalKind kind) {
    PackedPage page = pageOf(from);
    int first = (int) (from % PAGE_ROWS);
    return new LazyVector(
        count,
        kind,
        () -> page.read(first, count),
        (rows, selectedCount) -> page.read(first, rows, selectedCount),
        page.undecoded(first));
  }

  /**
   * Returns bounds for the values. The first call reads all of them.
   *
   * @param rowCount the number of rows in the column
   */
  @SuppressWarnings("ReferenceEquality") // detects pages that share one dictionary object
  public ColumnBounds bounds(long rowCount) {
    ColumnBounds known = bounds;
    if (known == null) {
      known = ColumnBounds.EMPTY;
      BytesVector dictionary = null;
      for (long from = 0; from < rowCount; from += PAGE_ROWS) {
        if (pageOf(from) instanceof PackedDictionaryStrings entries) {
          if (entries.dictionary() == dictionary) {
            continue;
          }
          dictionary = entries.dictionary();
        }
        known =
            known.union(ColumnBounds.of(read(from, (int) Math.min(PAGE_ROWS, rowCount - from))));
      }
      bounds = known;
    }
    return known;
  }

  private PackedPage pageOf(long row) {
    return pages.get((int) (row / PAGE_ROWS));
  }

  /** Returns the heap size of the column in bytes. */
  public long bytes() {
    return bytes;
  }
}
