package io.nyala.server.statement;

import io.nyala.planner.parser.AlterStatement.AlterDatabase;
import io.nyala.planner.parser.AlterStatement.DatabaseChange;
import io.nyala.server.statement.StatementHandler.DatabaseChangeHandler;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.security.SecurableObject.DatabaseObject;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Describes one form of ALTER DATABASE in the registry of supported statements ({@link
 * StatementRegistry}). Such a form is called a change. The ALTER privilege on the database is not
 * checked here, but by the separate entry for the ALTER DATABASE statement.
 */
public final class DatabaseChangeEntry<C extends DatabaseChange>
    extends AbstractStatementEntry<C, DatabaseChangeEntry<C>> {
  private @Nullable DatabaseChangeHandler<C> handler;

  DatabaseChangeEntry(StatementRegistry table, StatementSection section, Class<C> type) {
    super(table, section, type);
    var unused = handlerRequires(AccessAction.ALTER, DatabaseObject.class);
  }

  @Override
  DatabaseChangeEntry<C> self() {
    return this;
  }

  /** Sets the handler and adds the entry to the {@link StatementRegistry}. */
  public void handle(DatabaseChangeHandler<C> changeHandler) {
    handler = changeHandler;
    register();
  }

  CompiledStatement compile(StatementContext context, AlterDatabase statement) {
    return Objects.requireNonNull(handler)
        .compile(context, statement.database().name(), type().cast(statement.change()));
  }
}
