package io.nyala.server.query;

import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.ExecutionListener;
import io.nyala.server.statement.StatementSession;

/** Compiles SQL text into statements that are ready to run. Thread-safe. */
public interface SqlCompiler {
  /**
   * Parses, authorizes and plans a statement. Compilation changes nothing and reads no rows, but
   * may block on calls to the metastore.
   *
   * @param text one statement; a trailing semicolon is accepted
   * @throws io.nyala.spi.error.NyalaException with Hive's wording of the error, but without the
   *     prefix {@code Error while compiling statement: FAILED:}
   */
  CompiledStatement compile(
      StatementSession session, String queryId, String text, ExecutionListener listener);
}
