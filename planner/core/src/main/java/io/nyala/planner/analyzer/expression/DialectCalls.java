package io.nyala.planner.analyzer.expression;

import io.nyala.planner.analyzer.dialect.AddedCalls;
import io.nyala.planner.analyzer.dialect.DialectDifferences;
import io.nyala.planner.analyzer.dialect.ExpressionFactory;
import io.nyala.planner.analyzer.dialect.InstantArithmetic;
import io.nyala.planner.analyzer.dialect.Invocation;
import io.nyala.planner.analyzer.dialect.TimesAsNumbers;
import io.nyala.planner.analyzer.scope.AnalysisContext;
import io.nyala.planner.analyzer.scope.SemanticErrors;
import io.nyala.planner.authorization.AuthorizationMode;
import io.nyala.planner.context.CallNotes;
import io.nyala.planner.parser.Location;
import io.nyala.planner.parser.SqlExpression;
import io.nyala.semantics.function.FunctionKind;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.SqlDialect;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TimestampValue;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.jspecify.annotations.Nullable;

/** Gives calls and casts the meaning of the text's dialect, and warns about differences. */
final class DialectCalls {
  /** If this setting is true, each call that answers differently in the other dialect warns. */
  private static final String WARNINGS_SETTING = "nyala.sql.dialect.warnings";

  /** Qualifies a string function that must work on characters in every dialect. */
  private static final String HIVE_PREFIX = "_hive_builtins.";

  private static final Set<String> CHARACTER_FUNCTIONS =
      Set.of("char_length", "chr", "left", "locate", "lower", "right", "substring", "upper");

  /** Builds a call of a built-in aggregate function over the group or window at hand. */
  @FunctionalInterface
  interface Aggregator {
    RexNode aggregate(String name, List<RexNode> arguments, boolean isDistinct);
  }

  private final AnalysisContext analysisContext;
  private final CallBuilder callBuilder;
  private final boolean isImpala;

  DialectCalls(AnalysisContext analysisContext, CallBuilder callBuilder) {
    this.analysisContext = analysisContext;
    this.callBuilder = callBuilder;
    this.isImpala = analysisContext.dialect() == SqlDialect.IMPALA;
  }

  boolean isImpala() {
    return isImpala;
  }

  SqlExpression.Call withCanonicalName(SqlExpression.Call call) {
    String name = AddedCalls.canonicalName(call.name(), isImpala);
    return name.equals(call.name())
        ? call
        : new SqlExpression.Call(
            call.location(), name, call.distinct(), call.star(), call.arguments());
  }

  /** Returns whether a call asks for Hive's meaning of a string function, as ODBC's escapes do. */
  static boolean isQualifiedAsHive(SqlExpression.Call call) {
    return call.name().startsWith(HIVE_PREFIX)
        && CHARACTER_FUNCTIONS.contains(call.name().substring(HIVE_PREFIX.length()))
        && !call.distinct();
  }

  /** Builds a call for which {@link #isQualifiedAsHive} is true. */
  RexNode inHive(SqlExpression.Call call, List<RexNode> arguments) {
    String name = call.name().substring(HIVE_PREFIX.length());
    Factory factory = new Factory(call.location(), null, false);
    return AddedCalls.build(new Invocation(name, arguments, false, false, factory))
        .orElseGet(() -> callBuilder.call(name, arguments, call.location()));
  }

  /** Returns empty if the call is an ordinary call of the registry's entry with its name. */
  Optional<RexNode> scalar(SqlExpression.Call call, List<RexNode> arguments) {
    noteCall(call.name());
    if (call.name().equals("sleep")) {
      analysisContext.warn("sleep has no effect: it returns at once");
    }
    Invocation invocation =
        new Invocation(
            call.name(), arguments, false, isImpala, new Factory(call.location(), null, false));
    Optional<RexNode> built = build(invocation);
    return isImpala ? AddedCalls.limitToImpalaYears(invocation, built) : built;
  }

