package io.nyala.security.admin.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.concurrent.locks.ReentrantLock;
import javax.sql.DataSource;

/**
 * Runs transactions on the policy database. Write transactions run one after the other: a Java lock
 * serializes them within this process, and a database row lock serializes them across processes.
 * The version numbers that these transactions assign therefore grow without gaps or duplicates.
 */
final class PolicyTransactions {
  /**
   * Name of a row in the table {@code counter}. Every write transaction first increments this
   * counter in order to lock the row. The counter's value has no meaning.
   */
  private static final String WRITE_LOCK_COUNTER = "lock";

  /** The work of one transaction. */
  @FunctionalInterface
  interface Work<T> {
    T run(Connection connection) throws SQLException;
  }

  /** Prefix of the SQLSTATEs for values that do not fit their column. */
  private static final String DATA_EXCEPTION_SQLSTATE_PREFIX = "22";

  private final DataSource dataSource;
  private final ReentrantLock writeLock = new ReentrantLock();

  PolicyTransactions(DataSource dataSource) {
    this.dataSource = dataSource;
    runTransaction(
        connection -> {
          Schema.upgrade(connection);
          return incrementCounter(connection, WRITE_LOCK_COUNTER);
        },
        true);
  }

  <T> T read(Work<T> work) {
    return runTransaction(work, true);
  }

  <T> T write(Work<T> work) {
    return runExclusively(work, true);
  }

  /** Runs a transaction like {@link #write}, but rolls the transaction back. */
  <T> T dryRun(Work<T> work) {
    return runExclusively(work, false);
  }

  private <T> T runExclusively(Work<T> work, boolean shouldCommit) {
    writeLock.lock();
    try {
      return runTransaction(
          connection -> {
            incrementCounter(connection, WRITE_LOCK_COUNTER);
            return work.run(connection);
          },
          shouldCommit);
    } finally {
      writeLock.unlock();
    }
  }

  private <T> T runTransaction(Work<T> work, boolean shouldCommit) {
    try (Connection connection = dataSource.getConnection()) {
      connection.setAutoCommit(false);
      boolean committed = false;
      try {
        T result = work.run(connection);
        if (shouldCommit) {
          connection.commit();
          committed = true;
        }
        return result;
      } finally {
        if (!committed) {
          connection.rollback();
        }
      }
    } catch (SQLException e) {
      if (String.valueOf(e.getSQLState()).startsWith(DATA_EXCEPTION_SQLSTATE_PREFIX)) {
        throw PolicyAdminException.invalidRequest(
            "The policy database refused a name in the request: the name is too long or contains"
                + " an unsupported character");
      }
      throw new UncheckedIOException(
          new IOException("The policy database cannot be read or written", e));
    }
  }

  /**
   * Increments a counter and returns its new value; the first value is 1. Locks the counter's row
   * until the transaction commits.
   */
  static long incrementCounter(Connection connection, String counter) throws SQLException {
    try (PreparedStatement update =
        connection.prepareStatement(
            "UPDATE counter SET last_value = last_value + 1 WHERE name = ?")) {
      update.setString(1, counter);
      if (update.executeUpdate() == 0) {
        try (PreparedStatement insert =
            connection.prepareStatement("INSERT INTO counter (name, last_value) VALUES (?, 1)")) {
          insert.setString(1, counter);
          insert.executeUpdate();
        }
      }
    }
    return counterValue(connection, counter);
  }

  /** Returns the last value of a counter; 0 if it was never used. */
  static long counterValue(Connection connection, String counter) throws SQLException {
    try (PreparedStatement query =
        connection.prepareStatement("SELECT last_value FROM counter WHERE name = ?")) {
      query.setString(1, counter);
      try (ResultSet row = query.executeQuery()) {
        return row.next() ? row.getLong(1) : 0;
      }
    }
  }
}
