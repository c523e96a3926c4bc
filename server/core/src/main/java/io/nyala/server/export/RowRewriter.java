package io.nyala.server.export;

import io.nyala.server.access.FilesAsTable;
import io.nyala.server.statement.StatementScope;
import io.nyala.server.write.OpenTarget;
import io.nyala.spi.session.CancellationToken;
import java.util.Optional;

/**
 * Writes the rows of a query to new files. EXPORT TABLE and IMPORT use this interface if they
 * cannot copy the existing files unchanged.
 */
public interface RowRewriter {
  /**
   * Analyses and authorizes a query.
   *
   * @param text a SELECT, or an INSERT … SELECT. With an INSERT, the rows are also checked against
   *     the constraints of the table that the INSERT names. In both cases the rows are only written
   *     to staging files; the caller commits them
   * @param files files that the query may read as an additional table
   */
  AnalyzedRewriteQuery analyze(StatementScope scope, String text, Optional<FilesAsTable> files);

  /** A query that has been analysed but has not run yet. {@link #fill} produces its rows. */
  @FunctionalInterface
  interface AnalyzedRewriteQuery {
    /**
     * Runs the query, and adds its rows to a target.
     *
     * @param target has the same columns as the query; the new files get its table's format
     * @param partitionCount the number of partitions that may be written; replaces the session's
     *     limits on the number of partitions
     */
    void fill(OpenTarget target, int partitionCount, CancellationToken cancellation);
  }
}
