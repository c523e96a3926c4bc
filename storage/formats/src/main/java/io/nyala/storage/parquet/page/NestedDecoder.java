package io.nyala.storage.parquet.page;

import io.nyala.semantics.vector.Literals;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.vector.ArrayVector;
import io.nyala.spi.vector.MapVector;
import io.nyala.spi.vector.StructVector;
import io.nyala.spi.vector.Vector;
import io.nyala.storage.column.ColumnRowReader;
import io.nyala.storage.parquet.page.LeafDecoder.LevelsAndValues;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decodes a Parquet column of type ARRAY, MAP or STRUCT. Decodes the leaf columns first, and then
 * computes the lengths of lists and maps from the repetition and definition levels of the leaves.
 */
public final class NestedDecoder implements ColumnRowReader {
  private final NestedTypeNode typeTreeRoot;
  private final List<LeafDecoder> leaves;

  /**
   * Creates a decoder.
   *
   * @param typeTreeRoot the root of the column's type tree. Each node has its Parquet repetition
   *     and definition levels
   * @param leaves the decoders of the leaf columns. Each node of the tree is assembled from the
   *     levels of one leaf column; {@link NestedTypeNode#levelsLeaf} gives the index of that column
   *     in this list
   */
  public NestedDecoder(NestedTypeNode typeTreeRoot, List<LeafDecoder> leaves) {
    this.typeTreeRoot = typeTreeRoot;
    this.leaves = leaves;
  }

  @Override
  public Vector read(long from, int count) {
    List<LevelsAndValues> entries = new ArrayList<>(leaves.size());
    for (LeafDecoder leaf : leaves) {
      entries.add(leaf.read(from, count));
    }
    Vector vector = assembleVector(typeTreeRoot, entries);
    if (vector.size() != count) {
      throw new CorruptPageException(
          "a nested column has " + vector.size() + " values for " + count + " rows");
    }
    return vector;
  }

  private static Vector assembleVector(NestedTypeNode node, List<LevelsAndValues> leaves) {
    LevelsAndValues entries = leaves.get(node.levelsLeaf());
    if (node instanceof NestedTypeNode.Leaf) {
      return entries.values();
    }
    int size = countNodeValues(entries, node.repetition(), node.definition());
    if (node instanceof NestedTypeNode.Absent absent) {
      return Literals.toVector(new Literal(absent.type(), null), size);
    }
    if (node instanceof NestedTypeNode.Struct struct) {
      return assembleStruct(struct, entries, size, leaves);
    }
    return assembleListOrMap((NestedTypeNode.ListOrMap) node, entries, size, leaves);
  }

  private static int countNodeValues(LevelsAndValues entries, int repetition, int definition) {
    int positions = 0;
    for (int i = 0; i < entries.count(); i++) {
      positions +=
          entries.repetitions()[i] <= repetition && entries.definitions()[i] >= definition ? 1 : 0;
    }
    return positions;
  }

  private static Vector assembleStruct(
      NestedTypeNode.Struct node, LevelsAndValues entries, int size, List<LevelsAndValues> leaves) {
    boolean[] nulls = new boolean[size];
    int position = 0;
    for (int i = 0; i < entries.count(); i++) {
      if (entries.repetitions()[i] <= node.repetition()
          && entries.definitions()[i] >= node.definition()) {
        nulls[position++] = entries.definitions()[i] < node.nonNullDefinitionLevel();
      }
    }
    List<Vector> fields = new ArrayList<>(node.fields().size());
    for (NestedTypeNode field : node.fields()) {
      fields.add(requireSize(assembleVector(field, leaves), size));
    }
    return new StructVector(size, discardFlagsIfNoRowIsNull(nulls), fields);
  }

  /**
   * Checks that a child vector (a struct field, list elements, map keys or map values) has the
   * expected size. Another size means that the leaf columns contradict each other, so the file is
   * damaged.
   */
  private static Vector requireSize(Vector child, int size) {
    if (child.size() != size) {
      throw new CorruptPageException(
          "a child of a nested column has "
              + child.size()
              + " values instead of the expected "
              + size);
    }
    return child;
  }

  private static Vector assembleListOrMap(
      NestedTypeNode.ListOrMap node,
      LevelsAndValues entries,
      int size,
      List<LevelsAndValues> leaves) {
    boolean[] nulls = new boolean[size];
    int[] starts = new int[size];
    int[] lengths = new int[size];
    int position = -1;
    int items = 0;
    for (int i = 0; i < entries.count(); i++) {
      int repetition = entries.repetitions()[i];
      int definition = entries.definitions()[i];
      if (repetition <= node.repetition() && definition >= node.definition()) {
        nulls[++position] = definition < node.nonNullDefinitionLevel();
      }
      if (repetition <= node.repetition() + 1 && definition >= node.elementDefinitionLevel()) {
        if (position < 0) {
          throw new CorruptPageException(
              "a list or map element comes before the start of the first row");
        }
        starts[position] = lengths[position]++ == 0 ? items : starts[position];
        items++;
      }
    }
    Vector first = requireSize(assembleVector(node.children().get(0), leaves), items);
    if (node.children().size() == 1) {
      return new ArrayVector(size, discardFlagsIfNoRowIsNull(nulls), starts, lengths, first);
    }
    Vector second = requireSize(assembleVector(node.children().get(1), leaves), items);
    return new MapVector(size, discardFlagsIfNoRowIsNull(nulls), starts, lengths, first, second);
  }

  private static boolean @Nullable [] discardFlagsIfNoRowIsNull(boolean[] nulls) {
    for (boolean isNull : nulls) {
      if (isNull) {
        return nulls;
      }
    }
    return null;
  }
}