  private void noteCall(String name) {
    if (analysisContext.authorizationMode() != AuthorizationMode.POLICY) {
      analysisContext.accessTracker().callNotes().calledFunctions().add(name);
    }
  }

  /**
   * Converts the arguments of a function that a Java class of Hive computes. Such a class expects
   * INT where Impala has narrower literals, and a sketch as BINARY where Impala stores a STRING.
   */
  List<RexNode> forJavaClass(SqlExpression.Call call, List<RexNode> arguments) {
    if (!isImpala || arguments.size() != call.arguments().size()) {
      return arguments;
    }
    String name = call.name();
    List<RexNode> converted = new ArrayList<>();
    for (RexNode argument : arguments) {
      DataType type = CallBuilder.typeOf(argument);
      boolean isFirst = converted.isEmpty();
      if (name.startsWith("ds_")
          && !name.endsWith("_sketch")
          && type.isCharacter()
          && (isFirst || name.endsWith("_f"))) {
        type = DataType.BINARY;
      } else if (name.startsWith("ds_kll_")
          && type.isNumeric()
          && (isFirst != name.matches(".*_(rank|cdf|pmf)"))) {
        type = DataType.FLOAT;
      } else if ((type.equals(DataType.TINYINT) || type.equals(DataType.SMALLINT))
          && argument instanceof RexLiteral
          && !(call.arguments().get(converted.size()) instanceof SqlExpression.Cast)) {
        type = DataType.INT;
      }
      converted.add(callBuilder.convert(argument, type));
    }
    return converted;
  }

  /** Returns empty if the cast is Hive's ordinary one. */
  Optional<RexNode> cast(RexNode value, DataType type, Location location) {
    return type.isNested()
        ? Optional.empty()
        : build(
            new Invocation(
                Invocation.CAST,
                List.of(value, callBuilder.literal(null, type)),
                false,
                isImpala,
                new Factory(location, null, false)));
  }

  /** Returns whether the dialect gives a comparison another answer than Hive's. */
  boolean changes(String operator, RexNode left, RexNode right, Location location) {
    return (isImpala || analysisContext.isInViewOfDoubtfulDialect())
        && DialectDifferences.find(comparison(operator, left, right, location)).isPresent();
  }

  RexNode compare(String operator, RexNode left, RexNode right, Location location) {
    Invocation call = comparison(operator, left, right, location);
    return changes(operator, left, right, location)
        ? build(call).orElseThrow()
        : callBuilder.call(operator, call.arguments(), location);
  }

  private Invocation comparison(String operator, RexNode left, RexNode right, Location location) {
    return new Invocation(
        operator, List.of(left, right), false, isImpala, new Factory(location, null, false));
  }

  /** Returns the two sides of IN with a subquery as values that Hive's equality can compare. */
  List<RexNode> toEqualityKeys(RexNode value, RexNode column, Location location) {
    if (!changes("=", value, column, location)) {
      return List.of(value, column);
    }
    analysisContext.requireKnownDialect();
    return DialectDifferences.equalityKeys(comparison("=", value, column, location));
  }

  RexNode aggregate(SqlExpression.Call call, List<RexNode> arguments, Aggregator aggregator) {
    if (callBuilder.spark().isPresent()
        && call.name().equals("min")
        && arguments.size() == 1
        && CallBuilder.typeOf(arguments.get(0)).isNested()) {
      // Spark's MIN takes a NULL inside a value for the least, and Hive's MIN for the greatest.
      RexNode values = aggregator.aggregate("collect_list", arguments, false);
      return callBuilder.call("array_min", List.of(values), call.location());
    }
    Factory factory = new Factory(call.location(), aggregator, call.distinct());
    return callBuilder
        .spark()
        .flatMap(SparkConversions::ansiChecks)
        .flatMap(checks -> checks.aggregate(call.name(), arguments, call.distinct(), aggregator))
        .or(() -> build(new Invocation(call.name(), arguments, call.distinct(), isImpala, factory)))
        .orElseGet(() -> aggregator.aggregate(call.name(), arguments, call.distinct()));
  }

