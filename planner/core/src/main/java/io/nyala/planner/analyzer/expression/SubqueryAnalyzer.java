package io.nyala.planner.analyzer.expression;

import com.google.common.collect.ImmutableList;
import io.nyala.planner.analyzer.scope.AnalysisContext;
import io.nyala.planner.analyzer.scope.AnalyzedQuery;
import io.nyala.planner.analyzer.scope.SemanticErrors;
import io.nyala.planner.logical.AggregateBuilder;
import io.nyala.planner.logical.NyalaAggregate;
import io.nyala.planner.logical.Projection;
import io.nyala.planner.logical.RelClusters;
import io.nyala.planner.logical.RexWalk;
import io.nyala.planner.logical.SingleValueAggregate;
import io.nyala.planner.parser.Location;
import io.nyala.planner.parser.Query;
import io.nyala.planner.parser.SqlExpression;
import io.nyala.semantics.function.ResolvedFunction;
import io.nyala.semantics.type.TypeCoercion;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TypeKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Aggregate;
import org.apache.calcite.rel.core.Filter;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rel.core.Sort;
import org.apache.calcite.rel.hint.RelHint;
import org.apache.calcite.rel.logical.LogicalFilter;
import org.apache.calcite.rel.logical.LogicalProject;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexSubQuery;
import org.apache.calcite.sql.SqlAggFunction;
import org.apache.calcite.sql.fun.SqlQuantifyOperator;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;

/**
 * Analyses queries inside expressions: scalar subqueries, IN, EXISTS and quantified comparisons
 * (ANY, SOME, ALL).
 */
final class SubqueryAnalyzer {
  private static final Set<String> CONDITIONAL_FUNCTIONS =
      Set.of("if", "coalesce", "nvl", "nvl2", "ifnull", "isnull", "decode");

  private final AnalysisContext analysisContext;
  private final ExpressionAnalyzer expressionAnalyzer;
  private final CallBuilder callBuilder;
  private int branchDepth;

  SubqueryAnalyzer(
      AnalysisContext analysisContext,
      ExpressionAnalyzer expressionAnalyzer,
      CallBuilder callBuilder) {
    this.analysisContext = analysisContext;
    this.expressionAnalyzer = expressionAnalyzer;
    this.callBuilder = callBuilder;
  }

  /**
   * Analyses a part of CASE, IF or COALESCE that only some rows evaluate. A scalar subquery in it
   * returns its count of rows too, and the count is checked where a row needs the value.
   */
  <T> T analyzeBranch(Supplier<T> analysis) {
    branchDepth++;
    try {
      return analysis.get();
    } finally {
      branchDepth--;
    }
  }

  /** Analyses the arguments of a scalar function, of which some can be branches. */
  List<RexNode> analyzeArguments(SqlExpression.Call call) {
    Supplier<List<RexNode>> analysis = () -> expressionAnalyzer.analyze(call.arguments());
    return CONDITIONAL_FUNCTIONS.contains(call.name()) ? analyzeBranch(analysis) : analysis.get();
  }

  RexNode analyze(SqlExpression expression) {
    if (expression instanceof SqlExpression.Exists exists) {
      return RexSubQuery.exists(analyzeSubquery(withConstantSelectList(exists.query())).rel());
    }
    if (expression instanceof SqlExpression.ScalarSubquery scalar) {
      AnalyzedQuery query = analyzeSubquery(scalar.query());
      requireColumnCount(query, 1, scalar.location());
      return buildScalar(query.rel());
    }
    if (expression instanceof SqlExpression.InSubquery in) {
      return analyzeIn(in.value(), in.query(), in.location());
    }
    if (expression instanceof SqlExpression.QuantifiedComparison quantified) {
      return analyzeQuantifiedComparison(quantified);
    }
    throw new IllegalStateException("Expected a subquery expression, but got " + expression);
  }

  /**
   * Builds a scalar subquery that fails if it returns more than one row. A subquery that is
   * correlated or stands in a branch returns its count of rows too. The count is checked where a
   * row needs the value, so that duplicates of other keys do no harm.
   *
   * <p>Calcite would add a check when rewriting the subquery as a join. But Calcite's error would
   * not record which view contains the subquery. The server must know the view, in order to redact
   * errors that could reveal the view's data or SQL text.
   */
  private RexNode buildScalar(RelNode rel) {
    if (hasAtMostOneRow(rel)) {
      return RexSubQuery.scalar(rel);
    }
    if (branchDepth > 0 || !RelOptUtil.getVariablesUsed(rel).isEmpty()) {
      RexNode counted = RexSubQuery.scalar(withCount(rel));
      return callBuilder.call("$$single_value", List.of(counted), Location.NONE);
    }
    SingleValueAggregate value = new SingleValueAggregate(analysisContext.origin());
    return RexSubQuery.scalar(
        AggregateBuilder.of(
            rel,
            0,
            List.of(
                AggregateBuilder.createCall(rel, 0, value, false, List.of(0), "single_value"))));
  }

