package io.nyala.storage.text;

import io.nyala.semantics.nested.ElementSet;
import io.nyala.semantics.vector.VectorView;
import io.nyala.spi.vector.BytesVector;
import io.nyala.spi.vector.ShortBytes;
import java.util.Arrays;

/**
 * The byte ranges of the parts of nested values (array elements, map entries or struct fields) in
 * delimited text. The parts of the first row come first, then those of the second, and so on. A
 * length of -1 means that the part is missing in the text.
 *
 * @param firstPartIndexes index of each row's first part; 0 for NULL
 * @param partCounts number of parts of each row; 0 for NULL
 * @param starts byte position of each part
 * @param lengths byte length of each part
 * @param totalParts total number of parts in all rows
 */
@SuppressWarnings(
    "ArrayRecordComponent") // Arrays break equals(), but nothing calls equals() on this record.
record NestedFieldRanges(
    int[] firstPartIndexes, int[] partCounts, int[] starts, int[] lengths, int totalParts) {

  /** Comparing all pairs of this many keys is quicker than hashing them. */
  private static final int MAX_COMPARED_KEYS = 24;

  /** Splits each value into parts at every unescaped separator. An empty value has no parts. */
  static NestedFieldRanges splitAtSeparator(
      TextLayout layout,
      byte separator,
      byte[] data,
      int[] starts,
      int[] lengths,
      boolean[] nulls,
      int size) {
    int[] firsts = new int[size];
    int[] counts = new int[size];
    int[] from = new int[Math.max(16, size)];
    int[] count = new int[from.length];
    int next = 0;
    for (int i = 0; i < size; i++) {
      if (nulls[i] || lengths[i] == 0) {
        continue;
      }
      firsts[i] = next;
      int end = starts[i] + lengths[i];
      for (int at = starts[i]; at <= end; at++) {
        int stop = layout.findSeparator(separator, data, at, end);
        if (next == from.length) {
          from = Arrays.copyOf(from, 2 * next);
          count = Arrays.copyOf(count, 2 * next);
        }
        from[next] = at;
        count[next++] = stop - at;
        at = stop;
      }
      counts[i] = next - firsts[i];
    }
    return new NestedFieldRanges(firsts, counts, from, count, next);
  }

  /** Returns ranges that do not split the values: each value is a single part. */
  static NestedFieldRanges unsplit(int[] starts, int[] lengths, int size) {
    return new NestedFieldRanges(new int[0], new int[0], starts, lengths, size);
  }

  /**
   * Returns the ranges of the map keys. The key of an entry is its text before the first separator.
   */
  NestedFieldRanges mapKeyRanges(TextLayout layout, byte separator, byte[] data) {
    int[] keyLengths = new int[totalParts];
    for (int i = 0; i < totalParts; i++) {
      keyLengths[i] =
          layout.findSeparator(separator, data, starts[i], starts[i] + lengths[i]) - starts[i];
    }
    return new NestedFieldRanges(firstPartIndexes, partCounts, starts, keyLengths, totalParts);
  }

  /**
   * Returns the ranges of the valid map entries. An entry is invalid if its key is NULL or repeats
   * an earlier key of the same row.
   */
  NestedFieldRanges withDistinctKeys(VectorView keys) {
    if (keys.flat() instanceof BytesVector texts && areFewAndDistinct(texts)) {
      return this;
    }
    int[] keptFirsts = new int[firstPartIndexes.length];
    int[] keptCounts = new int[partCounts.length];
    int[] from = new int[totalParts];
    int[] count = new int[totalParts];
    int next = 0;
    ElementSet seenKeys = new ElementSet();
    for (int row = 0; row < partCounts.length; row++) {
      seenKeys.clear();
      keptFirsts[row] = partCounts[row] == 0 ? 0 : next;
      for (int part = firstPartIndexes[row];
          part < firstPartIndexes[row] + partCounts[row];
          part++) {
        if (!keys.isNull(part) && seenKeys.add(keys, part)) {
          from[next] = starts[part];
          count[next++] = lengths[part];
          keptCounts[row]++;
        }
      }
    }
    return new NestedFieldRanges(keptFirsts, keptCounts, from, count, next);
  }

  /** Returns whether all maps are small, and have keys that are neither NULL nor repeated. */
  private boolean areFewAndDistinct(BytesVector keys) {
    byte[] data = keys.data();
    int[] keyStarts = keys.starts();
    int[] keyLengths = keys.lengths();
    for (int row = 0; row < partCounts.length; row++) {
      if (partCounts[row] > MAX_COMPARED_KEYS) {
        return false;
      }
      int first = firstPartIndexes[row];
      for (int i = first + 1; i < first + partCounts[row]; i++) {
        for (int j = first; j < i; j++) {
          if (keyLengths[i] == keyLengths[j]
              && ShortBytes.areEqual(data, keyStarts[i], data, keyStarts[j], keyLengths[i])) {
            return false;
          }
        }
      }
    }
    return keys.nulls() == null;
  }

  /**
   * Returns the ranges of the map values. A value is the text after the separator that ends its
   * key.
   */
  NestedFieldRanges mapValueRanges(NestedFieldRanges keys) {
    int[] from = new int[totalParts];
    int[] valueLengths = new int[totalParts];
    for (int i = 0; i < totalParts; i++) {
      from[i] = starts[i] + keys.lengths[i] + 1;
      valueLengths[i] = lengths[i] - keys.lengths[i] - 1;
    }
    return new NestedFieldRanges(firstPartIndexes, partCounts, from, valueLengths, totalParts);
  }

  /** Extends the one part of each row to the end of the value that contains it. */
  void extendToEnds(int[] valueStarts, int[] valueLengths) {
    for (int i = 0; i < totalParts; i++) {
      if (lengths[i] >= 0 && valueLengths[i] > 0) {
        lengths[i] = valueStarts[i] + valueLengths[i] - starts[i];
      }
    }
  }

  /**
   * Returns the range of one struct field for each row. {@code fieldIndex} selects the field. The
   * first field of a struct with an empty text is empty, not missing.
   */
  NestedFieldRanges structFieldRanges(int fieldIndex, boolean[] nullStructs) {
    int rows = partCounts.length;
    int[] from = new int[rows];
    int[] count = new int[rows];
    for (int i = 0; i < rows; i++) {
      boolean present = fieldIndex < partCounts[i];
      from[i] = present ? starts[firstPartIndexes[i] + fieldIndex] : 0;
      int lengthWithoutPart = fieldIndex == 0 && !nullStructs[i] ? 0 : -1;
      count[i] = present ? lengths[firstPartIndexes[i] + fieldIndex] : lengthWithoutPart;
    }
    return new NestedFieldRanges(firstPartIndexes, partCounts, from, count, rows);
  }
}
