package io.nyala.benchmarks.neighbour;

import io.nyala.sandbox.control.data.KerberosUser;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;

/** Sessions of one user that repeat a load without a pause, until they are stopped. */
final class Neighbour {
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Future<?>> sessions = new ArrayList<>();
  private final AtomicLong finishedStatements = new AtomicLong();
  private volatile boolean isStopped;

  Neighbour(KerberosUser user, Load load, int sessionCount) throws IOException, SQLException {
    for (int i = 0; i < sessionCount; i++) {
      Connection connection = user.connect("default");
      List<String> statements = load.statementsOf(i);
      sessions.add(threads.submit(() -> repeat(connection, statements)));
    }
  }

  private Void repeat(Connection connection, List<String> statements) throws SQLException {
    try (connection) {
      for (int i = 0; !isStopped; i++) {
        run(connection, statements.get(i % statements.size()));
        finishedStatements.incrementAndGet();
      }
    }
    return null;
  }

  /** Runs a statement and fetches all its rows. */
  static void run(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      if (statement.execute(sql)) {
        ResultSet rows = statement.getResultSet();
        while (rows.next()) {
          Object unused = rows.getObject(1);
        }
      }
    }
  }

  long finishedStatements() {
    return finishedStatements.get();
  }

  /** Waits for the running statements, and throws the first failure of a session. */
  void stop() throws InterruptedException, ExecutionException {
    isStopped = true;
    threads.shutdown();
    for (Future<?> session : sessions) {
      session.get();
    }
  }
}