  /** Returns one row, whose column is a struct of a value of the subquery and its count of rows. */
  private RelNode withCount(RelNode rel) {
    RexNode column = RexInputRef.of(0, rel.getRowType());
    DataType type = CallBuilder.typeOf(column);
    boolean hasOrder = !type.contains(TypeKind.MAP);
    ResolvedFunction function =
        analysisContext.functions().resolve(hasOrder ? "min" : "collect_list", List.of(type));
    SqlAggFunction operator = NyalaAggregate.operatorFor(function, analysisContext.origin());
    RelNode counted =
        AggregateBuilder.of(
            rel,
            0,
            List.of(
                AggregateBuilder.createCall(rel, 0, operator, false, List.of(0), "value"),
                AggregateBuilder.createCall(
                    rel, 0, SqlStdOperatorTable.COUNT, false, List.of(), "matches")));
    RexNode value = RexInputRef.of(0, counted.getRowType());
    if (!hasOrder) {
      RexNode first = callBuilder.literal(0L, DataType.INT);
      value = callBuilder.call("index", List.of(value, first), Location.NONE);
    }
    RexNode count = RexInputRef.of(1, counted.getRowType());
    return Projection.of(
        counted, List.of(callBuilder.call("struct", List.of(value, count), Location.NONE)));
  }

  private static boolean hasAtMostOneRow(RelNode rel) {
    RelNode node = rel;
    while (node instanceof Project || node instanceof Filter || node instanceof Sort) {
      if (node instanceof Sort sort
          && sort.fetch instanceof RexLiteral limit
          && RexLiteral.numberValue(limit).longValue() <= 1) {
        return true;
      }
      node = node.getInput(0);
    }
    return node instanceof Aggregate aggregate && aggregate.getGroupSet().isEmpty();
  }

  private AnalyzedQuery analyzeSubquery(Query query) {
    AnalyzedQuery subquery =
        analysisContext.analyze(query.withoutDistributeAndSort(), expressionAnalyzer.scope());
    subquery
        .fields()
        .forEach(field -> expressionAnalyzer.readTableColumns().addAll(field.sourceTableColumns()));
    return isDeterministic(subquery.rel())
        ? subquery
        : new AnalyzedQuery(withIdentity(subquery.rel(), query.location()), subquery.fields());
  }

  private static boolean isDeterministic(RelNode rel) {
    return RexWalk.callsOf(rel).stream()
            .allMatch(call ->
                call instanceof RexSubQuery subquery
                    ? isDeterministic(subquery.rel)
                    : call.getOperator().isDeterministic())
        && rel.getInputs().stream().allMatch(SubqueryAnalyzer::isDeterministic);
  }

  /**
   * Makes a plan differ from the plans of equal subqueries at other places of the text, because
   * equal subqueries are computed once.
   */
  private static RelNode withIdentity(RelNode rel, Location location) {
    return LogicalProject.create(
        rel,
        List.of(RelHint.builder(RelClusters.SUBQUERY_HINT).hintOption(location.toString()).build()),
        Projection.firstFields(rel, rel.getRowType().getFieldCount()),
        rel.getRowType(),
        Set.of());
  }

  /**
   * Rewrites {@code EXISTS (SELECT * ...)} to {@code EXISTS (SELECT 1 ...)}. The result is the
   * same, and the user needs no privileges on the columns that {@code *} would select. Other
   * queries are returned unchanged.
   */
  private static Query withConstantSelectList(Query query) {
    if (query.body() instanceof Query.Select select
        && !select.distinct()
        && select.groupBy().isEmpty()
        && select.having().isEmpty()
        && select.qualify().isEmpty()
        && select.items().stream().allMatch(Query.SelectItem.AllColumns.class::isInstance)) {
      SqlExpression one = new SqlExpression.NumberLiteral(select.location(), "1");
      Query.Select constant =
          new Query.Select(
              select.location(),
              false,
              List.of(new Query.SelectItem.Expression(one, Optional.empty())),
              select.from(),
              select.where(),
              List.of(),
              List.of(),
              List.of(),
              Optional.empty(),
              Optional.empty(),
              Map.of(),
              select.hints());
      return new Query(
          query.location(), query.with(), constant, List.of(), Optional.empty(), query.limit());
    }
    return query;
  }

  private static void requireColumnCount(AnalyzedQuery query, int count, Location location) {
    if (query.fields().size() != count) {
      throw SemanticErrors.at(
          ErrorCode.SEMANTIC_ERROR,
          location,
          "Invalid SubQuery expression: the subquery must return "
              + (count == 1 ? "1 column" : count + " columns")
              + ", but it returns "
              + query.fields().size());
    }
  }

