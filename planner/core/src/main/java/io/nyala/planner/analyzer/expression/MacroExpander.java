package io.nyala.planner.analyzer.expression;

import io.nyala.planner.analyzer.scope.AnalysisContext;
import io.nyala.planner.analyzer.scope.Scope;
import io.nyala.planner.analyzer.scope.SemanticErrors;
import io.nyala.planner.authorization.AuthorizationMode;
import io.nyala.planner.parser.Location;
import io.nyala.planner.parser.Macro;
import io.nyala.planner.parser.SqlExpression;
import io.nyala.semantics.type.TypeCoercion;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.type.DataType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.calcite.rel.logical.LogicalValues;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUtil;

/**
 * Replaces calls of macros by their bodies. A macro is a named expression that a session defines
 * with CREATE TEMPORARY MACRO.
 */
public final class MacroExpander {
  private static final int MAX_BODY_CHARACTERS = 10_000;
  private static final int MAX_PARAMETERS = 100;

  private final AnalysisContext analysisContext;

  /** The macros that are currently being expanded. Used to detect recursion. */
  private final Set<String> enclosingMacros;

  public MacroExpander(AnalysisContext analysisContext) {
    this(analysisContext, Set.of());
  }

  private MacroExpander(AnalysisContext analysisContext, Set<String> enclosingMacros) {
    this.analysisContext = analysisContext;
    this.enclosingMacros = enclosingMacros;
  }

  /**
   * Returns the macro with the name of the called function, if there is one. Views, row filters and
   * column masks cannot refer to macros. Otherwise the querying user could define a macro that
   * changes the meaning of a view, filter or mask.
   */
  Optional<Macro> findCalledMacro(SqlExpression.Call call) {
    // In its own body, the name of a macro means the built-in function that the macro replaces.
    if (analysisContext.authorizationMode() != AuthorizationMode.USER
        || (enclosingMacros.contains(call.name())
            && analysisContext.functions().find(call.name()).isPresent())) {
      return Optional.empty();
    }
    Optional<Macro> macro = analysisContext.plannerContext().userFunctions().findMacro(call.name());
    if (macro.isPresent() && analysisContext.isViewDefinition()) {
      throw SemanticErrors.at(
          ErrorCode.SEMANTIC_ERROR,
          call.location(),
          "A view cannot use the temporary macro '"
              + call.name()
              + "'. Write the macro's expression directly in the view's query");
    }
    return macro;
  }

  /** Returns the macro's body, with the call's arguments in place of the parameters. */
  RexNode expand(Macro macro, SqlExpression.Call call, List<RexNode> arguments, CallBuilder calls) {
    List<Macro.Parameter> parameters = macro.parameters();
    if (call.star() || call.distinct() || arguments.size() != parameters.size()) {
      throw SemanticErrors.at(
          ErrorCode.ARGUMENT_COUNT,
          call.location(),
          "Arguments length mismatch '"
              + macro.name()
              + "': The macro "
              + macro.name()
              + " accepts exactly "
              + parameters.size()
              + " arguments.");
    }
    if (enclosingMacros.contains(macro.name())) {
      throw SemanticErrors.at(
          ErrorCode.SEMANTIC_ERROR,
          call.location(),
          "The macro '"
              + macro.name()
              + "' calls itself. Macros cannot be recursive; change its name or its body");
    }
    arguments.forEach(analysisContext::countMacroNodes);
    Map<String, SelectListAliases.AliasedExpression> values = new HashMap<>();
    for (int i = 0; i < parameters.size(); i++) {
      DataType from = CallBuilder.typeOf(arguments.get(i));
      DataType to = parameters.get(i).type();
      if (!TypeCoercion.isCastable(from, to)) {
        throw SemanticErrors.at(
            ErrorCode.ARGUMENT_TYPE,
            call.location(),
            "Wrong arguments '"
                + macro.name()
                + "': this macro's parameter "
                + parameters.get(i).name()
                + " has type "
                + to.hiveName()
                + ", but the argument has type "
                + from.hiveName());
      }
      // Each parameter becomes an alias for its argument. An alias can list the table columns that
      // it reads, so that the user's privileges on them are checked. Here that list is empty,
      // because the caller recorded the argument's columns when it analysed the argument.
      values.put(
          parameters.get(i).name(),
          new SelectListAliases.AliasedExpression(calls.convert(arguments.get(i), to), Set.of()));
    }
    RexNode value = analyzeBody(macro, values);
    analysisContext.countMacroNodes(value);
    return value;
  }

  private RexNode analyzeBody(
      Macro macro, Map<String, SelectListAliases.AliasedExpression> values) {
    Set<String> macrosInExpansion = new HashSet<>(enclosingMacros);
    macrosInExpansion.add(macro.name());
    Scope emptyScope =
        new Scope(LogicalValues.createOneRow(analysisContext.cluster()), List.of(), null);
    return new ExpressionAnalyzer(analysisContext, emptyScope)
        .withMacroExpander(new MacroExpander(analysisContext, macrosInExpansion))
        .withAliases(new SelectListAliases(values, SelectListAliases.Precedence.ALIASES_FIRST))
        .analyze(macro.body());
  }

  /**
   * Checks the definition of a new macro.
   *
   * @throws io.nyala.spi.error.NyalaException if the macro's body refers to anything but its
   *     parameters
   */
  public void validate(Macro macro) {
    Location bodyLocation = macro.body().location();
    if (bodyLocation.end() - bodyLocation.start() > MAX_BODY_CHARACTERS
        || macro.parameters().size() > MAX_PARAMETERS) {
      throw SemanticErrors.withoutLocation(
          ErrorCode.STATEMENT_TOO_LARGE,
          "The macro is too large. A macro can have a body of at most "
              + MAX_BODY_CHARACTERS
              + " characters and at most "
              + MAX_PARAMETERS
              + " parameters. Split it into smaller macros");
    }
    List<String> names = macro.parameters().stream().map(Macro.Parameter::name).toList();
    if (new HashSet<>(names).size() < names.size()) {
      throw SemanticErrors.withoutLocation(
          ErrorCode.SEMANTIC_ERROR, "At least one parameter name was used more than once " + names);
    }
    CallBuilder calls = new CallBuilder(analysisContext);
    List<RexNode> arguments = new ArrayList<>();
    macro
        .parameters()
        .forEach(
            parameter ->
                arguments.add(analysisContext.rexBuilder().literal(null, parameter.type())));
    SqlExpression.Call call =
        new SqlExpression.Call(Location.NONE, macro.name(), false, false, List.of());
    if (RexUtil.SubQueryFinder.find(expand(macro, call, arguments, calls)) != null) {
      throw SemanticErrors.withoutLocation(
          ErrorCode.NOT_SUPPORTED, "Not supported: a subquery in the macro '" + macro.name() + "'");
    }
  }
}
