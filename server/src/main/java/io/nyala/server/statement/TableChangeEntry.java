package io.nyala.server.statement;

import io.nyala.planner.parser.AlterStatement.AlterTable;
import io.nyala.planner.parser.AlterStatement.TableChange;
import io.nyala.server.statement.StatementHandler.TableChangeHandler;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.catalog.TransactionalType;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.spi.security.AccessAction;
import io.nyala.spi.security.SecurableObject.ColumnObject;
import io.nyala.spi.security.SecurableObject.TableObject;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Describes one form of ALTER TABLE, such as ADD COLUMNS, in the registry of supported statements
 * ({@link StatementRegistry}). Such a form is called a change. A separate entry for the ALTER TABLE
 * statement declares what all changes require: the user must have the ALTER privilege on the table,
 * and no row filter or mask may apply to the user.
 */
public final class TableChangeEntry<C extends TableChange>
    extends AbstractStatementEntry<C, TableChangeEntry<C>> {
  private boolean materializedViewsAllowed;
  private boolean skipsSelectCheckOnAllColumns;
  private @Nullable String transactionalRefusalReason;
  private @Nullable TableChangeHandler<C> handler;
  private @Nullable ScopedTableHandler<C> icebergHandler;

  /** Compiles a change of an Iceberg table. Such a change never has a PARTITION clause. */
  @FunctionalInterface
  public interface IcebergHandler<C> {
    CompiledStatement compile(StatementContext context, TableSnapshot table, C change);
  }

  TableChangeEntry(StatementRegistry table, StatementSection section, Class<C> type) {
    super(table, section, type);
    var unused = handlerRequires(AccessAction.ALTER, TableObject.class);
  }

  @Override
  TableChangeEntry<C> self() {
    return this;
  }

  /**
   * Declares that the change keeps the table's name, columns and files. Only such changes are
   * allowed on a materialized view.
   */
  public TableChangeEntry<C> allowedOnMaterializedViews() {
    materializedViewsAllowed = true;
    return this;
  }

  /**
   * Turns off the default check that the user has SELECT on every column. Call this method if the
   * change does not need that privilege, or if the handler checks the privilege where necessary.
   *
   * <p>The default check is needed because policies refer to tables and columns by name. Without
   * the check, a user could bypass a policy by renaming a column or by changing how the files are
   * read.
   */
  public TableChangeEntry<C> withoutSelectCheckOnAllColumns() {
    skipsSelectCheckOnAllColumns = true;
    return this;
  }

  /**
   * Declares that the change is refused for transactional tables.
   *
   * @param reason text for the error message: why the change is refused, and what to do instead
   */
  public TableChangeEntry<C> refusedIfTransactional(String reason) {
    transactionalRefusalReason = reason;
    return this;
  }

  /**
   * Sets the handler for Iceberg tables. Without this handler, the change is refused for Iceberg
   * tables.
   */
  public TableChangeEntry<C> onIceberg(IcebergHandler<C> changeHandler) {
    return onIcebergInScope(
        (scope, table, change) -> changeHandler.compile(scope.context(), table, change));
  }

  /**
   * Sets the handler for Iceberg tables. Use this variant if the handler runs a query and therefore
   * needs the full {@link StatementScope}.
   */
  public TableChangeEntry<C> onIcebergInScope(ScopedTableHandler<C> changeHandler) {
    icebergHandler = changeHandler;
    return this;
  }

  /**
   * Sets the handler of a change that only Iceberg tables support, and adds the entry to the {@link
   * StatementRegistry}. The change is refused for all other tables.
   */
  public void handleOnlyIceberg(IcebergHandler<C> changeHandler) {
    onIceberg(changeHandler)
        .handle(
            (context, table, partition, change) -> {
              throw new NyalaException(
                  ErrorCode.NOT_SUPPORTED,
                  name()
                      + " is supported only for Iceberg tables, and "
                      + table.name()
                      + " is not an Iceberg table. To convert it, use ALTER TABLE … CONVERT TO"
                      + " ICEBERG");
            });
  }

  /** Sets the handler and adds the entry to the {@link StatementRegistry}. */
  public void handle(TableChangeHandler<C> changeHandler) {
    handler = changeHandler;
    if (!skipsSelectCheckOnAllColumns) {
      var unused = handlerRequires(AccessAction.SELECT, ColumnObject.class);
    }
    register();
  }

  CompiledStatement compile(StatementScope scope, TableSnapshot table, AlterTable statement) {
    StatementContext context = scope.context();
    if (table.isMaterializedView() && !materializedViewsAllowed) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "Table "
              + table.name()
              + " is a materialized view and cannot be changed this way; drop it and create it"
              + " again");
    }
    if (!skipsSelectCheckOnAllColumns) {
      context.requireOnAllColumns(AccessAction.SELECT, table);
    }
    if (transactionalRefusalReason != null && table.transactionalType() != TransactionalType.NONE) {
      throw new NyalaException(
          ErrorCode.NOT_SUPPORTED,
          "The transactional table "
              + table.name()
              + " cannot be changed this way: "
              + transactionalRefusalReason);
    }
    if (table.isIceberg()) {
      if (icebergHandler != null && statement.partition().isEmpty()) {
        return icebergHandler.compile(scope, table, type().cast(statement.change()));
      }
      table.requireNotIceberg("This form of ALTER TABLE");
    }
    return Objects.requireNonNull(handler)
        .compile(context, table, statement.partition(), type().cast(statement.change()));
  }
}
