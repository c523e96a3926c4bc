package io.nyala.executor.daemon;

import io.nyala.engine.cluster.zookeeper.ProcessRegistration;
import io.nyala.engine.task.TaskService;
import io.nyala.spi.process.Drain;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Drains an executor, that is, prepares it for a graceful shutdown. The executor refuses new
 * queries, and waits until the coordinators have released its current queries.
 */
final class ExecutorDrain implements Drain.Work {
  /**
   * How long the executor keeps running after its last query. During this delay, the executor's
   * last responses can reach the coordinators. Also, a query that was scheduled just before the
   * drain gets a refusal instead of a broken connection.
   */
  private static final long EXIT_DELAY_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final TaskService tasks;
  private final ProcessRegistration registration;
  private long lastBusyNanos;

  ExecutorDrain(TaskService tasks, ProcessRegistration registration) {
    this.tasks = tasks;
    this.registration = registration;
  }

  @Override
  public void stopAcceptingWork() {
    registration.markDraining();
    tasks.refuseNewQueries();
    lastBusyNanos = System.nanoTime();
  }

  /** Describes the work that still prevents the shutdown; empty when the executor may exit. */
  @Override
  public List<String> advanceAndListRemaining() {
    List<String> work = new ArrayList<>();
    Drain.addCountPhrase(work, tasks.queryCount(), "query", "queries");
    if (!work.isEmpty()) {
      lastBusyNanos = System.nanoTime();
    } else if (System.nanoTime() - lastBusyNanos < EXIT_DELAY_NANOS) {
      work.add("in-flight calls of coordinators");
    }
    return work;
  }
}
