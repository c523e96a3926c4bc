package io.nyala.planner.analyzer.expression;

import io.nyala.planner.parser.SqlExpression;
import io.nyala.planner.parser.SqlExpression.Call;
import io.nyala.planner.parser.SqlExpression.StringLiteral;
import io.nyala.spi.type.DataType;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Replaces the calls of {@code reflect} whose results do not follow from their arguments. The
 * optimizer knows that about the built-in functions that replace them.
 */
final class ReflectCalls {
  private static final Set<String> NAMES = Set.of("reflect", "java_method");

  private ReflectCalls() {}

  static Optional<SqlExpression> replace(Call call) {
    if (!NAMES.contains(call.name())
        || call.arguments().size() != 2
        || !(call.arguments().get(0) instanceof StringLiteral owner)
        || !(call.arguments().get(1) instanceof StringLiteral method)) {
      return Optional.empty();
    }
    return Optional.ofNullable(
        switch (owner.value() + "#" + method.value()) {
          case "java.util.UUID#randomUUID" -> call(call, "uuid");
          case "java.lang.Math#random" -> text(call(call, "rand"));
          case "java.lang.System#currentTimeMillis" ->
              call(
                  call,
                  "concat",
                  text(call(call, "unix_timestamp")),
                  call(
                      call,
                      "date_format",
                      call(call, "current_timestamp"),
                      new StringLiteral(call.location(), "SSS")));
          default -> null;
        });
  }

  private static SqlExpression text(SqlExpression value) {
    return new SqlExpression.Cast(value.location(), value, DataType.STRING);
  }

  private static Call call(Call original, String name, SqlExpression... arguments) {
    return new Call(original.location(), name, false, false, List.of(arguments));
  }
}
