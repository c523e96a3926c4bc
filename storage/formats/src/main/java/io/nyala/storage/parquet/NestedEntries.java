package io.nyala.storage.parquet;

import java.util.Arrays;

/**
 * Holds the entries to write for one part of a nested Parquet column. A part is, for example, a
 * struct field or the elements of a list. The parts form a tree.
 *
 * <p>An entry consists of three numbers: the position of a value in the part's vector, a repetition
 * level, and a definition level. The levels cover the whole path from the top-level column down to
 * this part. The entries of a child part are derived from the entries of its parent. Not
 * thread-safe.
 */
final class NestedEntries {
  /**
   * The position that marks an entry without a value. An entry has no value if an enclosing value
   * is NULL or is an empty list.
   */
  static final int NO_VALUE = -1;

  int[] positions;
  int[] repetitionLevels;
  int[] definitionLevels;
  int count;

  NestedEntries(int capacity) {
    positions = new int[capacity];
    repetitionLevels = new int[capacity];
    definitionLevels = new int[capacity];
  }

  void add(int position, int repetition, int definition) {
    if (count == positions.length) {
      int larger = Math.max(16, 2 * count);
      positions = Arrays.copyOf(positions, larger);
      repetitionLevels = Arrays.copyOf(repetitionLevels, larger);
      definitionLevels = Arrays.copyOf(definitionLevels, larger);
    }
    positions[count] = position;
    repetitionLevels[count] = repetition;
    definitionLevels[count++] = definition;
  }
}
