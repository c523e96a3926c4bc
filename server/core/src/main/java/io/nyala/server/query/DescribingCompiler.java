package io.nyala.server.query;

import io.nyala.planner.context.ParameterTypes;
import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.ExecutionListener;
import io.nyala.server.statement.SessionWrapper;
import io.nyala.server.statement.StatementSession;
import java.util.Optional;

/**
 * Compiles a statement only to check it and to find the schema of its result. The statement that
 * this compiler returns does nothing.
 *
 * @param parameterTypes receives the types of the parameters, if the text has markers for them
 */
public record DescribingCompiler(SqlCompiler compiler, Optional<ParameterTypes> parameterTypes)
    implements SqlCompiler {
  private record SessionWithParameters(
      StatementSession session, Optional<ParameterTypes> parameterTypes)
      implements SessionWrapper {}

  @Override
  public CompiledStatement compile(
      StatementSession session, String queryId, String text, ExecutionListener listener) {
    CompiledStatement compiled =
        compiler.compile(
            new SessionWithParameters(session, parameterTypes), queryId, text, listener);
    compiled.discard();
    return new CompiledStatement.Rehearsed(compiled.schema(), () -> {});
  }
}
