package io.nyala.server.ddl.task;

import io.nyala.server.statement.CompiledStatement;
import io.nyala.server.statement.SessionSetting;
import io.nyala.server.statement.StatementContext;
import io.nyala.spi.catalog.TableName;
import io.nyala.spi.catalog.TableSnapshot;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.HiveErrors;
import io.nyala.spi.error.NyalaException;

/**
 * Creates errors with the prefix that Hive uses for failed DDL tasks, because clients parse that
 * prefix.
 */
public final class DdlErrors {
  private DdlErrors() {}

  /** Creates a DDL_FAILED error with the given message. */
  public static NyalaException failed(String message) {
    return HiveErrors.ddlTaskError(ErrorCode.DDL_FAILED, message);
  }

  /**
   * Returns whether DROP fails for a missing object. By default, it does not, even without IF
   * EXISTS.
   */
  public static boolean failsForMissing(StatementContext context, boolean ifExists) {
    return !ifExists
        && !context.session().settings().booleanValue(SessionSetting.DROP_IGNORES_MISSING);
  }

  /** Compiles the DROP of a missing table or view. */
  public static CompiledStatement dropMissing(
      StatementContext context, TableName name, boolean ifExists) {
    if (failsForMissing(context, ifExists)) {
      throw HiveErrors.tableNotFound(name);
    }
    return CatalogStatementFactory.noOp();
  }

  /** Creates the error of SHOW PARTITIONS for a table without partitions. */
  public static NyalaException notPartitioned(TableSnapshot table) {
    return HiveErrors.ddlTaskError(
        ErrorCode.NOT_PARTITIONED, "Table " + table.name().table() + " is not a partitioned table");
  }

  /** Creates the error for an ALTER VIEW that names a table instead of a view. */
  public static NyalaException alterViewOnTableError() {
    return HiveErrors.semanticError(
        ErrorCode.ALTER_TABLE_NEEDED,
        "To alter a base table you need to use the ALTER TABLE command.");
  }

  /** Checks that ALTER VIEW names a view, and that ALTER TABLE does not. */
  public static void requireMatchingViewKeyword(TableSnapshot table, boolean isAlterView) {
    if (table.isView() && !isAlterView) {
      throw HiveErrors.semanticError(
          ErrorCode.ALTER_VIEW_NEEDED, "To alter a view you need to use the ALTER VIEW command.");
    }
    if (!table.isView() && isAlterView) {
      throw alterViewOnTableError();
    }
  }
}
