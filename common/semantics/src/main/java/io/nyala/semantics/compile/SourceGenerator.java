package io.nyala.semantics.compile;

import io.nyala.semantics.builtin.BuiltInFunctions;
import io.nyala.semantics.cast.CastRules;
import io.nyala.semantics.function.Kernel;
import io.nyala.semantics.hash.LiteralSet;
import io.nyala.semantics.value.ByteRange;
import io.nyala.semantics.value.BytesBuilder;
import io.nyala.semantics.value.Int128;
import io.nyala.semantics.value.TimestampHolder;
import io.nyala.semantics.vector.FlatVectorBuilder;
import io.nyala.semantics.vector.Literals;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.expression.Expression.Special;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TimestampValue;
import io.nyala.spi.type.TypeKind;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Generates the Java source of a {@link RowProgram}, a class that evaluates expressions in a loop
 * over rows.
 *
 * <p>The body of the loop keeps primitive values in local variables. Other values, such as strings
 * and 128-bit decimals, are held in reusable fields. A SQL function becomes a call of the static
 * method that implements the function. A {@link GeneratedValue} describes the result of each
 * expression node.
 *
 * <p>A repeated subexpression reuses the value of its earlier occurrence, provided that the
 * variable with that value is still in scope. Each large subtree becomes a separate method, because
 * the JIT compiler does not compile very large methods.
 */
final class SourceGenerator {
  /** An expression with more nodes than this limit is split into several generated methods. */
  private static final int MAX_NODES_PER_METHOD = 40;

  /**
   * When an expression is split because it exceeds {@link #MAX_NODES_PER_METHOD}, each child with
   * more nodes than this limit gets a generated method of its own. Smaller children stay in the
   * parent's method.
   */
  private static final int MAX_INLINE_CHILD_NODES = 12;

  /**
   * The code that opens the generated loop over rows. Cancellation is checked in an outer loop, so
   * that the inner loop contains only the expression's code.
   */
  private static final String ROW_LOOP_OPENING_CODE =
      """
      for (int from = 0; from < count; from += ROWS_PER_CANCELLATION_CHECK) {
      context.cancellation().check();
      int to = Math.min(count, from + ROWS_PER_CANCELLATION_CHECK);
      for (int i = from; i < to; i++) {
      int r = rows[i];
      """;

  /** Whether the generated code may assume that every column stores one value per row. */
  private final boolean assumesFlatVectors;

  private final Set<Expression> commonSubexpressions;

  /**
   * The columns that the expressions read, in ascending order. The source numbers columns by their
   * place in this list, so that the same expression over other columns needs no new class.
   */
  private final List<Integer> inputColumnIndexes;

  private final StringBuilder fieldDeclarations = new StringBuilder();
  private final StringBuilder constructorBody = new StringBuilder();
  private final StringBuilder unbindBody = new StringBuilder();
  private final StringBuilder helperMethods = new StringBuilder();
  private final TreeMap<Integer, DataType> columnTypesByIndex = new TreeMap<>();
  private final List<Object> literalValues = new ArrayList<>();

  /** The next numeric suffix that makes a generated variable, field or method name unique. */
  private int nextNameSuffix;

  private SourceGenerator(List<Expression> expressions, boolean flat) {
    this.assumesFlatVectors = flat;
    Set<Integer> columns = new TreeSet<>();
    expressions.forEach(
        expression -> columns.addAll(ExpressionAnalysis.referencedColumns(expression)));
    this.inputColumnIndexes = List.copyOf(columns);
    this.commonSubexpressions = CommonSubexpressions.findRepeated(expressions);
  }

  /**
   * Generates the source of a program.
   *
   * @param expressions expressions over the same input; for a filter, only the first expression is
   *     used
   * @param flat true if every column will be a flat vector, which stores one value per row. The
   *     code then does not need to handle dictionary or constant encoding.
   * @param filter true for a filter, false for a projection
   */
  static GeneratedSource generate(List<Expression> expressions, boolean flat, boolean filter) {
    return new SourceGenerator(expressions, flat).generateClass(expressions, filter);
  }

