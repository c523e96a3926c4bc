package io.nyala.planner.analyzer.table;

import io.nyala.planner.analyzer.expression.CallBuilder;
import io.nyala.planner.analyzer.expression.ExpressionAnalyzer;
import io.nyala.planner.analyzer.scope.AnalysisContext;
import io.nyala.planner.analyzer.scope.Scope;
import io.nyala.planner.parser.SqlExpression;
import io.nyala.planner.translate.RexTranslator;
import io.nyala.semantics.EvaluationContext;
import io.nyala.semantics.interpret.ConstantFolder;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.type.DataType;
import java.util.List;
import org.apache.calcite.rel.logical.LogicalValues;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUtil;

/** Computes a constant expression in the PARTITION clause of INSERT or of a DDL statement. */
public final class PartitionValueAnalyzer {
  private PartitionValueAnalyzer() {}

  /**
   * Returns the value as a string literal. NULL is refused: it would select the default partition,
   * although it is usually the result of a mistake.
   */
  public static SqlExpression evaluate(AnalysisContext context, SqlExpression value) {
    Scope emptyScope = new Scope(LogicalValues.createOneRow(context.cluster()), List.of(), null);
    ExpressionAnalyzer analyzer = new ExpressionAnalyzer(context, emptyScope);
    RexNode analyzed = analyzer.analyze(value);
    if (RexUtil.SubQueryFinder.find(analyzed) == null && !CallBuilder.typeOf(analyzed).isNested()) {
      Expression folded =
          ConstantFolder.forQuery(
                  EvaluationContext.of(
                      context.plannerContext().constants(),
                      CancellationToken.checkingThreadInterrupt()))
              .apply(
                  new RexTranslator(context.rexBuilder())
                      .translate(analyzer.callBuilder().convert(analyzed, DataType.STRING)));
      if (folded instanceof Expression.Literal literal && literal.value() instanceof String text) {
        return new SqlExpression.StringLiteral(value.location(), text);
      }
    }
    throw HiveErrors.semanticError(
        "A value in the PARTITION clause is NULL or no constant. Use literals and built-in functions");
  }
}
