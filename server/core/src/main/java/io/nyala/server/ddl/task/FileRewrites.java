package io.nyala.server.ddl.task;

import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.StatementScope;
import io.nyala.spi.catalog.TableSnapshot;

/**
 * Compiles the statements that compact an Iceberg table by rewriting its data files. The
 * implementation is in the package {@code io.nyala.server.query}, because a rewrite runs as a
 * query.
 */
@FunctionalInterface
public interface FileRewrites {
  /**
   * Compiles the rewrite. Also checks that the user has SELECT on all columns, and that no row
   * filter or column mask applies to the user.
   */
  CompiledStatement compile(StatementScope scope, TableSnapshot table);
}
