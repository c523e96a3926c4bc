package io.nyala.benchmarks.throughput;

import io.nyala.benchmarks.machine.ProcessCpu;
import io.nyala.benchmarks.peer.AnswerFile;
import io.nyala.benchmarks.peer.JdbcRows;
import io.nyala.benchmarks.sidebyside.AnswerComparison;
import io.nyala.benchmarks.sidebyside.Connector;
import io.nyala.benchmarks.sidebyside.PeerEngine;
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
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs queries in several sessions at once, and checks all rows. The sessions take their queries
 * from one queue of shuffled rounds. Only whole rounds run, so that fast and slow engines are
 * measured with the same mix of queries.
 */
final class SessionMeasurement {
  /**
   * The throughput of an engine. It includes the {@code differingQueries}, whose rows are not
   * DuckDB's.
   */
  record Result(
      String engine,
      int sessions,
      double queriesPerHour,
      double cpuSecondsPerQuery,
      Set<String> differingQueries) {

    /** Returns the mean of two measurements of the same engine and number of sessions. */
    Result averageWith(Result other) {
      Set<String> differing = new TreeSet<>(differingQueries);
      differing.addAll(other.differingQueries);
      return new Result(
          engine,
          sessions,
          (queriesPerHour + other.queriesPerHour) / 2,
          (cpuSecondsPerQuery + other.cpuSecondsPerQuery) / 2,
          differing);
    }
  }

  private record Answer(int queryIndex, List<List<@Nullable Object>> rows) {}

  private final List<CheckedQuery> queries;
  private final int timeoutSeconds;

  /** Creates a measurement that fails if it overruns its duration by {@code timeoutSeconds}. */
  SessionMeasurement(List<CheckedQuery> queries, int timeoutSeconds) {
    this.queries = queries;
    this.timeoutSeconds = timeoutSeconds;
  }

  /** Begins new rounds for {@code seconds}, and waits for their end. Fails if one query fails. */
  Result measure(PeerEngine engine, Connector connector, int sessionCount, int seconds)
      throws Exception {
    List<Connection> connections = new ArrayList<>();
    ExecutorService threads = Executors.newFixedThreadPool(sessionCount);
    try {
      for (int i = 0; i < sessionCount; i++) {
        connections.add(connector.connect());
      }
      // Distinct answers are kept and checked afterwards, because checks take processor time from
      // the engine.
      Set<Answer> answers = ConcurrentHashMap.newKeySet();
      long cpuBefore = ProcessCpu.nanos(engine.processIds());
      long begin = System.nanoTime();
      RoundQueue queue =
          new RoundQueue(
              queries.size(), 2 * sessionCount, begin + TimeUnit.SECONDS.toNanos(seconds));
      List<Callable<Integer>> sessions = new ArrayList<>();
      for (Connection connection : connections) {
        sessions.add(() -> runSession(connection, queue, answers));
      }
      int queryCount = 0;
      long limitSeconds = (long) seconds + timeoutSeconds;
      for (Future<Integer> session : threads.invokeAll(sessions, limitSeconds, TimeUnit.SECONDS)) {
        if (session.isCancelled()) {
          throw new IOException("The queries did not end within " + limitSeconds + " s");
        }
        queryCount += session.get();
      }
      double queriesPerHour = queryCount / ((System.nanoTime() - begin) / 3.6e12);
      double cpuSeconds = (ProcessCpu.nanos(engine.processIds()) - cpuBefore) / 1e9;
      System.out.printf(
          Locale.ROOT,
          "%s: %d at once: %,.0f queries per hour%n",
          engine.name(),
          sessionCount,
          queriesPerHour);
      return new Result(
          engine.name(),
          sessionCount,
          queriesPerHour,
          cpuSeconds / queryCount,
          findDiffering(answers));
    } finally {
      threads.shutdownNow();
      for (Connection connection : connections) {
        connection.close();
      }
    }
  }

  /** Runs queries until the queue ends, and returns their number. */
  private int runSession(Connection connection, RoundQueue queue, Set<Answer> answers)
      throws SQLException, IOException {
    int count = 0;
    try (Statement statement = connection.createStatement()) {
      statement.setQueryTimeout(timeoutSeconds);
      for (int index = queue.take(); index >= 0; index = queue.take()) {
        List<List<@Nullable Object>> rows = new ArrayList<>();
        JdbcRows.run(
            statement,
            queries.get(index).query().text(),
            row -> rows.add(Arrays.asList(row.clone())));
        answers.add(new Answer(index, rows));
        count++;
      }
    }
    return count;
  }

  private Set<String> findDiffering(Set<Answer> answers) {
    Set<String> names = new TreeSet<>();
    for (Answer answer : answers) {
      CheckedQuery query = queries.get(answer.queryIndex());
      List<List<@Nullable Object>> rows =
          answer.rows().stream()
              .map(row -> row.stream().map(AnswerFile::normalizeValue).toList())
              .toList();
      if (AnswerComparison.difference(rows, query.expectedRows()).isPresent()) {
        names.add(query.query().name());
      }
    }
    return names;
  }

  /** Hands out the indexes of the queries, in a new order for each round. Thread-safe. */
  private static final class RoundQueue {
    private final List<Integer> order = new ArrayList<>();
    private final Random random = new Random(1);
    private final int minTakenCount;
    private final long deadlineNanos;
    private int takenCount;

    RoundQueue(int queryCount, int minTakenCount, long deadlineNanos) {
      for (int i = 0; i < queryCount; i++) {
        order.add(i);
      }
      this.minTakenCount = minTakenCount;
      this.deadlineNanos = deadlineNanos;
    }

    /** Returns the index of the next query, or -1 after the last round. */
    synchronized int take() {
      int position = takenCount % order.size();
      if (position == 0) {
        if (takenCount >= minTakenCount && System.nanoTime() - deadlineNanos >= 0) {
          return -1;
        }
        Collections.shuffle(order, random);
      }
      takenCount++;
      return order.get(position);
    }
  }
}
