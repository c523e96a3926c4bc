package io.nyala.planner.analyzer.expression;

import io.nyala.planner.analyzer.dialect.AddedCalls;
import io.nyala.planner.analyzer.dialect.ImpalaLiterals;
import io.nyala.planner.analyzer.scope.AnalysisContext;
import io.nyala.planner.analyzer.scope.NameResolver;
import io.nyala.planner.analyzer.scope.Scope;
import io.nyala.planner.analyzer.scope.SemanticErrors;
import io.nyala.planner.analyzer.strict.StrictMode;
import io.nyala.planner.authorization.AccessTracker;
import io.nyala.planner.authorization.ColumnUse;
import io.nyala.planner.context.PlannerContext;
import io.nyala.planner.logical.HiveRexBuilder;
import io.nyala.planner.logical.RelTypes;
import io.nyala.planner.parser.Location;
import io.nyala.planner.parser.Macro;
import io.nyala.planner.parser.SqlExpression;
import io.nyala.semantics.function.FunctionDefinition;
import io.nyala.semantics.function.FunctionKind;
import io.nyala.spi.catalog.Identifiers;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.function.UserFunction;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TypeKind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.calcite.rex.RexNode;
import org.jspecify.annotations.Nullable;

/**
 * Translates parsed SQL expressions to Calcite expressions. Resolves names against the columns of a
 * {@link Scope}, chooses function overloads and adds implicit casts. The caller creates one
 * instance for each SQL clause. The instance records which table columns the expressions read; see
 * {@link #readTableColumns()}. The user's privileges are checked against these columns.
 */
public final class ExpressionAnalyzer {
  private static final Set<String> CURRENT_DATE_AND_TIME_FUNCTIONS =
      Set.of("current_date", "current_timestamp");

  private final Scope scope;
  private final AccessTracker accessTracker;
  private final AnalysisContext analysisContext;
  private final NameResolver nameResolver;
  private final CallBuilder callBuilder;
  private final HiveRexBuilder rexBuilder;
  private final PlannerContext plannerContext;
  private final DateFormatterArgument dateFormatterArgument;
  private final DialectCalls dialectCalls;
  private final UserFunctionAnalyzer userFunctionAnalyzer;
  private final SubqueryAnalyzer subqueryAnalyzer;
  private final ExpressionSizeLimit sizeLimit = new ExpressionSizeLimit();
  private final Set<ColumnUse> readTableColumns = new LinkedHashSet<>();
  private final Map<Integer, SqlExpression.ColumnName> columnReferencesByFieldPosition =
      new HashMap<>();
  private @Nullable AggregateCollector aggregateCollector;
  private @Nullable WindowAnalyzer windowAnalyzer;

  private int windowCallCount;
  private SelectListAliases aliases = SelectListAliases.NONE;
  private MacroExpander macroExpander;
  private boolean analyzesKeysOfGroupingSets;
  private boolean hasFixedBuiltIns;
  private boolean refusesSubqueries;

  public ExpressionAnalyzer(AnalysisContext analysisContext, Scope scope) {
    this.scope = scope;
    this.analysisContext = analysisContext;
    this.accessTracker = analysisContext.accessTracker();
    this.nameResolver = new NameResolver(accessTracker);
    this.rexBuilder = analysisContext.rexBuilder();
    this.plannerContext = analysisContext.plannerContext();
    this.callBuilder = new CallBuilder(analysisContext);
    this.dateFormatterArgument = new DateFormatterArgument(analysisContext);
    this.dialectCalls = new DialectCalls(analysisContext, callBuilder);
    this.userFunctionAnalyzer = new UserFunctionAnalyzer(analysisContext);
    this.subqueryAnalyzer = new SubqueryAnalyzer(analysisContext, this, callBuilder);
    this.macroExpander = new MacroExpander(analysisContext);
  }

