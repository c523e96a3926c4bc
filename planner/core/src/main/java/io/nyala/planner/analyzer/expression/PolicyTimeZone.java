package io.nyala.planner.analyzer.expression;

import io.nyala.planner.analyzer.scope.AnalysisContext;
import io.nyala.planner.analyzer.scope.SemanticErrors;
import io.nyala.planner.authorization.AuthorizationMode;
import io.nyala.planner.context.TextSettings;
import io.nyala.planner.parser.Location;
import io.nyala.semantics.cast.CastRules;
import io.nyala.semantics.kernel.date.DateFormat;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.type.DataType;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;

/**
 * Keeps the time zone of a session out of row filters and masks. A user could otherwise shift the
 * times in a policy by up to 18 hours, and see rows that it hides.
 *
 * @param zone the site's time zone, which differs from the session's
 */
record PolicyTimeZone(ZoneId zone, CallBuilder calls) {
  private static final String DEFAULT_PATTERN = "uuuu-MM-dd HH:mm:ss";

  /** Returns empty outside policies, and if the session's zone may apply to them. */
  static Optional<PolicyTimeZone> of(AnalysisContext context, CallBuilder calls) {
    if (context.authorizationMode() != AuthorizationMode.POLICY) {
      return Optional.empty();
    }
    return TextSettings.zoneOfPolicies(context.plannerContext())
        .filter(zone -> !zone.equals(context.plannerContext().constants().zone()))
        .map(zone -> new PolicyTimeZone(zone, calls));
  }

  /**
   * Returns the arguments with which a function uses the site's zone; empty if the call has no use
   * for a zone.
   *
   * @param arguments the arguments, converted to the types of the parameters
   */
  Optional<List<RexNode>> withZone(String function, List<RexNode> arguments) {
    if (!DateFormatterArgument.DATE_PATTERN_FUNCTIONS.contains(function)
        || arguments.isEmpty()
        || CallBuilder.typeOf(arguments.get(0)).equals(DataType.TIMESTAMPLOCALTZ)) {
      return Optional.empty();
    }
    RexNode value = arguments.get(0);
    RexNode pattern = arguments.size() > 1 ? arguments.get(1) : text(DEFAULT_PATTERN);
    String style = arguments.size() > 2 ? RexLiteral.stringValue(arguments.get(2)) : "smart";
    if (function.endsWith("unix_timestamp")
        && (arguments.size() == 1 || CallBuilder.typeOf(value).equals(DataType.TIMESTAMP))) {
      // Only the overload that parses a text has a style.
      value = calls.convert(calls.convert(value, DataType.TIMESTAMP), DataType.STRING);
      pattern = text(DEFAULT_PATTERN);
      value =
          calls.call(
              "substr",
              List.of(
                  value,
                  calls.literal(1L, DataType.INT),
                  calls.literal((long) DEFAULT_PATTERN.length(), DataType.INT)),
              Location.NONE);
    }
    return Optional.of(List.of(value, pattern, text(DateFormat.styleInZone(style, zone))));
  }

  /** Refuses a cast that would use the session's zone. */
  void checkCast(DataType from, DataType to) {
    if (CastRules.dependsOnTimeZone(from, to)) {
      throw SemanticErrors.withoutLocation(
          ErrorCode.NOT_SUPPORTED,
          "A row filter or mask can convert a TIMESTAMP WITH LOCAL TIME ZONE only in sessions with the site's time zone, "
              + zone
              + ". Use literals that name their zone");
    }
  }

  private RexNode text(String value) {
    return calls.literal(value, DataType.STRING);
  }
}
