package io.nyala.storage.parquet;

import io.nyala.spi.source.NestedColumnSelection;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.StructType;
import io.nyala.spi.type.TypeKind;
import io.nyala.spi.vector.FlatVector;
import io.nyala.storage.parquet.page.LeafColumnFormat;
import io.nyala.storage.parquet.page.NestedTypeNode;
import io.nyala.storage.parquet.page.PageArrays;
import io.nyala.storage.parquet.page.PageBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;
import org.apache.parquet.column.ColumnDescriptor;
import org.apache.parquet.schema.GroupType;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.PrimitiveType;
import org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName;
import org.apache.parquet.schema.Type;
import org.apache.parquet.schema.Type.Repetition;
import org.jspecify.annotations.Nullable;

/**
 * Finds the Parquet leaf columns that store one table column, and determines how to assemble nested
 * values from their repetition and definition levels. Supports all list layouts that writers have
 * used: the standard three-level structure, the legacy two-level structure, and a repeated field
 * without an enclosing group. The layout is recognized by the backward-compatibility rules in
 * Parquet's specification of logical types.
 */
final class LeafColumnResolver {
  private final MessageType schema;
  private final WriterTimeRules timeRules;
  private final PageArrays arrays;
  private final List<FileColumn.Leaf> leaves = new ArrayList<>();

  LeafColumnResolver(MessageType schema, WriterTimeRules timeRules, PageArrays arrays) {
    this.schema = schema;
    this.timeRules = timeRules;
    this.arrays = arrays;
  }

  List<FileColumn.Leaf> leaves() {
    return leaves;
  }

  /**
   * The position of a value in the schema.
   *
   * @param repetitionLevel maximum repetition level of the value, which is the number of repeated
   *     fields on its path
   * @param definitionLevel definition level at which the value is not NULL
   * @param minDefinitionLevelInVector lowest definition level at which the value appears in the
   *     decoded vector, possibly as NULL. At lower levels, an enclosing list or map is empty or
   *     NULL
   */
  private record SchemaPosition(
      List<String> path, int repetitionLevel, int definitionLevel, int minDefinitionLevelInVector) {

    /**
     * Returns the position of a child field. {@code addedLevels} is added to the definition level:
     * 1 for an optional field, 0 for a required field.
     */
    SchemaPosition child(String name, int addedLevels) {
      List<String> childPath = new ArrayList<>(path);
      childPath.add(name);
      return new SchemaPosition(
          childPath, repetitionLevel, definitionLevel + addedLevels, minDefinitionLevelInVector);
    }

    /**
     * Returns the position of the repeated child field, which holds list elements or map entries.
     */
    SchemaPosition repeatedChild(String name) {
      SchemaPosition item = child(name, 1);
      return new SchemaPosition(
          item.path, repetitionLevel + 1, item.definitionLevel, item.definitionLevel);
    }
  }

  /**
   * Returns how a column is assembled from its leaf columns, or null if the file's type cannot be
   * converted to the table's type.
   */
  @Nullable NestedTypeNode resolveNesting(
      Type field, DataType tableType, NestedColumnSelection parts) {
    return resolveNesting(field, tableType, parts, new SchemaPosition(List.of(), 0, 0, 0));
  }

  private @Nullable NestedTypeNode resolveNesting(
      Type field, DataType tableType, NestedColumnSelection parts, SchemaPosition parent) {
    if (field.isRepetition(Repetition.REPEATED)) {
      return tableType.kind() == TypeKind.ARRAY
          ? resolveUnwrappedList(field, tableType, parts, parent)
          : null;
    }
    int addedLevels = field.isRepetition(Repetition.OPTIONAL) ? 1 : 0;
    return resolveValue(field, tableType, parts, parent.child(field.getName(), addedLevels));
  }