  /**
   * Allows expressions to refer to the given aliases of the SELECT list, and returns this analyzer.
   */
  public ExpressionAnalyzer withAliases(SelectListAliases newAliases) {
    aliases = newAliases;
    return this;
  }

  /**
   * Configures this analyzer for the body of a macro. The given expander knows which macros are
   * already being expanded, so that it can detect recursion.
   */
  ExpressionAnalyzer withMacroExpander(MacroExpander bodyExpander) {
    macroExpander = bodyExpander;
    return this;
  }

  /**
   * Sets the collector for calls of aggregate functions, and returns this analyzer. If the
   * collector is null, aggregate functions are not allowed.
   */
  public ExpressionAnalyzer withAggregateCollector(@Nullable AggregateCollector collector) {
    aggregateCollector = collector;
    return this;
  }

  /**
   * Keeps macros and user-defined functions from replacing built-in functions, and returns this
   * analyzer. This is for expressions that a table stores, such as CHECK constraints.
   */
  public ExpressionAnalyzer withFixedBuiltIns() {
    hasFixedBuiltIns = true;
    return this;
  }

  /** Refuses subqueries before they look up any table, and returns this analyzer. */
  public ExpressionAnalyzer withoutSubqueries() {
    refusesSubqueries = true;
    return this;
  }

  private SubqueryAnalyzer subqueries(Location location) {
    if (refusesSubqueries) {
      throw SemanticErrors.notSupported(location, "a subquery in this statement");
    }
    return subqueryAnalyzer;
  }

  /** Sets whether the expressions are the keys of grouping sets, and returns this analyzer. */
  public ExpressionAnalyzer forKeysOfGroupingSets(boolean areKeys) {
    analyzesKeysOfGroupingSets = areKeys;
    return this;
  }

  /**
   * Allows window functions, and returns this analyzer. {@code definitions} holds the windows of
   * the WINDOW clause, by name.
   */
  public ExpressionAnalyzer withWindowFunctionsAllowed(
      Map<String, SqlExpression.Window> definitions) {
    windowAnalyzer =
        new WindowAnalyzer(this, callBuilder, userFunctionAnalyzer, rexBuilder, definitions);
    return this;
  }

  DialectCalls dialectCalls() {
    return dialectCalls;
  }

  Scope scope() {
    return scope;
  }

  public CallBuilder callBuilder() {
    return callBuilder;
  }

  /** Returns the table columns that are read by the expressions analysed so far. */
  public Set<ColumnUse> readTableColumns() {
    return readTableColumns;
  }

  /**
   * Returns a map from the position of an input field to the most recent reference to that field in
   * the SQL text. Error messages use this map to quote the reference and its location.
   */
  public Map<Integer, SqlExpression.ColumnName> columnReferencesByField() {
    return columnReferencesByFieldPosition;
  }

  /**
   * Marks the table columns of {@link #readTableColumns()} as affecting the result. The user needs
   * the SELECT privilege on the marked columns.
   */
  public void markColumnsAffectResult() {
    readTableColumns.forEach(ColumnUse::markAffectsResult);
  }

  public RexNode analyzeCondition(SqlExpression expression) {
    return callBuilder.toCondition(analyze(expression), expression.location());
  }

  public List<RexNode> analyze(List<SqlExpression> expressions) {
    List<RexNode> nodes = new ArrayList<>(expressions.size());
    for (SqlExpression expression : StarArguments.expand(expressions, scope, analysisContext)) {
      nodes.add(analyze(expression));
    }
    return nodes;
  }

  public RexNode analyze(SqlExpression expression) {
    // A part takes about as much memory as 100 characters of a text.
    analysisContext.countParts(
        expression instanceof SqlExpression.StringLiteral text
            ? 1 + text.value().length() / 100
            : 1);
    return sizeLimit.checkSize(translateWithoutSizeCheck(expression));
  }

