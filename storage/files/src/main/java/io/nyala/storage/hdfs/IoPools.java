package io.nyala.storage.hdfs;

import io.nyala.spi.cost.CostMeter;
import io.nyala.spi.process.DaemonThreads;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Runs blocking I/O on a bounded thread pool. The number of threads that work for any one host is
 * limited too, so that a slow DataNode cannot occupy all threads. Tasks for one host start in the
 * order in which they were submitted. Thread-safe.
 */
public final class IoPools implements AutoCloseable {
  private final ExecutorService threads;
  private final ExecutorService writerThreads =
      Executors.newCachedThreadPool(
          CostMeter.chargingHandovers(DaemonThreads.numberedFactory("storage-io-w", 1)));
  private final LimitedQueues hosts;
  private final LimitedQueues writersByPool;

  public IoPools(int threads, int maxThreadsPerHost) {
    this.threads =
        Executors.newFixedThreadPool(
            threads, CostMeter.chargingHandovers(DaemonThreads.numberedFactory("storage-io-", 1)));
    this.hosts = new LimitedQueues(this.threads, maxThreadsPerHost);
    this.writersByPool = new LimitedQueues(writerThreads, threads);
  }

  /**
   * Returns the executor for the writers of files. Each resource pool gets threads of its own,
   * because writers wait for their pool's turn. Reads and the writers of other pools must not queue
   * behind them.
   */
  public Executor executorForWriters() {
    return task -> {
      String pool = CostMeter.current().poolName();
      CostMeter.propagatingWithBudgetTo(each -> writersByPool.submit(pool, each)).execute(task);
    };
  }

  /**
   * Returns an executor whose tasks count against the limit of one host. If the host name is empty,
   * only the size of the pool limits the tasks.
   *
   * <p>The cost of a task is charged to the statement that the submitting thread works for. If that
   * statement's resource pool has exceeded its budget of NameNode calls, the task is delayed. A
   * delayed task does not occupy a thread.
   */
  public Executor executorForHost(String host) {
    return CostMeter.propagatingWithBudgetTo(
        host.isEmpty() ? threads : task -> hosts.submit(host, task));
  }

  /** Accepts no more tasks and interrupts the running ones. */
  @Override
  public void close() {
    threads.shutdownNow();
    writerThreads.shutdownNow();
  }

  /** Runs a limited number of tasks for each key. */
  private static final class LimitedQueues {
    private final ExecutorService threads;
    private final int maxThreadsPerKey;
    private final Map<String, TaskQueue> queues = new HashMap<>();

    LimitedQueues(ExecutorService threads, int maxThreadsPerKey) {
      this.threads = threads;
      this.maxThreadsPerKey = maxThreadsPerKey;
    }

    void submit(String key, Runnable task) {
      synchronized (this) {
        TaskQueue queue = queues.computeIfAbsent(key, name -> new TaskQueue());
        if (queue.runningTaskCount >= maxThreadsPerKey) {
          queue.waitingTasks.add(task);
          return;
        }
        queue.runningTaskCount++;
      }
      threads.execute(() -> run(key, task));
    }

    private void run(String key, Runnable task) {
      try {
        task.run();
      } finally {
        Runnable next;
        synchronized (this) {
          TaskQueue queue = queues.get(key);
          next = queue == null ? null : queue.waitingTasks.poll();
          if (next == null && queue != null && --queue.runningTaskCount == 0) {
            queues.remove(key);
          }
        }
        if (next != null && !threads.isShutdown()) {
          Runnable nextTask = next;
          threads.execute(() -> run(key, nextTask));
        }
      }
    }
  }

  /** The waiting and running tasks of one key. */
  private static final class TaskQueue {
    private final Queue<Runnable> waitingTasks = new ArrayDeque<>();
    private int runningTaskCount;
  }
}
