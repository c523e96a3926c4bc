package io.nyala.planner.rule.function;

import io.nyala.planner.logical.NyalaFunction;
import io.nyala.planner.logical.UserSqlFunction;
import io.nyala.planner.translate.RexTranslator;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.function.UserFunctionKind;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.rex.RexSubQuery;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlOperator;

/**
 * Finds the nondeterministic scalar calls in the expressions of one node, and decides which calls
 * need a column.
 *
 * <p>The analyzer creates an operator instance for each call in the SQL text, and rewrites keep
 * that instance. Two occurrences are therefore copies of one written call if their operators are
 * identical. Equality does not tell written calls apart, because {@code floor(rand() * 2)} in
 * SELECT must match the same text in GROUP BY.
 */
final class NondeterministicCalls {
  private final RexBuilder builder;

  /** Each occurrence of a nondeterministic function call, inner calls before outer ones. */
  private final List<RexCall> occurrences = new ArrayList<>();

  private final IdentityHashMap<SqlOperator, Boolean> needsColumnByOperator =
      new IdentityHashMap<>();

  /** The operands of AND and OR that contain a call. */
  private final Set<RexNode> logicalOperands = new HashSet<>();

  NondeterministicCalls(RexBuilder builder, List<RexNode> expressions) {
    this.builder = builder;
    Finder finder = new Finder();
    expressions.forEach(expression -> expression.accept(finder));
  }

  static boolean isNondeterministicScalarCall(RexCall call) {
    return !call.getOperator().isDeterministic()
        && (call.getOperator() instanceof NyalaFunction
            || (call.getOperator() instanceof UserSqlFunction function
                && function.functionKind() == UserFunctionKind.SCALAR));
  }

  /** Returns whether two calls are copies of one written call. */
  @SuppressWarnings("ReferenceEquality") // the operator instance identifies a written call
  static boolean isCopy(RexCall first, RexCall second) {
    return first.getOperator() == second.getOperator();
  }

  /** Returns whether the expressions contain a copy of the call. */
  boolean contains(RexCall call) {
    return needsColumnByOperator.containsKey(call.getOperator());
  }

  /** Returns whether the call might not be evaluated once per row if it stayed in place. */
  boolean needsColumn(RexCall call) {
    return needsColumnByOperator.getOrDefault(call.getOperator(), false);
  }

  /** Returns the first matching call. No call in the arguments of that call matches. */
  Optional<RexCall> findFirst(Predicate<RexCall> matches) {
    return occurrences.stream().filter(matches).findFirst();
  }

  /**
   * Returns the positions of the operands that the translation of a built-in function copies. For
   * example, {@code nullif(a, b)} becomes {@code CASE WHEN a = b THEN NULL ELSE a END}.
   */
  private Set<Integer> copiedOperands(RexCall call) {
    if (!(call.getOperator() instanceof NyalaFunction)) {
      return Set.of();
    }
    List<RexNode> placeholders = new ArrayList<>();
    for (RexNode operand : call.getOperands()) {
      placeholders.add(
          operand instanceof RexLiteral
              ? operand
              : new RexInputRef(placeholders.size(), operand.getType()));
    }
    Expression translated =
        new RexTranslator(builder).translate(call.clone(call.getType(), placeholders));
    Set<Integer> seen = new HashSet<>();
    return translated.columnIndexes().filter(index -> !seen.add(index)).collect(Collectors.toSet());
  }

  private final class Finder extends RexShuttle {
    @Override
    public RexNode visitCall(RexCall call) {
      boolean isLogical = call.isA(SqlKind.AND) || call.isA(SqlKind.OR);
      Set<Integer> copied = null; // translating the call for each operand would cost quadratic time
      for (int i = 0; i < call.getOperands().size(); i++) {
        RexNode operand = call.getOperands().get(i);
        int first = occurrences.size();
        operand.accept(this);
        if (occurrences.size() == first) {
          continue;
        }
        copied = copied == null ? copiedOperands(call) : copied;
        // Calcite merges equal operands of AND and OR, even if they contain independent calls.
        if (isLogical ? !logicalOperands.add(operand) : copied.contains(i)) {
          requireColumnsFrom(first);
        }
      }
      if (isNondeterministicScalarCall(call)) {
        boolean isCopy = contains(call);
        needsColumnByOperator.put(call.getOperator(), isCopy);
        occurrences.add(call);
      }
      return call;
    }

    /** Marks the left side of IN, ANY and ALL, which is compared with each row of the subquery. */
    @Override
    public RexNode visitSubQuery(RexSubQuery subQuery) {
      int first = occurrences.size();
      subQuery.getOperands().forEach(operand -> operand.accept(this));
      requireColumnsFrom(first);
      return subQuery;
    }

    private void requireColumnsFrom(int firstOccurrence) {
      for (RexCall call : occurrences.subList(firstOccurrence, occurrences.size())) {
        needsColumnByOperator.put(call.getOperator(), true);
      }
    }
  }
}