  private RexNode translateWithoutSizeCheck(SqlExpression expression) {
    CancellationToken.checkThreadInterrupt();
    if (expression instanceof SqlExpression.ColumnName name) {
      return resolveColumn(name);
    }
    if (expression instanceof SqlExpression.Call call) {
      return analyzeCall(call);
    }
    if (expression instanceof SqlExpression.OverCall call) {
      return analyzeWindowCall(call);
    }
    if (expression instanceof SqlExpression.AndOr logical) {
      List<RexNode> operands = new ArrayList<>();
      for (SqlExpression operand : logical.operands()) {
        operands.add(analyzeCondition(operand));
      }
      return callBuilder.andOr(logical.isAnd(), operands);
    }
    if (expression instanceof SqlExpression.Cast cast) {
      return analyzeCast(cast);
    }
    if (expression instanceof SqlExpression.SearchedCase searched) {
      List<RexNode> conditions = new ArrayList<>();
      for (SqlExpression.Branch branch : searched.branches()) {
        conditions.add(
            conditions.isEmpty()
                ? analyzeCondition(branch.when())
                : subqueryAnalyzer.analyzeBranch(() -> analyzeCondition(branch.when())));
      }
      return buildCase(
          conditions, searched.branches(), searched.otherwise().orElse(null), searched.location());
    }
    if (expression instanceof SqlExpression.SimpleCase simple) {
      return analyzeSimpleCase(simple);
    }
    if (expression instanceof SqlExpression.Between between) {
      return comparisons().analyzeBetween(between);
    }
    if (expression instanceof SqlExpression.InList in) {
      return comparisons().analyzeInList(in);
    }
    if (expression instanceof SqlExpression.ScalarSubquery
        || expression instanceof SqlExpression.InSubquery
        || expression instanceof SqlExpression.Exists
        || expression instanceof SqlExpression.QuantifiedComparison) {
      return subqueries(expression.location()).analyze(expression);
    }
    if (expression instanceof SqlExpression.DefaultValue value) {
      throw SemanticErrors.at(
          ErrorCode.INVALID_COLUMN,
          value.location(),
          "Invalid table alias or column reference 'default': the keyword DEFAULT is"
              + " allowed only as a value in INSERT … VALUES or in UPDATE … SET");
    }
    if (expression instanceof SqlExpression.Star star) {
      throw SemanticErrors.notSupported(
          star.location(), "'*' as an argument of this function. List the columns");
    }
    if (expression instanceof SqlExpression.Row row) {
      return callBuilder.call("struct", analyze(row.fields()), row.location());
    }
    return analyzeLiteral(expression);
  }

  private RexNode analyzeLiteral(SqlExpression expression) {
    if (expression instanceof SqlExpression.NullLiteral) {
      return rexBuilder.makeNullLiteral(
          RelTypes.nullable(rexBuilder.getTypeFactory(), DataType.VOID));
    }
    if (expression instanceof SqlExpression.BooleanLiteral literal) {
      return rexBuilder.literal(literal.value(), DataType.BOOLEAN);
    }
    if (expression instanceof SqlExpression.StringLiteral literal) {
      ForeignSpellings.checkString(analysisContext, literal, scope);
      return rexBuilder.literal(literal.value(), DataType.STRING);
    }
    if (expression instanceof SqlExpression.NumberLiteral literal) {
      return analyzeNumber(literal, false, dialectCalls.isImpala());
    }
    if (expression instanceof SqlExpression.DateLiteral literal) {
      return rexBuilder.literal(LiteralParser.parseDate(literal));
    }
    if (expression instanceof SqlExpression.TimestampLiteral literal) {
      return rexBuilder.literal(LiteralParser.parseTimestamp(literal));
    }
    if (expression instanceof SqlExpression.TimestampLocalTzLiteral literal) {
      Literal instant = LiteralParser.parseTimestampLocalTz(literal);
      return HiveRexBuilder.canRepresent(instant)
          ? rexBuilder.literal(instant)
          : rexBuilder.cast(rexBuilder.literal(literal.text(), DataType.STRING), instant.type());
    }
    if (expression instanceof SqlExpression.Interval interval) {
      return analyzeInterval(interval);
    }
    throw new IllegalStateException(
        "Cannot analyze an expression of class " + expression.getClass().getSimpleName());
  }

