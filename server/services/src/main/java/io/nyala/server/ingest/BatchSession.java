package io.nyala.server.ingest;

import io.nyala.planner.context.PlannerContext;
import io.nyala.server.statement.SessionWrapper;
import io.nyala.server.statement.StatementSession;
import java.util.function.UnaryOperator;

/**
 * The session of an INSERT that writes rows which a client has posted over HTTP. The posted rows
 * are first stored in a file. The session lets the INSERT read the file as if it were a table.
 *
 * @param inputs adds the table for that file to the planner's catalog
 */
record BatchSession(StatementSession session, UnaryOperator<PlannerContext> inputs)
    implements SessionWrapper {
  @Override
  public PlannerContext withStatementInputTables(PlannerContext context) {
    return inputs.apply(context);
  }
}
