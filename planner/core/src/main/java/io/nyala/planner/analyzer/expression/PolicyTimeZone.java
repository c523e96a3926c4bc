package io.nyala.planner.analyzer.expression;

import io.nyala.planner.analyzer.scope.AnalysisContext;
import io.nyala.planner.authorization.AuthorizationMode;
import io.nyala.planner.logical.NyalaFunction;
import io.nyala.planner.parser.Location;
import io.nyala.semantics.cast.CastRules;
import io.nyala.semantics.function.ResolvedFunction;
import io.nyala.semantics.kernel.date.DateFormat;
import io.nyala.spi.catalog.Column;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.source.ScanSpec;
import io.nyala.spi.type.DataType;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;

/**
 * Keeps the time zone of a session out of row filters and masks, and out of the views and scans
 * that they read. A user could otherwise shift the times in a policy by up to 18 hours, and see
 * rows that it hides. Each use of the session's zone is replaced by the site's zone, or refused. In
 * the text of a view of Spark, the stored zone can take the place of the site's.
 */
public record PolicyTimeZone(AnalysisContext context, CallBuilder calls) {
  private static final String DEFAULT_PATTERN = "uuuu-MM-dd HH:mm:ss";

  /** Returns empty if the text is computed in the session's zone. */
  static Optional<PolicyTimeZone> of(AnalysisContext context, CallBuilder calls) {
    return differsFromSession(context)
        ? Optional.of(new PolicyTimeZone(context, calls))
        : Optional.empty();
  }

  private static boolean differsFromSession(AnalysisContext context) {
    return !context.zone().equals(context.plannerContext().constants().zone());
  }

  /**
   * Returns the table for a scan, with the zone for instants that are stored without one.
   *
   * @param readByPolicy the columns that the table's own row filter and masks read
   */
  public static TableSnapshot forScan(
      AnalysisContext context, TableSnapshot table, Set<String> readByPolicy) {
    // Another server can return an instant for a column that is declared with another type.
    List<String> instants =
        table.columns().stream()
            .filter(column -> hasInstant(column.type()) || table.remoteKind().isPresent())
            .map(Column::name)
            .toList();
    AnalysisContext reader =
        instants.stream().anyMatch(readByPolicy::contains) ? context.underPolicy() : context;
    boolean needsZone = !instants.isEmpty() && differsFromSession(reader);
    if (!needsZone && !table.parameters().containsKey(ScanSpec.ZONE_PARAMETER)) {
      return table;
    }
    Map<String, String> parameters = new HashMap<>(table.parameters());
    parameters.put(ScanSpec.ZONE_PARAMETER, reader.zone().getId());
    return table.withProperties(table.storage(), parameters);
  }

  /** Refuses to pass instants to a Java class, which would get them in the session's zone. */
  static void checkUserFunction(AnalysisContext context, List<RexNode> arguments) {
    if (differsFromSession(context) && hasInstant(arguments)) {
      throw refusal(context);
    }
  }

  /** Returns a cast in the site's zone; empty if the cast has no use for a zone. */
  Optional<RexNode> cast(RexNode value, DataType to) {
    DataType from = CallBuilder.typeOf(value);
    if (!CastRules.dependsOnTimeZone(from, to)) {
      return Optional.empty();
    }
    if (to.isNested()) {
      throw refusal(context);
    }
    RexNode zone = text(useZone().getId());
    if (to.equals(DataType.TIMESTAMPLOCALTZ)) {
      DataType local = from.isCharacter() ? DataType.STRING : DataType.TIMESTAMP;
      return Optional.of(build("$$instant", calls.convert(value, local), zone));
    }
    boolean isTime = to.equals(DataType.TIMESTAMP) || to.equals(DataType.DATE);
    return Optional.of(
        calls.convert(build(isTime ? "$$local_time" : "$$local_text", value, zone), to));
  }

  /**
   * Returns a call in the site's zone; empty if the call has no use for a zone.
   *
   * @param arguments the arguments, converted to the types of the parameters
   */
  Optional<RexNode> call(ResolvedFunction function, List<RexNode> arguments) {
    String name = function.name();
    if (name.equals("current_date") || name.equals("current_timestamp")) {
      RexNode now = build("$$instant", build("utc_timestamp"), text("UTC"));
      return cast(now, function.returnType());
    }
    if (hasInstant(arguments)) {
      return replaceInnerCast(function, arguments);
    }
    if (!DateFormatterArgument.DATE_PATTERN_FUNCTIONS.contains(name) || arguments.isEmpty()) {
      return Optional.empty();
    }
    RexNode value = arguments.get(0);
    if (name.endsWith("unix_timestamp")
        && (arguments.size() == 1 || CallBuilder.typeOf(value).equals(DataType.TIMESTAMP))) {
      // Only the overload with a pattern for a text has a style.
      RexNode local =
          CallBuilder.typeOf(value).isCharacter() ? build("$$parse_time", value) : value;
      return Optional.of(build(name, calls.convert(local, DataType.TIMESTAMPLOCALTZ)));
    }
    RexNode pattern = arguments.size() > 1 ? arguments.get(1) : text(DEFAULT_PATTERN);
    String style = arguments.size() > 2 ? RexLiteral.stringValue(arguments.get(2)) : "smart";
    return Optional.of(build(name, value, pattern, text(DateFormat.styleInZone(style, useZone()))));
  }

  /** Handles functions that cast their arguments themselves, such as {@code date} and printf. */
  private Optional<RexNode> replaceInnerCast(ResolvedFunction function, List<RexNode> arguments) {
    Expression call =
        function.createCall(arguments.stream().map(CallBuilder::describeArgument).toList());
    if (!castsInZone(call)) {
      return Optional.empty();
    }
    if (call instanceof Expression.Cast && arguments.size() == 1) {
      return cast(arguments.get(0), call.type());
    }
    throw refusal(context);
  }

  private static boolean castsInZone(Expression expression) {
    return (expression instanceof Expression.Cast cast
            && CastRules.dependsOnTimeZone(cast.input().type(), cast.type()))
        || expression.children().stream().anyMatch(PolicyTimeZone::castsInZone);
  }

  private static boolean hasInstant(List<RexNode> values) {
    return values.stream().anyMatch(value -> hasInstant(CallBuilder.typeOf(value)));
  }

  public static boolean hasInstant(DataType type) {
    return type.equals(DataType.TIMESTAMPLOCALTZ)
        || type.children().stream().anyMatch(PolicyTimeZone::hasInstant);
  }

  /** Returns the site's zone, and warns if the user may see its effect in the result of a view. */
  private ZoneId useZone() {
    if (context.authorizationMode() != AuthorizationMode.POLICY) {
      context
          .accessTracker()
          .callNotes()
          .warnings()
          .add(
              "A view that hides rows or values computes times in the time zone " + context.zone());
    }
    return context.zone();
  }

  private static NyalaException refusal(AnalysisContext context) {
    return new NyalaException(
        ErrorCode.INVALID_SETTING,
        "A row filter, mask or view that hides data can be computed only in its own time zone. Run SET hive.local.time.zone="
            + context.zone());
  }

  private RexNode build(String name, RexNode... arguments) {
    ResolvedFunction function =
        calls.resolveOverload(context.functions().get(name), List.of(arguments), Location.NONE);
    return context.rexBuilder().makeCall(new NyalaFunction(function, context.origin()), arguments);
  }

  private RexNode text(String value) {
    return calls.literal(value, DataType.STRING);
  }
}