  private GeneratedSource generateClass(List<Expression> expressions, boolean filter) {
    String main = filter ? generateFilter(expressions.get(0)) : generateProjection(expressions);
    // Generate the bind method before the source is assembled, because generating it adds
    // field declarations.
    String bind = generateBindMethod();
    String text =
        "private final io.nyala.semantics.value.NullFlag nf = new"
            + " io.nyala.semantics.value.NullFlag();\n"
            + "private final io.nyala.semantics.EvaluationContext context;\n"
            + fieldDeclarations
            + "public Program(Object[] constants, io.nyala.semantics.EvaluationContext context) {\n"
            + "this.context = context;\n"
            + constructorBody
            + "}\n"
            + bind
            + "protected void unbind() {\n"
            + unbindBody
            + "}\n"
            + main
            + helperMethods;
    return new GeneratedSource(text, inputColumnIndexes, List.copyOf(literalValues));
  }

  private String generateFilter(Expression expression) {
    MethodBody loop = new MethodBody();
    GeneratedValue value = generateValue(expression, loop);
    StringBuilder main =
        new StringBuilder("public int filter(int[] rows, int count, int[] kept) {\n");
    generateColumnLocals(loop, main);
    main.append("int found = 0;\n").append(ROW_LOOP_OPENING_CODE);
    generateColumnReads(loop, main);
    // The generated filter has no branch, because a branch would often be mispredicted. It writes
    // every row position to the output array, but advances the output index only if the row passes.
    main.append(loop.code).append("kept[found] = r;\nfound += ");
    if (value.mayBeNull()) {
      main.append('!').append(value.isNull()).append(" & ");
    }
    return main.append(value.value()).append(" ? 1 : 0;\n}\n}\nreturn found;\n}\n").toString();
  }

  private String generateProjection(List<Expression> expressions) {
    MethodBody loop = new MethodBody();
    // Generate the smallest expression first, because larger expressions may contain it and can
    // then reuse its value. If a larger expression came first, it might compute the value inside a
    // conditional branch, and the value would be out of scope after that branch.
    List<Integer> order = new ArrayList<>();
    expressions.forEach(expression -> order.add(order.size()));
    order.sort(Comparator.comparingInt(i -> countNodes(expressions.get(i))));
    for (int i : order) {
      GeneratedValue value = generateValue(expressions.get(i), loop);
      loop.code.append(
          generateWriteToResultBuilder("result" + i, expressions.get(i).type(), value));
    }
    String builder = FlatVectorBuilder.class.getName();
    StringBuilder parameters = new StringBuilder("(int[] rows, int count");
    StringBuilder arguments = new StringBuilder("(rows, count");
    for (int i = 0; i < expressions.size(); i++) {
      parameters.append(", ").append(builder).append(" result").append(i);
      arguments.append(", results[").append(i).append(']');
    }
    // The generated loop is a separate method that takes each result builder as a parameter,
    // because the JIT optimizes parameters better than array elements.
    StringBuilder main = new StringBuilder("public void project(int[] rows, int count, ");
    main.append(builder).append("[] results) {\ncompute").append(arguments).append(");\n}\n");
    main.append("private void compute").append(parameters).append(") {\n");
    generateColumnLocals(loop, main);
    main.append(ROW_LOOP_OPENING_CODE);
    generateColumnReads(loop, main);
    return main.append(loop.code).append("}\n}\n}\n").toString();
  }

  private static String generateWriteToResultBuilder(
      String result, DataType type, GeneratedValue value) {
    String set =
        switch (type.physical()) {
          case LONG ->
              type.kind() == TypeKind.BOOLEAN
                  ? result + ".setLong(i, " + value.value() + " ? 1L : 0L);\n"
                  : result + ".setLong(i, " + value.value() + ");\n";
          case DOUBLE -> result + ".setDouble(i, " + value.value() + ");\n";
          default -> result + ".set(i, " + value.value() + ");\n";
        };
    return value.mayBeNull()
        ? "if (" + value.isNull() + ") {\n" + result + ".setNull(i);\n} else {\n" + set + "}\n"
        : set;
  }

