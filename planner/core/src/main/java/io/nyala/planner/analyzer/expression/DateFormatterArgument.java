package io.nyala.planner.analyzer.expression;

import io.nyala.planner.analyzer.scope.AnalysisContext;
import io.nyala.planner.analyzer.scope.SemanticErrors;
import io.nyala.planner.parser.Location;
import io.nyala.semantics.function.Arguments;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.type.DataType;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.apache.calcite.rex.RexNode;

/**
 * Passes the session's setting {@code hive.datetime.formatter} as an additional argument to the
 * functions that take a date pattern. The setting chooses whether patterns follow the rules of
 * Java's SimpleDateFormat or DateTimeFormatter.
 */
final class DateFormatterArgument {
  static final Set<String> DATE_PATTERN_FUNCTIONS =
      Set.of("date_format", "from_unixtime", "unix_timestamp", "to_unix_timestamp");
  private static final String DEFAULT_PATTERN = "yyyy-MM-dd HH:mm:ss";

  private final AnalysisContext analysisContext;

  DateFormatterArgument(AnalysisContext analysisContext) {
    this.analysisContext = analysisContext;
  }

  /**
   * Returns the additional argument: "simple" for SimpleDateFormat, or the name of a ResolverStyle
   * of DateTimeFormatter, such as "smart" or "strict".
   */
  private String formatterStyle() {
    return analysisContext
            .sqlSemanticsSetting("hive.datetime.formatter", "DATETIME")
            .equalsIgnoreCase("SIMPLE")
        ? "simple"
        : analysisContext
            .sqlSemanticsSetting("hive.datetime.formatter.resolver.style", "SMART")
            .toLowerCase(Locale.ROOT);
  }

  /**
   * Returns the call's arguments, followed by the formatter style if it is needed. The style is
   * omitted if the call uses no date pattern, or if the style is the default, "smart". If the call
   * relies on the default pattern, the style is passed only if it is "simple".
   */
  List<RexNode> withFormatterArgument(
      String function, List<RexNode> arguments, CallBuilder calls, Location location) {
    if (!DATE_PATTERN_FUNCTIONS.contains(function)) {
      return arguments;
    }
    List<DataType> types = arguments.stream().map(CallBuilder::typeOf).toList();
    try {
      Arguments.checkArgumentCount(function, types, 0, 2);
    } catch (NyalaException e) {
      throw SemanticErrors.withLocation(e, location);
    }
    boolean takesPattern =
        !arguments.isEmpty()
            && (!function.endsWith("unix_timestamp") || types.get(0).isCharacter());
    if (!takesPattern) {
      return arguments;
    }
    String formatterStyle = formatterStyle();
    boolean usesDefaultPattern = arguments.size() == 1 && !formatterStyle.equals("simple");
    if (usesDefaultPattern || formatterStyle.equals("smart")) {
      return arguments;
    }
    List<RexNode> extendedArguments = new ArrayList<>(arguments);
    if (arguments.size() == 1) {
      extendedArguments.add(calls.literal(DEFAULT_PATTERN, DataType.STRING));
    }
    extendedArguments.add(calls.literal(formatterStyle, DataType.STRING));
    return extendedArguments;
  }
}