  private RexNode analyzeInterval(SqlExpression.Interval interval) {
    SqlExpression value = interval.value();
    boolean negative = false;
    while (value instanceof SqlExpression.Call call
        && call.name().equals("-")
        && call.arguments().size() == 1) {
      negative = !negative;
      value = call.arguments().get(0);
    }
    String text;
    if (value instanceof SqlExpression.StringLiteral literal) {
      text = literal.value();
    } else if (value instanceof SqlExpression.NumberLiteral literal) {
      text = literal.text();
    } else {
      return analyzeNonLiteralInterval(interval);
    }
    Literal result =
        LiteralParser.parseInterval(
            interval.location(), negative ? "-" + text : text, interval.unit());
    return rexBuilder.literal(result);
  }

  /**
   * Analyzes {@code INTERVAL (expression) unit}. As in Hive, the expression must not have the type
   * FLOAT or DOUBLE.
   */
  private RexNode analyzeNonLiteralInterval(SqlExpression.Interval interval) {
    RexNode count = analyze(interval.value());
    DataType type = CallBuilder.typeOf(count);
    if (!type.isInteger()
        && !type.isCharacter()
        && type.kind() != TypeKind.DECIMAL
        && type.kind() != TypeKind.VOID) {
      throw SemanticErrors.at(
          ErrorCode.ARGUMENT_TYPE,
          interval.location(),
          "The value of INTERVAL must be an integer, a decimal or a string, but is "
              + type.hiveName());
    }
    return switch (interval.unit()) {
      case YEAR_TO_MONTH ->
          callBuilder.convert(
              callBuilder.convert(count, DataType.STRING), DataType.INTERVAL_YEAR_MONTH);
      case DAY_TO_SECOND ->
          callBuilder.convert(
              callBuilder.convert(count, DataType.STRING), DataType.INTERVAL_DAY_TIME);
      default ->
          callBuilder.call(
              "internal_interval",
              List.of(
                  rexBuilder.literal(
                      LiteralParser.parseInterval(interval.location(), "1", interval.unit())),
                  callBuilder.convert(count, type.isInteger() ? DataType.BIGINT : DataType.STRING)),
              interval.location());
    };
  }

  /**
   * Resolves a dotted name such as {@code t.address.city}. The longest prefix that names a column
   * ({@code t.address}) is taken as the column. The remaining parts are fields of structs.
   */
  private RexNode resolveColumn(SqlExpression.ColumnName name) {
    int count = name.parts().size();
    if (count == 1) {
      return resolveColumnWithoutStructFields(name, true); // a single name can also be an alias
    }
    int length = Math.min(count, 3);
    while (length > 1 && nameResolver.find(name.prefix(length), scope) == null) {
      length--;
    }
    boolean startsWithColumn = length > 1 || nameResolver.find(name.prefix(1), scope) != null;
    if (length == count || !startsWithColumn) {
      return resolveColumnWithoutStructFields(
          startsWithColumn ? name : name.prefix(Math.min(count, 3)), false);
    }
    RexNode value = resolveColumnWithoutStructFields(name.prefix(length), false);
    for (String field : name.parts().subList(length, count)) {
      value =
          callBuilder.call(
              ".", List.of(value, rexBuilder.literal(field, DataType.STRING)), name.location());
    }
    return value;
  }

