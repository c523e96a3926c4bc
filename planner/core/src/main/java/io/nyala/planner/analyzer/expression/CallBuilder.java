package io.nyala.planner.analyzer.expression;

import io.nyala.planner.analyzer.scope.AnalysisContext;
import io.nyala.planner.analyzer.scope.SemanticErrors;
import io.nyala.planner.context.ParameterTypes;
import io.nyala.planner.logical.HiveRexBuilder;
import io.nyala.planner.logical.NyalaFunction;
import io.nyala.planner.logical.RelTypes;
import io.nyala.planner.parser.Location;
import io.nyala.semantics.function.FunctionDefinition;
import io.nyala.semantics.function.FunctionKind;
import io.nyala.semantics.function.FunctionRegistry;
import io.nyala.semantics.function.ResolvedFunction;
import io.nyala.semantics.type.TypeCoercion;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.session.CancellationToken;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TypeKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlOperator;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.jspecify.annotations.Nullable;

/**
 * Builds Calcite expressions for function calls whose arguments are already analysed. Chooses the
 * overload and adds the implicit casts.
 */
public final class CallBuilder {
  /**
   * Operators with the same meaning in Calcite and Hive, provided that both operands have the same
   * type.
   */
  private static final Map<String, SqlOperator> CALCITE_OPERATORS =
      Map.of(
          "=", SqlStdOperatorTable.EQUALS,
          "<>", SqlStdOperatorTable.NOT_EQUALS,
          "<", SqlStdOperatorTable.LESS_THAN,
          "<=", SqlStdOperatorTable.LESS_THAN_OR_EQUAL,
          ">", SqlStdOperatorTable.GREATER_THAN,
          ">=", SqlStdOperatorTable.GREATER_THAN_OR_EQUAL,
          "<=>", SqlStdOperatorTable.IS_NOT_DISTINCT_FROM,
          "not", SqlStdOperatorTable.NOT,
          "isnull", SqlStdOperatorTable.IS_NULL,
          "isnotnull", SqlStdOperatorTable.IS_NOT_NULL);

  private final FunctionRegistry functions;
  private final HiveRexBuilder rexBuilder;
  private final String enclosingViewOrPolicy;
  private final ComparisonBuilder comparisonBuilder;
  private final Optional<SparkConversions> spark;
  private final Optional<PolicyTimeZone> policyZone;
  private final Optional<ParameterTypes> parameterTypes;

  /** Creates a builder that uses the functions and the RexBuilder of the given analysis context. */
  public CallBuilder(AnalysisContext analysisContext) {
    this.functions = analysisContext.functions();
    this.parameterTypes = analysisContext.plannerContext().parameterTypes();
    this.rexBuilder = analysisContext.rexBuilder();
    this.enclosingViewOrPolicy = analysisContext.origin();
    this.spark = SparkConversions.of(analysisContext, this);
    this.policyZone = PolicyTimeZone.of(analysisContext, this);
    this.comparisonBuilder = new ComparisonBuilder(this, this.rexBuilder, spark);
  }

  /**
   * Identifies the view, row filter or column mask whose SQL text is being analysed; see {@link
   * AnalysisContext#origin}. This identifier is stored in function calls. If a call fails at run
   * time, the error can then be redacted for users who may not see the SQL text.
   */
  String enclosingViewOrPolicy() {
    return enclosingViewOrPolicy;
  }

  /** Returns the rules of Spark inside its views. */
  Optional<SparkConversions> spark() {
    return spark;
  }

  ComparisonBuilder comparisonBuilder() {
    return comparisonBuilder;
  }

  public static DataType typeOf(RexNode node) {
    CancellationToken.checkThreadInterrupt();
    return RelTypes.toDataType(node.getType());
  }

  /**
   * Builds a literal. See {@link Literal} for the Java class that {@code value} must have for each
   * SQL type.
   */
  public RexNode literal(@Nullable Object value, DataType type) {
    return rexBuilder.literal(value, type);
  }

