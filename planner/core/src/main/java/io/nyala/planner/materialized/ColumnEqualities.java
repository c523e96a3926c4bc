package io.nyala.planner.materialized;

import io.nyala.planner.logical.RelTypes;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TypeKind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlOperator;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;

/**
 * Groups columns into equivalence classes, based on conditions such as {@code a = b} in a tree of
 * joins and filters. Also rewrites expressions to a canonical form, by replacing each column with
 * one representative of its class. An equality is used only if both columns have the same type, and
 * only if equal values of that type are always identical. For example, floating-point numbers do
 * not qualify, because 0.0 and -0.0 are equal but differ in their sign.
 */
final class ColumnEqualities {
  /** Maps each comparison to the operator that gives the same result with swapped operands. */
  private static final Map<SqlKind, SqlOperator> MIRRORED_COMPARISONS =
      Map.of(
          SqlKind.EQUALS, SqlStdOperatorTable.EQUALS,
          SqlKind.NOT_EQUALS, SqlStdOperatorTable.NOT_EQUALS,
          SqlKind.LESS_THAN, SqlStdOperatorTable.GREATER_THAN,
          SqlKind.LESS_THAN_OR_EQUAL, SqlStdOperatorTable.GREATER_THAN_OR_EQUAL,
          SqlKind.GREATER_THAN, SqlStdOperatorTable.LESS_THAN,
          SqlKind.GREATER_THAN_OR_EQUAL, SqlStdOperatorTable.LESS_THAN_OR_EQUAL);

  private final RexBuilder builder;

  /**
   * Maps a column to the representative of its class, which is the lowest position in the class.
   */
  private final Map<Integer, Integer> representativeByColumn = new HashMap<>();

  ColumnEqualities(RexBuilder builder, List<RexNode> conjuncts) {
    this.builder = builder;
    for (RexNode conjunct : conjuncts) {
      if (isColumnEquality(conjunct)) {
        List<RexNode> operands = ((RexCall) conjunct).getOperands();
        mergeEquivalenceClasses(
            ((RexInputRef) operands.get(0)).getIndex(), ((RexInputRef) operands.get(1)).getIndex());
      }
    }
  }

  private void mergeEquivalenceClasses(int a, int b) {
    int firstClass = representativeOf(a);
    int secondClass = representativeOf(b);
    representativeByColumn.put(a, firstClass);
    representativeByColumn.put(b, secondClass);
    representativeByColumn.replaceAll(
        (column, currentClass) ->
            currentClass == Math.max(firstClass, secondClass)
                ? Math.min(firstClass, secondClass)
                : currentClass);
  }

  private int representativeOf(int column) {
    return representativeByColumn.getOrDefault(column, column);
  }

  static boolean isColumnEquality(RexNode conjunct) {
    return conjunct.getKind() == SqlKind.EQUALS
        && ((RexCall) conjunct).getOperands().get(0) instanceof RexInputRef a
        && ((RexCall) conjunct).getOperands().get(1) instanceof RexInputRef b
        && areEqualValuesIdentical(RelTypes.toDataType(a.getType()))
        && RelTypes.toDataType(a.getType()).equals(RelTypes.toDataType(b.getType()));
  }

  private static boolean areEqualValuesIdentical(DataType type) {
    return !type.isNested() && type.kind() != TypeKind.FLOAT && type.kind() != TypeKind.DOUBLE;
  }

  /** Returns whether the equalities already imply a conjunct. */
  boolean implies(RexNode conjunct) {
    if (!isColumnEquality(conjunct)) {
      return false;
    }
    List<RexNode> operands = ((RexCall) conjunct).getOperands();
    int a = ((RexInputRef) operands.get(0)).getIndex();
    int b = ((RexInputRef) operands.get(1)).getIndex();
    return equalsAnotherColumn(a) && representativeOf(a) == representativeOf(b);
  }

  /**
   * Returns whether a conjunct equates the column with another column. Such a column is not NULL in
   * any row that satisfies the conjuncts, because an equality with NULL is not true.
   */
  boolean equalsAnotherColumn(int column) {
    return representativeByColumn.containsKey(column);
  }

  /**
   * Returns the canonical form of an expression. Two expressions have the same canonical form if
   * the column equalities make them equivalent.
   */
  RexNode canonicalize(RexNode expression) {
    return expression.accept(
        new RexShuttle() {
          @Override
          public RexNode visitInputRef(RexInputRef reference) {
            return new RexInputRef(
                representativeOf(reference.getIndex()),
                builder.getTypeFactory().createTypeWithNullability(reference.getType(), true));
          }

          @Override
          public RexNode visitCall(RexCall original) {
            RexNode visited = super.visitCall(original);
            return visited instanceof RexCall call ? orderOperands(call) : visited;
          }
        });
  }

  List<RexNode> canonicalize(List<RexNode> expressions) {
    List<RexNode> canonical = new ArrayList<>();
    expressions.forEach(expression -> canonical.add(canonicalize(expression)));
    return canonical;
  }

  /**
   * Orders the operands of a comparison. If exactly one operand is a constant, it goes to the
   * right. Otherwise the operand whose string form sorts first goes to the left.
   */
  private RexNode orderOperands(RexCall call) {
    SqlOperator mirrored = MIRRORED_COMPARISONS.get(call.getKind());
    if (mirrored == null || call.getOperands().size() != 2) {
      return call;
    }
    RexNode left = call.getOperands().get(0);
    RexNode right = call.getOperands().get(1);
    boolean shouldSwap =
        left instanceof RexLiteral != right instanceof RexLiteral
            ? left instanceof RexLiteral
            : left.toString().compareTo(right.toString()) > 0;
    return shouldSwap ? builder.makeCall(call.getType(), mirrored, List.of(right, left)) : call;
  }
}
