package io.nyala.server.lineage;

import io.nyala.planner.lineage.StatementLineage;
import io.nyala.spi.error.ErrorCode;
import java.util.List;
import java.util.Optional;

/**
 * The data of one lineage event, taken at the start or the end of a statement. "Run" is
 * OpenLineage's term for one execution of a statement.
 *
 * @param text the SQL text, redacted as {@code nyala.audit.statements} specifies; possibly empty
 * @param parts the lineage of each query or write of the statement; at least one
 * @param endedAtMillis 0 at the start of the statement
 * @param error the error code of a failed statement. The error message is not published, because it
 *     can quote values
 */
record LineageRun(
    String queryId,
    String user,
    String database,
    String text,
    List<StatementLineage> parts,
    long startedAtMillis,
    long endedAtMillis,
    Optional<ErrorCode> error) {
  LineageRun {
    parts = List.copyOf(parts);
  }

  boolean hasEnded() {
    return endedAtMillis != 0;
  }

  boolean hasSucceeded() {
    return hasEnded() && error.isEmpty();
  }
}
