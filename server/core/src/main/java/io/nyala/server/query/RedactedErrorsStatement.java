package io.nyala.server.query;

import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.ResultConsumer;
import io.nyala.server.statement.ResultSchema;
import io.nyala.server.statement.ResumeProperties;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.session.CancellationToken;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Wraps a statement and redacts the errors that occur while it runs, so that the errors do not
 * reveal what views and policies hide from the user.
 *
 * @param redact converts an error into the one that the user sees
 */
record RedactedErrorsStatement(CompiledStatement statement, UnaryOperator<NyalaException> redact)
    implements CompiledStatement {
  @Override
  public Optional<ResultSchema> schema() {
    return statement.schema();
  }

  @Override
  public long run(ResultConsumer consumer, CancellationToken cancellation) {
    try {
      return statement.run(consumer, cancellation);
    } catch (NyalaException e) {
      throw redact.apply(e);
    }
  }

  @Override
  public boolean mayRunAgain() {
    return statement.mayRunAgain();
  }

  @Override
  public Optional<ResumeProperties> resumeProperties() {
    return statement.resumeProperties();
  }

  @Override
  public Runnable privilegeCheck() {
    return statement.privilegeCheck();
  }
}