  /**
   * Resolves a plain column reference such as {@code t.address}, which selects no field of a
   * struct.
   *
   * @param isUnqualified whether the name has no table name or alias before it. If so, CREATE VIEW
   *     adds the table qualifier to the name in the view's stored SQL text. Without the qualifier,
   *     the name would become ambiguous if a column of the same name were later added to another
   *     table in the view's query.
   */
  private RexNode resolveColumnWithoutStructFields(
      SqlExpression.ColumnName name, boolean isUnqualified) {
    if (hasGroupingSets() && name.parts().equals(List.of("grouping__id"))) {
      return aggregateCollector.addGroupingCall(List.of());
    }
    RexNode alias = aliases.findBeforeColumns(name, aggregateCollector != null, readTableColumns);
    if (alias != null) {
      return alias;
    }
    SqlExpression.ColumnName column =
        aggregateCollector == null ? name : aggregateCollector.qualifyLikeGroupingKey(name, scope);
    if (aliases.columnsTakePrecedence() && nameResolver.find(column, scope) == null) {
      RexNode fallback = aliases.findAfterColumns(name, readTableColumns);
      if (fallback != null) {
        return fallback;
      }
    }
    NameResolver.ResolvedColumn resolved = nameResolver.resolve(column, scope);
    readTableColumns.addAll(resolved.field().sourceTableColumns());
    String relation = resolved.field().qualifier();
    if (isUnqualified && !relation.isEmpty()) {
      analysisContext.replaceInViewText(
          name.location(),
          Identifiers.quoteName(relation) + "." + Identifiers.quoteName(name.lastPart()));
    }
    if (resolved.scope() != scope) {
      return resolved.scope().correlatedReference(resolved.field());
    }
    columnReferencesByFieldPosition.put(resolved.field().position(), name);
    return scope.localReference(resolved.field());
  }

  private RexNode analyzeNumber(
      SqlExpression.NumberLiteral number, boolean isNegative, boolean hasImpalaType) {
    Optional<Literal> inImpala =
        hasImpalaType ? ImpalaLiterals.parse(number.text(), isNegative) : Optional.empty();
    return rexBuilder.literal(
        inImpala.orElseGet(() -> LiteralParser.parseNumber(number, isNegative)));
  }

  /** Returns empty unless the expression is a number, with or without a minus sign. */
  private Optional<RexNode> analyzeSignedNumber(SqlExpression expression, boolean hasImpalaType) {
    SqlExpression unsigned =
        expression instanceof SqlExpression.Call call
                && call.name().equals("-")
                && call.arguments().size() == 1
            ? call.arguments().get(0)
            : expression;
    return unsigned instanceof SqlExpression.NumberLiteral number
        ? Optional.of(analyzeNumber(number, unsigned != expression, hasImpalaType))
        : Optional.empty();
  }

  /** A macro or user-defined function takes precedence; see {@link UserFunctionAnalyzer}. */
  private RexNode analyzeCall(SqlExpression.Call call) {
    if (plannerContext.parameterTypes().filter(types -> types.isMarker(call)).isPresent()) {
      RexNode value = analyzeLiteral(new SqlExpression.NullLiteral(call.location()));
      plannerContext.parameterTypes().get().recordValue(call, value);
      return value;
    }
    if (DialectCalls.isQualifiedAsHive(call)) {
      return dialectCalls.inHive(call, analyze(call.arguments()));
    }
    if (!hasFixedBuiltIns || analysisContext.functions().find(call.name()).isEmpty()) {
      Optional<Macro> macro = macroExpander.findCalledMacro(call);
      if (macro.isPresent()) {
        return macroExpander.expand(macro.get(), call, analyze(call.arguments()), callBuilder);
      }
      Optional<UserFunction> function = userFunctionAnalyzer.findFunction(call);
      if (function.isPresent()) {
        return analyzeUserFunctionCall(function.get(), call);
      }
    }
    if (call.name().equals("grouping_id")
        && call.arguments().isEmpty()
        && aggregateCollector != null
        && aggregateCollector.hasGroupingKeys()) {
      return aggregateCollector.addGroupingCall(List.of());
    }
    SqlExpression.Call builtIn = dialectCalls.withCanonicalName(call);
    return analyzeSpecialCall(builtIn).orElseGet(() -> analyzeRegistryCall(builtIn));
  }