  private String generateBindMethod() {
    StringBuilder code =
        new StringBuilder(
            "protected void bind(io.nyala.semantics.vector.VectorView[] views, int size) {\n");

    for (var column : columnTypesByIndex.entrySet()) {
      ColumnReadGenerator reader = ColumnReadGenerator.of(column.getKey(), column.getValue());
      reader.generateBinding(fieldDeclarations, code);
      reader.generateUnbinding(unbindBody);
    }
    return code.append("}\n").toString();
  }

  private void generateColumnLocals(MethodBody body, StringBuilder target) {
    for (int column : body.inputColumnIndexes) {
      ColumnReadGenerator.of(column, columnTypesByIndex.get(column)).generateLocals(target);
    }
  }

  private void generateColumnReads(MethodBody body, StringBuilder target) {
    for (int column : body.inputColumnIndexes) {
      ColumnReadGenerator.of(column, columnTypesByIndex.get(column))
          .generateRowLoad(assumesFlatVectors, target);
    }
  }

  static int countNodes(Expression expression) {
    return (int) expression.find(Expression.class).count();
  }

  /** Generates code for a whole expression and returns its value. */
  private GeneratedValue generateValue(Expression expression, MethodBody body) {
    return generateOrReuse(expression, body, () -> generateNode(expression, body, true));
  }

  /**
   * Generates code for an operand and returns its value. If the parent node is too large for one
   * method, a large operand gets a method of its own.
   */
  private GeneratedValue generateChild(
      Expression expression, MethodBody body, boolean isLargeParent) {
    return generateOrReuse(
        expression,
        body,
        () ->
            isLargeParent && countNodes(expression) > MAX_INLINE_CHILD_NODES
                ? generateInOwnMethod(expression, body)
                : generateNode(expression, body, false));
  }

  /**
   * Generates the code for an expression, unless preceding code has already computed the same
   * expression. In that case, returns the earlier value.
   */
  private GeneratedValue generateOrReuse(
      Expression expression, MethodBody body, Supplier<GeneratedValue> computation) {
    if (!commonSubexpressions.contains(expression)) {
      return computation.get();
    }
    GeneratedValue value = body.findComputedValue(expression);
    if (value == null) {
      value = computation.get();
      body.recordComputedValue(expression, value);
    }
    return value;
  }

  /**
   * Generates a separate method that evaluates the expression and stores the result in fields.
   * Appends a call of that method to {@code body}.
   */
  private GeneratedValue generateInOwnMethod(Expression expression, MethodBody body) {
    MethodBody methodBody = new MethodBody();
    GeneratedValue value = generateNode(expression, methodBody, true);
    int id = nextNameSuffix++;
    StringBuilder method = new StringBuilder("private void m" + id + "(int r) {\n");
    generateColumnLocals(methodBody, method);
    generateColumnReads(methodBody, method);
    method.append(methodBody.code);
    if (value.mayBeNull()) {
      fieldDeclarations.append("private boolean rn").append(id).append(";\n");
      method.append("rn").append(id).append(" = ").append(value.isNull()).append(";\n");
    }
    String result = value.value();
    Class<?> type = Kernel.javaType(expression.type());
    if (type.isPrimitive()) {
      fieldDeclarations
          .append("private ")
          .append(type.getName())
          .append(" rv")
          .append(id)
          .append(";\n");
      method.append("rv").append(id).append(" = ").append(result).append(";\n");
      result = "rv" + id;
    }
    helperMethods.append(method).append("}\n");
    body.appendLine("m" + id + "(r);");
    return new GeneratedValue(value.mayBeNull() ? "rn" + id : "false", result);
  }

