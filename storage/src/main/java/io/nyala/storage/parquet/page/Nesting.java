package io.nyala.storage.parquet.page;

import io.nyala.spi.type.DataType;
import java.util.List;

/**
 * Describes how the levels of leaf columns form nested values, as defined in the Dremel paper. A
 * node has one position for each entry of a leaf below it whose repetition level is at most {@code
 * repetition} and whose definition level is at least {@code definition}. So a top-level node has
 * one position per row, and an element node has one per element.
 */
public sealed interface Nesting {
  int repetition();

  int definition();

  /**
   * Returns the index of the leaf column from whose levels this node's NULLs and lengths are
   * computed. It is the node itself or one of its descendants.
   */
  int witness();

  /** A leaf column. */
  record Leaf(int repetition, int definition, int witness) implements Nesting {}

  /** A column that the file does not have; all its values are NULL. */
  record Absent(int repetition, int definition, int witness, DataType type) implements Nesting {}

  /**
   * A struct.
   *
   * @param present lowest definition level at which the struct is not NULL
   */
  record Struct(int repetition, int definition, int witness, int present, List<Nesting> fields)
      implements Nesting {}

  /**
   * A list or map.
   *
   * @param present lowest definition level at which the list or map is not NULL
   * @param item lowest definition level at which it has an element
   * @param items the elements of a list; the keys and the values of a map
   */
  record Range(
      int repetition, int definition, int witness, int present, int item, List<Nesting> items)
      implements Nesting {}
}
