package io.nyala.storage.column;

import io.nyala.spi.vector.UndecodedValues;
import io.nyala.spi.vector.Vector;
import org.jspecify.annotations.Nullable;

/** A run of consecutive rows of a {@link PackedColumn}, in a compact in-memory form. Immutable. */
public sealed interface PackedPage
    permits PackedNumbers,
        PackedDoubles,
        PackedTimestamps,
        PackedStrings,
        PackedShortStrings,
        PackedDictionaryStrings {
  /** Returns consecutive rows. */
  Vector read(int from, int count);

  /**
   * Returns the rows {@code from + rows[i]} for the first {@code selectedCount} elements of {@code
   * rows}.
   */
  Vector read(int from, int[] rows, int selectedCount);

  /** Returns a view for filters that begins at a row; null if the page has none. */
  default @Nullable UndecodedValues undecoded(int from) {
    return null;
  }

  /** Returns the heap size of the page in bytes. */
  long bytes();
}
