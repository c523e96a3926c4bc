package io.nyala.benchmarks.throughput;

import io.nyala.benchmarks.peer.AnswerFile;
import io.nyala.benchmarks.peer.JdbcRows;
import io.nyala.benchmarks.sidebyside.Connector;
import io.nyala.benchmarks.sidebyside.PeerEngine;
import io.nyala.benchmarks.sidebyside.ProcessCpu;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Runs the same queries in several sessions at once, each in its own order, and checks all rows.
 */
final class SessionMeasurement {
  record Result(String engine, int sessions, double queriesPerHour, double cpuSecondsPerQuery) {}

  private final List<CheckedQuery> queries;

  SessionMeasurement(List<CheckedQuery> queries) {
    this.queries = queries;
  }

  /** Has each session run all queries {@code roundCount} times. Fails if one query fails. */
  Result measure(PeerEngine engine, Connector connector, int sessionCount, int roundCount)
      throws Exception {
    List<Callable<@Nullable Void>> sessions = new ArrayList<>();
    for (int session = 0; session < sessionCount; session++) {
      Random random = new Random(session);
      sessions.add(
          () -> {
            runSession(connector, roundCount, random);
            return null;
          });
    }
    ExecutorService threads = Executors.newFixedThreadPool(sessionCount);
    try {
      long cpuBefore = ProcessCpu.nanos(engine.processIds());
      long begin = System.nanoTime();
      for (Future<@Nullable Void> session : threads.invokeAll(sessions)) {
        session.get();
      }
      double hours = (System.nanoTime() - begin) / 3.6e12;
      double cpuSeconds = (ProcessCpu.nanos(engine.processIds()) - cpuBefore) / 1e9;
      int queryCount = sessionCount * roundCount * queries.size();
      Result result =
          new Result(engine.name(), sessionCount, queryCount / hours, cpuSeconds / queryCount);
      System.out.printf(
          Locale.ROOT,
          "%s: %d at once: %,.0f queries per hour%n",
          engine.name(),
          sessionCount,
          result.queriesPerHour());
      return result;
    } finally {
      threads.shutdownNow();
    }
  }

  private void runSession(Connector connector, int roundCount, Random random)
      throws SQLException, IOException {
    List<CheckedQuery> shuffled = new ArrayList<>(queries);
    try (Connection connection = connector.connect();
        Statement statement = connection.createStatement()) {
      for (int round = 0; round < roundCount; round++) {
        Collections.shuffle(shuffled, random);
        for (CheckedQuery query : shuffled) {
          List<List<@Nullable Object>> rows = new ArrayList<>();
          JdbcRows.run(
              statement,
              query.query().text(),
              row -> rows.add(Arrays.stream(row).map(AnswerFile::normalizeValue).toList()));
          query.requireExpected(rows);
        }
      }
    }
  }
}
