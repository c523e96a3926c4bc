package io.nyala.planner.analyzer.query;

import io.nyala.planner.analyzer.expression.ExpressionAnalyzer;
import io.nyala.planner.analyzer.scope.AnalysisContext;
import io.nyala.planner.analyzer.scope.Scope;
import io.nyala.planner.logical.UserSqlFunction;
import io.nyala.planner.parser.SqlExpression;
import io.nyala.planner.translate.RexTranslator;
import io.nyala.semantics.interpret.ConstantFolder;
import io.nyala.spi.expression.Expression.Literal;
import java.util.List;
import java.util.Optional;
import org.apache.calcite.rel.logical.LogicalValues;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexSubQuery;

/** Evaluates the expressions whose values the analysis needs, such as that of LIMIT. */
public final class ConstantExpressions {
  private ConstantExpressions() {}

  /** Returns the value; empty if the expression fails, reads rows, or differs from run to run. */
  public static Optional<Literal> evaluate(AnalysisContext context, SqlExpression expression) {
    Scope scope = new Scope(LogicalValues.createOneRow(context.cluster()), List.of(), null);
    return evaluate(
        context,
        new ExpressionAnalyzer(context, scope).analyze(expression),
        ConstantFolder.forAllQueries());
  }

  static Optional<Literal> evaluate(AnalysisContext context, RexNode node, ConstantFolder folder) {
    return hasOnlyBuiltInCalls(node)
            && folder.apply(new RexTranslator(context.rexBuilder()).translate(node))
                instanceof Literal literal
        ? Optional.of(literal)
        : Optional.empty();
  }

  private static boolean hasOnlyBuiltInCalls(RexNode node) {
    return node instanceof RexLiteral
        || (node instanceof RexCall call
            && !(call instanceof RexSubQuery)
            && !(call.getOperator() instanceof UserSqlFunction)
            && call.getOperands().stream().allMatch(ConstantExpressions::hasOnlyBuiltInCalls));
  }
}
