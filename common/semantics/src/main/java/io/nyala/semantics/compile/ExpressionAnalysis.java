package io.nyala.semantics.compile;

import io.nyala.semantics.builtin.BuiltInFunctions;
import io.nyala.semantics.function.FunctionProperties;
import io.nyala.semantics.interpret.ConstantFolder;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.Form;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.expression.Expression.Special;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Analyses expressions before code is generated, and transforms them into forms that can be
 * compiled.
 */
final class ExpressionAnalysis {
  /**
   * Maximum number of operands of one AND, OR or COALESCE node, and maximum number of WHEN branches
   * of one CASE node. Larger nodes are split.
   */
  private static final int MAX_OPERANDS = 12;

  private ExpressionAnalysis() {}

  /** Splits a filter into its conjuncts (the conditions joined by AND), from left to right. */
  static List<Expression> splitIntoConjuncts(Expression filter) {
    List<Expression> result = new ArrayList<>();
    Deque<Expression> pending = new ArrayDeque<>();
    pending.push(filter);
    while (!pending.isEmpty()) {
      Expression next = pending.pop();
      if (next instanceof Special special && special.form() == Form.AND) {
        for (int i = special.arguments().size() - 1; i >= 0; i--) {
          pending.push(special.arguments().get(i));
        }
      } else {
        result.add(next);
      }
    }
    return result;
  }

  /** Returns the indexes of the columns that an expression reads, in ascending order. */
  static SortedSet<Integer> referencedColumns(Expression expression) {
    return new TreeSet<>(expression.columnIndexes().toList());
  }

  /**
   * Returns the first origin found among the expression's function calls. The origin of a call is
   * the name of the view or access policy whose definition contains the call. Returns the empty
   * string if no call has an origin.
   */
  static String findOrigin(Expression node) {
    return node.find(Expression.Call.class)
        .map(Expression.Call::origin)
        .filter(origin -> !origin.isEmpty())
        .findFirst()
        .orElse("");
  }

  static boolean isDeterministic(Expression expression) {
    return BuiltInFunctions.calledIn(expression).allMatch(FunctionProperties::deterministic);
  }

  /**
   * Returns whether all functions in the expression are leakproof: they never fail and reveal
   * nothing about their arguments.
   */
  static boolean isLeakproof(Expression expression) {
    return BuiltInFunctions.calledIn(expression).allMatch(FunctionProperties::leakproof);
  }

  /**
   * Returns whether code can be generated for an expression. The expression must not contain ARRAY,
   * MAP or STRUCT values, and its IN lists must only contain literals.
   */
  static boolean isCompilable(Expression node) {
    if (node.type().isNested()) {
      return false;
    }
    if (node instanceof Special special && special.form() == Form.IN) {
      for (Expression candidate : special.arguments().subList(1, special.arguments().size())) {
        if (!(candidate instanceof Literal)) {
          return false;
        }
      }
    }
    for (Expression child : node.children()) {
      if (!isCompilable(child)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Prepares an expression for code generation. An AND, OR, CASE or COALESCE with many operands is
   * split into an equivalent tree of smaller nodes. The splitting keeps the generated methods
   * small. In addition, constant expressions in IN lists are replaced by literals.
   */
  static Expression prepareForCompilation(Expression node) {
    Expression result = ConstantFolder.rewriteChildren(node, child -> prepareForCompilation(child));
    if (result instanceof Special special) {
      return switch (special.form()) {
        case AND, OR, COALESCE -> splitLongOperandList(special);
        case CASE -> splitLongCase(special);
        case IN -> foldConstantsInInList(special);
        default -> special;
      };
    }
    return result;
  }

  private static Expression splitLongOperandList(Special node) {
    List<Expression> level = node.arguments();
    while (level.size() > MAX_OPERANDS) {
      List<Expression> nextLevel = new ArrayList<>();
      for (int i = 0; i < level.size(); i += MAX_OPERANDS) {
        List<Expression> part = level.subList(i, Math.min(i + MAX_OPERANDS, level.size()));
        nextLevel.add(part.size() == 1 ? part.get(0) : new Special(node.form(), node.type(), part));
      }
      level = nextLevel;
    }
    return level == node.arguments() ? node : new Special(node.form(), node.type(), level);
  }

  private static Expression foldConstantsInInList(Special node) {
    List<Expression> arguments = new ArrayList<>(node.arguments());
    for (int i = 1; i < arguments.size(); i++) {
      arguments.set(i, ConstantFolder.foldForAllQueries(arguments.get(i)));
    }
    return new Special(node.form(), node.type(), arguments);
  }

  private static Expression splitLongCase(Special node) {
    List<Expression> arguments = node.arguments();
    int branches = arguments.size() / 2;
    if (branches <= MAX_OPERANDS) {
      return node;
    }
    Expression rest = arguments.get(arguments.size() - 1);
    int end = branches;
    while (end > 0) {
      int start = (end - 1) / MAX_OPERANDS * MAX_OPERANDS;
      List<Expression> part = new ArrayList<>(arguments.subList(2 * start, 2 * end));
      part.add(rest);
      rest = new Special(Form.CASE, node.type(), part);
      end = start;
    }
    return rest;
  }
}
