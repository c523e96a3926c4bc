package io.nyala.server.ddl.task;

import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.StatementScope;
import io.nyala.spi.catalog.TableSnapshot;

/**
 * Rewrites the data files of Iceberg tables. A rewrite runs a query, so {@code server.query}
 * implements this interface.
 */
@FunctionalInterface
public interface FileRewrites {
  /** Compiles the rewrite. Also requires SELECT on all columns, without a row filter or mask. */
  CompiledStatement compile(StatementScope scope, TableSnapshot table);
}