  /** Returns a built-in function. Throws INVALID_FUNCTION if there is none with this name. */
  FunctionDefinition requireBuiltInFunction(String name, Location location) {
    return functions.find(name).orElseThrow(() -> unknownFunctionError(name, location));
  }

  private NyalaException unknownFunctionError(String name, Location location) {
    List<String> names = new ArrayList<>();
    for (FunctionDefinition function : functions.functions()) {
      if (Character.isLetter(function.name().charAt(0))
          && function.kind() != FunctionKind.REFUSED) {
        names.add(function.name());
      }
    }
    return SemanticErrors.at(
        ErrorCode.INVALID_FUNCTION,
        location,
        "Invalid function " + name + SemanticErrors.didYouMeanSuffix(name, names));
  }

  ResolvedFunction resolveOverload(
      FunctionDefinition definition, List<RexNode> arguments, Location location) {
    try {
      return definition.resolveCall(arguments.stream().map(CallBuilder::describeArgument).toList());
    } catch (NyalaException e) {
      throw SemanticErrors.withLocation(e, location);
    }
  }

  /**
   * Describes an argument for overload resolution. The description has the argument's type and, for
   * a constant, its value. For example, the result type of ROUND depends on the value of its scale
   * argument.
   */
  static Expression describeArgument(RexNode node) {
    if (node instanceof RexLiteral literal && !literal.isNull()) {
      Optional<Literal> constant = LiteralReader.read(literal);
      if (constant.isPresent()) {
        return constant.get();
      }
    }
    return new Expression.ColumnReference(0, typeOf(node));
  }

  /** Converts arguments to the parameter types of the overload. */
  List<RexNode> convert(List<RexNode> arguments, List<DataType> types) {
    List<RexNode> converted = new ArrayList<>(arguments.size());
    for (int i = 0; i < arguments.size(); i++) {
      converted.add(convert(arguments.get(i), types.get(i)));
    }
    return converted;
  }

  /**
   * Converts a value to a type. A literal becomes a literal of the new type if its value stays the
   * same. Other values are wrapped in a cast.
   */
  public RexNode convert(RexNode value, DataType type) {
    ColumnConversion.requireSameFieldOrder(typeOf(value), type, Location.NONE);
    return convertByPosition(value, type);
  }

  private RexNode convertByPosition(RexNode value, DataType type) {
    if (type.kind() == TypeKind.VOID || typeOf(value).equals(type)) {
      return value;
    }
    if (RexUtil.isNullLiteral(value, false)) {
      parameterTypes.ifPresent(types -> types.recordConversion(value, type));
      return rexBuilder.literal(null, type);
    }
    return policyZone
        .flatMap(zone -> zone.cast(value, type))
        .or(() -> spark.flatMap(rules -> rules.convert(value, type)))
        .or(() -> convertLiteralExactly(value, type))
        .orElseGet(() -> rexBuilder.cast(value, type));
  }

  /** Converts a value by Hive's rules, also inside a view of Spark. */
  public RexNode uncheckedCast(RexNode value, DataType type) {
    return typeOf(value).equals(type) ? value : rexBuilder.cast(value, type);
  }

  /** Builds Hive's CAST. Throws an error if it does not convert the two types. */
  RexNode cast(RexNode value, DataType type, Location location) {
    DataType from = typeOf(value);
    if (!TypeCoercion.isCastable(from, type)) {
      boolean isTime =
          from.kind() == TypeKind.TIMESTAMP
              || from.kind() == TypeKind.TIMESTAMPLOCALTZ
              || type.kind() == TypeKind.TIMESTAMP;
      throw SemanticErrors.at(
          ErrorCode.ARGUMENT_TYPE,
          location,
          "Wrong arguments: CAST does not convert "
              + from.hiveName()
              + " to "
              + type.hiveName()
              + (isTime && (from.isNumeric() || type.isNumeric())
                  ? ". Use unix_timestamp or to_timestamp, or SET hive.strict.timestamp.conversion=false"
                  : ""));
    }
    return convertByPosition(value, type);
  }