  private GeneratedValue generateNode(
      Expression expression, MethodBody body, boolean isMethodRoot) {
    boolean isLargeParent = countNodes(expression) > MAX_NODES_PER_METHOD;
    if (isLargeParent && !isMethodRoot) {
      return generateInOwnMethod(expression, body);
    }
    if (expression instanceof Expression.ColumnReference column) {
      int number = Collections.binarySearch(inputColumnIndexes, column.index());
      columnTypesByIndex.put(number, column.type());
      body.inputColumnIndexes.add(number);
      return ColumnReadGenerator.of(number, column.type()).currentRowValue();
    }
    if (expression instanceof Literal literal) {
      return generateLiteral(literal);
    }
    if (expression instanceof Expression.Cast original) {
      Expression.Cast cast = CastRules.splitCastToCharOrVarchar(original);
      DataType from = cast.input().type();
      if (from.kind() == TypeKind.VOID) {
        // Evaluate the input although the result is always NULL, because the input may throw an
        // exception, as assert_true does.
        generateChild(cast.input(), body, isLargeParent);
        return generateLiteral(new Literal(cast.type(), null));
      }
      GeneratedValue input = generateChild(cast.input(), body, isLargeParent);
      Kernel kernel = CastRules.findKernel(from, cast.type());
      return kernel == null
          ? input
          : generateCall(kernel, List.of(input), List.of(from), cast.type(), body);
    }
    if (expression instanceof Expression.Call call) {
      List<GeneratedValue> arguments = new ArrayList<>();
      List<DataType> types = new ArrayList<>();
      for (Expression argument : call.arguments()) {
        arguments.add(generateChild(argument, body, isLargeParent));
        types.add(argument.type());
      }
      Kernel kernel = BuiltInFunctions.registry().get(call.name()).findKernel(types, call.type());
      return generateCall(kernel, arguments, types, call.type(), body);
    }
    return generateSpecialForm((Special) expression, body, isLargeParent);
  }

  private String declareConstant(Class<?> type, Object value) {
    String name = "k" + nextNameSuffix++;
    String typeName = type.getCanonicalName();
    fieldDeclarations
        .append("private final ")
        .append(typeName)
        .append(' ')
        .append(name)
        .append(";\n");
    String initializer =
        type == long.class
            ? "((Long) constants[" + literalValues.size() + "]).longValue()"
            : type == double.class
                ? "((Double) constants[" + literalValues.size() + "]).doubleValue()"
                : "(" + typeName + ") constants[" + literalValues.size() + "]";
    constructorBody.append(name).append(" = ").append(initializer).append(";\n");
    literalValues.add(value);
    return name;
  }

  private String declareObjectField(Class<?> type, String prefix) {
    String name = prefix + nextNameSuffix++;
    String typeName = type.getCanonicalName();
    fieldDeclarations.append("private final ").append(typeName).append(' ').append(name);
    String constructorArgument = type == BytesBuilder.class ? "texts" : "";
    fieldDeclarations
        .append(" = new ")
        .append(typeName)
        .append('(')
        .append(constructorArgument)
        .append(");\n");
    if (type == ByteRange.class) {
      unbindBody.append(name).append(".setEmpty();\n");
    }
    return name;
  }

  private GeneratedValue generateLiteral(Literal literal) {
    DataType type = literal.type();
    Class<?> javaType = Kernel.javaType(type);
    Object value = literal.value();
    if (value == null) {
      String placeholder =
          javaType == boolean.class
              ? "false"
              : javaType == long.class
                  ? "0L"
                  : javaType == double.class ? "0.0" : declareObjectField(javaType, "z");
      return new GeneratedValue("true", placeholder);
    }
    String name =
        switch (type.physical()) {
          case LONG ->
              javaType == boolean.class
                  ? value.toString()
                  : declareConstant(long.class, Literals.toLong(value));
          case DOUBLE -> declareConstant(double.class, value);
          case DECIMAL128 -> {
            Int128 wide = new Int128();
            wide.set(((BigDecimal) value).unscaledValue());
            yield declareConstant(Int128.class, wide);
          }
          case TIMESTAMP -> {
            TimestampHolder time = new TimestampHolder();
            time.set(((TimestampValue) value).seconds(), ((TimestampValue) value).nanos());
            yield declareConstant(TimestampHolder.class, time);
          }
          case BYTES ->
              declareConstant(ByteRange.class, ByteRange.ofLiteral(Literals.toBytes(value)));
          case ARRAY, MAP, STRUCT ->
              throw new IllegalStateException(
                  "Cannot generate code for a literal of type " + type.hiveName());
        };
    return new GeneratedValue("false", name);
  }