  private Optional<RexNode> build(Invocation call) {
    if (callBuilder.spark().isPresent()) {
      // The text has been translated to what Hive itself accepts.
      return callBuilder.spark().get().scalar(call.name(), call.arguments());
    }
    boolean warnsOfAll =
        Boolean.parseBoolean(analysisContext.plannerContext().setting(WARNINGS_SETTING, "false"));
    if (isImpala && DialectDifferences.dependsOnDecimalVersion(call)) {
      noteCall(CallNotes.DECIMAL_V2);
    }
    if (isImpala || warnsOfAll || analysisContext.isInViewOfDoubtfulDialect()) {
      Optional<DialectDifferences.Difference> difference = DialectDifferences.find(call);
      if (difference.isPresent()) {
        analysisContext.requireKnownDialect();
      }
      if (difference.isPresent() && warnsOfAll) {
        analysisContext.warn(difference.get().warning(call.name()));
      }
      if (difference.isPresent() && isImpala) {
        return Optional.of(difference.get().meaning().apply(call));
      }
    }
    return InstantArithmetic.build(call)
        .or(() -> AddedCalls.build(call))
        .or(() -> TimesAsNumbers.build(call));
  }

  /**
   * Returns the current date or time. Row filters and masks get it in UTC, because a user could
   * otherwise change the session's time zone in order to see rows or values that the policy hides.
   */
  RexNode currentTime(String function, Location location) {
    noteCall(function);
    if (analysisContext.authorizationMode() != AuthorizationMode.POLICY) {
      return callBuilder.call(function, List.of(), location);
    }
    if (!function.equals("current_date")) {
      analysisContext.accessTracker().markPlanNotReusable(); // no cached plan outlasts its day
    }
    Instant now = analysisContext.plannerContext().constants().startTime();
    return function.equals("current_date")
        ? callBuilder.literal(LocalDate.ofInstant(now, ZoneOffset.UTC).toEpochDay(), DataType.DATE)
        : callBuilder.literal(
            new TimestampValue(now.getEpochSecond(), now.getNano()), DataType.TIMESTAMP);
  }

  private final class Factory implements ExpressionFactory {
    private final Location location;
    private final @Nullable Aggregator aggregator;
    private final boolean isDistinct;

    Factory(Location location, @Nullable Aggregator aggregator, boolean isDistinct) {
      this.location = location;
      this.aggregator = aggregator;
      this.isDistinct = isDistinct;
    }

    @Override
    public RexNode call(String name, List<RexNode> arguments) {
      if (aggregator != null
          && callBuilder.requireBuiltInFunction(name, location).kind() == FunctionKind.AGGREGATE) {
        return aggregator.aggregate(name, arguments, isDistinct && !name.equals("collect_set"));
      }
      return name.equals("and") || name.equals("or")
          ? callBuilder.andOr(
              name.equals("and"),
              arguments.stream()
                  .map(operand -> callBuilder.toCondition(operand, location))
                  .toList())
          : callBuilder.call(name, arguments, location);
    }

    @Override
    public RexNode cast(RexNode value, DataType type) {
      return callBuilder.cast(value, type, location);
    }

    @Override
    public RexNode literal(@Nullable Object value, DataType type) {
      return callBuilder.literal(value, type);
    }

    @Override
    public RexNode choose(List<RexNode> conditions, List<RexNode> results) {
      return callBuilder.buildCase(conditions, results, location);
    }

    @Override
    public RexNode currentTimestamp() {
      return currentTime("current_timestamp", location);
    }

    @Override
    public boolean isOn(String setting, boolean defaultValue) {
      String value = analysisContext.sqlSemanticsSetting(setting, String.valueOf(defaultValue));
      return value.equalsIgnoreCase("true") || value.equals("1");
    }

    @Override
    public NyalaException error(String message) {
      return SemanticErrors.at(ErrorCode.ARGUMENT_TYPE, location, message);
    }
  }
}
