package io.nyala.server.statement;

import io.nyala.planner.parser.Statement.PartitionKey;
import io.nyala.spi.catalog.TableSnapshot;
import java.util.List;

/**
 * Compiles a statement. The caller has already checked the privileges declared in the statement's
 * {@link StatementEntry}. If the handler requires a further privilege on an object, it must check
 * the privilege before it looks up the object. Otherwise an error could reveal whether the object
 * exists.
 */
@FunctionalInterface
public interface StatementHandler<S> {
  CompiledStatement compile(StatementScope scope, S statement);

  /**
   * Compiles a statement that needs only the {@link StatementContext}: it does not read the files
   * of tables, and reports no progress to an {@link ExecutionListener}.
   */
  @FunctionalInterface
  interface ContextHandler<S> {
    CompiledStatement compile(StatementContext context, S statement);
  }

  /** Compiles a statement about an existing table. */
  @FunctionalInterface
  interface TableHandler<S> {
    CompiledStatement compile(StatementContext context, TableSnapshot table, S statement);
  }

  /** Like {@link TableHandler}, for a statement that needs the full {@link StatementScope}. */
  @FunctionalInterface
  interface ScopedTableHandler<S> {
    CompiledStatement compile(StatementScope scope, TableSnapshot table, S statement);
  }

  /** Compiles one form of ALTER TABLE, such as ADD COLUMNS. Each form is called a change. */
  @FunctionalInterface
  interface TableChangeHandler<C> {
    /**
     * Compiles the change.
     *
     * @param partition the keys in the statement's PARTITION clause; empty if the change applies to
     *     the whole table
     */
    CompiledStatement compile(
        StatementContext context, TableSnapshot table, List<PartitionKey> partition, C change);
  }

  /** Compiles one form of ALTER DATABASE. Each form is called a change. */
  @FunctionalInterface
  interface DatabaseChangeHandler<C> {
    CompiledStatement compile(StatementContext context, String database, C change);
  }
}