  /** Builds a CASE. {@code results} has one more element than {@code conditions}: the ELSE. */
  RexNode buildCase(List<RexNode> conditions, List<RexNode> results, Location location) {
    DataType type = commonBranchType(results, location);
    List<RexNode> operands = new ArrayList<>();
    for (int i = 0; i < conditions.size(); i++) {
      operands.add(conditions.get(i));
      operands.add(convert(results.get(i), type));
    }
    operands.add(convert(results.get(conditions.size()), type));
    return rexBuilder.makeCall(
        RelTypes.nullable(rexBuilder.getTypeFactory(), type), SqlStdOperatorTable.CASE, operands);
  }

  /**
   * Converts a literal to another type. Returns empty if the value is not a non-NULL literal, or if
   * the conversion would change the value.
   */
  Optional<RexNode> convertLiteralExactly(RexNode value, DataType type) {
    return value instanceof RexLiteral literal && !literal.isNull()
        ? LiteralReader.read(literal)
            .flatMap(constant -> LiteralConversion.convert(constant, type))
            .map(rexBuilder::literal)
        : Optional.empty();
  }

  /** Builds the call of a built-in scalar function or operator. */
  public RexNode call(String name, List<RexNode> operands, Location location) {
    List<RexNode> arguments =
        spark.map(rules -> rules.adaptArguments(name, operands)).orElse(operands);
    FunctionDefinition definition = requireBuiltInFunction(name, location);
    if (definition.kind() == FunctionKind.AGGREGATE) {
      throw SemanticErrors.at(
          ErrorCode.AGGREGATE_PLACE,
          location,
          "Not yet supported place for UDAF '"
              + name
              + "'. An aggregate function is not allowed here");
    }
    ResolvedFunction function = resolveOverload(definition, arguments, location);
    SqlOperator calciteOperator = CALCITE_OPERATORS.get(name);
    if (calciteOperator != null && arguments.size() == 2) {
      return comparisonBuilder.buildComparison(
          calciteOperator, arguments.get(0), arguments.get(1), location);
    }
    Optional<RexNode> withKeys =
        name.equals("nullif")
            ? comparisonBuilder.buildNullIfWithKeys(arguments, location)
            : Optional.empty();
    if (withKeys.isPresent()) {
      return withKeys.get();
    }
    List<RexNode> converted = convert(arguments, function.parameterTypes());
    if (calciteOperator != null) {
      return rexBuilder.makeCall(calciteOperator, converted);
    }
    Optional<RexNode> inZone = policyZone.flatMap(zone -> zone.call(function, converted));
    if (inZone.isPresent()) {
      return inZone.get();
    }
    return switch (name) {
      case "positive" -> converted.get(0);
      case "if" ->
          rexBuilder.makeCall(
              RelTypes.nullable(rexBuilder.getTypeFactory(), function.returnType()),
              SqlStdOperatorTable.CASE,
              converted);
      default -> rexBuilder.makeCall(new NyalaFunction(function, enclosingViewOrPolicy), converted);
    };
  }

  /**
   * Converts a value to BOOLEAN for use as a condition, for example in WHERE or as an operand of
   * AND. Throws an error if the value's type cannot be cast to BOOLEAN.
   */
  RexNode toCondition(RexNode value, Location location) {
    DataType type = typeOf(value);
    if (type.kind() == TypeKind.BOOLEAN || type.kind() == TypeKind.VOID) {
      return convert(value, DataType.BOOLEAN);
    }
    if (!TypeCoercion.isCastable(type, DataType.BOOLEAN)) {
      throw SemanticErrors.at(
          ErrorCode.SEMANTIC_ERROR,
          location,
          "A condition must be boolean, but this expression has type " + type.hiveName());
    }
    return rexBuilder.cast(value, DataType.BOOLEAN);
  }

