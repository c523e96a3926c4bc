package io.nyala.storage.hdfs;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs many short blocking calls, several at a time. The NameNode writes the edits of concurrent
 * calls to its journals together, so a hundred parallel renames cost little more than a few. The
 * calling thread runs calls too, so the work still progresses, although more slowly, if the thread
 * pool is busy. Thread-safe.
 */
public final class ParallelCalls {
  private final Executor executor;
  private final int maxParallelCalls;

  /**
   * Creates a runner.
   *
   * @param executor a thread pool of limited size whose threads are allowed to block
   * @param maxParallelCalls maximum number of concurrent calls, including the call on the calling
   *     thread
   */
  public ParallelCalls(Executor executor, int maxParallelCalls) {
    this.executor = executor;
    this.maxParallelCalls = maxParallelCalls;
  }

  /**
   * Runs the action for every item and returns when all calls have finished. After a failure no
   * further item is started. The method throws the first failure after the calls that were already
   * running have ended.
   */
  public <T> void forEach(List<T> items, Consumer<T> action) {
    if (items.size() <= 1) {
      items.forEach(action);
      return;
    }
    ParallelRun<T> run = new ParallelRun<>(items, action);
    try {
      for (int i = 1; i < Math.min(maxParallelCalls, items.size()); i++) {
        executor.execute(run::processItems);
      }
    } catch (RejectedExecutionException e) {
      // the pool is closing, so the calling thread processes all items
    }
    run.processItems();
    run.await();
  }

  /** The progress of one invocation of {@link ParallelCalls#forEach}. */
  private static final class ParallelRun<T> {
    private final Queue<T> waitingItems;
    private final Consumer<T> action;
    private final CountDownLatch unfinishedItems;
    private final AtomicReference<@Nullable Throwable> firstFailure = new AtomicReference<>();

    ParallelRun(List<T> items, Consumer<T> action) {
      this.waitingItems = new ConcurrentLinkedQueue<>(items);
      this.action = action;
      this.unfinishedItems = new CountDownLatch(items.size());
    }

    void processItems() {
      while (true) {
        T item = waitingItems.poll();
        if (item == null) {
          return;
        }
        try {
          if (firstFailure.get() == null) {
            action.accept(item);
          }
        } catch (RuntimeException | Error e) {
          firstFailure.compareAndSet(null, e);
        } finally {
          unfinishedItems.countDown();
        }
      }
    }

    /**
     * Waits for the items in progress. An interrupt does not end the wait, because the calls finish
     * on their own and the caller must know whether they succeeded.
     */
    void await() {
      boolean interrupted = false;
      while (true) {
        try {
          unfinishedItems.await();
          break;
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
      Throwable first = firstFailure.get();
      if (first instanceof Error error) {
        throw error;
      }
      if (first instanceof RuntimeException exception) {
        throw exception;
      }
    }
  }
}
