package io.nyala.planner.rule;

import io.nyala.planner.logical.NyalaFunction;
import io.nyala.planner.logical.ReferencedFields;
import io.nyala.planner.logical.RelTypes;
import io.nyala.spi.source.NestedColumnSelection;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.DataType.ArrayType;
import io.nyala.spi.type.DataType.MapType;
import io.nyala.spi.type.DataType.StructType;
import java.util.Arrays;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexOver;
import org.jspecify.annotations.Nullable;

/**
 * Records, for each field of a row, which parts of the field's value a query uses. For example, a
 * query may use only one member of a struct, or only the length of an array.
 */
final class UsedParts {
  /** The used parts of each field; null for an unused field. */
  private final @Nullable NestedColumnSelection[] partsByField;

  UsedParts(int fieldCount) {
    this.partsByField = new NestedColumnSelection[fieldCount];
  }

  /** Returns an instance in which no field of the node is used. */
  static UsedParts none(RelNode rel) {
    return new UsedParts(rel.getRowType().getFieldCount());
  }

  /** Returns an instance in which all parts of all fields of the node are used. */
  static UsedParts whole(RelNode rel) {
    UsedParts all = none(rel);
    Arrays.fill(all.partsByField, NestedColumnSelection.WHOLE);
    return all;
  }

  boolean isRead(int field) {
    return partsByField[field] != null;
  }

  /**
   * Returns the used parts of a field. For an unused field, returns {@code NULLS_AND_LENGTHS},
   * because a scan always reads which values are NULL and how many elements they have.
   */
  NestedColumnSelection partsOf(int field) {
    NestedColumnSelection parts = partsByField[field];
    return parts == null ? NestedColumnSelection.NULLS_AND_LENGTHS : parts;
  }

  UsedParts copy() {
    return copyOfRange(0, partsByField.length);
  }

  UsedParts copyOfRange(int from, int to) {
    UsedParts subset = new UsedParts(to - from);
    System.arraycopy(partsByField, from, subset.partsByField, 0, to - from);
    return subset;
  }

  void markRead(int field, NestedColumnSelection parts) {
    NestedColumnSelection previousParts = partsByField[field];
    partsByField[field] = previousParts == null ? parts : previousParts.union(parts);
  }

  void markRead(RexNode expression) {
    markRead(expression, NestedColumnSelection.WHOLE);
  }

  /**
   * Marks the parts of the row's fields that are needed to evaluate an expression.
   *
   * @param parts the parts of the expression's value that are used
   */
  void markRead(RexNode expression, NestedColumnSelection parts) {
    if (expression instanceof RexInputRef reference) {
      markRead(reference.getIndex(), parts);
    } else if (expression instanceof RexCall call && !(call instanceof RexOver)) {
      markOperandsRead(call, parts);
    } else {
      for (int field : ReferencedFields.of(expression)) {
        markRead(field, NestedColumnSelection.WHOLE);
      }
    }
  }

  private void markOperandsRead(RexCall call, NestedColumnSelection parts) {
    switch (call.getKind()) {
      case IS_NULL, IS_NOT_NULL ->
          markRead(call.getOperands().get(0), NestedColumnSelection.NULLS_AND_LENGTHS);
      case CASE -> {
        int last = call.getOperands().size() - 1;
        for (int i = 0; i <= last; i++) {
          boolean isResultBranch = i % 2 == 1 || i == last;
          markRead(call.getOperands().get(i), isResultBranch ? parts : NestedColumnSelection.WHOLE);
        }
      }
      default -> {
        NestedColumnSelection first =
            call.getOperator() instanceof NyalaFunction function
                ? partsOfFirstArgument(function.function().name(), call, parts)
                : NestedColumnSelection.WHOLE;
        for (int i = 0; i < call.getOperands().size(); i++) {
          markRead(call.getOperands().get(i), i == 0 ? first : NestedColumnSelection.WHOLE);
        }
      }
    }
  }

  /** Returns which parts of its first argument a function reads. */
  private static NestedColumnSelection partsOfFirstArgument(
      String function, RexCall call, NestedColumnSelection parts) {
    if (call.getOperands().isEmpty()) {
      return NestedColumnSelection.WHOLE;
    }
    DataType type = RelTypes.toDataType(call.getOperands().get(0).getType());
    return switch (function) {
      case "." -> partsForFieldAccess(call, type, parts);
      case "index" ->
          type instanceof MapType
              ? NestedColumnSelection.ofChild(0, NestedColumnSelection.WHOLE)
                  .union(NestedColumnSelection.ofChild(1, parts))
              : NestedColumnSelection.ofChild(0, parts);
      case "size" -> NestedColumnSelection.NULLS_AND_LENGTHS;
      case "map_keys" -> partsOfMap(parts, 0);
      case "map_values" -> partsOfMap(parts, 1);
      default -> NestedColumnSelection.WHOLE;
    };
  }

  private static NestedColumnSelection partsForFieldAccess(
      RexCall call, DataType type, NestedColumnSelection parts) {
    String name = RexLiteral.stringValue(call.getOperands().get(1));
    if (type instanceof StructType struct) {
      return NestedColumnSelection.ofChild(struct.indexOf(name), parts);
    }
    StructType element = (StructType) ((ArrayType) type).element();
    NestedColumnSelection elements = parts.child(0);
    return elements == null
        ? NestedColumnSelection.NULLS_AND_LENGTHS
        : NestedColumnSelection.ofChild(
            0, NestedColumnSelection.ofChild(element.indexOf(name), elements));
  }

  /**
   * Returns the parts of a map that {@code map_keys} or {@code map_values} must read.
   *
   * @param array the used parts of the array that the function returns
   * @param childIndex 0 for the keys, 1 for the values
   */
  private static NestedColumnSelection partsOfMap(NestedColumnSelection array, int childIndex) {
    NestedColumnSelection elements = array.child(0);
    return elements == null
        ? NestedColumnSelection.NULLS_AND_LENGTHS
        : NestedColumnSelection.ofChild(childIndex, elements);
  }
}