  private RexNode analyzeIn(SqlExpression value, Query query, Location location) {
    ComparisonSides sides = analyzeComparisonSides(toValueList(value), query, true, location);
    RexNode in =
        RexSubQuery.in(sides.convertedSubquery(), ImmutableList.copyOf(sides.convertedLeft()));
    return withoutNullPartition(sides, in);
  }

  private RexNode withoutNullPartition(ComparisonSides sides, RexNode in) {
    return new NullPartitionConditions(expressionAnalyzer.scope(), callBuilder)
        .adjustIn(sides.originalLeft(), sides.originalSubquery(), in);
  }

  private static List<SqlExpression> toValueList(SqlExpression value) {
    return value instanceof SqlExpression.Row row ? row.fields() : List.of(value);
  }

  /**
   * Builds {@code value NOT IN (query)}. A string that does not convert to the type of the other
   * side counts as different from every value, and not as NULL. Its comparison with a NULL is still
   * unknown.
   */
  RexNode analyzeNotIn(SqlExpression.InSubquery in) {
    ComparisonSides sides =
        analyzeComparisonSides(toValueList(in.value()), in.query(), true, in.location());
    RelNode rel = sides.convertedSubquery();
    RexNode inSubquery =
        withoutNullPartition(
            sides, RexSubQuery.in(rel, ImmutableList.copyOf(sides.convertedLeft())));
    RexNode value = sides.originalLeft().get(0);
    RexNode converted = sides.convertedLeft().get(0);
    RexNode column = RexInputRef.of(0, sides.originalSubquery().getRowType());
    DataType type = CallBuilder.typeOf(converted);
    ComparisonBuilder comparisons = callBuilder.comparisonBuilder();
    if (sides.convertedLeft().size() > 1 || hasUnmatchedNumber(value, column)) {
      return callBuilder.not(inSubquery);
    }
    if (ComparisonBuilder.conversionCanYieldNull(column, type)) {
      // The converted subquery lacks the rows that do not convert, and may thus be empty.
      RexNode unknownForNull =
          callBuilder.andOr(
              true,
              List.of(
                  comparisons.buildIsNull(value),
                  RexSubQuery.exists(sides.originalSubquery()),
                  callBuilder.literal(null, DataType.BOOLEAN)));
      return callBuilder.andOr(
          true, List.of(callBuilder.not(inSubquery), callBuilder.not(unknownForNull)));
    }
    if (ComparisonBuilder.conversionCanYieldNull(value, type)) {
      RexNode subqueryHasNull =
          RexSubQuery.exists(
              LogicalFilter.create(
                  rel, comparisons.buildIsNull(RexInputRef.of(0, rel.getRowType()))));
      RexNode mayMatch =
          callBuilder.andOr(
              false,
              List.of(comparisons.buildIsNullOrConvertible(value, converted), subqueryHasNull));
      return callBuilder.not(callBuilder.andOr(true, List.of(inSubquery, mayMatch)));
    }
    return callBuilder.not(inSubquery);
  }

  /**
   * Returns whether one side is a string, and the other a number that cannot be as large as the
   * largest DOUBLE. That DOUBLE can then stand for the strings that are no numbers.
   */
  private static boolean hasUnmatchedNumber(RexNode one, RexNode other) {
    List<DataType> types = List.of(CallBuilder.typeOf(one), CallBuilder.typeOf(other));
    return types.stream().anyMatch(DataType::isCharacter)
        && types.stream().anyMatch(type -> type.isNumeric() && !type.equals(DataType.DOUBLE));
  }

  /**
   * Returns a side of an equality; see {@link #hasUnmatchedNumber}.
   *
   * @param number the value as a DOUBLE or as one of the {@link ComparisonKeys}
   */
  private RexNode orUnmatched(RexNode value, RexNode number) {
    if (!CallBuilder.typeOf(value).isCharacter()) {
      return number;
    }
    RexNode converts = callBuilder.comparisonBuilder().buildIsNullOrConvertible(value, number);
    RexNode unmatched =
        callBuilder.comparisonBuilder().keys().unmatched(CallBuilder.typeOf(number));
    return callBuilder.call("if", List.of(converts, number, unmatched), Location.NONE);
  }

