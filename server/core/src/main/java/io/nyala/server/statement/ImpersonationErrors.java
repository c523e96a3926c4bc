package io.nyala.server.statement;

import io.nyala.spi.catalog.TableName;
import io.nyala.spi.error.ErrorCode;
import io.nyala.spi.error.NyalaException;
import io.nyala.storage.hdfs.HdfsAccess;

/**
 * Errors for statements that are refused under impersonation. Under impersonation, HDFS must check
 * the permissions of the user who runs a statement. The refused statements would instead access
 * HDFS with the permissions of Nyala's service user or of the metastore.
 */
public final class ImpersonationErrors {
  private ImpersonationErrors() {}

  /** Returns the error for an ALTER TABLE that would make the metastore move files. */
  public static NyalaException metastoreWouldMoveFiles(String change, TableName table) {
    return notSupported(
        "ALTER TABLE … " + change + " for " + table,
        ", because the metastore would move the files with its own permissions");
  }

  static NyalaException notSupported(String statementName) {
    return notSupported(statementName, "");
  }

  private static NyalaException notSupported(String statementName, String reason) {
    return new NyalaException(
        ErrorCode.NOT_SUPPORTED,
        statementName
            + " is not supported under impersonation ("
            + HdfsAccess.IMPERSONATION_KEY
            + ")"
            + reason
            + ". Run the statement in Hive, or on a server without impersonation.");
  }
}