  /** Analyses signs, NOT IN, GROUPING and the values of the session; empty for other calls. */
  private Optional<RexNode> analyzeSpecialCall(SqlExpression.Call call) {
    if (call.name().equals("-") && call.arguments().size() == 1) {
      return analyzeSignedNumber(call, dialectCalls.isImpala())
          .or(() -> {
            List<RexNode> operand = analyze(call.arguments());
            return dialectCalls
                .scalar(call, operand)
                .or(() -> Optional.of(callBuilder.call("negative", operand, call.location())));
          });
    }
    if (call.name().equals("+") && call.arguments().size() == 1) {
      return Optional.of(callBuilder.call("positive", analyze(call.arguments()), call.location()));
    }
    if (call.name().equals("not")
        && call.arguments().get(0) instanceof SqlExpression.InSubquery subquery) {
      return Optional.of(subqueries(call.location()).analyzeNotIn(subquery));
    }
    Optional<Literal> sessionValue = SessionFunctions.evaluate(call, analysisContext);
    if (sessionValue.isPresent()) {
      accessTracker.markSessionDependent();
      return Optional.of(rexBuilder.literal(sessionValue.get()));
    }
    if (call.name().equals("current_groups") && call.arguments().isEmpty()) {
      accessTracker.markSessionDependent();
      return Optional.of(buildGroupsOfCurrentUser(call));
    }
    if (CURRENT_DATE_AND_TIME_FUNCTIONS.contains(call.name())
        && call.arguments().isEmpty()
        && !call.star()
        && !call.distinct()) {
      return Optional.of(dialectCalls.currentTime(call.name(), call.location()));
    }
    if (aggregateCollector != null
        && aggregateCollector.hasGroupingKeys()
        && call.name().equals("grouping")
        && !call.arguments().isEmpty()) {
      return Optional.of(aggregateCollector.addGroupingCall(analyze(call.arguments())));
    }
    return Optional.empty();
  }

  private RexNode analyzeRegistryCall(SqlExpression.Call call) {
    if (WindowAnalyzer.requiresOverClause(call.name())) {
      throw SemanticErrors.at(
          ErrorCode.SEMANTIC_ERROR,
          call.location(),
          "Missing over clause for function : "
              + call.name()
              + ". It is a window function and needs OVER (…)");
    }
    TableFunctionAnalyzer.requireNotTableFunction(call);
    Optional<SqlExpression> replacement = ReflectCalls.replace(call);
    if (replacement.isPresent()) {
      return analyze(replacement.get());
    }
    FunctionDefinition definition =
        callBuilder.requireBuiltInFunction(call.name(), call.location());
    if (definition.kind() == FunctionKind.AGGREGATE) {
      return analyzeAggregateCall(call);
    }
    if (call.distinct()) {
      throw SemanticErrors.at(
          ErrorCode.SEMANTIC_ERROR,
          call.location(),
          "DISTINCT keyword not allowed in scalar function '" + call.name() + "'");
    }
    List<RexNode> arguments =
        call.star() ? expandStarArgument(call) : subqueryAnalyzer.analyzeArguments(call);
    if (!call.arguments().isEmpty() && AddedCalls.needsImpalaLiterals(call.name())) {
      arguments.set(0, analyzeSignedNumber(call.arguments().get(0), true).orElse(arguments.get(0)));
    }
    ForeignSpellings.checkDatePattern(analysisContext, call);
    StrictMode.checkComparison(analysisContext, call.name(), arguments);
    arguments = comparisons().normalizeArguments(call, arguments);
    Optional<RexNode> inDialect = dialectCalls.scalar(call, arguments);
    if (inDialect.isPresent()) {
      return inDialect.get();
    }
    arguments =
        dateFormatterArgument.withFormatterArgument(
            call.name(), arguments, callBuilder, call.location());
    if (!call.star() && (call.name().equals("*") || call.name().equals("/"))) {
      arguments = widenDecimalBranches(call, arguments);
    }
    RexNode result = callBuilder.call(call.name(), arguments, call.location());
    // With grouping sets, IS NULL asks for the rows of the totals. The keys must be analysed like
    // the SELECT list, or the list's expressions would not match them.
    return !call.star()
            && !analyzesKeysOfGroupingSets
            && !hasGroupingSets()
            && call.arguments().stream().allMatch(SqlExpression.ColumnName.class::isInstance)
        ? new NullPartitionConditions(scope, callBuilder).adjust(call.name(), arguments, result)
        : result;
  }