  private RexNode analyzeQuantifiedComparison(SqlExpression.QuantifiedComparison quantified) {
    if (quantified.isAll() && quantified.operator().equals("<>")) {
      return analyzeNotIn(
          new SqlExpression.InSubquery(
              quantified.location(), quantified.value(), quantified.query()));
    }
    String operator =
        quantified.isAll()
            ? negateComparisonOperator(quantified.operator())
            : quantified.operator();
    ComparisonSides sides =
        analyzeComparisonSides(
            List.of(quantified.value()),
            quantified.query(),
            operator.equals("="),
            quantified.location());
    ImmutableList<RexNode> left = ImmutableList.copyOf(sides.convertedLeft());
    RexNode some =
        operator.equals("=")
            ? withoutNullPartition(sides, RexSubQuery.in(sides.convertedSubquery(), left))
            : RexSubQuery.some(sides.convertedSubquery(), left, toCalciteSomeOperator(operator));
    return quantified.isAll() ? callBuilder.not(some) : some;
  }

  private static String negateComparisonOperator(String operator) {
    return switch (operator) {
      case "=" -> "<>";
      case "<>" -> "=";
      case "<" -> ">=";
      case "<=" -> ">";
      case ">" -> "<=";
      default -> "<";
    };
  }

  private static SqlQuantifyOperator toCalciteSomeOperator(String operator) {
    return switch (operator) {
      case "<>" -> SqlStdOperatorTable.SOME_NE;
      case "<" -> SqlStdOperatorTable.SOME_LT;
      case "<=" -> SqlStdOperatorTable.SOME_LE;
      case ">" -> SqlStdOperatorTable.SOME_GT;
      default -> SqlStdOperatorTable.SOME_GE;
    };
  }

  /**
   * The two sides of a comparison with a subquery, converted to the same types.
   *
   * @param originalLeft the left side before the conversion
   */
  private record ComparisonSides(
      List<RexNode> originalLeft,
      List<RexNode> convertedLeft,
      RelNode originalSubquery,
      RelNode convertedSubquery) {}

  /**
   * Analyses both sides of a comparison with a subquery, and converts them to a common type. If a
   * string in the subquery's result cannot be converted to that type, the conversion yields NULL.
   *
   * @param isEquality whether the comparison is an equality. In an equality, an inconvertible
   *     string must count as different from every value, whereas NULL would count as unknown. Rows
   *     with such strings are therefore removed from the subquery, unless {@link
   *     #hasUnmatchedNumber} applies
   */
  private ComparisonSides analyzeComparisonSides(
      List<SqlExpression> values, Query query, boolean isEquality, Location location) {
    List<RexNode> left = expressionAnalyzer.analyze(values);
    AnalyzedQuery subquery = analyzeSubquery(query);
    requireColumnCount(subquery, left.size(), location);
    List<RexNode> converted = new ArrayList<>();
    List<RexNode> projected = new ArrayList<>();
    List<RexNode> conditions = new ArrayList<>();
    List<String> names = new ArrayList<>();
    ComparisonBuilder comparisons = callBuilder.comparisonBuilder();
    boolean typesUnchanged = true;
    for (int i = 0; i < left.size(); i++) {
      RexNode field = RexInputRef.of(i, subquery.rel().getRowType());
      List<RexNode> sides =
          isEquality
              ? expressionAnalyzer.dialectCalls().toEqualityKeys(left.get(i), field, location)
              : List.of(left.get(i), field);
      RexNode column = sides.get(1);
      DataType right =
          column.equals(field) ? subquery.fields().get(i).type() : CallBuilder.typeOf(column);
      DataType leftType = CallBuilder.typeOf(sides.get(0));
      callBuilder.spark().ifPresent(rules -> rules.checkSubqueryComparison(leftType, right));
      DataType type =
          TypeCoercion.comparisonType(leftType, right)
              .orElseThrow(
                  () -> ComparisonBuilder.incomparableTypesError(leftType, right, location));
      boolean usesUnmatched = isEquality && hasUnmatchedNumber(left.get(i), column);
      ComparisonKeys.requireComparableParts(leftType, right, location);
      UnaryOperator<RexNode> toKey =
          comparisons.keys().find(sides, type).orElse(it -> callBuilder.convert(it, type));
      UnaryOperator<RexNode> conversion =
          value -> usesUnmatched ? orUnmatched(value, toKey.apply(value)) : toKey.apply(value);
      converted.add(conversion.apply(sides.get(0)));
      projected.add(conversion.apply(column));
      names.add("_c" + i);
      typesUnchanged &= projected.get(i).equals(field);
      if (isEquality && !usesUnmatched && ComparisonBuilder.conversionCanYieldNull(column, type)) {
        conditions.add(comparisons.buildIsNullOrConvertible(column, projected.get(i)));
      }
    }
    RelNode rel = subquery.rel();
    if (!conditions.isEmpty()) {
      rel = LogicalFilter.create(rel, callBuilder.andOr(true, conditions));
    }
    if (!typesUnchanged) {
      rel = LogicalProject.create(rel, List.of(), projected, names, Set.of());
    }
    return new ComparisonSides(left, converted, subquery.rel(), rel);
  }
}
