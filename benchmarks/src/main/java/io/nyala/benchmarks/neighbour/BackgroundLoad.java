package io.nyala.benchmarks.neighbour;

import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Generates background load (a "noisy neighbour") for a latency benchmark. Runs each session of the
 * load on its own thread, and records when each operation begins and ends. An operation is a query,
 * the fetch of one result page, or a metadata call.
 */
final class BackgroundLoad {
  /**
   * A period of time, such as the run of one query. Both ends are values of {@link
   * System#nanoTime}.
   */
  record Period(long beginNanos, long endNanos) {
    long nanos() {
      return endNanos - beginNanos;
    }

    /** Returns which fraction of this period lies within another period. */
    double fractionWithin(Period other) {
      long overlap = Math.min(endNanos, other.endNanos) - Math.max(beginNanos, other.beginNanos);
      return overlap <= 0 ? 0 : (double) overlap / nanos();
    }
  }

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Future<List<Period>>> sessions = new ArrayList<>();
  private volatile boolean isStopped;

  /** Starts the load. The caller must call {@link #stop}. */
  BackgroundLoad(
      BackgroundLoadKind neighbour, List<Connection> connections, NeighbourQueries queries) {
    for (int i = 0; i < neighbour.sessionCount(); i++) {
      sessions.add(threads.submit(new SessionLoop(neighbour, connections.get(i), queries, i)));
    }
  }

  /**
   * Stops the load and waits until all sessions have stopped. Returns the period of each completed
   * operation.
   *
   * @throws ExecutionException if a statement failed, or if its answer was wrong
   */
  List<Period> stop() throws InterruptedException, ExecutionException {
    isStopped = true;
    threads.shutdown();
    List<Period> completedUnitPeriods = new ArrayList<>();
    for (Future<List<Period>> session : sessions) {
      completedUnitPeriods.addAll(session.get());
    }
    return completedUnitPeriods;
  }

  private final class SessionLoop implements BackgroundLoadKind.Client, Callable<List<Period>> {
    private final BackgroundLoadKind neighbour;
    private final Connection connection;
    private final NeighbourQueries queries;
    private final Random random;
    private final List<Period> operationPeriods = new ArrayList<>();
    private long operationBeginNanos = System.nanoTime();

    SessionLoop(
        BackgroundLoadKind neighbour, Connection connection, NeighbourQueries queries, int seed) {
      this.neighbour = neighbour;
      this.connection = connection;
      this.queries = queries;
      this.random = new Random(seed);
    }

    @Override
    public List<Period> call() throws Exception {
      while (!isStopped) {
        neighbour.runStep(this);
      }
      return operationPeriods;
    }

    @Override
    public Connection connection() {
      return connection;
    }

    @Override
    public NeighbourQueries queries() {
      return queries;
    }

    @Override
    public int nextRandom(int bound) {
      return random.nextInt(bound);
    }

    @Override
    public void recordCompletedOperation() {
      long now = System.nanoTime();
      operationPeriods.add(new Period(operationBeginNanos, now));
      operationBeginNanos = now;
    }

    @Override
    public boolean isStopped() {
      return isStopped;
    }
  }
}