  /** Returns the common type of the branches of a CASE. */
  DataType commonBranchType(List<RexNode> branches, Location location) {
    List<DataType> types = branches.stream().map(CallBuilder::typeOf).toList();
    List<@Nullable Object> constants = new ArrayList<>();
    for (RexNode branch : branches) {
      constants.add(describeArgument(branch) instanceof Literal literal ? literal.value() : null);
    }
    return TypeCoercion.commonBranchType(types, constants)
        .orElseThrow(() -> noCommonTypeError(types, location));
  }

  /** Returns the common type of the given types, for example for a column of a VALUES clause. */
  public DataType commonType(List<DataType> types, Location location) {
    return TypeCoercion.commonType(types).orElseThrow(() -> noCommonTypeError(types, location));
  }

  /**
   * Returns the common type of a column of UNION, INTERSECT or EXCEPT.
   *
   * @param matchesRows whether the operation is INTERSECT or EXCEPT
   */
  public DataType commonSetOperationType(
      List<DataType> types, boolean matchesRows, Location location) {
    DataType common =
        TypeCoercion.setOperationType(types).orElseThrow(() -> noCommonTypeError(types, location));
    types.forEach(type -> ColumnConversion.requireSameFieldOrder(type, common, location));
    if (matchesRows
        && common.isCharacter()
        && spark.isEmpty()
        && types.stream().anyMatch(ComparisonKeys::hasFraction)) {
      throw SemanticErrors.at(
          ErrorCode.ARGUMENT_TYPE,
          location,
          "INTERSECT or EXCEPT would compare these types as texts, so that 1.5 differs from 1.50: "
              + String.join(", ", types.stream().map(DataType::hiveName).distinct().toList())
              + ". Cast the columns to the same type");
    }
    return common;
  }

  private static NyalaException noCommonTypeError(List<DataType> types, Location location) {
    return SemanticErrors.at(
        ErrorCode.ARGUMENT_TYPE,
        location,
        "Argument type mismatch: these types have no common type: "
            + String.join(", ", types.stream().map(DataType::hiveName).distinct().toList()));
  }

  /**
   * Converts the arguments of an aggregate function to its parameter types. SUM over a string
   * column is a special case: non-numeric strings become 0 instead of NULL.
   */
  List<RexNode> convertAggregateArguments(ResolvedFunction function, List<RexNode> arguments) {
    List<RexNode> converted = convert(arguments, function.parameterTypes());
    if (spark.isPresent()
        || !function.name().equals("sum")
        || !typeOf(arguments.get(0)).isCharacter()) {
      return converted;
    }
    RexNode number = converted.get(0);
    RexNode isNonNumericString =
        andOr(
            true,
            List.of(
                rexBuilder.makeCall(SqlStdOperatorTable.IS_NOT_NULL, arguments.get(0)),
                rexBuilder.makeCall(SqlStdOperatorTable.IS_NULL, number)));
    RexNode zero = rexBuilder.literal(0.0, DataType.DOUBLE);
    return List.of(
        rexBuilder.makeCall(
            number.getType(), SqlStdOperatorTable.CASE, List.of(isNonNumericString, zero, number)));
  }

  /**
   * Builds AND or OR. Nested calls of the same operator are flattened, because Calcite expects flat
   * conditions: {@code AND(a, AND(b, c))} becomes {@code AND(a, b, c)}.
   */
  public RexNode andOr(boolean isAnd, List<RexNode> operands) {
    if (operands.size() == 1) {
      return operands.get(0);
    }
    SqlKind kind = isAnd ? SqlKind.AND : SqlKind.OR;
    List<RexNode> flatOperands = new ArrayList<>();
    for (RexNode operand : operands) {
      if (operand.isA(kind)) {
        flatOperands.addAll(((RexCall) operand).getOperands());
      } else {
        flatOperands.add(operand);
      }
    }
    return rexBuilder.makeCall(
        isAnd ? SqlStdOperatorTable.AND : SqlStdOperatorTable.OR, flatOperands);
  }

  RexNode not(RexNode operand) {
    return rexBuilder.makeCall(SqlStdOperatorTable.NOT, operand);
  }
}