  private List<RexNode> widenDecimalBranches(SqlExpression.Call call, List<RexNode> operands) {
    List<RexNode> widened = new ArrayList<>();
    for (RexNode operand : operands) {
      SqlExpression written = call.arguments().get(widened.size());
      widened.add(
          callBuilder.convert(
              operand, DecimalBranches.operandType(written, CallBuilder.typeOf(operand))));
    }
    return widened;
  }

  /** Expands the {@code *} in a call such as {@code hash(*)} to the columns of the input. */
  private List<RexNode> expandStarArgument(SqlExpression.Call call) {
    List<SqlExpression.ColumnName> columns = StarArguments.columns(scope, Optional.empty());
    analysisContext.replaceInViewText(
        call.location(), call.name() + "(" + StarArguments.quote(columns) + ")");
    return analyze(List.<SqlExpression>copyOf(columns));
  }

  private RexNode buildGroupsOfCurrentUser(SqlExpression.Call call) {
    List<RexNode> groups = new ArrayList<>();
    for (String group : new TreeSet<>(plannerContext.accessContext().identity().groups())) {
      groups.add(rexBuilder.literal(group, DataType.STRING));
    }
    return callBuilder.call("array", groups, call.location());
  }

  private RexNode analyzeUserFunctionCall(UserFunction function, SqlExpression.Call call) {
    return switch (userFunctionAnalyzer.functionKindOf(function, call)) {
      case SCALAR ->
          userFunctionAnalyzer.buildScalarCall(
              function, call, dialectCalls.forJavaClass(call, analyze(call.arguments())));
      case AGGREGATE, DISTINCT_AGGREGATE, EMPTY_AGGREGATE, FRAME_AGGREGATE -> {
        AggregateCollector collector = requireAggregateCollector(call);
        yield userFunctionAnalyzer.buildAggregateCall(
            function,
            call,
            dialectCalls.forJavaClass(call, analyzeAggregateArguments(call, collector)),
            collector);
      }
      case TABLE -> throw TableFunctionAnalyzer.callInExpressionError(call);
    };
  }

  private boolean hasGroupingSets() {
    return aggregateCollector != null && aggregateCollector.hasGroupingSets();
  }

  private RexNode analyzeWindowCall(SqlExpression.OverCall call) {
    WindowAnalyzer analyzer = windowAnalyzer;
    if (analyzer == null) {
      throw SemanticErrors.at(
          ErrorCode.SEMANTIC_ERROR,
          call.location(),
          "The window function '"
              + call.call().name()
              + "' is not allowed here. It is allowed in SELECT, ORDER BY and QUALIFY, but not"
              + " inside an aggregate function");
    }
    windowCallCount++;
    return analyzer.analyze(call);
  }

  /** Returns the number of calls with OVER that this analyzer has met. */
  public int windowCallCount() {
    return windowCallCount;
  }