  private @Nullable NestedTypeNode resolveValue(
      Type field, DataType tableType, NestedColumnSelection parts, SchemaPosition position) {
    if (ParquetTypeMapping.isAlwaysNull(field)) {
      return nestingOfAllNullPart(tableType, addLeafForLevelsOnly(field, position), position);
    }
    if (!tableType.isNested()) {
      return field.isPrimitive() ? resolveLeaf(field.asPrimitiveType(), tableType, position) : null;
    }
    if (field.isPrimitive()) {
      return null;
    }
    GroupType group = field.asGroupType();
    if (tableType instanceof StructType struct) {
      return resolveStruct(group, struct, parts, position);
    }
    if (group.getFieldCount() != 1 || !group.getType(0).isRepetition(Repetition.REPEATED)) {
      return null;
    }
    Type repeated = group.getType(0);
    SchemaPosition item = position.repeatedChild(repeated.getName());
    if (tableType.kind() == TypeKind.MAP) {
      return resolveMap(repeated, tableType, parts, position, item);
    }
    NestedColumnSelection elements = parts.child(0);
    if (elements == null) {
      return listOrMapNesting(
          position,
          item,
          List.of(
              nestingOfAllNullPart(
                  elementType(tableType), addLeafForLevelsOnly(repeated, item), item)));
    }
    return isRepeatedFieldTheElement(group, repeated)
        ? listNesting(
            resolveValue(repeated, elementType(tableType), elements, item), position, item)
        : listNesting(
            resolveNesting(
                repeated.asGroupType().getType(0), elementType(tableType), elements, item),
            position,
            item);
  }

  /**
   * Returns how to assemble a list that is stored as a repeated field without a group around it. A
   * list in this layout is never NULL.
   */
  private @Nullable NestedTypeNode resolveUnwrappedList(
      Type field, DataType tableType, NestedColumnSelection parts, SchemaPosition parent) {
    SchemaPosition item = parent.repeatedChild(field.getName());
    NestedColumnSelection elements = parts.child(0);
    return elements == null
        ? listOrMapNesting(
            parent,
            item,
            List.of(
                nestingOfAllNullPart(
                    elementType(tableType), addLeafForLevelsOnly(field, item), item)))
        : listNesting(resolveValue(field, elementType(tableType), elements, item), parent, item);
  }

  private static DataType elementType(DataType list) {
    return list.children().get(0);
  }

  /**
   * Returns whether the repeated field is the list's element itself, as in the two-level layout of
   * lists.
   */
  static boolean isRepeatedFieldTheElement(GroupType list, Type repeated) {
    return repeated.isPrimitive()
        || repeated.asGroupType().getFieldCount() != 1
        || repeated.getName().equals("array")
        || repeated.getName().equals(list.getName() + "_tuple");
  }

  private static @Nullable NestedTypeNode listNesting(
      @Nullable NestedTypeNode elements, SchemaPosition position, SchemaPosition item) {
    return elements == null ? null : listOrMapNesting(position, item, List.of(elements));
  }

  private @Nullable NestedTypeNode resolveMap(
      Type repeated,
      DataType tableType,
      NestedColumnSelection parts,
      SchemaPosition position,
      SchemaPosition item) {
    if (repeated.isPrimitive() || repeated.asGroupType().getFieldCount() != 2) {
      return null;
    }
    List<DataType> types = tableType.children();
    List<@Nullable NestedTypeNode> entry = new ArrayList<>();
    int levelsLeaf = -1;
    for (int i = 0; i < types.size(); i++) {
      NestedColumnSelection part = parts.child(i);
      NestedTypeNode nested =
          part == null
              ? null
              : resolveNesting(repeated.asGroupType().getType(i), types.get(i), part, item);
      if (part != null && nested == null) {
        return null;
      }
      entry.add(nested);
      levelsLeaf = nested == null ? levelsLeaf : nested.levelsLeaf();
    }
    return listOrMapNesting(
        position, item, replaceAbsentPartsWithNulls(entry, types, levelsLeaf, repeated, item));
  }

  /**
   * Returns the children of a nested value. A child that is not read or is missing from the file is
   * replaced by a column of NULLs.
   *
   * @param levelsLeaf index of the leaf column whose repetition and definition levels determine how
   *     many NULLs are needed; -1 if no child is read. For -1, this method adds such a leaf column
   *     with {@link #addLeafForLevelsOnly}
   */
  private List<NestedTypeNode> replaceAbsentPartsWithNulls(
      List<@Nullable NestedTypeNode> parts,
      List<DataType> types,
      int levelsLeaf,
      Type group,
      SchemaPosition position) {
    int countingLeaf = levelsLeaf < 0 ? addLeafForLevelsOnly(group, position) : levelsLeaf;
    List<NestedTypeNode> all = new ArrayList<>();
    for (int i = 0; i < parts.size(); i++) {
      NestedTypeNode part = parts.get(i);
      all.add(part != null ? part : nestingOfAllNullPart(types.get(i), countingLeaf, position));
    }
    return all;
  }

  /**
   * Returns the description of a part that is not read, is missing from the file, or is always
   * NULL. Such a part is decoded as NULLs.
   */
  private static NestedTypeNode nestingOfAllNullPart(
      DataType type, int levelsLeaf, SchemaPosition position) {
    return new NestedTypeNode.Absent(
        position.repetitionLevel(), position.minDefinitionLevelInVector(), levelsLeaf, type);
  }

