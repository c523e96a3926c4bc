package io.nyala.planner.analyzer.expression;

import io.nyala.planner.analyzer.scope.SemanticErrors;
import io.nyala.planner.parser.Location;
import io.nyala.planner.parser.SqlExpression;
import io.nyala.spi.error.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.calcite.rex.RexNode;

/**
 * Analyses the constructs that stand for comparisons: BETWEEN, IN with a list, simple CASE and
 * USING. If the dialect changes one of these comparisons, the construct is written out.
 */
record ComparisonAnalyzer(ExpressionAnalyzer expressions, StoredTypeConstants constants) {
  private static final Set<String> COMPARING_FUNCTIONS =
      Set.of("=", "<>", "<", "<=", ">", ">=", "<=>", "nullif");

  List<RexNode> normalizeArguments(SqlExpression.Call call, List<RexNode> arguments) {
    return COMPARING_FUNCTIONS.contains(call.name())
        ? constants.normalize(arguments, call.location())
        : arguments;
  }

  RexNode analyzeBetween(SqlExpression.Between between) {
    Location location = between.location();
    List<RexNode> operands =
        constants.normalize(
            Stream.of(between.value(), between.low(), between.high())
                .map(expressions::analyze)
                .toList(),
            location);
    RexNode value = operands.get(0);
    RexNode low = operands.get(1);
    RexNode high = operands.get(2);
    RexNode range =
        dialect().changes(">=", value, low, location)
                || dialect().changes("<=", value, high, location)
            ? calls()
                .andOr(
                    true,
                    List.of(
                        compare(">=", value, low, location), compare("<=", value, high, location)))
            : calls().comparisonBuilder().buildBetween(value, low, high, location);
    return between.negated() ? calls().not(range) : range;
  }

  RexNode analyzeInList(SqlExpression.InList in) {
    if (in.value() instanceof SqlExpression.Row row) {
      return analyzeRowInList(row, in);
    }
    Location location = in.location();
    List<RexNode> written = new ArrayList<>(List.of(expressions.analyze(in.value())));
    written.addAll(expressions.analyze(in.elements()));
    List<RexNode> operands = constants.normalize(written, location);
    RexNode value = operands.getFirst();
    List<RexNode> elements = operands.subList(1, operands.size());
    return elements.stream().anyMatch(element -> dialect().changes("=", value, element, location))
        ? calls()
            .andOr(false, elements.stream().map(it -> compare("=", value, it, location)).toList())
        : calls().comparisonBuilder().buildInList(value, elements, location);
  }

  private RexNode analyzeRowInList(SqlExpression.Row row, SqlExpression.InList in) {
    List<RexNode> left = expressions.analyze(row.fields());
    List<RexNode> alternatives = new ArrayList<>();
    for (SqlExpression element : in.elements()) {
      if (!(element instanceof SqlExpression.Row right)
          || right.fields().size() != row.fields().size()) {
        throw SemanticErrors.at(
            ErrorCode.ARGUMENT_TYPE,
            element.location(),
            "The left side of IN has "
                + row.fields().size()
                + " values, so each entry of the IN list must be a row with the same number of"
                + " values");
      }
      List<RexNode> fieldEqualities = new ArrayList<>();
      for (int i = 0; i < left.size(); i++) {
        fieldEqualities.add(
            buildEquality(
                left.get(i), expressions.analyze(right.fields().get(i)), element.location()));
      }
      alternatives.add(calls().andOr(true, fieldEqualities));
    }
    return calls().andOr(false, alternatives);
  }

  RexNode buildCaseEqualityTest(RexNode operand, RexNode when, Location location) {
    List<RexNode> sides = constants.normalize(List.of(operand, when), location);
    return dialect().changes("=", operand, when, location)
        ? compare("=", operand, when, location)
        : calls().comparisonBuilder().buildCaseEqualityTest(sides.get(0), sides.get(1), location);
  }

  RexNode buildEquality(RexNode left, RexNode right, Location location) {
    List<RexNode> sides = constants.normalize(List.of(left, right), location);
    return compare("=", sides.get(0), sides.get(1), location);
  }

  private RexNode compare(String operator, RexNode left, RexNode right, Location location) {
    return dialect().compare(operator, left, right, location);
  }

  private DialectCalls dialect() {
    return expressions.dialectCalls();
  }

  private CallBuilder calls() {
    return expressions.callBuilder();
  }
}