  private RexNode analyzeAggregateCall(SqlExpression.Call call) {
    AggregateCollector collector = requireAggregateCollector(call);
    if (call.star() && !call.name().equals("count")) {
      throw SemanticErrors.at(
          ErrorCode.ARGUMENT_COUNT,
          call.location(),
          "'*' is not allowed as an argument of '" + call.name() + "'");
    }
    if (call.name().equals("count") && !call.star() && call.arguments().isEmpty()) {
      throw SemanticErrors.at(
          ErrorCode.ARGUMENT_COUNT,
          call.location(),
          "Argument expected 'count'. Write COUNT(*) or COUNT(expression)");
    }
    return dialectCalls.aggregate(
        call,
        analyzeAggregateArguments(call, collector),
        (name, arguments, isDistinct) -> {
          var function =
              callBuilder.resolveOverload(
                  callBuilder.requireBuiltInFunction(name, call.location()),
                  arguments,
                  call.location());
          return collector.addAggregateCall(
              new AggregateCollector.CollectedAggregateCall(
                  function,
                  isDistinct,
                  callBuilder.convertAggregateArguments(function, arguments)));
        });
  }

  private AggregateCollector requireAggregateCollector(SqlExpression.Call call) {
    AggregateCollector collector = aggregateCollector;
    if (collector == null) {
      throw SemanticErrors.at(
          ErrorCode.AGGREGATE_PLACE,
          call.location(),
          "Not yet supported place for UDAF '"
              + call.name()
              + "'. An aggregate function is not allowed here. It is allowed in SELECT,"
              + " HAVING and ORDER BY, but not inside another aggregate function");
    }
    return collector;
  }

  /**
   * Analyses the arguments of an aggregate function. The arguments refer to the input rows before
   * grouping, and must not contain aggregate or window functions.
   */
  private List<RexNode> analyzeAggregateArguments(
      SqlExpression.Call call, AggregateCollector collector) {
    WindowAnalyzer enclosingWindows = windowAnalyzer;
    aggregateCollector = null;
    windowAnalyzer = null;
    List<RexNode> arguments = analyze(call.arguments());
    aggregateCollector = collector;
    windowAnalyzer = enclosingWindows;
    return arguments;
  }

  private RexNode analyzeCast(SqlExpression.Cast cast) {
    RexNode value = analyze(cast.value());
    return dialectCalls
        .cast(value, cast.type(), cast.location())
        .orElseGet(() -> callBuilder.cast(value, cast.type(), cast.location()));
  }

  private RexNode analyzeSimpleCase(SqlExpression.SimpleCase simple) {
    RexNode operand = analyze(simple.operand());
    List<RexNode> conditions = new ArrayList<>();
    for (SqlExpression.Branch branch : simple.branches()) {
      conditions.add(
          comparisons()
              .buildCaseEqualityTest(operand, analyze(branch.when()), branch.when().location()));
    }
    return buildCase(
        conditions, simple.branches(), simple.otherwise().orElse(null), simple.location());
  }

  private RexNode buildCase(
      List<RexNode> conditions,
      List<SqlExpression.Branch> branches,
      @Nullable SqlExpression otherwise,
      Location location) {
    List<RexNode> results = new ArrayList<>();
    for (SqlExpression.Branch branch : branches) {
      results.add(subqueryAnalyzer.analyzeBranch(() -> analyze(branch.then())));
    }
    RexNode last =
        otherwise == null
            ? analyzeLiteral(new SqlExpression.NullLiteral(location))
            : subqueryAnalyzer.analyzeBranch(() -> analyze(otherwise));
    results.add(last);
    return callBuilder.buildCase(conditions, results, location);
  }

  private ComparisonAnalyzer comparisons() {
    return new ComparisonAnalyzer(
        this, new StoredTypeConstants(analysisContext, scope, aggregateCollector));
  }

  /** Builds the equality of two columns of USING. */
  public RexNode buildEquality(RexNode left, RexNode right, Location location) {
    return comparisons().buildEquality(left, right, location);
  }
}
