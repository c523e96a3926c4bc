package io.nyala.storage.parquet.page;

import io.nyala.spi.type.DataType;
import java.util.List;

/**
 * A node in the type tree of a nested Parquet column. The tree describes how to assemble nested
 * values from the repetition and definition levels of the leaf columns, as in the Dremel paper.
 *
 * <p>A leaf column is a sequence of entries, each with a repetition level and a definition level.
 * An entry starts a new value of this node if its repetition level is at most {@code repetition}
 * and its definition level is at least {@code definition}. A top-level node therefore has one value
 * per row, and an element node has one value per list element.
 */
public sealed interface NestedTypeNode {
  /** Returns the highest repetition level at which an entry starts a new value of this node. */
  int repetition();

  /**
   * Returns the lowest definition level at which an entry represents a value of this node. That
   * value may be NULL.
   */
  int definition();

  /** Returns the index of the leaf column whose levels determine this node's NULLs and lengths. */
  int levelsLeaf();

  /** A leaf column. */
  record Leaf(int repetition, int definition, int levelsLeaf) implements NestedTypeNode {}

  /**
   * A part of the table's type, such as a struct field, that is missing from the file or is not
   * read. All its values are NULL.
   */
  record Absent(int repetition, int definition, int levelsLeaf, DataType type)
      implements NestedTypeNode {}

  /**
   * A struct.
   *
   * @param nonNullDefinitionLevel lowest definition level at which the struct is not NULL
   */
  record Struct(
      int repetition,
      int definition,
      int levelsLeaf,
      int nonNullDefinitionLevel,
      List<NestedTypeNode> fields)
      implements NestedTypeNode {}

  /**
   * A list or map.
   *
   * @param nonNullDefinitionLevel lowest definition level at which the list or map is not NULL
   * @param elementDefinitionLevel lowest definition level at which the list or map has an element
   * @param children the child nodes: one for the elements of a list, or two for the keys and values
   *     of a map
   */
  record ListOrMap(
      int repetition,
      int definition,
      int levelsLeaf,
      int nonNullDefinitionLevel,
      int elementDefinitionLevel,
      List<NestedTypeNode> children)
      implements NestedTypeNode {}
}
