package io.nyala.server.ddl.task;

import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.StatementScope;
import io.nyala.spi.catalog.TableSnapshot;

/**
 * Rewrites the data files of Iceberg tables. That needs a query, so the query package implements
 * it.
 */
@FunctionalInterface
public interface FileRewrites {
  /** Compiles the rewrite. Also requires SELECT on all columns, without a row filter or mask. */
  CompiledStatement compile(StatementScope scope, TableSnapshot table);
}
