package io.nyala.planner.analyzer.expression;

import io.nyala.planner.authorization.AuthorizationMode;
import io.nyala.planner.context.PlannerContext;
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
   * @param mode tells where the call is written: in the statement itself, in a view, or in a row
   *     filter or mask. The mode matters only for {@code logged_in_user()}. If user A has logged in
   *     and impersonates user B, {@code logged_in_user()} normally returns A. Inside a view, row
   *     filter or mask it returns B
   */
  static Optional<Literal> evaluate(
      SqlExpression.Call call, PlannerContext context, AuthorizationMode mode) {
    if (!call.arguments().isEmpty()) {
      return Optional.empty();
    }
    return call.name().equals("pid")
        ? Optional.of(new Literal(DataType.INT, ProcessHandle.current().pid()))
        : text(call, context, mode).map(value -> new Literal(DataType.STRING, value));
  }

  private static String hostName() {
    try {
      return InetAddress.getLocalHost().getHostName();
    } catch (UnknownHostException e) {
      return InetAddress.getLoopbackAddress().getHostName();
    }
  }

  private static Optional<String> text(
      SqlExpression.Call call, PlannerContext context, AuthorizationMode mode) {
    UserIdentity identity = context.accessContext().identity();
    return switch (call.name()) {
      case "current_database", "current_schema" -> Optional.of(context.currentDatabase());
      case "current_user" -> Optional.of(identity.user());
      case "logged_in_user" ->
          Optional.of(mode == AuthorizationMode.USER ? identity.realUser() : identity.user());
      case "coordinator" -> Optional.of(hostName());
      case "current_catalog" -> Optional.of("hive");
      case "version", "buildversion" -> Optional.of("4.0.1 (Nyala)");
      default -> Optional.empty();
    };
  }
}
