package io.nyala.planner.analyzer.expression;

import io.nyala.planner.analyzer.scope.AnalysisContext;
import io.nyala.planner.authorization.AuthorizationMode;
import io.nyala.planner.parser.SqlExpression;
import io.nyala.spi.expression.Expression.Literal;
import io.nyala.spi.security.UserIdentity;
import io.nyala.spi.type.DataType;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;

/**
 * Evaluates functions whose value comes from the session, such as {@code current_user()}. The calls
 * become literals, so that executors do not need any session state.
 */
final class SessionFunctions {
  private SessionFunctions() {}

  /**
   * Returns the value of a call; empty if the function is not a session function.
   *
   * @param context tells where the call is written: in the statement itself, in a view, or in a row
   *     filter or mask. If user A has logged in and impersonates user B, {@code logged_in_user()}
   *     normally returns A. Inside a view, row filter or mask it returns B
   */
  static Optional<Literal> evaluate(SqlExpression.Call call, AnalysisContext context) {
    if (!call.arguments().isEmpty()) {
      return Optional.empty();
    }
    return call.name().equals("pid")
        ? Optional.of(new Literal(DataType.INT, ProcessHandle.current().pid()))
        : text(call, context).map(value -> new Literal(DataType.STRING, value));
  }

  private static String hostName() {
    try {
      return InetAddress.getLocalHost().getHostName();
    } catch (UnknownHostException e) {
      return InetAddress.getLoopbackAddress().getHostName();
    }
  }

  private static Optional<String> text(SqlExpression.Call call, AnalysisContext context) {
    UserIdentity identity = context.plannerContext().accessContext().identity();
    return switch (call.name()) {
      case "current_database", "current_schema" ->
          Optional.of(
              context.isUnderPolicy()
                  ? context.defaultDatabase()
                  : context.plannerContext().currentDatabase());
      case "current_user" -> Optional.of(identity.user());
      case "logged_in_user" ->
          Optional.of(
              context.authorizationMode() == AuthorizationMode.USER
                  ? identity.realUser()
                  : identity.user());
      case "coordinator" -> Optional.of(hostName());
      case "current_catalog" -> Optional.of("hive");
      case "version", "buildversion" -> Optional.of("4.0.1 (Nyala)");
      default -> Optional.empty();
    };
  }
}
