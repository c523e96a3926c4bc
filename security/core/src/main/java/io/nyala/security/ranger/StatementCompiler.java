package io.nyala.security.ranger;

import io.nyala.spi.security.AccessControl;
import io.nyala.spi.security.UserIdentity;

/**
 * Compiles statements under draft policies or an earlier version of the policies. The result shows
 * whether the statements would be allowed and which filters and masks would apply. Implementations
 * never run a statement and are thread-safe.
 */
@FunctionalInterface
public interface StatementCompiler {
  /**
   * Compiles a statement.
   *
   * @param accessControl the access control that enforces the policies under test; it decides every
   *     access that the statement needs
   * @param database the current database, for table names that have no database prefix
   * @return the statement's text, rewritten to show the row filters and masks of the tables that it
   *     reads
   * @throws io.nyala.spi.error.NyalaException with the error that the user would get for this
   *     statement
   */
  String compile(AccessControl accessControl, UserIdentity identity, String database, String sql);
}
