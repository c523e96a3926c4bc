package io.nyala.server.statement;

import io.nyala.spi.catalog.TableSnapshot;

/**
 * Compiles a statement about one table that runs a query, and so needs the statement's whole scope.
 *
 * @param <S> the statement, or the change of an ALTER TABLE
 */
@FunctionalInterface
public interface ScopedTableHandler<S> {
  /**
   * @param table the table that the statement names; the entry's rights on it are already checked
   */
  CompiledStatement compile(StatementScope scope, TableSnapshot table, S statement);
}
