package io.nyala.storage.jdbc;

import io.nyala.storage.jdbc.dialect.JdbcUrl;

/**
 * The URL and account for connecting to a remote database. A join can be pushed down to that
 * database only if its tables have equal logins.
 */
record DatabaseLogin(JdbcUrl url, String user, String password) {
  /** Returns only the URL, so that the password is never logged. */
  @Override
  public String toString() {
    return url.toString();
  }
}