  /**
   * Declares the variable that receives a node's value: a local variable for primitive types, or a
   * field with a reusable holder object for other types.
   */
  private String declareResultVariable(DataType type, MethodBody body) {
    Class<?> javaType = Kernel.javaType(type);
    if (!javaType.isPrimitive()) {
      return declareObjectField(javaType, "h");
    }
    String name = "v" + nextNameSuffix++;
    String zero = javaType == boolean.class ? "false" : javaType == long.class ? "0L" : "0.0";
    body.appendLine(javaType.getName() + " " + name + " = " + zero + ";");
    return name;
  }

  private static String generateAssignment(DataType type, String resultVariable, String value) {
    return Kernel.javaType(type).isPrimitive()
        ? resultVariable + " = " + value + ";"
        : resultVariable + ".set(" + value + ");";
  }

  private GeneratedValue generateCall(
      Kernel kernel,
      List<GeneratedValue> arguments,
      List<DataType> types,
      DataType result,
      MethodBody body) {
    String resultVariable = declareResultVariable(result, body);
    List<String> nulls = new ArrayList<>();
    for (GeneratedValue argument : arguments) {
      if (argument.mayBeNull() && !kernel.nullAware()) {
        nulls.add(argument.isNull());
      }
    }
    boolean mayBeNull = !nulls.isEmpty() || kernel.canReturnNull();
    String isNull = mayBeNull ? "n" + nextNameSuffix++ : "false";
    if (mayBeNull) {
      String anyIsNull = nulls.isEmpty() ? "false" : String.join(" | ", nulls);
      body.appendLine("boolean " + isNull + " = " + anyIsNull + ";");
    }
    if (!nulls.isEmpty()) {
      body.appendLine("if (!" + isNull + ") {");
    }
    String parameters =
        generateArgumentList(kernel, arguments, types, result, resultVariable, body);
    String invocation =
        kernel.method().getDeclaringClass().getCanonicalName()
            + "."
            + kernel.method().getName()
            + "("
            + parameters
            + ");";
    boolean returnsValue = kernel.method().getReturnType() != void.class;
    body.appendLine(returnsValue ? resultVariable + " = " + invocation : invocation);
    body.code.append(codeToCopyCallResult);
    codeToCopyCallResult = "";
    if (kernel.canReturnNull()) {
      body.appendLine(isNull + " = nf.isNull;");
    }
    if (!nulls.isEmpty()) {
      body.appendLine("}");
    }
    return new GeneratedValue(isNull, resultVariable);
  }

  /**
   * Holds the code to emit after the current function call. Some functions write their result into
   * a temporary object; this code copies the result to the node's result variable. {@link
   * #generateArgumentList} sets this field.
   */
  private String codeToCopyCallResult = "";

  private String generateArgumentList(
      Kernel kernel,
      List<GeneratedValue> arguments,
      List<DataType> types,
      DataType result,
      String resultVariable,
      MethodBody body) {
    Class<?>[] parameterTypes = kernel.method().getParameterTypes();
    List<String> list = new ArrayList<>();
    int argument = 0;
    int constant = 0;
    for (int i = 0; i < parameterTypes.length; i++) {
      Class<?> type = parameterTypes[i];
      switch (kernel.parameterRoles().get(i)) {
        case ARGUMENT -> {
          if (kernel.variadic()) {
            list.add(generateArgumentArray(type.getComponentType(), arguments, types, body));
          } else {
            list.add(generateArgument(type, arguments.get(argument), types.get(argument), body));
            argument++;
          }
        }
        case ARGUMENT_IS_NULL ->
            list.add(
                kernel.variadic()
                    ? generateNullFlagArray(arguments, body)
                    : arguments.get(argument - 1).isNull());
        case CONSTANT -> list.add(String.valueOf(kernel.constants().get(constant++)));
        case CONTEXT -> list.add("context");
        case STATE -> list.add(declareObjectField(type, "s"));
        case RESULT -> list.add(generateResultArgument(type, result, resultVariable, body));
        case NULL_FLAG -> {
          body.appendLine("nf.isNull = false;");
          list.add("nf");
        }
      }
    }
    return String.join(", ", list);
  }

