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
  private final int maxThreadsPerHost;
  private final ExecutorService threads;
  private final ExecutorService writerThreads;
  private final Object lock = new Object();
  private final Map<String, HostQueue> hosts = new HashMap<>();

  public IoPools(int threads, int maxThreadsPerHost) {
    this.maxThreadsPerHost = maxThreadsPerHost;
    this.threads =
        Executors.newFixedThreadPool(
            threads, CostMeter.chargingHandovers(DaemonThreads.numberedFactory("storage-io-", 1)));
    this.writerThreads =
        Executors.newFixedThreadPool(
            threads, CostMeter.chargingHandovers(DaemonThreads.numberedFactory("storage-io-w", 1)));
  }

  /**
   * Returns the executor for the writers of files. It has threads of its own, because writers wait
   * for their pool's turn, and reads must not queue behind them.
   */
  public Executor executorForWriters() {
    return CostMeter.propagatingWithBudgetTo(writerThreads);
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
    return CostMeter.propagatingWithBudgetTo(host.isEmpty() ? threads : task -> submit(host, task));
  }

  private void submit(String host, Runnable task) {
    synchronized (lock) {
      HostQueue queue = hosts.computeIfAbsent(host, name -> new HostQueue());
      if (queue.runningTaskCount >= maxThreadsPerHost) {
        queue.waitingTasks.add(task);
        return;
      }
      queue.runningTaskCount++;
    }
    threads.execute(() -> run(host, task));
  }

  private void run(String host, Runnable task) {
    try {
      task.run();
    } finally {
      Runnable next;
      synchronized (lock) {
        HostQueue queue = hosts.get(host);
        next = queue == null ? null : queue.waitingTasks.poll();
        if (next == null && queue != null && --queue.runningTaskCount == 0) {
          hosts.remove(host);
        }
      }
      if (next != null && !threads.isShutdown()) {
        Runnable nextTask = next;
        threads.execute(() -> run(host, nextTask));
      }
    }
  }

  /** Accepts no more tasks and interrupts the running ones. */
  @Override
  public void close() {
    threads.shutdownNow();
    writerThreads.shutdownNow();
  }

  /** The waiting and running tasks of one host. */
  private static final class HostQueue {
    private final Queue<Runnable> waitingTasks = new ArrayDeque<>();
    private int runningTaskCount;
  }
}
