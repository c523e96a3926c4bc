package io.nyala.jdbc.protocol;

import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The background threads that are shared by all connections that use failover. These daemon threads
 * start on demand and end when they are idle, so that an application can exit or unload the driver.
 */
final class DriverThreads {
  private static final long IDLE_SECONDS = 10;

  /** Runs tasks that may block. */
  static final Executor WORKERS =
      new ThreadPoolExecutor(
          0,
          Integer.MAX_VALUE,
          IDLE_SECONDS,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          DriverThreads::newDaemon);

  private static final ScheduledThreadPoolExecutor TIMER = newTimer();

  private DriverThreads() {}

  /** Runs a task on one of the {@link #WORKERS} after a delay. */
  static void schedule(Runnable task, long delayNanos) {
    Future<?> unused =
        TIMER.schedule(() -> WORKERS.execute(task), delayNanos, TimeUnit.NANOSECONDS);
  }

  private static ScheduledThreadPoolExecutor newTimer() {
    ScheduledThreadPoolExecutor timer =
        new ScheduledThreadPoolExecutor(1, DriverThreads::newDaemon);
    timer.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
    timer.allowCoreThreadTimeOut(true);
    return timer;
  }

  private static Thread newDaemon(Runnable task) {
    Thread thread = new Thread(task, "nyala-jdbc");
    thread.setDaemon(true);
    return thread;
  }
}