  private String generateArgument(
      Class<?> parameter, GeneratedValue value, DataType type, MethodBody body) {
    if (parameter == Int128.class && Kernel.javaType(type) == long.class) {
      String wide = declareObjectField(Int128.class, "w");
      body.appendLine(wide + ".set(" + value.value() + ");");
      return wide;
    }
    return value.value();
  }

  private String generateArgumentArray(
      Class<?> component, List<GeneratedValue> arguments, List<DataType> types, MethodBody body) {
    String name = declareArray(component, arguments.size());
    for (int k = 0; k < arguments.size(); k++) {
      String value = generateArgument(component, arguments.get(k), types.get(k), body);
      body.appendLine(name + "[" + k + "] = " + value + ";");
    }
    return name;
  }

  private String generateNullFlagArray(List<GeneratedValue> arguments, MethodBody body) {
    String name = declareArray(boolean.class, arguments.size());
    for (int k = 0; k < arguments.size(); k++) {
      body.appendLine(name + "[" + k + "] = " + arguments.get(k).isNull() + ";");
    }
    return name;
  }

  private String declareArray(Class<?> component, int length) {
    String name = "y" + nextNameSuffix++;
    String typeName = component.getCanonicalName();
    fieldDeclarations.append("private final ").append(typeName).append("[] ").append(name);
    fieldDeclarations.append(" = new ").append(typeName).append('[').append(length).append("];\n");
    return name;
  }

  /**
   * Returns the name of the object to which a called function writes its result. This object is the
   * result variable itself, or a temporary object if the function needs another type.
   */
  private String generateResultArgument(
      Class<?> parameter, DataType result, String resultVariable, MethodBody body) {
    Class<?> javaType = Kernel.javaType(result);
    if (parameter == javaType) {
      return resultVariable;
    }
    if (parameter == Int128.class) {
      String wide = declareObjectField(Int128.class, "w");
      codeToCopyCallResult = resultVariable + " = " + wide + ".low;\n";
      return wide;
    }
    String builder = declareObjectField(parameter, "b");
    body.appendLine(builder + ".reset();");
    codeToCopyCallResult =
        resultVariable + ".set(" + builder + ".array(), 0, " + builder + ".size());\n";
    return builder;
  }

  private GeneratedValue generateSpecialForm(Special node, MethodBody body, boolean isLargeParent) {
    List<Expression> arguments = node.arguments();
    return switch (node.form()) {
      case AND -> generateAndOr(arguments, body, isLargeParent, false);
      case OR -> generateAndOr(arguments, body, isLargeParent, true);
      case NOT -> {
        GeneratedValue input = generateChild(arguments.get(0), body, isLargeParent);
        yield new GeneratedValue(input.isNull(), "(!" + input.value() + ")");
      }
      case IS_NULL ->
          new GeneratedValue(
              "false", generateChild(arguments.get(0), body, isLargeParent).isNull());
      case IS_NOT_NULL ->
          new GeneratedValue(
              "false", "(!" + generateChild(arguments.get(0), body, isLargeParent).isNull() + ")");
      case CASE -> generateCase(node, body, isLargeParent);
      case COALESCE -> generateCoalesce(node, body, isLargeParent);
      case IN -> generateIn(node, body, isLargeParent);
    };
  }

  /**
   * Generates AND or OR. The code short-circuits: it skips the remaining arguments as soon as one
   * argument equals {@code decidingValue}, which is false for AND and true for OR.
   */
  private GeneratedValue generateAndOr(
      List<Expression> arguments, MethodBody body, boolean isLargeParent, boolean decidingValue) {
    String decided = "d" + nextNameSuffix++;
    String sawNull = "n" + nextNameSuffix++;
    body.appendLine("boolean " + decided + " = false;");
    body.appendLine("boolean " + sawNull + " = false;");
    boolean mayBeNull = false;
    for (int i = 0; i < arguments.size(); i++) {
      if (i > 0) {
        body.openBlock("if (!" + decided + ")");
      }
      GeneratedValue value = generateChild(arguments.get(i), body, isLargeParent);
      String test = decidingValue ? value.value() : "!" + value.value();
      if (value.mayBeNull()) {
        mayBeNull = true;
        body.appendLine("if (" + value.isNull() + ") {");
        body.appendLine(sawNull + " = true;");
        body.appendLine("} else if (" + test + ") {");
      } else {
        body.appendLine("if (" + test + ") {");
      }
      body.appendLine(decided + " = true;");
      body.appendLine("}");
      if (i > 0) {
        body.closeBlock();
      }
    }
    if (!mayBeNull) {
      return new GeneratedValue("false", decidingValue ? decided : "(!" + decided + ")");
    }
    body.appendLine("if (" + decided + ") {\n" + sawNull + " = false;\n}");
    return new GeneratedValue(sawNull, decidingValue ? decided : "(!" + decided + ")");
  }

