package io.nyala.server.query;

import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.ExecutionListener;
import io.nyala.server.statement.StatementSession;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.session.CancellationToken;
import io.nyala.storage.marks.WriteMarks;
import java.util.Map;

/**
 * Runs writes that must happen only once. Such a write commits marks atomically with its rows. A
 * mark is a small named value that is stored with the table. If the write is repeated, the mark no
 * longer has the expected value, and the repeated write fails. {@link io.nyala.storage.marks}
 * explains how to use marks. Thread-safe.
 */
public interface MarkedWrites {
  /**
   * Returns the values of a table's marks, keyed by the name of the mark. The session's user needs
   * the privilege UPDATE on the table, and no row filter or mask may apply.
   *
   * @param queryId the id under which the privilege check appears in the audit log
   */
  Map<String, String> readMarks(
      StatementSession session, String queryId, TableName table, CancellationToken cancellation);

  /**
   * Like {@link SqlCompiler#compile}, for a statement that commits marks with its rows. Running the
   * statement fails with MARK_CONFLICT if a mark does not have the expected value.
   *
   * @param text one INSERT into a single table, without IF NOT EXISTS, or one LOAD DATA
   * @throws io.nyala.spi.error.NyalaException NOT_SUPPORTED for any other statement
   */
  CompiledStatement compile(
      StatementSession session,
      String queryId,
      String text,
      ExecutionListener listener,
      WriteMarks marks);
}
