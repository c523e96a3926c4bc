package io.nyala.server.statement;

import io.nyala.storage.marks.WriteMarks;
import io.nyala.storage.snapshot.QuerySnapshot;

/**
 * Holds what a handler needs to compile one statement.
 *
 * @param context session, policies and catalog of the statement
 * @param snapshot the statement's view of the tables and their files
 * @param listener receives log lines, progress and profile while the statement runs
 * @param marks small named values that are stored with the target table, such as the Kafka offsets
 *     copied so far. An INSERT or LOAD DATA commits these values atomically with its rows
 */
public record StatementScope(
    StatementContext context,
    QuerySnapshot snapshot,
    ExecutionListener listener,
    WriteMarks marks) {
  public StatementScope(
      StatementContext context, QuerySnapshot snapshot, ExecutionListener listener) {
    this(context, snapshot, listener, WriteMarks.NONE);
  }

  /** Returns a copy of this scope in which an INSERT or LOAD DATA commits the given marks. */
  public StatementScope withMarks(WriteMarks newMarks) {
    return new StatementScope(context, snapshot, listener, newMarks);
  }
}