  private GeneratedValue generateCase(Special node, MethodBody body, boolean isLargeParent) {
    String resultVariable = declareResultVariable(node.type(), body);
    String isNull = "n" + nextNameSuffix++;
    body.appendLine("boolean " + isNull + " = false;");
    List<Expression> arguments = node.arguments();
    for (int i = 0; i + 1 < arguments.size(); i += 2) {
      GeneratedValue condition = generateChild(arguments.get(i), body, isLargeParent);
      String test =
          condition.mayBeNull()
              ? "!" + condition.isNull() + " && " + condition.value()
              : condition.value();
      body.openBlock("if (" + test + ")");
      generateBranchAssignment(
          node.type(), arguments.get(i + 1), body, isLargeParent, resultVariable, isNull);
      body.closeBlock();
      body.openBlock("else");
    }
    generateBranchAssignment(
        node.type(),
        arguments.get(arguments.size() - 1),
        body,
        isLargeParent,
        resultVariable,
        isNull);
    for (int i = 0; i + 1 < arguments.size(); i += 2) {
      body.closeBlock();
    }
    return new GeneratedValue(isNull, resultVariable);
  }

  private void generateBranchAssignment(
      DataType type,
      Expression value,
      MethodBody body,
      boolean isLargeParent,
      String resultVariable,
      String isNull) {
    GeneratedValue result = generateChild(value, body, isLargeParent);
    body.appendLine(isNull + " = " + result.isNull() + ";");
    body.appendLine(generateAssignment(type, resultVariable, result.value()));
  }

  private GeneratedValue generateCoalesce(Special node, MethodBody body, boolean isLargeParent) {
    String resultVariable = declareResultVariable(node.type(), body);
    String isNull = "n" + nextNameSuffix++;
    body.appendLine("boolean " + isNull + ";");
    generateBranchAssignment(
        node.type(), node.arguments().get(0), body, isLargeParent, resultVariable, isNull);
    for (Expression argument : node.arguments().subList(1, node.arguments().size())) {
      body.openBlock("if (" + isNull + ")");
      generateBranchAssignment(node.type(), argument, body, isLargeParent, resultVariable, isNull);
      body.closeBlock();
    }
    return new GeneratedValue(isNull, resultVariable);
  }

  private GeneratedValue generateIn(Special node, MethodBody body, boolean isLargeParent) {
    List<Literal> literals = new ArrayList<>();
    boolean hasNull = false;
    for (Expression candidate : node.arguments().subList(1, node.arguments().size())) {
      Literal literal = (Literal) candidate;
      if (literal.value() == null) {
        hasNull = true;
      } else {
        literals.add(literal);
      }
    }
    GeneratedValue value = generateChild(node.arguments().get(0), body, isLargeParent);
    String set = declareConstant(LiteralSet.class, new LiteralSet(literals));
    String found = declareResultVariable(DataType.BOOLEAN, body);
    String contains = found + " = " + set + ".contains(" + value.value() + ");";
    body.appendLine(
        value.mayBeNull() ? "if (!" + value.isNull() + ") {\n" + contains + "\n}" : contains);
    String isNull = value.isNull();
    if (hasNull) {
      isNull = "n" + nextNameSuffix++;
      body.appendLine("boolean " + isNull + " = !" + found + ";");
    }
    return new GeneratedValue(isNull, found);
  }
}
