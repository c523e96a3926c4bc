package io.nyala.planner.analyzer.expression;

import io.nyala.planner.analyzer.scope.AnalysisContext;
import io.nyala.planner.analyzer.scope.Scope;
import io.nyala.planner.analyzer.scope.SemanticErrors;
import io.nyala.planner.logical.DistributeAndSort;
import io.nyala.planner.logical.NyalaFunction;
import io.nyala.planner.logical.RawTableScan;
import io.nyala.planner.logical.SecureScan;
import io.nyala.planner.logical.Unnest;
import io.nyala.planner.parser.Location;
import io.nyala.spi.catalog.TableCapability;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.type.DataType;
import io.nyala.spi.type.TypeKind;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoField;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Aggregate;
import org.apache.calcite.rel.core.AggregateCall;
import org.apache.calcite.rel.core.Filter;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rel.core.SetOp;
import org.apache.calcite.rel.core.Sort;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexCorrelVariable;
import org.apache.calcite.rex.RexFieldAccess;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites the constants that are compared with Iceberg's {@code uuid} and {@code time}. SQL sees
 * these types as STRING, in one spelling that sorts like the values. A constant gets that spelling,
 * so {@code '08:30:00'} becomes {@code '08:30'}.
 *
 * @param aggregates the aggregate calls that the operands can refer to
 */
record StoredTypeConstants(
    AnalysisContext context, Scope scope, @Nullable AggregateCollector aggregates) {
  private static final DateTimeFormatter TIME =
      new DateTimeFormatterBuilder()
          .appendPattern("H[:m[:s")
          .appendFraction(ChronoField.NANO_OF_SECOND, 0, 9, true)
          .toFormatter(Locale.ROOT);

  private static final Pattern UUID =
      Pattern.compile("\\{?(\\w{8})-?(\\w{4})-?(\\w{4})-?(\\w{4})-?(\\w{12})}?");

  /** Returns the operands of one comparison, BETWEEN or IN. */
  List<RexNode> normalize(List<RexNode> operands, Location location) {
    if (operands.stream().allMatch(operand -> textOf(operand).isEmpty())) {
      return operands;
    }
    return common(operands.stream().filter(it -> !(it instanceof RexLiteral)).map(this::storedType))
        .map(type -> operands.stream().map(it -> normalize(it, type, location)).toList())
        .orElse(operands);
  }

  private RexNode normalize(RexNode operand, String type, Location location) {
    return textOf(operand)
        .map(text -> type.equals("uuid") ? toUuid(text.strip()) : toTime(text.strip(), location))
        .<RexNode>map(text -> context.rexBuilder().literal(text, DataType.STRING))
        .orElse(operand);
  }

  private static Optional<String> textOf(RexNode operand) {
    return operand instanceof RexLiteral literal && CallBuilder.typeOf(literal).isCharacter()
        ? Optional.ofNullable(literal.getValueAs(String.class))
        : Optional.empty();
  }

  private static String toUuid(String text) {
    String lowerCase = text.toLowerCase(Locale.ROOT);
    Matcher uuid = UUID.matcher(lowerCase);
    return uuid.matches() ? uuid.replaceFirst("$1-$2-$3-$4-$5") : lowerCase;
  }

  private static String toTime(String text, Location location) {
    try {
      // These two texts sort before and after all times.
      return text.isEmpty() || text.startsWith("24")
          ? text
          : LocalTime.parse(text, TIME).toString();
    } catch (DateTimeParseException _) {
      throw SemanticErrors.at(
          ErrorCode.ARGUMENT_TYPE,
          location,
          "A column of Iceberg's type time cannot be compared with '%s'. Write a time such as '20:30:05.25'"
              .formatted(text));
    }
  }

  /** Returns the type that all values have. Stops at the first value without a type. */
  private static Optional<String> common(Stream<Optional<String>> types) {
    Optional<String> common = Optional.empty();
    for (var each = types.iterator(); each.hasNext(); ) {
      Optional<String> type = each.next();
      if (type.isEmpty() || (common.isPresent() && !common.equals(type))) {
        return Optional.empty();
      }
      common = type;
    }
    return common;
  }

  private Optional<String> storedType(RexNode value) {
    if (!CallBuilder.typeOf(value).equals(DataType.STRING)) {
      return Optional.empty();
    }
    if (aggregates != null
        && value instanceof RexInputRef reference
        && reference.getIndex() >= scope.rel().getRowType().getFieldCount()) {
      var call = aggregates.calls().get(aggregates.callIndexOf(reference));
      return isMinOrMax(call.function().name())
          ? storedType(call.arguments().getFirst())
          : Optional.empty();
    }
    return storedType(value, scope.rel(), "");
  }

  private static boolean isMinOrMax(String function) {
    return function.equalsIgnoreCase("min") || function.equalsIgnoreCase("max");
  }

  /**
   * Follows an expression over an input to the column of a table.
   *
   * @param part the path of the compared part within the value; empty for the whole value
   */
  private Optional<String> storedType(RexNode value, RelNode input, String part) {
    if (value instanceof RexInputRef reference) {
      return storedType(input, reference.getIndex(), part);
    }
    if (value instanceof RexFieldAccess access
        && access.getReferenceExpr() instanceof RexCorrelVariable row) {
      for (Scope outer = scope; outer != null; outer = outer.outerScope()) {
        if (outer.correlationVariables().contains(row.id)) {
          return storedType(outer.rel(), access.getField().getIndex(), part);
        }
      }
    }
    if (!(value instanceof RexCall call && call.getOperator() instanceof NyalaFunction function)) {
      return Optional.empty();
    }
    List<RexNode> operands = call.getOperands();
    return switch (function.function().name()) {
      case "." ->
          textOf(operands.get(1))
              .flatMap(field -> storedType(operands.getFirst(), input, "." + field + part));
      case "index" -> {
        boolean isMap = CallBuilder.typeOf(operands.getFirst()).kind() == TypeKind.MAP;
        yield storedType(operands.getFirst(), input, (isMap ? ".value" : ".element") + part);
      }
      default -> Optional.empty();
    };
  }

  private Optional<String> storedType(RelNode rel, int column, String part) {
    if (column >= rel.getRowType().getFieldCount()) {
      return Optional.empty();
    }
    return switch (rel) {
      case RawTableScan scan when scan.table().has(TableCapability.FILE_MANIFESTS) ->
          context
              .plannerContext()
              .catalog()
              .storedTypeOfText(scan.table(), scan.getRowType().getFieldNames().get(column) + part);
      case SecureScan scan -> storedType(scan.innerTree(), column, part);
      case Project project ->
          storedType(project.getProjects().get(column), project.getInput(), part);
      case Aggregate aggregate when column < aggregate.getGroupCount() ->
          storedType(aggregate.getInput(), aggregate.getGroupSet().nth(column), part);
      case Aggregate aggregate -> {
        AggregateCall call = aggregate.getAggCallList().get(column - aggregate.getGroupCount());
        yield isMinOrMax(call.getAggregation().getName())
            ? storedType(aggregate.getInput(), call.getArgList().getFirst(), part)
            : Optional.empty();
      }
      case Join join -> {
        int leftCount = join.getLeft().getRowType().getFieldCount();
        yield column < leftCount
            ? storedType(join.getLeft(), column, part)
            : storedType(join.getRight(), column - leftCount, part);
      }
      case Filter _, Sort _, SetOp _, DistributeAndSort _, Unnest _ ->
          common(rel.getInputs().stream().map(input -> storedType(input, column, part)));
      default -> Optional.empty();
    };
  }
}