  private static NestedTypeNode listOrMapNesting(
      SchemaPosition position, SchemaPosition item, List<NestedTypeNode> items) {
    return new NestedTypeNode.ListOrMap(
        position.repetitionLevel(),
        position.minDefinitionLevelInVector(),
        items.get(0).levelsLeaf(),
        position.definitionLevel(),
        item.definitionLevel(),
        items);
  }

  private @Nullable NestedTypeNode resolveStruct(
      GroupType group, StructType tableType, NestedColumnSelection parts, SchemaPosition position) {
    List<@Nullable NestedTypeNode> fields = new ArrayList<>();
    int levelsLeaf = -1;
    for (StructType.Field field : tableType.fields()) {
      NestedColumnSelection part = parts.child(fields.size());
      Type stored = part == null ? null : ParquetColumnResolver.fieldNamed(group, field.name());
      NestedTypeNode nested =
          stored == null ? null : resolveNesting(stored, field.type(), part, position);
      if (stored != null && nested == null) {
        return null;
      }
      fields.add(nested);
      levelsLeaf = levelsLeaf < 0 && nested != null ? nested.levelsLeaf() : levelsLeaf;
    }
    List<NestedTypeNode> all =
        replaceAbsentPartsWithNulls(fields, tableType.children(), levelsLeaf, group, position);
    return new NestedTypeNode.Struct(
        position.repetitionLevel(),
        position.minDefinitionLevelInVector(),
        all.get(0).levelsLeaf(),
        position.definitionLevel(),
        all);
  }

  /**
   * Adds a leaf column whose values are not needed, and returns the column's index. Only its
   * repetition and definition levels are used. The levels determine how many values {@code field}
   * has and which of them are NULL. A numeric leaf is preferred, because numbers are cheap to read.
   */
  private int addLeafForLevelsOnly(Type field, SchemaPosition position) {
    List<String> path = new ArrayList<>(position.path());
    Type current = field;
    while (!current.isPrimitive()) {
      current =
          current.asGroupType().getFields().stream()
              .min(Comparator.comparingInt(LeafColumnResolver::readCost))
              .orElseThrow();
      path.add(current.getName());
    }
    ColumnDescriptor descriptor = schema.getColumnDescription(path.toArray(new String[0]));
    return addLeaf(descriptor, UnaryOperator.identity(), 0);
  }

  /**
   * Returns the estimated cost of reading the cheapest leaf below a field, in arbitrary units. Each
   * field on the path to the leaf costs 20 if it is repeated and 1 otherwise. A BINARY leaf costs
   * 99 more.
   */
  private static int readCost(Type field) {
    int fieldCost = field.isRepetition(Repetition.REPEATED) ? 20 : 1;
    return field.isPrimitive()
        ? fieldCost
            + (field.asPrimitiveType().getPrimitiveTypeName() == PrimitiveTypeName.BINARY ? 99 : 0)
        : fieldCost
            + field.asGroupType().getFields().stream()
                .mapToInt(LeafColumnResolver::readCost)
                .min()
                .orElse(0);
  }

  private @Nullable NestedTypeNode resolveLeaf(
      PrimitiveType column, DataType tableType, SchemaPosition position) {
    UnaryOperator<FlatVector> conversion = ParquetConversions.find(column, tableType, timeRules);
    if (conversion == null) {
      return null;
    }
    ColumnDescriptor descriptor =
        schema.getColumnDescription(position.path().toArray(new String[0]));
    int number = addLeaf(descriptor, conversion, position.minDefinitionLevelInVector());
    return new NestedTypeNode.Leaf(
        position.repetitionLevel(), position.minDefinitionLevelInVector(), number);
  }

  private int addLeaf(
      ColumnDescriptor descriptor,
      UnaryOperator<FlatVector> conversion,
      int minDefinitionLevelInVector) {
    PrimitiveType type = descriptor.getPrimitiveType();
    LeafColumnFormat leafFormat =
        new LeafColumnFormat(
            type.getPrimitiveTypeName(),
            type.getTypeLength(),
            descriptor.getMaxRepetitionLevel(),
            descriptor.getMaxDefinitionLevel(),
            conversion);
    leaves.add(
        new FileColumn.Leaf(
            descriptor, leafFormat, minDefinitionLevelInVector, new PageBuffer(arrays)));
    return leaves.size() - 1;
  }
}
